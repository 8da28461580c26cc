// What the comparisons with the real npm share: that npm, and a package mirror on loopback that both sides read.

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { npmInstall } from '../../scripts/lib/run.mjs';
import { ScaledClock } from '../../src/base/env/scaled-clock.ts';
import { createMemoryDisks } from '../../src/base/env/simulated/memory-disk.ts';
import type { OutboundFetch } from '../../src/nodes/image-store/outbound-fetch.ts';
import { PackageControl } from '../../src/package-managers/control.ts';
import { PackageMirror } from '../../src/package-managers/mirror/mirror.ts';
import { limits, Upstream } from '../../src/package-managers/mirror/upstream.ts';
import { NpmRegistry } from '../../src/package-managers/npm/registry.ts';
import { runtime } from '../../src/package-managers/npm/versions.ts';
import { PythonIndex } from '../../src/package-managers/pip-index/package-index.ts';

export const run = promisify(execFile);

/** Serves the mirror at `url`, and the shortcuts at `url`/_control. */
export async function startMirror(fetch: OutboundFetch) {
  Object.assign(limits, { requestsPerMinute: Infinity, bytesPerMinute: Infinity });
  const upstream = new Upstream(new ScaledClock(), { cache: createMemoryDisks().open('packages'), fetch });
  const noBundle = async () => new Map();
  const registry = new NpmRegistry(upstream, noBundle);
  const mirror = new PackageMirror(new PythonIndex(upstream, noBundle, noBundle), registry);
  const control = new PackageControl(registry, async () => {});
  const declined: string[] = [];

  const server = createServer(async (request, response) => {
    const { url = '' } = request;
    const target = /^\/_control(\/.*)/.exec(url)?.[1];
    const body = new Uint8Array(await buffer(request));
    const result = await (target ? control.respond(target, { body }) : mirror.respond(url, {}, ''));
    const bytes = Buffer.from(await result.arrayBuffer());
    if (result.status === 422) declined.push(String(bytes));
    response.writeHead(result.status, Object.fromEntries(result.headers)).end(bytes);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, control, declined, close: () => server.close() };
}

/** Installs the nodes' version of npm in `work`. The returned function runs it, with a node's version and platform. */
export async function installRealNpm(work: string) {
  await npmInstall(work, `--prefix=${join(work, 'tool')}`, `npm@${runtime.npm}`);
  const asGuest = join(work, 'guest.cjs');
  const guest = { version: { value: `v${runtime.node}` }, arch: { value: 'ia32' }, platform: { value: 'linux' } };
  writeFileSync(asGuest, `Object.defineProperties(process, ${JSON.stringify(guest)})`);
  const cli = join(work, 'tool/node_modules/npm/bin/npm-cli.js');

  return (cwd: string, registry: string, args: string[], timeout = 0) => {
    const settings = [`--registry=${registry}`, '--no-update-notifier', '--no-audit', '--no-fund'];
    const options = { cwd, env: { HOME: work }, maxBuffer: Infinity, timeout, killSignal: 'SIGKILL' as const };
    return run(process.execPath, ['-r', asGuest, cli, ...args, ...settings], options);
  };
}

export const errorCode = (output: string): string => /^npm error code .*/m.exec(output)?.[0] ?? output;
