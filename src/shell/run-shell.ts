// Runs one command line in a new shell.

import { loadModule } from '../base/env/load-module.ts';
import type { ShellIo } from './command.ts';

/** Runs a line in a new shell and returns its exit code. `lastExit` is the initial `$?`. */
export async function runShell(line: string, io: ShellIo, lastExit = 0): Promise<number> {
  const { Shell } = await loadModule(() => import('./shell.ts'));
  const shell = new Shell();
  shell.lastExit = lastExit;
  return await shell.run(line, io);
}
