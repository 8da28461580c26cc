// Minimal HPACK (RFC 7541) for one short HTTP/2 exchange. It writes only literals, and keeps no tables.
// Invariants: it never reads past the end; headers with an indexed name or value are skipped.

const encoder = new TextEncoder();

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
    bytes.push(0);
    for (const text of [name, value]) {
      const content = encoder.encode(text);
      writeNumber(bytes, 0, 7, content.length);
      bytes.push(...content);
    }
  }
  return Uint8Array.from(bytes);
}

function writeNumber(bytes: number[], head: number, bits: number, value: number): void {
  const max = (1 << bits) - 1;
  if (value < max) {
    bytes.push(head | value);
    return;
  }
  bytes.push(head | max);
  let rest = value - max;
  for (; rest >= 128; rest >>= 7) bytes.push((rest & 127) | 128);
  bytes.push(rest);
}

/** Decodes the headers with literal names and values. */
export function readHeaderBlock(block: Uint8Array): Map<string, string> {
  const found = new Map<string, string>();
  let at = 0;
  const number = (bits: number): number => {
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
  const text = (): string => {
    const isHuffman = ((block[at] ?? 0) & 128) !== 0;
    const length = number(7);
    const bytes = block.subarray(at, at + length);
    at += length;
    return isHuffman ? decodeHuffman(bytes) : String.fromCharCode(...bytes);
  };
  while (at < block.length) {
    const head = block[at] ?? 0;
    if (head & 128) number(7);
    else if ((head & 0xe0) === 0x20) number(5);
    else {
      const known = number(head & 64 ? 6 : 4);
      const name = known === 0 ? text() : '';
      const value = text();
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
