// Applications with one weakness each, and the causes that an experiment must find.

import type { PodSpec } from '../../../kubernetes/api/generated/types.ts';
import { disksPerNode } from '../../../kubernetes/client/index.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { Cause } from '../causes/cause.ts';
import type { Disruption } from '../report.ts';
import { validatingPolicy } from './admission.ts';
import {
  barePod,
  budget,
  claim,
  claimSpec,
  daemonSet,
  deployment,
  node,
  object,
  type ScenarioOptions,
  service,
  statefulSet,
  type WorkloadOptions,
} from './scenarios.ts';

export interface CauseCase {
  title: string;
  objects: KubeObject[];
  options?: ScenarioOptions;
  disruptions: Disruption[];
  /** Such as Service/web. */
  column: string;
  /** All of them, in order. */
  causes: (Pick<Cause, 'type'> & Record<string, unknown>)[];
  /** No candidate of its causes improves the cell. */
  hasNoEdit?: boolean;
}

const named = (kind: string, name = 'web') => ({ kind, namespace: 'default', name });
const lose: Disruption[] = [{ type: 'loseNode', node: 'node-1' }];
const drain: Disruption[] = [{ type: 'drainNode', node: 'node-1' }];
const rollout = (kind = 'Deployment'): Disruption[] => [{ type: 'rollout', workload: named(kind) }];
const deletePod = (kind = 'Deployment'): Disruption[] => [{ type: 'deletePod', workload: named(kind) }];

const web = (options: WorkloadOptions = {}, serviceSpec: object = {}) => [
  deployment('web', options),
  service('web', serviceSpec),
];
const on = (...numbers: number[]) => ({ placement: { web: numbers.map((number) => `node-${number}`) } });
const inPod = (path: string) => `spec.template.spec.${path}`;

