// Which learner this tab belongs to. A site's learners are its databases, so no other list can disagree with them.
//
// Access to Web Storage goes through `attempt`, since it may be blocked or full.

import { databaseNames } from '../../../base/env/indexeddb-connection.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { sitePrefix } from '../../browser/site.ts';

/** The learner whom a new browser starts with, and who gets the work of earlier releases. */
export const firstLearner = 'first';
export const guestPrefix = 'guest-';
export const learnerDatabasePrefix = 'drydock-learners/';

/** '' until storage is open. */
export let learnerId = '';

/** As of the page's load. */
export let hasOtherLearners = false;

export const isGuest = (id = learnerId): boolean => id.startsWith(guestPrefix);

/** Also names the Web Lock that the learner's tabs share. */
export const databaseOfLearner = (id: string): string => sitePrefix + learnerDatabasePrefix + id;

export const learnerIdsIn = (databases: readonly string[]): string[] =>
  databases
    .filter((name) => name.startsWith(databaseOfLearner('')))
    .map((name) => name.slice(databaseOfLearner('').length));

export const storedLearnerIds = async (): Promise<string[]> => learnerIdsIn(await databaseNames());

/** In sessionStorage, this tab's learner. In localStorage, the one whom a new tab opens. */
const pointerKey = `${sitePrefix}drydock-learner`;

export const learnerOfTab = (): string => attempt(() => sessionStorage.getItem(pointerKey)) ?? '';
export const learnerOfNewTabs = (): string => attempt(() => localStorage.getItem(pointerKey)) ?? '';

/** Takes effect at the next page load, in this tab and in new ones. With '', that page asks who is there. */
export function selectLearner(id: string): void {
  for (const storage of ['sessionStorage', 'localStorage'] as const)
    attempt(() => (id ? globalThis[storage].setItem(pointerKey, id) : globalThis[storage].removeItem(pointerKey)));
}

/** Keeps this tab with a learner across reloads, and keeps other tabs from erasing their data. */
export function holdLearner(id: string, known: readonly string[]): Promise<void> {
  learnerId = id;
  hasOtherLearners = known.some((each) => each !== id && !isGuest(each));
  attempt(() => sessionStorage.setItem(pointerKey, id));
  return new Promise((onHeld) => {
    const hold = () =>
      new Promise((release) => {
        globalThis.addEventListener?.('pagehide', release);
        onHeld();
      });
    // An insecure page has no locks.
    if (navigator.locks) navigator.locks.request(databaseOfLearner(id), { mode: 'shared' }, hold).catch(() => onHeld());
    else onHeld();
  });
}
