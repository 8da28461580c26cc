// Finds edits for a failing report, and offers those that pass their test. The searches of independent groups share
// their simulations.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { changedCells, rowKey } from '../compare.ts';
import { rowsOf } from '../experiment/aggregate.ts';
import { type RunControls, runTrials, type Trial } from '../experiment/trials.ts';
import type { SimulatorPool } from '../host.ts';
import { type Advice, cellFails, type Report, type Row, type TestedEdit } from '../report.ts';
import { keyOf, type Scenario } from '../scenario.ts';
import { editedScenario, editedTrials } from './edited-scenario.ts';
import { type Group, groupsOf, isLocal } from './independence.ts';
import { groupOfRow, mergeTrials } from './merge-trials.ts';
import { canChange, needsSeed } from './retest.ts';
import { type Problem, Search, type Test } from './search.ts';

/** In simulations: this many times those of the run itself, but at least `minimum`. */
const budgetRule = { factor: 2, minimum: 150 };

/** A search that waits for the result of a test. */
interface Waiting {
  search: Search;
  steps: ReturnType<Search['run']>;
  test: Test;
  /** It was in a batch that could not be simulated. */
  isAlone?: boolean;
}

function resume({ search, steps }: Omit<Waiting, 'test'>, report?: Report): Waiting[] {
  const next = steps.next(report);
  return next.done ? [] : [{ search, steps, test: next.value }];
}

/** The tests to run next, in one scenario. Samples go first, so that as many searches as possible share a full run. */
function nextBatch(waiting: readonly Waiting[], scenario: Scenario): Waiting[] {
  const samples = waiting.filter(({ test }) => test.sample);
  const [first, ...others] = samples.length > 0 ? samples : waiting;
  function areIndependent(batch: readonly Waiting[]): boolean {
    const edit = batch.flatMap(({ test }) => test.edit);
    const objects = new Set(edit.flatMap((change) => (change.type === 'addNode' ? [] : keyOf(change.object))));
    return objects.size === edit.length && !batch.some(({ isAlone }) => isAlone) && isLocal(scenario, edit);
  }
  const batch = [first!];
  for (const each of others) if (areIndependent([...batch, each])) batch.push(each);
  return batch;
}

/** The trial with the cell's variant. That of its bare seed matches too, but comes earlier. */
function decidingTrial(trials: readonly Trial[], { disruptions, cell }: Problem): Trial | undefined {
  return trials.findLast(
    (trial) => rowKey(trial.disruptions) === rowKey(disruptions) && deepEqual({ ...cell, ...trial.variant }, cell),
  );
}

/** The report as it would be with only this group's edit: the other columns keep their cells. */
function isolate(original: Report, rows: readonly Row[], group: Group): Report {
  const [before, after] = [original.rows, rows].map(
    (each) => new Map(each.map((row) => [rowKey(row.disruptions), row])),
  );
  const entriesOf = (row: Row | undefined, isOwn: boolean) =>
    Object.entries(row?.cells ?? {}).filter(([column]) => group.has(column) === isOwn);
  const merged = [...new Map([...before!, ...after!])].map(([key, { disruptions }]) => {
    const cells = [...entriesOf(before!.get(key), false), ...entriesOf(after!.get(key), true)];
    return { disruptions, cells: Object.fromEntries(cells) };
  });
  return { ...original, rows: merged };
}

function testedEdit(original: Report, { best }: Search): TestedEdit[] {
  const improvements = changedCells(original, best.report)
    .filter(({ direction, before }) => direction === 'better' && cellFails(before!))
    .map(({ disruptions, column, after }) => ({ disruptions, column, ...(after && { after }) }));
  return improvements.length > 0 ? [{ changes: best.edit, improvements }] : [];
}

/** It replaces the scenario that the simulators have loaded. */
export async function advise(
  scenario: Scenario,
  report: Report,
  pool: Pick<SimulatorPool, 'simulators'>,
  { signal, onProgress }: RunControls = {},
): Promise<Advice> {
  const budget = Math.max(budgetRule.minimum, budgetRule.factor * editedTrials(scenario, report).length);
  const searches = groupsOf(scenario).map((group) => new Search(scenario, report, group));
  let simulations = 0;
  let isBudgetSpent = false;

  /** Undefined if the simulation fails, as when an admission policy refuses the edited object. */
  async function simulate(edited: Scenario, trials: readonly Trial[]) {
    const earlier = simulations;
    simulations += trials.length;
    try {
      return await runTrials(edited, trials, pool, {
        signal,
        onProgress: ({ done }) => onProgress?.({ done: earlier + done, total: budget, isTestingEdits: true }),
      });
    } catch {
      signal?.throwIfAborted();
      return undefined;
    }
  }

  /** Resolves with the searches of the batch that go on. */
  async function runBatch(batch: readonly Waiting[]): Promise<Waiting[]> {
    const edit = batch.flatMap(({ test }) => test.edit);
    const edited = editedScenario(scenario, edit);
    const groups = groupsOf(edited);
    const staysLocal = isLocal(scenario, edit);
    const canAffect = ({ disruptions }: Trial) => {
      const group = staysLocal && groupOfRow(disruptions, groups);
      return !group || batch.some(({ search }) => !search.group.isDisjointFrom(group));
    };
    const added = batch.flatMap(({ test }) => test.added);
    const isReached = ({ disruptions }: Trial | Row) => canChange(scenario, added, disruptions);
    const all = editedTrials(edited, report).filter(isReached);
    const sample = batch.flatMap(({ test }) => test.sample ?? []);
    const trials =
      sample.length > 0
        ? sample.flatMap((each) => decidingTrial(all, each) ?? [])
        : all.filter((trial) => canAffect(trial) && needsSeed(report, trial));
    const merged = mergeTrials([...new Set(trials)], groups);
    if (simulations + merged.trials.length > budget) {
      isBudgetSpent = true;
      return [];
    }

    const results = await simulate(edited, merged.trials);
    if (!results && batch.length > 1) return batch.map((each) => ({ ...each, isAlone: true }));
    const rows = results && rowsOf(merged.split(results), report);
    const everything = new Set(groups.flatMap((group) => [...group]));
    return batch.flatMap((each) => {
      const { best, group } = each.search;
      const kept = best.report.rows.filter((row) => !isReached(row));
      return resume(each, rows && isolate(report, [...rows, ...kept], staysLocal ? group : everything));
    });
  }

  let waiting = searches.flatMap((search) => resume({ search, steps: search.run() }));
  while (waiting.length > 0) {
    const batch = nextBatch(waiting, scenario);
    waiting = [...waiting.filter((each) => !batch.includes(each)), ...(await runBatch(batch))];
  }
  return { edits: searches.flatMap((search) => testedEdit(report, search)), simulations, budget, isBudgetSpent };
}
