// The causes that faults give: each fault, its effect, and the outage that several of them add up to.

import { pluralize } from '../../base/lib/pluralize.ts';
import { type Cause, defineCauses, wordsOf } from '../causes/cause.ts';
import { type Fix, formatList, joinSentences } from '../explanation.ts';
import type { Cut } from './state.ts';

/** Flannel's default. */
export const vxlanPort = 8472;

/** For each kind of fault: what its target is or has, and the verb of its remedy. */
const kinds = {
  off: ['is stopped', 'Start'],
  // It has crashed, or is a static pod that does not run. Only this one is not injected.
  failed: ['is down', 'Start'],
  frozen: ['is frozen', 'Unfreeze'],
  cut: ['is partitioned', 'Reconnect'],
  full: ['has a full disk', 'Free space on'],
  slow: ['has high latency', 'Restore'],
  lossy: ['has packet loss', 'Restore'],
  skewed: ['has clock skew', 'Restart'],
  rackOff: ['is powered off', 'Power on'],
  rackCut: ['is cut off', 'Reconnect'],
  requests: ['has request faults', 'Clear the faults of'],
} as const;

export type FaultKind = keyof typeof kinds | 'link' | 'blockedUdpPorts' | 'mtu';

export interface FaultTarget {
  /** A process, a rack, a user, or the two ends of a link. For the router, the faulty setting's value. */
  name: string;
  /** Of a process. */
  role?: string;
  how: FaultKind;
  /** The cuts that make it up. */
  cuts?: readonly Cut[];
}

export interface Effect extends Cause {
  /** The cluster's next automatic reaction, and its time in cluster ms. */
  next?: { text: string; at: number } | undefined;
}

export interface Fault extends Cause, FaultTarget {
  /** The nodes that it stops, or cuts off from the API servers. */
  nodes: readonly string[];
  effect: Effect;
}

/** What a fault's target is or has: "is frozen". */
export const predicateOf = (how: keyof typeof kinds): string => kinds[how][0];

/** For faults of one kind. */
export function titleOf(faults: readonly Pick<FaultTarget, 'name' | 'how'>[]): string {
  const { name, how } = faults[0]!;
  if (how === 'blockedUdpPorts') return `The router blocks UDP ${name}`;
  if (how === 'mtu') return `The router’s MTU is ${name}`;
  if (how === 'link') return faults.map((each) => `The link between ${each.name} is cut`).join('. ');
  const predicate = predicateOf(how);
  const plural = predicate.replace(/^is/, 'are').replace(/^has/, 'have');
  return `${formatList(faults.map((each) => each.name))} ${faults.length > 1 ? plural : predicate}`;
}

/** A clause about a fault that has ended: "node-2 was frozen". */
export function pastStateOf({ name, how }: Pick<FaultTarget, 'name' | 'how'>): string {
  if (how === 'blockedUdpPorts' || how === 'mtu') return 'the router had a fault';
  if (how === 'link') return `the link between ${name} was cut`;
  return `${name} ${predicateOf(how).replace(/^is/, 'was').replace(/^has/, 'had')}`;
}

/** Also the label of the button that applies it. */
export function remedyOf({ name, how }: Pick<FaultTarget, 'name' | 'how'>): string {
  if (how === 'blockedUdpPorts') return 'Unblock';
  if (how === 'mtu') return 'Restore the MTU';
  return how === 'link' ? 'Restore the link' : `${kinds[how][1]} ${name}`;
}

export const startNodeCommand = (node: string) => `minikube node start ${node}`;

type Culprit = Pick<FaultTarget, 'name' | 'role' | 'how'>;

function adviceFor(fault: Culprit): Fix {
  const text = fault.how === 'blockedUdpPorts' ? 'Unblock the port.' : `${remedyOf(fault)}.`;
  const isStopped = ['off', 'failed', 'rackOff'].includes(fault.how);
  const command = isStopped && fault.role === 'node' && { command: startNodeCommand(fault.name) };
  return { text, outsidePod: true, ...(isStopped && { start: fault.name }), ...command };
}

