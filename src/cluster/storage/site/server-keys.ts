// The browser's credentials for the local server. All sites and learners at an origin share them.

import { changesOf, Database } from '../database.ts';

type Schema = { keys: string };

export const serverKeyNames = ['bridge', 'bridge/up', 'window', 'docker/cluster'] as const;
export const serverKeysName = 'drydock-browser';
export const serverKeys = new Database<Schema>(['keys']);

export function storedKey(name: (typeof serverKeyNames)[number]) {
  return {
    read: (): string | null => serverKeys.get('keys', name) ?? null,
    /** If storage is blocked or full, the key lasts as long as the page. */
    write(key: string | undefined): Promise<boolean> {
      serverKeys.write(changesOf<Schema>().put('keys', name, key));
      return serverKeys.flush();
    },
    /** Calls back after a change by any tab, until the returned function is called. */
    watch: (callback: () => void): (() => void) =>
      serverKeys.subscribe((address) => address?.[1] === name && callback()),
  };
}
