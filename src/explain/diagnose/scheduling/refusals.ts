// Finds the reasons for which nodes cannot run a pod, as the scheduler's filter plugins do.

import type { Node, PersistentVolume, Pod } from '../../../kubernetes/api/generated/types.ts';
import {
  nodeSelectorMatches,
  requiredNodeAffinityMatches,
} from '../../../kubernetes/client/component-helpers/node-affinity.ts';
import { findUntoleratedTaint } from '../../../kubernetes/client/component-helpers/taints.ts';
import {
  addResources,
  parseResources,
  podRequests,
  type Resources,
} from '../../../kubernetes/scheduler/cache/resources.ts';
import { field, locatedAt, record } from '../../observation.ts';
import type { Rule } from '../../rules/rule.ts';
import { containerField, schedulerMessage } from '../pods/pod-fields.ts';
import { canMount, locationField, locationOf } from '../storage/location.ts';
import { unitMistake } from '../units.ts';
import { amount, conditionByTaint, refusalCauses } from './refusal-causes.ts';

/** A pod and its candidate nodes. Each cause for it is a `Refusal`. */
export interface Placement {
  pod: Pod;
  nodes: readonly Node[];
  /** The pods that occupy nodes. */
  pods: readonly Pod[];
  /** The scheduler's report on these nodes. */
  message: string;
  /** The resources whose amounts the scheduler does not check. */
  ignored: readonly string[];
}

export const nameOf = ({ metadata }: Node | Pod) => metadata.name;
const nodeField = (name: string, path: string, value: unknown) => field({ kind: 'Node', name }, path, value);

const pinnedByVolumes: Rule<Placement> = async (reader, { pod, nodes }) => {
  const claims = (pod.spec.volumes ?? []).flatMap((each) => each.persistentVolumeClaim?.claimName ?? []);
  const volumes = claims.length > 0 ? await reader.list<PersistentVolume>('PersistentVolume') : [];
  return volumes.map((volume) => {
    const { namespace, name: claim = '' } = volume.spec.claimRef ?? {};
    if (namespace !== pod.metadata.namespace || !claims.includes(claim) || volume.status?.phase !== 'Bound')
      return undefined;
    const required = volume.spec.nodeAffinity?.required;
    const accepts = (node: Node) => canMount(volume, node) && (!required || nodeSelectorMatches(required, node));
    if (nodes.every(accepts)) return undefined;
    return refusalCauses.pinnedByVolume({
      ...locatedAt(required ? field(volume, 'spec.nodeAffinity.required', required) : locationField(volume)),
      nodes: nodes.filter((node) => !accepts(node)).map(nameOf),
      matching: nodes.filter(accepts).map(nameOf),
      claim,
      volume: volume.metadata.name,
      location: required ? undefined : locationOf(volume),
      isIntended: true,
    });
  });
};

const cordonTaint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' } as const;

const cordoned: Rule<Placement> = (_, placement) => {
  // The pods of a DaemonSet tolerate a cordon.
  if (!findUntoleratedTaint([cordonTaint], placement.pod.spec.tolerations)) return undefined;
  const nodes = placement.nodes.filter((node) => node.spec?.unschedulable).map(nameOf);
  if (!nodes[0]) return undefined;
  return refusalCauses.nodesCordoned({
    ...locatedAt(nodeField(nodes[0], 'spec.unschedulable', true)),
    nodes,
    hasRemedy: true,
  });
};

function untoleratedTaint(pod: Pod, node: Node): string {
  // A cordon also adds a taint, but is reported as a cordon.
  const taints = node.spec?.taints?.filter(({ key }) => key !== cordonTaint.key);
  const { key, value, effect } = findUntoleratedTaint(taints, pod.spec.tolerations) ?? {};
  return key ? `${key}${value ? `=${value}` : ''}:${effect}` : '';
}

