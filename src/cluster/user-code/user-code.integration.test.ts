// User code on a full simulated cluster.

import { afterEach, beforeAll, expect, it } from 'vitest';
import type { Running } from '../../base/env/env.ts';
import { isDecision } from '../../base/trace/decisions.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { useSimulatedCluster } from '../testing/simulated-cluster.ts';
import type { ControllerOptions, SchedulerOptions } from './drydock.ts';
import { type Registration, startProgram } from './program.ts';

const { cluster, pass, call } = useSimulatedCluster();
let token = '';
let program: Running | undefined;
let programs = 0;
let logged: string[] = [];

const send = async (path: string, method = 'GET', body?: object) => (await call(method, path, body)).body;

function start(...registrations: Registration[]): void {
  const env = cluster.simulation.env(`mine-${++programs}.ts`);
  program = startProgram(env, registrations, {
    server: 'http://kube-apiserver:6443',
    token,
    print: (text) => logged.push(text),
  });
}
const controller = (options: ControllerOptions) => start({ controller: options });
const scheduler = (options: SchedulerOptions) => start({ scheduler: options });

beforeAll(async () => {
  const account = { kind: 'ServiceAccount', name: 'mine', namespace: 'default' };
  await send('/api/v1/namespaces/default/serviceaccounts', 'POST', { metadata: { name: 'mine' } });
  await send('/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', 'POST', {
    metadata: { name: 'mine' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [account],
  });
  const response = await send('/api/v1/namespaces/default/serviceaccounts/mine/token', 'POST', { spec: {} });
  token = response.status.token;
}, 60_000);
afterEach(async () => {
  if (program) await cluster.simulation.finish(program.stop());
  program = undefined;
  logged = [];
});

it('reconciles its objects after any change, and stops on request', async () => {
  const path = '/api/v1/namespaces/team-a/configmaps/welcome';
  controller({
    name: 'welcome',
    watches: 'Namespace',
    owns: ['ConfigMap'],
    async reconcile(namespace, { apply }) {
      if (!namespace?.metadata.name.startsWith('team-')) return;
      const metadata = { name: 'welcome', namespace: namespace.metadata.name };
      const data = { greeting: `Welcome to ${namespace.metadata.name}` };
      await apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data }, { owner: namespace });
    },
  });
  await send('/api/v1/namespaces', 'POST', { metadata: { name: 'team-a' } });
  await pass(5);
  expect((await send(path)).data).toEqual({ greeting: 'Welcome to team-a' });
  await send(path, 'DELETE');
  await pass(5);
  const again = await send(path);
  expect(again.metadata.ownerReferences).toMatchObject([{ kind: 'Namespace', name: 'team-a', controller: true }]);
  await pass(30);
  expect((await send(path)).metadata.resourceVersion).toBe(again.metadata.resourceVersion);
  await cluster.simulation.finish((program as Running).stop());
  program = undefined;
  await send(path, 'DELETE');
  await pass(30);
  expect((await send(path)).reason).toBe('NotFound');
});

it('creates with a generated name, reads its cache, sleeps, and deletes with preconditions', async () => {
  const labels = { made: 'here' };
  controller({
    name: 'additions',
    watches: 'Namespace',
    owns: ['ConfigMap'],
    async reconcile(owner, { create, cached, sleep, now, delete: remove, log }) {
      if (owner?.metadata.name !== 'default' || cached('ConfigMap', { labels }).length > 0) return;
      const metadata = { generateName: 'made-', labels };
      const created = await create({ apiVersion: 'v1', kind: 'ConfigMap', metadata }, { owner });
      const start = now();
      await sleep(2);
      log('slept', Math.round(now() - start), 'cached', cached('configmaps', { namespace: 'default', labels }).length);
      await remove(created, { preconditions: { uid: 'another' } }).catch((error) => log(error.reason));
      cached('Pod');
    },
  });
  await pass(10);
  expect(logged).toEqual(
    expect.arrayContaining(['slept 2000 cached 1', 'Conflict', expect.stringContaining('"Pod" is not cached')]),
  );
  const { items } = await send('/api/v1/namespaces/default/configmaps?labelSelector=made');
  expect(items).toMatchObject([{ metadata: { generateName: 'made-', ownerReferences: [{ name: 'default' }] } }]);
});

it('records its plans, of which stepping skips those that change nothing but a status', async () => {
  controller({
    name: 'planner',
    watches: 'Namespace',
    async reconcile(namespace, { plan }) {
      if (namespace?.metadata.name !== 'default') return;
      for (const text of ['water the plants', 'update status', 'nothing', undefined]) await plan(text as string);
    },
  });
  await pass(5);
  const steps = cluster.trace.events({ gates: ['reconcile'], component: `mine-${programs}.ts` });
  expect(steps.map((step) => [describeIntents(step), isDecision(step)])).toEqual([
    ['water the plants', true],
    ['update status', false],
    ['nothing', false],
    ['nothing', false],
  ]);
});

