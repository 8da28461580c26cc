import { afterEach, describe, expect, it } from 'vitest';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { hollowNodeLabel } from '../../../kubernetes/api/helpers/hollow-node.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import {
  deployments,
  endpointSlices,
  localPathProvisioner,
  namespaces,
  nodes,
  persistentVolumes,
  podDisruptionBudgets,
  pods,
  type Resource,
  resourceQuotas,
  statefulSets,
  storageClasses,
  volumeAttachments,
} from '../../../kubernetes/client/index.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { Scenario } from '../scenario.ts';
import {
  barePod,
  budget,
  claim,
  claimSpec,
  daemonSet,
  deployment,
  node,
  object,
  scenarioOf,
  service,
  statefulSet,
} from '../testing/scenarios.ts';
import { prepareBaseline } from './baseline.ts';
import { clientOf } from './create-objects.ts';
import type { World } from './world.ts';

const opened: World[] = [];
afterEach(() => Promise.all(opened.splice(0).map((world) => world.stop())));

async function open(scenario: Scenario, seed = 1): Promise<World> {
  const world = await (await prepareBaseline(scenario, { seed })).open();
  opened.push(world);
  return world;
}

const podsOf = (world: World, app: string) =>
  world.all(pods).filter(({ metadata }) => metadata.labels?.['app'] === app);
const nodesOf = (world: World, app: string) => podsOf(world, app).map(({ spec }) => spec.nodeName);
const isWorking = (world: World, pod: Pod) => isReady(pod) && world.isServing(pod.metadata.uid!);
const workingCount = (world: World, app: string) => podsOf(world, app).filter((pod) => isWorking(world, pod)).length;
const deletePod = (world: World, pod: Pod) => world.simulation.finish(clientOf(world).delete(pods, pod.metadata));
const requesting = (cpu: string) => ({ resources: { requests: { cpu } } });
const using = (claimName: string) => ({ volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] });