const tainted: Rule<Placement> = (_, { pod, nodes: all }) =>
  [...Map.groupBy(all, (node) => untoleratedTaint(pod, node))].map(([taint, refusing]) => {
    const [key] = taint.split(/[=:]/);
    if (!key) return undefined;
    const nodes = refusing.map(nameOf);
    const onNode = nodeField(nodes[0]!, `spec.taints[${key}]`, taint);
    if (key in conditionByTaint) return refusalCauses.nodesUnfit({ ...locatedAt(onNode), nodes, key });
    const location = locatedAt(onNode, field(pod, 'spec.tolerations', pod.spec.tolerations));
    const isIntended = key.startsWith('node-role.kubernetes.io/');
    return refusalCauses.nodesTainted({ ...location, nodes, taint, hasRemedy: true, isIntended });
  });

/** The kubelet sets these labels to describe its machine. */
const machineLabel = /^kubernetes\.io\/(?:hostname|os|arch)$/;

const unmatchedLabels: Rule<Placement> = (_, { pod, nodes: all }) => {
  const nodes = all.filter((node) => !requiredNodeAffinityMatches(pod, node)).map(nameOf);
  if (nodes.length === 0) return undefined;
  const { nodeSelector, affinity } = pod.spec;
  const selector = field(pod, 'spec.nodeSelector', nodeSelector);
  const valuesOf = (key: string) => [...new Set(all.flatMap(({ metadata }) => metadata.labels?.[key] ?? []))];
  const missing = Object.entries(nodeSelector ?? {}).filter(([key, value]) => !valuesOf(key).includes(value));
  if (missing[0]) {
    return refusalCauses.nodeLabelMissing({
      ...locatedAt(selector),
      nodes,
      labels: missing.map((label) => label.join('=')),
      others: valuesOf(missing[0][0]),
      overwrites: missing.some(([key]) => valuesOf(key).length > 0),
      hasRemedy: !missing.some(([key]) => machineLabel.test(key)),
    });
  }

  const refusing = { nodes, isIntended: nodes.length < all.length };
  const required = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  if (!required) return refusalCauses.nodeSelectorUnmatched({ ...locatedAt(selector), ...refusing });
  const rule = field(pod, 'spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution', required);
  return all.some((node) => nodeSelectorMatches(required, node))
    ? refusalCauses.nodeSelectorUnmatched({ ...locatedAt(rule, selector), ...refusing })
    : refusalCauses.nodeAffinityUnmatched({ ...locatedAt(rule), ...refusing, terms: required.nodeSelectorTerms });
};

const defaultMaxPods = 110;

const capacitiesOf = ({ nodes, pods }: Placement) =>
  nodes.map((node) => {
    const all = parseResources(node.status?.allocatable as Record<string, string> | undefined);
    const left: Resources = new Map(all);
    const here = pods.filter((each) => each.spec.nodeName === nameOf(node));
    for (const each of here) addResources(left, podRequests(each), /* sign */ -1);
    return { name: nameOf(node), all, left, isFull: here.length >= (all.get('pods') ?? defaultMaxPods) };
  });

const tooSmall: Rule<Placement> = (_, placement) => {
  const { pod, ignored } = placement;
  const capacities = capacitiesOf(placement);
  return [...podRequests(pod)].map(([resource, requested]) => {
    const of = (resources: Resources) => resources.get(resource) ?? 0;
    const short = capacities.filter(({ left }) => requested > 0 && of(left) < requested);
    if (!short[0] || ignored.includes(resource)) return undefined;

    const { name, all, left } = short[0];
    const allocation = `Allocatable ${resource}: ${amount(resource, of(all))}. Requested by its pods: ${amount(resource, of(all) - of(left))}.`;
    const path = `resources.requests.${resource}`;
    const requests = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])]
      .map((spec) => containerField({ pod, spec }, path, spec.resources?.requests?.[resource]))
      .filter(({ value }) => value !== undefined);
    const shortage = {
      ...locatedAt(requests[0] ?? field(pod, `spec.${path}`, undefined)),
      evidence: [record({ kind: 'Node', name }, allocation, `kubectl describe node ${name}`), ...requests],
      nodes: short.map((each) => each.name),
      resource,
      requested,
      free: short.map((each) => Math.max(0, of(each.left))),
      largest: Math.max(...capacities.map((each) => of(each.all))),
    };
    if (requested <= shortage.largest) return refusalCauses.nodesLackCapacity(shortage);
    const because = requests.map((each) => unitMistake(`requests.${resource}`, each.value, each)).find(Boolean);
    return refusalCauses.nodesTooSmall({ ...shortage, because });
  });
};

