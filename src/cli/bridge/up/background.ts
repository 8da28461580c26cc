// Starts, finds and stops the process that runs the cluster of `drydock up`.

import { type ChildProcess, spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { closeSync, openSync, readFileSync, renameSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { realNow } from '../../../base/env/scaled-clock.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { version } from '../../../base/lib/version.ts';
import { lockUpFiles } from './lock.ts';
import type { Launch } from './run.ts';
import type { RunningUp, UpFiles } from './state.ts';

const maxLogBytes = 1 << 20;
const pollMs = 25;
/** A process that takes longer to stop is killed, which loses no data. */
const gracePeriodMs = 15_000;
/** How long a command waits for another `drydock down`, which may be working on a slow engine. */
const maxWaitMs = 600_000;

/** The process has another working directory, so these must be absolute. */
const pathVariables = ['XDG_STATE_HOME', 'DOCKER_CONFIG', 'NODE_EXTRA_CA_CERTS', 'TMPDIR'];

/**
 * Changes with the code, after which a running process may no longer find its chunks. The entry names them by their
 * content. Its date would not do, because `npm start` may write the same bundle again.
 */
export const buildOf = (entry: URL): string => `${version} ${entry} ${hash('sha256', readFileSync(entry))}`;

/** `entry` is the command's own module. Its output goes to `files.log`, from the returned offset on. */
export function spawnBackground(files: UpFiles, entry: URL, launch: Launch): { child: ChildProcess; offset: number } {
  const sizeOfLog = () => statSync(files.log, { throwIfNoEntry: false })?.size ?? 0;
  if (sizeOfLog() > maxLogBytes) renameSync(files.log, `${files.log}.1`);
  const offset = sizeOfLog();
  const log = openSync(files.log, 'a', 0o600);
  const env = { ...process.env };
  for (const name of pathVariables) if (env[name]) env[name] = resolve(env[name]);
  const child = spawn(process.execPath, [fileURLToPath(entry), 'up-process'], {
    // It must not keep the user's folder in use.
    cwd: dirname(files.log),
    env,
    detached: true,
    stdio: ['pipe', log, log],
  });
  closeSync(log);
  // Its exit is reported instead.
  child.stdin?.on('error', () => {}).end(JSON.stringify(launch));
  return { child, offset };
}

/** The process that runs the cluster, if any. Waits while another command has the lock. */
export async function findRunning(files: UpFiles, onWait: () => void): Promise<RunningUp | undefined> {
  const found = await waitForLock(files, onWait, (running) => running);
  if (typeof found !== 'function') return found;
  found();
  return undefined;
}

export interface StopHooks {
  /** Called once if another command has the lock. */
  onWait(): void;
  onSignal(pid: number): void;
}

/** Stops the process, if there is one, and takes the lock. Resolves with the function that releases it. */
export function stopRunning(files: UpFiles, signal: NodeJS.Signals, hooks: StopHooks): Promise<() => void> {
  let signalled: { pid: number; at: number } | undefined;
  return waitForLock<never>(files, hooks.onWait, ({ pid }) => {
    if (pid !== signalled?.pid) {
      hooks.onSignal(pid);
      signalled = { pid, at: realNow() };
      attempt(() => process.kill(pid, signal));
    } else if (realNow() - signalled.at > gracePeriodMs) attempt(() => process.kill(pid, 'SIGKILL'));
    return undefined;
  });
}

/** Resolves with the lock's release function, or with the first result of `whileRunning`. */
async function waitForLock<T>(
  files: UpFiles,
  onWait: () => void,
  whileRunning: (running: RunningUp) => T | undefined,
): Promise<T | (() => void)> {
  // A process has the lock for a moment before and after it describes itself.
  const noticeAfterPolls = 1000 / pollMs;
  let pollsWithoutProcess = 0;
  for (let waited = 0; waited < maxWaitMs; waited += pollMs) {
    const release = lockUpFiles(files);
    if (release) return release;
    const running = files.readRunning();
    const result = running && whileRunning(running);
    if (result) return result;
    if (!running && ++pollsWithoutProcess === noticeAfterPolls) onWait();
    await sleep(pollMs);
  }
  throw new Error('another drydock up or drydock down is still running: press Ctrl-C in its terminal, and try again');
}
