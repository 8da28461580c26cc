// Compares the files that the shortcut for `npm install --package-lock-only` writes with those of the real npm.
// Both read the npm registry through the same package mirror.
//
//   npm run bench -- npm-resolver FOLDER [ARGUMENT...]
//
// Each *.json file in FOLDER is a package.json. Further arguments go to `npm install`. Differing results are kept.

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { npmInstall } from '../../scripts/lib/run.mjs';
import { ScaledClock } from '../../src/env/scaled-clock.ts';
import { createMemoryDisks } from '../../src/env/simulated/memory-disk.ts';
import { type Bytes, readEntries } from '../../src/image-store/file-tree.ts';
import { PackageControl } from '../../src/package-managers/control.ts';
import { PackageMirror } from '../../src/package-managers/mirror/mirror.ts';
import { limits, Upstream } from '../../src/package-managers/mirror/upstream.ts';
import { NpmRegistry } from '../../src/package-managers/npm/registry.ts';
import { runtime } from '../../src/package-managers/npm/versions.ts';
import { PythonIndex } from '../../src/package-managers/pip-index/package-index.ts';

const [folder, ...extra] = process.argv.slice(2);
if (!folder) throw new Error('usage: npm run bench -- npm-resolver FOLDER [ARGUMENT...]');
const args = ['install', '--package-lock-only', '--ignore-scripts', '--no-audit', ...extra];
const run = promisify(execFile);
const work = mkdtempSync(join(tmpdir(), 'drydock-resolver-'));
await npmInstall(work, `--prefix=${join(work, 'tool')}`, `npm@${runtime.npm}`);
const asGuest = join(work, 'guest.cjs');
const guest = { version: { value: `v${runtime.node}` }, arch: { value: 'ia32' }, platform: { value: 'linux' } };
writeFileSync(asGuest, `Object.defineProperties(process, ${JSON.stringify(guest)})`);

Object.assign(limits, { requestsPerMinute: Infinity, bytesPerMinute: Infinity });
const cache = createMemoryDisks().open('packages');
const upstream = new Upstream(new ScaledClock(), { cache, fetch: (url, headers) => fetch(url, { headers }) });
const noBundle = async () => new Map();
const registry = new NpmRegistry(upstream, noBundle);
const mirror = new PackageMirror(new PythonIndex(upstream, noBundle, noBundle), registry);
const server = createServer(async ({ url = '' }, response) => {
  const result = await mirror.respond(url, {}, '');
  response.writeHead(result.status, Object.fromEntries(result.headers)).end(Buffer.from(await result.arrayBuffer()));
});
await once(server.listen(0, '127.0.0.1'), 'listening');

const errorCode = (output: string) => /^npm error code .*/m.exec(output)?.[0] ?? output;

async function realNpm(cwd: string, manifest: string): Promise<string> {
  writeFileSync(join(cwd, 'package.json'), manifest);
  const cli = join(work, 'tool/node_modules/npm/bin/npm-cli.js');
  const settings = [`--registry=http://127.0.0.1:${(server.address() as AddressInfo).port}`, '--no-update-notifier'];
  const env = { HOME: work };
  return run(process.execPath, ['-r', asGuest, cli, ...args, ...settings], { cwd, env, maxBuffer: Infinity }).then(
    () => ['package.json', 'package-lock.json'].map((name) => readFileSync(join(cwd, name), 'utf8')).join(''),
    ({ stderr }) => errorCode(stderr),
  );
}

const score = { identical: 0, 'fell back': 0, differed: 0 };
for (const name of readdirSync(folder).filter((each) => each.endsWith('.json'))) {
  const manifest = readFileSync(join(folder, name), 'utf8');
  const body = ['/app\n', `${args.join('\n')}\n`, '', '', manifest].join('\0');
  const response = await new PackageControl(registry, async () => {}).respond('/npm/resolve', { body });
  let result: keyof typeof score = 'fell back';
  let detail = await response.clone().text();
  if (response.status !== 422) {
    const entries = response.ok ? await readEntries(new Uint8Array(await response.arrayBuffer()) as Bytes) : [];
    const [lock, saved = manifest] = entries.map(({ data }) => new TextDecoder().decode(data));
    const ours = lock ? saved + lock : errorCode(detail);
    const directory = join(work, name, 'app');
    mkdirSync(directory, { recursive: true });
    const theirs = await realNpm(directory, manifest);
    result = ours === theirs ? 'identical' : 'differed';
    detail = lock ? `${Object.keys(JSON.parse(lock).packages).length - 1} packages` : ours;
    for (const [file, text] of Object.entries({ ours, theirs })) writeFileSync(join(work, name, file), text);
  }
  if (result !== 'differed') rmSync(join(work, name), { recursive: true, force: true });
  score[result]++;
  console.log(`${name}: ${result} (${detail})`);
}
console.log(score);
if (score.differed > 0) console.log(`The results that differ are in ${work}`);
else rmSync(work, { recursive: true });
process.exit(score.differed > 0 ? 1 : 0);
