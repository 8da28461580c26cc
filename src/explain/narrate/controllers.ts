// Describes a controller's action. Controllers trace their intent; the outcome is derived from their writes.

import type { ControllerIntent } from '../../env/intent.ts';
import { pluralize } from '../../lib/pluralize.ts';
import type { TraceEvent, UnplacedEvent } from '../../trace/event.ts';
import { controllerOf, observationsOf } from '../../trace/fields.ts';
import { phraseOf } from '../../trace/intent-text.ts';
import { intentOf, isWriteOf } from '../../trace/intents.ts';
import { controllerName, objectOf, withShortIds } from './names.ts';
import { reconcileReason } from './reasons.ts';

interface ControllerAction {
  /** "created 2 pods" */
  did: string;
  /** "create 2 pods" */
  does: string;
  /** Whether a write carries out this action. By default any write does. */
  matchesChange?: (change: TraceEvent) => boolean;
  /** What follows from it. */
  next?: string | undefined;
}

/** @param effects the outcomes of the reconcile's span: writes and rejected requests */
export function narrateController(
  event: UnplacedEvent,
  intent: ControllerIntent | undefined,
  effects: readonly TraceEvent[],
): string {
  const { subject } = event;
  const who = `the ${controllerName(controllerOf(event) ?? subject?.kind ?? event.component)}`;
  const first = who.replace('the', 'The');
  if (!intent) return `${first} reconciled ${objectOf(subject)}: no change was needed.`;
  const changes = effects.filter(({ gate, subject: changed }) => gate === 'committed' && changed?.kind !== 'Event');
  const since = reconcileReason(event, intent);
  const action = actionOf(event, intent, changes, since !== '');
  const about =
    !since && subject && ![subject.name, objectOf(subject)].some((name) => action.does.includes(name))
      ? ` for ${objectOf(subject)}`
      : '';
  const end = `${about}${action.next ? `: ${action.next}` : ''}.`;
  if (changes.some(action.matchesChange ?? (() => true)))
    return `${since ? `${reconcileReason(event, intent, 'had')}, so ${who}` : first} ${action.did}${end}`;
  if (effects.some(({ gate }) => gate === 'request'))
    return `${since ? `${since}, but ${who}` : first} could not ${action.does}${about}: the API server rejected it.`;
  return `${since ? `${since}, so ${who}` : first} plans to ${action.does}${end}`;
}

