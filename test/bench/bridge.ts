// npm run bench -- bridge: Docker nodes against plain Docker (a cluster's start, its memory and streams, a pod's start,
// and requests through a Service), TCP between pods on one and two hosts, and the bridge against a direct connection
// (kubectl, and a watch at 500 events/s). Printed, never asserted.
//
// `-- start streams pods service tcp kubectl watch` selects sections. DRYDOCK_BENCH_SCALE=0.1 scales the watch and the
// rounds. `start` and `streams` run `drydock up`, and so need `npm run build`. Otherwise this process runs all servers
// and acts as the page, so browser overhead is excluded. Docker rows are skipped without the test engines.

import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { WebSocket } from 'ws';
import { addonClient, waitForAddons } from '../../src/addons/manager/operations.ts';
import { withDependencies } from '../../src/addons/registry.ts';
import { ScaledClock } from '../../src/base/env/scaled-clock.ts';
import { linesOf } from '../../src/base/lib/async/lines.ts';
import { HttpServerLink } from '../../src/base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../src/base/lib/http/socket-link.ts';
import { type Headless, startHeadless } from '../../src/cli/bridge/headless/headless.ts';
import { openKubectlBridge, type PageEndpoint } from '../../src/cli/bridge/site/kubectl-bridge.ts';
import { openSite } from '../../src/cli/bridge/site/site.ts';
import { parseFlags } from '../../src/cli/dispatch.ts';
import { readServeOptions } from '../../src/cli/serve-flags.ts';
import type { Pod, Service } from '../../src/kubernetes/api/generated/types.ts';
import { findKubectl } from '../../src/kubernetes/api/testing/real-kubectl.ts';
import { noEngine, startTestEngine, type TestEngine } from '../../src/nodes/docker/testing/engine.ts';
import {
  benchPort,
  clusterStarts,
  compareTimes,
  idleMemory,
  requestRates,
  timeOf,
  timeOfDockerRun,
  withUp,
} from './docker-cluster.ts';
import { streams } from './docker-streams.ts';
import { percentile } from './parallel.ts';

const chosen = process.argv.slice(2);
const wanted = (name: string) => chosen.length === 0 || chosen.includes(name);
const events = Math.round(5000 * Number(process.env['DRYDOCK_BENCH_SCALE'] ?? 1));
const folder = mkdtempSync(join(tmpdir(), 'drydock-bench-bridge-'));
const kubeconfigs = { direct: join(folder, 'direct'), bridge: join(folder, 'bridge') };
const sleep = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));
const found = findKubectl();
const kubectl = async (way: keyof typeof kubeconfigs, ...args: string[]): Promise<string> =>
  (await promisify(execFile)(found.path ?? '', [`--kubeconfig=${kubeconfigs[way]}`, ...args])).stdout;
const of = (times: number[], share = 0.5) =>
  percentile(
    times.sort((a, b) => a - b),
    share,
  );
const pods = '/api/v1/namespaces/default/pods';