const atPodLimit: Rule<Placement> = (_, placement) => {
  const full = capacitiesOf(placement).filter(({ isFull }) => isFull);
  if (!full[0]) return undefined;
  const limit = nodeField(full[0].name, 'status.allocatable.pods', full[0].all.get('pods'));
  return refusalCauses.nodesAtPodLimit({ ...locatedAt(limit), nodes: full.map(({ name }) => name) });
};

const hostPortsOf = (pod: Pod) =>
  pod.spec.containers.flatMap((spec) =>
    (spec.ports ?? []).flatMap(({ hostPort: port, protocol = 'TCP' }) =>
      port ? { pod, port, protocol, evidence: containerField({ pod, spec }, 'ports', spec.ports) } : [],
    ),
  );

const takenPorts: Rule<Placement> = (_, { pod, nodes: all, pods }) =>
  hostPortsOf(pod).map(({ port, protocol, evidence }) => {
    const uses = pods.flatMap(hostPortsOf).filter((each) => each.port === port && each.protocol === protocol);
    const nodes = all.map(nameOf).filter((name) => uses.some((each) => each.pod.spec.nodeName === name));
    if (nodes.length === 0) return undefined;
    const takers = [...new Set(uses.map((each) => nameOf(each.pod)))];
    return refusalCauses.hostPortTaken({
      ...locatedAt(evidence, uses[0]!.evidence),
      instance: `${port}/${protocol}`,
      nodes,
      port,
      takers,
    });
  });

/** Only the scheduler evaluates inter-pod affinity and topology spread. Its message shows whether they apply. */
const betweenPods: Rule<Placement> = (_, { pod, nodes: all, message }) => {
  const { affinity, topologySpreadConstraints } = pod.spec;
  const attraction = field(pod, 'spec.affinity.podAffinity', affinity?.podAffinity);
  const repulsion = field(pod, 'spec.affinity.podAntiAffinity', affinity?.podAntiAffinity);
  const spread = field(pod, 'spec.topologySpreadConstraints', topologySpreadConstraints);
  const isUnknownKey = ({ topologyKey }: { topologyKey: string }) =>
    all.every(({ metadata }) => metadata.labels?.[topologyKey] === undefined);
  const inSpread = topologySpreadConstraints?.find(
    (each) => each.whenUnsatisfiable === 'DoNotSchedule' && isUnknownKey(each),
  );
  const inAffinity = affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.find(isUnknownKey);
  const key = (inSpread ?? inAffinity)?.topologyKey;
  if (key)
    return refusalCauses.topologyKeyUnknown({
      ...locatedAt(inSpread ? spread : attraction),
      nodes: all.map(nameOf),
      key,
    });

  const reasons = [
    ['match pod affinity', refusalCauses.podAffinityUnmatched, attraction],
    ['match pod anti-affinity', refusalCauses.podAntiAffinityUnmatched, repulsion],
    ['satisfy existing pods anti-affinity', refusalCauses.excludedByOtherPod, schedulerMessage(pod, message)],
    ['match pod topology spread', refusalCauses.spreadUnsatisfied, spread],
  ] as const;
  return reasons.map(([reason, create, evidence]) => {
    const count = Number(new RegExp(`(\\d+) node\\(s\\) didn't ${reason}`).exec(message)?.[1]);
    if (!count) return undefined;
    const nodes = count === all.length ? all.map(nameOf) : [];
    return create({ ...locatedAt(evidence), nodes, count, hasOwner: Boolean(pod.metadata.ownerReferences?.length) });
  });
};

export const placementRules = [
  pinnedByVolumes,
  cordoned,
  tainted,
  unmatchedLabels,
  tooSmall,
  atPodLimit,
  takenPorts,
  betweenPods,
];
