// Diagnoses an unscheduled pod. The scheduler's message only counts nodes per reason, so the nodes are checked again to
// report names and quantities.

import { elapsedSince } from '../../../base/lib/async/date-steps.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '../../../kubernetes/api/generated/types.ts';
import { isPodTerminal } from '../../../kubernetes/api/helpers/phase.ts';
import { semanticEqual } from '../../../kubernetes/client/equality.ts';
import { patchOf } from '../../causes/edit.ts';
import { causeIn, stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, find } from '../../cluster-reader.ts';
import { type Explanation, joinSentences } from '../../explanation.ts';
import { field, locatedAt, record } from '../../observation.ts';
import { causesOf } from '../../rules/rule.ts';
import { explainStopped } from '../control-plane.ts';
import { explainPodNetwork, lacksPodNetwork } from '../network/pod-network.ts';
import { schedulerMessage } from '../pods/pod-fields.ts';
import { explainLocation } from '../storage/location.ts';
import { explainClaim, explainUnreachable, missingClaim } from '../storage/pvc.ts';
import { explainDevices } from './devices.ts';
import { type Refusal, refusalCauses } from './refusal-causes.ts';
import { nameOf, type Placement } from './refusals.ts';
import { delegatedResources } from './scheduler-configuration.ts';
import { schedulingCauses } from './scheduling-causes.ts';

const volumeRefusal = /persistentvolume|volume node affinity|persistent volumes/i;
const refusalDueToOtherPods = /Insufficient|Too many pods|free ports|anti-affinity|ReadWriteOncePod/;
/** How long a pod may wait for the scheduler before its configuration is suspected. */
const schedulingDelayMs = 3000;

export async function explainUnscheduled(reader: ClusterReader, pod: Pod): Promise<Explanation> {
  const gates = pod.spec.schedulingGates ?? [];
  if (gates.length > 0) {
    const location = locatedAt(field(pod, 'spec.schedulingGates', gates));
    const edit = patchOf(location.object, { spec: { schedulingGates: null } });
    return stuckOn(schedulingCauses.schedulingGated({ ...location, edit, gates: gates.map(({ name }) => name) }));
  }

  const condition = pod.status?.conditions?.find(({ type }) => type === 'PodScheduled');
  // The scheduler sets no condition on a pod whose ResourceClaims are missing.
  const devices = await explainDevices(reader, pod, condition?.message ?? '');
  if (devices) return devices;
  if (condition?.status !== 'False') {
    const schedulers = reader.processes.filter(({ role }) => role === 'kube-scheduler');
    if (schedulers.length > 0 && schedulers.every(({ state }) => state !== 'running')) {
      return explainStopped(reader, schedulers[0]!, 'No scheduler is running, so it cannot be assigned to a node.');
    }
    const age = elapsedSince(Date.parse(pod.metadata.creationTimestamp ?? ''), reader.instant);
    const findings = age > schedulingDelayMs ? await causesOf(reader, 'unprocessedPod', pod) : [];
    const about = findings.find(schedulingCauses.schedulerMisconfigured.is)?.object;
    if (findings.length > 0) return { state: 'stuck', sentence: '', findings, ...(about && { about }) };
    return { state: 'waiting', sentence: 'The scheduler has not processed it yet.' };
  }

  const message = condition.message ?? '';
  if (condition.reason === 'SchedulerError' && message.startsWith('extender ')) {
    return stuckOn(schedulingCauses.extenderFailed({ ...locatedAt(schedulerMessage(pod, message)), message }));
  }
  const nodes = await reader.list<Node>('Node');
  const pods = (await reader.list<Pod>('Pod')).filter((each) => each.spec.nodeName && !isPodTerminal(each));
  const placement = { pod, nodes, pods, message, ignored: await delegatedResources(reader, pod, message) };
  const refusals = (await causesOf(reader, 'placement', placement)) as Refusal[];
  const claims = await waitingClaims(reader, pod, message);
  // A claim that waits for the pod to be scheduled is not what keeps it from being scheduled.
  if (claims && (claims.state === 'stuck' || !refusals.some(refusalCauses.pinnedByVolume.is))) return claims;
  if (nodes.length === 0) {
    const evidence = [record(undefined, 'No resources found', 'kubectl get nodes')];
    return stuckOn(schedulingCauses.clusterHasNoNodes({ evidence }));
  }
  if (nodes.every(lacksPodNetwork) && /untolerated taint/.test(message)) {
    return explainPodNetwork(reader, nodes[0]!, 'It is unschedulable, because every node is NotReady');
  }
  return explainNodes(reader, placement, refusals);
}

