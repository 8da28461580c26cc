// Reconstructs the user's actions and faults from old etcd revisions, so that no recording is needed.
//
// Invariant: replaying `manifests` and the actions on an empty cluster yields the final objects and faults, even if the
// history is incomplete.

import type { Pod } from '../../api/generated/types.ts';
import { fetchAt } from '../../client/rest/at-revision.ts';
import {
  type Action,
  type FaultState,
  maxActions,
  type RecipeSteps,
} from '../../cluster/storage/sandbox-file/sandbox-recipe.ts';
import { type Changes, StateDiffer, stateOf } from '../../kubectl/export/changes.ts';
import { textOf } from '../../kubectl/export/objects.ts';
import type { KubectlIo } from '../../kubectl/io.ts';
import { elapsedSince, type Instant } from '../../lib/async/date-steps.ts';
import type { History, Mark } from '../../trace/history.ts';
import { addonHistory } from './addons.ts';
import { describeFaults } from './contents.ts';
import { headStart, readyPods } from './run-recipe.ts';

export interface HistorySource {
  /** Its fetch reads the final state. */
  io: KubectlIo;
  /** Reads the present, and so any revision. */
  fetch: KubectlIo['fetch'];
  history: History;
  /** The end time, in cluster ms. */
  until: number;
  steps?: Instant['steps'];
  /** The processes and racks that the other cluster will have. */
  processes: ReadonlySet<string>;
  /** The zone label that the other cluster's configuration gives a node. */
  zoneOf?: (node: string) => string | undefined;
  /** Killing such a process would not reproduce why it was down, because its kubelet restarts it. */
  isStaticPod?: (process: string) => boolean;
}

/** Writes to different objects within this many cluster ms form one action, as in one Apply. */
const sameActionMs = 1000;
/** Subtracted from a time to read the faults just before it. */
const epsilonMs = 0.001;

/** The final state without its history. */
export const stateAt = (traces: HistorySource): Promise<RecipeSteps> =>
  initialSteps(traces, traces.io.fetch, traces.until, new StateDiffer());

/** The steps from an empty cluster to the state that `fetch` reads, with the faults at `time`. */
async function initialSteps(
  traces: HistorySource,
  fetch: KubectlIo['fetch'],
  time: number,
  differ: StateDiffer,
): Promise<RecipeSteps> {
  const state = await stateOf({ ...traces.io, fetch }, (node) => traces.processes.has(node), traces.zoneOf);
  const { states, placeholders } = await addonHistory(state, fetch);
  const [manifests = '', ...updates] = states.map((each) => textOf(differ.to(each).apply));
  const faults = faultsAt(traces, time);
  if (updates.length === 0) return { manifests, faults };
  const actions: Action[] = updates.map((apply) => ({ after: 0, ready: 0, apply }));
  if (placeholders.length > 0) actions.push({ after: 0, ready: 0, remove: textOf(placeholders) });
  if (describeFaults(faults).length > 0) actions.push({ after: headStart, ready: 0, faults });
  return { manifests, faults: { killed: [], cuts: [] }, actions };
}

