// Describes a controller's action. Controllers trace their intent; the outcome is derived from their writes.

import type { ControllerIntent } from '../../base/env/intent.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import type { TraceEvent, UnplacedEvent } from '../../base/trace/event.ts';
import { controllerOf, observationsOf } from '../../base/trace/fields.ts';
import { phraseOf } from '../../base/trace/intent-text.ts';
import { intentOf, isWriteOf } from '../../base/trace/intents.ts';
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
  const who = `the ${controllerName(controllerOf(event) || (subject?.kind ?? event.component))}`;
  const capitalized = who.replace('the', 'The');
  const object = objectOf(subject);
  if (!intent) return `${capitalized} reconciled ${object}: no change was needed.`;

  const changes = effects.filter((effect) => effect.gate === 'committed' && effect.subject?.kind !== 'Event');
  const reason = reconcileReason(event, intent);
  const action = actionOf(event, intent, changes, reason !== undefined);
  const omitsSubject = subject && !reason && !action.does.includes(subject.name) && !action.does.includes(object);
  const about = omitsSubject ? ` for ${object}` : '';
  const consequence = action.next ? `: ${action.next}` : '';

  const isDone = action.matchesChange ? changes.some(action.matchesChange) : changes.length > 0;
  if (isDone) {
    const opening = reason ? `${reconcileReason(event, intent, 'had')}, so ${who}` : capitalized;
    return `${opening} ${action.did}${about}${consequence}.`;
  }

  const isRejected = effects.some(({ gate }) => gate === 'request');
  if (isRejected) {
    const opening = reason ? `${reason}, but ${who}` : capitalized;
    return `${opening} could not ${action.does}${about}: the API server rejected it.`;
  }

  const opening = reason ? `${reason}, so ${who}` : capitalized;
  return `${opening} plans to ${action.does}${about}${consequence}.`;
}

const irregular: Readonly<Record<string, string>> = { bind: 'bound', copy: 'copied', find: 'found', set: 'set' };
const pastOf = (verb: string) => irregular[verb] ?? `${verb.replace(/e$/, '')}ed`;
const conjugate = (verb: string, rest: string) => ({ did: `${pastOf(verb)} ${rest}`, does: `${verb} ${rest}` });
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
      if (!intent.text.trim()) return conjugate('act', `on ${object}`);
      return { did: `carried out its plan to ${intent.text}`, does: intent.text };
    case 'create':
    case 'update':
    case 'delete': {
      const { type, kind } = intent;
      if (kind === 'Endpoints' && type !== 'delete') return recordEndpoints(event);
      if (type === 'delete' && intent.reason === 'TTLExpired') return conjugate('delete', 'it');
      if (type === 'create' && kind === 'PersistentVolume') return conjugate('provision', 'a PersistentVolume');
      const [, rest] = phraseOf(intent, subject);
      const action =
        kind === 'ControllerRevision'
          ? conjugate('save', `its template as revision ${saw['revision']}`)
          : conjugate(type, shorten(rest));
      return type === 'update' ? action : { ...action, matchesChange: wrote(type, kind) };
    }
    case 'createPods':
    case 'deletePods': {
      const { type, count } = intent;
      const deleted = type === 'createPods' ? intentOf(event, 'deletePods')?.count : undefined;
      if (deleted) {
        return { did: `created ${count} and deleted ${deleted}`, does: `create ${count} and delete ${deleted}` };
      }
      const verb = type === 'createPods' ? 'create' : 'delete';
      const matchesChange = wrote(verb, 'Pod');
      const done = changes.filter(matchesChange).length;
      // With a desired count, the reason already says "replicas", so the number needs no noun.
      const wanted = typeof saw['wanted'] === 'number' ? String(count) : pluralize(count, 'pod');
      const next = type === 'deletePods' && !hasReason ? intent.message : undefined;
      const progress = done < count ? `${done} of ${wanted}` : wanted;
      return { did: `${pastOf(verb)} ${progress}`, does: `${verb} ${wanted}`, matchesChange, next };
    }
    case 'createReplicaSet':
      return { ...conjugate(...phraseOf(intent, subject)), matchesChange: wrote('create', 'ReplicaSet') };
    case 'reuseReplicaSet':
      return conjugate('reuse', `that ReplicaSet as revision ${intent.revision}`);
    case 'scale': {
      const { kind, name, replicas, message } = intent;
      return { ...conjugate('scale', `${kind} ${name} to ${pluralize(replicas, 'replica')}`), next: message };
    }
    case 'finishJob':
      return { ...conjugate('mark', `it ${intent.condition}`), next: 'no more pods are created' };
    case 'syncEndpointSlices':
      return recordEndpoints(event);
    case 'collect':
      return conjugate('delete', 'it');
    case 'orphanDependents':
      return { ...conjugate('orphan', `the dependents of ${object}`), next: 'they remain without an owner' };
    case 'deleteContents':
      return { did: 'began deleting its contents', does: 'delete its contents' };
    case 'unprotect':
      return conjugate('remove', 'its protection finalizer');
    case 'markNodeUnknown':
      return conjugate('mark', 'it NotReady: the state of its pods is unknown');
    case 'taint': {
      const evicts = intent.taints.includes('node.kubernetes.io/unreachable:NoExecute');
      const next = evicts ? 'by default its pods are evicted after 5 minutes' : undefined;
      return { ...conjugate('taint', 'it to keep new pods off'), next };
    }
    case 'removeTaints':
      return conjugate('remove', 'its taints');
    case 'evict':
      return { ...conjugate('evict', 'it'), next: 'it is replaced only if it has a controller' };
    case 'assignPodCIDR':
      return conjugate('assign', `${object} the pod CIDR ${intent.cidr}`);
    case 'requestVolume':
      return conjugate('request', `one from ${intent.provisioner}`);
    case 'bindVolume': {
      const { volume, namespace, claim: name } = intent;
      return subject?.kind === 'PersistentVolume'
        ? conjugate('bind', `${object} to ${objectOf({ kind: 'PersistentVolumeClaim', namespace, name })}`)
        : conjugate('bind', `it to PersistentVolume ${withShortIds(volume)}`);
    }
    default: {
      const [verb, rest] = phraseOf(intent, subject, object);
      const prepared = intent.type === 'pushProxyConfig' ? intentOf(event, 'prepareProxyConfig') : undefined;
      const first = conjugate(verb, shorten(rest));
      if (!prepared) return first;
      const [, preparedRest] = phraseOf(prepared, subject);
      const second = conjugate('prepare', shorten(preparedRest));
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
  if (isAllReady) return conjugate('record', recorded);
  if (endpoints === 1) return conjugate('record', `${recorded} (not ready)`);
  return conjugate('record', `${recorded}, ${ready || 'none'} of them ready`);
}
