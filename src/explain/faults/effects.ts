// What a fault does to the cluster in its current state, and how and when the cluster will react.

import { dateAfter, elapsedSince, type Instant } from '../../base/lib/async/date-steps.ts';
import { isDockerNode } from '../../kubernetes/api/docker-nodes.ts';
import type { Lease, Node, Pod, Taint } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { secondsOnNode, untilEviction } from '../../kubernetes/controllers/tainteviction/toleration.ts';
import type { ActiveFault } from './active-faults.ts';
import { type Effect, effectCauses, type FixedEffect, type NodeEffect, vxlanPort } from './fault-causes.ts';
import type { Outage } from './outages.ts';
import { etcdVoters, isCutFromApi, isDead, isWorking, largestEtcdGroup, type Machines, withRole } from './state.ts';

export interface ClusterState extends Machines {
  instant: Instant;
  nodes: readonly Node[];
  pods: readonly Pod[];
  /** Those of leader election. */
  leases: readonly Lease[];
  etcdLeader?: string | undefined;
}

/** The controller manager's default grace period for a silent node. */
const nodeMonitorGraceMs = 50_000;
const defaultLeaseSeconds = 15;

/** Static pods, whose owner is the Node, and DaemonSet pods tolerate a failed node indefinitely. */
export const staysOnNode = ({ metadata }: Pod): boolean =>
  metadata.ownerReferences?.some(({ kind }) => kind === 'Node' || kind === 'DaemonSet') ?? false;

export const hasEnded = ({ status }: Pod): boolean => status?.phase === 'Succeeded' || status?.phase === 'Failed';

/** Undefined if the pod tolerates its node's taints without a limit, or the node has none yet. */
function msUntilEviction({ nodes, instant }: Pick<ClusterState, 'nodes' | 'instant'>, { spec }: Pod) {
  const node = nodes.find(({ metadata }) => metadata.name === spec.nodeName);
  const taints = node?.spec?.taints?.filter(({ effect }) => effect === 'NoExecute') ?? [];
  const age = ({ timeAdded = '' }: Taint) => elapsedSince(Date.parse(timeAdded), instant) || 0;
  return taints.length > 0 ? untilEviction(taints, (taint) => secondsOnNode(spec.tolerations, taint), age) : undefined;
}

/** How far the cluster has reacted to nodes that have sent no heartbeat since a time. */
export function silenceOf(
  state: Pick<ClusterState, 'nodes' | 'pods' | 'instant'>,
  names: readonly string[],
  since = state.instant.date,
): Pick<NodeEffect, 'stage' | 'pods'> & Pick<Effect, 'next'> {
  const evictable = state.pods.filter(
    (pod) => names.includes(pod.spec.nodeName ?? '') && !staysOnNode(pod) && !hasEnded(pod),
  );
  const remaining = evictable.filter(({ metadata }) => !metadata.deletionTimestamp);
  if (state.nodes.some((node) => names.includes(node.metadata.name) && isReady(node))) {
    const next = { text: 'NotReady', at: dateAfter(since, nodeMonitorGraceMs, state.instant) };
    return { stage: 'undetected', pods: remaining.length, next };
  }
  const waits = remaining.flatMap((pod) => msUntilEviction(state, pod) ?? []);
  if (waits.length === 0) return { stage: remaining.length < evictable.length ? 'evicted' : 'notReady', pods: 0 };
  const next = { text: 'pods evicted', at: state.instant.date + Math.min(...waits) };
  return { stage: 'evicting', pods: waits.length, next };
}

const fixed = (effect: FixedEffect) => effectCauses.fixedEffect({ effect });

const hostsControlPlane = ({ processes, faults }: Machines, node: string) =>
  processes.some(({ name, state }) => faults.hosts[name] === node && state !== 'absent');

function machineOf({ name, how, nodes }: ActiveFault, state: ClusterState): NodeEffect['machine'] {
  if (how === 'rackOff') return how;
  if (how === 'rackCut') return nodes.every((node) => state.faults.racks[node] === name) ? how : undefined;
  if (!nodes.includes(name)) return undefined;
  if (how === 'cut' || how === 'frozen') return how;
  // A Docker Engine keeps its containers running if the node's process fails.
  const isDocker = isDockerNode(state.nodes.find(({ metadata }) => metadata.name === name));
  return how === 'failed' && isDocker ? 'cut' : 'off';
}

