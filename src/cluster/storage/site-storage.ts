// This site's part of localStorage. A course stores every key under its prefix, except the learner's preferences.

import { attempt } from '../../lib/errors.ts';
import { coursePrefix, sitePrefix } from './course.ts';
import { storeOfSetting } from './stores.ts';

const storedName = (key: string) =>
  sitePrefix && storeOfSetting(key).backup !== 'preferences' ? sitePrefix + key : key;

/** Throws if storage is blocked or full. */
export const siteStorage = {
  getItem: (key: string) => localStorage.getItem(storedName(key)),
  setItem: (key: string, value: string) => localStorage.setItem(storedName(key), value),
  removeItem: (key: string) => localStorage.removeItem(storedName(key)),
};

/** The key for a name in localStorage, or '' if it is another site's or does not begin with `prefix`. */
export function keyOfName(name: string | null, prefix = ''): string {
  const key = name?.replace(coursePrefix, '');
  return key?.startsWith(prefix) && storedName(key) === name ? key : '';
}

/** The names in localStorage, of all sites. */
export const allNames = (): string[] =>
  Array.from({ length: attempt(() => localStorage.length) ?? 0 }, (_, i) => localStorage.key(i) ?? '');