describe('an opened baseline', () => {
  it('is steady: the restore changes no pod, endpoint or attachment', async () => {
    const probe = { tcpSocket: { port: 80 }, periodSeconds: 2 };
    const initContainers = [
      { name: 'migrate', image: 'flyway' },
      { name: 'proxy', image: 'envoy', restartPolicy: 'Always', startupProbe: probe },
    ];
    const objects = [
      claim('data'),
      deployment('web', {
        replicas: 2,
        container: { startupProbe: probe, livenessProbe: probe },
        pod: { initContainers },
      }),
      statefulSet('db', { pod: using('data'), spec: { minReadySeconds: 20 } }),
      daemonSet('agent', { pod: { hostNetwork: true } }),
      barePod('tool', { container: { readinessProbe: undefined } }),
      service('web'),
      budget('web', { minAvailable: 1 }),
    ];
    const baseline = await prepareBaseline(scenarioOf(objects, { timing: { launchMs: 3000 } }), { seed: 1 });
    const world = await baseline.open();
    opened.push(world);
    await world.simulation.run(120_000);

    const stored = new Set(baseline.state.entries.map(({ value }) => value));
    const current = [pods, endpointSlices, volumeAttachments, podDisruptionBudgets, deployments, statefulSets].flatMap(
      (resource) => world.all(resource as Resource),
    );
    expect(current).toHaveLength(13);
    expect(current.filter((each) => !stored.has(JSON.stringify(each)))).toEqual([]);
    expect(world.all(pods).filter((pod) => isWorking(world, pod))).toHaveLength(7);
    expect(world.all(nodes).flatMap(({ status }) => status?.volumesInUse ?? [])).toHaveLength(1);
  });

  it('runs the same way each time, whatever happened in an earlier copy', async () => {
    const baseline = await prepareBaseline(scenarioOf([deployment('web', { replicas: 3 })]), { seed: 2 });
    async function loseNode(): Promise<string[]> {
      const world = await baseline.open();
      const changes: string[] = [];
      world.onChange((change) => changes.push(`${world.simulation.now()} ${JSON.stringify(change)}`));
      world.faults.kill('node-1');
      await world.simulation.run(400_000);
      expect(workingCount(world, 'web')).toBe(3);
      await world.stop();
      return changes;
    }
    expect(await loseNode()).toEqual(await loseNode());
  });

  it("has the scenario's nodes", async () => {
    const allocatable = { cpu: 1.25, memoryBytes: 2 ** 30, pods: 7 };
    const labels = { 'kubernetes.io/arch': 'arm64', 'node-role.kubernetes.io/control-plane': '', disk: 'ssd' };
    const taints = [{ key: 'dedicated', value: 'db', effect: 'NoSchedule' }];
    const scenarioNodes = [node('big', { allocatable, labels, taints }), node('old', { unschedulable: true })];
    const world = await open(scenarioOf([], { nodes: scenarioNodes }));
    expect(world.all(nodes)).toMatchObject([
      {
        metadata: { name: 'big', labels },
        spec: { taints },
        status: { allocatable: { cpu: '1250m', memory: '1Gi', pods: '7' } },
      },
      { metadata: { name: 'old' }, spec: { unschedulable: true } },
    ]);
  });

  it('runs pods that need files or a real node', async () => {
    const affinityTo = (key: string, operator: string, values?: string[]) => ({
      nodeSelectorTerms: [{ matchExpressions: [{ key, operator, values }] }],
    });
    const volume = object('v1', 'PersistentVolume', 'disk', {
      spec: {
        accessModes: ['ReadWriteOnce'],
        capacity: { storage: '1Gi' },
        local: { path: '/mnt/disk' },
        nodeAffinity: { required: affinityTo('kubernetes.io/hostname', 'In', ['node-2']) },
      },
    });
    const pod = {
      volumes: [...using('data').volumes, { name: 'socket', hostPath: { path: '/run/x.sock', type: 'Socket' } }],
      imagePullSecrets: [{ name: 'missing' }],
      securityContext: { runAsNonRoot: true },
      affinity: {
        nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: affinityTo(hollowNodeLabel, 'DoesNotExist') },
      },
    };
    const container = { image: 'registry.example.com/private/app:1' };
    const objects = [volume, claim('data', { storageClassName: '' }), deployment('web', { pod, container })];
    const world = await open(scenarioOf(objects));
    expect(nodesOf(world, 'web')).toEqual(['node-2']);
    expect(workingCount(world, 'web')).toBe(1);
  });

  it('runs a pod that uses a raw block volume', async () => {
    const container = { volumeDevices: [{ name: 'data', devicePath: '/dev/xvda' }] };
    const objects = [claim('data', { volumeMode: 'Block' }), deployment('db', { pod: using('data'), container })];
    const world = await open(scenarioOf(objects));
    expect(workingCount(world, 'db')).toBe(1);
    expect(world.all(volumeAttachments)).toHaveLength(1);
  });

  it('replaces the objects that every cluster has', async () => {
    const objects = [
      object('storage.k8s.io/v1', 'StorageClass', 'standard', { provisioner: localPathProvisioner }),
      object('v1', 'ServiceAccount', 'default'),
    ];
    const world = await open(scenarioOf(objects));
    const standard = world.all(storageClasses).find(({ metadata }) => metadata.name === 'standard');
    expect(standard?.provisioner).toBe(localPathProvisioner);
  });

  it("has a cluster's bare pod that the policies would now refuse", async () => {
    const inTeam = (each: KubeObject) => ({ ...each, metadata: { ...each.metadata, namespace: 'team' } });
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    const objects = [
      object('v1', 'Namespace', 'team', { metadata: { name: 'team', labels } }),
      inTeam(object('v1', 'ResourceQuota', 'none', { spec: { hard: { pods: '0' } } })),
      inTeam(barePod('tool')),
    ];
    const world = await open(scenarioOf(objects, { placement: { tool: ['node-2'] } }));
    expect(nodesOf(world, 'tool')).toEqual(['node-2']);
    expect(world.all(namespaces).find(({ metadata }) => metadata.name === 'team')?.metadata.labels).toMatchObject(
      labels,
    );
    expect(world.all(resourceQuotas)[0]?.status?.used).toEqual({ pods: '1' });
    await expect(prepareBaseline(scenarioOf(objects), { seed: 1 })).rejects.toThrow('cannot create Pod tool');
  });

  it("rejects with the API server's error", async () => {
    const invalid = scenarioOf([deployment('web', { replicas: -1 })]);
    await expect(prepareBaseline(invalid, { seed: 1 })).rejects.toThrow(/Deployment web.*spec.replicas: Invalid value/);
  });
});

