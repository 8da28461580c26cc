// Stores JSON values in localStorage under "drydock/". Never throws if storage is blocked or full.

import { keysUnder, scopedKey, unscopedKey } from '../../cluster/storage/sandboxes/list.ts';
import { readSetting, writeSetting } from '../../cluster/storage/sandboxes/settings.ts';
import { overflowEvents } from '../../cluster/storage/site/overflow.ts';
import { keyOfName, siteStorage } from '../../cluster/storage/site/site-storage.ts';

const prefix = 'drydock/';

/** The stored value, or `otherwise` if it is missing or unreadable. */
export function readStored<T>(key: string, otherwise: T): T {
  try {
    const text = readSetting(prefix + key);
    return text === null ? otherwise : (JSON.parse(text) as T);
  } catch {
    return otherwise;
  }
}

/** Stores a value and returns whether that succeeded. */
export function writeStored(key: string, value: unknown): boolean {
  return writeSetting(prefix + key, JSON.stringify(value));
}

export function removeStored(key: string): void {
  try {
    siteStorage.removeItem(scopedKey(prefix + key));
  } catch {
    // Storage is blocked, so there is nothing to remove.
  }
}

/** Stored keys with a prefix, such as "file/". */
export function storedKeys(under: string): string[] {
  return keysUnder('')
    .filter((key) => key.includes(prefix + under))
    .map((key) => unscopedKey(key) ?? '')
    .filter((key) => key.startsWith(prefix + under))
    .map((key) => key.slice(prefix.length));
}

/** Calls back when another tab writes or removes a key. */
export function onOtherTab(callback: (key: string) => void): () => void {
  const listener = (event: Event) => {
    const key = unscopedKey(keyOfName((event as StorageEvent).key));
    if (key) callback(key.slice(prefix.length));
  };
  addEventListener('storage', listener);
  overflowEvents.addEventListener('storage', listener);
  return () => {
    removeEventListener('storage', listener);
    overflowEvents.removeEventListener('storage', listener);
  };
}
