// Keeps the origin private file system in use. In a private window, Chromium discards all of its files, even open ones,
// after ten minutes without any access. That would take etcd's journals and the nodes' memory from a paused cluster.

import { onAbort } from '../../lib/async/on-abort.ts';

/** A hidden tab's timers run only once a minute. */
const intervalMs = 60_000;

async function touch(): Promise<void> {
  const root = await navigator.storage.getDirectory();
  await root.keys().next();
}

export function keepOpfsAlive(signal: AbortSignal): void {
  // It fails in a browser without that file system, which has nothing to lose.
  const timer = setInterval(() => touch().catch(() => {}), intervalMs);
  onAbort(signal, () => clearInterval(timer));
}