const irregular: Readonly<Record<string, string>> = { bind: 'bound', copy: 'copied', find: 'found', set: 'set' };
const pastOf = (verb: string) => irregular[verb] ?? `${verb.replace(/e$/, '')}ed`;
const both = (verb: string, rest: string) => ({ did: `${pastOf(verb)} ${rest}`, does: `${verb} ${rest}` });
const wrote = (verb: string, kind: string) => (change: TraceEvent) => isWriteOf(change, verb, kind);
const shorten = (text: string) => withShortIds(text).replace(/\bdefault\//g, '');

/** @param hasReason whether the sentence begins with a reason, which names the subject */
function actionOf(
  event: UnplacedEvent,
  intent: ControllerIntent,
  changes: readonly TraceEvent[],
  hasReason: boolean,
): ControllerAction {
  const { subject } = event;
  const saw = observationsOf(event);
  const object = objectOf(subject);
  switch (intent.type) {
    case 'text':
      if (!intent.text.trim()) return both('act', `on ${object}`);
      return { did: `carried out its plan to ${intent.text}`, does: intent.text };
    case 'create':
    case 'update':
    case 'delete': {
      const { type, kind } = intent;
      if (kind === 'Endpoints' && type !== 'delete') return recordEndpoints(event);
      if (type === 'delete' && intent.reason === 'TTLExpired') return both('delete', 'it');
      if (type === 'create' && kind === 'PersistentVolume') return both('provision', 'a PersistentVolume');
      const [, rest] = phraseOf(intent, subject);
      const action =
        kind === 'ControllerRevision'
          ? both('save', `its template as revision ${saw['revision']}`)
          : both(type, shorten(rest));
      return type === 'update' ? action : { ...action, matchesChange: wrote(type, kind) };
    }
    case 'createPods':
    case 'deletePods': {
      const { type, count } = intent;
      const deleted = type === 'createPods' && intentOf(event, 'deletePods')?.count;
      if (deleted)
        return { did: `created ${count} and deleted ${deleted}`, does: `create ${count} and delete ${deleted}` };
      const verb = type === 'createPods' ? 'create' : 'delete';
      const matchesChange = wrote(verb, 'Pod');
      const done = changes.filter(matchesChange).length;
      // The reason has already named the replicas.
      const wanted = typeof saw['wanted'] === 'number' ? String(count) : pluralize(count, 'pod');
      const next = type === 'deletePods' && !hasReason ? intent.message : undefined;
      return {
        did: `${verb}d ${done < count ? `${done} of ${wanted}` : wanted}`,
        does: `${verb} ${wanted}`,
        matchesChange,
        next,
      };
    }
    case 'createReplicaSet':
      return { ...both(...phraseOf(intent, subject)), matchesChange: wrote('create', 'ReplicaSet') };
    case 'reuseReplicaSet':
      return both('reuse', `that ReplicaSet as revision ${intent.revision}`);
    case 'scale': {
      const { kind, name, replicas, message } = intent;
      return { ...both('scale', `${kind} ${name} to ${pluralize(replicas, 'replica')}`), next: message };
    }
    case 'finishJob':
      return { ...both('mark', `it ${intent.condition}`), next: 'no more pods are created' };
    case 'syncEndpointSlices':
      return recordEndpoints(event);
    case 'collect':
      return both('delete', 'it');
    case 'orphanDependents':
      return { ...both('orphan', `the dependents of ${object}`), next: 'they remain without an owner' };
    case 'deleteContents':
      return { did: 'began deleting its contents', does: 'delete its contents' };
    case 'unprotect':
      return both('remove', 'its protection finalizer');
    case 'markNodeUnknown':
      return both('mark', 'it NotReady: the state of its pods is unknown');
    case 'taint': {
      const evicts = intent.taints.includes('node.kubernetes.io/unreachable:NoExecute');
      const next = evicts ? 'by default its pods are evicted after 5 minutes' : undefined;
      return { ...both('taint', 'it to keep new pods off'), next };
    }
    case 'removeTaints':
      return both('remove', 'its taints');
    case 'evict':
      return { ...both('evict', 'it'), next: 'it is replaced only if it has a controller' };
    case 'assignPodCIDR':
      return both('assign', `${object} the pod CIDR ${intent.cidr}`);
    case 'requestVolume':
      return both('request', `one from ${intent.provisioner}`);
    case 'bindVolume': {
      const { volume, namespace, claim: name } = intent;
      return subject?.kind === 'PersistentVolume'
        ? both('bind', `${object} to ${objectOf({ kind: 'PersistentVolumeClaim', namespace, name })}`)
        : both('bind', `it to PersistentVolume ${withShortIds(volume)}`);
    }
    default: {
      const [verb, rest] = phraseOf(intent, subject, object);
      const prepared = intent.type === 'pushProxyConfig' && intentOf(event, 'prepareProxyConfig');
      const first = both(verb, shorten(rest));
      if (!prepared) return first;
      const second = both('prepare', shorten(phraseOf(prepared, subject)[1]));
      return { did: `${first.did}, and ${second.did}`, does: `${first.does}, and ${second.does}` };
    }
  }
}

function recordEndpoints(event: UnplacedEvent): ControllerAction {
  const { endpoints, ready } = observationsOf(event);
  let count = 'the endpoints';
  if (typeof endpoints === 'number') count = endpoints ? pluralize(endpoints, 'endpoint') : 'no endpoints';
  const recorded = `${count} for ${objectOf(event.subject)}`;

  const isAllReady = typeof ready !== 'number' || ready >= Number(endpoints);
  if (isAllReady) return both('record', recorded);
  if (endpoints === 1) return both('record', `${recorded} (not ready)`);
  return both('record', `${recorded}, ${ready || 'none'} of them ready`);
}
