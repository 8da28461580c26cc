// Describes the effect of a process fault, and how and when the cluster will react.

import { isDockerNode } from '../../api/docker-nodes.ts';
import type { Node } from '../../api/generated/types.ts';
import { dateAfter, type Instant } from '../../lib/async/date-steps.ts';
import { pluralize } from '../../lib/pluralize.ts';
import type { Process } from '../cluster-reader.ts';
import { formatList } from '../explanation.ts';
import { etcdVoters, explainControlPlane } from './control-plane.ts';

/**
 * 'off': killed or crashed. 'cut': partitioned. 'frozen': suspended. 'slow': added latency. 'lossy': packet loss.
 * 'skewed': clock skew. 'full': disk full.
 */
export type FaultKind = 'off' | 'cut' | 'frozen' | 'slow' | 'lossy' | 'skewed' | 'full';

export interface FaultyProcess extends Process {
  how: FaultKind;
  /** Cluster ms. */
  since: number;
}

export interface FaultContext {
  now?: Instant;
  /** Every process. One that is down, partitioned or frozen is not 'running'. */
  processes: readonly Process[];
  /** The etcd leader, if known. */
  storeLeader?: string | undefined;
  /** The leader election Lease of the process's role: its holder and expiry. */
  lease?: { holder: string; until: number } | undefined;
  node?: Node | undefined;
  /** Whether the node runs the control plane's static pods. */
  isControlPlane?: boolean;
  /** Pods on the node. */
  pods?: number;
}

export interface FaultImpact {
  sentence: string;
  /** The cluster's next automatic reaction, and its time in cluster ms. */
  next?: { text: string; at: number };
}

/** The controller manager's default grace period for a silent node, and how long a pod then tolerates the node. */
const nodeMonitorGraceMs = 50_000;
const defaultTolerationMs = 300_000;

export function faultImpact(faulty: FaultyProcess, context: FaultContext): FaultImpact {
  const outage = context.isControlPlane ? controlPlaneOutage(faulty, context) : undefined;
  if (outage) return { sentence: outage };
  const degradation = describeDegradation(faulty, context);
  if (degradation) return { sentence: degradation };
  if (faulty.how === 'full') return faultImpact({ ...faulty, how: 'off' }, context);
  if (faulty.role === 'node') return nodeImpact(faulty, context);

  const sameRole =
    faulty.role === 'etcd'
      ? etcdVoters(context.processes)
      : context.processes.filter(({ role }) => role === faulty.role);
  if (faulty.role === 'etcd' && !sameRole.some(({ name }) => name === faulty.name)) {
    return { sentence: 'It is not a voter, so the quorum does not depend on it.' };
  }

  const withFaultsAsKilled = sameRole.map((each) => (each.state === 'running' ? each : { ...each, state: 'killed' }));
  const roleOutage = explainControlPlane(withFaultsAsKilled);
  if (roleOutage) return { sentence: describeHang(faulty) + roleOutage.sentence };
  const others = sameRole.filter(({ name, state }) => name !== faulty.name && state === 'running');
  if (faulty.role === 'etcd') return { sentence: describeEtcdFault(faulty, context, others.length, sameRole.length) };
  if (faulty.role === 'kube-apiserver') {
    return { sentence: `${describeHang(faulty)}Requests go to ${formatList(others.map(({ name }) => name))}.` };
  }

  const { lease } = context;
  const successors = others.map(({ name }) => name).join(' or ');
  if (lease?.holder === faulty.name) {
    return {
      sentence: `It was the leader. ${successors} is on standby and takes over once the Lease has not been renewed for 15 s.`,
      next: { text: `${successors} takes over`, at: lease.until },
    };
  }
  const standby = others.length > 1 ? '' : ', with no standby';
  return { sentence: `${lease?.holder ?? successors} is the leader${standby}.` };
}

const describeHang = ({ how, role }: FaultyProcess) =>
  how === 'frozen' && role === 'kube-apiserver'
    ? 'It accepts requests but does not respond, so its clients hang until it resumes or they time out. '
    : '';

function describeEtcdFault(faulty: FaultyProcess, { storeLeader }: FaultContext, others: number, all: number): string {
  const quorum = Math.floor(all / 2) + 1;
  const be = others === 1 ? 'is' : 'are';
  const spare =
    others > quorum
      ? ''
      : ` ${pluralize(others, 'member')} of ${all} ${be} the minimum for a quorum: if one more fails, writes stop.`;
  const later = faulty.how === 'off' ? '' : ' When it returns, it catches up with the leader.';
  if (!storeLeader || storeLeader === faulty.name) {
    return `The other ${others} members elect a leader after the election timeout. Writes wait until then; no acknowledged write is lost.${later}`;
  }
  return `The leader ${storeLeader} has a quorum, so writes continue.${spare}${later}`;
}

