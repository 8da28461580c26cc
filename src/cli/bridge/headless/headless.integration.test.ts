import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { channels, encodeFrame } from '../../../base/lib/http/channel-stream.ts';
import { parseFlags } from '../../dispatch.ts';
import { readServeOptions } from '../../serve-flags.ts';
import { fetchWithCa } from '../outbound/tls-client.ts';
import { startHeadless } from './headless.ts';
import type { ServeOptions } from './options.ts';

vi.setConfig({ testTimeout: 60_000 });

const pods = '/api/v1/namespaces/default/pods';
const configMaps = '/api/v1/namespaces/default/configmaps';
const coreDns = '/apis/apps/v1/namespaces/kube-system/deployments/coredns';
const isPending = (promise: Promise<unknown>) => Promise.race([promise.then(() => false), sleep(300, true)]);

function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'drydock-headless-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

async function start(options: Partial<ServeOptions>) {
  const cluster = await startHeadless({ ...readServeOptions(parseFlags(['serve', '--secure-port=0'])), ...options });
  onTestFinished(() => cluster.stop());
  const headers = { authorization: `Bearer ${cluster.adminToken}`, 'content-type': 'application/json' };
  const send = (path: string, init?: RequestInit) =>
    fetchWithCa(cluster.url + path, { headers, ...init }, cluster.caBundle);
  const status = async (path: string, init?: RequestInit) => (await send(path, init)).status;
  const create = (path: string, name: string, spec?: object) =>
    status(path, { method: 'POST', body: JSON.stringify({ metadata: { name }, spec }) });
  return {
    cluster,
    faults: cluster.faults,
    status,
    create,
    get: async (path: string) => (await send(path)).json(),
    createPod: (name: string) =>
      expect.poll(() => create(pods, name, { containers: [{ name, image: 'nginx' }] })).toBe(201),
    state: (name: string) => cluster.processes().find((process) => process.name === name)?.state,
  };
}

test('a killed, partitioned or frozen node starts no pods until it is back', async () => {
  const { cluster, faults, createPod, get, status } = await start({ hollowNodes: 1 });
  const phase = async (name: string) => (await get(`${pods}/${name}`)).status.phase;
  await createPod('first');
  await expect.poll(() => phase('first')).toBe('Running');
  const cases: [string, () => void, () => void][] = [
    ['frozen', () => faults.setTrouble('node-1', { frozen: true }), () => faults.setTrouble('node-1', {})],
    ['cut', () => faults.cut('node-1', '*'), () => faults.heal('node-1', '*')],
    ['killed', () => faults.kill('node-1'), () => faults.start('node-1')],
  ];
  for (const [name, inject, repair] of cases) {
    inject();
    await createPod(name);
    await expect.poll(async () => (await get(`${pods}/${name}`)).spec.nodeName).toBe('node-1');
    await sleep(300);
    expect((await get(`${pods}/${name}`)).status.startTime, name).toBeUndefined();
    repair();
    await expect.poll(() => phase(name)).toBe('Running');
  }
  // By default only process events are traced, and no add-ons are installed.
  expect(new Set(cluster.trace.events().map(({ gate }) => gate))).toEqual(new Set(['process']));
  expect(await status(coreDns)).toBe(404);
});

test('a hosted container is reachable from another hollow node through a Service', async () => {
  const { cluster, create, status } = await start({ hollowNodes: 2 });
  const labels = { app: 'hello' };
  const spec = { nodeName: 'node-2', containers: [{ name: 'hello', image: 'ghcr.io/knative/helloworld-go' }] };
  const body = JSON.stringify({ metadata: { name: 'hello', labels }, spec });
  await expect.poll(() => status(pods, { method: 'POST', body })).toBe(201);
  const ports = [{ port: 8080 }];
  await create('/api/v1/namespaces/default/services', 'hello', { clusterIP: '10.96.0.50', selector: labels, ports });
  const dial = '/api/v1/nodes/node-1/proxy/dial?host=10.96.0.50&port=8080';
  const request = encodeFrame(channels.stdin, 'GET / HTTP/1.1\r\nHost: hello\r\nConnection: close\r\n\r\n');
  await expect
    .poll(async () => (await cluster.fetch(dial, { method: 'POST', body: request })).text())
    .toContain('Hello World!');
});

