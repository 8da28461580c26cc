// Groups related trace events into actions, such as three pods starting or one container restarting repeatedly. An
// action's description is updated as events join it, and states only what they record.

import { isYours, type TraceEvent, type UnplacedEvent } from '../../trace/event.ts';
import { formatList, pluralize } from '../explanation.ts';
import { terminationReason } from './kubelet.ts';
import { asRecord, containersToStart, describePods, isMany, objectOf, ownerNameOf } from './names.ts';
import {
  describePartition,
  describeProbe,
  describeRuleSync,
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

const isNodes = ({ detail }: UnplacedEvent) => String(asRecord(detail)['user']).startsWith('system:node:');

/** Cluster ms by which a controller's event may precede the trace of the user's write that caused it. */
const headStart = 100;
/** Where an event stands among others, in cluster ms. */
export const sortTime = (event: UnplacedEvent): number => event.time - (isYours(event) ? headStart : 0);

/** Whether an action is retried until its cause is fixed. */
export const isFailing = (key: string): boolean => /^(end|wait|unstarted) /.test(key);
/** Whether an action continues however long ago its last event was. */
export const isRetried = (key: string): boolean => isFailing(key) || key.startsWith('same ');
/** Whether each event counts as a repetition. A one-time action may take several reconciles. */
export const isCounted = (key: string): boolean =>
  key.startsWith('same ') && !/ reconcile (delete the disk|delete all content of|finish deleting) /.test(key);

/** Whether a kubelet starts a container that has ended, and not the next one after it. */
const isRestart = ({ gate, will = '', saw }: UnplacedEvent): boolean =>
  gate === 'sync pod' && containersToStart(will).some((name) => asRecord(asRecord(saw)['found'])[name] === 'exited');

const isNoStart = ({ will = '' }: UnplacedEvent): boolean => will.startsWith('do without container ');

/** The actions an event may belong to, most likely first. It joins one in progress, or else starts the last. */
export function candidateActions(event: UnplacedEvent): readonly ActionMatch[] {
  const { gate, component, will = '', subject, saw, detail } = event;
  const { kind = '', name = '' } = subject ?? {};
  const set = `${subject?.namespace} ${ownerNameOf(subject)}`;
  const [start, end, stop] = [{ key: `start ${set}` }, { key: `end ${set}` }, { key: `stop ${set}` }];
  const unstarted = { key: `unstarted ${set}` };
  const after = () => true;
  const again = { ...end, after: isRestart };
  switch (gate) {
    case 'committed':
      if (isNodes(event) && will.startsWith('delete Pod ')) return [stop];
      if (isNodes(event) && will.startsWith('create Node ')) return [{ key: 'join' }];
      break;
    case 'reconcile': {
      const pods = /^(create|delete) \d+ Pods?$/.exec(will);
      if (pods) return [{ key: `${pods[1]} pods ${kind} ${set}` }];
      if (/^scale .*ReplicaSet /.test(will)) return [{ key: `scale ${set}` }];
      if (will.startsWith('EndpointSlices: ')) return [{ key: `slices ${set}` }];
      if (/^delete Pod \S+$/.test(will) && asRecord(saw)['node']) return [{ key: `evict ${asRecord(saw)['node']}` }];
      if (/^delete .*: its owner (is gone|waits for it to go)$/.test(will)) return [{ key: `orphan ${kind} ${set}` }];
      if (will.startsWith('taint Node ')) return [{ key: `taint ${will.replace(/^taint Node \S+/, '')}` }];
      break;
    }
    case 'schedule':
      if (!will.startsWith('bind to ')) return [{ key: `wait ${set}` }];
      break;
    case 'bind':
      return [{ key: `place ${set}` }];
    case 'sync pod':
      if (asRecord(detail)['error']) break;
      if (asRecord(saw)['deleted']) return [stop];
      if (terminationReason(event)) return [stop];
      if (!will.includes('start ')) return [{ ...end, after }, stop];
      if (/\(Container \S+ (definition changed|resize)/.test(will)) break;
      return isRestart(event) ? [{ ...unstarted, after: isNoStart }, end] : [{ ...unstarted, after }, start];
    case 'runtime':
      return asRecord(detail)['error'] ? [unstarted] : [{ ...unstarted, after }, again, start];
    case 'container':
      return will.endsWith(' runs') ? [again, start] : [{ ...stop, after }, end];
    case 'probe': {
      const { probe, verdict } = asRecord(detail);
      return [{ key: `probe ${set} ${probe} ${verdict}` }];
    }
    case 'sync proxy':
      return [{ key: `${gate} ${will}` }];
    case 'process':
      if (will.startsWith('cut off from ')) return [{ key: 'cut' }];
      if (will.startsWith('reconnected to ')) return [{ key: 'heal' }];
      return [{ key: `process ${/^(starting|starts|running|runs)$/.test(will) ? 'started' : `${component} ${will}`}` }];
    case 'raft':
      return [{ key: 'elect' }];
  }
  return [{ key: `same ${component} ${gate} ${will} ${kind} ${set} ${name}` }];
}

/** The action among some, the newest first, that an event is part of. */
export function findAction<T extends Action>(event: UnplacedEvent, actions: readonly T[]): T | undefined {
  const about = ({ subject }: UnplacedEvent) => `${subject?.namespace} ${subject?.name}`;
  for (const { key, after } of candidateActions(event)) {
    const action = actions.find(
      (each) =>
        each.key === key && (!after || each.events.some((other) => after(other) && about(other) === about(event))),
    );
    if (action) return action;
  }
  return undefined;
}

const distinct = (values: readonly string[]) => [...new Set(values)];
const podCount = (events: readonly UnplacedEvent[]) =>
  distinct(events.map(({ subject }) => `${subject?.namespace} ${subject?.name}`)).length;
const componentsOf = (events: readonly UnplacedEvent[]) => distinct(events.map(({ component }) => component)).sort();
/** The peers that processes were partitioned from or reconnected to. */
const othersOf = (events: readonly UnplacedEvent[]) =>
  distinct(events.map(({ will = '' }) => will.split(' ').at(-1) ?? '')).sort();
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
  create: pods,
  delete: pods,
  scale: (events) => {
    const sizes = new Map(
      events.map(({ will = '' }) => [/ReplicaSet (\S+) to/.exec(will)?.[1] ?? '', /\d+$/.exec(will)?.[0]]),
    );
    if (sizes.size < 2) return undefined;
    const now = [...sizes].map(([set, size]) => `${set} is scaled to ${size}`);
    return `The Deployment controller is rolling out ${events[0]?.subject?.name}: ${formatList(now)}.`;
  },
  orphan: (events) => {
    const kind = events[0]?.subject?.kind;
    const count = distinct(events.map(({ subject }) => subject?.name ?? '')).length;
    const owner = [asRecord(events[0]?.saw)['owners']].flat()[0];
    const is = events[0]?.will?.endsWith(' is gone') ? 'was deleted' : 'is being deleted in the foreground';
    return count < 2
      ? undefined
      : `${pluralize(count, String(kind))} were owned by ${owner}, which ${is}, so the garbage collector deleted them.`;
  },
  taint: (events) => {
    const nodes = distinct(events.map(({ subject }) => subject?.name ?? '')).sort();
    if (nodes.length < 2) return undefined;
    return events[0]?.will?.endsWith(': none')
      ? `${formatList(nodes)} have no taints now, so pods can be scheduled there.`
      : `${formatList(nodes)} ${whyTainted(events[0]?.will, true)}, so they are tainted to keep new pods off.`;
  },
  evict: (events) => {
    const pods = describePods(events);
    if (!isMany(pods)) return undefined;
    return `${pods} are on ${whereEvicted(events[0]?.saw, 'they do')}, so the taint eviction controller evicted them: only pods with a controller are replaced.`;
  },
  unstarted: (events) => {
    const failures = events.filter(({ detail }) => asRecord(detail)['error']);
    const failure = failures.at(-1);
    if (!failure) return undefined;
    const sentence = narrate({ ...failure, component: formatList(componentsOf(failures)) }).replace(
      `for ${objectOf(failure.subject)}:`,
      () => `for ${describePods(failures)}:`,
    );
    return isRepeated(failures)
      ? sentence.replace(
          /\.$/,
          `. Tried ${failures.length} times so far${isNoStart(failure) ? '' : ', with exponential backoff'}.`,
        )
      : sentence;
  },
  join: (events) => `${formatList(distinct(events.map(({ subject }) => subject?.name ?? '')))} joined the cluster.`,
  place: (events) => {
    const nodes = distinct(events.map(({ will = '' }) => will.replace('bind to ', ''))).sort();
    return `The scheduler assigned ${describePods(events)} to ${formatList(nodes)}.`;
  },
  start: (events) => {
    // An init container exits before the next container starts.
    const over = new Set(
      events.flatMap(({ saw }) =>
        Object.entries(asRecord(asRecord(saw)['found'])).flatMap(([name, state]) => (state === 'exited' ? name : [])),
      ),
    );
    const runs = events.filter(
      ({ gate, detail }) => gate === 'container' && !over.has(`${asRecord(detail)['container']}`),
    );
    const containers = formatList(distinct(runs.map(({ detail }) => String(asRecord(detail)['container']))));
    const all = describePods(events);
    const nodes = componentsOf(events);
    const running = describePods(runs);
    if (runs.length === 0) {
      const images = distinct(events.flatMap(({ detail }) => asRecord(detail)['image'] ?? []).map(String));
      return images.length > 0
        ? `${formatList(nodes)} ${verb(nodes, 'pulls', 'pull')} the image ${formatList(images)} for ${all}.`
        : `${formatList(nodes)} ${verb(nodes, 'starts', 'start')} ${all}.`;
    }
    const left = podCount(events) - podCount(runs);
    const part = left === 0 ? '' : `; the other${left === 1 ? ' is' : 's are'} about to start`;
    return `Container${containers.includes(' ') ? 's' : ''} ${containers} ${containers.includes(' ') ? 'run' : 'runs'} in ${running}, on ${formatList(componentsOf(runs))}${part}.`;
  },
  stop: (events) => {
    const all = describePods(events);
    const gone = describePods(events.filter(({ gate }) => gate === 'committed'));
    const nodes = componentsOf(events.filter(({ gate }) => gate !== 'committed'));
    const many = isMany(all);
    if (!events.some(({ saw }) => asRecord(saw)['deleted'])) {
      const decided = events.findLast(terminationReason);
      return decided && narrate(decided);
    }
    return gone === all
      ? `${all} ${many ? 'were' : 'was'} deleted and ${many ? 'are' : 'is'} gone: ${formatList(nodes)} stopped ${many ? 'them' : 'it'}.`
      : `${all} ${many ? 'were' : 'was'} deleted, so ${formatList(nodes)} ${verb(nodes, 'stops', 'stop')} ${many ? 'them' : 'it'}.`;
  },
  end: (events) => {
    const last = events.findLast(({ will = '' }) => will.endsWith(' ended'));
    if (!last) return undefined;
    const { container, exitCode, reason, stopped } = asRecord(last.detail);
    const ends = events.filter(({ will }) => will === last.will);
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
  wait: (events) => describeUnschedulable(events.at(-1) as TraceEvent, describePods(events)),
  probe: (events) => describeProbe(events.at(-1) as TraceEvent, describePods(events)),
  sync: (events) => describeRuleSync(events.at(-1) as TraceEvent, formatList(componentsOf(events))),
  cut: (events) => describePartition(componentsOf(events), othersOf(events), false),
  heal: (events) => describePartition(componentsOf(events), othersOf(events), true),
  process: (events) => {
    const names = componentsOf(events);
    if (names.length < 2) return undefined;
    return `${names.length > 3 ? `${names.length} processes of the cluster` : formatList(names)} have started.`;
  },
};

/** What one set's controller did in several steps, as in a rollout. */
function pods(events: readonly TraceEvent[], log: Log | undefined): string | undefined {
  const { subject, will = '' } = events[0] as TraceEvent;
  const [verb = ''] = will.split(' ');
  const done = events
    .flatMap(({ spanId }) => log?.cameOf(spanId) ?? [])
    .filter((effect) => effect.gate === 'committed' && effect.will?.startsWith(`${verb} Pod `));
  if (done.length === 0) return undefined;
  // A final rejection matters more than the earlier successes.
  if (log?.cameOf(events.at(-1)?.spanId ?? '').some(({ gate }) => gate === 'request')) return undefined;
  const { wanted } = asRecord(events.at(-1)?.saw);
  const action = `${subject?.kind} controller ${verb === 'create' ? 'created' : 'deleted'}`;
  const set = `${subject?.kind} ${subject?.name}`;
  return typeof wanted === 'number'
    ? `${set} now specifies ${pluralize(wanted, 'replica')}, so the ${action} ${pluralize(done.length, 'pod')} in several steps.`
    : `The ${action} ${pluralize(done.length, 'pod')} for ${set} in several steps.`;
}
