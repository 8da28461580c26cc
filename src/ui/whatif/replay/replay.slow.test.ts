// Starts ordinary clusters from the experiments' starting states, and compares what happens there with the table.

import { expect, test } from 'vitest';
import { createMemoryDisks } from '../../../base/env/simulated/memory-disk.ts';
import { parseClusterConfig } from '../../../cluster/config/parse-config.ts';
import { adminUser } from '../../../cluster/config/plan.ts';
import { startSimulatedCluster } from '../../../cluster/in-process/in-process-cluster.ts';
import { restoreMembers } from '../../../cluster/storage/etcd/etcd-backup.ts';
import { createSimulator } from '../../../experiments/whatif/experiment/create-simulator.ts';
import { type Injection, injectDisruptions } from '../../../experiments/whatif/experiment/disrupt.ts';
import { scalingDisruptions, startsAtPeak } from '../../../experiments/whatif/experiment/scaling.ts';
import type { Disruption, Report, Variant } from '../../../experiments/whatif/report.ts';
import { keyOf, type Scenario } from '../../../experiments/whatif/scenario.ts';
import { exceptOwnPods, webhookConfiguration } from '../../../experiments/whatif/testing/admission.ts';
import { scenarioOfFile } from '../../../experiments/whatif/testing/files.ts';
import { defaultDeny } from '../../../experiments/whatif/testing/network.ts';
import { rowOfType, versioned } from '../../../experiments/whatif/testing/rows.ts';
import {
  autoscaler,
  barePod,
  budget,
  claim,
  cronJob,
  deployment,
  node,
  scenarioOf,
  service,
  spreadOverNodes,
  statefulSet,
} from '../../../experiments/whatif/testing/scenarios.ts';
import { cellText } from '../../../experiments/whatif/text/cell-text.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isObjectEdit } from './edits.ts';
import { LiveOutcome, type LiveState } from './live-outcome.ts';
import { planReplay, type ReplayPlan, startsInCycle } from './plan.ts';
import { apiServerStarted, prepareReplay } from './prepare.ts';
import { startingBackup } from './starting-backup.ts';

const now = Date.parse('2031-05-06T07:08:09Z');
const named = (kind: string, name = 'web') => ({ kind, namespace: 'default', name });
const web = named('Deployment');
const webService = keyOf(named('Service'));
const loseNode = (name: string): Disruption => ({ type: 'loseNode', node: name });

/** Runs one experiment, and plans the replay of its cell. */
async function plan(
  scenario: Scenario,
  disruptions: Disruption[],
  column: string,
  variant: Variant = { seed: 1, isAtPeak: disruptions.some(startsAtPeak) },
): Promise<ReplayPlan> {
  const simulator = createSimulator();
  await simulator.load(scenario);
  async function rowOf(each: Disruption[]) {
    const outcomes = Object.entries(await simulator.experiment(variant, each));
    const cells = outcomes.map(([key, outcome]) => [key, { ...outcome, ...variant, seedsWithVerdict: 1 }]);
    return { disruptions: each, cells: Object.fromEntries(cells) };
  }
  const rows = [await rowOf([]), ...(disruptions.length > 0 ? [await rowOf(disruptions)] : [])];
  const { services, workloads } = scenario;
  const report = { services, workloads, seeds: 1, rows } as Report;
  return planReplay({ scenario, report }, { disruptions, column }, simulator);
}

async function start(planned: ReplayPlan) {
  const { config, state, nodes, cell } = planned;
  expect(parseClusterConfig(JSON.stringify(config))).toEqual({ config });
  const disks = createMemoryDisks();
  await restoreMembers(startingBackup({ state, nodes }, now), config, disks.open);
  const cluster = startSimulatedCluster({ openDisk: disks.open }, { config, seed: cell.seed, state: { time: now } });
  const { simulation } = cluster;
  const clock = {
    ...cluster.clock,
    fastForward: (ms: number) => new Promise<void>((done) => simulation.after(ms, done)),
  };
  const { fetch, trace } = cluster;
  const target = {
    clock,
    fetch,
    trace,
    onProcesses: cluster.onProcesses.bind(cluster),
    inspect: cluster.inspect.bind(cluster),
    processes: () => cluster.processes(),
  };
  const isAsInExperiment = await simulation.finish(
    startsInCycle(planned) ? apiServerStarted(target).then(() => true) : prepareReplay(target, state),
  );
  const list = async () => (await (await cluster.fetch('/api/v1/pods')).json()).items as Pod[];
  return { cluster, isAsInExperiment, pods: () => simulation.finish(list()) };
}

