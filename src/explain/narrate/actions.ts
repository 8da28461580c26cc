// Groups related trace events into actions, such as three pods starting or one container restarting repeatedly. An
// action's description is updated as events join it, and states only what they record.

import { pluralize } from '../../lib/pluralize.ts';
import { isYours, type TraceEvent, type UnplacedEvent } from '../../trace/event.ts';
import { errorOf, observationsOf, userOf } from '../../trace/fields.ts';
import { intentOf, intentsOf, isElected, isWriteOf } from '../../trace/intents.ts';
import { formatList } from '../explanation.ts';
import { exitedContainers, isForDeletedPod, terminationReason } from './kubelet.ts';
import { describePods, ownerNameOf, podCount } from './names.ts';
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

interface ActionMatch {
  /** Events of one key are of one action. */
  key: string;
  /** Only if the action has such an event about this object already. */
  after?: (other: UnplacedEvent) => boolean;
}

export interface Action {
  key: string;
  events: readonly TraceEvent[];
}

const isByKubelet = (event: UnplacedEvent) => userOf(event)?.startsWith('system:node:');

/** Cluster ms by which a controller's event may precede the trace of the user's write that caused it. */
const headStart = 100;
/** Where an event stands among others, in cluster ms. */
export const sortTime = (event: UnplacedEvent): number => event.time - (isYours(event) ? headStart : 0);

/** Whether an action is retried until its cause is fixed. */
export const isFailing = (key: string): boolean => /^(end|wait|unstarted) /.test(key);
/** Whether an action continues however long ago its last event was. */
export const isRetried = (key: string): boolean => isFailing(key) || /^(same|once) /.test(key);
/** Whether each event counts as a repetition. A one-time action may take several reconciles. */
export const isCounted = (key: string): boolean => key.startsWith('same ');

/** Whether a kubelet starts a container that has ended, and not the next one after it. */
const isRestart = (event: UnplacedEvent): boolean =>
  intentsOf(event, 'start').some(({ container }) => exitedContainers(event).includes(container));

const isNoStart = (event: UnplacedEvent): boolean => intentOf(event, 'startFailed') !== undefined;

/** The actions an event may belong to, most likely first. It joins one in progress, or else starts the last. */
export function candidateActions(event: UnplacedEvent): readonly ActionMatch[] {
  const { gate, component, intents = [], subject } = event;
  const [intent] = intents;
  const { kind = '', name = '' } = subject ?? {};
  const set = `${subject?.namespace} ${ownerNameOf(subject)}`;
  const [start, end, stop] = [{ key: `start ${set}` }, { key: `end ${set}` }, { key: `stop ${set}` }];
  const unstarted = { key: `unstarted ${set}` };
  const after = () => true;
  const again = { ...end, after: isRestart };
  switch (intent?.type) {
    case 'write':
      if (gate !== 'committed' || !isByKubelet(event)) break;
      if (isWriteOf(event, 'delete', 'Pod')) return [stop];
      if (isWriteOf(event, 'create', 'Node')) return [{ key: 'join' }];
      break;
    case 'createPods':
    case 'deletePods':
      if (intents.length > 1 || 'message' in intent) break;
      return [{ key: `${intent.type === 'createPods' ? 'create' : 'delete'} pods ${kind} ${set}` }];
    case 'scale':
      if (intent.kind === 'ReplicaSet') return [{ key: `scale ${set}` }];
      break;
    case 'syncEndpointSlices':
      return [{ key: `slices ${set}` }];
    case 'evict':
      return [{ key: `evict ${observationsOf(event)['node']}` }];
    case 'collect':
      return [{ key: `orphan ${kind} ${set}` }];
    case 'taint':
    case 'removeTaints':
      return [{ key: `taint ${JSON.stringify(intent)}` }];
    case 'unschedulable':
      return [{ key: `wait ${set}` }];
    case 'bind':
      if (gate === 'bind') return [{ key: `place ${set}` }];
      break;
    case 'containerStarted':
      return [again, start];
    case 'containerTerminated':
      return [{ ...stop, after }, end];
    case 'probe':
      return [{ key: `probe ${set} ${intent.probe} ${intent.verdict}` }];
    case 'syncServiceRules':
    case 'syncPolicyRules':
      return [{ key: `sync ${intent.type}` }];
    case 'changeRole':
      return [{ key: 'elect' }];
    case 'cut':
      return [{ key: 'cut' }];
    case 'reconnected':
      return [{ key: 'heal' }];
    case 'starting':
    case 'running':
      return [{ key: 'process started' }];
  }
  switch (gate) {
    case 'sync pod':
      if (intent?.type === 'retrySync') break;
      if (isForDeletedPod(event) || terminationReason(event)) return [stop];
      if (!intentOf(event, 'start')) return [{ ...end, after }, stop];
      if (intentsOf(event, 'stop').some(({ reason }) => reason === 'SpecChanged' || reason === 'Resize')) break;
      return isRestart(event) ? [{ ...unstarted, after: isNoStart }, end] : [{ ...unstarted, after }, start];
    case 'runtime':
      return errorOf(event) ? [unstarted] : [{ ...unstarted, after }, again, start];
    case 'process':
      return [{ key: `process ${component} ${JSON.stringify(intents)}` }];
    case 'raft':
      if (!intent) return [{ key: 'elect' }];
  }
  const times = intentOf(event, 'deleteDisk', 'deleteContents', 'finishDeletion') ? 'once' : 'same';
  return [{ key: `${times} ${component} ${gate} ${JSON.stringify(intents)} ${kind} ${set} ${name}` }];
}

