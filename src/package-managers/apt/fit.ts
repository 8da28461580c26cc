// Fits the files of one command into a layer, where leaving out rarely used ones is enough.

import { formatMegabytes } from '../../base/lib/encoding/bytes.ts';
import { type Entry, maxLayerSize } from '../../nodes/image-store/file-tree.ts';
import type { Client } from '../mirror/upstream.ts';
import { UnpackBudget } from './limits.ts';

/** A layer's size includes a tar header and padding for each entry. */
const overheadPerEntry = 1024;

const dispensable = [
  { pattern: /^usr\/libexec\/gcc\/.*\/lto1$/, feature: 'link-time optimization (gcc -flto)' },
  { pattern: /\/libpython[\d.]+(-pic)?\.a$/, feature: 'the static libpython' },
];

const sizeOf = (entries: Entry[]) => entries.reduce((sum, { data }) => sum + (data?.length ?? 0) + overheadPerEntry, 0);

/** Hard links have become copies, so the files may be far larger than their archives. */
export function checkPlacedSize(entries: Entry[]): void {
  new UnpackBudget().check(sizeOf(entries) - entries.length * overheadPerEntry);
}

export function fitIntoLayer(entries: Entry[], { note }: Pick<Client, 'note'>): Entry[] {
  const size = sizeOf(entries);
  if (size <= maxLayerSize) return entries;

  const limit = `a build step may write ${formatMegabytes(maxLayerSize)}`;
  const kept = entries.filter(({ header }) => !dispensable.some(({ pattern }) => pattern.test(header.name)));
  if (sizeOf(kept) > maxLayerSize) {
    note(`these packages take ${formatMegabytes(size)}, and ${limit}: use several RUN steps`);
    return entries;
  }
  const omitted = dispensable.filter(({ pattern }) => entries.some(({ header }) => pattern.test(header.name)));
  note(`left out ${omitted.map(({ feature }) => feature).join(' and ')}, because ${limit}`);
  return kept;
}
