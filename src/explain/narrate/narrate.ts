// Describes any trace event in one sentence. Components trace their intent, so the writes in the span decide whether an
// action is described as completed or as planned.

import type { ControllerIntent, ProcessIntent } from '../../base/env/intent.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import type { UnplacedEvent } from '../../base/trace/event.ts';
import { userOf, verbOf } from '../../base/trace/fields.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { intentOf, isWriteOf, subresourceOf } from '../../base/trace/intents.ts';
import type { TraceLog } from '../../base/trace/log.ts';
import { formatList } from '../explanation.ts';
import { narrateController } from './controllers.ts';
import { narrateKubelet, startError } from './kubelet.ts';
import {
  controllerName,
  describePods,
  describeRequest,
  describeUser,
  describeUserAction,
  describeUserCapitalized,
  objectOf,
  podCount,
} from './names.ts';

export type Log = Pick<TraceLog, 'cameOf' | 'causesOf' | 'span'>;

/** Describes an event. Without a log, or for a pending step, its outcome is unknown. */
export function narrate(event: UnplacedEvent, log?: Log): string {
  const { gate, subject, detail } = event;
  const intent = event.intents?.[0];
  const component = event.pod ? `Pod ${event.pod}` : event.component;
  const object = objectOf(subject);
  const effects = log?.cameOf(event.spanId) ?? [];

  if (event.gate === 'watch event') return narrateWatchEvent(event, component);
  if (event.gate === 'dequeue') return narrateDequeue(event, component);
  if (gate === 'process') return narrateProcess(event);
  if (gate === 'sync pod' && !intent) return narrateKubelet(event);
  if (gate === 'raft' && !intent) return `${component} has committed the Raft log up to index ${detail?.commit}.`;
  if (!intent) return narrateController(event, intent, effects);
  switch (intent.type) {
    case 'request':
      return gate === 'request' ? describeRequest(detail, intent.path) : `${describeIntents(event)}.`;
    case 'write':
      if (gate === 'write') return narratePendingWrite(event);
      return isPreemption(event) ? narratePreemption(event, log) : narrateCommit(event);
    case 'unschedulable':
      return describeUnschedulable([event]);
    case 'findNode':
    case 'preempt':
    case 'retryScheduling':
      return `The scheduler could not place ${object}, and will ${describeIntents(event)}.`;
    case 'bind': {
      if (gate === 'schedule') return `The scheduler chose ${intent.node} for ${object}: ${describeFiltering(event)}.`;
      const done = effects.some((effect) => effect.gate === 'committed' && effect.subject?.kind === 'Pod');
      const choice = log?.causesOf(event).find((cause) => cause.gate === 'schedule');
      const verb = done ? 'assigned' : 'plans to assign';
      const reason = choice ? `: ${describeFiltering(choice)}` : '';
      return `The scheduler ${verb} ${object} to ${intent.node}${reason}.`;
    }
    case 'stopOldSandbox':
    case 'createSandbox':
    case 'start':
    case 'stop':
    case 'stopAll':
    case 'stopPod':
    case 'retrySync':
      return narrateKubelet(event);
    case 'startFailed':
    case 'pullFailed':
      return `${describeStartFailure(event, component, object)}.`;
    case 'PullImage':
      return `${component} pulls the image ${intent.image} for ${object}.`;
    case 'RunPodSandbox':
    case 'StopPodSandbox':
    case 'RemovePodSandbox':
    case 'CreateContainer':
    case 'StartContainer':
    case 'StopContainer':
    case 'UpdateContainerResources':
    case 'RemoveContainer':
      return `${component} calls its container runtime to ${describeIntents(event)} for ${object}.`;
    case 'containerStarted':
      return `Container ${intent.container} runs in ${object}.`;
    case 'containerTerminated': {
      const exit = gate === 'container' ? detail : undefined;
      const withCode = typeof exit?.exitCode === 'number' ? `, with exit code ${exit.exitCode}` : '';
      const cause = exit?.stopped ? `: ${component} stopped it` : '';
      return `Container ${intent.container} terminated in ${object}${withCode}${cause}.`;
    }
    case 'probe':
      return describeProbe([event]);
    case 'syncServiceRules':
    case 'syncPolicyRules':
      return describeRuleSync(event, [component]);
    case 'startLeading':
      return `${component} won the leader election: it is active, and any other instances are on standby.`;
    case 'stopLeading':
      return `${component} is no longer the leader: a standby can take over.`;
    case 'changeRole': {
      const { role, term } = intent;
      if (role === 'leader') {
        return `${component} is the etcd leader in term ${term}: a quorum of members voted for it.`;
      }
      if (role === 'follower') return `${component} is a follower in term ${term}.`;
      return `${component} is campaigning to become the etcd leader, in term ${term}.`;
    }
    case 'reportDamage':
    case 'rewriteDisk':
    case 'stopMember':
      return `${component} has to ${describeIntents(event)}.`;
    case 'sendRaftMessage':
    case 'raftMessageFate':
      return narrateRaftMessage(event, intent.messageType);
    default:
      // Only `process` events have a ProcessIntent.
      return narrateController(event, intent satisfies ControllerIntent | ProcessIntent as ControllerIntent, effects);
  }
}

