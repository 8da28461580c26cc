// `npm install` without a lock file, with made-up packages. The expected layouts and files are those of npm 10.

import { describe, expect, test } from 'vitest';
import { packageRegistries } from '../../base/lib/http/package-registries.ts';
import { layoutOf, lib, needs, npm, optionalPeer, peer, type Releases } from '../testing/npm-shortcut.ts';

const layouts: [string, object, Releases, string][] = [
  ['"latest" beats a higher version', needs({ a: '*' }), { 'a@2.0.0': {}, 'a@1.0.0': {} }, 'a@1.0.0'],
  ['a tag is followed', needs({ lib: 'first' }), lib, 'lib@1.0.0'],
  [
    'a deprecated version beats one for another Node.js',
    needs({ a: '1', b: '1' }),
    {
      'a@1.0.0': { deprecated: 'old' },
      'a@1.1.0': { engines: { node: '>=22' } },
      'b@1.0.0': {},
      'b@1.1.0': { deprecated: 'bad' },
    },
    'a@1.0.0 b@1.0.0',
  ],
  [
    'the first name gets the top level',
    needs({ b: '1', a: '1' }),
    { ...lib, 'a@1.0.0': needs({ lib: '1' }), 'b@1.0.0': needs({ lib: '2' }) },
    'a@1.0.0 b@1.0.0 b/lib@2.0.0 lib@1.1.0',
  ],
  [
    'an older version does not replace a newer one',
    needs({ a: '1', b: '1' }),
    { ...lib, 'a@1.0.0': needs({ lib: '1' }), 'b@1.0.0': needs({ lib: '1.0.0' }) },
    'a@1.0.0 b@1.0.0 b/lib@1.0.0 lib@1.1.0',
  ],
  [
    'a peer does, and what only the replaced version needed is removed',
    needs({ a: '1', z: '1' }),
    {
      ...lib,
      'lib@2.0.0': needs({ extra: '1' }),
      'extra@1.0.0': {},
      'a@1.0.0': needs({ lib: '*' }),
      'z@1.0.0': needs({ plugin: '1' }),
      'plugin@1.0.0': peer({ lib: '1' }),
    },
    'a@1.0.0 lib@1.1.0 plugin@1.0.0 z@1.0.0',
  ],
  [
    'a package does not shadow one that is in use',
    needs({ a: '1', b: '2', lib: '1' }),
    { ...lib, 'a@1.0.0': needs({ b: '1', lib: '1' }), 'b@1.0.0': needs({ lib: '2' }), 'b@2.0.0': {} },
    'a@1.0.0 a/b@1.0.0 a/b/lib@2.0.0 b@2.0.0 lib@1.1.0',
  ],
  ['a peer is installed', needs({ a: '1' }), { ...lib, 'a@1.0.0': peer({ lib: '1' }) }, 'a@1.0.0 lib@1.1.0:peer'],
  [
    "a peer narrows the project's range",
    needs({ a: '1', lib: '*' }),
    { ...lib, 'a@1.0.0': peer({ lib: '1.0.0' }) },
    'a@1.0.0 lib@1.0.0',
  ],
  [
    'a plugin stays beside its peer',
    needs({ a: '1', lib: '2' }),
    { ...lib, 'a@1.0.0': needs({ plugin: '1', lib: '1' }), 'plugin@1.0.0': peer({ lib: '1' }) },
    'a@1.0.0 a/lib@1.1.0 a/plugin@1.0.0 lib@2.0.0',
  ],
  ['an optional peer need not exist', needs({ a: '1' }), { 'a@1.0.0': optionalPeer('absent', '1') }, 'a@1.0.0'],
  [
    'an optional peer that is a development dependency has neither flag',
    { ...needs({ a: '1' }), devDependencies: { lib: '1' } },
    { ...lib, 'a@1.0.0': optionalPeer('lib', '*') },
    'a@1.0.0 lib@1.1.0:devOptional',
  ],
  [
    "optional packages are locked for every platform, and left out if they don't exist",
    { devDependencies: { a: '1' } },
    { 'a@1.0.0': { optionalDependencies: { mac: '1', absent: '1' } }, 'mac@1.0.0': { os: ['darwin'] } },
    'a@1.0.0:dev mac@1.0.0:dev:optional',
  ],
  [
    'an optional dependency keeps the flag that its dependent had when npm visited it',
    { ...needs({ a: '1' }), devDependencies: { tool: '1' } },
    {
      ...lib,
      'a@1.0.0': needs({ b: '1' }),
      'b@1.0.0': { optionalDependencies: { c: '1' } },
      'c@1.0.0': needs({ d: '1' }),
      'd@1.0.0': { optionalDependencies: { lib: '1' } },
      'tool@1.0.0': needs({ d: '1' }),
    },
    'a@1.0.0 b@1.0.0 c@1.0.0:optional d@1.0.0:devOptional lib@1.1.0:dev:optional tool@1.0.0:dev',
  ],
  ['an alias is separate', needs({ lib: '2', old: 'npm:lib@1' }), lib, 'lib@2.0.0 old@1.1.0'],
];

