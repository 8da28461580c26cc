// This site's part of localStorage. A course stores every key under its prefix, except the learner's preferences.

import { hasErrorName } from '../../../env/indexeddb-connection.ts';
import { attempt } from '../../../lib/errors.ts';
import { storeOfSetting } from '../stores.ts';
import { coursePrefix, sitePrefix } from './course.ts';
import { heldNames, heldValue, hold, release } from './overflow.ts';

const storedName = (key: string) =>
  sitePrefix && storeOfSetting(key).backup !== 'preferences' ? sitePrefix + key : key;

/** localStorage has a small quota of its own, but browsers report it under the same name as IndexedDB's. */
export class LocalStorageFullError extends Error {
  override readonly name = 'QuotaExceededError';
}

/** Throws if storage is blocked or full. */
export const siteStorage = {
  getItem: (key: string) => heldValue(storedName(key)) ?? localStorage.getItem(storedName(key)),
  setItem(key: string, value: string): void {
    try {
      localStorage.setItem(storedName(key), value);
    } catch (cause) {
      if (!hasErrorName(cause, ['QuotaExceededError'])) throw cause;
      throw new LocalStorageFullError("this site's localStorage, which holds only about 5 MB, is full", { cause });
    }
    release(storedName(key));
  },
  removeItem(key: string): void {
    localStorage.removeItem(storedName(key));
    release(storedName(key));
  },
  /** Holds a value that `setItem` had no room for: see overflow.ts. */
  holdItem: (key: string, value: string) => hold(storedName(key), value),
};

/** The key for a name in localStorage, or '' if it is another site's or does not begin with `prefix`. */
export function keyOfName(name: string | null, prefix = ''): string {
  const key = name?.replace(coursePrefix, '');
  return key?.startsWith(prefix) && storedName(key) === name ? key : '';
}

/** The names in localStorage, of all sites, and those that wait for room there. */
export function allNames(): string[] {
  const names = Array.from({ length: attempt(() => localStorage.length) ?? 0 }, (_, i) => localStorage.key(i) ?? '');
  return [...names, ...heldNames().filter((name) => !names.includes(name))];
}