describe('placement', () => {
  it("is the learner's with seed 1, even where the scheduler would now refuse it", async () => {
    const topologySpreadConstraints = [
      {
        maxSkew: 1,
        topologyKey: 'kubernetes.io/hostname',
        whenUnsatisfiable: 'DoNotSchedule',
        labelSelector: { matchLabels: { app: 'web' } },
        nodeTaintsPolicy: 'Honor',
      },
    ];
    const scenario = scenarioOf([deployment('web', { replicas: 3, pod: { topologySpreadConstraints } })], {
      nodes: [node('node-1', { unschedulable: true }), node('node-2'), node('node-3')],
      placement: { web: ['node-1', 'node-1', 'node-1'] },
    });
    const world = await open(scenario);
    expect(nodesOf(world, 'web')).toEqual(['node-1', 'node-1', 'node-1']);

    await deletePod(world, podsOf(world, 'web')[0]!);
    await world.simulation.run(10_000);
    expect(nodesOf(world, 'web').filter((name) => name !== 'node-1')).toHaveLength(1);
    expect(nodesOf(await open(scenario, 2), 'web')).not.toContain('node-1');
  });

  it('provisions WaitForFirstConsumer volumes on the node of each ordinal', async () => {
    const storageClass = object('storage.k8s.io/v1', 'StorageClass', 'local', {
      provisioner: localPathProvisioner,
      volumeBindingMode: 'WaitForFirstConsumer',
    });
    const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claimSpec({ storageClassName: 'local' }) }];
    const placement = { db: ['node-3', 'node-1', 'node-3'] };
    const objects = [storageClass, statefulSet('db', { replicas: 3, spec: { volumeClaimTemplates } })];
    const world = await open(scenarioOf(objects, { placement }));
    expect(nodesOf(world, 'db')).toEqual(placement.db);
    expect(workingCount(world, 'db')).toBe(3);
    const volumeOfSecond = world.all(persistentVolumes).find(({ spec }) => spec.claimRef?.name === 'data-db-1');
    expect(JSON.stringify(volumeOfSecond?.spec.nodeAffinity)).toContain('node-1');
  });

  it('leaves pending the pod that was pending', async () => {
    const objects = ['late', 'early'].map((name) => deployment(name, { container: requesting('3') }));
    const world = await open(scenarioOf(objects, { nodes: 1, placement: { late: [], early: ['node-1'] } }));
    expect([nodesOf(world, 'early'), nodesOf(world, 'late')]).toEqual([['node-1'], [undefined]]);
  });

  it('varies with the seed', async () => {
    const names = ['a', 'b', 'c', 'd'];
    const scenario = scenarioOf(names.map((name) => deployment(name)));
    const placements = new Set<string>();
    for (const seed of [1, 2, 3, 4]) {
      const world = await open(scenario, seed);
      placements.add(names.map((name) => nodesOf(world, name)).join());
    }
    expect(placements.size).toBeGreaterThanOrEqual(3);
  });

  /** The sorted nodes of each workload, for seeds 1 to 3. */
  async function placementsOf(scenario: Scenario): Promise<Record<string, string[]>> {
    const worlds = [await open(scenario, 1), await open(scenario, 2), await open(scenario, 3)];
    const bySeed = (app: string) => worlds.map((world) => nodesOf(world, app).sort().join());
    return Object.fromEntries(scenario.workloads.map(({ name }) => [name, bySeed(name)]));
  }

  it('tries each node in turn, whatever the light load of other pods, and keeps replicas apart', async () => {
    const loaded = (name: string) => node(name, { allocatable: { cpu: 1, memoryBytes: 2 ** 30, pods: 100 } });
    const scenario = scenarioOf([deployment('web'), deployment('db'), deployment('api', { replicas: 2 })], {
      nodes: [loaded('node-1'), node('node-2'), loaded('node-3')],
      placement: { web: ['node-2'], db: ['node-2'], api: ['node-1', 'node-2'] },
    });
    expect(await placementsOf(scenario)).toEqual({
      web: ['node-2', 'node-3', 'node-1'],
      db: ['node-2', 'node-3', 'node-1'],
      api: ['node-1,node-2', 'node-2,node-3', 'node-1,node-3'],
    });
  });

  it('takes turns only among the nodes that a pod may use, and prefers', async () => {
    const preference = { matchExpressions: [{ key: 'disk', operator: 'Exists' }] };
    const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference }] };
    const scenario = scenarioOf([deployment('web'), deployment('db', { pod: { affinity: { nodeAffinity } } })], {
      nodes: [node('node-1', { unschedulable: true }), node('node-2'), node('node-3', { labels: { disk: 'ssd' } })],
    });
    expect(await placementsOf(scenario)).toEqual({
      web: ['node-2', 'node-3', 'node-2'],
      db: ['node-3', 'node-3', 'node-3'],
    });
  });

  it('does not fill a node while the scheduler would choose an empty one', async () => {
    const objects = ['web', 'db'].map((name) => deployment(name, { container: requesting('2') }));
    const { web, db } = await placementsOf(scenarioOf(objects, { placement: { web: ['node-1'], db: ['node-1'] } }));
    expect(web?.map((name, index) => name === db?.[index])).toEqual([true, false, false]);
  });

  it('keeps replicas apart that only their own load separates', async () => {
    // A constraint of its own turns off the scheduler's default spreading.
    const constraint = {
      topologyKey: 'kubernetes.io/hostname',
      maxSkew: 2,
      whenUnsatisfiable: 'DoNotSchedule',
    } as const;
    const pod = { topologySpreadConstraints: [{ ...constraint, labelSelector: { matchLabels: { app: 'web' } } }] };
    const world = await open(scenarioOf([deployment('web', { replicas: 2, pod, container: requesting('1') })]));
    expect(new Set(nodesOf(world, 'web')).size).toBe(2);
  });

  it('leaves no pod without room that the scheduler would have found', async () => {
    const small = (name: string) => deployment(name, { container: requesting('1') });
    const large = deployment('large', { replicas: 3, container: requesting('2500m') });
    const world = await open(scenarioOf([small('a'), deployment('b'), deployment('c'), small('d'), large]));
    expect(nodesOf(world, 'large').sort()).toEqual(['node-1', 'node-2', 'node-3']);
  });

  it("follows the scheduler's configuration", async () => {
    const config = {
      apiVersion: 'kubescheduler.config.k8s.io/v1',
      kind: 'KubeSchedulerConfiguration',
      profiles: [
        {
          plugins: { score: { disabled: [{ name: '*' }], enabled: [{ name: 'NodeResourcesFit', weight: 1 }] } },
          pluginConfig: [{ name: 'NodeResourcesFit', args: { scoringStrategy: { type: 'MostAllocated' } } }],
        },
      ],
    };
    const configMap = object('v1', 'ConfigMap', 'kube-scheduler', {
      metadata: { name: 'kube-scheduler', namespace: 'kube-system' },
      data: { 'config.yaml': JSON.stringify(config) },
    });
    const world = await open(scenarioOf([configMap, deployment('web', { replicas: 3, container: requesting('1') })]));
    expect(new Set(nodesOf(world, 'web')).size).toBe(1);
    await deletePod(world, podsOf(world, 'web')[0]!);
    await world.simulation.run(10_000);
    expect(new Set(nodesOf(world, 'web')).size).toBe(1);
    expect(workingCount(world, 'web')).toBe(3);
  });

  it("tells apart the learner's hollow nodes from the others", async () => {
    const avoiding = (operator: string, values?: string[]) => {
      const nodeSelectorTerms = [{ matchExpressions: [{ key: hollowNodeLabel, operator, values }] }];
      return { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } };
    };
    const objects = [
      daemonSet('absent', { pod: avoiding('DoesNotExist') }),
      daemonSet('not-in', { pod: avoiding('NotIn', ['true']) }),
      daemonSet('selected', { pod: { nodeSelector: { [hollowNodeLabel]: 'true' } } }),
    ];
    const scenarioNodes = [node('linux'), node('hollow', { labels: { [hollowNodeLabel]: 'true' } })];
    const world = await open(scenarioOf(objects, { nodes: scenarioNodes }));
    const placed = ['absent', 'not-in', 'selected'].map((app) => nodesOf(world, app));
    expect(placed).toEqual([['linux'], ['linux'], ['hollow']]);
  });

  it('gives the room to the higher priority, with any seed', async () => {
    const objects = [
      object('scheduling.k8s.io/v1', 'PriorityClass', 'high', { value: 1000, preemptionPolicy: 'Never' }),
      deployment('batch', { container: requesting('3') }),
      deployment('web', { container: requesting('3'), pod: { priorityClassName: 'high' } }),
    ];
    for (const seed of [1, 2]) {
      const world = await open(scenarioOf(objects, { nodes: 1 }), seed);
      expect([workingCount(world, 'web'), workingCount(world, 'batch')]).toEqual([1, 0]);
    }
  });
});

