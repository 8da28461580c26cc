// An exclusive lock on a data directory. The holder listens on a socket named after the directory, so the lock is
// released however the process dies.
//
// Invariant: a directory has one holder at a time, whichever path refers to it.

import { createHash } from 'node:crypto';
import { realpathSync, unlinkSync } from 'node:fs';
import { createConnection, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface Lock {
  release(): Promise<void>;
}

/** The directory must exist. Rejects if it is already locked. */
export async function lockDirectory(directory: string): Promise<Lock> {
  const lock = await tryLock(realpathSync(directory));
  if (!lock) throw new Error(`the data directory ${directory} is in use by another process`);
  return lock;
}

/** Undefined if `key` is already locked. */
export async function tryLock(key: string): Promise<Lock | undefined> {
  const name = createHash('sha256').update(key).digest('hex').slice(0, 32);
  const path = process.platform === 'win32' ? `\\\\.\\pipe\\drydock-${name}` : join(tmpdir(), `drydock-${name}.lock`);
  const server = (await listen(path)) ?? (await replaceStaleSocket(path));
  if (!server) return undefined;
  server.unref();
  return { release: () => new Promise((resolve) => server.close(() => resolve())) };
}

/** Undefined if the address is in use. */
function listen(path: string): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' ? resolve(undefined) : reject(error),
    );
    server.listen(path, () => resolve(server));
  });
}

/** Replaces the stale socket of a dead holder. */
async function replaceStaleSocket(path: string): Promise<Server | undefined> {
  if (await isListening(path)) return undefined;
  try {
    unlinkSync(path);
  } catch {
    // Another process removed it first.
  }
  return listen(path);
}

function isListening(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection(path);
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}
