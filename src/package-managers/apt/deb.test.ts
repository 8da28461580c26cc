import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { memberOf, PackageIndex } from './deb.ts';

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
