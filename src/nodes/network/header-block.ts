// Minimal HPACK (RFC 7541) for one short HTTP/2 exchange. It writes only literals, and keeps no tables.
// Invariants: it never reads past the end; headers with an indexed name or value are skipped.

const encoder = new TextEncoder();

/** The first byte of a header field starts with one of these bit patterns (section 6). */
const indexedFlag = 0x80;
const addToTableFlag = 0x40;
const tableSizeUpdate = { mask: 0xe0, pattern: 0x20 };
const literalWithNewName = 0;
/** How many bits of the first byte belong to the integer that starts there (section 5.1). */
const prefixBits = { index: 7, addToTable: 6, tableSize: 5, literal: 4, stringLength: 7 };
const huffmanFlag = 0x80;

/** Symbols by canonical Huffman code length (appendix B). Longer codes, for non-text bytes, are omitted. */
const symbols: readonly [bits: number, of: string][] = [
  [5, '012aceiost'],
  [6, ' %-./3456789=A_bdfghlmnpru'],
  [7, ':BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz'],
  [8, '&*,;XZ'],
  [10, '!"()?'],
  [11, "'+|"],
  [12, '#>'],
  [13, '\0$@[]~'],
  [14, '^}'],
  [15, '<`{'],
  [19, '\\'],
];

/** Symbols by "LENGTH CODE". */
const codes = new Map<string, string>();
{
  let next = 0;
  let length = 5;
  for (const [bits, of] of symbols) {
    next <<= bits - length;
    length = bits;
    for (const symbol of of) codes.set(`${bits} ${next++}`, symbol);
  }
}

/** Encodes every name and value as a literal. */
export function writeHeaderBlock(headers: readonly (readonly [name: string, value: string])[]): Uint8Array {
  const bytes: number[] = [];
  for (const [name, value] of headers) {
    bytes.push(literalWithNewName);
    for (const text of [name, value]) {
      const content = encoder.encode(text);
      writeNumber(bytes, prefixBits.stringLength, content.length);
      bytes.push(...content);
    }
  }
  return Uint8Array.from(bytes);
}

/** A value that does not fit in `bits` continues in bytes of 7 bits each, whose top bit means that more follow. */
function writeNumber(bytes: number[], bits: number, value: number): void {
  const max = (1 << bits) - 1;
  if (value < max) {
    bytes.push(value);
    return;
  }
  bytes.push(max);
  let rest = value - max;
  for (; rest >= 128; rest >>= 7) bytes.push((rest & 127) | 128);
  bytes.push(rest);
}

/** Decodes the headers with literal names and values. */
export function readHeaderBlock(block: Uint8Array): Map<string, string> {
  const found = new Map<string, string>();
  let at = 0;
  const readNumber = (bits: number): number => {
    const max = (1 << bits) - 1;
    let value = (block[at++] ?? 0) & max;
    if (value < max) return value;
    for (let shift = 0; at < block.length && shift < 28; shift += 7) {
      const byte = block[at++] ?? 0;
      value += (byte & 127) << shift;
      if (byte < 128) break;
    }
    return value;
  };
  const readText = (): string => {
    const isHuffman = ((block[at] ?? 0) & huffmanFlag) !== 0;
    const length = readNumber(prefixBits.stringLength);
    const bytes = block.subarray(at, at + length);
    at += length;
    return isHuffman ? decodeHuffman(bytes) : String.fromCharCode(...bytes);
  };
  while (at < block.length) {
    const head = block[at] ?? 0;
    if (head & indexedFlag) readNumber(prefixBits.index);
    else if ((head & tableSizeUpdate.mask) === tableSizeUpdate.pattern) readNumber(prefixBits.tableSize);
    else {
      const nameIndex = readNumber(head & addToTableFlag ? prefixBits.addToTable : prefixBits.literal);
      const name = nameIndex === 0 ? readText() : '';
      const value = readText();
      if (name) found.set(name, value);
    }
  }
  return found;
}

function decodeHuffman(bytes: Uint8Array): string {
  let out = '';
  let code = 0;
  let length = 0;
  for (const byte of bytes)
    for (let bit = 7; bit >= 0; bit--) {
      code = (code << 1) | ((byte >> bit) & 1);
      const symbol = codes.get(`${++length} ${code}`);
      if (symbol === undefined) continue;
      out += symbol;
      code = 0;
      length = 0;
    }
  return out;
}
