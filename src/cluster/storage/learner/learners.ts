// Lists, adds and erases the learners of this site.
//
// Invariant: erasing deletes all of a learner's records but the claims in one transaction, which needs no space. A page
// of another learner then erases the claimed sandboxes, and the database.

import { deleteDB } from 'idb';
import { sleep } from '../../../base/env/clock.ts';
import { randomHex } from '../../../base/env/random.ts';
import { realClock } from '../../../base/env/scaled-clock.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { allEnded } from '../../../base/lib/async/all-ended.ts';
import { Database } from '../database.ts';
import { deleteOldLearner } from '../legacy/remains.ts';
import { haltCluster, running } from '../sandboxes/access.ts';
import { collectLeftovers } from '../sandboxes/delete.ts';
import { rethrowNoSpace } from '../sandboxes/space.ts';
import { forgetLayout } from '../site/first-paint.ts';
import {
  databaseOfLearner,
  firstLearner,
  guestPrefix,
  isGuest,
  learnerId,
  learnerOfNewTabs,
  selectLearner,
  storedLearnerIds,
} from './identity.ts';
import { type LearnerDatabase, type LearnerSchema, learnerStores, put, records } from './records.ts';
import { isValidSetting } from './settings.ts';

export interface Learner {
  id: string;
  /** '' if they have not given one. */
  name: string;
}

export interface LearnerHost {
  /** Asks who is at the computer, and resolves with a learner's ID. */
  askForLearner(): Promise<string>;
  /** Says that data is still being erased. Resolves after `erased`, or when the user chooses not to wait. */
  waitForErasing(erased: Promise<void>): Promise<void>;
}

/** In real ms. */
const collectionTimeout = 10_000;

/** The learners whose database this page is deleting. Opening one would wait for as long as the deletion is blocked. */
const deleting = new Set<string>();

const newId = () => randomHex(systemRandom, 12);
const contentStores = learnerStores.filter((store) => store !== 'claims');

/** Reads only `stores`. */
export async function withLearner<T>(
  id: string,
  stores: readonly (keyof LearnerSchema)[],
  work: (database: LearnerDatabase) => T | Promise<T>,
): Promise<T> {
  const database: LearnerDatabase = new Database(learnerStores);
  await database.open(databaseOfLearner(id), stores);
  try {
    return await work(database);
  } finally {
    database.close();
  }
}

async function isErased(database: LearnerDatabase): Promise<boolean> {
  // One by one, because the first nearly always decides it.
  for (const store of contentStores) {
    await database.refresh([store]);
    if (database.entries(store).length > 0) return false;
  }
  return true;
}

const clearing = (database: LearnerDatabase) =>
  contentStores.flatMap((store) => database.entries(store).map(([key]) => put(store, key, undefined)));

/** By name. Guests are not listed. */
export async function listLearners(): Promise<Learner[]> {
  const read = (id: string) =>
    withLearner(id, [], async (database): Promise<Learner[]> => {
      if (await isErased(database)) return [];
      const name = database.get('settings', 'name');
      return [{ id, name: isValidSetting('name', name) ? name : '' }];
    });
  const ids = (await storedLearnerIds()).filter((id) => !isGuest(id) && !deleting.has(id));
  // One whose database cannot be read now must not hide the others.
  const learners = await Promise.all(ids.map((id) => read(id).catch(() => [{ id, name: '' }])));
  return learners.flat().sort((a, b) => a.name.localeCompare(b.name));
}

/** Returns the ID. Rejects if storage is full. */
export async function addLearner(name: string, id = newId()): Promise<string> {
  const create = () => withLearner(id, [], (database) => database.commit([put('settings', 'name', name)]));
  await navigator.locks.request(databaseOfLearner(id), create).catch(rethrowNoSpace);
  return id;
}

export const addGuest = (name: string): Promise<string> => addLearner(name, guestPrefix + newId());

/** How many tabs show a learner. */
async function countTabsOf(id: string): Promise<number> {
  const { held = [] } = (await navigator.locks?.query()) ?? {};
  return held.filter(({ name }) => name === databaseOfLearner(id)).length;
}

/** Erases this tab's learner. Load the page again afterwards. Rejects if another tab shows them. */
export async function eraseLearner(): Promise<void> {
  if ((await countTabsOf(learnerId)) > 1) throw new Error('your work is open in another tab: close that tab first');
  const sandboxIds = records.entries('claims').map(([id]) => id);
  // From here, whatever the page still writes stays in memory.
  records.close();
  await Promise.all([...running.keys()].map(haltCluster));
  if (learnerId === firstLearner) await deleteOldLearner(sandboxIds);
  await withLearner(learnerId, learnerStores, (database) => database.commit(clearing(database)));
  if (!isGuest()) forgetLayout();
  selectLearner('');
  for (const key of Object.keys(sessionStorage)) if (key.includes('drydock-sandbox/')) sessionStorage.removeItem(key);
}

async function collect(id: string, database: LearnerDatabase): Promise<boolean> {
  if (!isGuest(id) && !(await isErased(database))) return false;
  await database.refresh();
  await database.commit(clearing(database));
  await collectLeftovers(database);
  return database.entries('claims').length === 0;
}

/** Removes what is left of erased learners, and of guests who have no tab. */
export async function collectLearners(): Promise<void> {
  const remove = async (id: string) => {
    const name = databaseOfLearner(id);
    await navigator.locks.request(name, { ifAvailable: true }, async (lock) => {
      if (!lock || !(await withLearner(id, [], (database) => collect(id, database)))) return;
      deleting.add(id);
      await deleteDB(name).finally(() => deleting.delete(id));
    });
  };
  await allEnded((await storedLearnerIds()).map(remove));
}

/** For a tab that no stored choice leads to a learner. It asks unless the only learner has no name. */
export async function chooseLearner(host: LearnerHost): Promise<{ learner: string; known: string[] }> {
  let learners = await listLearners();
  // A deletion that is blocked goes on in the background, and maintenance repeats one that fails.
  const collected = collectLearners().catch(() => {});
  const isSlow = await Promise.race([collected, sleep(realClock, collectionTimeout).then(() => true)]);
  if (isSlow) {
    await host.waitForErasing(collected);
    // Another tab may have added one meanwhile.
    learners = await listLearners();
  }
  const known = learners.map(({ id }) => id);
  const last = learnerOfNewTabs();
  if (isGuest(last) && (await countTabsOf(last)) > 0) return { learner: last, known };
  const mustAsk = learners.length > 1 || learners.some(({ name }) => name);
  const unusedId = (await storedLearnerIds()).includes(firstLearner) ? newId() : firstLearner;
  return { learner: mustAsk ? await host.askForLearner() : (known[0] ?? unusedId), known };
}
