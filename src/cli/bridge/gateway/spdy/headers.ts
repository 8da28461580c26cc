// SPDY/3 header blocks: length-prefixed names and values in one zlib stream per direction, flushed after each block.
//
// Invariants: blocks are decoded in order, since each may refer to earlier ones; names are lower case; a block that
// decompresses to more than `maxBlockBytes` bytes is rejected.

import { constants, createInflate } from 'node:zlib';
import { dictionaryAdler32, headerDictionary } from './dictionary.ts';

/** Lower-case names; several values of one name are joined with ", ". */
export type SpdyHeaders = ReadonlyMap<string, string>;

const maxBlockBytes = 64 * 1024;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Decodes a client's successive header blocks. */
export class HeaderDecoder {
  readonly #inflate = createInflate({ dictionary: headerDictionary, flush: constants.Z_SYNC_FLUSH });
  #unpacked: Buffer[] = [];
  #size = 0;
  #fail: (error: Error) => void = () => {};

  constructor() {
    this.#inflate.on('data', (chunk: Buffer) => {
      this.#size += chunk.length;
      if (this.#size > maxBlockBytes) this.#fail(new TypeError('a header block is too large'));
      else this.#unpacked.push(chunk);
    });
    this.#inflate.on('error', (error) => this.#fail(error));
  }

  /**
   * Calls must not overlap. Rejects with a TypeError or zlib error for a malformed block, after which the decoder is
   * unusable.
   */
  async decode(block: Uint8Array): Promise<SpdyHeaders> {
    this.#unpacked = [];
    this.#size = 0;
    await new Promise<void>((resolve, reject) => {
      this.#fail = reject;
      this.#inflate.write(block, (error) => {
        while (this.#inflate.read() !== null);
        if (error) reject(error);
        else resolve();
      });
    });
    return parse(Buffer.concat(this.#unpacked));
  }

  close(): void {
    this.#inflate.destroy();
  }
}

function parse(bytes: Uint8Array): SpdyHeaders {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let at = 0;
  const readUint32 = () => {
    if (at + 4 > bytes.length) throw new TypeError('a header block ends early');
    at += 4;
    return view.getUint32(at - 4);
  };
  const readText = () => {
    const length = readUint32();
    if (length > bytes.length - at) throw new TypeError('a header block ends early');
    at += length;
    return decoder.decode(bytes.subarray(at - length, at));
  };
  const headers = new Map<string, string>();
  for (let left = readUint32(); left > 0; left--) {
    const name = readText();
    if (name === '' || name !== name.toLowerCase() || headers.has(name))
      throw new TypeError(`malformed header name ${JSON.stringify(name)}`);
    headers.set(name, readText().split('\0').join(', '));
  }
  return headers;
}

/** Encodes header blocks without compression, because a stream server's replies are empty. */
export class HeaderEncoder {
  #started = false;

  /** Throws a RangeError when the headers need more than 65,535 bytes. */
  encode(headers: SpdyHeaders): Uint8Array {
    const lengthPrefixed = (value: string) => {
      const bytes = encoder.encode(value);
      return [uint32(bytes.length), bytes];
    };
    const content = [
      uint32(headers.size),
      ...[...headers].flatMap(([name, value]) => [...lengthPrefixed(name), ...lengthPrefixed(value)]),
    ];
    const length = content.reduce((sum, { byteLength }) => sum + byteLength, 0);
    if (length > 0xffff) throw new RangeError('too many headers');
    // The header of a stored deflate block: three zero bits padded to a byte, then the length and its complement.
    const stored = Uint8Array.of(0, length & 255, length >> 8, ~length & 255, (~length >> 8) & 255);
    // A sync flush, which Go's zlib waits for.
    const flush = Uint8Array.of(0, 0, 0, 0xff, 0xff);
    // The zlib header: compression method, preset dictionary flag and dictionary ID.
    const head = this.#started ? [] : [Uint8Array.of(0x78, 0x20), uint32(dictionaryAdler32)];
    this.#started = true;
    return Buffer.concat([...head, stored, ...content, flush]);
  }
}

export function uint32(value: number): Uint8Array {
  const bytes = new Uint8Array(4);
  new DataView(bytes.buffer).setUint32(0, value);
  return bytes;
}
