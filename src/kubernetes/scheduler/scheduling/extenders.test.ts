import { beforeEach, expect, test } from 'vitest';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { RestClient } from '../../client/index.ts';
import { readSchedulerConfiguration } from '../config/read.ts';
import { CycleState } from '../framework/types.ts';
import { type FixtureOptions, newFixture, node, pod } from '../testing/fixture.ts';
import { Extenders } from './extenders.ts';
import { cycleRecord } from './record.ts';

const env = new Simulation({ seed: 1 }).env('scheduler');
const nodes = [node('a'), node('b'), node('c')];

let requests: { url: string; body: Record<string, unknown> }[];
/** Extender responses, or functions that produce them, by verb. */
let responses: Record<string, unknown>;
beforeEach(() => {
  requests = [];
  responses = {};
});
const client = new RestClient({
  server: 'http://kube-apiserver',
  userAgent: 'test',
  async fetch(url, init) {
    const body = JSON.parse(String(init?.body));
    requests.push({ url: url.replace('http://kube-apiserver', ''), body });
    const known = responses[url.split('/').at(-1) ?? ''];
    const response = typeof known === 'function' ? known(body) : known;
    return response === undefined ? new Response('no', { status: 503 }) : Response.json(response);
  },
});

function extended(extender: string) {
  const configuration = readSchedulerConfiguration(`
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
extenders: [{urlPrefix: 'http://mine.tools.svc:8888/v1/', ${extender}}]`);
  const { algorithm, framework, cache } = newFixture({ nodes, configuration });
  const extenders = new Extenders(configuration.extenders, client, env);
  return {
    decide: (each = pod('web')) => extenders.decide(algorithm, new CycleState(), each),
    async record(each = pod('web')) {
      const state = new CycleState();
      return cycleRecord({ framework, cache }, state, each, await extenders.decide(algorithm, state, each)).detail;
    },
    bind: (each = pod('web')) =>
      extenders.bind(each, 'a', async () => ({ code: 'Error', reasons: ['the plugins were asked'] })),
  };
}

test('an extender filters nodes and reports its reasons', async () => {
  responses['filter'] = { nodenames: ['b'], failedNodes: { a: 'no licence', c: 'no licence' }, error: '' };
  const { decide } = extended('filterVerb: filter, nodeCacheCapable: true');
  expect(await decide()).toMatchObject({ nodeName: 'b' });
  expect(requests).toMatchObject([
    {
      url: '/api/v1/namespaces/tools/services/mine:8888/proxy/v1/filter',
      body: { Pod: { metadata: { name: 'web' } }, Nodes: null, NodeNames: ['a', 'b', 'c'] },
    },
  ]);
  responses['filter'] = {
    NodeNames: [],
    FailedNodes: { a: 'no licence' },
    FailedAndUnresolvableNodes: { b: 'too old' },
  };
  const decision = await decide();
  const { diagnosis } = decision as Extract<typeof decision, { diagnosis: unknown }>;
  const plugin = 'http://mine.tools.svc:8888/v1/';
  expect([...diagnosis.rejected]).toEqual([
    ['a', { code: 'Unschedulable', reasons: ['no licence'], plugin }],
    ['b', { code: 'UnschedulableAndUnresolvable', reasons: ['too old'], plugin }],
    ['c', { code: 'UnschedulableAndUnresolvable', reasons: [], plugin }],
  ]);
});

test('the trace lists an extender last, with its weight, and as skipped after an ignored failure', async () => {
  const url = 'http://mine.tools.svc:8888/v1/';
  const { record } = extended(
    'filterVerb: filter, prioritizeVerb: rank, weight: 5, ignorable: true, nodeCacheCapable: true',
  );
  const failed = await record();
  expect(failed.skipped).toContain(url);
  expect(failed.ignoredErrors?.map(({ point }) => point)).toEqual(['filter', 'score']);
  responses['filter'] = { NodeNames: ['a', 'b'] };
  const { filters, skipped, weights, rejected } = await record();
  expect([filters.at(-1), skipped.includes(url), weights[url]]).toEqual([url, false, 5]);
  expect(rejected).toEqual([{ node: 'c', plugin: url, reasons: [] }]);
});

test('other nodes are tried if an extender rejects the nominated node', async () => {
  responses['filter'] = ({ NodeNames }: { NodeNames: string[] }) => ({
    NodeNames: NodeNames.filter((name) => name === 'b'),
    FailedNodes: { a: 'no licence' },
  });
  const { decide } = extended('filterVerb: filter, nodeCacheCapable: true');
  expect(await decide({ ...pod('web'), status: { nominatedNodeName: 'a' } })).toMatchObject({ nodeName: 'b' });
});

