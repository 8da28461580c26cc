// When the shortcuts decline. test/integration/images/packages.integration.test.ts compares their results with the real npm's.

import { expect, test } from 'vitest';
import { hintFor } from '../../nodes/image-builder/hints.ts';
import type { Bytes } from '../../nodes/image-store/file-tree.ts';
import { tarball } from '../testing/registry.ts';
import { installLocked } from './install.ts';
import { readInvocation } from './invocation.ts';
import { tarballUrl } from './registry.ts';
import { runScript } from './run.ts';
import { Unpacker } from './unpacker.ts';

interface Case {
  args?: string;
  exports?: string;
  files?: string;
  manifest?: object;
  /** Changes the lock file's entry for `lib`. */
  locked?: object;
  lock?: object;
  /** The package.json of every package. */
  published?: object;
}

const entry = { version: '1.2.0', integrity: 'sha512-x' };
const version1 = { lockfileVersion: 1, dependencies: { lib: entry, tool: entry } };
const alias = { manifest: { dependencies: { lib: 'npm:real@^1' } } };
const aliasInVersion1 = { ...version1, dependencies: { lib: { ...entry, version: 'npm:real@1.2.0' }, tool: entry } };

function invocation({ args = 'ci', exports = '', files = '', manifest, locked, lock }: Case) {
  const project = {
    scripts: { start: 'node .' },
    dependencies: { lib: '^1' },
    devDependencies: { tool: '1' },
    ...manifest,
  };
  const packages = { 'node_modules/lib': { ...entry, ...locked }, 'node_modules/tool': entry };
  const documents = [project, lock ?? { lockfileVersion: 3, packages }].map(
    (each) => `\uFEFF${JSON.stringify(each)}\r\n`,
  );
  return readInvocation(['/app\n', `${args.replaceAll(' ', '\n')}\n`, exports, files, ...documents].join('\0'));
}

/** The folders, as "FOLDER=NAME" for an alias. */
async function install(given: Case): Promise<string[]> {
  const download = async ({ name }: { name: string }) =>
    (await tarball('package', { 'package.json': JSON.stringify({ name, ...given.published }) })) as Bytes;
  const { entries } = await installLocked(invocation(given), new Unpacker({ download }));
  const manifests = entries.filter(({ header }) => header.name.endsWith('/package.json'));
  return manifests.map(({ header, data }) =>
    [...new Set([header.name.split('/')[1], JSON.parse(new TextDecoder().decode(data)).name])].join('='),
  );
}

test.each<[Case, string[]]>([
  [{}, ['lib', 'tool']],
  [{ lock: version1 }, ['lib', 'tool']],
  [{ args: 'install --omit=dev' }, ['lib']],
  [{ exports: "export NODE_ENV='production'\n" }, ['lib']],
  [{ locked: { optional: true, os: ['darwin'] } }, ['tool']],
  [{ files: 'yarn.lock\n' }, ['lib', 'tool']],
  [{ ...alias, locked: { name: 'real', resolved: tarballUrl('real', '1.2.0') } }, ['lib=real', 'tool']],
  [{ ...alias, lock: aliasInVersion1 }, ['lib=real', 'tool']],
  [{ locked: { resolved: 'https://registry.npmmirror.com/lib/-/lib-1.2.0.tgz' } }, ['lib', 'tool']],
  [{ locked: { resolved: 'https://registry.npm.taobao.org/lib/download/lib-1.2.0.tgz?cache=0' } }, ['lib', 'tool']],
])('%j installs %j', async (given, names) => {
  expect(await install(given)).toEqual(names);
});

test('of two programs with one name, only the first is linked and made executable', async () => {
  const files = { 'package.json': JSON.stringify({ bin: { shared: 'cli.js' } }), 'cli.js': '' };
  const download = async () => (await tarball('package', files)) as Bytes;
  const { entries } = await installLocked(invocation({}), new Unpacker({ download }));
  const headers = Object.fromEntries(entries.map(({ header }) => [header.name, header]));
  expect(headers).toMatchObject({
    'node_modules/.bin/shared': { linkname: '../lib/cli.js' },
    'node_modules/lib/cli.js': { mode: 0o755 },
    'node_modules/tool/cli.js': { mode: 0o644 },
  });
});

test.each<Case>([
  { args: 'install other' },
  { args: 'install', lock: version1 },
  { exports: "export NPM_CONFIG_OMIT='dev'\n" },
  { files: 'node_modules\n' },
  { manifest: { dependencies: { lib: '^2' } } },
  { manifest: { dependencies: {} } },
  { manifest: { scripts: { prepare: 'true' } } },
  { manifest: { overrides: {} } },
  { manifest: { devDependencies: { other: { toString: 1 } } } },
  { locked: { dependencies: { missing: '1' } } },
  { locked: { optional: true, engines: { node: '>=22' } } },
  { locked: { integrity: '' } },
  { locked: { dependencies: { lib: null } } },
  { locked: { resolved: 'no URL' } },
  { lock: { lockfileVersion: 3 } },
  { lock: { lockfileVersion: 1, dependencies: { lib: null } } },
  { locked: { resolved: 'https://other.invalid/lib/-/lib-1.2.0.tgz' } },
  { locked: { resolved: tarballUrl('other', '1.2.0') } },
  { locked: { name: '../lib' } },
  { lock: { lockfileVersion: 3, packages: { 'node_modules/../../etc': entry } } },
  { published: { scripts: { postinstall: 'true' } } },
  { published: { cpu: ['x64'] } },
  { published: { peerDependencies: { missing: '1' } } },
  { published: { bin: { '../outside': 'package.json' } } },
])('the real npm installs for %j', async (given) => {
  await expect(install(given)).rejects.toThrow('the shortcut needs');
});

test.each<Case>([
  { args: 'run constructor' },
  { args: 'start --silent' },
  { files: '/root/.npmrc\n' },
  { manifest: { scripts: { start: 'a', prestart: 'b' } } },
  { manifest: { name: null } },
  { manifest: { config: { port: 80 } } },
  { manifest: { engines: { '$(reboot)': '1' } } },
])('the real npm runs the script for %j', (given) => {
  expect(() => runScript(invocation({ args: 'start', ...given }))).toThrow('the shortcut needs');
});

test("a build that lacks Vite's bundler is told which line to change", () => {
  expect(hintFor("  cause: Error: Cannot find module '@rolldown/binding-wasm32-wasi'")).toContain('vite@4');
});