describe('an application that never becomes healthy', () => {
  it('has the reason why a pod fits on no node', async () => {
    const world = await open(scenarioOf([deployment('web'), deployment('huge', { container: requesting('64') })]));
    const cycleOf = (app: string) => world.failedScheduling(podsOf(world, app)[0]!.metadata.uid!);
    expect(cycleOf('huge')?.rejected.map(({ reasons }) => reasons)).toEqual(Array(3).fill(['Insufficient cpu']));
    expect(cycleOf('web')).toBeUndefined();
  });

  it('comes back when a liveness probe keeps killing a slow container', async () => {
    const livenessProbe = { tcpSocket: { port: 80 }, periodSeconds: 1 };
    const world = await open(
      scenarioOf([deployment('web', { container: { livenessProbe } })], { timing: { startupMs: 30_000 } }),
    );
    expect(workingCount(world, 'web')).toBe(0);
    expect(podsOf(world, 'web')[0]?.status?.containerStatuses?.[0]?.restartCount).toBeGreaterThan(1);
  });

  it.each([
    { startupMs: 20_500, preStopSeconds: 0, hasReadinessProbe: true },
    { startupMs: 30_000, preStopSeconds: 0, hasReadinessProbe: true },
    { startupMs: 22_000, preStopSeconds: 15, hasReadinessProbe: true },
    { startupMs: 22_000, preStopSeconds: 15, hasReadinessProbe: false },
  ])('keeps a container failing that its liveness probe kills after 20 s: %o', async (options) => {
    const { startupMs, preStopSeconds, hasReadinessProbe } = options;
    const container = {
      livenessProbe: { tcpSocket: { port: 80 } },
      lifecycle: { preStop: { exec: { command: ['sleep', `${preStopSeconds}`] } } },
      ...(!hasReadinessProbe && { readinessProbe: undefined }),
    };
    const world = await open(scenarioOf([deployment('web', { container })], { timing: { startupMs } }));
    const restarts = () => podsOf(world, 'web')[0]!.status!.containerStatuses![0]!.restartCount;
    const before = restarts();
    expect(workingCount(world, 'web')).toBe(0);
    await world.simulation.run(120_000);
    expect(restarts()).toBeGreaterThan(before + 1);
  });

  it('creates few pods when the kubelet rejects each one', async () => {
    const world = await open(
      scenarioOf([deployment('web', { container: requesting('64'), pod: { nodeName: 'node-1' } })]),
    );
    await world.simulation.run(60_000);
    expect(podsOf(world, 'web')[0]?.status?.reason).toBe('OutOfcpu');
    expect(podsOf(world, 'web').length).toBeLessThan(6);
  });
});