const hostname = 'kubernetes.io/hostname';
const zone = 'topology.kubernetes.io/zone';
const required = 'requiredDuringSchedulingIgnoredDuringExecution';
const term = (app: string) => ({ topologyKey: hostname, labelSelector: { matchLabels: { app } } });
const spread = (overrides: object = {}): Partial<PodSpec> => ({
  topologySpreadConstraints: [{ ...term('web'), maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', ...overrides }],
});
const honorTaints = { nodeTaintsPolicy: 'Honor' };
const antiAffinity = { affinity: { podAntiAffinity: { [required]: [term('web')] } } };
const mountsData = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] };
const volumeMounts = [{ name: 'data', mountPath: '/data' }];
const withData = (options: WorkloadOptions = {}) => web({ pod: mountsData, container: { volumeMounts }, ...options });
const ownData = (spec: object = {}): WorkloadOptions => ({
  container: { volumeMounts },
  spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec(spec) }] },
});
const cpu = (cores: string) => ({ resources: { requests: { cpu: cores } } });
const rolling = (rollingUpdate: object) => ({ strategy: { rollingUpdate } });
const recreate = { strategy: { type: 'Recreate' } };
const httpGet = { path: '/', port: 80 };
const unreachable = { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute' } as const;

/** Lost pods are replaced at once, which keeps an experiment short. */
const impatient = { tolerations: [{ ...unreachable, tolerationSeconds: 0 }] };
const deadTraffic = { type: 'nodeFailureDetection' } as const;

/** Two replicas on node-1, which the scheduler separates once they have a required constraint. */
function together(title: string, pod: Partial<PodSpec>, cause: CauseCase['causes'][number]): CauseCase {
  return {
    title,
    objects: web({ replicas: 2, pod: { ...impatient, ...pod } }),
    options: on(1, 1),
    disruptions: lose,
    column: 'Service/web',
    causes: [cause, deadTraffic],
  };
}

const zoned = ['a', 'a', 'b'].map((name, i) => node(`node-${i + 1}`, { labels: { [zone]: name } }));

const placementCases: CauseCase[] = [
  {
    title: 'one replica',
    objects: web(),
    disruptions: deletePod(),
    column: 'Service/web',
    causes: [
      { type: 'singleReplica', keepsData: false, object: named('Deployment'), field: 'spec.replicas', value: 1 },
    ],
  },
  {
    title: 'a bare pod',
    objects: [barePod('web')],
    disruptions: deletePod('Pod'),
    column: 'Pod/web',
    causes: [{ type: 'barePod', object: named('Pod') }],
    hasNoEdit: true,
  },
  together('no spreading', {}, { type: 'notSpread', flaw: 'missing', field: inPod('topologySpreadConstraints') }),
  together('preferred spreading', spread({ whenUnsatisfiable: 'ScheduleAnyway' }), {
    type: 'notSpread',
    flaw: 'preferred',
    value: 'ScheduleAnyway',
  }),
  together('a constraint that selects nothing', spread(term('wbe')), {
    type: 'notSpread',
    flaw: 'selectsOtherPods',
    field: inPod('topologySpreadConstraints[0].labelSelector'),
  }),
  together('a large maxSkew', spread({ maxSkew: 2 }), { type: 'notSpread', flaw: 'allowsSkew', value: 2 }),
  together('pod affinity', { affinity: { podAffinity: { [required]: [term('web')] } } }, { type: 'drawnTogether' }),
  together(
    'a nodeSelector for one node',
    { nodeSelector: { [hostname]: 'node-1' } },
    { type: 'confinedToNodes', field: inPod('nodeSelector') },
  ),
  {
    title: 'pod affinity that allows the surviving nodes too',
    objects: web({
      replicas: 2,
      pod: { ...impatient, affinity: { podAffinity: { [required]: [{ ...term('web'), topologyKey: zone }] } } },
    }),
    options: { nodes: zoned, ...on(1, 1) },
    disruptions: lose,
    column: 'Service/web',
    causes: [{ type: 'notSpread', flaw: 'missing' }, deadTraffic],
  },
  together('a constraint that the placement no longer meets', spread(honorTaints), {
    type: 'notSpread',
    flaw: 'appliedEarlier',
  }),
  {
    title: 'replicas that share a volume on a drained node',
    objects: [claim('data'), ...withData({ replicas: 2 })],
    options: { nodes: 2, ...on(1, 1) },
    disruptions: drain,
    column: 'Service/web',
    causes: [{ type: 'noBudget' }, { type: 'sharedVolume', value: ['ReadWriteOnce'] }],
  },
  {
    title: 'two replicas on two lost nodes',
    objects: web({ replicas: 2, pod: { ...impatient, ...spread(honorTaints) } }),
    options: on(1, 2),
    disruptions: [...lose, { type: 'loseNode', node: 'node-2' }],
    column: 'Service/web',
    causes: [{ type: 'tooFewReplicas', value: 2 }, deadTraffic],
  },
  {
    title: 'a DaemonSet with one node',
    objects: [daemonSet('web'), service('web')],
    options: { nodes: 1 },
    disruptions: deletePod('DaemonSet'),
    column: 'Service/web',
    causes: [{ type: 'fewNodes' }],
  },
  {
    title: 'replicas in one zone',
    objects: web({ replicas: 2, pod: { ...impatient, ...antiAffinity } }),
    options: { nodes: zoned, ...on(1, 2) },
    disruptions: [{ type: 'loseZone', zone: 'a', nodes: ['node-1', 'node-2'] }],
    column: 'Service/web',
    causes: [{ type: 'notSpread', domain: 'zone', flaw: 'otherTopology' }, deadTraffic],
  },
];

const rolloutCases: CauseCase[] = [
  {
    title: 'Recreate, with a program that ignores SIGTERM',
    objects: web({ replicas: 2, spec: recreate }),
    options: { timing: { shutdownMs: 60_000 } },
    disruptions: rollout(),
    column: 'Service/web',
    causes: [
      { type: 'recreate', field: 'spec.strategy.type', value: 'Recreate' },
      { type: 'slowTermination', defaultValue: 30 },
    ],
  },
  {
    title: 'maxUnavailable in a bad rollout',
    objects: web({ spec: rolling({ maxUnavailable: 1 }) }),
    disruptions: [{ type: 'badRollout', workload: named('Deployment') }],
    column: 'Service/web',
    causes: [{ type: 'maxUnavailable', field: 'spec.strategy.rollingUpdate.maxUnavailable', value: 1 }],
  },
  {
    title: "a StatefulSet's rollout, which has no maxUnavailable, while a node is lost",
    objects: [statefulSet('web', { replicas: 2, pod: impatient }), service('web')],
    options: on(1, 2),
    disruptions: [...lose, ...rollout('StatefulSet')],
    column: 'Service/web',
    causes: [{ type: 'tooFewReplicas', keepsData: true }, deadTraffic],
    hasNoEdit: true,
  },
  {
    title: 'a surge pod that anti-affinity keeps out',
    objects: web({ replicas: 3, pod: antiAffinity }),
    disruptions: rollout(),
    column: 'Deployment/web',
    causes: [
      { type: 'rolloutDeadlock', defaultValue: '25%' },
      { type: 'unschedulable', rule: 'podAntiAffinity' },
    ],
  },
  {
    title: 'a quota without room for the surge pod',
    objects: [object('v1', 'ResourceQuota', 'team', { spec: { hard: { pods: '1' } } }), ...web()],
    disruptions: rollout(),
    column: 'Deployment/web',
    causes: [
      { type: 'rolloutDeadlock' },
      { type: 'quota', object: named('ResourceQuota', 'team'), field: 'spec.hard.pods', value: '1' },
    ],
  },
];

const slowStart = { timing: { startupMs: 40_000 } };

const probeCases: CauseCase[] = [
  {
    title: 'no readiness probe',
    objects: web({ replicas: 2, container: { readinessProbe: undefined } }),
    options: slowStart,
    disruptions: rollout(),
    column: 'Service/web',
    causes: [{ type: 'noReadinessProbe', field: inPod('containers[0].readinessProbe') }],
  },
  {
    title: 'a liveness probe that fails during start-up',
    objects: web({ container: { livenessProbe: { httpGet } } }),
    options: slowStart,
    disruptions: [],
    column: 'Service/web',
    causes: [{ type: 'livenessKills', field: inPod('containers[0].livenessProbe') }],
  },
  {
    title: 'a long initial delay',
    objects: web({ container: { readinessProbe: { httpGet, initialDelaySeconds: 60 } } }),
    disruptions: deletePod(),
    column: 'Service/web',
    causes: [{ type: 'singleReplica' }, { type: 'lateProbe', value: 60 }],
  },
];

function drained(title: string, budgets: KubeObject[], column: string, causes: CauseCase['causes']): CauseCase {
  const objects = web({ replicas: 2 });
  return { title, objects: [...objects, ...budgets], options: on(1, 1), disruptions: drain, column, causes };
}

/** Two bare pods, of which one is drained. */
function barePodsUnder(limit: object, needsController: boolean): CauseCase {
  const pods = [barePod('web'), { ...barePod('web'), metadata: { ...barePod('web').metadata, name: 'other' } }];
  return {
    title: `bare pods under a budget with ${JSON.stringify(limit)}`,
    objects: [...pods, budget('web', limit)],
    options: { placement: { web: ['node-1'], other: ['node-2'] } },
    disruptions: drain,
    column: 'Pod/web',
    causes: [{ type: 'budgetOnBarePod', needsController }],
    hasNoEdit: true,
  };
}

const budgetCases: CauseCase[] = [
  barePodsUnder({ maxUnavailable: 1 }, true),
  barePodsUnder({ minAvailable: 2 }, false),
  drained('no budget', [], 'Service/web', [{ type: 'noBudget' }, { type: 'notSpread' }]),
  drained(
    'a budget that selects nothing',
    [budget('web', { minAvailable: 1, selector: { matchLabels: { app: 'wbe' } } })],
    'Service/web',
    [{ type: 'budgetSelectsNothing', object: named('PodDisruptionBudget') }, { type: 'notSpread' }],
  ),
  drained('a budget that allows too much', [budget('web', { maxUnavailable: '51%' })], 'Service/web', [
    { type: 'budgetTooLoose', field: 'spec.maxUnavailable', value: '51%' },
    { type: 'notSpread' },
  ]),
  drained('a budget that allows nothing', [budget('web', { minAvailable: 2 })], 'Deployment/web', [
    { type: 'budgetBlocks', field: 'spec.minAvailable', value: 2 },
  ]),
  drained(
    'two budgets',
    [budget('web', { minAvailable: 1 }), budget('zone', { minAvailable: 1, selector: {} })],
    'Deployment/web',
    [{ type: 'overlappingBudgets', others: ['zone'] }],
  ),
  {
    title: 'a budget that waits for a pod that fits nowhere',
    objects: [
      ...web({ replicas: 2, container: cpu('2') }),
      deployment('api', { container: cpu('3') }),
      budget('web', { maxUnavailable: 1 }),
    ],
    options: { nodes: 2, placement: { web: ['node-1', 'node-1'], api: ['node-2'] } },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'budgetAwaitsPods' }, { type: 'unschedulable', rule: 'requests' }],
  },
];

