// Draws one workload, with the objects that belong to it. Each choice is made on its own, so many are unsound.
// The workload, its Service, its budget and its pods' label `app` have the same name.

import { pick, type Random } from '../../../../src/base/env/random.ts';
import { zoneLabel } from '../../../../src/cluster/config/config.ts';
import { hostnameLabel } from '../../../../src/experiments/whatif/input/nodes.ts';
import { autoscaler, claim, claimSpec, object, service } from '../../../../src/experiments/whatif/testing/scenarios.ts';
import { timingAnnotations } from '../../../../src/kubernetes/api/helpers/simulated-timing.ts';
import type { KubeObject } from '../../../../src/tools/kubectl/object.ts';
import type { Column } from '../outcome.ts';

export interface Workload {
  kind: 'Deployment' | 'StatefulSet' | 'DaemonSet' | 'ReplicaSet' | 'Pod';
  name: string;
  /** For a DaemonSet, the number of nodes. */
  replicas: number;
  /** It has a HorizontalPodAutoscaler, whose minimum is `replicas`, and the label `autoscaled`. */
  isAutoscaled?: boolean;
}

/** What a workload may refer to. */
export interface Surroundings {
  nodes: string[];
  hasZones: boolean;
  earlier: Workload[];
}

export const dedicatedTaint = { key: 'dedicated', value: 'batch', effect: 'NoSchedule' };
export const priorityClass = 'important';

export const columnOf = ({ kind, name }: Workload): Column => `${kind}/${name}`;
export const maxReplicasOf = ({ replicas }: Workload): number => replicas + 2;

export const chance = (random: Random, probability: number): boolean => random.next() < probability;

function drawProbes(random: Random): object {
  const probe = (fields: object) => ({ httpGet: { path: '/', port: 8080 }, ...fields });
  const readiness = { periodSeconds: pick(random, [2, 5, 10]), initialDelaySeconds: pick(random, [0, 0, 5, 20]) };
  return {
    ...(chance(random, 0.8) && { readinessProbe: probe(readiness) }),
    ...(chance(random, 0.3) && { livenessProbe: probe({ initialDelaySeconds: pick(random, [0, 30]) }) }),
    ...(chance(random, 0.15) && { startupProbe: probe({ periodSeconds: 5, failureThreshold: 30 }) }),
  };
}

function drawPlacement(random: Random, { name }: Workload, { nodes, hasZones, earlier }: Surroundings): object {
  const topologyKey = hasZones && chance(random, 0.4) ? zoneLabel : hostnameLabel;
  const term = (app: string) => ({ topologyKey, labelSelector: { matchLabels: { app } } });
  const spread = (fields: object) => ({ topologySpreadConstraints: [{ ...term(name), maxSkew: 1, ...fields }] });
  const required = (app: string) => ({ requiredDuringSchedulingIgnoredDuringExecution: [term(app)] });
  const preferred = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: term(name) }] };
  return pick(random, [
    {},
    {},
    spread({ whenUnsatisfiable: 'ScheduleAnyway' }),
    spread({ whenUnsatisfiable: 'DoNotSchedule' }),
    spread({ whenUnsatisfiable: 'DoNotSchedule', nodeTaintsPolicy: 'Honor' }),
    spread({ whenUnsatisfiable: 'DoNotSchedule', nodeTaintsPolicy: 'Honor', matchLabelKeys: ['pod-template-hash'] }),
    { affinity: { podAntiAffinity: required(name) } },
    { affinity: { podAntiAffinity: preferred } },
    { affinity: { podAffinity: required(earlier[0]?.name ?? name) } },
    { nodeSelector: { [hostnameLabel]: nodes[0] } },
  ]);
}

