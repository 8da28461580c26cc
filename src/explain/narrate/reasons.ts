// Describes why a controller acted, from the facts that it traced. controllers.ts completes the sentence.

import type { ControllerIntent } from '../../base/env/intent.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import type { UnplacedEvent } from '../../base/trace/event.ts';
import { type Observations, observationsOf } from '../../base/trace/fields.ts';
import { formatList } from '../explanation.ts';
import { objectOf } from './names.ts';

/** Why new pods are kept away from a node, or from many. */
export function whyTainted(taints: readonly string[], many = false): string {
  const is = many ? 'are' : 'is';
  const has = (key: RegExp) => taints.some((taint) => key.test(taint));
  if (has(/\/unreachable:/)) return `${is} unreachable`;
  if (has(/-pressure:/)) return `${is} under resource pressure`;
  return has(/\/unschedulable:/) ? `${is} cordoned` : `${is} not ready`;
}

const noExecuteTaint = /^(?<key>.+):NoExecute$/;

/** The node that a pod was evicted from, and the condition or taint that caused it. */
export function whereEvicted({ node, taints }: Observations, itDoes: 'it does' | 'they do'): string {
  const evicting: string[] = [];
  for (const taint of [taints].flat()) {
    const key = noExecuteTaint.exec(String(taint))?.groups?.['key'];
    if (key) evicting.push(key);
  }

  if (evicting.includes('node.kubernetes.io/unreachable')) return `${node}, which has been unreachable for too long`;
  if (evicting.includes('node.kubernetes.io/not-ready')) return `${node}, which has not been ready for too long`;
  return `${node}, which has a taint that ${itDoes} not tolerate (${evicting.join(', ')})`;
}

/**
 * The state that made a controller act: "ReplicaSet web specifies 3 replicas and has 2".
 * @param has "had" once the controller's write has changed that state
 */
export function reconcileReason(
  event: UnplacedEvent,
  intent: ControllerIntent,
  has: 'has' | 'had' = 'has',
): string | undefined {
  const { subject } = event;
  const facts = observationsOf(event);
  const { wanted, replicas, total, completions, succeeded } = facts;
  const object = objectOf(subject);

  const reasonForKind = byKind[subject?.kind ?? ''];
  const specific = reasonForKind?.(object, intent, facts);
  if (specific) return specific;

  const needsVolume = subject?.kind === 'PersistentVolumeClaim' ? `${object} needs a volume` : undefined;
  switch (intent.type) {
    case 'pushProxyConfig':
    case 'prepareProxyConfig':
      return whyPushed(object, facts);
    case 'deleteContents':
      return `${object} was deleted`;
    case 'unprotect':
      return `${object} was deleted and nothing uses it any more`;
    case 'create':
      if (intent.kind === 'PersistentVolume') return needsVolume;
      if (intent.kind !== 'ControllerRevision') return undefined;
      return facts['revision'] === 1 ? `${object} is new` : `The pod template of ${object} changed`;
    case 'delete':
      if (intent.reason === 'TTLExpired') return `The ttlSecondsAfterFinished of ${object} expired`;
      if (intent.kind !== 'ReplicaSet') return undefined;
      return `${object} keeps ${pluralize(Number(facts['limit']), 'old revision')} at most`;
    case 'createReplicaSet':
      return facts['replicaSets'] === 0
        ? `${object} ${has} no ReplicaSet yet`
        : `The pod template of ${object} changed`;
    case 'reuseReplicaSet':
      return `The pod template of ${object} matches ReplicaSet ${intent.name}`;
    case 'scale':
      if (typeof wanted !== 'number') return undefined;
      // If this ReplicaSet has all the replicas, the Deployment is only being scaled.
      return total === replicas && total !== wanted
        ? `${object} specifies ${pluralize(wanted, 'replica')} instead of ${total}`
        : `${object} is rolling out`;
    case 'createPods':
    case 'deletePods':
      if (typeof wanted === 'number' && typeof replicas === 'number') {
        return `${object} specifies ${pluralize(wanted, 'replica')} and ${has} ${replicas || 'none'}`;
      }
      if (typeof completions !== 'number') return undefined;
      return `${object} needs ${pluralize(completions, 'completion')} and has ${succeeded || 'none'}`;
    case 'markNodeUnknown':
      return `${object} has sent no heartbeat for ${facts['silentSeconds']} s`;
    case 'removeTaints':
      return `${object} is healthy`;
    case 'taint':
      return `${object} ${whyTainted(intent.taints)}`;
    case 'collect': {
      const [owner] = [facts['owners']].flat();
      return intent.owner === 'deleted'
        ? `${object} was owned by ${owner}, which was deleted`
        : `${object} is owned by ${owner}, which is being deleted in the foreground`;
    }
    case 'evict':
      return `${object} is on ${whereEvicted(facts, 'it does')}`;
    case 'requestVolume':
    case 'bindVolume':
      return needsVolume;
    case 'deleteDisk':
      return `${object} was released by its PVC, and its reclaim policy is Delete`;
    default:
      return undefined;
  }
}

