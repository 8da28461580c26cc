// Describes a controller's action. Controllers trace their intent; the outcome is derived from their writes.

import type { TraceEvent, UnplacedEvent } from '../../trace/event.ts';
import { displayIntent } from '../../trace/intent.ts';
import { pluralize } from '../explanation.ts';
import { asRecord, controllerName, objectOf, withShortIds } from './names.ts';
import { reconcileReason } from './reasons.ts';

interface ControllerAction {
  /** "created 2 pods" */
  did: string;
  /** "create 2 pods" */
  does: string;
  /** Whether a write carries out this action. By default any write does. */
  isIt?: (change: TraceEvent) => boolean;
  /** What follows from it. */
  next?: string;
}

/** @param effects the outcomes of the reconcile's span: writes and rejected requests */
export function narrateController(event: UnplacedEvent, effects: readonly TraceEvent[]): string {
  const { subject, will = 'nothing', detail } = event;
  const who = `the ${controllerName(asRecord(detail)['controller'] ?? subject?.kind ?? event.component)}`;
  const first = who.replace('the', 'The');
  if (will === 'nothing') return `${first} reconciled ${objectOf(subject)}: no change was needed.`;
  const changes = effects.filter(({ gate, subject: changed }) => gate === 'committed' && changed?.kind !== 'Event');
  const since = reconcileReason(event);
  const action = actionOf(event, changes, since);
  const about =
    !since && subject && ![subject.name, objectOf(subject)].some((name) => action.does.includes(name))
      ? ` for ${objectOf(subject)}`
      : '';
  const end = `${about}${action.next ? `: ${action.next}` : ''}.`;
  if (changes.some(action.isIt ?? (() => true)))
    return `${since ? `${reconcileReason(event, 'had')}, so ${who}` : first} ${action.did}${end}`;
  if (effects.some(({ gate }) => gate === 'request'))
    return `${since ? `${since}, but ${who}` : first} could not ${action.does}${about}: the API server rejected it.`;
  return `${since ? `${since}, so ${who}` : first} plans to ${action.does}${end}`;
}

