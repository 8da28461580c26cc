// A Debian archive on a test registry, signed with a key that exists only in this process.

import { crc32, gzipSync } from 'node:zlib';
import { createCleartextMessage, generateKey, sign } from 'openpgp';
import { vi } from 'vitest';
import { type Entry, fileEntry, packEntries } from '../../image-store/file-tree.ts';
import { toBytes } from '../../lib/encoding/bytes.ts';
import * as keys from '../apt/release-keys.ts';
import { sha256, type TestRegistry } from './registry.ts';

const newKey = () => generateKey({ userIDs: { name: 'test' }, format: 'object' });
const trusted = await newKey();

/** For `beforeEach`. Not `vi.mock`, since test files share their modules. */
export function trustTestKey(): () => void {
  const spy = vi.spyOn(keys, 'releaseKeys', 'get').mockReturnValue(trusted.publicKey.armor() as never);
  return () => spy.mockRestore();
}

export interface TestPackage {
  name: string;
  /** Further control fields, which override the generated ones. */
  fields?: string;
  files?: Record<string, string>;
  entries?: Entry[];
  postinst?: string;
}

/** An xz stream with one stored chunk, of at most 64 KiB. */
function xz(data: Buffer): Buffer {
  const word = (value: number) => Buffer.from(Uint32Array.of(value).buffer);
  const checked = (bytes: Buffer) => Buffer.concat([bytes, word(crc32(bytes))]);
  const padded = (bytes: Buffer) => Buffer.concat([bytes, Buffer.alloc(-bytes.length & 3)]);
  const number = (value: number): number[] => (value < 128 ? [value] : [(value & 127) | 128, ...number(value >> 7)]);
  const last = data.length - 1;
  const header = checked(Buffer.of(2, 0, 0x21, 1, 8, 0, 0, 0));
  const block = Buffer.concat([header, Buffer.of(1, last >> 8, last & 255), data, Buffer.of(0)]);
  const index = checked(padded(Buffer.of(0, 1, ...number(block.length), ...number(data.length))));
  const footer = Buffer.concat([word(index.length / 4 - 1), Buffer.of(0, 0)]);
  const start = Buffer.concat([Buffer.from('\xfd7zXZ\0', 'latin1'), checked(Buffer.of(0, 0))]);
  return Buffer.concat([start, padded(block), index, word(crc32(footer)), footer, Buffer.from('YZ')]);
}

async function member(name: string, files: Record<string, string>, more: Entry[] = []): Promise<Buffer> {
  const entries = Object.entries(files).map(([path, text]) => fileEntry(`./${path}`, toBytes(text), 0o755));
  const data = gzipSync(await packEntries([...entries, ...more]));
  const header = `${name.padEnd(48)}${String(data.length).padEnd(10)}\`\n`;
  return Buffer.concat([Buffer.from(header), data, Buffer.alloc(data.length % 2)]);
}

/** Signs an index of these stanzas. */
export async function publishIndex(registry: TestRegistry, index: Uint8Array, isTrusted = true): Promise<void> {
  const name = 'main/binary-i386/Packages.xz';
  const text = `Codename: trixie\nSHA256:\n ${sha256(index)} ${index.length} ${name}\n`;
  const { privateKey } = isTrusted ? trusted : await newKey();
  const inRelease = await sign({ message: await createCleartextMessage({ text }), signingKeys: privateKey });
  registry.files.set('/debian/dists/trixie/InRelease', inRelease).set(`/debian/dists/trixie/${name}`, index);
}

/** Each package is served at /debian/pool/NAME.deb. */
export async function publishDebian(registry: TestRegistry, packages: TestPackage[], isTrusted = true): Promise<void> {
  const stanzas: string[] = [];
  for (const { name, fields, files = {}, entries, postinst = '' } of packages) {
    const members = [await member('control.tar.gz', { postinst }), await member('data.tar.gz', files, entries)];
    const deb = Buffer.concat([Buffer.from('!<arch>\n'), ...members]);
    registry.files.set(`/debian/pool/${name}.deb`, deb);
    const generated = `Version: 1.0-1\nFilename: pool/${name}.deb\nSize: ${deb.length}\nSHA256: ${sha256(deb)}`;
    stanzas.push([`Package: ${name}`, fields ?? [], generated].flat().join('\n'));
  }
  await publishIndex(registry, xz(Buffer.from(stanzas.join('\n\n'))), isTrusted);
}
