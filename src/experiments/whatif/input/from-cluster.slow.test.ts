import { beforeAll, expect, test } from 'vitest';
import { runNested } from '../../../base/env/simulated/nested.ts';
import { singleControlPlane, useSimulatedCluster } from '../../../cluster/testing/simulated-cluster.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { timingAnnotations } from '../../../kubernetes/api/helpers/simulated-timing.ts';
import { collectionPath } from '../../../kubernetes/api/paths.ts';
import { findKind } from '../../../kubernetes/api/resources.ts';
import { type KubeObject, put } from '../../../tools/kubectl/object.ts';
import { lastApplied } from '../../../tools/kubectl/resource/helper.ts';
import { createSimulator } from '../experiment/create-simulator.ts';
import type { Scenario } from '../scenario.ts';
import { validatingPolicy } from '../testing/admission.ts';
import { notModelledOf, scenarioOfFile } from '../testing/files.ts';
import { defaultDeny, ingress } from '../testing/network.ts';
import { reportOf } from '../testing/reports.ts';
import {
  autoscaler,
  budget,
  claim,
  claimSpec,
  cronJob,
  deployment,
  job,
  object,
  service,
  statefulSet,
} from '../testing/scenarios.ts';
import { summaryText } from '../text/summary-text.ts';
import { type ClusterOptions, scenarioFromCluster } from './from-cluster.ts';
import { conditionTime, observeTiming } from './observed-timing.ts';
import { readyAt } from './probes.ts';

const racks = [
  { name: 'rack-a', subnet: '172.18.1.0/24', zone: 'zone-a' },
  { name: 'rack-b', subnet: '172.18.2.0/24', zone: 'zone-b' },
];
const workers = ['rack-a', 'rack-a', 'rack-b'].map((rack) => ({ role: 'worker' as const, rack }));
const { cluster, pass, send } = useSimulatedCluster({
  ...singleControlPlane,
  racks,
  nodes: [{ role: 'control-plane' }, ...workers],
});

const copy = (options?: ClusterOptions) => cluster.simulation.finish(scenarioFromCluster(cluster, options));
const workloadOf = ({ workloads }: Scenario, name: string) => workloads.find((each) => each.name === name);
const podsOf = async (app: string): Promise<Pod[]> =>
  (await send('GET', `/api/v1/pods?labelSelector=app=${app}`)).items;

async function create(namespace: string, ...objects: KubeObject[]): Promise<void> {
  await send('POST', '/api/v1/namespaces', object('v1', 'Namespace', namespace));
  for (const each of objects) {
    const resource = findKind(each.apiVersion, each.kind)!;
    const metadata = { ...each.metadata, namespace: resource.namespaced ? namespace : undefined };
    await send('POST', collectionPath(resource, namespace), { ...each, metadata });
  }
}

beforeAll(async () => {
  const readinessProbe = { httpGet: { path: '/', port: 80 }, initialDelaySeconds: 2, periodSeconds: 5 };
  const slow = deployment('slow', { container: { readinessProbe } });
  const timing = { [timingAnnotations.launchMs]: '3s', [timingAnnotations.startupMs]: '13s' };
  put(slow, ['spec', 'template', 'metadata', 'annotations'], timing);
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claimSpec() }];
  await create(
    'shop',
    object('v1', 'Secret', 'login', { stringData: { password: 'hunter2' } }),
    deployment('web', { replicas: 2, container: { envFrom: [{ secretRef: { name: 'login' } }] } }),
    service('web'),
    slow,
    statefulSet('db', { replicas: 2, spec: { volumeClaimTemplates } }),
    object('storage.k8s.io/v1', 'StorageClass', 'local', {
      provisioner: 'rancher.io/local-path',
      volumeBindingMode: 'WaitForFirstConsumer',
    }),
    claim('files', { storageClassName: 'local' }),
    deployment('files', { pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'files' } }] } }),
  );
  await create(
    'broken',
    deployment('crashing', { container: { image: 'busybox', command: ['false'] } }),
    service('crashing'),
    deployment('unconfigured', { container: { envFrom: [{ configMapRef: { name: 'absent' } }] } }),
    deployment('large', { container: { resources: { requests: { cpu: '99' } } } }),
    deployment('pinned', { pod: { nodeName: 'node-3' }, container: { resources: { requests: { cpu: '1500m' } } } }),
  );
  await pass(90);
}, 120_000);

