// Finds and opens the work that other sites stored at this origin. They may have been replaced, renamed or moved.

import { databaseNames } from '../../../base/env/indexeddb-connection.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { coursePrefix, otherSiteSetting, ownSiteKey, prefixOfSite, siteKey } from '../../browser/site.ts';
import { learnerDatabasePrefix } from '../learner/identity.ts';
import { learnerSettings } from '../learner/settings.ts';
import { hasOldKeys, isOldKey, isSharedKey, localKeys } from '../legacy/detect.ts';

const prefixOf = (name: string) => coursePrefix.exec(name)?.[0] ?? '';

export async function otherSiteKeys(): Promise<string[]> {
  const names = [
    ...(await databaseNames().catch(() => [])).filter((name) =>
      name.startsWith(prefixOf(name) + learnerDatabasePrefix),
    ),
    ...localKeys().filter((name) => !isSharedKey(name) && isOldKey(name, prefixOf(name))),
  ];
  // A site without a course has no prefix, and the empty key.
  const keys = names.flatMap((name) => attempt(() => decodeURIComponent(coursePrefix.exec(name)?.[1] ?? '')) ?? []);
  return [...new Set(keys)].filter((key) => key !== siteKey && key !== ownSiteKey).sort();
}

const pathOf = (key: string) => key.slice(0, key.lastIndexOf('/') + 1);

/** The sites that this course may have replaced. The path of a plain site is not stored. */
const earlierSiteKeys = async () => (await otherSiteKeys()).filter((key) => !key || pathOf(key) === pathOf(ownSiteKey));

/** Whether there is work from such a site that the learner has not been told about. */
export const hasEarlierWork = async (): Promise<boolean> =>
  (await earlierSiteKeys()).some((key) => !learnerSettings.get('earlier-sites')?.includes(key));

export async function acknowledgeEarlierWork(): Promise<void> {
  learnerSettings.set('earlier-sites', await earlierSiteKeys());
}

/** Whether an earlier release stored that site's work, and would no longer find it once this one has opened it. */
export const isUnconverted = (key: string): boolean => hasOldKeys(prefixOfSite(key));

export function siteTitle(key: string, name = key.slice(pathOf(key).length)): string {
  return key ? `Course “${name}” at ${pathOf(key)}` : 'Drydock without a course';
}

/** Makes this tab use a site's data from its next load. */
export function selectSite(key: string): void {
  if (key === ownSiteKey) sessionStorage.removeItem(otherSiteSetting);
  else sessionStorage.setItem(otherSiteSetting, key);
}
