// The parts of a pod template that the simulation cannot run as they are. Some keep the workload from being modelled,
// and others are replaced under an assumption.

import { zoneLabel } from '../../../cluster/config/config.ts';
import type { Pod, PodAffinityTerm, PodSpec, Volume } from '../../../kubernetes/api/generated/types.ts';
import { formatLabelSelector } from '../../../kubernetes/api/selection/labels.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { requiredNodeAffinityMatches } from '../../../kubernetes/client/component-helpers/node-affinity.ts';
import { refuseSysctls } from '../../../kubernetes/kubelet/pods/sysctls.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { Assumption, NotModelledReason, ScenarioNode } from '../scenario.ts';
import { asNodeObject, hostnameLabel } from './nodes.ts';
import { allContainers, nameOf, type PodTemplate, templateOf } from './workloads.ts';

const nativeResources = ['cpu', 'memory', 'ephemeral-storage'];

const simulatedVolumes = [
  'configMap',
  'downwardAPI',
  'emptyDir',
  'ephemeral',
  'hostPath',
  'image',
  'persistentVolumeClaim',
  'projected',
  'secret',
];
/** Any number of nodes can mount these. All other types are disks. */
export const fileVolumes = ['azureFile', 'cephfs', 'gitRepo', 'glusterfs', 'nfs', 'quobyte'];

const typeOf = (volume: Volume): string => Object.keys(volume).find((key) => key !== 'name') ?? 'emptyDir';
const mountsAnywhere = (type: string): boolean => type === 'csi' || fileVolumes.includes(type);

export function finalizerOf({ metadata }: PodTemplate): NotModelledReason | undefined {
  const finalizer = metadata?.finalizers?.[0];
  return finalizer ? { type: 'finalizer', finalizer } : undefined;
}

/** Why no simulation could run such pods. */
export function unsupportedFeature(spec: PodSpec): NotModelledReason | undefined {
  const { schedulerName, schedulingGates, readinessGates, resourceClaims } = spec;
  if (schedulerName && schedulerName !== 'default-scheduler') return { type: 'customScheduler', schedulerName };
  if (schedulingGates?.[0]) return { type: 'gate', field: 'schedulingGates', gate: schedulingGates[0].name };
  if (readinessGates?.[0]) return { type: 'gate', field: 'readinessGates', gate: readinessGates[0].conditionType };
  if (resourceClaims?.length) return { type: 'resourceClaims' };
  if (spec.os?.name === 'windows') return { type: 'needsSpecialNode', field: 'os.name' };
  if (refuseSysctls({ spec } as Pod)) return { type: 'needsSpecialNode', field: 'securityContext.sysctls' };

  const resource = allContainers(spec)
    .flatMap(({ resources }) => Object.entries({ ...resources?.limits, ...resources?.requests }))
    .find(([name, amount]) => !nativeResources.includes(name) && String(amount) !== '0');
  if (resource) return { type: 'extendedResource', resource: resource[0] };

  const disk = spec.volumes?.find((each) => !simulatedVolumes.includes(typeOf(each)) && !mountsAnywhere(typeOf(each)));
  return disk && { type: 'unsupportedVolume', volume: disk.name, volumeType: typeOf(disk) };
}

const affinityTerms = ({ affinity }: PodSpec): PodAffinityTerm[] =>
  affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];

/** The node labels by which the pods must be spread or kept together. */
const requiredTopologyKeys = (spec: PodSpec): string[] =>
  [
    ...affinityTerms(spec),
    ...(spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(spec.topologySpreadConstraints ?? []).filter(({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule'),
  ].map(({ topologyKey }) => topologyKey);

export function isPlacedByZone(spec: PodSpec): boolean {
  const { podAffinity, podAntiAffinity } = spec.affinity ?? {};
  const preferences = [podAffinity, podAntiAffinity]
    .flatMap((each) => each?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
    .map(({ podAffinityTerm }) => podAffinityTerm);
  const keys = [...preferences, ...(spec.topologySpreadConstraints ?? [])].map(({ topologyKey }) => topologyKey);
  return [...keys, ...requiredTopologyKeys(spec)].includes(zoneLabel);
}

/** A label that the pods require and that no node has, or has with the required value. */
export function missingNodeLabel(spec: PodSpec, nodes: readonly ScenarioNode[]): string | undefined {
  if (spec.nodeName && !nodes.some(({ name }) => name === spec.nodeName)) return hostnameLabel;
  const topologyKey = requiredTopologyKeys(spec).find((key) => !nodes.some(({ labels }) => key in labels));
  if (topologyKey) return topologyKey;
  if (nodes.some((node) => requiredNodeAffinityMatches({ spec }, asNodeObject(node)))) return undefined;

  const selected = Object.entries(spec.nodeSelector ?? {});
  const unmatched = selected.find(([key, value]) => !nodes.some(({ labels }) => labels[key] === value));
  const required = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const keys = (required?.nodeSelectorTerms[0]?.matchExpressions ?? []).map(({ key }) => key);
  const absentKey = keys.find((key) => !nodes.some(({ labels }) => key in labels));
  return unmatched?.[0] ?? absentKey ?? keys[0] ?? hostnameLabel;
}

/** The pods that the workload must run beside, if none of `others` provides them. */
export function missingAffinityTarget(
  workload: KubeObject,
  others: readonly KubeObject[],
): NotModelledReason | undefined {
  const { namespace = 'default' } = workload.metadata;
  const selects = (term: PodAffinityTerm, other: KubeObject) => {
    const namespaces = term.namespaces?.length ? term.namespaces : [namespace];
    const isInScope = term.namespaceSelector !== undefined || namespaces.includes(other.metadata.namespace ?? '');
    return isInScope && matches(term.labelSelector, templateOf(other).metadata?.labels);
  };
  const term = affinityTerms(templateOf(workload).spec).find((each) => !others.some((other) => selects(each, other)));
  if (!term) return undefined;
  const dependency = { kind: 'Pod', namespace, name: formatLabelSelector(term.labelSelector) };
  return { type: 'missingDependency', dependency };
}

/** Replaces, in place, what depends on a real node's contents or drivers. */
export function simplifyPods(workload: KubeObject): Assumption[] {
  const object = nameOf(workload);
  const { spec } = templateOf(workload);
  const assumptions: Assumption[] = [];
  for (const [index, volume] of (spec.volumes ?? []).entries()) {
    const volumeType = typeOf(volume);
    if (!mountsAnywhere(volumeType)) continue;
    spec.volumes?.splice(index, 1, { name: volume.name, emptyDir: {} });
    assumptions.push({ object, type: 'volumeOnEveryNode', volume: volume.name, volumeType });
  }
  const neverPulled = allContainers(spec).filter(({ imagePullPolicy }) => imagePullPolicy === 'Never');
  for (const container of neverPulled) container.imagePullPolicy = 'IfNotPresent';
  if (neverPulled.length > 0) assumptions.push({ object, type: 'imageOnEveryNode' });
  return assumptions;
}
