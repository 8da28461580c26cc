// Describes an action (actions.ts) in one sentence. The description is updated as events join the action, and states
// only what they record.

import { pluralize } from '../../base/lib/pluralize.ts';
import type { TraceEvent } from '../../base/trace/event.ts';
import { errorOf, observationsOf } from '../../base/trace/fields.ts';
import { intentOf, intentsOf, isWriteOf } from '../../base/trace/intents.ts';
import { formatList } from '../explanation.ts';
import { type Action, isRestart, isStartFailure } from './actions.ts';
import { exitedContainers, isForDeletedPod, terminationReason } from './kubelet.ts';
import { describePods, podCount } from './names.ts';
import {
  describePartition,
  describeProbe,
  describeRuleSync,
  describeStartFailure,
  describeUnschedulable,
  type Log,
  narrate,
} from './narrate.ts';
import { whereEvicted, whyTainted } from './reasons.ts';

type Events = readonly TraceEvent[];

/** Describes two or more events together. Returns undefined if the last event's own description is better. */
type Narrator = (events: Events, log: Log | undefined) => string | undefined;

/** The narrators, by the first word of an action's key. */
const narrators: Readonly<Record<string, Narrator>> = {
  create: (events, log) => describePodWrites('create', events, log),
  delete: (events, log) => describePodWrites('delete', events, log),
  scale: describeRollout,
  orphan: describeGarbageCollection,
  taint: describeTaints,
  evict: describeEvictions,
  unstarted: describeStartFailures,
  join: (events) => `${formatList(namesOf(events))} joined the cluster.`,
  place: describeBindings,
  start: describeStarts,
  stop: describeStops,
  end: describeTerminations,
  wait: describeUnschedulable,
  probe: describeProbe,
  sync: (events) => describeRuleSync(events.at(-1) as TraceEvent, componentsOf(events)),
  cut: (events) => describePartition(componentsOf(events), peersOf(events), /* isHealed */ false),
  heal: (events) => describePartition(componentsOf(events), peersOf(events), /* isHealed */ true),
  process: describeProcessStarts,
};

const selfContainedKey = /^(cut|end|heal|join|place|probe|start|stop|sync|unstarted|wait)\b/;

/** Whether the description depends only on the action's events. Otherwise it changes as their effects are logged. */
export const hasFinalDescription = ({ key, events }: Action): boolean =>
  events.length > 1 && selfContainedKey.test(key);

export function describeAction({ key, events }: Action, log?: Log): string {
  const last = events.at(-1);
  if (!last) return '';
  if (events.length === 1) return narrate(last, log);

  const [kind = ''] = key.split(' ');
  return narrators[kind]?.(events, log) ?? narrate(last, log);
}

const distinct = (values: readonly (string | undefined)[]) =>
  [...new Set(values)].filter((value) => value !== undefined);
const namesOf = (events: Events) => distinct(events.map(({ subject }) => subject?.name ?? ''));
const componentsOf = (events: Events) => distinct(events.map(({ component }) => component)).sort();

/** The peers that processes were partitioned from or reconnected to. */
const peersOf = (events: Events) => distinct(events.map((event) => intentOf(event, 'cut', 'reconnected')?.peer)).sort();

/** Whether some pod has more than one of the events. */
const isRepeated = (events: Events) => podCount(events) < events.length;

/** "node-1 pulls", "node-1 and node-2 pull". */
const withVerb = (names: readonly string[], verb: string) =>
  names.length === 1 ? `${formatList(names)} ${verb}s` : `${formatList(names)} ${verb}`;

/** Describes the pods that a controller created or deleted in several reconciles, as in a rollout. */
function describePodWrites(verb: 'create' | 'delete', events: Events, log: Log | undefined): string | undefined {
  const isDone = (effect: TraceEvent) => effect.gate === 'committed' && isWriteOf(effect, verb, 'Pod');
  const latest = log?.cameOf(events.at(-1)?.spanId ?? '') ?? [];
  // A last step that is pending or rejected matters more than the earlier successes.
  if (!latest.some(isDone) || latest.some(({ gate }) => gate === 'request')) return undefined;

  const { kind, name } = events[0]?.subject ?? {};
  const done = events.flatMap(({ spanId }) => log?.cameOf(spanId) ?? []).filter(isDone);
  const action = `${kind} controller ${verb}d ${pluralize(done.length, 'pod')}`;
  const { wanted } = observationsOf(events.at(-1));
  if (typeof wanted !== 'number') return `The ${action} for ${kind} ${name} in several steps.`;
  return `${kind} ${name} now specifies ${pluralize(wanted, 'replica')}, so the ${action} in several steps.`;
}

function describeRollout(events: Events): string | undefined {
  const scalings = events.flatMap((event) => intentsOf(event, 'scale'));
  const latestSizes = new Map(scalings.map(({ name, replicas }) => [name, replicas]));
  if (latestSizes.size < 2) return undefined;

  const sizes = [...latestSizes].map(([replicaSet, size]) => `${replicaSet} is scaled to ${size}`);
  return `The Deployment controller is rolling out ${events[0]?.subject?.name}: ${formatList(sizes)}.`;
}

