// Describes any trace event in one sentence. Components trace their intent, so the writes in the span decide whether an
// action is described as completed or as planned.

import type { UnplacedEvent } from '../../trace/event.ts';
import { displayIntent } from '../../trace/intent.ts';
import type { TraceLog } from '../../trace/log.ts';
import { formatList, pluralize } from '../explanation.ts';
import { narrateController } from './controllers.ts';
import { narrateKubelet, startError } from './kubelet.ts';
import {
  asRecord,
  controllerName,
  describeRequest,
  describeUser,
  describeUserAction,
  describeUserCapitalized,
  isMany,
  objectOf,
} from './names.ts';

export type Log = Pick<TraceLog, 'cameOf' | 'causesOf' | 'span'>;

/** Describes an event. Without a log, or for a pending step, its outcome is unknown. */
export function narrate(event: UnplacedEvent, log?: Log): string {
  const { will = '', subject } = event;
  const component = event.pod ? `Pod ${event.pod}` : event.component;
  const detail = asRecord(event.detail);
  const object = objectOf(subject);
  const effects = log?.cameOf(event.spanId) ?? [];
  switch (event.gate) {
    case 'request':
      return describeRequest(detail, will);
    case 'write':
      return `${detail['user'] === 'kubernetes-admin' ? 'Your request' : `The request from ${describeUser(detail['user'])}`} for ${object} passed admission and validation, and goes to etcd next.`;
    case 'committed':
      if (isPreemption(event)) {
        const other = log?.span(event.parentSpanId ?? '')[0]?.subject;
        return `The scheduler preempted ${object} to make room for ${other ? objectOf(other) : 'a pod'}, which has a higher priority.`;
      }
      return committed(event, detail, object);
    case 'watch event': {
      const { type, count } = asRecord(event.saw);
      if (type === 'LIST') return `${component} listed all objects of kind ${subject?.kind}: ${count || 'none'}.`;
      const changePhrases: Record<string, string> = { ADDED: 'was added', DELETED: 'was deleted' };
      return `${component} received a watch event: ${object} ${changePhrases[String(type)] ?? 'was modified'}.`;
    }
    case 'dequeue':
      if (detail['controller'])
        return `The ${controllerName(detail['controller'])} takes ${String(detail['key']).replace(/\bdefault\//, '')} from its work queue.`;
      return component.startsWith('kube-scheduler')
        ? `The scheduler takes ${object} from its scheduling queue.`
        : `${component} dequeues ${object}.`;
    case 'reconcile':
      return narrateController(event, effects);
    case 'schedule':
      return scheduled(event);
    case 'schedule failed':
      return `The scheduler could not place ${object}, and will ${will}.`;
    case 'bind': {
      const node = String(detail['node'] ?? will.replace('bind to ', ''));
      const done = effects.some(({ gate, subject: bound }) => gate === 'committed' && bound?.kind === 'Pod');
      const choice = log?.causesOf(event).find(({ gate }) => gate === 'schedule');
      return `The scheduler ${done ? 'assigned' : 'plans to assign'} ${object} to ${node}${choice ? `: ${couldTake(choice)}` : ''}.`;
    }
    case 'sync pod':
      return narrateKubelet(event);
    case 'runtime':
      if (detail['error'] && detail['container'])
        return `${component} could not start container ${detail['container']} for ${object}: ${startError(String(detail['error']))}.`;
      if (detail['error']) {
        const why = String(detail['error']).replace(/^(failed to [^"]*"[^"]*": )*(\S+: )?/, '');
        return `${component} could not pull the image ${detail['image']} for ${object}: ${why}.`;
      }
      if (will.startsWith('pull image ')) return `${component} pulls the image ${will.slice(11)} for ${object}.`;
      return `${component} calls its container runtime to ${displayIntent(will)} for ${object}.`;
    case 'container': {
      const { container, exitCode, stopped } = detail;
      if (will.endsWith(' runs')) return `Container ${container} runs in ${object}.`;
      return `Container ${container} terminated in ${object}${typeof exitCode === 'number' ? `, with exit code ${exitCode}` : ''}${stopped ? `: ${component} stopped it` : ''}.`;
    }
    case 'probe':
      return describeProbe(event, object);
    case 'sync proxy':
      return describeRuleSync(event, component);
    case 'leader':
      if (will.endsWith(' stopped leading')) return `${component} is no longer the leader: a standby can take over.`;
      return `${component} won the leader election: it is active, and any other instances are on standby.`;
    case 'raft': {
      const [, role = '', term] = /^be (\w+) in term (\d+)/.exec(will) ?? [];
      if (role === 'leader')
        return `${component} is the etcd leader in term ${term}: a quorum of members voted for it.`;
      if (role === 'follower') return `${component} is a follower in term ${term}.`;
      if (role) return `${component} is campaigning to become the etcd leader, in term ${term}.`;
      return will
        ? `${component} has to ${displayIntent(will)}.`
        : `${component} has committed the Raft log up to index ${detail['commit']}.`;
    }
    case 'raft send':
      return messaged(detail, will.split(' ')[0] ?? '');
    case 'process':
      return processed(component, will);
    default:
      return `${component}: ${displayIntent(will) || object}.`;
  }
}

/** Raft messages by type, with the wording for a rejection. */
const messages: Readonly<Record<string, readonly [yes: string, no?: string]>> = {
  app: ['a log replication request (AppendEntries)'],
  appResp: ['an acknowledgement of the log entries', 'a rejection of the log entries, because its log does not match'],
  heartbeat: ['a heartbeat'],
  heartbeatResp: ['a heartbeat response'],
  snap: ['a snapshot, because the follower is too far behind'],
  vote: ['a vote request (RequestVote)'],
  voteResp: ['its vote', 'a rejection of the vote request'],
  preVote: ['a pre-vote request'],
  preVoteResp: ['its pre-vote', 'a rejection of the pre-vote request'],
  prop: ['a proposal, because only the leader can append to the log'],
  readIndex: ['a ReadIndex request for a linearizable read'],
  readIndexResp: ['the commit index for a linearizable read'],
  transferLeader: ['a leadership transfer request'],
  timeoutNow: ['a request to start an election immediately'],
};

function messaged({ from, to, reject, fate }: ReturnType<typeof asRecord>, type: string): string {
  const [yes, no] = messages[type] ?? [type];
  return `${from} sent ${to} ${(reject && no) || yes}${fate === 'dropped' ? '. The message was lost' : ''}.`;
}

function processed(component: string, will: string): string {
  if (/^start(ing|s)$/.test(will)) return `${component} is starting.`;
  if (/^run(ning|s)$/.test(will)) return `${component} has started.`;
  const [, cut, other] = /^(cut off from|reconnected to) (.+)$/.exec(will) ?? [];
  if (cut) return describePartition([component], [String(other)], cut === 'reconnected to');
  if (!/^(was )?killed$/.test(will)) return `${component} ${displayIntent(will)}.`;
  return `${component} was killed${consequences.find(([role]) => component.startsWith(role))?.[1] ?? ''}.`;
}

/** Describes a network partition, or its end. */
export function describePartition(some: readonly string[], others: readonly string[], again: boolean): string {
  const whom = others.includes('*') ? 'any other process' : formatList(others);
  return again
    ? `${formatList(some)} can reach ${whom === 'any other process' ? 'the others' : whom} again.`
    : `${formatList(some)} can no longer reach ${whom}.`;
}

/** The effect of killing a process, by role. */
const consequences: readonly (readonly [string, string])[] = [
  ['etcd', ': etcd stays available as long as it has a quorum'],
  ['kube-apiserver', ': it serves no more API requests, and running containers are unaffected'],
  ['kube-', ': if it was the leader, a standby can take over in about 15 s'],
  ['', ': the control plane detects this only after about 50 s without a heartbeat'],
];

export const isPreemption = ({ gate, will = '', detail }: UnplacedEvent): boolean =>
  gate === 'committed' && will.startsWith('delete Pod ') && asRecord(detail)['user'] === 'system:kube-scheduler';

function committed(event: UnplacedEvent, detail: ReturnType<typeof asRecord>, object: string): string {
  const user = String(detail['user'] ?? event.component);
  const { kind, name } = event.subject ?? {};
  const part = / \w+\/(\w+) /.exec(event.will ?? '')?.[1];
  if (user === 'kubernetes-admin') return `You ${describeUserAction(event)}.`;
  const who = describeUserCapitalized(user);
  if (kind === 'Lease') return `${who} renewed its Lease (a heartbeat).`;
  if (kind === 'Event') return `${who} recorded an Event: kubectl get events shows it.`;
  if (part === 'status') return `${who} updated the status of ${object}.`;
  if (part === 'binding') return `${object} was bound to a node.`;
  if (user.startsWith('system:node:')) {
    if (kind === 'Node' && detail['verb'] === 'create') return `${name} joined the cluster.`;
    if (kind === 'Pod' && detail['verb'] === 'delete') return `${object} is gone: ${who} has stopped its containers.`;
  }
  return `${who} ${describeUserAction(event)}.`;
}

function couldTake({ saw }: UnplacedEvent): string {
  const { feasible, evaluated } = asRecord(saw);
  return `${feasible} of ${pluralize(Number(evaluated), 'node')} passed filtering`;
}

function scheduled(event: UnplacedEvent): string {
  const node = /^bind to (\S+)/.exec(event.will ?? '')?.[1];
  if (node) return `The scheduler chose ${node} for ${objectOf(event.subject)}: ${couldTake(event)}.`;
  return describeUnschedulable(event, objectOf(event.subject));
}

/** Explanations of the scheduler's reasons. `kubectl describe` shows the originals. */
const reasons: readonly (readonly [RegExp, string])[] = [
  [/^Insufficient cpu$/, 'insufficient CPU'],
  [/^Insufficient memory$/, 'insufficient memory'],
  [/^Too many pods$/, 'pod limit reached'],
  [/unbound immediate PersistentVolumeClaims/, 'unbound PVC'],
  [/untolerated taint/, 'untolerated taint'],
  [/node affinity\/selector/, 'node selector or affinity not matched'],
  [/unschedulable/, 'node cordoned'],
  [/pod affinity rules/, 'pod affinity not satisfied'],
  [/anti-affinity rules/, 'pod anti-affinity not satisfied'],
  [/topology spread constraints/, 'topology spread constraints not satisfied'],
  [/free ports/, 'hostPort in use'],
];

/** Why a node was filtered out: "insufficient CPU". */
export const describeRejection = (message: string): string =>
  reasons.find(([pattern]) => pattern.test(message))?.[1] ?? message;

/** That no node can take some pods, and why. */
export function describeUnschedulable({ saw, detail }: UnplacedEvent, pods: string): string {
  const so = isMany(pods) ? 'so they stay Pending' : 'so it stays Pending';
  if (asRecord(saw)['rejected'] === 0) return `There is no node yet for ${pods}, ${so}.`;
  const { rejected } = asRecord(detail);
  const counts = new Map<string, number>();
  for (const each of Array.isArray(rejected) ? rejected : [])
    for (const message of [asRecord(each)['reasons']].flat()) {
      if (typeof message !== 'string') continue;
      const reason = describeRejection(message);
      counts.set(reason, (counts.get(reason) ?? 0) + 1);
    }
  // of many nodes only the first are listed
  const atLeast = Array.isArray(rejected) && Number(asRecord(saw)['rejected']) > rejected.length ? 'at least ' : '';
  const why =
    counts.size === 1
      ? [...counts.keys()][0]
      : formatList([...counts].map(([reason, count]) => `${reason} (${atLeast}${pluralize(count, 'node')})`));
  return `No node fits ${pods}, ${so}${why ? `: ${why}` : ''}.`;
}

/** What some pods' probe found. */
export function describeProbe({ detail }: UnplacedEvent, pods: string): string {
  const { probe, verdict } = asRecord(detail);
  const [many, passes] = [isMany(pods), verdict === 'success'];
  const their = many ? 'their' : 'its';
  const sentence = `${pods} ${passes ? 'pass' : 'fail'}${many ? '' : passes ? 'es' : 's'} ${their} ${probe} probe`;
  if (probe === 'readiness')
    return passes
      ? `${sentence}, so Services can route traffic to ${many ? 'them' : 'it'}.`
      : `${sentence}, so Services send no traffic to ${many ? 'them' : 'it'}.`;
  return passes ? `${sentence}.` : `${sentence}, so the kubelet kills the container.`;
}

/** Describes an update of nodes' Service or NetworkPolicy rules. */
export function describeRuleSync({ will = '' }: UnplacedEvent, nodes: string): string {
  const have = / and /.test(nodes) ? 'have' : 'has';
  return will.includes('policies')
    ? `${nodes} ${have} updated the NetworkPolicy rules.`
    : `${nodes} ${have} updated the kube-proxy rules that route Service traffic to ready pods.`;
}
