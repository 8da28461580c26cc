// A package's tarball: its compression, its tar headers, its paths and its package.json.

import { gzipSync } from 'node:zlib';
import { pick, type Random } from '../../../src/base/env/random.ts';
import { toBytes } from '../../../src/base/lib/encoding/bytes.ts';
import { type Bytes, type Entry, fileEntry, packEntries } from '../../../src/nodes/image-store/file-tree.ts';
import { installLocked } from '../../../src/package-managers/npm/install.ts';
import { Unpacker } from '../../../src/package-managers/npm/unpacker.ts';
import { mutateBytes, mutateText } from '../mutate.ts';
import { mutateJson } from '../mutate-json.ts';
import { assertConfined, invocationOf, keys, tokens } from '../npm-projects.ts';
import type { FuzzTarget } from '../target.ts';

const manifest = { name: 'lib', version: '1.0.0', bin: { lib: 'cli.js' }, os: ['linux'], scripts: { test: 'true' } };
const project = JSON.stringify({ dependencies: { lib: '1' } });
const packages = { 'node_modules/lib': { version: '1.0.0', integrity: 'sha512-x' } };
const lockFile = JSON.stringify({ lockfileVersion: 3, packages });
const tarBlock = 512;
const checksumField = { start: 148, end: 156 };

function archiveOf(manifestText = JSON.stringify(manifest), path = 'package/.gitignore', linkname = 'cli.js') {
  const link: Entry = { header: { name: 'package/link', type: 'symlink', size: 0, linkname } };
  return packEntries([
    fileEntry('package/package.json', toBytes(manifestText)),
    fileEntry('package/cli.js', toBytes('#!/usr/bin/env node\n')),
    fileEntry(`package/${'long-'.repeat(40)}.js`, toBytes('')),
    fileEntry(path, toBytes('x')),
    link,
  ]);
}

/** Gives the edited header a valid checksum, so that the parser reads its fields. */
function mutateBlock(random: Random, tar: Uint8Array): Uint8Array {
  const starts = Array.from({ length: tar.length / tarBlock }, (_, index) => index * tarBlock);
  const start = pick(random, starts);
  const block = tar.subarray(start, start + tarBlock);
  block.set(mutateBytes(random, block.subarray(0, 257), ['../', 'x', 'g', 'L', '1', '\x80']));
  block.fill(' '.charCodeAt(0), checksumField.start, checksumField.end);
  const sum = block.reduce((total, byte) => total + byte, 0);
  block.set(toBytes(`${sum.toString(8).padStart(6, '0')}\0`), checksumField.start);
  return tar;
}

export default {
  async generate(random) {
    const path = (text: string) => mutateText(random, text, ['../', '/', 'node_modules/']).slice(0, 20_000);
    const bytes = await pick(random, [
      async () => gzipSync(await archiveOf(mutateJson(random, manifest, keys, tokens))),
      async () => gzipSync(await archiveOf(undefined, `p${path('ackage/file')}x`, `${path('cli.j')}s`)),
      async () => gzipSync(mutateBlock(random, await archiveOf())),
      async () => gzipSync(mutateBytes(random, await archiveOf())),
      async () => mutateBytes(random, new Uint8Array(gzipSync(await archiveOf()))),
    ])();
    return new Uint8Array(bytes);
  },

  async run(bytes) {
    const unpacker = new Unpacker({ download: async () => bytes });
    const installation = await installLocked(invocationOf(['ci'], project, lockFile), unpacker);
    assertConfined(installation);
    await packEntries(installation.entries);
  },
} satisfies FuzzTarget<Bytes>;
