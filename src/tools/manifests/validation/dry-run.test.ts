import { beforeAll, expect, test, vi } from 'vitest';
import { useSimulatedCluster } from '../../../cluster/testing/simulated-cluster.ts';
import { backgroundHeader } from '../../../kubernetes/api/endpoints/background.ts';
import { backgroundFetch, withPageClock } from '../../../ui/editor/extensions/background-fetch.ts';
import type { Manifest } from '../manifest.ts';
import { dryRunApply } from './dry-run.ts';

const { cluster, pass, call, send } = useSimulatedCluster();
const fetch = backgroundFetch({ connection: { cluster } });
const base = '/api/v1/namespaces/default';
const manifest = (kind: string, name: string, rest = {}) =>
  ({ apiVersion: 'v1', kind, metadata: { name }, ...rest }) as Manifest['object'];
const pod = (spec = {}) => manifest('Pod', 'draft', { spec: { containers: [{ name: 'a', image: 'nginx' }], ...spec } });
const service = (name: string) =>
  manifest('Service', name, {
    spec: { type: 'NodePort', clusterIP: '10.96.0.77', ports: [{ port: 80, nodePort: 30077 }] },
  });
const dryRun = (object: Manifest['object'], namespace = 'default') =>
  cluster.simulation.finish(dryRunApply(withPageClock(fetch), object, namespace));

/** Creates, an update, a list, and the admission lookups that miss the cache. */
async function exercise(): Promise<void> {
  expect(await dryRun(pod({ nodeName: 'missing' }))).toMatchObject({ result: { status: { phase: 'Pending' } } });
  expect((await dryRun(service('draft'))).status).toBeUndefined();
  expect(await dryRun(manifest('ConfigMap', 'settings', { data: { a: 'draft' } }))).toMatchObject({
    live: { data: { a: '1' } },
    result: { data: { a: 'draft' } },
  });
  expect((await dryRun(pod(), 'missing')).status?.code).toBe(404);
  for (const field of ['serviceAccountName', 'priorityClassName', 'runtimeClassName'])
    expect((await dryRun(pod({ [field]: 'missing' }))).status?.code).toBe(403);
  expect((await cluster.simulation.finish(fetch(`${base}/pods?labelSelector=draft`))).ok).toBe(true);
}
const traced = (pattern: RegExp) =>
  cluster.trace.events({}, 100_000).filter((event) => pattern.test(JSON.stringify(event)));

beforeAll(async () => {
  await send('POST', `${base}/configmaps`, manifest('ConfigMap', 'settings', { data: { a: '1' } }));
  await send(
    'POST',
    `${base}/resourcequotas`,
    manifest('ResourceQuota', 'small', { spec: { hard: { pods: '1', 'services.nodeports': '1' } } }),
  );
  await pass(2);
});

test('leaves no object, quota usage, cluster IP or node port', async () => {
  const state = async () => [
    await send('GET', `${base}/resourcequotas/small`),
    await send('GET', `${base}/configmaps/settings`),
    (await send('GET', `${base}/pods`)).items,
    (await send('GET', '/apis/networking.k8s.io/v1/ipaddresses')).items,
  ];
  const before = await state();
  await exercise();
  expect(await state()).toEqual(before);
  await send('POST', `${base}/services`, service('web'));
  await send('DELETE', `${base}/services/web`);
  await pass(2);
});

test('leaves nothing in the trace, which feeds the timeline, traffic animation, audit log and lesson checks', async () => {
  await exercise();
  expect(traced(/draft|dryRun|"kubectl"/)).toEqual([]);
  await cluster.simulation.finish(dryRunApply(withPageClock(cluster.fetch), pod(), 'default'));
  expect(traced(/dryRun/)).toHaveLength(1);
});

test('the header hides neither a write nor another user', async () => {
  const headers = { [backgroundHeader]: '[]' };
  await call(
    'PATCH',
    `${base}/configmaps/settings?fieldManager=writer`,
    {},
    { ...headers, 'content-type': 'application/merge-patch+json' },
  );
  expect(traced(/fieldManager=writer/)).toHaveLength(1);
  const { status } = await send('POST', `${base}/serviceaccounts/default/token`, { spec: {} });
  await call('GET', `${base}/secrets/private`, undefined, { ...headers, authorization: `Bearer ${status.token}` });
  expect(traced(/secrets\/private/)).toHaveLength(1);
});

test('responds while every gate is held, including Raft messages', async () => {
  cluster.conductor.pause(['write', 'watch event', 'dequeue', 'reconcile', 'raft send']);
  await exercise();
  expect(JSON.stringify(cluster.conductor.state.waiting)).not.toContain('draft');
  cluster.conductor.resume();
});

test('does not hit a breakpoint', async () => {
  cluster.conductor.stopAt((event) => /draft|small|settings/.test(JSON.stringify(event)));
  await exercise();
  expect(cluster.conductor.state.paused).toBe(false);
  cluster.conductor.stopAt(undefined);
});

test('does not contact etcd, so no fault injected there is consumed', async () => {
  const members = ['etcd-1', 'etcd-2', 'etcd-3'];
  for (const member of members) cluster.faults.kill(member);
  await exercise();
  for (const member of members) cluster.faults.start(member);
});

test.each([{ readOnly: true }, { real: {} as never }])('sends no dry run to a cluster with %j', async (kind) => {
  const spy = vi.fn(async () => new Response());
  const limited = backgroundFetch({ connection: { cluster: { fetch: spy, ...kind } } });
  await limited('/api');
  await expect(limited(`${base}/pods?dryRun=All`, { method: 'POST' })).rejects.toThrow('not sent');
  expect(spy).toHaveBeenCalledOnce();
});

test('gives up on a frozen API server in page time', async ({ onTestFinished }) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const response = backgroundFetch({ connection: { cluster: { fetch: () => new Promise(() => {}) } } })('/api');
  vi.runAllTimers();
  await expect(response).rejects.toThrow('did not respond');
});
