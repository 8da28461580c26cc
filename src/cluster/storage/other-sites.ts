// Finds and opens the work that other sites stored at this origin. They may have been replaced, renamed or moved.

import { attempt } from '../../lib/errors.ts';
import { coursePrefix, otherSiteSetting, ownSiteKey, siteKey } from './course.ts';
import { allNames } from './site-storage.ts';
import { findStore } from './stores.ts';

function isWork(name: string): boolean {
  const backup = findStore('localStorage', name)?.backup;
  // A journal has no prefix on any site, because it is named after its sandbox.
  return backup !== undefined && backup !== 'preferences' && !name.startsWith('drydock-journal/');
}

export function otherSiteKeys(): string[] {
  const keys = allNames()
    .filter(isWork)
    .flatMap((name) => attempt(() => decodeURIComponent(coursePrefix.exec(name)?.[1] ?? '')) ?? []);
  return [...new Set(keys)].filter((key) => key !== siteKey && key !== ownSiteKey).sort();
}

export function siteTitle(key: string): string {
  const at = key.lastIndexOf('/') + 1;
  return key ? `Course “${key.slice(at)}” at ${key.slice(0, at)}` : 'Drydock without a course';
}

/** Makes this tab use a site's data from its next load. */
export function selectSite(key: string): void {
  if (key === ownSiteKey) sessionStorage.removeItem(otherSiteSetting);
  else sessionStorage.setItem(otherSiteSetting, key);
}