function drawTolerations(random: Random): object[] {
  const unreachable = { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute' };
  return [
    ...(chance(random, 0.4) ? [dedicatedTaint] : []),
    ...(chance(random, 0.25) ? [{ ...unreachable, tolerationSeconds: pick(random, [10, 60, undefined]) }] : []),
  ];
}

function drawTemplate(random: Random, workload: Workload, surroundings: Surroundings, claimName?: string) {
  const { kind, name } = workload;
  const container = {
    name: 'server',
    image: 'nginx',
    ports: [{ name: 'http', containerPort: 8080 }],
    resources: { requests: { cpu: chance(random, 0.3) ? pick(random, ['700m', '1500m', '2200m']) : '50m' } },
    ...drawProbes(random),
    ...(chance(random, 0.2) && { lifecycle: { preStop: { sleep: { seconds: 5 } } } }),
  };
  const annotations = {
    [timingAnnotations.launchMs]: pick(random, ['1s', '3s']),
    [timingAnnotations.startupMs]: pick(random, ['0s', '3s', '8s', '17s']),
    [timingAnnotations.shutdownMs]: pick(random, ['0s', '0s', '4s', '45s']),
  };
  const spec = {
    containers: [container],
    tolerations: drawTolerations(random),
    ...(kind !== 'DaemonSet' && drawPlacement(random, workload, surroundings)),
    ...(chance(random, 0.2) && { priorityClassName: priorityClass }),
    ...(chance(random, 0.15) && { terminationGracePeriodSeconds: 10 }),
    ...(claimName && { volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] }),
  };
  return { metadata: { labels: { app: name, 'part-of': name }, annotations }, spec };
}

function drawStrategy(random: Random, { kind }: Workload): object {
  const surge = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
  const noSurge = (maxUnavailable: number | string) => ({ rollingUpdate: { maxSurge: 0, maxUnavailable } });
  const minReadySeconds = pick(random, [0, 0, 0, 10]);
  switch (kind) {
    case 'Deployment':
      return {
        minReadySeconds,
        strategy: pick(random, [{}, {}, surge, noSurge(1), noSurge('100%'), { type: 'Recreate' }]),
      };
    case 'DaemonSet':
      return { minReadySeconds, updateStrategy: pick(random, [{}, surge, noSurge('100%')]) };
    case 'StatefulSet':
      return { minReadySeconds, podManagementPolicy: pick(random, ['OrderedReady', 'Parallel']) };
    default:
      return {};
  }
}

function drawService(random: Random, name: string): KubeObject {
  const ports = [{ port: 80, targetPort: pick(random, [8080, 'http']) }];
  const policy = pick(random, [
    {},
    { clusterIP: 'None' },
    { publishNotReadyAddresses: true },
    { internalTrafficPolicy: 'Local' },
    { type: 'NodePort', externalTrafficPolicy: 'Local' },
  ]);
  return service(name, { ports, ...(chance(random, 0.5) && policy) });
}

/** It selects by `part-of`, which a CronJob's pods may have too. */
function drawBudget(random: Random, { name, replicas }: Workload): KubeObject {
  const limit = pick(random, [
    { maxUnavailable: 1 },
    { maxUnavailable: 1 },
    { maxUnavailable: '100%' },
    { minAvailable: 1 },
    { minAvailable: '50%' },
    { minAvailable: replicas },
  ]);
  const spec = { selector: { matchLabels: { 'part-of': name } }, ...limit };
  return object('policy/v1', 'PodDisruptionBudget', name, { spec });
}

function drawClaimSpec(random: Random): object {
  const shared = { storageClassName: 'shared', accessModes: ['ReadWriteMany'] };
  return pick(random, [{}, {}, shared]);
}

export function drawObjects(random: Random, workload: Workload, surroundings: Surroundings): KubeObject[] {
  const { kind, name, replicas, isAutoscaled } = workload;
  const hasVolume = kind !== 'DaemonSet' && chance(random, kind === 'StatefulSet' ? 0.6 : 0.2);
  const hasClaim = hasVolume && kind !== 'StatefulSet';
  const template = drawTemplate(random, workload, surroundings, hasClaim ? name : undefined);
  const volumeClaimTemplates = hasVolume ? [{ metadata: { name: 'data' }, spec: claimSpec() }] : [];
  const spec = {
    selector: { matchLabels: { app: name } },
    template,
    ...(kind !== 'DaemonSet' && { replicas }),
    ...(kind === 'StatefulSet' && { serviceName: name, volumeClaimTemplates }),
    ...drawStrategy(random, workload),
  };
  const manifest =
    kind === 'Pod'
      ? object('v1', kind, name, { ...template, metadata: { name, ...template.metadata } })
      : object('apps/v1', kind, name, { spec });
  if (isAutoscaled) manifest.metadata.labels = { autoscaled: 'true' };
  return [
    ...(hasClaim ? [claim(name, drawClaimSpec(random))] : []),
    manifest,
    ...(chance(random, 0.85) ? [drawService(random, name)] : []),
    ...(kind !== 'DaemonSet' && chance(random, 0.4) ? [drawBudget(random, workload)] : []),
    ...(isAutoscaled ? [autoscaler(name, replicas, maxReplicasOf(workload))] : []),
  ];
}