/** The action among some, the newest first, that an event is part of. */
export function findAction<T extends Action>(event: UnplacedEvent, actions: readonly T[]): T | undefined {
  const about = ({ subject }: UnplacedEvent) => `${subject?.namespace} ${subject?.name}`;
  for (const { key, after } of candidateActions(event)) {
    const action = actions.find(
      (each) =>
        each.key === key &&
        // An election ends with its result, which the next campaign must not replace.
        !(key === 'elect' && each.events.some(isElected)) &&
        (!after || each.events.some((other) => after(other) && about(other) === about(event))),
    );
    if (action) return action;
  }
  return undefined;
}

const distinct = (values: readonly string[]) => [...new Set(values)];
const componentsOf = (events: readonly UnplacedEvent[]) => distinct(events.map(({ component }) => component)).sort();
/** The peers that processes were partitioned from or reconnected to. */
const othersOf = (events: readonly UnplacedEvent[]) =>
  distinct(events.flatMap((event) => intentOf(event, 'cut', 'reconnected')?.peer ?? [])).sort();
/** Whether it happened to some pod more than once. */
const isRepeated = (events: readonly UnplacedEvent[]) => podCount(events) < events.length;
const verb = (names: readonly string[], one: string, many: string) => (names.length === 1 ? one : many);

/** Whether the description depends only on the action's events. Otherwise it changes as their effects are logged. */
export const hasFinalDescription = ({ key, events }: Action): boolean =>
  events.length > 1 && /^(cut|end|heal|join|place|probe|start|stop|sync|unstarted|wait)\b/.test(key);

/** The sentence of all events of an action. */
export function describeAction({ key, events }: Action, log?: Log): string {
  const last = events.at(-1);
  if (!last) return '';
  const [kind = ''] = key.split(' ');
  return (events.length > 1 && together[kind]?.(events, log)) || narrate(last, log);
}

type Narrator = (events: readonly TraceEvent[], log: Log | undefined) => string | undefined;