async function replay(planned: ReplayPlan, seconds: number, { untilFinished = false } = {}) {
  const { cluster, isAsInExperiment, pods } = await start(planned);
  const { simulation } = cluster;
  expect(isAsInExperiment).toBe(true);
  const editors = new Set<string | undefined>();
  cluster.trace.subscribe((events) => {
    for (const event of events) if (event.gate === 'committed' && isObjectEdit(event)) editors.add(event.detail?.user);
  });
  const ending = new AbortController();
  const { signal } = ending;
  let live!: LiveState;
  let injection: Injection | undefined;
  const states: LiveState[] = [];
  let finishedAt: LiveState | undefined;
  function report(state: LiveState) {
    live = state;
    states.push(state);
    if (state.isFinished) finishedAt ??= state;
  }
  await simulation.finish(
    new LiveOutcome(cluster, planned, simulation.heartbeats).start(signal, report, () => injection),
  );
  injection = injectDisruptions(cluster, planned.disruptions, { nodes: planned.nodes, signal });
  await simulation.runUntil(() => untilFinished && finishedAt !== undefined, seconds * 1000);
  const result = { live, states, finishedAt, isDraining: injection.isDraining(), pods: await pods() };
  // Only the disruption's own requests look like edits, or no replay would stay disposable.
  expect([...editors].filter((user) => user !== adminUser)).toEqual([]);
  ending.abort();
  await cluster.stop();
  return result;
}

const onNode = (objects: Scenario['objects'], ...nodes: string[]) =>
  scenarioOf([...objects, service('web')], { placement: { web: nodes } });

test('the pods start where the experiment had them, as new and with their ages', async () => {
  const objects = [deployment('web', { replicas: 2 }), barePod('once', { pod: { restartPolicy: 'Never' } })];
  const nodes = [node('controlplane'), node('node01'), node('node02')];
  const placement = { web: ['node02', 'node02'], once: ['controlplane'] };
  const scenario = scenarioOf(objects, { nodes, placement, timing: { startupMs: 90_000 } });
  const { cluster, isAsInExperiment, pods } = await start(await plan(scenario, [loseNode('node02')], keyOf(web)));
  expect(isAsInExperiment).toBe(true);
  const running = await pods();
  expect(running.map(({ spec }) => spec.nodeName)).toEqual(['controlplane', 'node02', 'node02']);
  for (const { metadata, status } of running) {
    expect(status?.containerStatuses).toMatchObject([{ ready: true, restartCount: 0 }]);
    expect(now - Date.parse(metadata.creationTimestamp ?? '')).toBeLessThan(120_000);
  }
  await cluster.stop();
});

const volume = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] };
const withVolume = { pod: volume, container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] } };
const inZone = (name: string, zone: string) => node(name, { labels: { 'topology.kubernetes.io/zone': zone } });
const zones = [inZone('node-1', 'a'), inZone('node-2', 'a'), inZone('node-3', 'b')];
const withoutProbe = { container: { readinessProbe: undefined } };
const recreate = { spec: { strategy: { type: 'Recreate' } } };

test.each<[string, Scenario, Disruption[], number]>([
  ['a lost node with the only replica', onNode([deployment('web')], 'node-2'), [loseNode('node-2')], 380],
  ['a Recreate rollout', onNode([deployment('web', recreate)], 'node-1'), [{ type: 'rollout', workload: web }], 20],
  ['a bad rollout', onNode([deployment('web', recreate)], 'node-1'), [{ type: 'badRollout', workload: web }], 40],
  [
    'a lost node with a ReadWriteOnce volume',
    onNode([claim('data'), deployment('web', withVolume)], 'node-1'),
    [loseNode('node-1')],
    800,
  ],
  [
    'a lost zone',
    scenarioOf([deployment('web', { replicas: 2 }), service('web')], {
      nodes: zones,
      placement: { web: ['node-1', 'node-2'] },
    }),
    [{ type: 'loseZone', zone: 'a', nodes: ['node-1', 'node-2'] }],
    380,
  ],
  [
    'an upgrade that waits in vain for a replacement',
    scenarioOf([deployment('web', { pod: { nodeSelector: { 'kubernetes.io/hostname': 'node-2' } } }), service('web')]),
    [{ type: 'upgradeNodes', nodes: ['node-1', 'node-2', 'node-3'] }],
    230,
  ],
  ["a StatefulSet's lost node", onNode([statefulSet('web')], 'node-3'), [loseNode('node-3')], 400],
  [
    'a pair: a node and the control plane',
    onNode([deployment('web')], 'node-1'),
    [loseNode('node-1'), { type: 'loseControlPlane' }],
    720,
  ],
])('%s ends as in the table', async (_, scenario, disruptions, seconds) => {
  const planned = await plan(scenario, disruptions, webService);
  // The first report of the end counts, so an early end fails too.
  const { finishedAt } = await replay(planned, seconds);
  expect(finishedAt).toBeDefined();
  const { soFar } = finishedAt!;
  const { verdict, staysDown, working, downSeconds, deadTrafficSeconds } = planned.cell;
  expect(verdict).toBe('down');
  expect(soFar).toMatchObject({ verdict, staysDown, working });
  // Heartbeats, probes and leader elections are in another phase.
  const tolerance = (predicted: number) =>
    Math.max(2, predicted / 10, disruptions[0]?.type.startsWith('lose') ? 10 : 0);
  if (!staysDown) expect(Math.abs(soFar.downSeconds - downSeconds)).toBeLessThanOrEqual(tolerance(downSeconds));
  expect(Math.abs(soFar.deadTrafficSeconds - deadTrafficSeconds)).toBeLessThanOrEqual(tolerance(deadTrafficSeconds));
});

