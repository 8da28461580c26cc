// .deb files, damaged in their ar headers, compressed streams or tar archives, from reading to placing their files.

import assert from 'node:assert';
import { gzipSync } from 'node:zlib';
import { pick, type Random, randomInt } from '../../../src/base/env/random.ts';
import { toBytes } from '../../../src/base/lib/encoding/bytes.ts';
import {
  type Bytes,
  directoryEntry,
  type Entry,
  fileEntry,
  packEntries,
} from '../../../src/nodes/image-store/file-tree.ts';
import { linkEntry } from '../../../src/package-managers/apt/configure.ts';
import { fitIntoLayer } from '../../../src/package-managers/apt/fit.ts';
import { UnpackBudget } from '../../../src/package-managers/apt/limits.ts';
import { place } from '../../../src/package-managers/apt/placement.ts';
import { readDeb } from '../../../src/package-managers/apt/unpack.ts';
import { ar, xz } from '../../../src/package-managers/testing/archives.ts';
import { mutateBytes, mutateText } from '../mutate.ts';
import type { FuzzTarget } from '../target.ts';

const maxBytes = 2e6;
const tarBlock = 512;
const checksumField = [148, 156] as const;

const paths = ['usr/bin/tool', 'usr/bin', 'usr/lib/i386-linux-gnu/libc.so.6', 'etc/tool.crt', 'usr/.wh.bin', 'a'];
const pathTokens = ['/', 'a/', '../', './', '.wh.', '.wh..wh..opq'];
const postinst = 'update-alternatives --install /usr/bin/t t /usr/bin/tool 1 \\\n --slave /bin/u u /a \n';
const postinstTokens = ['--install /a/a a /a ', '--slave ', '/a', '\\\n'];

const compressions: [string, (tar: Uint8Array) => Uint8Array][] = [
  ['', (tar) => tar],
  ['.gz', (tar) => gzipSync(tar, { level: 1 })],
  ['.xz', xz],
];

const sometimes = (random: Random) => random.next() < 0.15;

function generateEntry(random: Random): Entry {
  const path = () => (sometimes(random) ? mutateText(random, pick(random, paths), pathTokens) : pick(random, paths));
  const name = path();
  const entries = [
    () => fileEntry(name, new Uint8Array(pick(random, [0, 1, 700, 700, 700, maxBytes / 2]))),
    () => directoryEntry(name),
    () => linkEntry(name, path()),
    (): Entry => ({ header: { name, type: 'link', size: 0, linkname: path() } }),
  ];
  return pick(random, entries)();
}

/** Corrects the checksum, so that the parser reads the damaged fields. */
function damageFirstHeader(random: Random, tar: Uint8Array): void {
  const header = tar.subarray(0, tarBlock);
  header.set(mutateBytes(random, header, ['x', 'g', 'L', 'K', 'S']));
  header.fill(' '.charCodeAt(0), ...checksumField);
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.set(toBytes(`${sum.toString(8).padStart(6, '0')}\0`), checksumField[0]);
}

async function generateMember(random: Random, name: string, entries: Entry[]): Promise<Record<string, Uint8Array>> {
  // The packer refuses some of the names.
  const tar = await packEntries(entries).catch(() => packEntries([]));
  if (sometimes(random)) damageFirstHeader(random, tar);
  const [extension, compress] = pick(random, compressions);
  const compressed = compress(sometimes(random) ? mutateBytes(random, tar) : tar);
  return { [name + extension]: sometimes(random) ? mutateBytes(random, compressed) : compressed };
}

export default {
  async generate(random) {
    const script = fileEntry('postinst', toBytes(mutateText(random, postinst, postinstTokens)));
    const entries = Array.from({ length: 1 + randomInt(random, 4) }, () => generateEntry(random));
    const deb = ar({
      'debian-binary': toBytes('2.0\n'),
      ...(await generateMember(random, 'control.tar', [script])),
      ...(await generateMember(random, 'data.tar', entries)),
    });
    const firstSizeField = deb.subarray(56, 66);
    if (sometimes(random)) firstSizeField.set(mutateBytes(random, Uint8Array.from(firstSizeField)));
    return deb;
  },

  async run(deb) {
    const contents = await readDeb(deb, new UnpackBudget(maxBytes));
    const size = contents.entries.reduce((sum, { data }) => sum + (data?.length ?? 0), 0);
    assert(size <= maxBytes, `unpacked ${size} bytes`);

    const placed = place([{ name: 'ca-certificates', version: '1', ...contents }], new Set(['lib/libc.so.6']));
    for (const { header } of placed) assert(!header.name.split('/').includes('..'), `${header.name} leaves the root`);
    await packEntries(fitIntoLayer(placed, { note() {} }));
  },
} satisfies FuzzTarget<Bytes>;
