// Puts instructions into one function of a WebAssembly module. Nothing else in the module changes, and no index moves.

import { concat } from '../../../base/lib/encoding/bytes.ts';

const sectionIds = { custom: 0, code: 10 };
const functionNames = 1;
const headerLength = 8;
/** Each byte of a LEB128 has seven bits of the value, and a bit that is set if more bytes follow. */
const valueBits = 0x7f;
const continuationBit = 0x80;

class Cursor {
  readonly bytes: Uint8Array;
  at: number;

  constructor(bytes: Uint8Array, at = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  /** An unsigned LEB128. */
  number(): number {
    for (let value = 0, scale = 1; ; scale *= 2 ** 7) {
      const byte = this.bytes[this.at++];
      if (byte === undefined) throw new Error('the WebAssembly module is cut short');
      value += (byte & valueBits) * scale;
      if (byte < continuationBit) return value;
    }
  }

  /** A length-prefixed byte vector. */
  sized(): Uint8Array {
    const length = this.number();
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }

  /** The remaining sections. `from` is the offset after the section ID. */
  sections() {
    const found = [];
    while (this.at < this.bytes.length) {
      const id = this.number();
      const from = this.at;
      const content = new Cursor(this.sized());
      found.push({ id, from, content, to: this.at });
    }
    return found;
  }
}

/** Encodes a number as an unsigned LEB128. */
export const leb128 = (value: number): number[] =>
  value <= valueBits ? [value] : [(value & valueBits) | continuationBit, ...leb128(value >>> 7)];

function withLength(parts: Uint8Array[]): Uint8Array[] {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  return [Uint8Array.from(leb128(length)), ...parts];
}

const endsWith = (name: Uint8Array, end: string) =>
  [...end].every((letter, at) => name[name.length - end.length + at] === letter.charCodeAt(0));

export interface Insertion {
  instructions: number[];
  /** Insert after this byte sequence, which must be unique in the function. Default: at its start. */
  after?: number[];
}

/** The offset after `wanted` in `code`. Throws unless it occurs exactly once. */
function endOf(wanted: readonly number[], code: Uint8Array): number {
  const ends: number[] = [];
  for (let at = 0; at < code.length; at++) {
    if (wanted.every((byte, offset) => code[at + offset] === byte)) ends.push(at + wanted.length);
  }
  if (ends.length !== 1) throw new Error(`the WebAssembly module has ${ends.length} places for what needs one`);
  return ends[0] as number;
}

/**
 * Returns the module with instructions inserted into the function `name`, or throws if it is missing. Names match by
 * suffix, because compilers add prefixes. Every function must be in the name section.
 */
export function withInsertion(
  module: Uint8Array,
  name: string,
  insertion: (indexOf: (name: string) => number) => Insertion,
): Uint8Array<ArrayBuffer> {
  const sections = new Cursor(module, headerLength).sections();
  const code = sections.find(({ id }) => id === sectionIds.code);
  const nameSection = sections.find(({ id, content }) => id === sectionIds.custom && endsWith(content.sized(), 'name'));
  const subsections = nameSection?.content.sections();
  const list = subsections?.find(({ id }) => id === functionNames)?.content;
  if (!code || !list) throw new Error('the WebAssembly module does not name its functions');
  const names: Uint8Array[] = [];
  for (let left = list.number(); left > 0; left--) {
    const index = list.number();
    names[index] = list.sized();
  }
  const indexOf = (wanted: string) => {
    const index = names.findIndex((each) => endsWith(each, wanted));
    if (index < 0) throw new Error(`the WebAssembly module has no function ${wanted}`);
    return index;
  };

  const bodies = code.content;
  const imported = names.length - bodies.number();
  // Skip the bodies of the preceding functions. Imported ones have none.
  for (let left = indexOf(name) - imported; left > 0; left--) bodies.sized();
  const before = bodies.bytes.subarray(0, bodies.at);
  const body = new Cursor(bodies.sized());
  // Skip the locals, which are pairs of count and type.
  for (let left = 2 * body.number(); left > 0; left--) body.number();
  const { instructions, after } = insertion(indexOf);
  const at = after ? endOf(after, body.bytes) : body.at;
  const changed = [body.bytes.subarray(0, at), Uint8Array.from(instructions), body.bytes.subarray(at)];
  return concat([
    module.subarray(0, code.from),
    ...withLength([before, ...withLength(changed), bodies.bytes.subarray(bodies.at)]),
    module.subarray(code.to),
  ]);
}