export const faultCauses = defineCauses({
  activeFault: (fault: FaultTarget & Pick<Fault, 'nodes' | 'effect'>) => ({
    text: `${titleOf([fault])}. ${wordsOf(fault.effect).text}`,
    advice: adviceFor(fault),
  }),
  processesUnavailable({ culprits }: { culprits: readonly Culprit[] }) {
    const titles = [...Map.groupBy(culprits, ({ how }) => how).values()].map((group) => `${titleOf(group)}.`);
    return { text: joinSentences(...titles), advice: culprits[0] && adviceFor(culprits[0]) };
  },
  nodeRecovering: ({ name, isReady }: { name: string; isReady: boolean }) =>
    isReady
      ? `${name} has just been started, and its containers are starting again.`
      : `${name} is recovering from a fault. It becomes Ready when its kubelet reports again.`,
  podsOnUnavailableNode: ({ pods, node }: { pods: readonly string[]; node: string }) =>
    pods.length === 0
      ? `Its node ${node} is unavailable, so the pod's status is out of date.`
      : `${formatList(pods)} ${pods.length === 1 ? 'is' : 'are'} on ${node}, which is unavailable.`,
  podsOnDegradedNode: ({ node }: { node: string }) => `It runs on ${node}.`,
});

const containersUnaffected = 'Running containers are unaffected.';
const absent = (isDead: boolean) => (isDead ? 'running' : 'available');

export const outageCauses = defineCauses({
  etcdLacksQuorum: ({ available, total }: { available: number; total: number }) =>
    `Quorum is lost, with ${available} of ${pluralize(total, 'etcd member')} available: writes and linearizable reads fail. ${containersUnaffected}`,
  voterNeverStarted: ({ member, canStart }: { member: string; canStart: boolean }) => ({
    text: `Quorum is lost: the etcd member ${member} was added as a voter, but has never started. That raised the quorum from 1 to 2, so etcd commits nothing, not even its removal. ${containersUnaffected}`,
    advice: {
      text: 'Start the new member. On a control-plane node, you can instead add `--force-new-cluster` to the manifest of the old one, and delete that flag once etcd is back. No data is lost. Next time, add a member with `--learner`.',
      ...(canStart && { start: member }),
    },
  }),
  noApiServer: ({ isDead }: { isDead: boolean }) =>
    `No API server is ${absent(isDead)}: kubectl, controllers and kubelets cannot read or change any object. ${containersUnaffected}`,
  etcdUnreachable: () =>
    `No API server can reach etcd's quorum, so no object can be read or changed. ${containersUnaffected}`,
  etcdReadOnly: () => `Too few etcd members can write their log, so the cluster is read-only. ${containersUnaffected}`,
  noControllerManager: ({ isDead }: { isDead: boolean }) =>
    `No controller manager is ${absent(isDead)}: changes to the desired state are stored, but no controller reconciles them. ${containersUnaffected}`,
  noScheduler: ({ isDead }: { isDead: boolean }) =>
    `No scheduler is ${absent(isDead)}: new pods stay Pending. ${containersUnaffected}`,
});

/** The states of a node that stops sending heartbeats, in order. */
type NodeStage = 'undetected' | 'notReady' | 'evicting' | 'evicted' | 'unwatched';

function describeStage(stage: NodeStage, pods: number, isOne: boolean): string {
  const [its, subject] = isOne ? ['its', 'The node is'] : ['their', 'The nodes are'];
  const those = pods === 1 ? `${its} pod` : `${its} ${pods} pods`;
  const eviction = pods > 0 ? `; ${those} ${pods === 1 ? 'is' : 'are'} evicted 5 min later by default` : '';
  const stages: Record<NodeStage, string> = {
    undetected: `, and the control plane has not detected it yet. After 50 s without a heartbeat ${subject.toLowerCase()} marked NotReady${eviction}.`,
    notReady: `. ${subject} NotReady, so new pods are scheduled elsewhere.`,
    evicting: `. ${subject} NotReady, and the cluster evicts ${those} when ${pods === 1 ? 'its' : 'their'} toleration expires. ReplicaSets replace theirs; StatefulSets wait for the node.`,
    evicted: `. ${subject} NotReady, and ${its} evicted pods stay Terminating until a kubelet confirms that they have stopped.`,
    unwatched: '. The control plane is unavailable, so no pod is replaced or evicted.',
  };
  return stages[stage];
}

