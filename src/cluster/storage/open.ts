// Opens storage for a page: finds the learner, converts what earlier releases stored, and chooses the sandbox.

import { databaseNames } from '../../base/env/indexeddb-connection.ts';
import { fnv1a64 } from '../../base/lib/encoding/checksum.ts';
import { siteKey, sitePrefix } from '../browser/site.ts';
import {
  databaseOfLearner,
  firstLearner,
  holdLearner,
  isGuest,
  learnerIdsIn,
  learnerOfNewTabs,
  learnerOfTab,
  selectLearner,
} from './learner/identity.ts';
import type { LearnerHost } from './learner/learners.ts';
import { records } from './learner/records.ts';
import { hasOldKeys, isOldDatabase, isOldKey, localKeys } from './legacy/detect.ts';
import { firstId, idPrefix } from './names.ts';
import { listSandboxes, newSandboxId } from './sandboxes/list.ts';
import { chooseSandbox } from './sandboxes/navigation.ts';
import { leavePageCache } from './site/page-cache.ts';
import { serverKeys, serverKeysName } from './site/server-keys.ts';

export interface StorageHost extends LearnerHost {
  /** Resolves once no tab of another release uses these sandboxes or this site. */
  waitForOtherReleases(sandboxIds: string[]): Promise<void>;
}

/** Not random, so that a site finds its first sandbox again if the entry is lost or cannot be stored. */
const initialId = siteKey ? idPrefix + fnv1a64(siteKey).toString(16) : firstId;

/** `known`: the site's learners, without those that it found to be erased. */
async function findLearner(stored: string[], host: StorageHost): Promise<{ learner: string; known: string[] }> {
  const [ofTab, ofNewTabs] = [learnerOfTab(), learnerOfNewTabs()];
  if (stored.includes(ofTab) || isGuest(ofTab)) return { learner: ofTab, known: stored };
  if (stored.includes(ofNewTabs) && !isGuest(ofNewTabs)) return { learner: ofNewTabs, known: stored };
  const found =
    stored.length === 0
      ? { learner: firstLearner, known: stored }
      : await (await import('./learner/learners.ts')).chooseLearner(host);
  selectLearner(found.learner);
  return found;
}

/** Rejects if the learner's database cannot be read. The records are then only in memory, and no cluster may start. */
export async function openStorage(host: StorageHost): Promise<void> {
  if ('onpagehide' in globalThis) leavePageCache();
  const databases = await databaseNames();
  const stored = learnerIdsIn(databases);
  // A site's first learner also gets the preferences that all sites shared.
  const hasOldData =
    hasOldKeys(sitePrefix) ||
    databases.some((name) => isOldDatabase(name, sitePrefix)) ||
    (stored.length === 0 && localKeys().some((name) => isOldKey(name, '')));
  const importing = hasOldData ? import('./legacy/browser.ts') : undefined;

  const { learner, known } = await findLearner(stored, host);
  await holdLearner(learner, known);
  // Without its keys, the page only lacks the local server.
  await Promise.all([records.open(databaseOfLearner(learner)), serverKeys.open(serverKeysName).catch(() => {})]);
  try {
    const importer = await importing;
    const ids = [initialId, ...listSandboxes().map(({ id }) => id), ...(importer?.oldSandboxIds() ?? [])];
    await host.waitForOtherReleases(ids);
    await importer?.convertBrowser(initialId);
  } catch (error) {
    records.close();
    throw error;
  }
  const isInitialFree = learner === firstLearner && !records.get('claims', initialId);
  chooseSandbox(isInitialFree ? initialId : newSandboxId());
}
