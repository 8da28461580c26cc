// Maps the scheduler's rejections of a pod to the fields behind them. It goes by the rejecting plugin, and finds the
// field in the cluster's state.

import type { Node, Pod, PodAffinityTerm, TopologySpreadConstraint } from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { addResources, parseResources, podRequests } from '../../../kubernetes/scheduler/cache/resources.ts';
import type { Cause, DecidingField } from './cause.ts';
import type { PodHistory } from './history.ts';
import { nodeSelectionField, required, toleratedNodes } from './placement-causes.ts';
import { availableNodes, containerField, podField, type Subject, subjectOfPod } from './subject.ts';
import type { SchedulingRule } from './types/placement.ts';
import { bindingCause, singlePodVolumeCause } from './volume-causes.ts';

const unschedulable = (rule: SchedulingRule, field: DecidingField | undefined): Cause | undefined =>
  field && { type: 'unschedulable', rule, ...field };

/** The other pods that had a node while `waiting` had none. */
function placedPods({ evidence }: Subject, waiting: PodHistory): PodHistory[] {
  const moment = waiting.scheduledAt === undefined ? evidence.history.durationMs : waiting.createdAt;
  return evidence.history.pods.filter(
    ({ scheduledAt, goneAt = Number.POSITIVE_INFINITY }) =>
      scheduledAt !== undefined && scheduledAt <= moment && goneAt > moment,
  );
}

function inDomain({ evidence }: Subject, pods: readonly PodHistory[], node: Node, topologyKey: string): PodHistory[] {
  const value = node.metadata.labels?.[topologyKey];
  if (value === undefined) return [];
  const neighbours = evidence.history.nodes.filter(({ metadata }) => metadata.labels?.[topologyKey] === value);
  const names = new Set(neighbours.map(({ metadata }) => metadata.name));
  return pods.filter(({ pod }) => names.has(pod.spec.nodeName ?? ''));
}

function resourcesCause(subject: Subject, waiting: PodHistory, node: Node): Cause | undefined {
  const neighbours = placedPods(subject, waiting).filter(({ pod }) => pod.spec.nodeName === node.metadata.name);
  const allocatable = parseResources(node.status?.allocatable as Record<string, string> | undefined);
  const needed = podRequests(waiting.pod);
  const requested = [...needed].filter(([, amount]) => amount > 0).map(([resource]) => resource);
  for (const { pod } of neighbours) addResources(needed, podRequests(pod));
  const resource = requested.find((name) => needed.get(name)! > (allocatable.get(name) ?? 0));
  if (resource === undefined) {
    const isFull = neighbours.length >= (allocatable.get('pods') ?? 0);
    return isFull ? unschedulable('podCount', { object: subject.name }) : undefined;
  }
  return unschedulable('requests', largestRequest(subject, resource));
}

export function largestRequest(subject: Subject, resource: string): DecidingField {
  const { podSpec } = subject;
  const candidates = [
    { path: 'resources', resources: podSpec.resources },
    ...podSpec.containers.map(({ resources }, i) => ({ path: `containers[${i}].resources`, resources })),
    ...(podSpec.initContainers ?? []).map(({ resources }, i) => ({
      path: `initContainers[${i}].resources`,
      resources,
    })),
  ].flatMap(({ path, resources }) => {
    // A request defaults to the limit.
    const list = resources?.requests?.[resource] === undefined ? 'limits' : 'requests';
    const amount = parseResources(resources?.[list] as Record<string, string> | undefined).get(resource);
    return amount === undefined ? [] : [{ path: `${path}.${list}.${resource}`, amount }];
  });
  const [largest] = candidates.sort((a, b) => b.amount - a.amount);
  // Otherwise a LimitRange supplied the request.
  return podField(subject, largest?.path ?? `containers[0].resources.requests.${resource}`);
}

function termSelects(term: PodAffinityTerm, owner: Pod, other: Pod): boolean {
  const namespaces = term.namespaces?.length ? term.namespaces : [owner.metadata.namespace];
  const inNamespace = term.namespaceSelector !== undefined || namespaces.includes(other.metadata.namespace);
  return inNamespace && !!term.labelSelector && matches(term.labelSelector, other.metadata.labels);
}

/** The plugin checks the pod's affinity, its anti-affinity, and the anti-affinity of the pods that are there. */
function interPodCause(subject: Subject, waiting: PodHistory, node: Node): Cause | undefined {
  const { pod } = waiting;
  const placed = placedPods(subject, waiting);
  const antiAffinityOf = ({ spec }: Pod) => spec.affinity?.podAntiAffinity?.[required] ?? [];
  const isMet = (term: PodAffinityTerm) =>
    inDomain(subject, placed, node, term.topologyKey).some((other) => termSelects(term, pod, other.pod));

  const own = antiAffinityOf(pod).findIndex(isMet);
  if (own >= 0)
    return unschedulable('podAntiAffinity', podField(subject, `affinity.podAntiAffinity.${required}[${own}]`));
  for (const other of placed) {
    const index = antiAffinityOf(other.pod).findIndex(
      (term) => termSelects(term, other.pod, pod) && inDomain(subject, [other], node, term.topologyKey).length > 0,
    );
    const owner = index >= 0 && subjectOfPod(subject.evidence, other);
    if (owner)
      return unschedulable('podAntiAffinity', podField(owner, `affinity.podAntiAffinity.${required}[${index}]`));
  }
  const unmet = (pod.spec.affinity?.podAffinity?.[required] ?? []).findIndex((term) => !isMet(term));
  if (unmet < 0) return undefined;
  return unschedulable('podAffinity', podField(subject, `affinity.podAffinity.${required}[${unmet}]`));
}

