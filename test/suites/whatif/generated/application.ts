// Draws an application, its nodes and one disruption from a seed.

import { pick, type Random, seededRandom } from '../../../../src/base/env/random.ts';
import { zoneLabel } from '../../../../src/cluster/config/config.ts';
import type { Disruption } from '../../../../src/experiments/whatif/report.ts';
import { object } from '../../../../src/experiments/whatif/testing/scenarios.ts';
import type { KubeObject } from '../../../../src/tools/kubectl/object.ts';
import { chance, drawObjects, maxReplicasOf, priorityClass, type Workload } from './workload.ts';

export interface GeneratedNode {
  name: string;
  labels: Record<string, string>;
  /** It has `dedicatedTaint`. */
  isDedicated: boolean;
}

export interface Application {
  seed: number;
  nodes: GeneratedNode[];
  /** 0 if the nodes have no zones. */
  zones: number;
  workloads: Workload[];
  objects: KubeObject[];
  disruption: Disruption;
}

export const nodeCapacity = { cpu: 4, memoryBytes: 8 * 2 ** 30, pods: 110 };

const names = ['web', 'api', 'db'];
const kinds: Workload['kind'][] = [
  ...Array(7).fill('Deployment'),
  ...Array(3).fill('StatefulSet'),
  ...Array(2).fill('DaemonSet'),
  'ReplicaSet',
  'Pod',
];

/** They have the names and zones that `--nodes` and `--zones` give them. */
function drawNodes(random: Random, count: number, zones: number): GeneratedNode[] {
  const hasDedicatedNode = count > 2 && chance(random, 0.2);
  return Array.from({ length: count }, (_, index) => ({
    name: `node-${index + 1}`,
    labels: { ...(zones > 0 && { [zoneLabel]: `zone-${(index % zones) + 1}` }) },
    isDedicated: hasDedicatedNode && index === count - 1,
  }));
}

function drawWorkload(random: Random, name: string, nodeCount: number): Workload {
  const kind = pick(random, kinds);
  if (kind === 'DaemonSet') return { kind, name, replicas: nodeCount };
  const isAutoscaled = kind === 'Deployment' && name === names[0] && chance(random, 0.4);
  return { kind, name, replicas: kind === 'Pod' ? 1 : pick(random, [1, 2, 2, 3, 3, 4]), isAutoscaled };
}

/** It has room for all pods, and perhaps for no more. */
function drawQuota(random: Random, workloads: Workload[]): KubeObject {
  const pods = workloads.reduce((total, { replicas }) => total + replicas, pick(random, [0, 1, 5]));
  return object('v1', 'ResourceQuota', 'pods', { spec: { hard: { pods: String(pods) } } });
}

/** It first runs shortly before the disruption. */
function drawCronJob(random: Random, workloads: Workload[]): KubeObject {
  const labels = { 'part-of': chance(random, 0.5) ? pick(random, workloads).name : 'reports' };
  const containers = [{ name: 'report', image: 'busybox', command: ['sleep', '5'] }];
  const template = { metadata: { labels }, spec: { containers, restartPolicy: 'Never' } };
  const spec = { schedule: '4/10 * * * *', jobTemplate: { spec: { template } } };
  return object('batch/v1', 'CronJob', 'report', { spec });
}

/** Every pod passes it at first. One kind refuses the pods of a rollout, and another those of a bad one. */
function drawPolicy(random: Random): KubeObject[] {
  const expression = pick(random, [
    "'part-of' in object.metadata.labels",
    "object.spec.containers.all(c, c.image in ['nginx', 'busybox'])",
    "!has(object.metadata.annotations) || !('kubectl.kubernetes.io/restartedAt' in object.metadata.annotations)",
  ]);
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }];
  const namespaceSelector = { matchLabels: { 'kubernetes.io/metadata.name': 'default' } };
  const clusterScoped = (kind: string, spec: object) =>
    object('admissionregistration.k8s.io/v1', kind, 'pods', { metadata: { name: 'pods' }, spec });
  return [
    clusterScoped('ValidatingAdmissionPolicy', {
      matchConstraints: { resourceRules, namespaceSelector },
      validations: [{ expression }],
    }),
    clusterScoped('ValidatingAdmissionPolicyBinding', { policyName: 'pods', validationActions: ['Deny'] }),
  ];
}

const nameOf = ({ kind, name }: Workload) => ({ kind, namespace: 'default', name });

function scalingsOf(autoscaled: Workload): Disruption[] {
  const { replicas } = autoscaled;
  const maxReplicas = maxReplicasOf(autoscaled);
  const workload = nameOf(autoscaled);
  const autoscaler = { ...workload, kind: 'HorizontalPodAutoscaler' };
  return [
    ...Array(4).fill({ type: 'scaleToMaximum', workload, autoscaler, replicas: maxReplicas, maxReplicas }),
    ...Array(2).fill({ type: 'scaleToMinimum', workload, autoscaler, replicas }),
    ...Array(3).fill({ type: 'applyAgain', manifests: [{ workload, replicas }] }),
  ];
}

/** Each type is drawn about as often as it can go wrong, and then its target. */
function drawDisruption(random: Random, nodes: GeneratedNode[], workloads: Workload[]): Disruption {
  const { name: node, labels } = pick(random, nodes);
  const choices: Disruption[] = [
    { type: 'deletePod', workload: nameOf(pick(random, workloads)) },
    ...Array(4).fill({ type: 'drainNode', node }),
    ...Array(3).fill({ type: 'loseNode', node }),
    ...Array(2).fill({ type: 'upgradeNodes', nodes: nodes.map(({ name }) => name) }),
    ...workloads.filter(({ isAutoscaled }) => isAutoscaled).flatMap(scalingsOf),
  ];
  const zone = labels[zoneLabel];
  if (zone) {
    const members = nodes.filter((each) => each.labels[zoneLabel] === zone).map(({ name }) => name);
    choices.push(...Array(2).fill({ type: 'loseZone', zone, nodes: members }));
  }
  const withRollouts = workloads.filter(({ kind }) => kind !== 'Pod' && kind !== 'ReplicaSet');
  if (withRollouts.length > 0) {
    const workload = nameOf(pick(random, withRollouts));
    choices.push(...Array(3).fill({ type: 'rollout', workload }), { type: 'badRollout', workload });
  }
  return chance(random, 0.03) ? { type: 'loseControlPlane' } : pick(random, choices);
}

export function generateApplication(seed: number): Application {
  const random = seededRandom(seed);
  const nodeCount = pick(random, [2, 3, 3, 3, 4]);
  const zones = pick(random, [0, 0, 2, Math.min(nodeCount, 3)]);
  const nodes = drawNodes(random, nodeCount, zones);
  const workloads = names.slice(0, pick(random, [1, 2, 2, 3])).map((name) => drawWorkload(random, name, nodeCount));
  const surroundings = { nodes: nodes.map(({ name }) => name), hasZones: zones > 0 };
  const objects = [
    object('scheduling.k8s.io/v1', 'PriorityClass', priorityClass, { value: 1000 }),
    ...(chance(random, 0.15) ? [drawQuota(random, workloads)] : []),
    ...(chance(random, 0.15) ? drawPolicy(random) : []),
    ...workloads.flatMap((each, i) => drawObjects(random, each, { ...surroundings, earlier: workloads.slice(0, i) })),
    ...(chance(random, 0.15) ? [drawCronJob(random, workloads)] : []),
  ];
  return { seed, nodes, zones, workloads, objects, disruption: drawDisruption(random, nodes, workloads) };
}
