import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { field, memberOf, PackageIndex } from './deb.ts';
import { indexHash } from './release.ts';

const index = new PackageIndex(
  [
    'Package: app\nPre-Depends: libc (>= 2:1.0)\nDepends: gone | small:any | large,\n awk\nRecommends: large',
    'Package: libc\nDepends: app',
    'Package: small',
    'Package: large',
    'Package: mawk\nProvides: awk (= 1)',
    'Package: broken\nDepends: gone',
  ].join('\n\n'),
);

it('resolves alternatives, virtual packages and cycles', () => {
  expect(index.withDependencies(['app'])).toEqual(['app', 'libc', 'small', 'mawk']);
  expect(index.withDependencies(['app', 'large'])).toEqual(['app', 'large', 'libc', 'mawk']);
});

it('names a missing package', () => {
  expect(() => index.withDependencies(['ap'])).toThrow('Debian has no package ap');
  expect(() => index.withDependencies(['broken'])).toThrow('broken depends on gone');
});

it('finds the data of a .deb after a member of odd length', async () => {
  const header = (name: string, size: number) => `${name.padEnd(48)}${String(size).padEnd(10)}\`\n`;
  const data = gzipSync('files');
  const start = `!<arch>\n${header('control.tar', 3)}odd\n`;
  const deb = Buffer.concat([Buffer.from(start + header('data.tar.gz/', data.length)), data]);
  expect(new TextDecoder().decode(await memberOf(deb, 'data.tar'))).toBe('files');
  await expect(memberOf(Buffer.from(start), 'data.tar')).rejects.toThrow('no data.tar');
});

it.each([
  ['-60', 'invalid size "-60"'],
  ['1e3', 'invalid size "1e3"'],
  ['', 'invalid size ""'],
  ['999', 'unexpected end of file'],
])('refuses a member of size "%s"', async (size, message) => {
  const deb = Buffer.from(`!<arch>\n${'debian-binary'.padEnd(48)}${size.padEnd(10)}\`\n2.0\n`);
  await expect(memberOf(deb, 'data.tar')).rejects.toThrow(message);
});

it('reads a field by its whole name, with its continuation lines', () => {
  const stanza = 'Package: a\nInstalled-Size: 1\nSize: 2\nFiles:\n b\n\tc\nTag: d';
  const values = ['Package', 'Size', 'Files', 'Tag', 'Absent'].map((name) => field(stanza, name));
  expect(values).toEqual(['a', '2', 'b\n\tc', 'd', '']);
});

it('refuses oversized indexes before it parses them', async () => {
  expect(() => new PackageIndex('Package: a\n\n'.repeat(200_001))).toThrow('limit of 200000 entries');
  await expect(indexHash(' '.repeat(1e6 + 1), '', 'trixie', 'Packages')).rejects.toThrow('limit of 1.0 MB');
});
