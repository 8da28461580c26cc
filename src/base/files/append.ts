// Appends to immutable byte arrays in amortized linear time, by sharing a buffer with spare room at its end.

/** How much of each buffer is filled. Only an array that ends there can be extended in place. */
const usedBytes = new WeakMap<ArrayBufferLike, number>();

export function append(head: Uint8Array, tail: Uint8Array): Uint8Array {
  const length = head.length + tail.length;
  const fits = usedBytes.get(head.buffer) === head.length && length <= head.buffer.byteLength;
  const spareBytes = head.length >> 1;
  const buffer = fits ? head.buffer : new ArrayBuffer(length + spareBytes);
  const result = new Uint8Array(buffer, 0, length);
  if (!fits) result.set(head);
  result.set(tail, head.length);
  usedBytes.set(result.buffer, length);
  return result;
}

/** The length of `before` if `after` extends it in place, otherwise 0. */
export const sharedLength = (before: Uint8Array | undefined, after: Uint8Array): number =>
  before?.buffer === after.buffer && before.length <= after.length ? before.length : 0;