const localVolume = object('v1', 'PersistentVolume', 'disk', {
  spec: {
    capacity: { storage: '1Gi' },
    accessModes: ['ReadWriteOnce'],
    local: { path: '/mnt/disk' },
    nodeAffinity: {
      required: { nodeSelectorTerms: [{ matchExpressions: [{ key: hostname, operator: 'In', values: ['node-1'] }] }] },
    },
  },
});
const withControlPlanes = (count: number) => [1, 2, 3].map((n) => node(`node-${n}`, { controlPlane: n <= count }));
const recreatedWithData = { pod: { ...mountsData, ...impatient }, spec: recreate };

/** The drained pod's replacement ends the outage, long before the lost pod is evicted. */
function briefOutage(title: string, workload: KubeObject): CauseCase {
  return {
    title: `an outage that is over before ${title} matters`,
    objects: [workload, service('web')],
    options: on(1, 2),
    disruptions: [...lose, { type: 'drainNode', node: 'node-2' }],
    column: 'Service/web',
    causes: [{ type: 'tooFewReplicas' }, deadTraffic],
  };
}

const apart = (pod: Partial<PodSpec> = {}): WorkloadOptions => ({
  replicas: 2,
  pod: { ...spread(honorTaints), ...pod },
});

const recoveryCases: CauseCase[] = [
  briefOutage('tolerationSeconds', deployment('web', apart())),
  briefOutage('a toleration without a limit', deployment('web', apart({ tolerations: [unreachable] }))),
  briefOutage('a pod that fits nowhere', deployment('web', { replicas: 2, pod: antiAffinity })),
  {
    ...briefOutage('a StatefulSet', statefulSet('web', { ...apart(), spec: { podManagementPolicy: 'Parallel' } })),
    hasNoEdit: true,
  },
  {
    title: 'the default tolerationSeconds',
    objects: web(),
    options: on(1),
    disruptions: lose,
    column: 'Service/web',
    causes: [{ type: 'singleReplica' }, { type: 'evictionDelay', seconds: 300, isDefault: true }, deadTraffic],
  },
  {
    title: 'a toleration of everything',
    objects: web({ replicas: 2, pod: { tolerations: [{ operator: 'Exists' }] } }),
    options: on(1, 2),
    disruptions: lose,
    column: 'Deployment/web',
    causes: [{ type: 'neverEvicted', field: inPod('tolerations[0]') }],
  },
  {
    title: 'a StatefulSet on a lost node',
    objects: [statefulSet('web', { replicas: 2, pod: impatient })],
    options: on(1, 2),
    disruptions: lose,
    column: 'StatefulSet/web',
    causes: [{ type: 'statefulPodOnLostNode' }],
    hasNoEdit: true,
  },
  {
    title: "a StatefulSet's new pod on a node that is lost but still Ready",
    objects: [statefulSet('web', { pod: impatient })],
    options: { nodes: 2, ...on(2) },
    disruptions: [...lose, { type: 'drainNode', node: 'node-2' }],
    column: 'StatefulSet/web',
    causes: [{ type: 'statefulPodOnLostNode' }, { type: 'noNodeLeft' }, { type: 'singleReplica', keepsData: true }],
    hasNoEdit: true,
  },
  {
    title: 'OrderedReady',
    objects: [statefulSet('web', { replicas: 3 })],
    options: { ...on(1, 2, 1), ...slowStart },
    disruptions: drain,
    column: 'StatefulSet/web',
    causes: [{ type: 'orderedReady', value: 'OrderedReady' }],
    hasNoEdit: true,
  },
  {
    title: 'a volume that is attached to a lost node',
    objects: [claim('data'), ...withData(recreatedWithData)],
    options: on(1),
    disruptions: lose,
    column: 'Deployment/web',
    causes: [
      { type: 'volumeOnLostNode', object: named('PersistentVolumeClaim', 'data'), value: ['ReadWriteOnce'] },
      { type: 'singleReplica', hasSingleNodeVolume: true, keepsData: true },
    ],
    hasNoEdit: true,
  },
  {
    title: 'a ReadWriteOncePod volume on a lost node',
    objects: [claim('data', { accessModes: ['ReadWriteOncePod'] }), ...withData(recreatedWithData)],
    options: on(1),
    disruptions: lose,
    column: 'Deployment/web',
    causes: [{ type: 'volumeOnLostNode', isPodGone: false }, { type: 'singleReplica' }],
    hasNoEdit: true,
  },
  {
    title: 'a volume on a lost node whose pod needs no grace period',
    objects: [claim('data'), ...withData({ pod: { ...mountsData, ...impatient, terminationGracePeriodSeconds: 0 } })],
    options: on(1),
    disruptions: lose,
    column: 'Deployment/web',
    causes: [{ type: 'singleReplica' }, { type: 'volumeOnLostNode', isPodGone: true }],
    hasNoEdit: true,
  },
  {
    title: 'a ReadWriteOncePod volume that a drained pod releases',
    objects: [claim('data', { accessModes: ['ReadWriteOncePod'] }), ...withData()],
    options: { ...on(1), timing: { shutdownMs: 20_000 } },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'singleReplica' }, { type: 'slowTermination' }],
    hasNoEdit: true,
  },
  {
    title: 'two replicas with one ReadWriteOncePod volume',
    objects: [claim('data', { accessModes: ['ReadWriteOncePod'] }), ...withData({ replicas: 2 })],
    disruptions: [],
    column: 'Deployment/web',
    causes: [{ type: 'volumeHeldByOtherPod', value: ['ReadWriteOncePod'] }],
    hasNoEdit: true,
  },
  {
    title: "the loss of etcd's quorum",
    objects: web({ replicas: 2, pod: impatient }),
    options: { nodes: withControlPlanes(1), ...on(1, 2) },
    disruptions: lose,
    column: 'Service/web',
    causes: [{ type: 'quorumLost' }],
    hasNoEdit: true,
  },
  {
    title: 'a node that is lost while the control plane is down',
    objects: web({ replicas: 2, pod: impatient }),
    options: on(1, 2),
    disruptions: [...lose, { type: 'loseControlPlane' }],
    column: 'Service/web',
    causes: [{ type: 'controlPlaneDown' }],
    hasNoEdit: true,
  },
  {
    title: 'a volume that the old pod holds in a rolling update',
    objects: [claim('data'), ...withData({ pod: { ...mountsData, ...antiAffinity } })],
    disruptions: rollout(),
    column: 'Deployment/web',
    causes: [{ type: 'volumeHeldByOldPod', claim: 'data', defaultValue: 'RollingUpdate' }],
  },
  {
    title: 'a local volume',
    objects: [localVolume, claim('data', { storageClassName: '' }), ...withData()],
    disruptions: drain,
    column: 'Deployment/web',
    causes: [
      { type: 'volumeNodeAffinity', object: { name: 'disk' }, field: 'spec.nodeAffinity' },
      { type: 'singleReplica' },
    ],
    hasNoEdit: true,
  },
  {
    title: "a StatefulSet's claim that nothing provisions",
    objects: [statefulSet('web', ownData({ storageClassName: '' }))],
    disruptions: [],
    column: 'StatefulSet/web',
    causes: [{ type: 'unboundClaim', field: 'spec.volumeClaimTemplates[0].spec.storageClassName' }],
    hasNoEdit: true,
  },
];

