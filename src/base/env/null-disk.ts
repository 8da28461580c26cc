// A Disk that discards every write, for an in-memory etcd. A member on it always starts empty.

import type { Disk } from './disk.ts';

export function nullDisk(): Disk {
  return {
    async openLog() {
      let last = 0;
      return {
        read: async () => [],
        append: async () => ++last,
        dropBefore: async () => {},
        dropFrom: async () => {},
        close: () => {},
      };
    },
    get: async () => undefined,
    put: async () => {},
    delete: async () => {},
    list: async () => [],
    wipe: async () => {},
    setAside: () => Promise.reject(new Error('this disk stores nothing')),
  };
}
