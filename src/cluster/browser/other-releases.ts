// Finds the tabs of other releases that use this site's storage. Releases do not cooperate, so a page starts only when
// there are none.
//
// A tab is recognized by its Web Locks. From 0.4, it holds a shared one that is named after its entry script, whose file
// name has a hash of the whole build. In every release, it holds or awaits the lock of the sandbox that it shows.
// Figures and the manual take no lock.

import { timeoutSignal } from '../../base/env/clock.ts';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { lockNameOf } from './page-lock.ts';

/** Real ms until the locks are read again: one that another tab gave up may have passed to a tab of this release. */
const recheckInterval = 1000;

/** The development server appends a query. */
const fileOf = (url: string) => url.replace(/^.*\/|\?.*/g, '');

/**
 * The names of the locks that show such a tab. `script` is the URL of this page's entry script. A site at another path
 * counts only if it shows one of this site's sandboxes, because a course has its own storage.
 */
export async function locksOfOtherReleases(script: string, sandboxIds: readonly string[]): Promise<string[]> {
  const { held = [], pending = [] } = await navigator.locks.query();
  const locks = [...held, ...pending].map(({ name = '', ...lock }) => ({ name, ...lock }));
  const shared = locks.filter(({ mode }) => mode === 'shared');
  const ownTabs = shared.filter(({ name }) => fileOf(name) === fileOf(script)).map(({ clientId }) => clientId);
  const scriptFolder = new URL('./', script).href;
  const sandboxLocks = sandboxIds.map(lockNameOf);
  return [
    ...shared.filter(({ name }) => name.startsWith(scriptFolder)),
    ...locks.filter(({ name }) => sandboxLocks.includes(name)),
  ]
    .filter(({ clientId }) => !ownTabs.includes(clientId))
    .map(({ name }) => name);
}

/** Resolves once no such tab is left. */
export async function otherReleasesClosed(script: string, sandboxIds: readonly string[]): Promise<void> {
  const clock = new ScaledClock();
  for (;;) {
    const [name] = await locksOfOtherReleases(script, sandboxIds);
    if (!name) return;
    // Unlike a query, a request makes the browser evict a page that holds the lock in its back/forward cache.
    const { signal } = timeoutSignal(clock, recheckInterval);
    await navigator.locks.request(name, { signal }, () => {}).catch(() => {});
  }
}