test.each(layouts)('%s', async (_, project, releases, layout) => {
  const { files } = await npm('install --package-lock-only', project, releases);
  expect(Object.keys(files)).toEqual(['package-lock.json']);
  expect(layoutOf(files['package-lock.json'])).toBe(layout);
});

describe('the saved files', () => {
  test.each<[string, object, object]>([
    ['lib', {}, needs({ lib: '^2.0.0' })],
    ['lib@1 --save', {}, needs({ lib: '^1.1.0' })],
    ['lib@~1.0', {}, needs({ lib: '~1.0' })],
    ['lib@1.0.0', {}, needs({ lib: '^1.0.0' })],
    ['lib@first -E', {}, needs({ lib: '1.0.0' })],
    ['lib', { devDependencies: { lib: '1' } }, { devDependencies: { lib: '^1.1.0' } }],
    ['-D lib', needs({ lib: '1' }), { devDependencies: { lib: '^2.0.0' } }],
  ])('npm install %s changes %j to %j', async (args, before, after) => {
    const { files } = await npm(`install ${args}`, before, lib);
    expect(JSON.parse(files['.npm-package.json'] ?? '')).toEqual(after);
    expect(files).toHaveProperty(['node_modules/lib/package.json']);
  });

  test("keep package.json's style, with sorted dependencies", async () => {
    const original = '{\r\n\t"dependencies": {"lib": "1"},\r\n\t"name": "x"\r\n}';
    const { files } = await npm('i a', original, { ...lib, 'a@1.0.0': {} });
    expect(files['.npm-package.json']).toBe(
      '{\r\n\t"dependencies": {\r\n\t\t"a": "^1.0.0",\r\n\t\t"lib": "1"\r\n\t},\r\n\t"name": "x"\r\n}\r\n',
    );
    expect(files['package-lock.json']).toMatch(/^\{\r\n\t"name": "x",\r\n/);
  });

  test('do not include package.json if it stays the same, since it may be read-only', async () => {
    const { files } = await npm('install lib', needs({ lib: '^2.0.0' }), lib);
    expect(Object.keys(files).filter((path) => !path.includes('/'))).toEqual(['package-lock.json']);
  });

  test('are both created in an empty directory', async () => {
    const fields = { bin: './cli.js', engines: { node: '>=4' }, funding: 'url', dist: { shasum: '0001' } };
    const { files } = await npm('install @acme/tool', 'absent', { '@acme/tool@1.0.0': fields });
    const project = needs({ '@acme/tool': '^1.0.0' });
    const tool = {
      version: '1.0.0',
      resolved: `${packageRegistries.npm}/@acme/tool/-/tool-1.0.0.tgz`,
      integrity: 'sha1-AAE=',
      bin: { tool: 'cli.js' },
      engines: fields.engines,
      funding: { url: 'url' },
    };
    const packages = { '': project, 'node_modules/@acme/tool': tool };
    expect([files['.npm-package.json'], files['package-lock.json']]).toEqual(
      [project, { name: 'app', lockfileVersion: 3, requires: true, packages }].map(
        (each) => `${JSON.stringify(each, null, 2)}\n`,
      ),
    );
  });
});

test('omitted packages are locked but not installed', async () => {
  const project = { ...needs({ lib: '1', tool: '1' }), devDependencies: { tool: '1' } };
  const { files } = await npm('install --production', project, { ...lib, 'tool@1.0.0': { scripts: { install: 'x' } } });
  expect(layoutOf(files['package-lock.json'])).toBe('lib@1.1.0 tool@1.0.0:dev');
  expect(Object.keys(files).join()).toMatch(
    /^(node_modules\/lib\/[^,]+,)+node_modules\/.package-lock.json,package-lock.json$/,
  );
});

test('for an install script, the real npm gets only the lock file', async () => {
  const { outcome, files } = await npm('install a', {}, { 'a@1.0.0': { scripts: { postinstall: 'x' } } });
  expect([outcome, Object.keys(files)]).toEqual(['lock', ['package-lock.json']]);
  expect(JSON.parse(files['package-lock.json'] ?? '').packages['node_modules/a'].hasInstallScript).toBe(true);
});

test.each([
  ['lib@3', /^npm error code ETARGET\nnpm error notarget No matching version found for lib@3\.\n/],
  ['lib@nightly', /ETARGET.*lib@nightly/s],
  ['a', /^npm error code E404\n.*'absent@1' is not in this registry/s],
  ['offline', /^npm error code E504\n.*\ndrydock: the registry is unreachable\n$/],
])('npm install %s fails without the real npm', async (name, message) => {
  const result = await npm(`install ${name}`, {}, { ...lib, 'a@1.0.0': needs({ absent: '1' }) });
  expect(result).toMatchObject({ outcome: 'error', text: expect.stringMatching(message) });
});

test.each<[string, object | string, object?]>([
  ['install', 'absent'],
  ['install', '{'],
  ['install lib', 'absent', { directory: '/' }],
  ['install lib', {}, { files: 'yarn.lock\n' }],
  ['install lib', {}, { target: '/npm/install' }],
  // The lock file is empty or unreadable.
  ['install', needs({ lib: '1' }), { files: 'package-lock.json\n' }],
  ['install', '{"dependencies": {"__proto__": "1"}}'],
  ['install', needs({ '../lib': '1' })],
  ['install', needs({ lib: 'npm:../lib@1' })],
  ['init -y', {}, { target: '/npm/init' }],
  ['install lib', {}, { lockFile: '{"lockfileVersion": 3, "packages": {}}' }],
  ['install lib --legacy-peer-deps', {}],
  ['install user/repository', {}],
  ['install lib.tgz', {}],
  ['install', needs({ lib: 'file:../lib' })],
  ['install', needs({ lib: '2', plugin: '1' })],
  // npm leaves this optional peer unmet, as it does with react-scripts and TypeScript.
  ['install', needs({ picky: '1', user: '1' })],
  ['install', { overrides: { lib: '1' } }],
  ['install', { optionalDependencies: { broken: '1' } }],
  ['install mac --package-lock-only', {}],
  ['install bundle', {}],
  ['install loop', {}],
  ['install -g lib', {}],
  ['install -g lib', {}, { listing: '/usr/local/lib/node_modules/lib\n' }],
])('the real npm runs for npm %s with %j', async (command, project, more) => {
  const releases = {
    ...lib,
    'plugin@1.0.0': peer({ lib: '1' }),
    'picky@1.0.0': optionalPeer('lib', '1'),
    'user@1.0.0': needs({ lib: '*' }),
    'broken@1.0.0': needs({ absent: '1' }),
    'mac@1.0.0': { os: ['darwin'] },
    'bundle@1.0.0': { ...needs({ lib: '1' }), bundleDependencies: ['lib'] },
    'loop@1.0.0': needs({ loop: '2' }),
    'loop@2.0.0': needs({ loop: '1' }),
  };
  expect(await npm(command, project, releases, more)).toMatchObject({ status: 422, outcome: null });
});

test('the real npm runs for many packages that are all peers of each other', async () => {
  const names = [...'abcdefghijklmn'];
  const peers = peer(Object.fromEntries(names.map((name) => [`${name}-peer`, '1'])));
  const releases = Object.fromEntries(names.map((name) => [`${name}-peer@1.0.0`, peers]));
  const result = await npm('install a-peer', {}, releases);
  expect(result).toMatchObject({ status: 422, text: expect.stringContaining('fewer peers') });
});

test('a cancelled installation looks up no more packages', async () => {
  const result = await npm('install lib', {}, lib, { signal: AbortSignal.abort() });
  expect(result).toMatchObject({ status: 422, files: {} });
});

test('the npm script of an older image gets node_modules for its lock file, and nothing else', async () => {
  const project = needs({ lib: '1' });
  const lockFile = (await npm('install', project, lib)).files['package-lock.json'];
  const { files } = await npm('install', project, lib, { target: '/npm/install', lockFile });
  expect(Object.keys(files)).toEqual([
    'node_modules/lib/package.json',
    'node_modules/lib/cli.js',
    'node_modules/.package-lock.json',
  ]);
});

test("the real npm is told about a lock file's public mirror", async () => {
  const more = { files: '.npmrc\n', lockFile: '"https://registry.npmmirror.com/lib/-/lib-1.0.0.tgz"' };
  expect(await npm('ci', {}, lib, more)).toMatchObject({ status: 422, outcome: 'mirror' });
});

test('a global package contains its dependencies, and only its own programs are on the path', async () => {
  const releases = { 'tool@1.0.0': { ...needs({ lib: '1' }), bin: 'cli.js' }, 'lib@1.0.0': { bin: 'cli.js' } };
  const { outcome, files } = await npm('i -g tool', 'absent', releases, { listing: '/usr/local/bin/node\n' });
  expect(outcome).toBe('global');
  expect(Object.fromEntries(Object.entries(files).filter(([path]) => !path.endsWith('.json')))).toEqual({
    'bin/tool': '../lib/node_modules/tool/cli.js',
    'lib/node_modules/tool/cli.js': '',
    'lib/node_modules/tool/node_modules/.bin/lib': '../lib/cli.js',
    'lib/node_modules/tool/node_modules/lib/cli.js': '',
  });
});

test('npm init -y names the entry point, unless npm would derive more from the directory', async () => {
  const init = (listing: string) => npm('init -y', 'absent', {}, { target: '/npm/init', listing });
  expect((await init('server.js\nDockerfile\n')).text).toMatch(
    /"name": "app".*"main": "server.js".*"start": "node server.js"/s,
  );
  for (const entry of ['README.md', 'test', 'package.json']) expect((await init(`${entry}\n`)).status).toBe(422);
});