it('waits for its custom kind, writes status, and is requeued after a failure or a delay', async () => {
  let calls = 0;
  controller({
    name: 'tides',
    watches: 'Tide',
    async reconcile(tide, { event, log, updateStatus }) {
      if (++calls === 1) throw new Error('the sea is rough');
      const minute = Math.floor(cluster.clock.now() / 60_000);
      if (!tide || tide['status']?.minute === minute) return { afterSeconds: 60 };
      await updateStatus({ ...tide, status: { minute } });
      event(tide, 'Rising', `minute ${minute}`);
      log('rises', { name: tide.metadata.name });
      return { afterSeconds: 60 };
    },
  });
  await pass(5);
  expect(logged).toEqual(['Waiting: the cluster has no kind "Tide": kubectl api-resources lists those it has']);
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  await send('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', 'POST', {
    metadata: { name: 'tides.sea.example' },
    spec: {
      group: 'sea.example',
      scope: 'Namespaced',
      names: { kind: 'Tide', plural: 'tides' },
      versions: [{ name: 'v1', served: true, storage: true, schema, subresources: { status: {} } }],
    },
  });
  await pass(5);
  const path = '/apis/sea.example/v1/namespaces/default/tides';
  await send(path, 'POST', { apiVersion: 'sea.example/v1', kind: 'Tide', metadata: { name: 'high' } });
  await pass(10);
  expect(logged).toContain('tides: default/high: the sea is rough');
  expect(logged).toContain('rises {"name":"high"}');
  const { minute } = (await send(`${path}/high`)).status;
  await pass(121);
  expect((await send(`${path}/high`)).status.minute).toBeGreaterThan(minute);
  const { items } = await send('/api/v1/namespaces/default/events');
  expect(items.map(({ reason }: { reason: string }) => reason)).toContain('Rising');
});

it('is throttled with a warning when each reconcile triggers the next', async () => {
  controller({
    name: 'restless',
    watches: 'ServiceAccount',
    async reconcile(account, { update }) {
      if (account?.metadata.name !== 'mine') return;
      const counter = Number(account.metadata.annotations?.['turn'] ?? 0) + 1;
      await update({ ...account, metadata: { ...account.metadata, annotations: { turn: `${counter}` } } });
    },
  });
  await pass(30);
  const { annotations } = (await send('/api/v1/namespaces/default/serviceaccounts/mine')).metadata;
  expect(Number(annotations.turn)).toBeLessThan(150);
  expect(logged.filter((line) => line.includes('triggers another'))).toHaveLength(1);
});

it('schedules the pods that name it, and says why one finds no node', async () => {
  const pods = '/api/v1/namespaces/default/pods';
  const pod = (name: string) => ({
    metadata: { name },
    spec: { schedulerName: 'one-each', containers: [{ name: 'main', image: 'nginx' }] },
  });
  scheduler({
    name: 'one-each',
    filter: (_pod, _node, there) => there.every(({ spec }) => spec.schedulerName !== 'one-each') || 'node(s) had one',
    score: (_pod, node) => (node.metadata.name === 'node-2' ? 1 : 0),
  });
  for (const name of ['first', 'second', 'third']) await send(pods, 'POST', pod(name));
  await pass(15);
  const placed = async (name: string) => (await send(`${pods}/${name}`)).spec.nodeName;
  expect([await placed('first'), await placed('second'), await placed('third')]).toEqual([
    'node-2',
    'node-1',
    undefined,
  ]);
  const [condition] = (await send(`${pods}/third`)).status.conditions;
  expect(condition).toMatchObject({
    type: 'PodScheduled',
    reason: 'Unschedulable',
    message: '0/2 nodes are available: 2 node(s) had one.',
  });
  const [decision] = cluster.trace.events({ gates: ['reconcile'], subject: { kind: 'Pod', name: 'second' } });
  const rejected = [{ node: 'node-2', plugin: 'filter()', reasons: ['node(s) had one'] }];
  expect(decision?.detail).toMatchObject({ more: { cycle: { profile: 'one-each', chosen: 'node-1', rejected } } });
  await send(`${pods}/first`, 'DELETE');
  await pass(45);
  expect(await placed('third')).toBe('node-2');
});

it('a filter that throws leaves the pod Pending with the error, and is retried with backoff', async () => {
  const pods = '/api/v1/namespaces/default/pods';
  let calls = 0;
  scheduler({
    name: 'broken',
    filter() {
      calls++;
      throw new TypeError('x is undefined');
    },
  });
  const spec = { schedulerName: 'broken', containers: [{ name: 'main', image: 'nginx' }] };
  await send(pods, 'POST', { metadata: { name: 'unlucky' }, spec });
  await pass(60);
  expect((await send(`${pods}/unlucky`)).status.conditions).toMatchObject([
    { type: 'PodScheduled', status: 'False', reason: 'SchedulerError', message: 'broken failed: x is undefined' },
  ]);
  const { items } = await send('/api/v1/namespaces/default/events?fieldSelector=involvedObject.name%3Dunlucky');
  expect(items).toMatchObject([{ reason: 'FailedScheduling', message: 'broken failed: x is undefined' }]);
  expect(logged.filter((line) => line.includes('x is undefined'))).toHaveLength(1);
  expect(calls).toBeGreaterThan(1);
  expect(calls).toBeLessThan(30);
});

it.each([
  [[], 'the file starts nothing: call controller({...}), scheduler({...}) or extender({...}) in it'],
  [[{ extender: { name: 'a' } }], 'extender() needs a filter function, a prioritize function or both'],
  [[{ extender: { name: 'a', score() {} } }], 'extender() has no score function: its name is prioritize'],
  [Array(2).fill({ extender: { name: 'a', filter() {} } }), 'each extender needs a name of its own'],
  [
    [{ controller: { name: 'Big Name' } }],
    'controller({ name }) must be lower case letters, digits, "-" or ".", not "Big Name"',
  ],
  [[{ controller: { name: 'a', reconcile() {} } }], 'controller({ watches }) must name a kind: "ConfigMap"'],
  [[{ scheduler: undefined }], 'scheduler({ name }) must be lower case letters, digits, "-" or ".", not undefined'],
])('refuses %j', (registrations, message) => {
  expect(() => start(...(registrations as unknown as Registration[]))).toThrow(message);
});