/** One replica on each node, of which the drained one fits nowhere else. */
function crowded(title: string, options: WorkloadOptions, cause: object): CauseCase {
  return {
    title,
    objects: web({ replicas: 3, ...options }),
    options: on(1, 2, 3),
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', ...cause }],
  };
}

const taintedNodes = [node('node-1'), node('node-2', { taints: [{ key: 'gpu', effect: 'NoSchedule' }] })];
const withPodLimit = (pods: number) =>
  [1, 2].map((n) => node(`node-${n}`, { allocatable: { cpu: 4, memoryBytes: 2 ** 33, pods } }));
const inZones = (...names: (string | undefined)[]) =>
  names.map((name, i) => node(`node-${i + 1}`, { labels: name ? { [zone]: name } : {} }));
const manyClaims = Array.from({ length: disksPerNode + 1 }, (_, i) => `data-${i}`);
const mountsAll = { volumes: manyClaims.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })) };
const important = object('scheduling.k8s.io/v1', 'PriorityClass', 'important', { value: 1000 });
const api = deployment('api', { container: cpu('3'), pod: { priorityClassName: 'important' } });

const schedulingCases: CauseCase[] = [
  crowded(
    'requests',
    { container: cpu('3') },
    { rule: 'requests', field: inPod('containers[0].resources.requests.cpu'), value: '3' },
  ),
  crowded('anti-affinity', { pod: antiAffinity }, { rule: 'podAntiAffinity' }),
  crowded(
    'a spread constraint',
    { pod: spread() },
    { rule: 'nodeTaintsPolicy', field: inPod('topologySpreadConstraints[0].nodeTaintsPolicy') },
  ),
  crowded(
    'a hostPort',
    { container: { ports: [{ containerPort: 80, hostPort: 80 }] } },
    { rule: 'hostPort', value: 80 },
  ),
  crowded('minDomains', { pod: spread({ ...honorTaints, minDomains: 3 }) }, { rule: 'minDomains', value: 3 }),
  {
    title: 'nodes that run as many pods as they may',
    objects: web({ replicas: 2 }),
    options: { nodes: withPodLimit(1), ...on(1, 2) },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', rule: 'podCount' }],
  },
  {
    title: 'a topologyKey that the other node lacks',
    objects: web({ pod: spread({ ...honorTaints, topologyKey: zone }) }),
    options: { nodes: inZones('a', undefined) },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', rule: 'topologyKey', value: zone }, { type: 'singleReplica' }],
  },
  {
    title: 'a spread constraint that already honours taints, and a full node',
    objects: [
      deployment('api', { container: cpu('4') }),
      ...web({ replicas: 2, container: cpu('1'), pod: spread(honorTaints) }),
    ],
    options: { placement: { api: ['node-3'], web: ['node-1', 'node-2'] } },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [
      { type: 'unschedulable', rule: 'topologySpread' },
      { type: 'unschedulable', rule: 'requests' },
    ],
  },
  {
    title: 'a tainted node that counts as a domain',
    objects: web({ replicas: 2, pod: spread() }),
    options: { nodes: taintedNodes },
    disruptions: [],
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', rule: 'nodeTaintsPolicy' }],
  },
  {
    title: 'affinity to a pod that is gone',
    objects: [barePod('cache'), ...web({ pod: { affinity: { podAffinity: { [required]: [term('cache')] } } } })],
    options: { placement: { cache: ['node-1'], web: ['node-1'] } },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', rule: 'podAffinity' }, { type: 'singleReplica' }],
  },
  {
    title: 'more volumes than a node can attach',
    objects: [...manyClaims.map((name) => claim(name)), ...web({ pod: mountsAll })],
    disruptions: [],
    column: 'Deployment/web',
    causes: [{ type: 'rejectedByPlugin', plugin: 'NodeVolumeLimits' }],
    hasNoEdit: true,
  },
  {
    title: 'a pod that admission rejects',
    objects: [
      object('v1', 'LimitRange', 'small', { spec: { limits: [{ type: 'Container', max: { cpu: '1' } }] } }),
      ...web({ container: { resources: { limits: { cpu: '2' } } } }),
    ],
    disruptions: [],
    column: 'Deployment/web',
    causes: [{ type: 'podsRejected' }],
    hasNoEdit: true,
  },
  {
    title: 'an admission policy',
    objects: [...web(), ...validatingPolicy("object.spec.containers[0].image == 'httpd'")],
    disruptions: [],
    column: 'Deployment/web',
    causes: [{ type: 'admissionDenied', field: 'spec.validations[1].expression' }],
    hasNoEdit: true,
  },
  {
    title: 'a nodeSelector that no node matches',
    objects: web({ pod: { nodeSelector: { disk: 'ssd' } } }),
    disruptions: [],
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', rule: 'nodeAffinity', field: inPod('nodeSelector') }],
  },
  {
    title: 'a taint',
    objects: web(),
    options: { nodes: taintedNodes },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'unschedulable', rule: 'taint', field: inPod('tolerations') }, { type: 'singleReplica' }],
  },
  {
    title: 'preemption',
    objects: [important, api, ...web({ container: cpu('3') })],
    options: { nodes: 2, placement: { api: ['node-1'], web: ['node-2'] } },
    disruptions: drain,
    column: 'Service/web',
    causes: [
      { type: 'preempted', by: named('Deployment', 'api'), field: inPod('priorityClassName') },
      { type: 'unschedulable', rule: 'requests' },
    ],
  },
];

