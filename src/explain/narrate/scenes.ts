// Splits a time range into scenes for replay, one per decision or visible change, each with its events and a caption.
// Simultaneous changes to many pods form one scene and later repetitions form a final one, so a rollout of thirty pods
// reads like one of three.

import { isSystemNamespace } from '../../api/system-namespaces.ts';
import { isYours, type TraceEvent } from '../../trace/event.ts';
import type { TraceLog } from '../../trace/log.ts';
import { formatList } from '../explanation.ts';
import { type Action, candidateActions, describeAction, findAction, sortTime } from './actions.ts';
import { asRecord, describeUserAction } from './names.ts';

export interface Scene {
  text: string;
  events: readonly TraceEvent[];
  /** The time of the first event, and the time when all their effects are visible, in cluster ms. */
  from: number;
  time: number;
}

/** Cluster ms, and scenes between, within which the same thing happening again is the same scene. */
const together = 3000;
const between = 4;

interface SceneAction extends Action {
  events: TraceEvent[];
  /** What is the same as before, only with other pods, and what it was before. */
  again?: SceneAction[];
  before?: SceneAction;
}

/** The scenes of a stretch of the log, in order. */
export function scenesOf(events: readonly TraceEvent[], log?: TraceLog): Scene[] {
  const found: SceneAction[] = [];
  for (const event of events.filter(isScene).sort((a, b) => sortTime(a) - sortTime(b))) {
    const near = found.slice(-between).reverse();
    const same = isYours(event) ? near.find(({ key }) => key === 'you') : findAction(event, near);
    if (same && event.time - (same.events.at(-1)?.time ?? 0) < together) same.events.push(event);
    else found.push({ key: isYours(event) ? 'you' : (candidateActions(event).at(-1)?.key ?? ''), events: [event] });
  }
  let [seen, begun] = [0, 0];
  return folded(found).map((action, i, actions) => {
    const { events: told } = action;
    const from = Math.max(begun, told[0]?.time ?? 0);
    begun = from;
    // what a decision leads to is seen just before the next one; how a pod is, once it was reported and others act on it
    const after = actions[i + 1]?.events;
    const next = after?.at(/^(start|probe) /.test(action.key) ? -1 : 0)?.time ?? Number.POSITIVE_INFINITY;
    const last = told.at(-1)?.time ?? from;
    seen = Math.max(seen, last, Math.min(next - 1, last + 1000));
    const text =
      action.key === 'you'
        ? yours(told)
        : action.again
          ? same(action.again, action.before, log)
          : describeAction(action, log);
    return { text, events: told, from, time: seen };
  });
}

/** The lifecycle stage of an action, ignoring its ReplicaSet; '' for actions that are never merged. */
const stageOf = ({ key }: Action): string =>
  /^(create|delete|scale|place|start|stop|probe|slices|end|orphan|unstarted) /.test(key)
    ? key.replace(/-[bcdfghjklmnpqrstvwxz2456789]{7,10}\b/, '')
    : (/^sync\b/.exec(key)?.[0] ?? '');

/** Merges stages that repeat since the user's last action into one final scene. */
function folded(actions: readonly SceneAction[]): SceneAction[] {
  const told: SceneAction[] = [];
  const seen = new Map<string, SceneAction>();
  let again: SceneAction | undefined;
  for (const action of actions) {
    const stage = stageOf(action);
    if (action.key === 'you') {
      seen.clear();
      again = undefined;
    }
    const first = seen.get(stage);
    if (!stage || !first) {
      seen.set(stage, action);
      told.push(action);
      continue;
    }
    if (again) told.splice(told.lastIndexOf(again), 1);
    again ??= { key: 'again', events: [], again: [] };
    for (const event of action.events) again.events.push(event);
    again.again?.push(action);
    again.before = first;
    told.push(again);
  }
  return told;
}

/** "The other pods follow the same steps: 2 more run now, and 2 were stopped." */
function same(actions: readonly SceneAction[], before: SceneAction | undefined, log?: TraceLog): string {
  const last = actions.at(-1) as SceneAction;
  const events = actions.flatMap((action) => action.events);
  const pods = (fits: (event: TraceEvent) => boolean) =>
    new Set(events.filter(fits).map(({ subject }) => subject?.name)).size;
  const started = pods(({ gate, will }) => gate === 'container' && will?.endsWith(' runs') === true);
  const stopped = pods(({ gate, saw }) => gate === 'sync pod' && Boolean(asRecord(saw)['deleted']));
  if (started + stopped === 0 || actions.every((action) => stageOf(action) === stageOf(last))) {
    const alike = [...(before ? [before] : []), ...actions].filter(({ key }) => key === last.key);
    return describeAction({ key: last.key, events: alike.flatMap((action) => action.events) }, log);
  }
  const [run, were] = [started === 1 ? 'runs' : 'run', stopped === 1 ? 'was' : 'were'];
  const did = [started > 0 && `${started} more ${run} now`, stopped > 0 && `${stopped} ${were} stopped`];
  return `The other pods follow the same steps: ${did.filter(Boolean).join(', and ')}.`;
}

/** Whether a user who watches from outside would call it a step. */
function isScene(event: TraceEvent): boolean {
  const { gate, will = 'nothing', subject, saw } = event;
  if (isSystemNamespace(subject?.namespace) || subject?.kind === 'Lease') return false;
  // what every namespace and node is given at first
  if (
    gate === 'reconcile' &&
    (/^(give|tell) Node /.test(will) || (subject?.kind === 'Namespace' && !will.startsWith('delete ')))
  )
    return false;
  switch (gate) {
    case 'committed':
      return isYours(event);
    case 'reconcile':
      // the older Endpoints say the same once more, and a Service begins without any pods
      return will !== 'nothing' && !will.includes(' Endpoints ') && asRecord(saw)['endpoints'] !== 0;
    case 'sync pod':
      return will !== 'nothing';
    case 'schedule':
      return !will.startsWith('bind to ');
    case 'runtime':
      return /^(pull|do without) /.test(will);
    case 'process':
      return !/^(starting|running|starts|runs)$/.test(will);
    case 'raft':
      return will.startsWith('be leader ');
    case 'bind':
    case 'container':
    case 'probe':
    case 'sync proxy':
    case 'leader':
      return true;
    default:
      return false;
  }
}

/** "You created Deployment web and Service web." */
function yours(events: readonly TraceEvent[]): string {
  const things = new Map<string, string[]>();
  for (const action of new Set(events.map(describeUserAction))) {
    const [verb = '', ...thing] = action.split(' ');
    things.set(verb, [...(things.get(verb) ?? []), thing.join(' ')]);
  }
  return `You ${formatList([...things].map(([verb, done]) => `${verb} ${formatList(done)}`))}.`;
}
