// Installations into an existing node_modules. test/bench/npm-updates.ts compares many more with the real npm.

import { expect, test } from 'vitest';
import { layoutOf, lib, needs, npm, optionalPeer, type Releases } from '../testing/npm-shortcut.ts';

type Files = Record<string, string>;

const hiddenLock = 'node_modules/.package-lock.json';
const releases: Releases = {
  ...lib,
  'a@1.0.0': { ...needs({ lib: '1' }), bin: { a: 'cli.js' } },
  'a@1.1.0': { ...needs({ lib: '1' }), bin: { a: 'cli.js' } },
  'a@2.0.0': {},
  'rival@1.0.0': { bin: { a: 'cli.js' } },
  'picky@1.0.0': optionalPeer('lib', '1'),
  'user@1.0.0': needs({ lib: '*' }),
  'scripted@1.0.0': { scripts: { postinstall: 'true' } },
};

/** The project's files after a first installation. */
async function installed(command: string): Promise<Files> {
  const { '.npm-package.json': manifest = '', ...files } = (await npm(command, {}, releases)).files;
  return { ...files, 'package.json': manifest };
}

/** Reports the files as the npm script does. */
async function npmIn(files: Files, command: string, { facts = 'writable package-lock.json\n', end = 'end' } = {}) {
  const paths = Object.keys(files);
  const programs = paths.filter((path) => path.includes('/.bin/')).map((path) => `program ${path}\n`);
  const manifests = paths.filter((path) => path.endsWith('/package.json'));
  const heads = manifests.map((path) => `\n==> ${path} <==\n${files[path]}`);
  const result = await npm(command, files['package.json'] ?? 'absent', releases, {
    files: 'node_modules\npackage-lock.json\n',
    lockFile: files['package-lock.json'],
    installed: [facts + programs.join(''), files[hiddenLock], `==> /dev/null <==\n${heads.join('')}`, end],
  });
  const shorten = (path: string) => path.replaceAll('node_modules/', '').replace('/package.json', '');
  const listOf = (name: string) =>
    new RegExp(`^${name}='?([^'\n]*)`, 'm').exec(result.files['.npm-changes'] ?? '')?.[1];
  const unpacked = Object.keys(result.files).filter((path) => path.endsWith('/package.json'));
  return {
    ...result,
    unpacked: unpacked.map(shorten).join(' '),
    removed: shorten(listOf('_removed') ?? '').replace(/ ?\.package-lock\.json/, ''),
    emptied: shorten(listOf('_emptied') ?? ''),
    layout: result.files['.npm-package-lock.json'] && layoutOf(result.files['.npm-package-lock.json']),
  };
}

test.each([
  ['lib@1.0.0', 'a@1', { unpacked: 'a', removed: '', layout: 'a@1.1.0 lib@1.0.0', summary: 'added 1 package' }],
  ['a@1', 'lib@1', { unpacked: '', removed: '', layout: 'a@1.1.0 lib@1.1.0', summary: 'up to date' }],
  ['a@1', '', { unpacked: '', removed: '', layout: undefined, summary: 'up to date' }],
  // A named package is updated within its range.
  ['a@1.0.0', 'a', { unpacked: 'a', removed: 'a .bin/a', layout: 'a@1.1.0 lib@1.1.0', summary: 'changed 1 package' }],
  // A package moves down to make room.
  [
    'a@1',
    'lib',
    {
      unpacked: 'a/lib lib',
      removed: 'lib',
      layout: 'a@1.1.0 a/lib@1.1.0 lib@2.0.0',
      summary: 'added 1 package, and changed 1 package',
    },
  ],
  ['a@1 lib@2', 'lib@1', { unpacked: 'lib', removed: 'a/lib lib', layout: 'a@1.1.0 lib@1.1.0' }],
  ['a@1', 'a@2', { removed: 'a lib .bin/a', layout: 'a@2.0.0', summary: 'removed 1 package, and changed 1 package' }],
  // The nested package stays, with any edits.
  ['a@1.0.0 lib@2', 'a@1.1.0', { unpacked: 'a', removed: '.bin/a', emptied: 'a' }],
  ['-D a@1', '--omit=dev', { unpacked: '', removed: 'a lib .bin/a', layout: undefined, summary: 'up to date' }],
])('after npm install %s, npm install %s gives %j', async (first, second, expected) => {
  const result = await npmIn(await installed(`install ${first}`), `install ${second}`.trim());
  expect(result).toMatchObject({ outcome: 'update', ...expected });
});