const serviceCases: CauseCase[] = [
  {
    title: 'a selector that matches nothing',
    objects: web({}, { selector: { app: 'wbe' } }),
    disruptions: [],
    column: 'Service/web',
    causes: [{ type: 'serviceSelector', object: named('Service'), value: { app: 'wbe' } }],
  },
  {
    title: 'a workload that is scaled to 0',
    objects: web({ replicas: 0 }),
    disruptions: [],
    column: 'Service/web',
    causes: [{ type: 'scaledToZero', object: named('Deployment'), field: 'spec.replicas', value: 0 }],
  },
  {
    title: 'a named targetPort that no container has',
    objects: web({}, { ports: [{ port: 80, targetPort: 'http' }] }),
    disruptions: [],
    column: 'Service/web',
    causes: [{ type: 'targetPort', field: 'spec.ports[0].targetPort', value: 'http' }],
  },
  {
    title: 'a selector for one pod of a StatefulSet',
    objects: [
      statefulSet('web', { replicas: 2 }),
      service('web', { selector: { 'statefulset.kubernetes.io/pod-name': 'web-0' } }),
    ],
    disruptions: rollout('StatefulSet'),
    column: 'Service/web',
    causes: [{ type: 'narrowSelector', field: 'spec.selector' }],
    hasNoEdit: true,
  },
  {
    title: 'publishNotReadyAddresses',
    objects: web({ replicas: 2 }, { publishNotReadyAddresses: true }),
    options: slowStart,
    disruptions: deletePod(),
    column: 'Service/web',
    causes: [{ type: 'publishNotReadyAddresses', value: true }],
  },
  {
    title: 'a terminating pod under the traffic policy Local',
    objects: [daemonSet('web'), service('web', { internalTrafficPolicy: 'Local' })],
    options: { timing: { shutdownMs: 20_000 } },
    disruptions: deletePod('DaemonSet'),
    column: 'Service/web',
    causes: [{ type: 'localTrafficPolicy' }, { type: 'slowTermination' }],
  },
  {
    title: 'publishNotReadyAddresses on a headless Service',
    objects: web({ replicas: 2 }, { clusterIP: 'None', publishNotReadyAddresses: true }),
    disruptions: deletePod(),
    column: 'Service/web',
    causes: [{ type: 'publishNotReadyAddresses', isForPeers: true }],
    hasNoEdit: true,
  },
  {
    title: 'a Service for peer discovery beside one for clients',
    objects: [
      ...web({ replicas: 2 }),
      service('peers', { selector: { app: 'web' }, clusterIP: 'None', publishNotReadyAddresses: true }),
    ],
    options: slowStart,
    disruptions: deletePod(),
    column: 'Service/peers',
    causes: [{ type: 'publishNotReadyAddresses', isForPeers: true, clientService: named('Service') }],
    hasNoEdit: true,
  },
  {
    title: 'the traffic policy Local',
    objects: [daemonSet('web'), service('web', { internalTrafficPolicy: 'Local' })],
    disruptions: deletePod('DaemonSet'),
    column: 'Service/web',
    causes: [{ type: 'localTrafficPolicy', field: 'spec.internalTrafficPolicy' }],
    hasNoEdit: true,
  },
  {
    title: 'dead traffic until a node is NotReady',
    objects: web({ replicas: 2, pod: impatient }),
    options: on(1, 2),
    disruptions: lose,
    column: 'Service/web',
    causes: [deadTraffic],
    hasNoEdit: true,
  },
];

export const causeCases = [
  ...placementCases,
  ...rolloutCases,
  ...probeCases,
  ...budgetCases,
  ...recoveryCases,
  ...schedulingCases,
  ...serviceCases,
];