/** What a fault does that is the same in every state of the cluster. */
const fixedEffects = {
  delayed:
    'Its requests and responses are delayed. It is still running, so there is no failover unless its heartbeats time out.',
  slowLeader:
    'It is the leader, so every write waits for a delayed round trip. It remains the leader while its heartbeats keep arriving.',
  slowFollower: 'The other members form a quorum without it, so commits do not wait for it.',
  slowNeededFollower: 'The other members have no quorum without it, so writes wait for it.',
  raftLoss:
    'Raft retransmits lost messages, so writes are slower but no acknowledged write is lost. A follower that misses heartbeats for the election timeout starts an election.',
  packetLoss: 'Some packets to and from its pods are dropped. TCP retransmits them, so connections slow down.',
  managerSkew:
    'While it is the leader, CronJobs run early and its timestamps are in the future. Leader election is unaffected: each process measures the Lease duration on its own clock.',
  skew: 'Its timestamps are in the future. Leader election and Leases are unaffected: each process measures durations on its own clock.',
  fullMember:
    'It accepts no writes, because a Raft member must persist its log. If the others are a quorum, they continue without it. Otherwise the cluster is read-only.',
  fullControlPlane: 'Its etcd member accepts no writes until there is space. Real etcd would exit.',
  fullDisk: 'Its next disk write will fail.',
  notVoter: 'It is not a voter, so the quorum does not depend on it.',
  controlPlaneLost:
    'The control plane is unavailable, so no pod is scheduled, replaced or evicted. Containers on the workers keep running.',
  link: 'They cannot reach each other.',
  links: 'It cannot reach most other processes.',
  vxlanBlocked:
    "It is Flannel's default port for VXLAN. While Flannel uses it, pods in different racks cannot reach each other. The nodes still can, and stay Ready.",
  portBlocked: 'Only traffic between racks that uses it is dropped.',
  mtu: 'It drops larger packets without an ICMP error, so between racks small transfers work and large ones hang.',
};

export type FixedEffect = keyof typeof fixedEffects;

const machineStates = {
  off: 'Its containers have stopped',
  cut: 'Its containers are running but unreachable',
  frozen: 'Its containers are frozen',
  rackOff: 'Its nodes share one power supply, so they all stopped at once',
  rackCut: 'Its nodes still reach each other, but nothing outside the rack',
};

export interface NodeEffect {
  /** Undefined if the nodes are not the fault's own target. */
  machine: keyof typeof machineStates | undefined;
  nodes: readonly string[];
  stage: NodeStage;
  /** How many pods have yet to be evicted. */
  pods: number;
}

export const effectCauses = defineCauses({
  fixedEffect: ({ effect }: { effect: FixedEffect }) => fixedEffects[effect],
  nodesUnavailable({ machine, nodes, stage, pods }: NodeEffect) {
    const state = machine ? machineStates[machine] : `${formatList(nodes)} cannot reach an API server`;
    return state + describeStage(stage, pods, nodes.length === 1);
  },
  etcdElects: ({ others, returns }: { others: number; returns: boolean }) =>
    `The other ${others} members elect a leader after the election timeout. Writes wait until then; no acknowledged write is lost.${returns ? ' When it returns, it catches up with the leader.' : ''}`,
  etcdKeepsQuorum({ leader, others, total }: { leader: string | undefined; others: number; total: number }) {
    const minimum = `${pluralize(others, 'member')} of ${total} ${others === 1 ? 'is' : 'are'} the minimum for a quorum: if one more fails, writes stop.`;
    const hasSpare = others - 1 > total / 2;
    const quorum = leader
      ? `The leader ${leader} has a quorum, so writes continue.`
      : 'The other members have a quorum, so writes wait at most for an election.';
    return joinSentences(quorum, hasSpare ? '' : minimum);
  },
  apiServerFailover: ({ others, hangs }: { others: readonly string[]; hangs: boolean }) =>
    `${hangs ? 'It accepts requests but does not respond, so its clients hang until it resumes or they time out. ' : ''}Requests go to ${formatList(others)}.`,
  standbyTakesOver: ({ others }: { others: readonly string[] }) =>
    `It was the leader. ${others.join(' or ')} is on standby and takes over once the Lease has not been renewed for 15 s.`,
  otherReplicaLeads: ({ leader, hasStandby }: { leader: string; hasStandby: boolean }) =>
    `${leader} is the leader${hasStandby ? '' : ', with no standby'}.`,
  requestsFail: ({ rules }: { rules: readonly string[] }) =>
    `The API server injects these into its requests: ${formatList(rules)}.`,
});
