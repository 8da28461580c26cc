// Pieces of a stream of JSON lines whose writer has the values at hand. A reader in the same thread takes those and parses nothing, so that a server and all its
// watchers there hold one copy of each object. A piece that has crossed a port or a socket is other bytes, of which nothing is known.
//
// Invariant: the values are what parsing the piece would give, one for each of its lines, and nobody changes them.

const known = new WeakMap<Uint8Array, () => readonly unknown[]>();

/** Says what the whole lines of a piece are. */
export function noteValues(piece: Uint8Array, values: () => readonly unknown[]): void {
  known.set(piece, values);
}

export const valuesOf = (piece: Uint8Array): readonly unknown[] | undefined => known.get(piece)?.();