describe('faults', () => {
  it("notices a lost node after upstream's grace period, though its pods stop serving at once", async () => {
    const world = await open(scenarioOf([daemonSet('agent')]));
    const { simulation } = world;
    const lost = podsOf(world, 'agent').find(({ spec }) => spec.nodeName === 'node-2')!;
    const changes: unknown[] = [];
    world.onChange((change) => changes.push(change));
    const lostAt = simulation.now();
    world.faults.kill('node-2');
    expect(changes).toEqual([{ type: 'serving', podUid: lost.metadata.uid }]);
    expect(world.isServing(lost.metadata.uid!)).toBe(false);

    await simulation.runUntil(() => !podsOf(world, 'agent').every(isReady), 120_000);
    expect(simulation.now() - lostAt).toBeGreaterThan(44_000);
    expect(simulation.now() - lostAt).toBeLessThan(51_000);

    world.faults.start('node-2');
    await simulation.run(30_000);
    expect(workingCount(world, 'agent')).toBe(3);
  });

  it.each([
    ['the control plane', (role: string) => role !== 'node'],
    ['etcd', (role: string) => role === 'etcd'],
  ])('keeps serving without %s, which returns with its data', async (_, isLost) => {
    const world = await open(scenarioOf([deployment('web', { replicas: 2 })]));
    const before = podsOf(world, 'web');
    const lost = world.processes().filter(({ role }) => isLost(role));
    for (const { name } of lost) world.faults.kill(name);
    await expect(deletePod(world, before[0]!)).rejects.toThrow();
    await world.simulation.run(300_000);
    expect(workingCount(world, 'web')).toBe(2);

    for (const { name } of lost) world.faults.start(name);
    // A watch backs off for up to 60 s before it reconnects, and again before it lists.
    await world.simulation.run(130_000);
    expect(podsOf(world, 'web')).toEqual(before);
    await deletePod(world, before[0]!);
    await world.simulation.run(10_000);
    expect(workingCount(world, 'web')).toBe(2);
  });

  it("gives a StatefulSet's new pod a new ephemeral volume, whose claim has the old one's name", async () => {
    const volumes = [{ name: 'scratch', ephemeral: { volumeClaimTemplate: { spec: claimSpec() } } }];
    const world = await open(scenarioOf([statefulSet('db', { pod: { volumes } })], { placement: { db: ['node-2'] } }));
    const volumeNames = () => world.all(persistentVolumes).map(({ metadata }) => metadata.name);
    const before = volumeNames();
    expect(nodesOf(world, 'db')).toEqual(['node-2']);
    await deletePod(world, podsOf(world, 'db')[0]!);
    await world.simulation.run(30_000);
    expect(workingCount(world, 'db')).toBe(1);
    expect(volumeNames()).toHaveLength(1);
    expect(volumeNames()).not.toEqual(before);
  });

  it("moves a lost node's volume six minutes after its pod is gone", async () => {
    const world = await open(scenarioOf([claim('data'), deployment('db', { pod: using('data') })]));
    const { simulation } = world;
    const lost = podsOf(world, 'db')[0]!;
    world.faults.kill(lost.spec.nodeName!);
    await simulation.run(60_000);
    await simulation.finish(clientOf(world).delete(pods, lost.metadata, { gracePeriodSeconds: 0 }));
    const deletedAt = simulation.now();
    await simulation.runUntil(() => workingCount(world, 'db') === 1, 600_000);
    expect((simulation.now() - deletedAt) / 60_000).toBeCloseTo(6, 0);
  });
});
