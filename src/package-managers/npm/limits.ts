// The limits of the shortcuts, which docs/docker/build-reference.md states. Beyond them, the real npm runs.

import { formatMegabytes } from '../../base/lib/encoding/bytes.ts';

export const limits = {
  /** The container holds both the archive and its files in memory. */
  fileBytes: 100e6,
  /** Tar's headers and padding count here, so that a tarball of empty files has a size too. */
  tarBytes: 150e6,
  packages: 5000,
  /** Levels of node_modules. */
  depth: 32,
};

/** Unlike other reasons to decline, this one is shown to the user. */
export class LimitError extends Error {}

export const tooLarge = () =>
  new LimitError(`the packages unpack to more than ${formatMegabytes(limits.fileBytes)}, the limit of the shortcut`);

export function checkPackageCount(count: number): void {
  if (count <= limits.packages) return;
  throw new LimitError(`the project has more than ${limits.packages} packages, the limit of the shortcut`);
}

export function checkDepth(depth: number): void {
  if (depth <= limits.depth) return;
  throw new LimitError(`node_modules has more than ${limits.depth} levels, the limit of the shortcut`);
}