async function call(cluster: Headless, method: string, path: string, body?: object): Promise<unknown> {
  const headers = { authorization: `Bearer ${cluster.adminToken}`, 'content-type': 'application/json' };
  const init = { method, headers, ...(body && { body: JSON.stringify(body) }) };
  const response = await cluster.handle(new Request(`http://kube-apiserver:6443${path}`, init));
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** Resolves with the pod's address and its container's ID once it runs. */
async function run(cluster: Headless, name: string, nodeName: string, command: string) {
  const container = {
    name: 'main',
    image: 'busybox:latest',
    imagePullPolicy: 'IfNotPresent',
    command: ['sh', '-c', command],
  };
  const spec = { nodeName, terminationGracePeriodSeconds: 0, containers: [container] };
  await call(cluster, 'POST', pods, { metadata: { name, labels: { app: name } }, spec });
  return whenRunning(cluster, name);
}

async function whenRunning(cluster: Headless, name: string) {
  for (;;) {
    const {
      phase,
      podIP = '',
      containerStatuses,
    } = ((await call(cluster, 'GET', `${pods}/${name}`)) as Pod).status ?? {};
    if (phase === 'Running') return { podIP, id: containerStatuses?.[0]?.containerID?.replace(/^\w+:\/\//, '') ?? '' };
    await sleep(5);
  }
}

async function startsOfPods(cluster: Headless, engine: TestEngine): Promise<void> {
  const dockerRuns: number[] = [];
  const times: number[] = [];
  const flags = ['--image=busybox:latest', '--image-pull-policy=IfNotPresent', '--', 'sleep', '1000'];
  async function start(name: string): Promise<void> {
    await kubectl('direct', 'run', name, ...flags);
    await whenRunning(cluster, name);
  }
  for (let i = 0; i < 10; i++) {
    dockerRuns.push(await timeOfDockerRun(engine));
    times.push(await timeOf(() => start(`p${i}`)));
  }
  compareTimes('pod      kubectl run to Running', times, dockerRuns, 2);
}

async function throughService(cluster: Headless, engine: TestEngine): Promise<void> {
  const server = await run(cluster, 'server', 'node-1', 'sleep 1000');
  const service = { metadata: { name: 'server' }, spec: { selector: { app: 'server' }, ports: [{ port: benchPort }] } };
  const { spec } = (await call(cluster, 'POST', '/api/v1/namespaces/default/services', service)) as Service;
  const from = async (node: string) => ({
    client: (await run(cluster, `on-${node}`, node, 'sleep 1000')).id,
    neighbor: (await run(cluster, `neighbor-on-${node}`, node, 'sleep 1000')).id,
    address: spec?.clusterIP ?? '',
  });
  await requestRates(engine, server.id, { 'same node': await from('node-1'), 'across nodes': await from('node-2') });
}

const waiting = { now: () => performance.now(), sleep: async () => void (await sleep(250)), timeoutMs: 120_000 };

/** The sections for nodes that share an engine. */
async function onOneEngine(): Promise<void> {
  const engine = await startTestEngine();
  try {
    if (wanted('start')) await clusterStarts(engine, folder);
    if (wanted('streams'))
      await withUp(engine, folder, (up) => idleMemory(up).then(() => streams(up, found.path ?? '')));
    if (!wanted('pods') && !wanted('service')) return;
    const docker = ['--nodes=2', `--docker=${engine.socketPath}`, `--docker-log=${join(folder, 'docker.log')}`];
    const flags = ['--secure-port=0', '--offline', `--kubeconfig-out=${kubeconfigs.direct}`, ...docker];
    const cluster = await startHeadless(readServeOptions(parseFlags(['serve', ...flags])));
    try {
      // The cluster's own start must not count.
      await waitForAddons(addonClient(cluster.fetch), withDependencies(['coredns']), ['Ready'], waiting);
      if (wanted('pods')) await startsOfPods(cluster, engine);
      if (wanted('service')) await throughService(cluster, engine);
    } finally {
      await cluster.stop();
    }
  } finally {
    await engine.stop();
  }
}

async function betweenPods(cluster: Headless): Promise<void> {
  const megabytes = 100;
  const serve = `mkdir /www; dd if=/dev/zero of=/www/file bs=1M count=${megabytes}; exec httpd -f -p 80 -h /www`;
  const { podIP: address } = await run(cluster, 'server', 'docker-1', serve);
  const fetched = `printf 'GET /file HTTP/1.0\\r\\n\\r\\n' | nc ${address} 80 | wc -c`;
  for (const [name, node] of Object.entries({ 'one host': 'docker-1', 'two hosts': 'docker-2' })) {
    const pod = `on-${node}`;
    await run(cluster, pod, node, 'sleep 1000');
    const get = () => kubectl('direct', 'exec', pod, '--', 'sh', '-c', fetched);
    while (Number(await get().catch(() => 0)) < megabytes * 2 ** 20) await sleep(500);
    const rest = await timeOf(() => kubectl('direct', 'exec', pod, '--', 'true'));
    console.log(`TCP      ${name}: ${(megabytes / (((await timeOf(get)) - rest) / 1000)).toFixed(0)} MiB/s`);
  }
}

async function programs(): Promise<void> {
  const times = { direct: [] as number[], bridge: [] as number[] };
  for (let i = 0; i < 10; i++)
    for (const way of ['direct', 'bridge'] as const) times[way].push(await timeOf(() => kubectl(way, 'get', 'pods')));
  console.log(`kubectl  get pods: direct ${of(times.direct)}, through the bridge ${of(times.bridge)}`);
}

/** Changes, 500 a second, seen by a watch that comes through the bridge. */
async function watch(cluster: Headless): Promise<void> {
  const maps = '/api/v1/namespaces/default/configmaps';
  const child = spawn(found.path ?? '', [`--kubeconfig=${kubeconfigs.bridge}`, 'get', '--raw', `${maps}?watch=1`]);
  const lags: number[] = [];
  const reading = (async () => {
    for await (const line of linesOf(child.stdout)) {
      const sent = Number(JSON.parse(line).object.data?.sent);
      if (sent) lags.push(performance.now() - sent);
    }
  })();
  await sleep(1000);
  const before = process.memoryUsage().rss;
  const from = performance.now();
  for (let i = 0; i < events; i++) {
    await sleep(Math.max(0, from + i * 2 - performance.now()));
    await call(cluster, 'POST', maps, { metadata: { name: `m${i}` }, data: { sent: String(performance.now()) } });
  }
  const seconds = (performance.now() - from) / 1000;
  await sleep(1000);
  child.kill();
  await reading.catch(() => {});
  const grown = (process.memoryUsage().rss - before) / 2 ** 20;
  console.log(
    `watch    ${lags.length} of ${events} events, ${(events / seconds).toFixed(0)}/s: p50 ${of(lags)}, p99 ${of(lags, 0.99)}; all of this process grew by ${grown.toFixed(0)} MiB`,
  );
}

/** Serves the cluster as if it were a page's. */
async function openBridge(cluster: Headless, clock: ScaledClock) {
  writeFileSync(join(folder, 'index.html'), 'page');
  let bridge: PageEndpoint | undefined;
  const site = await openSite({
    directory: folder,
    port: 0,
    routes: [async (request) => bridge?.route(request)],
    upgrade: (...connection) => bridge?.upgrade(...connection),
  });
  let written = () => {};
  const introduced = new Promise<void>((resolve) => {
    written = resolve;
  });
  const files = { keysFile: join(folder, 'keys.json'), kubeconfig: kubeconfigs.bridge };
  const opened = await openKubectlBridge({ ...files, context: 'page', site: site.url, clock, print: () => written() });
  bridge = opened;
  const body = opened.invitation().split('#bridge=')[1] as string;
  const key = await (await fetch(`${site.url}bridge`, { method: 'POST', body })).text();
  const page = new WebSocket(`${site.url.replace('http', 'ws')}bridge/browser/sandbox?claim=now`, {
    origin: site.url.slice(0, -1),
  });
  await new Promise((resolve) => page.once('open', resolve));
  page.send(key);
  await new Promise((resolve) => page.once('message', resolve));
  new HttpServerLink(new SocketLink(page as unknown as Socket), ({ method, url, headers, body, signal }) => {
    const own = new Headers(headers);
    if (!own.has('authorization')) own.set('authorization', `Bearer ${cluster.adminToken}`);
    return cluster.handle(new Request(url, { method, headers: own, body, signal, duplex: 'half' } as RequestInit));
  });
  await introduced;
  return async () => {
    page.close();
    await opened.close();
    await site.close();
  };
}

async function main(): Promise<void> {
  if (found.missing !== undefined) throw new Error(found.missing);
  console.log(`load ${loadavg()[0]?.toFixed(1)}${noEngine ? `; no Docker: ${noEngine}` : ''}`);
  if (!noEngine && ['start', 'streams', 'pods', 'service'].some(wanted)) await onOneEngine();
  const engines = noEngine || !wanted('tcp') ? [] : [await startTestEngine(), await startTestEngine()];
  const docker = engines.map(({ socketPath }) => `--docker=${socketPath}`);
  const log = docker.length > 0 ? [`--docker-log=${join(folder, 'docker.log')}`] : [];
  const flags = ['--secure-port=0', `--kubeconfig-out=${kubeconfigs.direct}`, ...docker, ...log];
  const cluster = await startHeadless(readServeOptions(parseFlags(['serve', ...flags])));
  const clock = new ScaledClock();
  const closeBridge = await openBridge(cluster, clock);
  try {
    if (engines.length > 0) await betweenPods(cluster);
    if (wanted('kubectl')) await programs();
    if (wanted('watch')) await watch(cluster);
  } finally {
    await closeBridge();
    await cluster.stop();
    for (const engine of engines) await engine.stop();
    clock.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

await main();
process.exit(0);
