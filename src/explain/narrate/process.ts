// Describes a process's current role and recent activity.

import type { Json } from '../../base/env/env.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import type { TraceEvent } from '../../base/trace/event.ts';
import { isIdle } from '../../base/trace/intents.ts';
import type { Process } from '../cluster-reader.ts';
import { describeUser } from './names.ts';

export interface ProcessFacts {
  process: Process;
  /** A frozen process still reports its earlier state. */
  frozen?: boolean | undefined;
  /** An etcd member's status (Cluster.inspect). */
  inspection?: Json | undefined;
  /** What it did in the last minute. */
  recentEvents: readonly TraceEvent[];
  /** The holder of its role's leader election Lease. */
  leader?: string | undefined;
  /** Whether a node is Ready, and how many pods run on it. */
  ready?: boolean | undefined;
  pods?: number;
}

export function describeProcess(facts: ProcessFacts): string {
  const { process, inspection, recentEvents, leader } = facts;
  if (process.state === 'starting') return 'It is starting.';
  if (process.state !== 'running') return 'It is not running.';
  if (facts.frozen) return 'It is frozen: it keeps its state but does not execute.';
  switch (process.role) {
    case 'etcd':
      return describeEtcdMember(isObject(inspection) ? inspection : {});
    case 'kube-apiserver':
      return describeApiServer(recentEvents);
    case 'node':
      return describeNode(facts);
    default:
      if (!leader) return 'No instance holds the leader election Lease, so none is active.';
      // The holder may be down by now.
      if (leader !== process.name) {
        return `It is on standby, because ${leader} holds the Lease. It takes over once the Lease has not been renewed for 15 s.`;
      }
      return process.role === 'kube-scheduler'
        ? describeScheduler(recentEvents)
        : describeControllerManager(recentEvents);
  }
}

function describeNode({ pods, ready }: ProcessFacts): string {
  const running = pods ? pluralize(pods, 'pod') : 'no pods';
  const status = ready ? 'Ready' : 'NotReady';
  return `It runs ${running}, and its status is ${status}.`;
}

function describeEtcdMember(status: Readonly<Record<string, Json>>): string {
  const { role, term, leader, revision, endpoint, version, voters, learners, name = '', commit, applied } = status;
  if (typeof endpoint === 'string') {
    return version === undefined
      ? `The etcd at ${endpoint} does not report its status.`
      : `The etcd at ${endpoint}, version ${version}, holds the objects, up to revision ${revision}.`;
  }

  if (role === 'leader') {
    const members = Array.isArray(voters) ? voters.length : 0;
    const quorum = Math.floor(members / 2) + 1;
    let writes = 'every write goes through it';
    if (members > 1) writes += `, and is committed once ${quorum} of ${members} members have it on disk`;
    return `It is the etcd leader in term ${term}: ${writes}. The latest revision is ${revision}.`;
  }
  if (role === 'candidate' || role === 'preCandidate') return `It is a candidate, requesting votes in term ${term}.`;
  if (role !== 'follower') return 'It is connecting to the other etcd members.';
  if (Array.isArray(learners) && learners.includes(name)) {
    return 'It is a learner: it replicates the log, but does not vote or count towards the quorum.';
  }
  if (!leader) return 'It is a follower with no known leader.';

  const behind = Number(commit) - Number(applied);
  const part =
    behind > 0
      ? `has ${pluralize(behind, 'committed entry', 'committed entries')} left to apply`
      : 'has applied all entries that it knows are committed';
  return `It follows ${leader} in term ${term} and ${part}. It is at revision ${revision}.`;
}

function describeApiServer(recentEvents: readonly TraceEvent[]): string {
  const requests = recentEvents.filter((event) => event.gate === 'request');
  const writes = recentEvents.filter(({ gate }) => gate === 'committed').length;
  if (requests.length === 0) return 'It received no requests in the last minute.';
  const countByUser = new Map<string, number>();
  for (const { detail } of requests) {
    const who = describeUser(detail.user);
    countByUser.set(who, (countByUser.get(who) ?? 0) + 1);
  }

  const busiestFirst = [...countByUser].sort(([, a], [, b]) => b - a);
  const [topClient, count] = busiestFirst[0] ?? [];
  const changes = writes === 0 ? 'no change' : pluralize(writes, 'change');
  const by = countByUser.size === 1 ? `, all from ${topClient}` : `, the most (${count}) from ${topClient}`;
  return `In the last minute it served ${pluralize(requests.length, 'request')}${by}, and stored ${changes}.`;
}

function describeScheduler(recentEvents: readonly TraceEvent[]): string {
  const pods = recentEvents.filter(({ gate }) => gate === 'bind').length;
  const scheduled = pods === 0 ? 'no pods' : pluralize(pods, 'pod');
  return `It is the leader, so it assigns pods to nodes. In the last minute it scheduled ${scheduled}.`;
}

function describeControllerManager(recentEvents: readonly TraceEvent[]): string {
  const steps = recentEvents.filter((event) => event.gate === 'reconcile' && !isIdle(event)).length;
  const activity = steps === 0 ? 'had nothing to change' : `took ${pluralize(steps, 'action')}`;
  return `It is the leader, so the controllers run here. In the last minute they ${activity}.`;
}
