// The audit log of Docker hosts: a private file with the time, node and command on each line.
//
// Invariant: a command that cannot be logged is not run.

import { appendFileSync, mkdirSync, renameSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Clock } from '../../../base/env/clock.ts';

const maxLogBytes = 10 * 1024 * 1024;

/** Opens the log, which is rotated to FILE.1 when it grows large. Throws if the file cannot be written. */
export function openDockerLog(file: string, clock: Clock): (nodeName: string) => (command: string) => void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const write = (text: string) => appendFileSync(file, text, { mode: 0o600 });
  write('');
  let { size } = statSync(file);
  return (nodeName) => (command) => {
    const line = `${new Date(clock.now()).toISOString()} ${nodeName} ${command.replaceAll('\n', '\\n')}\n`;
    if (size > maxLogBytes) {
      renameSync(file, `${file}.1`);
      size = 0;
    }
    write(line);
    size += line.length;
  };
}
