import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LocalNetwork } from '../../../base/env/node/local-network.ts';
import { createNodeEnv } from '../../../base/env/node/node-env.ts';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { createMemoryDisks } from '../../../base/env/simulated/memory-disk.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { createEtcdClient } from '../../../kubernetes/etcd/client/index.ts';
import { startEtcdMember } from '../../../kubernetes/etcd/index.ts';
import { type StandaloneEtcd, startStandaloneEtcd } from '../../../kubernetes/etcd/standalone.ts';
import type { WorkerCluster } from '../../browser/worker-cluster.ts';
import type { ProcessStatus } from '../../cluster.ts';
import { type ClusterConfig, defaultClusterConfig } from '../../config/config.ts';
import { socketTo } from '../../testing/local-server.ts';

/** The browser's databases. */
const browser = vi.hoisted(() => ({
  disks: {} as ReturnType<typeof createMemoryDisks>,
  names: new Set<string>(),
  full: false,
}));
vi.mock('../../../base/env/worker/indexeddb-disk.ts', () => ({
  openIndexedDbDisk(name: string) {
    if (browser.full && /\/etcd-\d/.test(name)) throw new Error('no space left on device');
    browser.names.add(name);
    return browser.disks.open(name);
  },
  async deleteIndexedDbDisks(prefix: string) {
    for (const name of browser.names) if (name.startsWith(prefix)) browser.disks.wipe(name);
  },
}));

// Other test files load this module with the real databases.
vi.resetModules();
const { PageStorage } = await import('../page-storage.ts');
const { settingsOf, writeSetting, writeStored } = await import('../sandboxes/settings.ts');
const { storedKey } = await import('../site/server-keys.ts');
const { closePage } = await import('../testing/close-page.ts');
afterAll(() => void vi.resetModules());

const clock = new ScaledClock();
afterAll(() => clock.close());
beforeEach(() => Object.assign(browser, { disks: createMemoryDisks(), full: false }));
afterEach(() => void vi.unstubAllGlobals());

const settings = () => settingsOf('drydock');
const objects = { key: '/registry/', rangeEnd: '/registry0' };
const externalEndpoints = ['http://127.0.0.1:2379'];

/** A page with one built-in member, or a proxy to an external etcd. `store` serves either. */
async function pageWith(etcd?: ClusterConfig['etcd']) {
  closePage();
  await storedKey('bridge').write('key');
  writeStored('rewind', []);
  if (etcd) writeStored('etcd', etcd);
  vi.stubGlobal('location', { href: 'http://127.0.0.1:4173/' });
  const [store, outside] = [
    startStandaloneEtcd({ clock, random: systemRandom }),
    startStandaloneEtcd({ clock, random: systemRandom }),
  ];
  for (const name of ['a', 'b']) await store.client.put(`/registry/pods/${name}`, name);
  vi.stubGlobal(
    'WebSocket',
    socketTo(async (request) => {
      const { url, method } = request;
      const body = await request.text();
      return outside.handler(new Request(url, { method, ...(body && { body }) }));
    }),
  );
  const states = new Map<string, ProcessStatus>();
  const set = (name: string, role: ProcessStatus['role'], state: ProcessStatus['state']) =>
    void states.set(name, { name, role, state });
  set('etcd-1', 'etcd', 'running');
  set('kube-apiserver-1', 'kube-apiserver', 'starting');
  const change = (state: ProcessStatus['state']) => (name: string) =>
    set(name, states.get(name)?.role as ProcessStatus['role'], state);
  const controlPlane = { ...defaultClusterConfig.controlPlane, etcd: 1 };
  const cluster = {
    config: { ...defaultClusterConfig, controlPlane, ...(etcd && { etcd }) },
    clock,
    faults: { kill: change('killed'), start: change('running') },
    processes: () => [...states.values()],
    fetchEtcd: (member: string, path: string, init?: RequestInit) =>
      store.handler(new Request(`http://${member}:2379${path}`, init)),
    stop: vi.fn(),
  };
  const state = (name: string) => states.get(name)?.state;
  return { store, outside, cluster, state, storage: new PageStorage(cluster as unknown as WorkerCluster) };
}
const valuesIn = async ({ client }: Pick<StandaloneEtcd, 'client'>) =>
  (await client.range(objects)).kvs.map(({ value }) => value);

