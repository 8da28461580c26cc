// A step's actor, reads and writes, from the trace.

import type { ObjectReference } from '../../../base/env/trace.ts';
import type { Access, PlannedWrite } from '../../../base/env/trace-payloads/access.ts';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import type { UnplacedEvent } from '../../../base/trace/event.ts';
import { controllerOf, userOf } from '../../../base/trace/fields.ts';
import { intentOf } from '../../../base/trace/intents.ts';
import type { TraceLog } from '../../../base/trace/log.ts';
import { controllerName, describeUser } from '../../../explain/narrate/names.ts';
import { counted } from '../../common/counted.ts';
import type { ObjectKey } from '../../state/kube.ts';
import type { CurrentStep } from '../../state/trace/current-step.ts';
import { kindLabel } from './summary.ts';

export interface Write extends PlannedWrite {
  namespace?: string | undefined;
  /** The object whose reconcile makes the write. */
  source?: ObjectKey | undefined;
  /** The committed revision, which is absent while the write is only planned. */
  revision?: number;
  /** Further fields that changed. */
  others?: string[];
}

export interface Activity {
  actor: string;
  /** The event that says what the actor observed and decided. */
  decision: UnplacedEvent;
  /** Objects, each with the kinds of its related objects that were also read. */
  reads: (ObjectKey & { related: string[] })[];
  writes: Write[];
}

type Log = Pick<TraceLog, 'span' | 'cameOf'>;

const maxEvents = 100;

const keyOf = (subject: ObjectReference): ObjectKey => ({
  kind: qualifiedKind(subject),
  namespace: subject.namespace,
  name: subject.name,
});
const isWrite = ({ gate }: UnplacedEvent) => gate === 'write' || gate === 'committed';
const accessOf = ({ gate, detail }: UnplacedEvent): Access | undefined => (gate === 'reconcile' ? detail : undefined);

function actorOf(event: UnplacedEvent): string {
  const { gate, component, pod } = event;
  const controller = controllerOf(event);
  const user = userOf(event);
  if (controller) return controllerName(controller);
  if (user) return describeUser(user.replace(/^system:node:/, 'kubelet on ')).replace(/^the /, '');
  if (gate === 'schedule' || gate === 'bind') return 'scheduler';
  if (gate === 'sync proxy') return `kube-proxy on ${component}`;
  return ['sync pod', 'runtime', 'container', 'probe'].includes(gate) ? `kubelet on ${component}` : (pod ?? component);
}

const subresourceFields: Readonly<Record<string, string>> = {
  scale: 'spec.replicas',
  binding: 'spec.nodeName',
  status: 'status',
};

/** What a request does to the object itself. */
function effectOf(verb: string, subresource: string | undefined): Write['verb'] {
  if (verb.startsWith('delete') || subresource === 'eviction') return 'delete';
  return verb === 'create' && !subresource ? 'create' : 'update';
}

function writeOf(event: UnplacedEvent): Write[] {
  const { gate, subject } = event;
  if (!subject || subject.kind === 'Event') return [];
  const { verb = '', subresource } = intentOf(event, 'write') ?? {};
  const write: Write = { ...keyOf(subject), verb: effectOf(verb, subresource) };
  if (gate === 'write') return [{ ...write, field: subresourceFields[subresource ?? ''] }];
  return [{ ...write, revision: Number(subject.resourceVersion) }];
}

function plannedWrites(event: UnplacedEvent): Write[] {
  const { subject } = event;
  if (!subject) return [];
  const node = intentOf(event, 'bind', 'assignNode')?.node;
  if (node) return [{ ...keyOf(subject), verb: 'update', field: 'spec.nodeName', to: node }];
  return (accessOf(event)?.writes ?? []).map((write) => ({ ...write, namespace: subject.namespace }));
}

/** Replaces a plan by the commits that carried it out. One span can hold several plans. */
function fulfil(plan: Write, commits: readonly Write[]): Write[] {
  const matching = commits.filter(
    ({ verb, kind, name }) => verb === plan.verb && kind === plan.kind && (plan.name ?? name) === name,
  );
  return matching.length > 0
    ? matching.slice(0, plan.count ?? 1).map((commit) => ({ ...plan, ...commit, count: 1 }))
    : [plan];
}

function readsOf(event: UnplacedEvent): Activity['reads'] {
  const { gate, subject, causes = [] } = event;
  if (isWrite(event) || gate === 'request') return [];
  if (subject?.name && gate !== 'sync proxy') return [{ ...keyOf(subject), related: accessOf(event)?.reads ?? [] }];
  const reads: Activity['reads'] = [];
  for (const cause of causes) {
    if ('object' in cause && cause.object) reads.push({ ...keyOf(cause.object), related: [] });
  }
  return reads;
}

export function activityOf(
  { events, source, includes }: Pick<CurrentStep, 'events' | 'source' | 'includes'>,
  log: Log,
): Activity | undefined {
  const parts = events.slice(-maxEvents).map((event) => {
    const origin = isWrite(event)
      ? log.span(event.parentSpanId ?? '').findLast((each) => each.time <= event.time)
      : undefined;
    const decision = origin ?? event;
    const outcomes = source === 'pending' ? [] : log.cameOf(event.spanId);
    const commits = outcomes.filter((each) => each.gate === 'committed' && includes(each)).flatMap(writeOf);
    const planned = plannedWrites(event).flatMap((plan) => fulfil(plan, commits));
    let writes = commits;
    if (isWrite(event)) writes = writeOf(event);
    else if (planned.length > 0) writes = planned;
    const subject = decision.subject && keyOf(decision.subject);
    return { decision, actor: actorOf(decision), writes: writes.map((write) => ({ ...write, source: subject })) };
  });
  const last = parts.at(-1);
  if (!last) return undefined;
  // The same program on several nodes counts as one actor.
  const program = (actor: string) => actor.replace(/ on .*/, '');
  const own = parts.filter(({ actor }) => program(actor) === program(last.actor));
  const actors = new Set(own.map(({ actor }) => actor));
  const writes = own.flatMap((part) => part.writes);
  // Each commit counts once. A planned write has no revision, so it gets a key that no revision can have.
  const distinct = new Map(writes.map((write, index) => [write.revision ?? -index, write]));
  return {
    actor: actors.size > 1 ? `${program(last.actor)} on ${actors.size} nodes` : last.actor,
    decision: last.decision,
    reads: own.flatMap(({ decision }) => readsOf(decision)),
    writes: [...distinct.values()],
  };
}

/** "spec.replicas 2 → 3" or "create 2 Pods", for writes to the objects of one node. */
export function describeWrites(writes: readonly Write[]): string {
  const last = writes.at(-1)!;
  const similar = writes.filter(({ verb, field }) => verb === last.verb && field === last.field);
  const { verb, kind, field, from, to } = last;
  const values = [...new Set(similar.map((write) => write.to))];
  let change = field;
  if (field && to !== undefined && values.length <= 2) {
    const newValues = values.join(', ');
    change = from === undefined ? `${field} = ${newValues}` : `${field} ${from} → ${newValues}`;
  }

  if (verb === 'update') return change && change !== field ? change : `${verb} ${field ?? kindLabel(kind)}`;
  if (kind !== 'Pod') return change ? `${verb}, ${change}` : `${verb} ${kindLabel(kind)}`;
  const pods = similar.reduce((sum, { count = 1 }) => sum + count, 0);
  return `${verb} ${counted(pods, kind)}`;
}
