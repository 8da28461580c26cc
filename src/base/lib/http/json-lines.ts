// Attaches parsed values to the chunks of a JSON Lines stream. Readers in the same thread skip parsing, so a server and
// its watchers share one copy of each object. The values do not cross ports or sockets.
// A reader that holds the original response can opt out of the bytes. This avoids the full garbage collection that
// follows about every 64 MB of allocated buffers, which takes seconds with thousands of nodes.
// Invariants: the values equal the parsed lines and are never mutated; only readers that opted out receive placeholder
// chunks.

const known = new WeakMap<Uint8Array, () => readonly unknown[]>();

/** Attaches the parsed values of a chunk's complete lines. */
export function attachValues(piece: Uint8Array, values: () => readonly unknown[]): void {
  known.set(piece, values);
}

export const valuesOf = (piece: Uint8Array): readonly unknown[] | undefined => known.get(piece)?.();

const offers = new WeakMap<Response, () => void>();

/** Offers to omit the bytes of a response. `accepted` is called if its reader needs only values. */
export function offerValues(response: Response, accepted: () => void): void {
  offers.set(response, accepted);
}

/**
 * Declares that the reader uses the values of every chunk. A proxy that forwards chunks unchanged offers this in turn.
 */
export function acceptValues(response: Response): void {
  offers.get(response)?.();
}

const maxPlaceholderBytes = 1 << 17;
let blanks: Uint8Array<ArrayBuffer> | undefined;

/** A placeholder chunk. For backpressure its length is that of the text, capped above any stream's queue size. */
export function valuesOnlyChunk(length: number, values: () => readonly unknown[]): Uint8Array<ArrayBuffer> {
  blanks ??= new Uint8Array(maxPlaceholderBytes);
  const piece = blanks.subarray(0, length);
  attachValues(piece, values);
  return piece;
}