function spreadCause(subject: Subject, waiting: PodHistory, node: Node): Cause | undefined {
  const constraints = subject.podSpec.topologySpreadConstraints ?? [];
  const hard = constraints.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule');
  const pathOf = (constraint: TopologySpreadConstraint) =>
    `topologySpreadConstraints[${constraints.indexOf(constraint)}]`;
  const unlabelled = hard.find(({ topologyKey }) => node.metadata.labels?.[topologyKey] === undefined);
  if (unlabelled) return unschedulable('topologyKey', podField(subject, `${pathOf(unlabelled)}.topologyKey`));

  const placed = placedPods(subject, waiting).filter(({ deletedAt }) => deletedAt === undefined);
  // By default, the domains are those of the nodes that match the pod's node affinity, whatever their taints.
  const domainNodes = ({ topologyKey, nodeAffinityPolicy }: TopologySpreadConstraint, nodes: readonly Node[]) =>
    nodes
      .filter(({ metadata }) => metadata.labels?.[topologyKey] !== undefined)
      .filter((each) => nodeAffinityPolicy === 'Ignore' || !nodeSelectionField(subject, each));
  function isViolated(constraint: TopologySpreadConstraint, nodes: readonly Node[]): boolean {
    const { labelSelector, topologyKey, maxSkew } = constraint;
    const selected = placed.filter(({ pod }) => matches(labelSelector, pod.metadata.labels));
    const countAt = (each: Node) => inDomain(subject, selected, each, topologyKey).length;
    return countAt(node) + 1 - Math.min(...domainNodes(constraint, nodes).map(countAt)) > maxSkew;
  }
  const violated = hard.find((constraint) => isViolated(constraint, toleratedNodes(subject)));
  if (violated) return unschedulable('topologySpread', podField(subject, `${pathOf(violated)}.whenUnsatisfiable`));
  const ignoresTaints = hard.find(
    (constraint) => constraint.nodeTaintsPolicy !== 'Honor' && isViolated(constraint, subject.evidence.history.nodes),
  );
  if (ignoresTaints)
    return unschedulable('nodeTaintsPolicy', podField(subject, `${pathOf(ignoresTaints)}.nodeTaintsPolicy`));
  const needsDomains = hard.find(({ minDomains = 1 }) => minDomains > 1);
  if (needsDomains) return unschedulable('minDomains', podField(subject, `${pathOf(needsDomains)}.minDomains`));
  return hard[0] && unschedulable('topologySpread', podField(subject, `${pathOf(hard[0])}.whenUnsatisfiable`));
}

export function hostPortField(subject: Subject): DecidingField | undefined {
  const { containers, hostNetwork } = subject.podSpec;
  if (hostNetwork) return podField(subject, 'hostNetwork');
  for (const container of containers) {
    const index = container.ports?.findIndex(({ hostPort }) => hostPort) ?? -1;
    if (index >= 0) return containerField(subject, container, `ports[${index}].hostPort`);
  }
  return undefined;
}

function pluginCause(subject: Subject, waiting: PodHistory, plugin: string, nodes: readonly Node[]): Cause | undefined {
  const node = nodes[0]!;
  switch (plugin) {
    case 'NodeResourcesFit':
      return resourcesCause(subject, waiting, node);
    case 'InterPodAffinity':
      return interPodCause(subject, waiting, node);
    case 'PodTopologySpread':
      return spreadCause(subject, waiting, node);
    case 'NodeAffinity':
      return unschedulable('nodeAffinity', nodeSelectionField(subject, node));
    case 'TaintToleration':
      return unschedulable('taint', podField(subject, 'tolerations'));
    case 'NodePorts':
      return unschedulable('hostPort', hostPortField(subject));
    case 'VolumeRestrictions':
      return singlePodVolumeCause(subject, waiting);
    case 'VolumeBinding':
    case 'VolumeZone':
      return bindingCause(subject, waiting, nodes);
    default:
      return undefined;
  }
}

/** Nodes that these plugins reject were never meant for the pod, so they come last. */
const exclusions = ['NodeAffinity', 'TaintToleration'];

/** Why no node fitted a pod, with one cause for each plugin that rejected an available node. */
export function schedulingCauses(subject: Subject, waiting: PodHistory): Cause[] {
  const rejected = waiting.failedScheduling?.rejected;
  if (!rejected) return [];
  const available = availableNodes(subject);
  if (available.length === 0) return [{ type: 'noNodeLeft', object: subject.name }];

  const plugins = new Map(rejected.map(({ node, plugin }) => [node, plugin]));
  const listed = available.filter(({ metadata }) => plugins.has(metadata.name));
  const groups = [...Map.groupBy(listed, ({ metadata }) => plugins.get(metadata.name)!)];
  const decisive = groups.filter(([plugin]) => !exclusions.includes(plugin));
  const byAffinity = groups.filter(([plugin]) => plugin === 'NodeAffinity');
  const reported = [decisive, byAffinity, groups].find(({ length }) => length > 0) ?? [];
  // A ReadWriteOncePod volume that was released in the end only made the pod wait for its predecessor to exit.
  const wasReleased = (plugin: string) => plugin === 'VolumeRestrictions' && waiting.scheduledAt !== undefined;
  return reported
    .filter(([plugin]) => !wasReleased(plugin))
    .map(
      ([plugin, nodes]) =>
        pluginCause(subject, waiting, plugin, nodes) ?? { type: 'rejectedByPlugin', plugin, object: subject.name },
    );
}
