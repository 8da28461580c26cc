// The terminal in which the user runs `drydock up`.

import { once } from 'node:events';
import { openSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { ReadStream } from 'node:tty';
import { attempt } from '../../../../base/lib/errors.ts';
import { userDirectory } from '../command-line.ts';

export interface Terminal {
  /** The current folder. */
  directory: string;
  readInput(): Promise<Uint8Array>;
  print(line: string): void;
  /** Undefined if there is nobody to ask. */
  confirm(question: string): Promise<boolean | undefined>;
}

export const userTerminal = (): Terminal => ({
  directory: userDirectory(),
  readInput: () => buffer(process.stdin),
  print: console.log,
  confirm,
});

/** Reads /dev/tty, because the standard input may be the configuration. */
async function confirm(question: string): Promise<boolean | undefined> {
  const descriptor = process.stderr.isTTY ? attempt(() => openSync('/dev/tty', 'r')) : undefined;
  if (descriptor === undefined) return undefined;
  const input = new ReadStream(descriptor);
  const lines = createInterface({ input });
  process.stderr.write(`${question} [y/N] `);
  const [answer = ''] = await Promise.race([once(lines, 'line'), once(lines, 'close')]);
  input.destroy();
  return /^y(?:es)?$/i.test(answer.trim());
}