const tainted = [node('node-1', { taints: [{ key: 'x', effect: 'NoExecute' }] }), node('node-2'), node('node-3')];
const pinned = { nodeName: 'node-1' };
const threeCpus = { resources: { requests: { cpu: '3' } } };
const deletePod: Disruption = { type: 'deletePod', workload: web };
const rollout: Disruption = { type: 'rollout', workload: web };
const drain: Disruption = { type: 'drainNode', node: 'node-1' };
const twoReplicas = scenarioOf([deployment('web', { replicas: 2 }), service('web')]);
const unprobed = scenarioOf([deployment('web', withoutProbe), service('web')], { timing: { startupMs: 0 } });
const evicted = scenarioOf([deployment('web', { pod: pinned }), service('web')], { nodes: tainted });
const tolerations = [{ key: 'x', effect: 'NoExecute' as const, operator: 'Exists' as const, tolerationSeconds: 10 }];
/** While web-2 waits for web-1 to be available, no pod is starting, and the broken one only retries. */
const waitsInOrder = scenarioOf(
  [
    statefulSet('web', { replicas: 3, spec: { minReadySeconds: 40 } }),
    deployment('broken', { container: { image: 'nginx:does-not-exist' } }),
    service('web'),
  ],
  { placement: { web: ['node-2', 'node-1', 'node-1'], broken: ['node-3'] } },
);

test.each<[string, string, Scenario, Disruption[], string, Variant?]>([
  ['reduced', 'a deleted pod', twoReplicas, [deletePod], webService],
  ['reduced', 'a replacement that waits for its turn', waitsInOrder, [drain], webService],
  [
    'stays reduced',
    'a bad rollout',
    scenarioOf([deployment('web', { replicas: 4 })]),
    [{ type: 'badRollout', workload: web }],
    keyOf(web),
  ],
  [
    'down',
    'the worst placement',
    twoReplicas,
    [drain],
    webService,
    { seed: 1, packing: { nodes: ['node-1'], workloads: [keyOf(web)] } },
  ],
  [
    'down',
    'a slow start-up',
    { ...unprobed, workloads: [{ ...unprobed.workloads[0]!, slowStartupMs: 30_000 }] },
    [rollout],
    webService,
    { seed: 1, isSlowStart: true },
  ],
  [
    'down',
    'a deleted pod beside a loop',
    scenarioOf([
      deployment('loop', { pod: pinned, container: { resources: { requests: { cpu: '64' } } } }),
      deployment('web'),
      service('web'),
    ]),
    [deletePod],
    webService,
  ],
  ['stays down', 'an eviction loop', evicted, [], webService],
  [
    'stuck',
    'a rollout without room',
    scenarioOf([deployment('web', { container: threeCpus, spec: { progressDeadlineSeconds: 30 } })], { nodes: 1 }),
    [rollout],
    keyOf(web),
  ],
  ['never settles', 'an eviction loop', evicted, [], keyOf(web)],
  [
    'never settles',
    'a slow eviction loop',
    scenarioOf([deployment('web', { pod: { ...pinned, tolerations } }), service('web')], { nodes: tainted }),
    [],
    webService,
  ],
  [
    'never settles',
    'a rollout that the kubelet rejects',
    scenarioOf([deployment('web', { pod: pinned, container: threeCpus })]),
    [rollout],
    keyOf(web),
  ],
])('the verdict "%s" of %s is measured again', async (text, _, scenario, disruptions, column, variant) => {
  const planned = await plan(scenario, disruptions, column, variant);
  const { finishedAt, pods } = await replay(planned, 400, { untilFinished: true });
  const withoutSeconds = (words: string) => words.replace(/ \d+ s$/, '');
  expect(withoutSeconds(cellText(planned.cell))).toBe(text);
  expect(finishedAt && withoutSeconds(cellText({ ...finishedAt.outcome, causes: [] }))).toBe(text);
  expect(pods.length).toBeLessThan(30);
});

