// Keeps two commands from running the same nodes. The engine shows that a node is in use only once it has started.

import { realpathSync } from 'node:fs';
import { type Lock, tryLock } from '../../files/directory-lock.ts';

/** `nodeName` is the cluster's first node on the engine. Rejects if another process has the lock. */
export async function lockEngine(socketPath: string, nodeName: string): Promise<Lock> {
  const lock = await tryLock(`${realpathSync(socketPath)} ${nodeName}`);
  if (lock) return lock;
  throw new Error(
    `another "drydock up" or "drydock serve" is using the engine at unix://${socketPath} for node ${nodeName}: stop it first`,
  );
}
