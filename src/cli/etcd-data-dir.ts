// Locks the data directory of `drydock etcd`, and refuses to start only some of its members.

import { mkdir, open, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOf } from '../base/lib/errors.ts';
import { type Lock, lockDirectory } from './bridge/files/directory-lock.ts';
import { StartError } from './etcd-flags.ts';

const reasons: Record<string, string> = {
  EACCES: 'permission denied',
  EPERM: 'not permitted',
  EROFS: 'read-only file system',
  ENOSPC: 'no space left',
  ENOTDIR: 'not a directory',
  EEXIST: 'not a directory',
  ENOENT: 'no such file or directory',
};

const maxPidFileAttempts = 3;

/** Converts a file system error to a message for the user. */
export function fileError(what: string, error: unknown): StartError {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const message = error instanceof Error ? error.message : String(error);
  return new StartError(`${what}: ${reasons[code] ?? message}`);
}

/** Whether the process is alive and appears to be etcd, since PIDs are reused. */
async function isEtcdProcess(pid: number): Promise<boolean> {
  if (!(pid > 0) || pid === process.pid) return false;
  try {
    // Signal 0 only checks that the process exists.
    process.kill(pid, 0);
  } catch (error) {
    // EPERM means that it is alive and belongs to another user.
    if (!(error instanceof Error && 'code' in error && error.code === 'EPERM')) return false;
  }
  const command = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => undefined);
  return command === undefined || command.includes('etcd');
}

/**
 * Locks the directory and checks that it holds only members in `names`. Resolves with a function that releases it.
 * Throws StartError. A stale PID file is replaced.
 */
export async function takeDataDir(directory: string, names: readonly string[]): Promise<() => Promise<void>> {
  const pidFile = join(directory, 'pid');
  try {
    await mkdir(directory, { recursive: true });
    for (let attempt = 1; ; attempt++) {
      const fileOrError = await open(pidFile, 'wx').catch((error: unknown) => error);
      if (!(fileOrError instanceof Error)) {
        const handle = fileOrError as Awaited<ReturnType<typeof open>>;
        await handle.writeFile(`${process.pid}\n`);
        await handle.close();
        break;
      }
      if (!('code' in fileOrError) || fileOrError.code !== 'EEXIST' || attempt >= maxPidFileAttempts) throw fileOrError;
      const pid = Number(await readFile(pidFile, 'utf8').catch(() => '')); // its owner may have just removed it
      if (await isEtcdProcess(pid)) throw new StartError(`--data-dir=${directory} is in use by process ${pid}`);
      await rm(pidFile, { force: true });
    }
  } catch (error) {
    throw error instanceof StartError ? error : fileError(`--data-dir=${directory}`, error);
  }
  // `drydock serve` uses the same directories and checks only this lock.
  const lock: Lock = await lockDirectory(directory).catch(async (error: unknown) => {
    await rm(pidFile, { force: true });
    throw new StartError(messageOf(error));
  });
  const release = async () => {
    await rm(pidFile, { force: true });
    await lock.release();
  };
  const extraMembers = (await readdir(directory)).filter((name) => /^etcd-\d+$/.test(name) && !names.includes(name));
  if (extraMembers.length > 0) {
    await release();
    const max = Math.max(...[...extraMembers, ...names].map((name) => Number(name.slice('etcd-'.length))));
    throw new StartError(`--data-dir=${directory} holds a cluster of ${max}: start it with --members=${max}`);
  }
  return release;
}