function nodeEffect(fault: ActiveFault, state: ClusterState, outages: readonly Outage[]): Effect {
  const { name, nodes, since } = fault;
  const isUnwatched = outages.some(({ role }) => role !== 'kube-scheduler');
  if (isUnwatched && hostsControlPlane(state, name)) return fixed('controlPlaneLost');
  const reaction = isUnwatched ? { stage: 'unwatched' as const, pods: 0 } : silenceOf(state, nodes, since);
  return effectCauses.nodesUnavailable({ machine: machineOf(fault, state), nodes, ...reaction });
}

/** For a fault that its target survives. */
function degradation({ name, role, how }: ActiveFault, state: ClusterState): FixedEffect | undefined {
  const isMember = role === 'etcd';
  if (how === 'mtu') return 'mtu';
  if (how === 'blockedUdpPorts') return state.faults.router[how]?.includes(vxlanPort) ? 'vxlanBlocked' : 'portBlocked';
  if (how === 'lossy') return isMember ? 'raftLoss' : 'packetLoss';
  if (how === 'skewed') return role === 'kube-controller-manager' ? 'managerSkew' : 'skew';
  if (how === 'full' && !state.processes.some((each) => each.name === name && isDead(each))) {
    if (isMember) return 'fullMember';
    return hostsControlPlane(state, name) ? 'fullControlPlane' : 'fullDisk';
  }
  if (how !== 'slow') return undefined;
  if (!isMember) return 'delayed';
  if (state.etcdLeader === name) return 'slowLeader';
  const others = largestEtcdGroup(state).filter((each) => each.name !== name);
  if (others.length <= etcdVoters(state.processes).length / 2) return 'slowNeededFollower';
  return state.etcdLeader ? 'slowFollower' : 'delayed';
}

function memberEffect({ name, how }: ActiveFault, state: ClusterState): Effect {
  const voters = etcdVoters(state.processes);
  if (!voters.some((each) => each.name === name)) return fixed('notVoter');
  const others = largestEtcdGroup(state).filter((each) => each.name !== name);
  const { etcdLeader: leader } = state;
  if (!leader || others.some((each) => each.name === leader))
    return effectCauses.etcdKeepsQuorum({ leader, others: others.length, total: voters.length });
  return effectCauses.etcdElects({ others: others.length, returns: how === 'cut' || how === 'frozen' });
}

function replicaEffect({ name, role = '', how }: ActiveFault, state: ClusterState): Effect {
  const others = withRole(state.processes, role)
    .filter((each) => each.name !== name && isWorking(state.faults, each) && !isCutFromApi(state, each))
    .map((each) => each.name);
  if (role === 'kube-apiserver') return effectCauses.apiServerFailover({ others, hangs: how === 'frozen' });

  const lease = state.leases.find(({ metadata }) => metadata.name === role)?.spec;
  const holder = lease?.holderIdentity?.split('_')[0];
  if (holder !== name)
    return effectCauses.otherReplicaLeads({ leader: holder || others.join(' or '), hasStandby: others.length > 1 });
  const durationMs = (lease?.leaseDurationSeconds ?? defaultLeaseSeconds) * 1000;
  const at = dateAfter(Date.parse(lease?.renewTime ?? ''), durationMs, state.instant);
  return { ...effectCauses.standbyTakesOver({ others }), next: { text: `${others.join(' or ')} takes over`, at } };
}

export function effectOf(fault: ActiveFault, state: ClusterState, outages: readonly Outage[]): Effect {
  const { name, role, how, nodes } = fault;
  if (how === 'requests') {
    const rules = state.faults.requests.filter(({ user }) => user === name).map(({ rule }) => rule);
    return effectCauses.requestsFail({
      rules: rules.map(({ fault: kind, resource }) => (resource ? `${kind} for ${resource}` : kind)),
    });
  }
  const survived = degradation(fault, state);
  if (survived) return fixed(survived);

  const isMachine = role === 'node' || how === 'rackOff' || how === 'rackCut';
  const outage = outages.find(({ because }) => because.culprits.some((each) => each.name === name));
  if (outage) return isMachine ? fixed('controlPlaneLost') : outage;
  if (nodes.length > 0) return nodeEffect(fault, state, outages);
  if (!role || isMachine) return fixed(how === 'link' ? 'link' : 'links');
  // Without the API, no replica can take over.
  const blocking = outages.find((each) => each.blocksApi || each.role === role);
  if (blocking) return blocking;
  return role === 'etcd' ? memberEffect(fault, state) : replicaEffect(fault, state);
}