/** The steps to the final state, limited by etcd's history and `maxActions`. */
export async function reconstructSteps(traces: HistorySource): Promise<RecipeSteps> {
  const { io, history, until, processes } = traces;
  // One action is reserved for the final state.
  const groups = actionGroupsOf(traces).slice(1 - maxActions);
  /** Reads the state just before `time`, or the final state if there is none. */
  const fetchBefore = (time: number | undefined) => {
    const moment = time === undefined ? undefined : history.before(time);
    return moment ? fetchAt(traces.fetch, moment) : io.fetch;
  };
  const state = (fetch: KubectlIo['fetch']) => stateOf({ ...io, fetch }, (node) => processes.has(node), traces.zoneOf);
  const [first] = groups;
  if (!first) return stateAt(traces);

  const differ = new StateDiffer();
  const initial = await initialSteps(traces, fetchBefore(first.time), first.time - 1, differ);
  const actions = [...(initial.actions ?? [])];
  let last = first.time;
  const add = async (time: number, fetch: KubectlIo['fetch'], action: Partial<Action>) => {
    const { items = [] } = (await (await fetch('/api/v1/pods')).json()) as { items?: Pod[] };
    actions.push({
      after: Math.round(elapsedSince(last, { date: time, steps: traces.steps })),
      ready: readyPods(items),
      ...action,
    });
    last = time;
  };
  for (const [i, { time, marks }] of groups.entries()) {
    const known = {
      created: marks.flatMap(({ wrote }) => (wrote?.verb === 'create' ? wrote.object : [])),
      deleted: marks.flatMap(({ wrote }) => (wrote?.verb === 'delete' ? wrote.object : [])),
    };
    let action: Partial<Action>;
    if (marks.length > 0) {
      const stateAfterGroup = await state(fetchBefore(groups[i + 1]?.time));
      action = textsOf(differ.to(stateAfterGroup, known));
    } else {
      action = { faults: faultsAt(traces, time) };
    }
    if (Object.keys(action).length > 0) await add(time, fetchBefore(time), action);
  }
  await add(until, io.fetch, textsOf(differ.to(await state(io.fetch))));
  return differ.isIncomplete || actions.length > maxActions ? stateAt(traces) : { ...initial, actions };
}

const textsOf = ({ apply, remove }: Changes): Partial<Action> => ({
  ...(apply.length > 0 && { apply: textOf(apply) }),
  ...(remove.length > 0 && { remove: textOf(remove) }),
});

/** A group of the user's writes or, without any, a change of faults. */
interface ActionGroup {
  time: number;
  marks: Mark[];
}

function actionGroupsOf(traces: HistorySource): ActionGroup[] {
  const { history, until } = traces;
  const within = ({ time }: { time: number }) => time <= until && history.before(time) !== undefined;
  const faultChanges = history.processStates.filter(
    ({ time }) => JSON.stringify(faultsAt(traces, time)) !== JSON.stringify(faultsAt(traces, time - epsilonMs)),
  );
  const all: ActionGroup[] = [
    ...history.marks.filter(({ kind }) => kind === 'you').map((mark) => ({ time: mark.time, marks: [mark] })),
    ...faultChanges.map(({ time }) => ({ time, marks: [] })),
  ];
  const groups: ActionGroup[] = [];
  for (const group of all.filter(within).sort((a, b) => a.time - b.time)) {
    const [mark] = group.marks;
    const open = groups.at(-1)?.marks ?? [];
    if (mark && joinsAction(mark, open)) open.push(mark);
    else groups.push(group);
  }
  return groups;
}

/** Whether a write joins the preceding action. Node writes stay separate, because cordon order affects scheduling. */
function joinsAction(mark: Mark, others: readonly Mark[]): boolean {
  const objectKey = ({ wrote }: Mark) => `${wrote?.object.kind} ${wrote?.object.namespace} ${wrote?.object.name}`;
  const isOfNode = ({ wrote }: Mark) => wrote?.object.kind === 'Node';
  const newest = others.at(-1);
  return (
    newest !== undefined &&
    mark.time - newest.time < sameActionMs &&
    isOfNode(mark) === isOfNode(newest) &&
    !others.some((other) => objectKey(other) === objectKey(mark))
  );
}

function faultsAt({ history, processes, isStaticPod }: HistorySource, time: number): FaultState {
  const states = history.processStatesAt(time);
  const { down = [], troubles = {}, router = {} } = states ?? {};
  // History from earlier releases has no `cuts`.
  const cuts = states?.cuts ?? states?.cut.map((a) => ({ a, b: '*' })) ?? [];
  const faulty = Object.entries(troubles).filter(([name]) => processes.has(name));
  return {
    killed: down.filter((name) => processes.has(name) && !isStaticPod?.(name)),
    cuts: cuts.filter(({ a, b }) => [a, b].every((end) => end === '*' || processes.has(end))),
    ...(faulty.length > 0 && { troubles: Object.fromEntries(faulty) }),
    ...(Object.keys(router).length > 0 && { router }),
  };
}