function describeGarbageCollection(events: Events): string | undefined {
  const [first] = events;
  const count = namesOf(events).length;
  if (!first || count < 2) return undefined;

  const dependents = pluralize(count, String(first.subject?.kind));
  const { owners } = observationsOf(first);
  const owner = Array.isArray(owners) ? owners[0] : owners;
  const state = intentOf(first, 'collect')?.owner === 'deleted' ? 'was deleted' : 'is being deleted in the foreground';
  return `${dependents} were owned by ${owner}, which ${state}, so the garbage collector deleted them.`;
}

function describeTaints(events: Events): string | undefined {
  const [first] = events;
  const nodes = namesOf(events).sort();
  if (!first || nodes.length < 2) return undefined;

  const taints = intentOf(first, 'taint')?.taints;
  if (!taints) return `${formatList(nodes)} have no taints now, so pods can be scheduled there.`;
  return `${formatList(nodes)} ${whyTainted(taints, /* many */ true)}, so they are tainted to keep new pods off.`;
}

function describeEvictions(events: Events): string | undefined {
  if (podCount(events) < 2) return undefined;
  const node = whereEvicted(observationsOf(events[0]), 'they do');
  const reason = `${describePods(events)} are on ${node}`;
  return `${reason}, so the taint eviction controller evicted them: only pods with a controller are replaced.`;
}

function describeStartFailures(events: Events): string | undefined {
  const failures = events.filter(errorOf);
  const last = failures.at(-1);
  if (!last) return undefined;

  const sentence = describeStartFailure(last, formatList(componentsOf(failures)), describePods(failures));
  if (!isRepeated(failures)) return `${sentence}.`;
  const backoff = isStartFailure(last) ? '' : ', with exponential backoff';
  return `${sentence}. Tried ${failures.length} times so far${backoff}.`;
}

function describeBindings(events: Events): string {
  const nodes = distinct(events.map((event) => intentOf(event, 'bind')?.node)).sort();
  return `The scheduler assigned ${describePods(events)} to ${formatList(nodes)}.`;
}

function describeStarts(events: Events): string {
  // An init container exits before the next container starts.
  const exited = new Set(events.flatMap(exitedContainers));
  const started = events.filter((event) => event.gate === 'container');
  const running = started.filter(({ detail }) => !exited.has(detail.container));
  if (running.length === 0) return describePendingStarts(events);

  const containers = distinct(running.map(({ detail }) => detail.container));
  const noun = containers.length === 1 ? 'Container' : 'Containers';
  const nodes = formatList(componentsOf(running));
  const sentence = `${noun} ${withVerb(containers, 'run')} in ${describePods(running)}, on ${nodes}`;

  const pending = podCount(events) - podCount(running);
  if (pending === 0) return `${sentence}.`;
  const others = pending === 1 ? 'the other is' : 'the others are';
  return `${sentence}; ${others} about to start.`;
}

function describePendingStarts(events: Events): string {
  const nodes = componentsOf(events);
  const calls = events.filter((event) => event.gate === 'runtime');
  const images = distinct(calls.map(({ detail }) => detail.image));
  if (images.length === 0) return `${withVerb(nodes, 'start')} ${describePods(events)}.`;
  return `${withVerb(nodes, 'pull')} the image ${formatList(images)} for ${describePods(events)}.`;
}

function describeStops(events: Events): string | undefined {
  if (!events.some(isForDeletedPod)) {
    const decision = events.findLast(terminationReason);
    return decision ? narrate(decision) : undefined;
  }

  const pods = describePods(events);
  const removed = describePods(events.filter(({ gate }) => gate === 'committed'));
  const nodes = componentsOf(events.filter(({ gate }) => gate !== 'committed'));
  if (podCount(events) > 1) {
    if (removed === pods) return `${pods} were deleted and are gone: ${formatList(nodes)} stopped them.`;
    return `${pods} were deleted, so ${withVerb(nodes, 'stop')} them.`;
  }
  if (removed === pods) return `${pods} was deleted and is gone: ${formatList(nodes)} stopped it.`;
  return `${pods} was deleted, so ${withVerb(nodes, 'stop')} it.`;
}

function describeTerminations(events: Events): string | undefined {
  const last = events.findLast((event) => intentOf(event, 'containerTerminated'));
  if (last?.gate !== 'container') return undefined;
  const { container, exitCode, reason, stopped } = last.detail;

  let how = '';
  if (reason === 'OOMKilled') how = ' after running out of memory (OOMKilled)';
  else if (typeof exitCode === 'number') how = ` with exit code ${exitCode}`;

  const nodes = componentsOf(events);
  const restarts = events.some(isRestart);
  let outcome = '';
  if (restarts) outcome = `, so ${withVerb(nodes, 'restart')} it`;
  else if (stopped) outcome = `: ${formatList(nodes)} stopped it`;
  else if (exitCode === 0) outcome = ': it has completed';

  const exits = events.filter((event) => intentOf(event, 'containerTerminated')?.container === container);
  const subject = `Container ${container} in ${describePods(exits)}`;
  if (restarts && isRepeated(exits)) {
    return `${subject} has terminated ${exits.length} times, most recently${how}${outcome}, with exponential backoff.`;
  }
  return `${subject} terminated${how}${outcome}.`;
}

const maxNamedProcesses = 3;

function describeProcessStarts(events: Events): string | undefined {
  const names = componentsOf(events);
  if (names.length < 2) return undefined;
  if (names.length > maxNamedProcesses) return `${names.length} processes of the cluster have started.`;
  return `${formatList(names)} have started.`;
}
