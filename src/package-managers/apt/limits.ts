// Limits on Debian's packages and indexes. docs/docker/packages.md states the one that users meet.

import { formatMegabytes } from '../../base/lib/encoding/bytes.ts';
import { MirrorError } from '../mirror/upstream.ts';

export const debianLimits = {
  /** For one command, by the index: the Installed-Size of the packages that the image lacks. */
  installedBytes: 350e6,
  /** For one command, by the actual content. It includes tar headers, and the files that the image already has. */
  unpackedBytes: 450e6,
  /** For one command, including directories. */
  entries: 200_000,
  controlBytes: 32e6,
  pathLength: 1024,
  pathDepth: 64,
  /** Debian 13's InRelease has 140 kB and 3 signatures. */
  releaseBytes: 1e6,
  releaseSignatures: 16,
  /** Debian 13's Packages has 55 MB and 67,000 stanzas. */
  indexBytes: 150e6,
  indexStanzas: 200_000,
};

/** Counts what one command unpacks, since an index may understate it. Throws at a limit. */
export class UnpackBudget {
  readonly #maxBytes: number;
  #bytes = 0;
  #entries = 0;

  constructor(maxBytes = debianLimits.unpackedBytes) {
    this.#maxBytes = maxBytes;
  }

  /** Throws unless this many more bytes would fit. */
  check(bytes: number): void {
    if (this.#bytes + bytes <= this.#maxBytes) return;
    throw new MirrorError(413, `one command may unpack ${formatMegabytes(this.#maxBytes)}, and this one exceeds that`);
  }

  addBytes(bytes: number): void {
    this.check(bytes);
    this.#bytes += bytes;
  }

  addEntries(count: number): void {
    this.#entries += count;
    if (this.#entries <= debianLimits.entries) return;
    throw new MirrorError(413, `one command may unpack ${debianLimits.entries} files, and this one exceeds that`);
  }
}
