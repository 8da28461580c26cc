// Compares amd64 servers under emulation with their 386 builds, in pods that pull them from a local registry.
// Needs `npm run image`, docker-registry, skopeo and micromamba.
//
//   npm run bench -- emulation [--archives=DIR] [nginx redis python go node]

import { execFile, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { root } from '../../scripts/build-node-image/context.mjs';
import { freePort } from '../../src/base/lib/testing/free-port.ts';
import { openSite } from '../../src/cli/bridge/site/site.ts';
import type { CoreV1Event, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { type AddonCluster, startAddonCluster } from '../integration/support/index.ts';
import { type Architecture, assembleImage, type ServerName, servers } from './emulation/images.ts';
import { median } from './median.ts';

const architectures = ['386', 'amd64'] as const;
const requests = { warmUp: 10, measured: 30 };
const startTimeout = 20 * 60_000;

const { values, positionals } = parseArgs({ options: { archives: { type: 'string' } }, allowPositionals: true });
const names = (positionals.length > 0 ? positionals : ['nginx', 'redis', 'python', 'go']) as ServerName[];
if (!names.every((name) => Object.hasOwn(servers, name))) throw new Error(`choose from ${Object.keys(servers)}`);
const folder = mkdtempSync(join(tmpdir(), 'drydock-emulation-'));
const host = `127.0.0.1:${await freePort()}`;
const imageOf = (name: ServerName, architecture: Architecture) => `${host}/bench/${name}:${architecture}`;

async function push(name: ServerName, architecture: Architecture): Promise<void> {
  const archives = values.archives ?? folder;
  const file = join(archives, `${name}-${architecture}.tar`);
  mkdirSync(archives, { recursive: true });
  if (!existsSync(file)) writeFileSync(file, await assembleImage(name, architecture));
  const copy = ['copy', '--insecure-policy', '--dest-tls-verify=false', '--retry-times=5'];
  await promisify(execFile)('skopeo', [...copy, `docker-archive:${file}`, `docker://${imageOf(name, architecture)}`]);
}

/** One request from the node on a new connection, in ms. */
async function timeRequest(c: AddonCluster, name: ServerName, ip: string): Promise<number> {
  const start = performance.now();
  let reply: string;
  if (servers[name].protocol === 'http') reply = (await c.request(ip, 8080)).body;
  else {
    const { readable, writable } = await c.dial(ip, 8080);
    const [reader, writer] = [readable.getReader(), writable.getWriter()];
    await writer.write(new TextEncoder().encode('ECHO hello\r\n'));
    reply = new TextDecoder().decode((await reader.read()).value);
    await Promise.allSettled([writer.close(), reader.cancel()]);
  }
  if (!reply.includes('hello')) throw new Error(`${name} replied ${JSON.stringify(reply)}`);
  return performance.now() - start;
}

/** `start`: from the pod's creation to its first response. `request`: the median of later ones. Both in ms. */
async function measure(c: AddonCluster, name: ServerName, architecture: Architecture) {
  const image = imageOf(name, architecture);
  // Keeps the pull and the emulator's download out of the start time.
  await c.ok(`kubectl run pull --image=${image} --restart=Never --command -- sh -c :`);
  await c.ok('kubectl wait --for=jsonpath={.status.phase}=Succeeded pod/pull --timeout=5m && kubectl delete pod pull');
  const created = performance.now();
  const container = { name, image, readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 } };
  const spec = { terminationGracePeriodSeconds: 1, containers: [container] };
  await c.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
  const ip = await c.eventually(
    async () => (await c.get<Pod>(`/api/v1/namespaces/default/pods/${name}`)).status?.podIP ?? false,
  );
  await c.eventually(() => timeRequest(c, name, ip as string), startTimeout);
  const start = performance.now() - created;
  await c.ok(`kubectl wait --for=condition=Ready pod/${name} --timeout=1m`);
  const times: number[] = [];
  while (times.length < requests.warmUp + requests.measured) times.push(await timeRequest(c, name, ip as string));
  await c.ok(`kubectl delete pod ${name}`);
  return { start, request: median(times.slice(requests.warmUp)) };
}

const compare = (native: number, emulated: number, unit: 's' | 'ms') => {
  const show = (ms: number) => `${(unit === 's' ? ms / 1000 : ms).toFixed(1)} ${unit}`;
  return `${show(native)} | ${show(emulated)} | ${(emulated / native).toFixed(1)}`;
};

const config = join(folder, 'config.json');
const storage = { filesystem: { rootdirectory: join(folder, 'storage') } };
writeFileSync(config, JSON.stringify({ version: '0.1', log: { level: 'error' }, storage, http: { addr: host } }));
const registry = spawn('docker-registry', ['serve', config], { stdio: 'ignore' });
const site = await openSite({ directory: join(root, 'public'), port: 0, outside: { allow: [host], offline: true } });
let c: AddonCluster | undefined;
try {
  for (const name of names) for (const architecture of architectures) await push(name, architecture);
  c = await startAddonCluster({ addons: ['amd64-emulation'], nodes: 'linux', workers: 1, assets: site.url });
  console.log('| Server | Start, 386 | amd64 | Ratio | Request, 386 | amd64 | Ratio |\n|---|---|---|---|---|---|---|');
  for (const name of names) {
    const [native, emulated] = [await measure(c, name, '386'), await measure(c, name, 'amd64')];
    const [start, request] = [
      compare(native.start, emulated.start, 's'),
      compare(native.request, emulated.request, 'ms'),
    ];
    console.log(`| ${name} | ${start} | ${request} |`);
  }
  const { items } = await c.get<{ items: CoreV1Event[] }>('events -A --field-selector=reason=NodeNotReady');
  if (items.length > 0) throw new Error('the node became NotReady');
  console.log(`The node stayed Ready. Load average: ${loadavg()[1]?.toFixed(1)}`);
} catch (error) {
  console.error(error, (await c?.sh('kubectl describe pods'))?.stdout);
  process.exitCode = 1;
} finally {
  registry.kill();
  await Promise.all([c?.stop(), site.close()]);
  rmSync(folder, { recursive: true, force: true });
}
process.exit();
