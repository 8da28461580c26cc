// Compresses ("folds") old versions. Objects differ little between versions and from their siblings, so JSON values are
// split between fields and the fragments are interned. Other values are unchanged.
//
// Invariant: a folded version reads exactly like the original.

import { ownCopy } from '../bytes.ts';
import type { Version } from './store.ts';

const fieldSeparator = '","';
/** Folding saves nothing below this average fragment length. */
const shortestPiece = 16;
/** The intern table is cleared at this many characters, so that unused fragments can be garbage collected. */
const maxInterned = 2 << 20;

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
    return this.#pieces.join(fieldSeparator);
  }
}

/** Returns a function that folds a version if that saves memory. */
export function createFolder(): (version: Version) => Version {
  const known = new Map<string, string>();
  let characters = 0;
  const intern = (piece: string) => {
    let interned = known.get(piece);
    if (interned === undefined) {
      // A substring would retain its parent string.
      interned = ownCopy(piece);
      known.set(interned, interned);
      characters += interned.length;
    }
    return interned;
  };
  return (version) => {
    if (characters > maxInterned) {
      known.clear();
      characters = 0;
    }
    const pieces = version.value.split(fieldSeparator);
    const savesMemory = pieces.length > 1 && pieces.length * shortestPiece <= version.value.length;
    return savesMemory ? new FoldedVersion(version, pieces.map(intern)) : version;
  };
}