function actionOf(
  { will = '', subject, saw }: UnplacedEvent,
  changes: readonly TraceEvent[],
  since: string,
): ControllerAction {
  const both = (did: string, does: string, rest: string) => ({ did: `${did} ${rest}`, does: `${does} ${rest}` });
  if (will.startsWith('delete all content of ')) return both('began deleting', 'delete', 'its contents');
  const set = /^create (ReplicaSet \S+) with (\d+) replicas?/.exec(will);
  if (set)
    return {
      ...both('created', 'create', `${set[1]} with ${pluralize(Number(set[2]), 'replica')}`),
      isIt: wrote('create', 'ReplicaSet'),
    };
  const scale = /^scale (?:up |down )?(\w+ \S+) to (\d+)(?:: (.+))?/.exec(will);
  if (scale)
    return { ...both('scaled', 'scale', `${scale[1]} to ${pluralize(Number(scale[2]), 'replica')}`), next: scale[3] };
  const exchange = /^create (\d+) Pods?, delete (\d+) Pods?$/.exec(will);
  if (exchange)
    return {
      did: `created ${exchange[1]} and deleted ${exchange[2]}`,
      does: `create ${exchange[1]} and delete ${exchange[2]}`,
    };
  const pods = /^(create|delete) (\d+) Pods?(?:: (.+))?$/.exec(will);
  if (pods) {
    const [, verb = '', number, next] = pods;
    const [past, now] = verb === 'create' ? ['created', 'create'] : ['deleted', 'delete'];
    const count = Number(number);
    const isIt = wrote(verb, 'Pod');
    const done = changes.filter(isIt).length;
    // The reason has already named the replicas.
    const wanted = typeof asRecord(saw)['wanted'] === 'number' ? String(count) : pluralize(count, 'pod');
    return {
      did: `${past} ${done < count ? `${done} of ${wanted}` : wanted}`,
      does: `${now} ${wanted}`,
      isIt,
      ...(next && !since && { next }),
    };
  }
  if (/^EndpointSlices: | Endpoints /.test(will)) {
    const { endpoints, ready } = asRecord(saw);
    const many =
      endpoints === 0
        ? 'no endpoints'
        : endpoints === 1
          ? '1 endpoint'
          : typeof endpoints === 'number'
            ? `${endpoints} endpoints`
            : 'the endpoints';
    const some =
      typeof ready !== 'number' || ready >= Number(endpoints)
        ? ''
        : endpoints === 1
          ? ' (not ready)'
          : `, ${ready || 'none'} of them ready`;
    return both('recorded', 'record', `${many} for ${objectOf(subject)}${some}`);
  }
  if (/^taint Node \S+: none$/.test(will)) return both('removed', 'remove', 'its taints');
  if (will.startsWith('taint Node '))
    return {
      ...both('tainted', 'taint', 'it to keep new pods off'),
      ...(will.includes('unreachable:NoExecute') && {
        next: 'by default its pods are evicted after 5 minutes',
      }),
    };
  if (/^mark Node \S+ Unknown$/.test(will))
    return both('marked', 'mark', 'it NotReady: the state of its pods is unknown');
  const addresses = /^give Node (\S+) (\S+)$/.exec(will);
  if (addresses) return both('assigned', 'assign', `${addresses[1]} the pod CIDR ${addresses[2]}`);
  if (/: its (owner is gone|owner waits for it to go|time to live is over)$/.test(will))
    return both('deleted', 'delete', 'it');
  if (will.startsWith('let go of ')) return both('removed', 'remove', 'its protection finalizer');
  const verdict = /^mark Job \S+ (\w+)$/.exec(will)?.[1];
  if (verdict) return { ...both('marked', 'mark', `it ${verdict}`), next: 'no more pods are created' };
  const version = `as revision ${/to revision (\d+)$/.exec(will)?.[1] ?? asRecord(saw)['revision']}`;
  if (/^update ReplicaSet \S+ to revision /.test(will)) return both('reused', 'reuse', `that ReplicaSet ${version}`);
  if (will.startsWith('orphan the dependents of '))
    return {
      ...both('orphaned', 'orphan', `the dependents of ${objectOf(subject)}`),
      next: 'they remain without an owner',
    };
  if (/^create (a )?ControllerRevision/.test(will))
    return { ...both('saved', 'save', `its template ${version}`), isIt: wrote('create', 'ControllerRevision') };
  if (/^delete Pod \S+$/.test(will) && asRecord(saw)['node'])
    return { ...both('evicted', 'evict', 'it'), next: 'it is replaced only if it has a controller' };
  if (/^ask \S+ for a volume$/.test(will)) return both('requested', 'request', `one from ${will.split(' ')[1]}`);
  if (/^create PersistentVolume /.test(will)) return both('provisioned', 'provision', 'a PersistentVolume');
  const bound = /^bind PersistentVolume (\S+) and PersistentVolumeClaim (\S+)\/(\S+)$/.exec(will);
  if (bound) {
    const [, volume = '', namespace = '', name = ''] = bound;
    return subject?.kind === 'PersistentVolume'
      ? both('bound', 'bind', `${objectOf(subject)} to ${objectOf({ kind: 'PersistentVolumeClaim', namespace, name })}`)
      : both('bound', 'bind', `it to PersistentVolume ${withShortIds(volume)}`);
  }
  const [verb = '', ...rest] = withShortIds(displayIntent(will))
    .replace(/ \((Background|Foreground|Orphan)\)/, '')
    .replace(/\bdefault\//g, '')
    .replace(/ it\b(?! )|(?<=^\w+) it\b/, ` ${objectOf(subject)}`)
    .split(' ');
  const kind = rest.find((word) => word !== 'a') ?? '';
  const past = pasts[verb];
  return {
    ...(past
      ? both(past, verb, rest.join(' '))
      : { did: `carried out its plan to ${displayIntent(will)}`, does: displayIntent(will) }),
    ...(/^(create|delete)$/.test(verb) && /^[A-Z]/.test(kind) && { isIt: wrote(verb, kind) }),
  };
}

const wrote = (verb: string, kind: string) => (change: TraceEvent) =>
  change.subject?.kind === kind && change.will?.startsWith(`${verb} ${kind} `) === true;

const pasts: Readonly<Record<string, string>> = {
  approve: 'approved',
  assign: 'assigned',
  attach: 'attached',
  bind: 'bound',
  configure: 'configured',
  copy: 'copied',
  create: 'created',
  delete: 'deleted',
  detach: 'detached',
  finish: 'finished',
  give: 'gave',
  deallocate: 'deallocated',
  mark: 'marked',
  protect: 'protected',
  migrate: 'migrated',
  prepare: 'prepared',
  push: 'pushed',
  record: 'recorded',
  reject: 'rejected',
  release: 'released',
  remove: 'removed',
  report: 'reported',
  reserve: 'reserved',
  resize: 'resized',
  set: 'set',
  sign: 'signed',
  use: 'used',
  update: 'updated',
};
