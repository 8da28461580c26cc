// Describes why a controller acted, from the facts that it traced. controllers.ts completes the sentence.

import type { Json } from '../../env/env.ts';
import type { UnplacedEvent } from '../../trace/event.ts';
import { formatList, pluralize } from '../explanation.ts';
import { asRecord, objectOf } from './names.ts';

type Facts = ReturnType<typeof asRecord>;

/** Why new pods are kept away from a node, or from many. */
export function whyTainted(will = '', many = false): string {
  const is = many ? 'are' : 'is';
  if (will.includes('unreachable')) return `${is} unreachable`;
  if (will.includes('pressure')) return `${is} under resource pressure`;
  return will.includes('unschedulable') ? `${is} cordoned` : `${is} not ready`;
}

/** The node that a pod was evicted from, and the condition or taint that caused it. */
export function whereEvicted(saw: Json | undefined, itDoes: 'it does' | 'they do'): string {
  const { node, taints } = asRecord(saw);
  const evicting = [taints].flat().flatMap((taint) => /^(.+):NoExecute$/.exec(String(taint))?.[1] ?? []);
  if (evicting.includes('node.kubernetes.io/unreachable')) return `${node}, which has been unreachable for too long`;
  if (evicting.includes('node.kubernetes.io/not-ready')) return `${node}, which has not been ready for too long`;
  return `${node}, which has a taint that ${itDoes} not tolerate (${evicting.join(', ')})`;
}

/**
 * The state that made a controller act: "ReplicaSet web specifies 3 replicas and has 2".
 * @param has "had" once the controller's write has changed that state
 */
export function reconcileReason({ subject, saw, will = '' }: UnplacedEvent, has: 'has' | 'had' = 'has'): string {
  const { wanted, replicas, total, completions, succeeded, silentSeconds, replicaSets, owners, node } = asRecord(saw);
  const object = objectOf(subject);
  if (/^(push|prepare) .* prox(y|ies)\b/.test(will)) return whyPushed(object, asRecord(saw));
  const own = byKind[subject?.kind ?? '']?.(object, will, asRecord(saw));
  if (own) return own;
  if (will.startsWith('delete all content of ')) return `${object} was deleted`;
  if (will.startsWith('let go of ')) return `${object} was deleted and nothing uses it any more`;
  if (/^create (a )?ControllerRevision/.test(will))
    return asRecord(saw)['revision'] === 1 ? `${object} is new` : `The pod template of ${object} changed`;
  if (will.startsWith('create ReplicaSet '))
    return replicaSets === 0 ? `${object} ${has} no ReplicaSet yet` : `The pod template of ${object} changed`;
  if (will.startsWith('scale ') && typeof wanted === 'number')
    return total === replicas && typeof total === 'number' && total !== wanted
      ? `${object} specifies ${pluralize(wanted, 'replica')} instead of ${total}`
      : `${object} is rolling out`;
  if (/^(create|delete) /.test(will) && typeof wanted === 'number' && typeof replicas === 'number')
    return `${object} specifies ${pluralize(wanted, 'replica')} and ${has} ${replicas || 'none'}`;
  if (typeof completions === 'number')
    return `${object} needs ${pluralize(completions, 'completion')} and has ${succeeded || 'none'}`;
  if (typeof silentSeconds === 'number') return `${object} has sent no heartbeat for ${silentSeconds} s`;
  if (will.endsWith(': none') && will.startsWith('taint ')) return `${subject?.name} is healthy`;
  if (will.startsWith('taint Node ')) return `${subject?.name} ${whyTainted(will)}`;
  if (will.endsWith(': its owner is gone')) return `${object} was owned by ${[owners].flat()[0]}, which was deleted`;
  if (will.endsWith(': its owner waits for it to go'))
    return `${object} is owned by ${[owners].flat()[0]}, which is being deleted in the foreground`;
  if (/^delete Pod \S+$/.test(will) && node) return `${object} is on ${whereEvicted(saw, 'it does')}`;
  if (subject?.kind === 'PersistentVolumeClaim' && /^ask \S+ for a volume$|^(bind|create) PersistentVolume /.test(will))
    return `${object} needs a volume`;
  return '';
}

