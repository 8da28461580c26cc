// Exclusive access to a sandbox. Running, writing, reading and deleting it all take the same Web Lock.

import { timeoutSignal } from '../../../base/env/clock.ts';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { lockNameOf } from '../../browser/page-lock.ts';
import type { Cluster } from '../../cluster.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';

interface Running {
  cluster: Cluster;
  /** Ends the cluster and keeps the lock. */
  halt(): void;
  /** Prepares its workers for `halt` or a navigation. */
  disconnectDatabases?(): Promise<void>;
}

/** By ID: the sandbox whose cluster this tab runs, or is attached to with control. */
export const running = new Map<string, Running>();

export async function haltCluster(id: string): Promise<void> {
  await running.get(id)?.disconnectDatabases?.();
  running.get(id)?.halt();
}

/** Real ms to wait for a tab that is closing, or that holds the lock only for maintenance. */
const lockTimeout = 2000;

export const openElsewhereError = ({ title }: Sandbox) =>
  new Error(`the sandbox "${title}" is open in another tab: close that tab first`);

/** Rejects if another tab runs the sandbox. */
export async function withSandboxLock<T>(sandbox: Sandbox, work: () => Promise<T>): Promise<T> {
  if (running.has(sandbox.id)) return work();
  const clock = new ScaledClock();
  const { signal } = timeoutSignal(clock, lockTimeout);
  let granted = false;
  try {
    return await navigator.locks.request(lockNameOf(sandbox.id), { signal }, () => {
      granted = true;
      return work();
    });
  } catch (error) {
    throw !granted && signal.aborted ? openElsewhereError(sandbox) : error;
  } finally {
    clock.close();
  }
}

/** Does nothing if any tab runs or writes the sandbox. */
export async function ifIdle(id: string, work: () => Promise<void>): Promise<void> {
  await navigator.locks.request(lockNameOf(id), { ifAvailable: true }, (lock) => lock && work());
}