test('acknowledged writes survive killing etcd and the API server', async () => {
  const { faults, create, status } = await start({ controllers: false, dataDir: temporaryDirectory() });
  expect(await create(configMaps, 'before')).toBe(201);
  faults.kill('kube-apiserver-1');
  await expect.poll(() => status(configMaps)).toBe(503);
  for (const name of ['etcd-1', 'etcd-2', 'etcd-3']) faults.kill(name);
  for (const name of ['etcd-2', 'etcd-3', 'kube-apiserver-1']) faults.start(name);
  await expect.poll(() => status(`${configMaps}/before`)).toBe(200);
  expect(await create(configMaps, 'after')).toBe(201);
});

test('faults apply between clients, the API server and etcd', async () => {
  const { faults, create, status } = await start({ controllers: false, etcdMembers: 1, dataDir: temporaryDirectory() });
  for (const name of ['etcd-1', 'kube-apiserver-1']) {
    faults.setTrouble(name, { frozen: true });
    const created = create(configMaps, name);
    expect(await isPending(created)).toBe(true);
    faults.setTrouble(name, {});
    expect(await created).toBe(201);
  }
  faults.cut('kube-apiserver-1', 'etcd-1');
  expect(await create(configMaps, 'cut')).toBeGreaterThanOrEqual(500);
  faults.heal('kube-apiserver-1', 'etcd-1');
  expect(await create(configMaps, 'cut')).toBe(201);
  faults.setTrouble('etcd-1', { diskFull: true });
  expect(await create(configMaps, 'full')).toBeGreaterThanOrEqual(500);
  expect(await status(`${configMaps}/cut`)).toBe(200);
  faults.setTrouble?.('etcd-1', {});
  await expect.poll(() => create(configMaps, 'space'), { timeout: 10_000 }).toBe(201);
});

test('request faults apply over HTTPS, also while the API server has a fault of its own', async () => {
  const { faults, create, status } = await start({ controllers: false });
  for (const delay of [0, 1]) {
    faults.setTrouble('kube-apiserver-1', delay ? { delay } : {});
    await faults.setRequests('kubernetes-admin', [
      { fault: 'error', code: 503, resource: 'configmaps', times: 1 },
      { fault: 'lostResponse', resource: 'configmaps', times: 1 },
    ]);
    expect(await create(configMaps, `after-${delay}`)).toBe(503);
    await expect(create(configMaps, `after-${delay}`)).rejects.toThrow('EOF');
    expect(await status(`${configMaps}/after-${delay}`)).toBe(200);
  }
});

test('the conductor stops before a binding, and the trace explains it', async () => {
  const { cluster, createPod, get } = await start({ hollowNodes: 1, trace: true });
  cluster.conductor.select(() => false);
  cluster.conductor.stopAt(({ gate }) => gate === 'bind');
  await createPod('web');
  await expect.poll(() => cluster.clock.paused).toBe(true);
  expect((await get(`${pods}/web`)).spec.nodeName).toBeUndefined();
  cluster.conductor.step();
  await expect.poll(async () => (await get(`${pods}/web`)).spec.nodeName).toBe('node-1');
  const causes = cluster.trace.events({ gates: ['bind'] }).flatMap((event) => cluster.trace.why(event));
  expect(causes).toContainEqual(expect.objectContaining({ gate: 'committed', component: 'kube-apiserver-1' }));
});

test("the page's add-ons are installed on request", async () => {
  const { status } = await start({ addons: true });
  await expect.poll(() => status(coreDns)).toBe(200);
  await expect.poll(() => status('/apis/networking.k8s.io/v1/ingressclasses/nginx')).toBe(200);
});

test('a failed start releases the data directory', async () => {
  const options = { controllers: false, dataDir: temporaryDirectory() };
  await expect(start({ ...options, tokenAuthFile: join(options.dataDir, 'missing') })).rejects.toThrow('ENOENT');
  expect(await (await start(options)).create(configMaps, 'second')).toBe(201);
});
