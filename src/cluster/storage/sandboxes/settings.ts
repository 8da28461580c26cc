// A sandbox's "drydock/..." settings. They are written to localStorage, which is synchronous but holds only 5 MB. While
// a sandbox is not running, its large values are archived in IndexedDB, and a placeholder takes their place.

import { hasErrorName } from '../../../env/indexeddb-connection.ts';
import { dataOf, firstId } from '../names.ts';
import { siteStorage } from '../site/site-storage.ts';
import { isSandboxKey, isWork, settingPrefix, storeOfSetting } from '../stores.ts';
import { currentSandbox, keysUnder, scopedKey, unscopedKey } from './list.ts';

export type Settings = Record<string, string>;

const placeholder = '@';
const maxLength = 1024;
/** Even an inline setting has a limit, because it may come from a file. */
const maxInlineLength = 32_768;
const isLarge = (key: string, value: string) =>
  value.length > (storeOfSetting(key).inline ? maxInlineLength : maxLength);
/** The current sandbox's settings at the last `loadSettings`. */
let loaded: Settings = {};

const openArchive = async (id: string) =>
  (await import('../../../env/worker/indexeddb-disk.ts')).openIndexedDbDisk(`${dataOf(id)}settings`);

/** `keys`: all of this site's keys in localStorage. */
export function settingKeys(id: string, keys = keysUnder('')): string[] {
  const prefix = id === firstId ? settingPrefix : `${id}/`;
  return keys
    .filter((stored) => stored.startsWith(prefix))
    .map((stored) => unscopedKey(stored, id) ?? '')
    .filter(isSandboxKey);
}

/** The values in localStorage, including placeholders. */
export const inlineSettings = (id: string, keys?: string[]): Settings =>
  Object.fromEntries(settingKeys(id, keys).map((key) => [key, siteStorage.getItem(scopedKey(key, id)) ?? '']));

/** Leaves out an archived value that the browser has lost, and passes its key to `onLost`. */
export async function settingsOf(id: string, onLost?: (key: string) => void): Promise<Settings> {
  const settings = inlineSettings(id);
  const archived = Object.keys(settings).filter((key) => settings[key] === placeholder);
  if (archived.length === 0) return settings;
  const archive = await openArchive(id);
  for (const key of archived) {
    const bytes = await archive.get(key);
    if (bytes) settings[key] = new TextDecoder().decode(bytes);
    else {
      delete settings[key];
      onLost?.(key);
    }
  }
  return settings;
}

/** Makes archived values available to `readSetting`. */
export async function loadSettings(): Promise<void> {
  loaded = await settingsOf(currentSandbox.id);
}

/**
 * A setting of a sandbox or the learner. Null if it is missing or storage is blocked. Of another sandbox, only small and
 * `inline` settings can be read.
 */
export function readSetting(key: string, id = currentSandbox.id): string | null {
  try {
    const value = siteStorage.getItem(scopedKey(key, id));
    if (value !== placeholder) return value;
    return id === currentSandbox.id ? (loaded[key] ?? null) : null;
  } catch {
    return null;
  }
}

/** Returns false if storage is blocked, or if it is full and the setting is not the learner's work. */
export function writeSetting(key: string, value: string, id = currentSandbox.id): boolean {
  try {
    siteStorage.setItem(scopedKey(key, id), value);
    return true;
  } catch (error) {
    if (!isWork(key) || !hasErrorName(error, ['QuotaExceededError'])) return false;
    siteStorage.holdItem(scopedKey(key, id), value);
    return true;
  }
}

/** Writes settings, and archives the large ones, which `readSetting` misses until `loadSettings`. Needs the sandbox's lock. */
export async function storeSettings(id: string, settings: Settings): Promise<void> {
  const archive = await openArchive(id);
  for (const [key, value] of Object.entries(settings)) {
    const isArchived = isLarge(key, value);
    if (isArchived) await archive.put(key, new TextEncoder().encode(value));
    siteStorage.setItem(scopedKey(key, id), isArchived ? placeholder : value);
  }
}

/** The values in localStorage that `storeSettings` would archive. */
export const largeSettings = (id: string, keys?: string[]): Settings =>
  Object.fromEntries(Object.entries(inlineSettings(id, keys)).filter(([key, value]) => isLarge(key, value)));

/** What a file or a copy carries: no keys, Docker hosts, external etcd or settings of the learner. */
export const isPortable = (key: string): boolean => storeOfSetting(key).backup === 'file';

export const portableSettings = (settings: Settings): Settings =>
  Object.fromEntries(Object.entries(settings).filter(([key]) => isPortable(key)));