test('migrates to an external etcd while no API server writes, and aborts if one starts', async () => {
  const { outside, cluster, state, storage } = await pageWith();
  const { fetchEtcd } = cluster;
  cluster.fetchEtcd = (...request) => {
    expect(state('kube-apiserver-1')).toBe('killed');
    cluster.faults.start('kube-apiserver-1');
    cluster.fetchEtcd = fetchEtcd;
    return fetchEtcd(...request);
  };
  await expect(storage.move(externalEndpoints)).rejects.toThrow('the API server was started during the migration');
  expect([settings()['drydock/etcd'], settings()['drydock/rewind'], state('kube-apiserver-1')]).toEqual([
    undefined,
    '[]',
    'running',
  ]);

  await storage.move([`${externalEndpoints}/`]);
  expect(JSON.parse(settings()['drydock/etcd'] ?? '')).toMatchObject({ external: { endpoints: externalEndpoints } });
  expect(settings()['drydock/rewind']).toBeUndefined();
  expect(await valuesIn(outside)).toEqual(['a', 'b']);
});

const etcd = { external: { endpoints: [...externalEndpoints, 'http://127.0.0.1:2380'] }, holder: 'mine' };

test('an interrupted migration back leaves the objects in etcd, and Go on without it has them too', async () => {
  const { cluster, state, storage } = await pageWith(etcd);
  browser.full = true;
  await expect(storage.move()).rejects.toThrow('no space left on device');
  expect([settings()['drydock/etcd'], state('etcd-1'), state('kube-apiserver-1')]).toEqual([
    JSON.stringify(etcd),
    'running',
    'running',
  ]);

  browser.full = false;
  cluster.fetchEtcd = () => Promise.reject(new Error('the etcd is gone'));
  await storage.forsake();
  expect(settings()['drydock/etcd']).toBeUndefined();
  const network = new LocalNetwork();
  const env = createNodeEnv('etcd-1', { network, clock, disk: browser.disks.open('drydock/drydock/etcd-1') });
  const member = await startEtcdMember(env, { name: 'etcd-1', members: [{ name: 'etcd-1', client: 'etcd-1:2379' }] });
  const { fetch } = network.for('kube-apiserver-1');
  const client = createEtcdClient({ endpoints: ['http://etcd-1:2379'], fetch, clock, random: systemRandom });
  expect(await valuesIn({ client })).toEqual(['a', 'b']);
  await member.stop();
});

test('an abandoned etcd is not overwritten, and can be adopted again', async () => {
  const { outside, cluster, storage } = await pageWith();
  await storage.move(externalEndpoints);
  const stored = settings()['drydock/etcd'] ?? '';
  await outside.client.put('/registry/pods/there', 'there');

  const line = { ...cluster.config, etcd: JSON.parse(stored) };
  await new PageStorage({ ...cluster, config: line } as unknown as WorkerCluster).forsake();
  expect(settings()['drydock/etcd']).toBeUndefined();
  await expect(storage.move(externalEndpoints)).rejects.toThrow(
    'that etcd still holds objects from before you disconnected it',
  );
  expect(await valuesIn(outside)).toEqual(['a', 'b', 'there']);
  const backup = browser.disks.open('drydock-data/drydock/etcd-backup');
  await backup.put('returning', new TextEncoder().encode('of a sandbox that was here before'));
  await storage.move(externalEndpoints, (whose) => whose === 'left behind');
  expect(await backup.get('returning')).toBeUndefined();
  expect(JSON.parse(settings()['drydock/etcd'] ?? '')).toMatchObject({ external: { endpoints: externalEndpoints } });
  expect(await valuesIn(outside)).toEqual(['a', 'b', 'there']);

  // Data that was migrated back needs no confirmation.
  writeSetting('drydock/etcd', undefined);
  cluster.faults.kill('kube-apiserver-1');
  await storage.move(externalEndpoints);
  expect(await valuesIn(outside)).toEqual(['a', 'b']);
});

test("a browser that lost its data adopts its etcd's data if the user confirms", async () => {
  const before = await pageWith();
  await before.storage.move(externalEndpoints);
  const { storage } = await pageWith();
  vi.stubGlobal(
    'WebSocket',
    socketTo(async (request) => {
      const { url, method } = request;
      return before.outside.handler(new Request(url, { method, body: await request.text() }));
    }),
  );
  await expect(storage.move(externalEndpoints)).rejects.toThrow('holds the data of another cluster');
  expect(settings()['drydock/etcd']).toBeUndefined();
  await before.outside.client.put('/registry/pods/there', 'there');
  await storage.move(externalEndpoints, (whose) => whose === 'another');
  const { holder } = JSON.parse(settings()['drydock/etcd'] ?? '') as { holder: string };
  expect((await before.outside.client.range({ key: 'drydock_holder' })).kvs[0]?.value).toBe(holder);
  expect(await valuesIn(before.outside)).toEqual(['a', 'b', 'there']);
  expect(Object.keys(settings()).filter((key) => key.includes('/left/'))).toEqual([]);
});