test('a pod without a readiness probe serves before the disruption, and its replacement is seen to begin', async () => {
  const scenario = scenarioOf([deployment('web', withoutProbe), service('web')], { timing: { startupMs: 20_000 } });
  const planned = await plan(scenario, [{ type: 'deletePod', workload: web }], webService);
  const { states, finishedAt, pods } = await replay(planned, 40);
  expect(states[0]).toMatchObject({ working: 1, hasDeadTraffic: false });
  const started = states.find(({ startedPod }) => startedPod)!;
  expect(started).toMatchObject({ startedPod: pods[0]!.metadata.name, working: 1 });
  expect(finishedAt!.seconds - started.seconds).toBeLessThanOrEqual(3);
  expect(Math.abs(finishedAt!.soFar.downSeconds - planned.cell.downSeconds)).toBeLessThanOrEqual(1);
});

test('the pods serve through a loss of the control plane, which then returns', async () => {
  const planned = await plan(onNode([deployment('web')], 'node-1'), [loseNode('node-1')], webService);
  const { live, pods } = await replay({ ...planned, disruptions: [{ type: 'loseControlPlane' }] }, 380);
  expect(live.soFar.verdict).toBe('unaffected');
  expect(pods).toHaveLength(1);
});

test('a budget blocks the drain there too', async () => {
  const scenario = onNode([deployment('web'), budget('web', { minAvailable: 1 })], 'node-1');
  const planned = await plan(scenario, [{ type: 'drainNode', node: 'node-1' }], keyOf(web));
  expect(planned.cell.verdict).toBe('stuck');
  expect(await replay(planned, 60)).toMatchObject({ isDraining: true, live: { working: 1, isFinished: true } });
});

test("a budget that selects a CronJob's pods blocks the drain there too, and its Service has dead traffic", async () => {
  const task = cronJob('report', {
    labels: { app: 'web' },
    pod: { nodeSelector: { 'kubernetes.io/hostname': 'node-3' } },
  });
  const objects = [deployment('web', { replicas: 3, pod: spreadOverNodes('web') }), service('web')];
  const scenario = await scenarioOfFile([...objects, budget('web', { maxUnavailable: 1 }), task]);
  const planned = await plan(scenario, [{ type: 'drainNode', node: 'node-1' }], webService);
  const { isDraining, live, pods } = await replay(planned, 200);
  expect(isDraining).toBe(true);
  expect(pods.filter(({ status }) => status?.phase === 'Succeeded')).toHaveLength(3);
  expect(Math.abs(live.soFar.deadTrafficSeconds - planned.cell.deadTrafficSeconds)).toBeLessThanOrEqual(20);
});

test.each([
  ['covers its own pods', {}, 'stuck', 0],
  ['excludes its own pods', exceptOwnPods, 'down', 1],
])('a webhook that %s has the same effect there', async (_, overrides, verdict, working) => {
  const objects = [deployment('web'), deployment('hook'), service('hook'), webhookConfiguration(overrides)];
  const scenario = await scenarioOfFile(objects, { nodes: 2 });
  const workloads = scenario.workloads.map((workload) => ({ ...workload, placement: ['node-1'] }));
  const planned = await plan({ ...scenario, workloads }, [{ type: 'drainNode', node: 'node-1' }], keyOf(web));
  expect(planned.cell.verdict).toBe(verdict);
  expect((await replay(planned, 40)).live.working).toBe(working);
});

test('a pod that fits on no node is still Pending, without any disruption', async () => {
  const large = { replicas: 4, container: { resources: { requests: { cpu: '3' } } } };
  const planned = await plan(scenarioOf([deployment('web', large)]), [], keyOf(web));
  expect(planned.cell.verdict).toBe('stuck');
  const { live, pods } = await replay(planned, 30);
  expect(live.working).toBe(3);
  expect(pods.filter(({ spec }) => !spec.nodeName)).toHaveLength(1);
});

