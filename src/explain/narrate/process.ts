// Describes a process's current role and recent activity.

import type { Json } from '../../env/env.ts';
import { isObject } from '../../lib/is-object.ts';
import { pluralize } from '../../lib/pluralize.ts';
import type { TraceEvent } from '../../trace/event.ts';
import { isIdle } from '../../trace/intents.ts';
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
  /** Of a node: whether the cluster counts it as ready, and the pods that run there. */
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
      return member(isObject(inspection) ? inspection : {});
    case 'kube-apiserver':
      return served(recentEvents);
    case 'node':
      return `It runs ${facts.pods || 'no'} pod${facts.pods === 1 ? '' : 's'}, and its status is ${facts.ready ? 'Ready' : 'NotReady'}.`;
    default:
      if (!leader) return 'No instance holds the leader election Lease, so none is active.';
      // The holder may be down by now.
      if (leader !== process.name)
        return `It is on standby, because ${leader} holds the Lease. It takes over once the Lease has not been renewed for 15 s.`;
      return process.role === 'kube-scheduler' ? placed(recentEvents) : looped(recentEvents);
  }
}

function member(status: Readonly<Record<string, Json>>): string {
  const { role, term, leader, revision, endpoint, version, voters, learners, name = '', commit, applied } = status;
  if (typeof endpoint === 'string')
    return version === undefined
      ? `The etcd at ${endpoint} does not report its status.`
      : `The etcd at ${endpoint}, version ${version}, holds the objects, up to revision ${revision}.`;
  const all = Array.isArray(voters) ? voters.length : 0;
  if (role === 'leader')
    return `It is the etcd leader in term ${term}: every write goes through it${all > 1 ? `, and is committed once ${Math.floor(all / 2) + 1} of ${all} members have it on disk` : ''}. The latest revision is ${revision}.`;
  if (role === 'candidate' || role === 'preCandidate') return `It is a candidate, requesting votes in term ${term}.`;
  if (role !== 'follower') return 'It is connecting to the other etcd members.';
  if (Array.isArray(learners) && learners.includes(name))
    return 'It is a learner: it replicates the log, but does not vote or count towards the quorum.';
  if (!leader) return 'It is a follower with no known leader.';
  const behind = Number(commit) - Number(applied);
  const part =
    behind > 0
      ? `has ${pluralize(behind, 'committed entry', 'committed entries')} left to apply`
      : 'has applied all entries that it knows are committed';
  return `It follows ${leader} in term ${term} and ${part}. It is at revision ${revision}.`;
}

function served(recentEvents: readonly TraceEvent[]): string {
  const requests = recentEvents.filter((event) => event.gate === 'request');
  const writes = recentEvents.filter(({ gate }) => gate === 'committed').length;
  if (requests.length === 0) return 'It received no requests in the last minute.';
  const askers = new Map<string, number>();
  for (const { detail } of requests) {
    const who = describeUser(detail?.user);
    askers.set(who, (askers.get(who) ?? 0) + 1);
  }
  const [topClient, count] = [...askers].sort(([, a], [, b]) => b - a)[0] ?? [];
  const by = askers.size === 1 ? `, all from ${topClient}` : `, the most (${count}) from ${topClient}`;
  return `In the last minute it served ${pluralize(requests.length, 'request')}${by}, and stored ${writes === 0 ? 'no change' : pluralize(writes, 'change')}.`;
}

function placed(recentEvents: readonly TraceEvent[]): string {
  const pods = recentEvents.filter(({ gate }) => gate === 'bind').length;
  return `It is the leader, so it assigns pods to nodes. In the last minute ${pods === 0 ? 'it scheduled no pods' : `it scheduled ${pluralize(pods, 'pod')}`}.`;
}

function looped(recentEvents: readonly TraceEvent[]): string {
  const steps = recentEvents.filter((event) => event.gate === 'reconcile' && !isIdle(event)).length;
  return `It is the leader, so the controllers run here. In the last minute they ${steps === 0 ? 'had nothing to change' : `took ${pluralize(steps, 'action')}`}.`;
}
