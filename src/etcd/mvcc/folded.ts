// Old versions in a fraction of their memory. Objects differ little from one version to the next, and from their siblings: a value is cut where members of JSON
// meet, and equal pieces are kept once. Any other value stays as it is.
//
// Invariant: a folded version reads exactly as the one it was made of.

import { ownCopy } from '../bytes.ts';
import type { Version } from './store.ts';

const seam = '","';
/** Shorter pieces, on average, save nothing. */
const shortestPiece = 16;
/** Characters of pieces that are looked among; then all are forgotten, so that none outlives its versions for long. */
const mostKnown = 2 << 20;

export class FoldedVersion implements Version {
  readonly key: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly sub: number;
  readonly version: number;
  readonly lease: string;
  readonly #pieces: string[];

  constructor(of: Version, pieces: string[]) {
    this.key = of.key;
    this.createRevision = of.createRevision;
    this.modRevision = of.modRevision;
    this.sub = of.sub;
    this.version = of.version;
    this.lease = of.lease;
    this.#pieces = pieces;
  }

  get value(): string {
    return this.#pieces.join(seam);
  }
}

/** Gives what folds a version, or gives it back. */
export function createFolder(): (version: Version) => Version {
  const known = new Map<string, string>();
  let characters = 0;
  const once = (piece: string) => {
    let kept = known.get(piece);
    if (kept === undefined) {
      // a part of a text keeps all of it alive
      kept = ownCopy(piece);
      known.set(kept, kept);
      characters += kept.length;
    }
    return kept;
  };
  return (version) => {
    if (characters > mostKnown) {
      known.clear();
      characters = 0;
    }
    const pieces = version.value.split(seam);
    const pays = pieces.length > 1 && pieces.length * shortestPiece <= version.value.length;
    return pays ? new FoldedVersion(version, pieces.map(once)) : version;
  };
}