test('only reads the cluster, and copies no value of a Secret', async () => {
  const methods = new Set<string | undefined>();
  const fetch: typeof cluster.fetch = (path, init) => {
    methods.add(init?.method);
    return cluster.fetch(path, init);
  };
  const text = JSON.stringify(await cluster.simulation.finish(scenarioFromCluster({ fetch })));
  expect(methods).toEqual(new Set(['GET']));
  expect(text).toContain('password');
  expect(text).not.toMatch(new RegExp(`hunter2|${btoa('hunter2')}|resourceVersion`));
});

test('gives each request its own signal, which follows the given one', async () => {
  const interrupt = new AbortController();
  const signals: (AbortSignal | null | undefined)[] = [];
  const fetch: typeof cluster.fetch = (path, init) => {
    signals.push(init?.signal);
    return cluster.fetch(path, init);
  };
  await cluster.simulation.finish(scenarioFromCluster({ fetch }, { signal: interrupt.signal }));
  expect(new Set(signals).size).toBe(signals.length);
  interrupt.abort();
  expect(new Set(signals.map((signal) => signal?.aborted))).toEqual(new Set([true]));
});

test('says that images do not decide between Linux and Docker nodes', async () => {
  async function assumptionsWith(...runtimes: string[]): Promise<string[]> {
    const { items } = await cluster.simulation.finish(cluster.fetch('/api/v1/nodes').then((each) => each.json()));
    for (const [index, runtime] of runtimes.entries()) items[index].status.nodeInfo.containerRuntimeVersion = runtime;
    const fetch: typeof cluster.fetch = async (path, init) =>
      path === '/api/v1/nodes' ? Response.json({ items }) : cluster.fetch(path, init);
    return (await cluster.simulation.finish(scenarioFromCluster({ fetch }))).assumptions.map(({ type }) => type);
  }
  expect(await assumptionsWith('crun://1', 'docker://1')).toContain('mixedRuntimes');
  expect(await assumptionsWith('docker://1', 'docker://1')).not.toContain('mixedRuntimes');
});

test('lists pods that fail for a reason that the model cannot see, but not those that fit on no node', async () => {
  const scenario = await copy({ namespace: 'broken' });
  expect(notModelledOf(scenario)).toEqual([
    'Deployment/crashing notReady!',
    'Deployment/unconfigured missingDependency!',
    'Service/crashing selectsUnmodelledPods!',
  ]);
  expect(scenario.workloads.map(({ name }) => name)).toEqual(['large', 'pinned']);
  await expect(copy({ namespace: 'absent' })).rejects.toThrow('namespaces "absent" not found');
});

test('a node keeps its rack, and loses the requests of the pods that are not copied', async () => {
  const cpuOf = ({ nodes }: Scenario) => nodes[2]?.allocatable.cpu ?? Number.NaN;
  const shop = await copy({ namespace: 'shop' });
  expect(shop.nodes.map(({ rack }) => rack)).toEqual(['rack-a', 'rack-a', 'rack-b']);
  expect(cpuOf(await copy()) - cpuOf(shop)).toBeCloseTo(1.5);
});

test("the predicted probes agree with the kubelet's", async () => {
  const [pod] = await podsOf('slow');
  const { launchMs = 0, startupMs = 0 } = observeTiming([pod!], new Map());
  const realMs = conditionTime(pod!, 'Ready') - conditionTime(pod!, 'PodScheduled');
  expect(startupMs).toBe(16_500);
  expect(Math.abs(launchMs + readyAt(pod!.spec, startupMs) - realMs)).toBeLessThanOrEqual(1000);
});

test('annotations win over observation, and flags over both', async () => {
  const scenario = await copy();
  expect(workloadOf(scenario, 'slow')?.timing).toEqual({ launchMs: 3000, startupMs: 13_000, shutdownMs: 0 });
  expect(workloadOf(scenario, 'web')?.timingSource).toBe('observed');
  const flagged = workloadOf(await copy({ startupMs: 1000, shutdownMs: 2000 }), 'slow');
  expect(flagged).toMatchObject({
    timingSource: 'flag',
    timing: { launchMs: 3000, startupMs: 1000, shutdownMs: 2000 },
  });
});

test('the copy has the placement and the volumes, so a local volume keeps its node', async () => {
  const scenario = await copy({ namespace: 'shop' });
  expect(workloadOf(scenario, 'db')?.placement).toEqual((await podsOf('db')).map(({ spec }) => spec.nodeName));
  const node = (await podsOf('files'))[0]?.spec.nodeName ?? '';
  const simulator = createSimulator();
  await simulator.load(scenario);
  for (const seed of [1, 2]) {
    const before = await runNested(() => simulator.experiment({ seed }, []));
    expect(Object.values(before).filter(({ verdict }) => verdict !== 'unaffected')).toEqual([]);
    const drained = await runNested(() => simulator.experiment({ seed }, [{ type: 'drainNode', node }]));
    expect(drained['Deployment/shop/files']?.verdict).toBe('stuck');
  }
});