test('an extender without nodeCacheCapable exchanges full Node objects', async () => {
  responses['filter'] = { Nodes: { items: [nodes[2]] } };
  expect(await extended('filterVerb: filter').decide()).toMatchObject({ nodeName: 'c' });
  expect(requests[0]?.body).toMatchObject({ Nodes: JSON.parse(JSON.stringify({ items: nodes })), NodeNames: null });
  responses['filter'] = { Nodes: { items: [node('z')] } };
  await expect(extended('filterVerb: filter').decide()).rejects.toThrow(
    'claims a filtered node "z" which is not found in the input node list',
  );
});

test('extender scores are weighted, and scoring failures are ignored', async () => {
  responses['rank'] = [{ Host: 'b', Score: 10 }];
  const decision = await extended('prioritizeVerb: rank, weight: 5').decide();
  expect(decision).toMatchObject({ nodeName: 'b' });
  const { scored } = decision as Extract<typeof decision, { scored: unknown }>;
  expect(scored.parts.get('http://mine.tools.svc:8888/v1/')).toEqual([0, 500, 0]);
  responses = {};
  expect(await extended('prioritizeVerb: rank, weight: 5').decide()).toHaveProperty('nodeName');
});

test('a filter failure fails the attempt unless the extender is ignorable', async () => {
  await expect(extended('filterVerb: filter').decide()).rejects.toThrow('failed at "filter"');
  expect(await extended('filterVerb: filter, ignorable: true').decide()).toHaveProperty('nodeName');
  responses['filter'] = { Error: 'I am confused' };
  await expect(extended('filterVerb: filter').decide()).rejects.toThrow('I am confused');
});

test('an extender filters preemption candidates', async () => {
  const full = { requests: { cpu: '4' } };
  const high = pod('high', { ...full, priority: 10 });
  const preempt = (extender: string) => {
    const configuration = readSchedulerConfiguration(`
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
extenders: [{urlPrefix: 'http://mine.tools.svc:8888/v1/', preemptVerb: preempt, ${extender}}]`);
    const extenders = new Extenders(configuration.extenders, client, env);
    const pods = Object.fromEntries(nodes.map(({ metadata: { name } }) => [name, [pod(`low-${name}`, full)]]));
    const consultExtenders: FixtureOptions['consultExtenders'] = (each, ways) =>
      extenders.preempt(each, ways, (name) => pods[name] ?? []);
    const { preempt: run, evicted } = newFixture({ nodes, pods, configuration, consultExtenders });
    return { evicted, result: run(high) };
  };
  const leave = (node: string, ...uids: string[]) => ({
    NodeNameToMetaVictims: { [node]: { Pods: uids.map((UID) => ({ UID })), NumPDBViolations: 0 } },
  });
  responses['preempt'] = leave('b', 'uid-low-b');
  const chosen = preempt('nodeCacheCapable: true');
  expect(await chosen.result).toMatchObject({ nominatedNodeName: 'b' });
  expect(chosen.evicted).toEqual(['low-b']);
  const victims = (name: string) => ({ Pods: [{ UID: `uid-low-${name}` }], NumPDBViolations: 0 });
  expect(requests[0]?.body).toMatchObject({
    Pod: { metadata: { name: 'high' } },
    NodeNameToMetaVictims: { a: victims('a'), b: victims('b'), c: victims('c') },
  });
  await preempt('ignorable: false').result;
  expect(requests[1]?.body).toMatchObject({ NodeNameToVictims: { a: { Pods: [{ metadata: { name: 'low-a' } }] } } });
  responses['preempt'] = { NodeNameToMetaVictims: {} };
  expect(await preempt('weight: 1').result).toEqual({
    message: 'no new claims to deallocate, preemption: no candidate node for preemption',
  });
  responses['preempt'] = leave('a', 'uid-low-b');
  expect((await preempt('weight: 1').result).message).toContain('claims to preempt pod (UID: uid-low-b) on node: a');
  responses['preempt'] = leave('a');
  expect((await preempt('weight: 1').result).message).toMatch(
    / preemption: expected at least one victim pod on node "a"$/,
  );
  responses = {};
  expect(await preempt('ignorable: true').result).toHaveProperty('nominatedNodeName');
});

test('an extender with bindVerb replaces the Bind plugins', async () => {
  responses['bind'] = {};
  expect(await extended('bindVerb: bind').bind()).toBeUndefined();
  expect(requests[0]?.body).toEqual({ PodName: 'web', PodNamespace: 'default', PodUID: 'uid-web', Node: 'a' });
  expect(await extended('filterVerb: filter').bind()).toMatchObject({ reasons: ['the plugins were asked'] });
});

test('managedResources limits which pods are sent, and ignoredByScheduler skips the fit check', async () => {
  responses['filter'] = { NodeNames: ['c'] };
  const { decide } = extended(
    'filterVerb: filter, nodeCacheCapable: true, managedResources: [{name: shop.example/seat, ignoredByScheduler: true}]',
  );
  expect(await decide()).toHaveProperty('nodeName');
  expect(requests).toEqual([]);
  expect(await decide(pod('guest', { requests: { 'shop.example/seat': '1' } }))).toMatchObject({ nodeName: 'c' });
});
