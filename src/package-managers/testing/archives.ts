// Writes the xz and ar formats of Debian's files.

import { crc32 } from 'node:zlib';

/** An xz stream of stored chunks. */
export function xz(data: Uint8Array): Buffer {
  const word = (value: number) => Buffer.from(Uint32Array.of(value).buffer);
  const checked = (bytes: Buffer) => Buffer.concat([bytes, word(crc32(bytes))]);
  const padded = (bytes: Buffer) => Buffer.concat([bytes, Buffer.alloc(-bytes.length & 3)]);
  const number = (value: number): number[] => (value < 128 ? [value] : [(value & 127) | 128, ...number(value >> 7)]);
  const chunkSize = 2 ** 16;
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < data.length; at += chunkSize) {
    const chunk = data.subarray(at, at + chunkSize);
    const last = chunk.length - 1;
    chunks.push(Buffer.of(1, last >> 8, last & 255), chunk);
  }
  const header = checked(Buffer.of(2, 0, 0x21, 1, 8, 0, 0, 0));
  const block = Buffer.concat([header, ...chunks, Buffer.of(0)]);
  const index = checked(padded(Buffer.of(0, 1, ...number(block.length), ...number(data.length))));
  const footer = Buffer.concat([word(index.length / 4 - 1), Buffer.of(0, 0)]);
  const start = Buffer.concat([Buffer.from('\xfd7zXZ\0', 'latin1'), checked(Buffer.of(0, 0))]);
  return Buffer.concat([start, padded(block), index, word(crc32(footer)), footer, Buffer.from('YZ')]);
}

export function ar(members: Record<string, Uint8Array>): Buffer<ArrayBuffer> {
  const parts = Object.entries(members).flatMap(([name, data]) => {
    const header = `${name.padEnd(48)}${String(data.length).padEnd(10)}\`\n`;
    return [Buffer.from(header), data, Buffer.alloc(data.length % 2)];
  });
  return Buffer.concat([Buffer.from('!<arch>\n'), ...parts]);
}