test('pods that are still starting are modelled only if the same containers have been ready', async () => {
  const readinessProbe = { httpGet: { path: '/', port: 80 }, initialDelaySeconds: 10 };
  await create('new', deployment('api', { container: { readinessProbe } }), budget('api', { maxUnavailable: 1 }));
  async function copyAfterPatch(template: object): Promise<Scenario> {
    await pass(30);
    const type = 'application/strategic-merge-patch+json';
    await send('PATCH', '/apis/apps/v1/namespaces/new/deployments/api', { spec: { template } }, type);
    await pass(1);
    return copy({ namespace: 'new' });
  }
  const starting = ['Deployment/api stillStarting!', 'PodDisruptionBudget/api selectsUnmodelledPods'];

  await pass(1);
  const created = await copy({ namespace: 'new' });
  expect(notModelledOf(created)).toEqual(starting);
  const report = reportOf([], [], { result: 'inconclusive', notModelled: created.notModelled });
  expect(summaryText(report)).toContain('Deployment new/api is still starting: wait and run again.');

  const restarted = await copyAfterPatch({ metadata: { annotations: { 'kubectl.kubernetes.io/restartedAt': 'now' } } });
  expect(notModelledOf(restarted)).toEqual([]);
  expect(restarted.assumptions).toMatchObject([{ type: 'rolloutComplete' }]);
  expect(workloadOf(restarted, 'api')?.timingSource).toBe('observed');

  const edited = await copyAfterPatch({
    spec: { containers: [{ name: 'app', env: [{ name: 'MODE', value: 'new' }] }] },
  });
  expect(notModelledOf(edited)).toEqual(starting);
});

test('a rollout that is stuck on a bad image is not taken to complete', async () => {
  const spec = { template: { spec: { containers: [{ name: 'app', image: 'busybox', command: ['false'] }] } } };
  await send('PATCH', '/apis/apps/v1/namespaces/shop/deployments/web', { spec }, 'application/merge-patch+json');
  await pass(20);
  expect(notModelledOf(await copy({ namespace: 'shop' }))).toContain('Deployment/web notReady!');
});

test('lists a workload whose pod was given a finalizer', async () => {
  const metadata = { finalizers: ['example.com/hold'] };
  await send('PATCH', '/api/v1/namespaces/shop/pods/db-1', { metadata }, 'application/merge-patch+json');
  expect(notModelledOf(await copy({ namespace: 'shop' }))).toContain('StatefulSet/db finalizer!');
});

test('takes Jobs as they are, and finds what else can decide the outcome', async () => {
  const labels = { app: 'ledger' };
  const slice = object('discovery.k8s.io/v1', 'EndpointSlice', 'extra', { addressType: 'IPv4', endpoints: [] });
  slice.metadata.labels = { 'kubernetes.io/service-name': 'ledger' };
  const container = { command: ['true'] };
  const tasks = [
    cronJob('report', { labels, container }),
    job('migrate', { labels, container }),
    job('seed', { container }),
  ];
  await create(
    'batch',
    deployment('ledger'),
    service('ledger'),
    budget('ledger', { maxUnavailable: 1 }),
    slice,
    ...tasks,
  );
  await pass(70);
  const scenario = await copy({ namespace: 'batch' });
  expect(notModelledOf(scenario)).toEqual(['EndpointSlice/extra addsEndpoints!', 'Job/seed runsToCompletion']);
  expect(scenario.tasks).toMatchObject([
    { object: { metadata: { name: 'report' } }, isRunning: true, finishedRuns: 3 },
    { object: { metadata: { name: 'migrate' } }, isRunning: false, finishedRuns: 1 },
  ]);

  const simulator = createSimulator();
  await simulator.load(scenario);
  const node = scenario.workloads[0]!.placement![0]!;
  const outcomes = await simulator.experiment({ seed: 1 }, [{ type: 'drainNode', node }]);
  expect(outcomes['Deployment/batch/ledger']).toMatchObject({
    verdict: 'stuck',
    causes: [{ type: 'budgetSelectsTask' }],
  });
  await send('DELETE', '/api/v1/namespaces/batch');
  await pass(60);
});

