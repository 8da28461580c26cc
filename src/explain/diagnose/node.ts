// Diagnoses a node that is NotReady or unschedulable, or has changes that are not in effect yet. The rules in
// faults/ find a node that is stopped, frozen or cut off.

import { pluralize } from '../../base/lib/pluralize.ts';
import type { Node, NodeCondition, Pod } from '../../kubernetes/api/generated/types.ts';
import type { NodeServicesReport } from '../../kubernetes/kubelet/service/report.ts';
import type { Cause } from '../causes/cause.ts';
import { ranked, stuckOn, withFindings } from '../causes/ranking.ts';
import { type ClusterReader, keyOf, type Process } from '../cluster-reader.ts';
import { type Explanation, formatDuration, formatList, joinSentences, sentence } from '../explanation.ts';
import { silenceOf } from '../faults/effects.ts';
import { isUnreachable } from '../faults/state.ts';
import { field, locatedAt, type Observation, record } from '../observation.ts';
import { causesOf } from '../rules/rule.ts';
import { conditionField, conditionOf } from './conditions.ts';
import { controlPlaneCauses } from './control-plane-causes.ts';
import { explainMissingCidr, explainPodNetwork, lacksPodNetwork } from './network/pod-network.ts';
import { nodeCauses, pressures } from './node-causes.ts';
import { silentKubelet, stoppedServices } from './node-services.ts';
import { explainAbsentDockerNode, isAbsentDockerNode } from './storage/location.ts';
import { kubeletVersionField } from './version-skew.ts';

const incidental = (cause: Cause): Cause => ({ ...cause, relevance: 'incidental' });

/** Undefined unless `process` is an etcd that the members on the other nodes no longer list. */
export function explainRemoval(
  node: string,
  { name, membership }: Process,
  processes: readonly Process[],
): Cause | undefined {
  const members = [...(membership?.voters ?? []), ...(membership?.learners ?? [])];
  if (members.includes(name) || !processes.some((other) => members.includes(other.name))) return undefined;
  const listed = record(undefined, `The members of etcd are ${formatList(members, Infinity)}.`, 'etcdctl member list');
  return controlPlaneCauses.etcdMemberRemoved({ node, object: { kind: 'Node', name: node }, evidence: [listed] });
}

/** The node's versions, taints and conditions. The conditions that report no problem share a line. */
function nodeEvidence(node: Node): Observation[] {
  const { conditions = [], nodeInfo } = node.status ?? {};
  const isNotable = ({ type, status }: NodeCondition) => type === 'Ready' || status === 'True';
  const others = conditions.filter((each) => !isNotable(each)).map(({ type, status }) => `${type}=${status}`);
  const taints = node.spec?.taints?.map(({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`);
  return [
    kubeletVersionField(node),
    field(node, 'status.nodeInfo.containerRuntimeVersion', nodeInfo?.containerRuntimeVersion),
    ...conditions.filter(isNotable).map((each) => conditionField(node, each)),
    ...(others.length > 0 ? [field(node, 'status.conditions', others.join(', '))] : []),
    field(node, 'spec.taints', taints?.join(', ')),
  ];
}

/** When the pods of a node that is not Ready are evicted, if any will be. */
function describeEviction({ instant, now }: ClusterReader, node: Node, all: readonly Pod[]): string | undefined {
  const { pods, next } = silenceOf({ instant, nodes: [node], pods: all }, [node.metadata.name]);
  const be = pods === 1 ? 'is' : 'are';
  return next && `Its ${pluralize(pods, 'pod')} ${be} evicted in ${formatDuration(next.at - now)}.`;
}

/** Undefined if the node is Ready and will stay so. */
async function explainUnavailable(
  reader: ClusterReader,
  node: Node,
  pods: readonly Pod[],
  report: NodeServicesReport | undefined,
): Promise<Explanation | undefined> {
  const stopped = report ? stoppedServices(node, report) : [];
  const ready = conditionOf(node, 'Ready');
  if (!ready) {
    const text = 'It has registered, but its kubelet has not reported a status yet.';
    return { state: 'waiting', sentence: text, findings: stopped };
  }
  if (ready.status === 'True') {
    if (stopped.length === 0) return undefined;
    return { state: 'stuck', sentence: 'It still shows as Ready, but is about to become NotReady.', findings: stopped };
  }

  if (stopped.length === 0 && lacksPodNetwork(node)) return explainPodNetwork(reader, node, 'It is NotReady');
  if (ready.status === 'False') {
    const text = `Its kubelet reports that the node is not ready: ${sentence(ready.message ?? '')}`;
    if (stopped.length > 0) return { state: 'stuck', sentence: text, findings: stopped };
    return explainMissingCidr(reader, node) ?? { state: 'waiting', sentence: text };
  }
  const silence = joinSentences('Its kubelet has stopped sending heartbeats.', describeEviction(reader, node, pods));
  const why: Explanation = { state: 'stuck', sentence: silence, findings: stopped };
  if (!report || stopped.length > 0) return why;
  const ruledOut = ['The node is up, and its kubelet and containerd are running.'];
  return { ...why, ruledOut, ...silentKubelet(node, report) };
}

/** For a Ready node. `pending` has what is not in effect on it yet. */
function explainReady(node: Node, pods: readonly Pod[], pending: readonly Cause[]): Explanation {
  const [first, ...others] = ranked(pending);
  const pressured = (node.status?.conditions ?? []).filter(({ type, status }) => pressures[type] && status === 'True');
  if (pressured[0]) {
    const conditions = pressured.map(({ type }) => type);
    const pressure = nodeCauses.nodeUnderPressure({ ...locatedAt(conditionField(node, pressured[0])), conditions });
    return withFindings(stuckOn(pressure), ...pending.map(incidental));
  }
  if (!node.spec?.unschedulable) {
    const text = `It is ready and runs ${pluralize(pods.length, 'pod')}.`;
    return { state: 'ok', warning: first !== undefined, sentence: text, findings: pending };
  }

  // The maintenance for which it was drained comes before the uncordon.
  const place = locatedAt(field(node, 'spec.unschedulable', true));
  const cordon = nodeCauses.nodeIsCordoned({ ...place, object: keyOf(node), pods: pods.length, because: first });
  const facts = first ? ['When the maintenance is done, uncordon the node.'] : [];
  return withFindings({ ...stuckOn(cordon), facts }, ...others.map(incidental));
}

export async function explainNode(reader: ClusterReader, node: Node): Promise<Explanation> {
  if (isAbsentDockerNode(reader, node)) return explainAbsentDockerNode(node);
  const { name } = node.metadata;
  const allPods = await reader.list<Pod>('Pod');
  const pods = allPods.filter((pod) => pod.spec.nodeName === name);
  const report = isUnreachable(reader, name) ? undefined : await reader.servicesOf?.(name);
  const pending = await causesOf(reader, 'nodeSoftware', { node, pods: allPods, report });

  const unavailable = await explainUnavailable(reader, node, pods, report);
  const why = unavailable ? withFindings(unavailable, ...pending.map(incidental)) : explainReady(node, pods, pending);
  return { ...why, observations: [...(why.observations ?? []), ...nodeEvidence(node)] };
}
