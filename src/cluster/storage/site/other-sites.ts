// Finds and opens the work that other sites stored at this origin. They may have been replaced, renamed or moved.

import { attempt } from '../../../lib/errors.ts';
import { readSetting, writeSetting } from '../sandboxes/settings.ts';
import { findStore } from '../stores.ts';
import { coursePrefix, otherSiteSetting, ownSiteKey, siteKey } from './course.ts';
import { allNames } from './site-storage.ts';

function isWork(name: string): boolean {
  const backup = findStore('localStorage', name)?.backup;
  // A journal has no prefix on any site, because it is named after its sandbox.
  return backup !== undefined && backup !== 'preferences' && !name.startsWith('drydock-journal/');
}

export function otherSiteKeys(): string[] {
  const keys = new Set<string>();
  for (const name of allNames().filter(isWork)) {
    // A site without a course has no prefix, and the empty key.
    const encoded = coursePrefix.exec(name)?.[1] ?? '';
    const key = attempt(() => decodeURIComponent(encoded));
    if (key !== undefined && key !== siteKey && key !== ownSiteKey) keys.add(key);
  }
  return [...keys].sort();
}

const pathOf = (key: string) => key.slice(0, key.lastIndexOf('/') + 1);

/** The sites that this course may have replaced. The path of a plain site is not stored. */
const earlierSiteKeys = () => otherSiteKeys().filter((key) => !key || pathOf(key) === pathOf(ownSiteKey));

const acknowledgedKey = 'drydock/earlier-sites';
const acknowledgedSites = () => JSON.parse(readSetting(acknowledgedKey) ?? '[]');

/** Whether there is work from such a site that the learner has not been told about. */
export const hasEarlierWork = (): boolean =>
  earlierSiteKeys().some((key) => !attempt(() => acknowledgedSites().includes(key)));

export function acknowledgeEarlierWork(): void {
  writeSetting(acknowledgedKey, JSON.stringify(earlierSiteKeys()));
}

export function siteTitle(key: string, name = key.slice(pathOf(key).length)): string {
  return key ? `Course “${name}” at ${pathOf(key)}` : 'Drydock without a course';
}

/** Makes this tab use a site's data from its next load. */
export function selectSite(key: string): void {
  if (key === ownSiteKey) sessionStorage.removeItem(otherSiteSetting);
  else sessionStorage.setItem(otherSiteSetting, key);
}