test('a policy in another namespace counts only if it applies to the chosen one', async () => {
  const group = 'security.example.com';
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const spec = { group, scope: 'Namespaced', names: { kind: 'Guard', plural: 'guards' }, versions };
  const definition = object('apiextensions.k8s.io/v1', 'CustomResourceDefinition', `guards.${group}`, { spec });
  await create('meshed', deployment('api'), definition);
  await create('mesh-system');
  await pass(20);
  for (const namespace of ['mesh-system', 'shop']) {
    const guard = { apiVersion: `${group}/v1`, kind: 'Guard', metadata: { name: `of-${namespace}` }, spec: {} };
    await send('POST', `/apis/${group}/v1/namespaces/${namespace}/guards`, guard);
  }
  expect(notModelledOf(await copy({ namespace: 'meshed' }))).toEqual(['Guard/of-mesh-system broadPolicy!']);
  await send('DELETE', `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/guards.${group}`);
  await pass(10);
});

test('copies cordons and taints, and leaves out a node that is down', async () => {
  const taints = [{ key: 'dedicated', value: 'db', effect: 'NoSchedule' }];
  await send('PATCH', '/api/v1/nodes/node-1', { spec: { unschedulable: true, taints } });
  cluster.faults.kill('node-3');
  await pass(70);
  const scenario = await copy({ namespace: 'broken' });
  expect(scenario.nodes).toMatchObject([
    { name: 'node-1', unschedulable: true, taints },
    { name: 'node-2', taints: [] },
  ]);
  expect(scenario.assumptions).toContainEqual({ object: { kind: 'Node', name: 'node-3' }, type: 'nodeDown' });
});

test("the cluster's NetworkPolicies and Ingresses are judged, and a ready pod shows that its probe passes", async () => {
  const web = deployment('web', { container: { ports: [{ containerPort: 8080 }] } });
  const ports = [{ port: 80, targetPort: 8080 }];
  await create('edge', web, service('web', { ports }), defaultDeny('Ingress'), ingress('web', 81), ingress('shop', 80));
  await pass(30);
  const scenario = await copy({ namespace: 'edge' });
  expect(notModelledOf(scenario)).toEqual(['Ingress/to-shop missingBackend!']);
  const simulator = createSimulator();
  const outcomes = await runNested(async () => {
    await simulator.load(scenario);
    return simulator.experiment({ seed: 1 }, []);
  });
  expect(outcomes['Service/edge/web']?.causes.map(({ type }) => type)).toEqual(['routePort', 'policyDeniesPort']);
});

test('a policy that came later lets the pods run, but refuses their replacements', async () => {
  await create('guarded', deployment('old', { replicas: 2 }));
  await pass(5);
  const matchResources = { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'guarded' } } };
  for (const each of [...validatingPolicy('false', { binding: { matchResources } }), deployment('new')]) {
    const metadata = { name: each.metadata.name };
    await send('POST', collectionPath(findKind(each.apiVersion, each.kind)!, 'guarded'), { ...each, metadata });
    await pass(1);
  }
  const scenario = await copy({ namespace: 'guarded' });
  const simulator = createSimulator();
  await simulator.load(scenario);
  const deletion = { type: 'deletePod', workload: workloadOf(scenario, 'old')! } as const;
  const stuck = { verdict: 'stuck', causes: [{ type: 'admissionDenied' }] };
  expect(await simulator.experiment({ seed: 1 }, [])).toMatchObject({
    'Deployment/guarded/old': { verdict: 'unaffected' },
    'Deployment/guarded/new': stuck,
  });
  expect(await simulator.experiment({ seed: 1 }, [deletion])).toMatchObject({ 'Deployment/guarded/old': stuck });
});

test('the last applied manifest comes from the live object, also for files', async () => {
  const applied = deployment('applied', { replicas: 2 });
  put(applied, ['metadata', 'annotations', lastApplied], JSON.stringify(applied));
  await create('scaled', applied, autoscaler('applied', 2, 5), deployment('created'), autoscaler('created', 1, 5));
  await pass(20);
  const scenario = await copy({ namespace: 'scaled' });
  expect(workloadOf(scenario, 'applied')?.autoscaling?.applied).toEqual({ replicas: 2, lastReplicas: 2 });
  expect(workloadOf(scenario, 'created')?.autoscaling).toMatchObject({ peak: 5 });
  expect(workloadOf(scenario, 'created')?.autoscaling?.applied).toBeUndefined();

  const edited = [deployment('applied', { spec: { replicas: undefined } }), autoscaler('applied', 2, 5)];
  for (const { metadata } of edited) metadata.namespace = 'scaled';
  const fromFile = await cluster.simulation.finish(scenarioOfFile(edited, { cluster }));
  expect(workloadOf(fromFile, 'applied')?.autoscaling?.applied).toEqual({ lastReplicas: 2 });
});
