// Runs `npm start` of a tiny project under users' npm settings. It installs as Drydock does, from a local registry.

import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { packTar } from 'modern-tar';
import { afterAll, expect, test } from 'vitest';
import { npm, root } from './run.mjs';

interface Manifest {
  name: string;
  version: string;
  [field: string]: unknown;
}

/** Like Drydock's tools, it has an install script, a binary for the platform, and declares another Node.js. */
const tool: Manifest = {
  name: 'tool',
  version: '1.0.0',
  engines: { node: '>=1000' },
  bin: { tool: 'package.json' },
  scripts: { postinstall: 'exit 0' },
  dependencies: { library: '^1.0.0' },
  optionalDependencies: { native: '1.0.0' },
  peerDependencies: { peer: '1.0.0' },
};
const locked: Manifest[] = [
  tool,
  { name: 'library', version: '1.0.0' },
  { name: 'native', version: '1.0.0', os: [process.platform], cpu: [process.arch] },
  { name: 'peer', version: '1.0.0' },
];
const slow = { timeout: 60_000 };
const newerLibrary: Manifest = { name: 'library', version: '1.1.0' };
const publishedAt = new Date(Date.now() - 30 * 86_400_000).toISOString();

async function publish(manifest: Manifest) {
  const body = JSON.stringify(manifest);
  const tarball = gzipSync(await packTar([{ header: { name: 'package/package.json', size: body.length }, body }]));
  const integrity = `sha512-${createHash('sha512').update(tarball).digest('base64')}`;
  return { manifest, tarball, integrity, path: `/${manifest.name}/-/${manifest.name}-${manifest.version}.tgz` };
}

const published = await Promise.all([...locked, newerLibrary].map(publish));

const registry = createServer(({ url, headers }, response) => {
  const file = published.find(({ path }) => path === url);
  if (file) return void response.end(file.tarball);
  const releases = published.filter(({ manifest }) => url === `/${manifest.name}`);
  const versions = releases.map(({ manifest, integrity, path }) => [
    manifest.version,
    { ...manifest, dist: { integrity, tarball: `http://${headers.host}${path}` } },
  ]);
  const time = releases.map(({ manifest }) => [manifest.version, publishedAt]);
  response.statusCode = releases.length > 0 ? 200 : 404;
  response.end(
    JSON.stringify({ name: url?.slice(1), versions: Object.fromEntries(versions), time: Object.fromEntries(time) }),
  );
}).listen(0, '127.0.0.1');
await once(registry, 'listening');

const scratch = mkdtempSync(join(tmpdir(), 'drydock-npm-settings-'));
afterAll(() => {
  registry.close();
  rmSync(scratch, { recursive: true, force: true });
});

const project = { name: 'project', version: '1.0.0', devDependencies: { tool: '^1.0.0' } };
const lockEntries = published.slice(0, locked.length).map(({ manifest: { name, scripts, ...fields }, integrity }) => {
  const flags = { dev: true, optional: name === 'native', peer: name === 'peer', hasInstallScript: Boolean(scripts) };
  return [`node_modules/${name}`, { ...fields, integrity, ...flags }];
});

const files = {
  'package.json': JSON.stringify({ ...project, scripts: { start: 'node start.mjs' } }),
  'package-lock.json': JSON.stringify({
    lockfileVersion: 3,
    packages: { '': project, ...Object.fromEntries(lockEntries) },
  }),
  'start.mjs': `import { ensureDependencies, must, npm } from './scripts/lib/run.mjs';
    await ensureDependencies();
    await must(npm[0], [...npm.slice(1), 'pack', '--pack-destination=packed', 'library@1.0.0']);`,
  'packed/.keep': '',
  'scripts/lib/run.mjs': readFileSync(join(root, 'scripts/lib/run.mjs'), 'utf8'),
};

/** Returns the folder of the project, once `npm start` has succeeded there. */
async function start(settings: string, variables: Record<string, string> = {}): Promise<string> {
  const home = mkdtempSync(join(scratch, 'home-'));
  const cwd = join(home, 'project');
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  }
  const { port } = registry.address() as AddressInfo;
  const isolation = [
    `registry=http://127.0.0.1:${port}/`,
    'noproxy=127.0.0.1',
    `cache=${join(home, 'cache')}`,
    `prefix=${join(home, 'global')}`,
    'update-notifier=false',
  ];
  const userConfig = join(home, '.npmrc');
  writeFileSync(userConfig, [...isolation, ...settings.split(' ')].join('\n'));
  const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|NODE_ENV$)/i.test(name));
  const env = { ...Object.fromEntries(inherited), npm_config_userconfig: userConfig, ...variables };
  const npmCli = npm.slice(1).filter((argument) => !argument.startsWith('--'));
  await promisify(execFile)(npm[0], [...npmCli, 'start'], { cwd, env });
  return cwd;
}

function expectInstalled(cwd: string): void {
  const read = (path: string) => readFileSync(join(cwd, path), 'utf8');
  for (const { name, version } of locked)
    expect(JSON.parse(read(`node_modules/${name}/package.json`))).toMatchObject({ name, version });
  expect(existsSync(join(cwd, 'node_modules', '.bin', 'tool'))).toBe(true);
  expect(read('package.json')).toBe(files['package.json']);
  expect(read('package-lock.json')).toBe(files['package-lock.json']);
  expect(readdirSync(join(cwd, 'packed'))).toContain('library-1.0.0.tgz');
}

// Each run takes seconds, so settings that cannot hide each other share one.
test.each([
  'allow-scripts=other strict-allow-scripts=true engine-strict=true save-exact=true min-release-age=7 allow-git=none',
  'omit[]=dev omit[]=optional omit[]=peer ignore-scripts=true bin-links=false loglevel=silent json=true location=global',
  'package-lock=false legacy-peer-deps=true install-strategy=linked global=true dry-run=true',
  'package-lock-only=true global-style=true workspaces=true include-workspace-root=true',
])('the locked packages are installed with %s in .npmrc', slow, async (settings) => {
  expectInstalled(await start(settings));
});

test('the locked packages are installed with settings in the environment', slow, async () => {
  expectInstalled(await start('', { NODE_ENV: 'production', NPM_CONFIG_ALLOW_SCRIPTS: 'other' }));
});

test("the user's limit on the age of packages still applies", slow, async () => {
  await expect(start('before=2020-01-01')).rejects.toThrow(/ETARGET|ENOVERSIONS/);
});
