// A Debian archive on a test registry, signed with a key that exists only in this process.

import { gzipSync } from 'node:zlib';
import { createCleartextMessage, generateKey, sign } from 'openpgp';
import { vi } from 'vitest';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { type Entry, fileEntry, packEntries } from '../../nodes/image-store/file-tree.ts';
import * as keys from '../apt/release-keys.ts';
import { ar, xz } from './archives.ts';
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

async function tarGz(files: Record<string, string>, more: Entry[] = []): Promise<Buffer> {
  const entries = Object.entries(files).map(([path, text]) => fileEntry(`./${path}`, toBytes(text), 0o755));
  return gzipSync(await packEntries([...entries, ...more]));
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
    const deb = ar({ 'control.tar.gz': await tarGz({ postinst }), 'data.tar.gz': await tarGz(files, entries) });
    registry.files.set(`/debian/pool/${name}.deb`, deb);
    const generated = `Version: 1.0-1\nFilename: pool/${name}.deb\nSize: ${deb.length}\nSHA256: ${sha256(deb)}`;
    stanzas.push([`Package: ${name}`, fields ?? [], generated].flat().join('\n'));
  }
  await publishIndex(registry, xz(Buffer.from(stanzas.join('\n\n'))), isTrusted);
}
