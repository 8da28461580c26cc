// Reads a command's file operands; "-" means standard input.

import type { CommandContext } from '../command.ts';
import { filesIn } from '../filesystem.ts';

export async function readOperand(name: string, run: CommandContext): Promise<Uint8Array | undefined> {
  return name === '-' ? run.input.bytes() : filesIn(run.state, run.io.files).read(name);
}