test('a Service that no request gets through is down there too, until its port and its policy are fixed', async () => {
  const wrongPort = service('web', { ports: [{ port: 80, targetPort: 8080 }] });
  const planned = await plan(scenarioOf([deployment('web'), wrongPort, defaultDeny('Ingress')]), [], webService);
  expect(planned.cell.causes.map(({ type }) => type)).toEqual(['policyDeniesPort', 'closedPort']);
  const { cluster } = await start(planned);
  const { simulation } = cluster;
  const ending = new AbortController();
  let working: number | undefined;
  function report(state: LiveState) {
    working = state.working;
  }
  await simulation.finish(
    new LiveOutcome(cluster, planned, simulation.heartbeats).start(ending.signal, report, () => undefined),
  );
  async function patch(path: string, spec: object) {
    const headers = { 'content-type': 'application/merge-patch+json' };
    await simulation.finish(cluster.fetch(path, { method: 'PATCH', headers, body: JSON.stringify({ spec }) }));
    await simulation.run(2000);
  }
  expect(working).toBe(0);
  await patch('/api/v1/namespaces/default/services/web', { ports: [{ port: 80, targetPort: 80 }] });
  expect(working).toBe(0);
  await patch('/apis/networking.k8s.io/v1/namespaces/default/networkpolicies/deny', { ingress: [{}] });
  expect(working).toBe(1);
  ending.abort();
  await cluster.stop();
});

async function planScaling(type: Disruption['type'], options: Parameters<typeof deployment>[1]) {
  const scenario = await scenarioOfFile([deployment('web', options), autoscaler('web', 2, 4)]);
  const disruptions = scalingDisruptions(scenario).filter((each) => each.type === type);
  return plan(scenario, disruptions, keyOf(web));
}

test.each([
  ['applyAgain', 4, 'reduced'],
  ['scaleToMinimum', 2, 'unaffected'],
] as const)('%s takes the same pods from the peak', async (type, podsLeft, verdict) => {
  const planned = await planScaling(type, { replicas: 2 });
  const { finishedAt, pods } = await replay(planned, 90);
  expect(planned.cell).toMatchObject({ verdict, working: { before: 4, fewest: 2 } });
  expect(finishedAt?.soFar).toMatchObject({ verdict, working: planned.cell.working });
  expect(finishedAt?.soFar.staysReduced).toBe(planned.cell.staysReduced);
  expect(pods).toHaveLength(podsLeft);
});

test('scaling to the maximum leaves a pod Pending there too', async () => {
  const planned = await planScaling('scaleToMaximum', { container: { ports: [{ containerPort: 80, hostPort: 80 }] } });
  const { finishedAt, pods } = await replay(planned, 90);
  expect(planned.cell.verdict).toBe('stuck');
  expect(finishedAt).toMatchObject({ working: 3, outcome: { verdict: 'stuck' } });
  expect(pods.filter(({ spec }) => !spec.nodeName)).toHaveLength(1);
});

test('a new version takes a Service that selects it down there too, until a new pod is ready', async () => {
  const scenario = await scenarioOfFile(versioned({ 'app.kubernetes.io/version': '1.0' }));
  const planned = await plan(scenario, rowOfType(scenario, 'release')!, webService);
  const { finishedAt } = await replay(planned, 120, { untilFinished: true });
  expect(planned.cell).toMatchObject({ verdict: 'down', staysDown: false });
  expect(finishedAt).toMatchObject({ working: 2, outcome: { verdict: 'down', staysDown: false } });
  expect(finishedAt?.outcome.downSeconds).toBeCloseTo(planned.cell.downSeconds, -1);
});

test('a webhook that has lost all its pods keeps their replacements out there too', async () => {
  const scenario = await scenarioOfFile([deployment('hook', { replicas: 3 }), service('hook'), webhookConfiguration()]);
  const planned = await plan(scenario, rowOfType(scenario, 'loseAllPods')!, keyOf(named('Deployment', 'hook')));
  const { live, pods } = await replay(planned, 30);
  expect([planned.cell.verdict, live.outcome.verdict]).toEqual(['stuck', 'stuck']);
  expect(pods).toEqual([]);
});

test('a cell that the run does not have is refused', async () => {
  const planning = plan(scenarioOf([deployment('web')]), [], webService);
  await expect(planning).rejects.toThrow('no such result');
});
