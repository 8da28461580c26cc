// Keeps two runs of `drydock up` or `drydock down` from working at once.
//
// It is a file lock, which the system releases however the process ends. SQLite is Node's only way to take one. A socket
// in the temporary folder would not do: during a cluster's life that folder may be cleaned, and shells may differ in it.

import { mkdirSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { withErrorContext, wrapError } from '../../../base/lib/errors.ts';
import type { UpFiles } from './state.ts';

/** What `drydock down` sends to the process that has the lock. */
export const downSignal = 'SIGUSR2';

/** The exit code of a detached process that did not get the lock. It prints nothing, because the log is the holder's. */
export const lockedExitCode = 75;
export const lockedMessage = 'another drydock up or drydock down is in progress: try again in a moment';

const sqliteBusy = 5;

/** Returns a function that releases the lock, or undefined if another process has it. */
export function lockUpFiles(files: UpFiles): (() => void) | undefined {
  mkdirSync(dirname(files.lock), { recursive: true, mode: 0o700 });
  const database = withErrorContext(files.lock, () => new DatabaseSync(files.lock));
  try {
    database.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
  } catch (error) {
    database.close();
    if ((error as { errcode?: number }).errcode === sqliteBusy) return undefined;
    return wrapError(files.lock)(error);
  }
  // A crashed run leaves the ID of a process that may now be another program.
  rmSync(files.running, { force: true });
  return () => {
    rmSync(files.running, { force: true });
    database.close();
  };
}