/** The first of the pod's claims that is stuck, or else the first that is waiting. */
async function waitingClaims(reader: ClusterReader, pod: Pod, message: string): Promise<Explanation | undefined> {
  if (!volumeRefusal.test(message)) return undefined;
  let waiting: Explanation | undefined;
  for (const volume of pod.spec.volumes ?? []) {
    const ephemeralClaim = volume.ephemeral ? `${pod.metadata.name}-${volume.name}` : undefined;
    const name = volume.persistentVolumeClaim?.claimName ?? ephemeralClaim;
    if (!name) continue;
    const key = { kind: 'PersistentVolumeClaim', namespace: pod.metadata.namespace, name };
    const claim = await find<PersistentVolumeClaim>(reader, key);
    if (!claim) return missingClaim(reader, pod, volume, name);
    const why = await explainClaim(reader, claim);
    if (why.state !== 'ok') {
      const text = joinSentences(`It is waiting for its PVC \`${name}\`.`, why.sentence);
      const observations = [...(why.observations ?? []), schedulerMessage(pod, message)];
      const pending = { ...why, sentence: text, observations, about: key };
      if (why.state === 'stuck') return pending;
      waiting ??= pending;
    }
    const unreachable = await explainUnreachable(reader, claim);
    if (unreachable) return unreachable;
  }
  return waiting;
}

/**
 * Whether an unschedulable pod fits on the node of `old` once that is gone. Rules between pods are assumed to hold if
 * they are those of `old`.
 */
export async function fitsInPlaceOf(reader: ClusterReader, pod: Pod, old: Pod): Promise<boolean> {
  const { message = '' } = pod.status?.conditions?.find(({ type }) => type === 'PodScheduled') ?? {};
  if (!refusalDueToOtherPods.test(message)) return false;
  const rules = ({ spec }: Pod) => [spec.affinity, spec.topologySpreadConstraints];
  const node = await find<Node>(reader, { kind: 'Node', name: old.spec.nodeName ?? '' });
  if (!node || !semanticEqual(rules(pod), rules(old))) return false;
  const others = (await reader.list<Pod>('Pod')).filter(
    (each) => each.metadata.uid !== old.metadata.uid && !isPodTerminal(each),
  );
  const refusals = await causesOf(reader, 'placement', { pod, nodes: [node], pods: others, message: '', ignored: [] });
  return refusals.length === 0;
}

async function explainNodes(
  reader: ClusterReader,
  { pod, nodes, message }: Placement,
  refusals: Refusal[],
): Promise<Explanation> {
  const reported = schedulerMessage(pod, message);
  const names = nodes.map(nameOf);
  const refusing = new Set(refusals.flatMap((refusal) => refusal.nodes));
  // Rules between pods count nodes without naming them.
  const isCounted = refusals.some((refusal) => refusal.nodes.length === 0);
  // If a node refuses it for a reason that only the scheduler knows, the other nodes' reasons are not the cause.
  if (!isCounted && refusing.size < names.length)
    return stuckOn(schedulingCauses.refusedByScheduler({ ...locatedAt(reported), message }));

  // A change to any but the node that is closest to accepting the pod would leave it Pending.
  const against = (node: string) => refusals.filter((refusal) => refusal.nodes.includes(node));
  const cost = (node: string) => against(node).reduce((sum, refusal) => sum + costOfRemoving(refusal), 0);
  const [closest = ''] = names.toSorted((a, b) => cost(a) - cost(b));
  const reasons = against(closest).length > 0 ? against(closest).map((each) => ({ ...each, closest })) : refusals;
  const unanimous = reasons.filter((refusal) => refusal.nodes.length === nodes.length);
  if (unanimous.length === 0) {
    const location = locatedAt(reported, ...refusals.flatMap(({ evidence }) => evidence));
    const easiest = reasons.find(
      (each) => !refusalCauses.nodesUnfit.is(each) && !refusalCauses.pinnedByVolume.is(each),
    );
    return stuckOn(schedulingCauses.refusedForSeveralReasons({ ...location, refusals, easiest }));
  }

  // That no node can mount a volume has a more specific cause.
  const pinned = unanimous.find(refusalCauses.pinnedByVolume.is);
  const volume = pinned?.object && (await find<PersistentVolume>(reader, pinned.object));
  const elsewhere = volume && explainLocation(volume, nodes);
  const findings = unanimous.map((each) => (elsewhere && each === pinned ? (causeIn(elsewhere) ?? each) : each));
  return { state: 'stuck', sentence: '', findings, facts: elsewhere?.facts ?? [], observations: [reported] };
}

const removalCosts = { command: 1, manual: 2, intendedPenalty: 10 };

/** How undesirable it is to remove a refusal. One that a single command removes costs least. */
function costOfRemoving({ isIntended, hasRemedy }: Refusal): number {
  const effort = hasRemedy ? removalCosts.command : removalCosts.manual;
  return isIntended ? effort + removalCosts.intendedPenalty : effort;
}
