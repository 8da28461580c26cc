// Reconstructs the user's actions and faults from old etcd revisions, so that no recording is needed.
//
// Invariant: replaying the steps on an empty cluster yields the final objects and faults, even if the history is
// incomplete.

import { elapsedSince } from '../../base/lib/async/date-steps.ts';
import type { Mark } from '../../base/trace/history.ts';
import { type FaultState, maxActions } from '../../cluster/sandbox/sandbox-recipe.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { fetchAt } from '../../kubernetes/client/rest/at-revision.ts';
import { StateDiffer } from '../../tools/kubectl/export/changes.ts';
import type { KubectlIo } from '../../tools/kubectl/io.ts';
import { epsilonMs, faultChanges } from './faults.ts';
import { presentSteps } from './present.ts';
import { readyPods } from './run-recipe.ts';
import { emptyStep, type HistorySource, hasEffect, readState, type Step } from './steps.ts';

/** Writes to different objects within this many cluster ms form one action, as in one Apply. */
const sameActionMs = 1000;

/** The steps to the final state, limited by etcd's history and `maxActions`. */
export async function reconstructSteps(source: HistorySource): Promise<Step[]> {
  const { io, history, until } = source;
  // One action is reserved for the final state.
  const groups = actionGroupsOf(source).slice(1 - maxActions);
  /** Reads the state just before `time`, or the final state if there is none. */
  const fetchBefore = (time: number | undefined) => {
    const moment = time === undefined ? undefined : history.before(time);
    return moment ? fetchAt(source.fetch, moment) : io.fetch;
  };
  const [first] = groups;
  if (!first) return presentSteps(source);

  const differ = new StateDiffer();
  const start = { ...source, io: { ...io, fetch: fetchBefore(first.time) }, until: first.time - epsilonMs };
  const steps = await presentSteps(start, differ);
  let last = first.time;
  const add = async (time: number, fetch: KubectlIo['fetch'], step: Step) => {
    const { items = [] } = (await (await fetch('/api/v1/pods')).json()) as { items?: Pod[] };
    const after = Math.round(elapsedSince(last, { date: time, steps: source.steps }));
    steps.push({ ...step, after, ready: readyPods(items) });
    last = time;
  };
  for (const [i, { time, marks, faults }] of groups.entries()) {
    const known = {
      created: marks.flatMap(({ wrote }) => (wrote?.verb === 'create' ? wrote.object : [])),
      deleted: marks.flatMap(({ wrote }) => (wrote?.verb === 'delete' ? wrote.object : [])),
    };
    const changes = faults
      ? { faults }
      : differ.to((await readState(source, fetchBefore(groups[i + 1]?.time))).objects, known);
    const step = { ...emptyStep, ...changes };
    if (hasEffect(step)) await add(time, fetchBefore(time), step);
  }
  await add(until, io.fetch, { ...emptyStep, ...differ.to((await readState(source)).objects) });
  return differ.isIncomplete || steps.length - 1 > maxActions ? presentSteps(source) : steps;
}

/** A group of the user's writes, or a change of faults. */
interface ActionGroup {
  time: number;
  marks: Mark[];
  faults?: FaultState;
}

function actionGroupsOf(source: HistorySource): ActionGroup[] {
  const { history, until } = source;
  const within = ({ time }: { time: number }) => time <= until && history.before(time) !== undefined;
  const all: ActionGroup[] = [
    ...history.marks.filter(({ kind }) => kind === 'you').map((mark) => ({ time: mark.time, marks: [mark] })),
    ...faultChanges(source).map((change) => ({ ...change, marks: [] })),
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
