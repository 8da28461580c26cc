// Injects each fault of the Faults menu, and compares the fault banner, the top bar and `why` with what the cluster
// really does: just after the fault, once it has reacted, just after the remedy, and once it has recovered.

import { beforeAll, expect, test, vi } from 'vitest';
import { memoryFiles } from '../../src/base/files/memory-files.ts';
import { useSimulatedCluster } from '../../src/cluster/testing/simulated-cluster.ts';
import { findStuck } from '../../src/explain/diagnose/stuck.ts';
import type { Node, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { isReady } from '../../src/kubernetes/api/helpers/readiness.ts';
import type { ShellIo } from '../../src/shell/command.ts';
import { collector } from '../../src/shell/interpreter/streams.ts';
import { Shell } from '../../src/shell/shell.ts';
import { createKubeconfig } from '../../src/tools/kubectl/index.ts';
import { clusterStatus } from '../../src/ui/app/top-bar/cluster-status.ts';
import { canFastForward, faultRows } from '../../src/ui/faults/rows.ts';
import { allScenarios, type FaultScenario } from '../../src/ui/faults/scenarios.ts';
import { ClusterClock } from '../../src/ui/state/clock.svelte.ts';
import { Connection } from '../../src/ui/state/connection.svelte.ts';
import { Diagnostics } from '../../src/ui/state/diagnostics.svelte.ts';
import { examMode } from '../../src/ui/state/exam-mode.svelte.ts';
import { FaultControls } from '../../src/ui/state/faults.svelte.ts';
import type { Features } from '../../src/ui/state/features.ts';
import { ObjectLists } from '../../src/ui/state/object-lists.ts';

const nodeNames = ['node-1', 'node-2', 'node-3'];
const { cluster, pass, call, reader } = useSimulatedCluster({
  racks: [
    { name: 'rack-a', subnet: '172.18.1.0/24', zone: 'zone-a' },
    { name: 'rack-b', subnet: '172.18.2.0/24', zone: 'zone-b' },
  ],
  nodes: [
    { role: 'control-plane' },
    ...['a', 'b', 'b'].map((rack) => ({ role: 'worker' as const, rack: `rack-${rack}` })),
  ],
});
const { faults, simulation } = cluster;
let io: ShellIo;

async function run(script: string) {
  const { write, text } = collector();
  await simulation.finish(new Shell().run(script, { ...io, stdout: write, stderr: write }));
  return text();
}

const connection = new Connection();
const page = {
  connection,
  clock: new ClusterClock(connection),
  faults: new FaultControls(connection),
  lists: new ObjectLists(connection),
  commands: { kubectl: (args: string[]) => run(`kubectl '${args.join("' '")}'`) },
  namespaceFilter: { includes: (namespace: string) => namespace === 'default' },
  layout: {},
  nodeRestart: {},
  stepping: { conductor: { paused: false } },
} as unknown as Features;
Object.assign(page, { diagnostics: new Diagnostics(page) });

/** Does the work of the page's watches and ticker, which run in real time. Without the API, the lists stay as they were. */
async function refreshPage({ isApiUp = true } = {}) {
  const { clock, lists } = page;
  for (const list of isApiUp ? [lists.nodes, lists.pods, lists.leases, lists.deployments] : []) {
    const { items } = await simulation.finish<{ items: unknown }>(list.read(cluster.fetch));
    Object.assign(list, { now: items, state: 'live' });
  }
  const members = cluster
    .processes()
    .filter(({ name, role, state }) => role === 'etcd' && state === 'running' && !faults.troubles?.get(name)?.frozen);
  const views: Record<string, unknown> = {};
  for (const { name } of members) views[name] = await simulation.finish(cluster.inspect(name));
  Object.assign(connection, { etcdNow: views });
  page.faults.read();
  clock.read(cluster);
}

/** What a user is told. */
async function look({ isApiUp = true } = {}) {
  await refreshPage({ isApiUp });
  const began = cluster.clock.now();
  const why = async (target: string) => JSON.parse(await run(`why ${target} -o json`));
  const nodes = new Map<string, { state: string; summary: string }>();
  for (const name of nodeNames) nodes.set(name, await why(`node/${name}`));
  return {
    rows: faultRows(page),
    bar: clusterStatus(page),
    stuck: await simulation.finish(findStuck(reader(), () => true)),
    cluster: await run('why'),
    nodes,
    stuckNodes: nodeNames.filter((name) => nodes.get(name)?.state === 'stuck'),
    pods: await Promise.all(nodeNames.map((name) => why(`pod/on-${name}`).catch(() => undefined))),
    deployment: await why('deploy/web'),
    service: await why('svc/web'),
    tookMs: cluster.clock.now() - began,
  };
}

const list = async <T>(path: string) => ((await call('GET', path)).body as { items: T[] }).items;
const livePods = async () =>
  (await list<Pod>('/api/v1/namespaces/default/pods')).filter(({ metadata }) => !metadata.deletionTimestamp);
const notReadyNodes = async () =>
  (await list<Node>('/api/v1/nodes')).filter((node) => !isReady(node)).map(({ metadata }) => metadata.name);
const hasInjectedFault = () =>
  faults.cuts.length + (faults.troubles?.size ?? 0) + Object.keys(faults.router).length > 0 ||
  cluster.processes().some(({ state }) => state === 'killed');

/** Creates one pod on each node. */
async function deploy() {
  for (const name of nodeNames)
    await run(`kubectl run on-${name} --image=nginx --overrides='{"spec":{"nodeName":"${name}"}}'`);
  await pass(10);
}

async function expectHealthy() {
  const seen = await look();
  expect(await notReadyNodes()).toEqual([]);
  expect(seen).toMatchObject({ rows: [], bar: { tone: 'ok', text: '3 nodes ready' }, stuck: undefined });
  expect(seen.cluster).toContain('no command has failed');
  for (const why of [...seen.nodes.values(), ...seen.pods, seen.deployment, seen.service]) expect(why.state).toBe('ok');
}

beforeAll(async () => {
  // Virtual time does not wait for modules that load on demand.
  await Promise.all([
    import('../../src/shell/commands/why/why.ts'),
    ...['get', 'create', 'run', 'expose', 'delete'].map(
      (name) => import(`../../src/tools/kubectl/commands/${name}.ts`),
    ),
  ]);
  const { clock } = simulation.env('terminal');
  const silent = { stdout() {}, stderr() {} };
  io = { fetch: cluster.fetch, cluster, clock, config: createKubeconfig(), files: memoryFiles(), ...silent };
  connection.follow(cluster, () => {});
  await run('kubectl create deployment web --image=nginx --replicas=3; kubectl expose deployment web --port=80');
  await deploy();

  // The page loads the code for its health at the first fault.
  faults.setRouter({ mtu: 1400 });
  await refreshPage();
  await vi.waitUntil(() => page.diagnostics.health, 60_000);
  faults.setRouter({});
}, 120_000);

test.each(allScenarios)('$title', { timeout: 300_000 }, async ({ target, play, undo }: FaultScenario) => {
  await expectHealthy();
  expect(undo(page)).toBeUndefined();
  const victim = target(page)!;
  await play(page, victim);
  const webNodes = (await livePods())
    .filter(({ metadata }) => metadata.labels?.['app'])
    .map(({ spec }) => spec.nodeName);
  await pass(10);
  const injected = await look();
  expect(await notReadyNodes()).toEqual([]);

  await pass(70);
  const detected = await look();
  const lost = await notReadyNodes();
  for (const seen of [injected, detected]) {
    expect(seen.stuckNodes).toEqual(lost);
    expect(seen.pods.map(({ state }) => state !== 'ok')).toEqual(nodeNames.map((name) => lost.includes(name)));
    if (!hasInjectedFault()) continue;
    expect(seen.stuck).toBeUndefined();
    expect(seen.bar.tone).not.toBe('ok');
    expect(seen.rows.map(({ title }) => title).join()).toContain(victim.split(' ').at(-1));
    for (const { title } of seen.rows) expect(seen.cluster).toContain(title);
    const namesFault = ({ summary }: { summary: string }) => seen.rows.some(({ title }) => summary.includes(title));
    expect(nodeNames.filter((name) => namesFault(seen.nodes.get(name)!))).toEqual(lost);
    expect(nodeNames.filter((_, i) => namesFault(seen.pods[i]))).toEqual(lost);
    const isWebHit = webNodes.some((name) => lost.includes(name!));
    expect([seen.deployment, seen.service].map(namesFault)).toEqual([isWebHit, isWebHit]);
  }
  const predictions = ({ rows }: typeof injected) => rows.flatMap(({ next }) => next?.text ?? []);
  expect(predictions(injected).includes('NotReady')).toBe(lost.length > 0);
  expect(predictions(detected)).toEqual(lost.length > 0 ? ['pods evicted'] : []);
  if (!hasInjectedFault()) {
    const isRolledOut = (await livePods()).every(isReady);
    expect(detected.deployment.state === 'ok').toBe(isRolledOut);
    expect(detected.stuck?.key?.name).toBe(isRolledOut ? undefined : victim);
    await pass(30);
    expect((await look()).stuck?.identity).toBe(detected.stuck?.identity);
  }

  if (lost.length > 0) {
    await pass(320);
    const replaced = await look();
    expect((await livePods()).filter(({ spec }) => lost.includes(spec.nodeName!))).toEqual([]);
    expect(predictions(replaced)).toEqual([]);
    expect(replaced).toMatchObject({ stuckNodes: lost, bar: { tone: 'bad' }, stuck: undefined });
    expect([replaced.deployment.state, replaced.service.state]).toEqual(['ok', 'ok']);
  }

  await undo(page)!();
  const healed = await look();
  expect(healed).toMatchObject({ rows: [], stuckNodes: [], bar: { tone: expect.not.stringMatching('bad') } });
  if (lost.length > 0) {
    expect(healed.stuck).toBeUndefined();
    expect(healed.pods.filter((why) => why?.state === 'stuck')).toEqual([]);
  }
  // A reflector that has long failed retries after up to a minute.
  await pass(75);
  await deploy();
  await expectHealthy();
});

const followers = () => ['etcd-1', 'etcd-2', 'etcd-3'].filter((name) => name !== connection.etcdLeader);

test.each<[string, (name: string) => void, () => string[], string, RegExp]>([
  ['killed followers', faults.kill, followers, 'etcd has no quorum', /Quorum is lost.* are down\./],
  [
    'frozen followers',
    (name) => faults.setTrouble(name, { frozen: true }),
    followers,
    'etcd has no quorum',
    /Quorum is lost.* are frozen\./,
  ],
  [
    'followers that are cut off',
    (name) => faults.cut(name, '*'),
    followers,
    'etcd has no quorum',
    /Quorum is lost.* are partitioned\./,
  ],
  [
    'an API server that is cut off',
    (name) => faults.cut(name, '*'),
    () => ['kube-apiserver-1'],
    'API server not responding',
    /kube-apiserver-1 is partitioned\./,
  ],
])('an outage is known at once: %s', { timeout: 120_000 }, async (_, inject, victims, label, summary) => {
  await expectHealthy();
  for (const name of victims()) inject(name);
  const seen = await look({ isApiUp: false });
  expect(seen.bar).toEqual({ tone: 'bad', text: label });
  expect(seen.tookMs).toBeLessThan(1000);
  expect(seen.deployment).toMatchObject({ state: 'unknown', summary: expect.stringMatching(summary) });
  expect(await run('kubectl create configmap probe --request-timeout=5s; echo code=$?; why')).toMatch(
    new RegExp(`code=1[^]*${summary.source}`),
  );

  for (const { fix } of seen.rows.flatMap(({ buttons }) => buttons)) fix();
  await pass(60);
  await run('kubectl delete configmap probe');
  await expectHealthy();
});

test('a fault that a node survives is a warning for that node and its pods only', async () => {
  faults.setTrouble('node-1', { delay: 20 });
  const { nodes, pods, bar } = await look();
  expect(bar).toEqual({ tone: 'wait', process: 'node-1', text: 'has high latency' });
  expect([...nodes.values(), ...pods].map(({ state }) => state).join()).toBe('warning,ok,ok,warning,ok,ok');
  faults.setTrouble('node-1', {});
});

test("request faults explain what waits for their user, and an exam or exercise hides them and the router's", async () => {
  await simulation.finish(faults.setRequests('system:kube-scheduler', [{ fault: 'error', resource: 'pods/binding' }]));
  faults.setRouter({ mtu: 1400 });
  await run('kubectl run waiting --image=nginx');
  expect(await run('why pod/waiting')).toContain('system:kube-scheduler has request faults.');
  expect(await run('why pod/on-node-1')).toContain('no problem found');
  expect((await look()).rows).toHaveLength(2);

  examMode.on = true;
  const inExam = { rows: faultRows(page), bar: clusterStatus(page) };
  examMode.on = false;
  expect(inExam).toEqual({ rows: [], bar: { tone: 'ok', text: '3 nodes ready' } });

  expect(await run('why')).toContain('MTU is 1400');
  io.inExercise = true;
  expect(await run('why')).toContain('no command has failed');
  io.inExercise = false;
});

test('a paused cluster cannot be fast-forwarded', () => {
  const paused = { ...page, stepping: { conductor: { paused: true } } } as Features;
  expect([canFastForward(page), canFastForward(paused)]).toEqual([true, false]);
});
