// Reads a list of cuts. It is separate from partitions.ts, because the first paint needs it.

import type { Cut } from './cluster.ts';

/** Whether one of `cuts` separates a process or rack from everything else. */
export const isCutOff = (cuts: readonly Cut[], name: string): boolean =>
  cuts.some(({ a, b }) => (a === name && b === '*') || (a === '*' && b === name));
