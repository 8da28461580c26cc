// Compares what an origin stores with the list in stores.ts.

import { type Area, isListed } from './stores.ts';

type StoredNames = Record<Area, string[]>;

/** Runs in the page. An area that is blocked or unavailable counts as empty. */
export async function storedNames(): Promise<StoredNames> {
  const readers = [
    async () => Object.keys(window.localStorage),
    async () => Object.keys(window.sessionStorage),
    async () => (await window.indexedDB.databases()).map(({ name = '' }) => name),
    async () => window.caches.keys(),
    async () => {
      const paths: string[] = [];
      const folders = new Map([['', await navigator.storage.getDirectory()]]);
      for (const [prefix, folder] of folders)
        for await (const entry of folder.values()) {
          paths.push(prefix + entry.name);
          if (entry instanceof FileSystemDirectoryHandle) folders.set(`${prefix}${entry.name}/`, entry);
        }
      return paths;
    },
  ];
  const [localStorage = [], sessionStorage = [], indexedDB = [], caches = [], opfs = []] = await Promise.all(
    readers.map((read) => read().catch(() => [])),
  );
  return { localStorage, sessionStorage, indexedDB, caches, opfs };
}

/** Ignores names that begin with "e2e-", which a test stores for itself. */
export const unlistedNames = (stored: Partial<StoredNames>): string[] =>
  Object.entries(stored).flatMap(([area, names]) =>
    names.filter((name) => !name.startsWith('e2e-') && !isListed(area as Area, name)).map((name) => `${area}: ${name}`),
  );

export const unlistedMessage = 'names that are stored but not listed in test/e2e/stores.ts';
