// A copy of a sparse disk that is held in a Blob, and can be changed without touching its original.

import { type BlockDevice, ChunkedDevice, chunkSize, type Extent } from './block-store.ts';

export interface DiskCopy {
  name: string;
  /** Aligned to chunks. */
  extents: Extent[];
  /** The extents, one after another. */
  bytes: Blob;
}

/** The ranges that chunks cover, given their numbers in ascending order. */
export function extentsOf(numbers: readonly number[]): Extent[] {
  const extents: Extent[] = [];
  for (const number of numbers) {
    const last = extents.at(-1);
    const continuesLast = last !== undefined && last[0] + last[1] === number * chunkSize;
    if (continuesLast) last[1] += chunkSize;
    else extents.push([number * chunkSize, chunkSize]);
  }
  return extents;
}

/** `save` resolves with a copy that has the changes made to `device`. */
export function openDiskCopy({ name, extents, bytes }: DiskCopy): { device: BlockDevice; save(): Promise<DiskCopy> } {
  /** A changed chunk, or the offset of an unchanged one in `bytes`. */
  const chunks = new Map<number, Uint8Array | number>();
  for (const [offset, length] of extents)
    for (let at = 0; at < length; at += chunkSize) chunks.set((offset + at) / chunkSize, chunks.size * chunkSize);

  const device = new ChunkedDevice({
    keys: async () => [...chunks.keys()],
    async read(from, to) {
      const found = new Map<number, Uint8Array>();
      for (let number = from; number <= to; number++) {
        const chunk = chunks.get(number);
        if (typeof chunk === 'object') found.set(number, chunk);
        else if (chunk !== undefined)
          found.set(number, new Uint8Array(await bytes.slice(chunk, chunk + chunkSize).arrayBuffer()));
      }
      return found;
    },
    async commit(changes) {
      for (const [number, chunk] of changes) {
        if (chunk) chunks.set(number, chunk);
        else chunks.delete(number);
      }
    },
    close() {},
  });

  async function save(): Promise<DiskCopy> {
    await device.flush();
    const sorted = [...chunks].sort(([a], [b]) => a - b);
    const parts = sorted.map(([, chunk]) =>
      typeof chunk === 'number' ? bytes.slice(chunk, chunk + chunkSize) : chunk,
    );
    return { name, extents: extentsOf(sorted.map(([number]) => number)), bytes: new Blob(parts as BlobPart[]) };
  }
  return { device, save };
}