function whyPushed(object: string, { outdated, unconfigured, changedObjects }: Observations): string {
  if (outdated === 0) {
    return unconfigured === 1 ? 'A proxy needs configuration' : `${unconfigured} proxies need configuration`;
  }
  const others = Number(changedObjects) - 1;
  if (others < 0) return 'The mesh configuration changed';
  return others > 0 ? `${object} and ${pluralize(others, 'other object')} changed` : `${object} changed`;
}

const maxListedNodes = 3;
const resourceMetric = /^(?<name>\w+) (container )?resource/;

type Reason = (object: string, intent: ControllerIntent, saw: Observations) => string | undefined;

/** Reasons that depend on the kind of the reconciled object. They take precedence over the general ones. */
const byKind: Readonly<Record<string, Reason>> = {
  StatefulSet(object, intent, { wanted, inTurn, pod }) {
    if ((intent.type !== 'create' && intent.type !== 'delete') || intent.kind !== 'Pod') return undefined;
    const { type, name } = intent;
    if (type === 'create') {
      const missing = `${object} lacks ${name}`;
      return inTurn ? `${missing}, and the pods before it are ready` : missing;
    }
    if (pod === 'surplus') {
      if (wanted === 0) return `${object} specifies no replicas`;
      return `${object} specifies only ${pluralize(Number(wanted), 'replica')}`;
    }
    if (pod === 'outdated') return `The pod template of ${object} changed, and ${name} is next to be updated`;
    return pod === 'ended' ? `${name} of ${object} has terminated and must be recreated` : undefined;
  },
  DaemonSet(object, _, { on, pods }) {
    if (!Array.isArray(on) || !Array.isArray(pods)) return undefined;
    const nodes = on.map(String).sort();
    const problems: string[] = [];
    if (nodes.length > 0) problems.push(`no pod on ${formatList(nodes, maxListedNodes)}`);
    if (pods.length > 0) problems.push(`${pluralize(pods.length, 'pod')} to replace or remove`);
    return `${object} has ${problems.join(', and ')}`;
  },
  Job(object, intent, { verdict, succeeded, failed }) {
    const reason = intent.type === 'deletePods' ? intent.reason : verdict;
    if (typeof reason !== 'string' || reason === 'JobSuspended') return undefined;
    const completions = succeeded === undefined ? 'its completions' : pluralize(Number(succeeded), 'completion');
    const failures = Number(failed) > 1 ? `${failed} times, ` : '';
    const explanations: Readonly<Record<string, string>> = {
      CompletionsReached: `reached ${completions}`,
      SuccessPolicy: 'met its successPolicy',
      BackoffLimitExceeded: `has failed ${failures}more often than its backoffLimit allows`,
      DeadlineExceeded: 'exceeded its activeDeadlineSeconds',
      PodFailurePolicy: 'has a failed pod that matches a FailJob rule of its podFailurePolicy',
    };
    return `${object} ${explanations[reason] ?? 'has indexes that failed too often'}`;
  },
  CronJob(object, _, { due }) {
    if (!due) return undefined;
    const hourAndMinute = String(due).slice(11, 16);
    return `${object} was due at ${hourAndMinute} UTC`;
  },
  HorizontalPodAutoscaler(object, _, { why, replicas }) {
    const has = pluralize(Number(replicas), 'pod');
    if (why === 'All metrics below target') return `${object} finds all metrics below target with ${has}`;
    if (/MinReplicas/.test(String(why))) return `${object} allows no fewer pods than its minReplicas, and finds ${has}`;
    if (/MaxReplicas/.test(String(why))) return `${object} allows no more pods than its maxReplicas, and finds ${has}`;
    const resource = resourceMetric.exec(String(why))?.groups?.['name'];
    const metric = resource ? `${resource.replace('cpu', 'CPU')} usage` : 'a metric';
    return `${object} finds ${metric} above its target with ${has}`;
  },
};