const together: Readonly<Record<string, Narrator>> = {
  create: (events, log) => pods('create', events, log),
  delete: (events, log) => pods('delete', events, log),
  scale: (events) => {
    const sizes = new Map(
      events.flatMap((event) => intentsOf(event, 'scale')).map(({ name, replicas }) => [name, replicas]),
    );
    if (sizes.size < 2) return undefined;
    const now = [...sizes].map(([set, size]) => `${set} is scaled to ${size}`);
    return `The Deployment controller is rolling out ${events[0]?.subject?.name}: ${formatList(now)}.`;
  },
  orphan: (events) => {
    const kind = events[0]?.subject?.kind;
    const count = distinct(events.map(({ subject }) => subject?.name ?? '')).length;
    const owner = [observationsOf(events[0])['owners']].flat()[0];
    const is =
      intentOf(events[0] as TraceEvent, 'collect')?.owner === 'deleted'
        ? 'was deleted'
        : 'is being deleted in the foreground';
    return count < 2
      ? undefined
      : `${pluralize(count, String(kind))} were owned by ${owner}, which ${is}, so the garbage collector deleted them.`;
  },
  taint: (events) => {
    const nodes = distinct(events.map(({ subject }) => subject?.name ?? '')).sort();
    if (nodes.length < 2) return undefined;
    const taints = intentOf(events[0] as TraceEvent, 'taint')?.taints;
    return taints
      ? `${formatList(nodes)} ${whyTainted(taints, true)}, so they are tainted to keep new pods off.`
      : `${formatList(nodes)} have no taints now, so pods can be scheduled there.`;
  },
  evict: (events) => {
    if (podCount(events) < 2) return undefined;
    return `${describePods(events)} are on ${whereEvicted(observationsOf(events[0]), 'they do')}, so the taint eviction controller evicted them: only pods with a controller are replaced.`;
  },
  unstarted: (events) => {
    const failures = events.filter(errorOf);
    const failure = failures.at(-1);
    if (!failure) return undefined;
    const sentence = describeStartFailure(failure, formatList(componentsOf(failures)), describePods(failures));
    return isRepeated(failures)
      ? `${sentence}. Tried ${failures.length} times so far${isNoStart(failure) ? '' : ', with exponential backoff'}.`
      : `${sentence}.`;
  },
  join: (events) => `${formatList(distinct(events.map(({ subject }) => subject?.name ?? '')))} joined the cluster.`,
  place: (events) => {
    const nodes = distinct(events.flatMap((event) => intentOf(event, 'bind')?.node ?? [])).sort();
    return `The scheduler assigned ${describePods(events)} to ${formatList(nodes)}.`;
  },
  start: (events) => {
    // An init container exits before the next container starts.
    const exited = new Set(events.flatMap(exitedContainers));
    const starts = events.filter((event) => event.gate === 'container');
    const runs = starts.filter(({ detail }) => !exited.has(String(detail?.container)));
    const containers = distinct(runs.map(({ detail }) => String(detail?.container)));
    const all = describePods(events);
    const nodes = componentsOf(events);
    const running = describePods(runs);
    if (runs.length === 0) {
      const calls = events.filter((event) => event.gate === 'runtime');
      const images = distinct(calls.flatMap(({ detail }) => detail?.image ?? []));
      return images.length > 0
        ? `${formatList(nodes)} ${verb(nodes, 'pulls', 'pull')} the image ${formatList(images)} for ${all}.`
        : `${formatList(nodes)} ${verb(nodes, 'starts', 'start')} ${all}.`;
    }
    const left = podCount(events) - podCount(runs);
    const part = left === 0 ? '' : `; the other${left === 1 ? ' is' : 's are'} about to start`;
    return `${verb(containers, 'Container', 'Containers')} ${formatList(containers)} ${verb(containers, 'runs', 'run')} in ${running}, on ${formatList(componentsOf(runs))}${part}.`;
  },
  stop: (events) => {
    const all = describePods(events);
    const gone = describePods(events.filter(({ gate }) => gate === 'committed'));
    const nodes = componentsOf(events.filter(({ gate }) => gate !== 'committed'));
    const many = podCount(events) > 1;
    if (!events.some(isForDeletedPod)) {
      const decided = events.findLast(terminationReason);
      return decided && narrate(decided);
    }
    return gone === all
      ? `${all} ${many ? 'were' : 'was'} deleted and ${many ? 'are' : 'is'} gone: ${formatList(nodes)} stopped ${many ? 'them' : 'it'}.`
      : `${all} ${many ? 'were' : 'was'} deleted, so ${formatList(nodes)} ${verb(nodes, 'stops', 'stop')} ${many ? 'them' : 'it'}.`;
  },
  end: (events) => {
    const last = events.findLast((event) => intentOf(event, 'containerTerminated'));
    if (last?.gate !== 'container') return undefined;
    const { container, exitCode, reason, stopped } = last.detail ?? {};
    const ends = events.filter((event) => intentOf(event, 'containerTerminated')?.container === container);
    const how =
      reason === 'OOMKilled'
        ? ' after running out of memory (OOMKilled)'
        : typeof exitCode === 'number'
          ? ` with exit code ${exitCode}`
          : '';
    const again = events.some(isRestart);
    const nodes = componentsOf(events);
    const done = stopped ? `: ${formatList(nodes)} stopped it` : exitCode === 0 && ': it has completed';
    const next = again ? `, so ${formatList(nodes)} ${verb(nodes, 'restarts', 'restart')} it` : done || '';
    const where = describePods(ends);
    return !again || !isRepeated(ends)
      ? `Container ${container} in ${where} terminated${how}${next}.`
      : `Container ${container} in ${where} has terminated ${ends.length} times, most recently${how}${next}, with exponential backoff.`;
  },
  wait: describeUnschedulable,
  probe: describeProbe,
  sync: (events) => describeRuleSync(events.at(-1) as TraceEvent, componentsOf(events)),
  cut: (events) => describePartition(componentsOf(events), othersOf(events), false),
  heal: (events) => describePartition(componentsOf(events), othersOf(events), true),
  process: (events) => {
    const names = componentsOf(events);
    if (names.length < 2) return undefined;
    return `${names.length > 3 ? `${names.length} processes of the cluster` : formatList(names)} have started.`;
  },
};

/** What one set's controller did in several steps, as in a rollout. */
function pods(verb: 'create' | 'delete', events: readonly TraceEvent[], log: Log | undefined): string | undefined {
  const { subject } = events[0] as TraceEvent;
  const isDone = (effect: TraceEvent) => effect.gate === 'committed' && isWriteOf(effect, verb, 'Pod');
  const latest = log?.cameOf(events.at(-1)?.spanId ?? '') ?? [];
  // A last step that is pending or rejected matters more than the earlier successes.
  if (!latest.some(isDone) || latest.some(({ gate }) => gate === 'request')) return undefined;
  const done = events.flatMap(({ spanId }) => log?.cameOf(spanId) ?? []).filter(isDone);
  const { wanted } = observationsOf(events.at(-1));
  const action = `${subject?.kind} controller ${verb === 'create' ? 'created' : 'deleted'}`;
  const set = `${subject?.kind} ${subject?.name}`;
  return typeof wanted === 'number'
    ? `${set} now specifies ${pluralize(wanted, 'replica')}, so the ${action} ${pluralize(done.length, 'pod')} in several steps.`
    : `The ${action} ${pluralize(done.length, 'pod')} for ${set} in several steps.`;
}