test('successive installations write the files of a single one', async () => {
  const { files } = await npmIn(await installed('install a@1'), 'install user');
  const single = await installed('install a@1 user');
  expect(files['.npm-package.json']).toBe(single['package.json']);
  expect(files['.npm-package-lock.json']).toBe(single['package-lock.json']);
  expect(files[hiddenLock]).toBe(single[hiddenLock]);
});

test('the hidden lock file lists only the installed packages', async () => {
  const { files } = await npm('install --omit=dev', { ...needs({ lib: '1' }), devDependencies: { a: '2' } }, releases);
  expect(Object.keys(JSON.parse(files[hiddenLock] ?? '').packages)).toEqual(['node_modules/lib']);
});

test('a deleted package is installed again, and one that package.json dropped is removed', async () => {
  const { 'node_modules/lib/package.json': _, ...files } = await installed('install a@1 user');
  const result = await npmIn({ ...files, 'package.json': JSON.stringify(needs({ user: '1' })) }, 'install');
  expect(result).toMatchObject({ unpacked: 'lib', removed: 'a .bin/a', layout: 'lib@1.1.0 user@1.0.0' });
});

test('a lock file that was copied in decides the versions', async () => {
  const { 'package-lock.json': lock = '' } = await installed('install lib@1.1.0');
  const files = { ...(await installed('install lib@1.0.0')), 'package-lock.json': lock };
  expect(await npmIn(files, 'install')).toMatchObject({ unpacked: 'lib', removed: 'lib', layout: 'lib@1.1.0' });
});

test('a current lock file may be read-only', async () => {
  const result = await npmIn(await installed('install a@1'), 'install', { facts: '' });
  expect(result).toMatchObject({ outcome: 'update', summary: 'up to date', layout: undefined });
});

test('npm ci replaces everything', async () => {
  const files = { ...(await installed('install a@1')), 'node_modules/own/package.json': '{}' };
  expect(await npmIn(files, 'ci')).toMatchObject({ outcome: 'clean', unpacked: 'a lib' });
});

test.each<[string, (files: Files) => unknown, RegExp]>([
  ['a package of its own', (files) => Object.assign(files, { 'node_modules/own/package.json': '{}' }), /own as a lock/],
  [
    'an edited version',
    (files) => Object.assign(files, { 'node_modules/lib/package.json': '{"version": "1.0.0"}' }),
    /lib as a lock file records it/,
  ],
  ['a broken manifest', (files) => Object.assign(files, { 'node_modules/lib/package.json': '{' }), /a JSON object/],
  [
    'another hash in the hidden lock file',
    (files) => Object.assign(files, { [hiddenLock]: files[hiddenLock]?.replace('sha512-', 'sha512-x') }),
    /one hash/,
  ],
  ['a missing link', (files) => delete files['node_modules/.bin/a'], /\.bin\/a to stay/],
  ['no lock file', (files) => delete files['package-lock.json'], /no node_modules/],
])('the real npm runs for a node_modules with %s', async (_, edit, reason) => {
  const files = await installed('install a@1');
  edit(files);
  expect(await npmIn(files, 'install user')).toMatchObject({ status: 422, text: expect.stringMatching(reason) });
});

test.each<[string, string, object, RegExp]>([
  ['a@1', 'rival', {}, /no node_modules\/\.bin\/a/],
  ['a@1', 'scripted', {}, /no "postinstall"/],
  ['a@1', 'user --package-lock-only', {}, /no hidden lock file/],
  // The new release of lib does not suit the optional peer, which was missing.
  ['picky', 'lib@2', {}, /peer dependencies that agree/],
  ['a@1', 'user', { facts: '' }, /a writable lock file/],
  ['a@1', 'user', { facts: 'writable package-lock.json\nunusual node_modules/linked\n' }, /an ordinary node_modules/],
  // The report was cut off, or is from an older image.
  ['a@1', '', { end: '' }, /no node_modules/],
])('after npm install %s, the real npm runs for npm install %s with %j', async (first, second, report, reason) => {
  const result = await npmIn(await installed(`install ${first}`), `install ${second}`.trim(), report);
  expect(result).toMatchObject({ status: 422, text: expect.stringMatching(reason) });
});