/** For a control-plane node whose fault the other nodes cannot make up for. */
function controlPlaneOutage({ how }: FaultyProcess, { processes }: FaultContext): string | undefined {
  const members = etcdVoters(processes);
  if (how === 'full') return 'Its etcd member accepts no writes until there is space. Real etcd would exit.';
  if (how === 'cut' && members.length === 1) {
    return 'The control plane cannot reach the workers, and marks them NotReady after 50 s. Their containers keep running.';
  }
  const hasQuorum = members.filter(({ state }) => state === 'running').length > members.length / 2;
  if (hasQuorum || !['off', 'cut', 'frozen'].includes(how)) return undefined;
  return 'The control plane is unavailable, so no pod is scheduled, replaced or evicted. Containers on the workers keep running.';
}

function nodeImpact(
  { how, since, state }: FaultyProcess,
  { node, pods = 0, now = { date: since } }: FaultContext,
): FaultImpact {
  const ready = node?.status?.conditions?.find(({ type }) => type === 'Ready');
  // A Docker Engine keeps its containers running if the node's process fails.
  const isDocker = isDockerNode(node);
  const effects: Partial<Record<FaultKind, string>> = {
    off: 'Its containers have stopped',
    cut: 'Its containers are running but unreachable',
    frozen: 'Its containers are frozen',
  };
  const containers = effects[isDocker && state === 'failed' ? 'cut' : how];
  const those = pods === 1 ? 'its pod' : `its ${pods} pods`;
  if (ready?.status === 'True') {
    const be = pods === 1 ? 'is' : 'are';
    const eviction = pods > 0 ? `; ${those} ${be} evicted 5 min later by default` : '';
    return {
      sentence: `${containers}, and the control plane has not detected it yet. After 50 s without a heartbeat the node is marked NotReady${eviction}.`,
      next: { text: 'NotReady', at: dateAfter(since, nodeMonitorGraceMs, now) },
    };
  }

  const changed = Date.parse(ready?.lastTransitionTime ?? '');
  if (pods === 0 || Number.isNaN(changed)) {
    return { sentence: `${containers}. The node is NotReady, so new pods are scheduled elsewhere.` };
  }
  return {
    sentence: `${containers}. By default the cluster evicts ${those} after 5 min, except for DaemonSet pods. ReplicaSets replace theirs; StatefulSets wait for the node.`,
    next: { text: 'pods evicted', at: dateAfter(changed, defaultTolerationMs, now) },
  };
}

/** Describes a fault that the process survives. */
function describeDegradation(
  { how, role, name, state }: FaultyProcess,
  { storeLeader, processes }: FaultContext,
): string | undefined {
  if (how === 'slow') {
    if (role !== 'etcd') {
      return 'Its requests and responses are delayed. It is still running, so there is no failover unless its heartbeats time out.';
    }
    const members = etcdVoters(processes);
    const others = members.filter((each) => each.name !== name && each.state === 'running');
    if (storeLeader !== name && others.length <= members.length / 2) {
      return 'The other members have no quorum without it, so writes wait for it.';
    }
    return storeLeader === name
      ? 'It is the leader, so every write waits for a delayed round trip. It remains the leader while its heartbeats keep arriving.'
      : 'The other members form a quorum without it, so commits do not wait for it.';
  }
  if (how === 'lossy') {
    return role === 'etcd'
      ? 'Raft retransmits lost messages, so writes are slower but no acknowledged write is lost. A follower that misses heartbeats for the election timeout starts an election.'
      : 'Some packets to and from its pods are dropped. TCP retransmits them, so connections slow down.';
  }
  if (how === 'skewed') {
    return role === 'kube-controller-manager'
      ? 'While it is the leader, CronJobs run early and its timestamps are in the future. Leader election is unaffected: each process measures the Lease duration on its own clock.'
      : 'Its timestamps are in the future. Leader election and Leases are unaffected: each process measures durations on its own clock.';
  }
  if (how === 'full' && state === 'running') {
    return role === 'etcd'
      ? 'It accepts no writes, because a Raft member must persist its log. If the others are a quorum, they continue without it. Otherwise the cluster is read-only.'
      : 'Its next disk write will fail.';
  }
  return undefined;
}
