// Holds up the page's start while a tab of another release uses the same storage.
//
// Invariant: the page converts and writes nothing before `passReleaseGate` resolves.

import { locksOfOtherReleases, otherReleasesClosed } from '../../cluster/browser/other-releases.ts';
import { later } from '../state/page-time.ts';

/** A page that was just reloaded or closed may hold its locks a moment longer, which needs no prompt. */
const promptDelayMs = 1000;

/**
 * `script` is the URL of the page's entry script. If the page has to wait, this calls `prompt` and never resolves: it
 * reloads the page, which has read records that the other tab may have changed since.
 */
export async function passReleaseGate(
  script: string,
  sandboxIds: readonly string[],
  prompt: () => void,
): Promise<void> {
  // An insecure page has no locks, and blocked storage refuses them. Neither runs a cluster.
  if (!navigator.locks) return;
  // Requested before the query, so that of two releases that start at once, at least one finds the other. The service
  // worker keeps this release's files while the lock is held.
  navigator.locks.request(script, { mode: 'shared' }, () => new Promise(() => {})).catch(() => {});
  const others = await locksOfOtherReleases(script, sandboxIds).catch(() => []);
  if (others.length === 0) return;
  later(promptDelayMs, prompt);
  await otherReleasesClosed(script, sandboxIds);
  location.reload();
  await new Promise(() => {});
}