function narrateWatchEvent({ subject, saw }: UnplacedEvent & { gate: 'watch event' }, component: string): string {
  const { type, count } = saw;
  if (type === 'LIST') return `${component} listed all objects of kind ${subject?.kind}: ${count || 'none'}.`;
  const changePhrases: Record<string, string> = { ADDED: 'was added', DELETED: 'was deleted' };
  return `${component} received a watch event: ${objectOf(subject)} ${changePhrases[String(type)] ?? 'was modified'}.`;
}

function narrateDequeue(event: UnplacedEvent & { gate: 'dequeue' }, component: string): string {
  const { controller, key } = event.detail ?? {};
  if (controller) {
    return `The ${controllerName(controller)} takes ${String(key).replace(/\bdefault\//, '')} from its work queue.`;
  }
  return intentOf(event, 'findNode')
    ? `The scheduler takes ${objectOf(event.subject)} from its scheduling queue.`
    : `${component} dequeues ${objectOf(event.subject)}.`;
}

/** The steps and the image reference with which the runtime prefixes the cause of a failed pull. */
const pullErrorPrefix = /^(failed to [^"]*"[^"]*": )*(\S+: )?/;

/** Describes a failure to pull an image or to start a container. The caller ends the sentence. */
export function describeStartFailure({ gate, detail }: UnplacedEvent, nodes: string, pods: string): string {
  const failure = gate === 'runtime' ? detail : undefined;
  const { container, image, error } = failure ?? {};
  if (container) return `${nodes} could not start container ${container} for ${pods}: ${startError(String(error))}`;
  const why = String(error).replace(pullErrorPrefix, '');
  return `${nodes} could not pull the image ${image} for ${pods}: ${why}`;
}

/** Raft messages by type, with the wording for a rejection. */
const raftMessages: Readonly<Record<string, readonly [normal: string, rejection?: string]>> = {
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

function narrateRaftMessage({ gate, detail }: UnplacedEvent, type: string): string {
  const message = gate === 'raft send' ? detail : undefined;
  const { from, to, reject, fate } = message ?? {};
  const [normal, rejection] = raftMessages[type] ?? [type];
  const content = reject && rejection ? rejection : normal;
  const sentence = `${from} sent ${to} ${content}.`;
  return fate === 'dropped' ? `${sentence} The message was lost.` : sentence;
}

function narrateProcess(event: UnplacedEvent): string {
  const { component } = event;
  const intent = event.intents?.[0];
  switch (intent?.type) {
    case 'starting':
      return `${component} is starting.`;
    case 'running':
      return `${component} has started.`;
    case 'cut':
    case 'reconnected':
      return describePartition([component], [intent.peer], intent.type === 'reconnected');
    case 'killed':
      return `${component} was killed: ${effectOfKilling(component)}.`;
    default:
      return `${component} ${describeIntents(event)}.`;
  }
}

/** Describes a network partition, or its end. */
export function describePartition(some: readonly string[], others: readonly string[], isHealed: boolean): string {
  const everyone = isHealed ? 'the others' : 'any other process';
  const whom = others.includes('*') ? everyone : formatList(others);
  const who = formatList(some);
  return isHealed ? `${who} can reach ${whom} again.` : `${who} can no longer reach ${whom}.`;
}

function effectOfKilling(component: string): string {
  if (component.startsWith('etcd')) return 'etcd stays available as long as it has a quorum';
  if (component.startsWith('kube-apiserver')) {
    return 'it serves no more API requests, and running containers are unaffected';
  }
  if (component.startsWith('kube-')) return 'if it was the leader, a standby can take over in about 15 s';
  return 'the control plane detects this only after about 50 s without a heartbeat';
}

export const isPreemption = (event: UnplacedEvent): boolean =>
  event.gate === 'committed' && isWriteOf(event, 'delete', 'Pod') && event.detail.user === 'system:kube-scheduler';

function narratePendingWrite(event: UnplacedEvent): string {
  const user = userOf(event);
  const request = user === 'kubernetes-admin' ? 'Your request' : `The request from ${describeUser(user)}`;
  return `${request} for ${objectOf(event.subject)} passed admission and validation, and goes to etcd next.`;
}

function narratePreemption({ subject, parentSpanId = '' }: UnplacedEvent, log: Log | undefined): string {
  const scheduled = log?.span(parentSpanId)[0]?.subject;
  const preemptor = scheduled ? objectOf(scheduled) : 'a pod';
  return `The scheduler preempted ${objectOf(subject)} to make room for ${preemptor}, which has a higher priority.`;
}

function narrateCommit(event: UnplacedEvent): string {
  const object = objectOf(event.subject);
  const user = userOf(event) ?? event.component;
  const { kind, name } = event.subject ?? {};
  const part = subresourceOf(event);
  if (user === 'kubernetes-admin') return `You ${describeUserAction(event)}.`;
  const who = describeUserCapitalized(user);
  if (kind === 'Lease') return `${who} renewed its Lease (a heartbeat).`;
  if (kind === 'Event') return `${who} recorded an Event: kubectl get events shows it.`;
  if (part === 'status') return `${who} updated the status of ${object}.`;
  if (part === 'binding') return `${object} was bound to a node.`;
  if (user.startsWith('system:node:')) {
    if (kind === 'Node' && verbOf(event) === 'create') return `${name} joined the cluster.`;
    if (kind === 'Pod' && verbOf(event) === 'delete') return `${object} is gone: ${who} has stopped its containers.`;
  }
  return `${who} ${describeUserAction(event)}.`;
}

function describeFiltering({ gate, saw }: UnplacedEvent): string {
  const counts = gate === 'schedule' ? saw : undefined;
  const { feasible, evaluated } = counts ?? {};
  return `${feasible} of ${pluralize(Number(evaluated), 'node')} passed filtering`;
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

/** Describes pods that no node fits, with the reasons from the latest scheduling cycle. */
export function describeUnschedulable(events: readonly UnplacedEvent[]): string {
  const { saw, detail } = events.findLast((event) => event.gate === 'schedule') ?? {};
  const pods = describePods(events);
  const so = podCount(events) > 1 ? 'so they stay Pending' : 'so it stays Pending';
  if (saw?.rejected === 0) return `There is no node yet for ${pods}, ${so}.`;

  const rejected = detail?.rejected ?? [];
  const counts = new Map<string, number>();
  for (const message of rejected.flatMap((node) => node.reasons ?? [])) {
    const reason = describeRejection(message);
    counts.set(reason, (counts.get(reason) ?? 0) + 1);
  }

  // In a large cluster, the record lists only the first rejected nodes.
  const atLeast = (saw?.rejected ?? 0) > rejected.length ? 'at least ' : '';
  const counted = [...counts].map(([reason, count]) => `${reason} (${atLeast}${pluralize(count, 'node')})`);
  const [firstReason] = counts.keys();
  const why = counts.size === 1 ? firstReason : formatList(counted);
  const outcome = `No node fits ${pods}, ${so}`;
  return why ? `${outcome}: ${why}.` : `${outcome}.`;
}

/** Describes the result of a probe in one or more pods. */
export function describeProbe(events: readonly UnplacedEvent[]): string {
  const { probe, verdict } = events.findLast((event) => event.gate === 'probe')?.detail ?? {};
  const passes = verdict === 'success';
  const words =
    podCount(events) > 1
      ? { pass: 'pass their', fail: 'fail their', pronoun: 'them' }
      : { pass: 'passes its', fail: 'fails its', pronoun: 'it' };
  const outcome = passes ? words.pass : words.fail;
  const sentence = `${describePods(events)} ${outcome} ${probe} probe`;

  if (probe === 'readiness') {
    const effect = passes ? 'can route traffic' : 'send no traffic';
    return `${sentence}, so Services ${effect} to ${words.pronoun}.`;
  }
  return passes ? `${sentence}.` : `${sentence}, so the kubelet kills the container.`;
}

/** Describes an update of nodes' Service or NetworkPolicy rules, in the present tense because it may be pending. */
export function describeRuleSync(event: UnplacedEvent, nodes: readonly string[]): string {
  const rules = intentOf(event, 'syncPolicyRules')
    ? 'NetworkPolicy rules'
    : 'kube-proxy rules that route Service traffic to ready pods';
  return `${formatList(nodes)} ${nodes.length > 1 ? 'update' : 'updates'} the ${rules}.`;
}
