// Stores byte strings as lists of shared pieces. The logs and snapshots of etcd members are nearly identical, but too
// far apart in a file for gzip to notice.
//
// Boundaries depend only on nearby content (content-defined chunking with a gear hash), so equal data yields equal
// pieces even at different offsets. They are no part of the file format.

import { sameBytes } from '../../base/lib/encoding/bytes.ts';
import { checksum } from '../../base/lib/encoding/checksum.ts';

const minPieceSize = 512;
/** A boundary follows one byte in 2,048, on average. */
const boundaryMask = 0xffe00000;
const gear = Int32Array.from({ length: 256 }, (_, byte) => checksum(Uint8Array.of(byte, byte, byte, byte)));
const newline = 10;

/** The end of the piece that starts at `start`. */
function pieceEnd(bytes: Uint8Array, start: number): number {
  let hash = 0;
  for (let at = start + minPieceSize; at < bytes.length; at++) {
    hash = ((hash << 1) + gear[bytes[at]!]!) | 0;
    if ((hash & boundaryMask) === 0) return at + 1;
  }
  return bytes.length;
}

export class PiecePool {
  readonly pieces: Uint8Array[] = [];
  readonly #numberByChecksum = new Map<number, number>();

  /** Returns the numbers of the pieces that make up `bytes`. */
  add(bytes: Uint8Array): number[] {
    const numbers: number[] = [];
    for (let start = 0; start < bytes.length;) {
      const end = pieceEnd(bytes, start);
      numbers.push(this.#intern(bytes.subarray(start, end)));
      start = end;
    }
    return numbers;
  }

  /** `add` for a record of etcd's WAL, whose first two lines differ between members that have the same entries. */
  addRecord(bytes: Uint8Array): number[] {
    const secondLineStart = bytes.indexOf(newline) + 1;
    const headerSize = bytes.indexOf(newline, secondLineStart) + 1;
    return [...this.add(bytes.subarray(0, headerSize)), ...this.add(bytes.subarray(headerSize))];
  }

  #intern(piece: Uint8Array): number {
    const sum = checksum(piece);
    const known = this.#numberByChecksum.get(sum);
    if (known !== undefined && sameBytes(this.pieces[known]!, piece)) return known;
    this.#numberByChecksum.set(sum, this.pieces.length);
    return this.pieces.push(piece) - 1;
  }
}