function whyPushed(object: string, { outdated, unconfigured, changedObjects }: Facts): string {
  if (outdated === 0)
    return unconfigured === 1 ? 'A proxy needs configuration' : `${unconfigured} proxies need configuration`;
  const others = Number(changedObjects) - 1;
  if (others < 0) return 'The mesh configuration changed';
  return `${object}${others > 0 ? ` and ${pluralize(others, 'other object')}` : ''} changed`;
}

/** Why the pods of a Job are deleted, by the message of its condition. */
const endings: readonly (readonly [RegExp, string])[] = [
  [/^delete .*specified deadline$/, 'DeadlineExceeded'],
  [/^delete .*specified backoff limit$/, 'BackoffLimitExceeded'],
  [/^delete .*Matched rules at index/, 'SuccessPolicy'],
  [/^delete .*matching FailJob rule/, 'PodFailurePolicy'],
];

const byKind: Readonly<Record<string, (object: string, will: string, saw: Facts) => string | undefined>> = {
  Deployment(object, will, { limit }) {
    const again = /^update (ReplicaSet \S+) to revision/.exec(will);
    if (again) return `The pod template of ${object} matches ${again[1]}`;
    if (will.startsWith('delete ReplicaSet '))
      return `${object} keeps ${pluralize(Number(limit), 'old revision')} at most`;
    return undefined;
  },
  StatefulSet(object, will, { wanted, inTurn, pod }) {
    const [, verb, name] = /^(create|delete) Pod (\S+)$/.exec(will) ?? [];
    if (verb === 'create') return `${object} lacks ${name}${inTurn ? ', and the pods before it are ready' : ''}`;
    if (pod === 'surplus')
      return `${object} specifies only ${pluralize(Number(wanted), 'replica')}`.replace('only 0', 'no');
    if (pod === 'outdated') return `The pod template of ${object} changed, and ${name} is next to be updated`;
    return pod === 'ended' ? `${name} of ${object} has terminated and must be recreated` : undefined;
  },
  DaemonSet(object, _, { on, pods }) {
    if (!Array.isArray(on) || !Array.isArray(pods)) return undefined;
    const lacks = on.length > 0 && `no pod on ${formatList(on.map(String).sort(), 3)}`;
    const spare = pods.length > 0 && `${pluralize(pods.length, 'pod')} to replace or remove`;
    return `${object} has ${[lacks, spare].filter(Boolean).join(', and ')}`;
  },
  Job(object, will, { verdict, succeeded, failed }) {
    if (will.endsWith(': its time to live is over')) return `The ttlSecondsAfterFinished of ${object} expired`;
    const reason = verdict ?? endings.find(([message]) => message.test(will))?.[1];
    if (typeof reason !== 'string') return undefined;
    const explanations: Readonly<Record<string, string>> = {
      CompletionsReached: `reached ${pluralize(Number(succeeded), 'completion')}`,
      SuccessPolicy: 'met its successPolicy',
      BackoffLimitExceeded: `has failed ${Number(failed) > 1 ? `${failed} times, ` : ''}more often than its backoffLimit allows`,
      DeadlineExceeded: 'exceeded its activeDeadlineSeconds',
      PodFailurePolicy: 'has a failed pod that matches a FailJob rule of its podFailurePolicy',
    };
    return `${object} ${explanations[reason] ?? 'has indexes that failed too often'}`;
  },
  CronJob: (object, _, { due }) => (due ? `${object} was due at ${String(due).slice(11, 16)} UTC` : undefined),
  HorizontalPodAutoscaler(object, _, { why, replicas }) {
    const has = pluralize(Number(replicas), 'pod');
    if (why === 'All metrics below target') return `${object} finds all metrics below target with ${has}`;
    if (/MinReplicas/.test(String(why))) return `${object} allows no fewer pods than its minReplicas, and finds ${has}`;
    if (/MaxReplicas/.test(String(why))) return `${object} allows no more pods than its maxReplicas, and finds ${has}`;
    const resource = /^(\w+) (container )?resource/.exec(String(why))?.[1]?.replace('cpu', 'CPU');
    return `${object} finds ${resource ? `${resource} usage` : 'a metric'} above its target with ${has}`;
  },
  PersistentVolume: (object, will) =>
    will === 'delete the disk' ? `${object} was released by its PVC, and its reclaim policy is Delete` : undefined,
};
