// In-memory block devices, shared by all processes of a cluster.

import { type BlockDevice, type BlockStore, ChunkedDevice, type Chunks } from '../block-store.ts';

export function createMemoryBlocks(): BlockStore {
  const disks = new Map<string, { chunks: Map<number, Uint8Array>; owner: object }>();
  return {
    async open(name): Promise<BlockDevice> {
      const owner = {};
      const disk = disks.get(name) ?? { chunks: new Map<number, Uint8Array>(), owner };
      disk.owner = owner;
      disks.set(name, disk);
      const chunks: Chunks = {
        keys: async () => [...disk.chunks.keys()],
        async read(from, to) {
          const found = new Map<number, Uint8Array>();
          for (let number = from; number <= to; number++) {
            const chunk = disk.chunks.get(number);
            if (chunk) found.set(number, chunk);
          }
          return found;
        },
        async commit(changes) {
          if (disk.owner !== owner) throw new Error(`disk ${name} was opened by another process`);
          for (const [number, chunk] of changes) {
            if (chunk) disk.chunks.set(number, chunk);
            else disk.chunks.delete(number);
          }
        },
        close: () => {},
      };
      return new ChunkedDevice(chunks);
    },
    async delete(name) {
      const disk = disks.get(name);
      if (disk) disk.owner = {};
      disks.delete(name);
    },
    async copy(from, to) {
      // Chunks are immutable, so disks can share them.
      disks.set(to, { chunks: new Map(disks.get(from)?.chunks), owner: {} });
    },
  };
}
