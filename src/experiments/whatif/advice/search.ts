// Searches for one edit that improves the failing cells of a group. It only asks for tests, which advise.ts runs.
// Invariant: `best` has been tested in every row that it can change.

import type { Edit } from '../../../explain/causes/edit.ts';
import type { Cause } from '../causes/cause.ts';
import { changedCells, compareOutcomes, followsPlacement, rowKey } from '../compare.ts';
import { type Cell, cellFails, type Disruption, type Report } from '../report.ts';
import { keyOf, type Scenario } from '../scenario.ts';
import { candidatesFor } from './candidates.ts';
import { applyEdit, simplifyEdit } from './edit.ts';
import type { Group } from './independence.ts';

export interface Test {
  edit: Edit;
  /** What it adds to the search's best edit. */
  added: Edit;
  /** Only the simulations that decided these cells. By default, every row. */
  sample?: Problem[];
}

/** Each test is answered with the edited scenario's report, or with undefined if that could not be simulated. */
type Testing<Result> = Generator<Test, Result, Report | undefined>;

/** A cell that an edit should improve, or has made worse. */
export interface Problem {
  disruptions: Disruption[];
  column: string;
  cell: Cell;
}

/** A candidate, with the cause and the cell that it is for. */
interface Step {
  edit: Edit;
  cause: Cause;
  problem: Problem;
}

/** How often a failed edit is extended by what the causes that it leaves, or brings about, propose. */
const maxExtensions = 2;

const problemsOf = ({ rows }: Report): Problem[] =>
  rows.flatMap(({ disruptions, cells }) =>
    Object.entries(cells).flatMap(([column, cell]) => (cellFails(cell) ? { disruptions, column, cell } : [])),
  );

const cellIn = ({ rows }: Report, { disruptions, column }: Omit<Problem, 'cell'>): Cell | undefined =>
  rows.find((row) => rowKey(row.disruptions) === rowKey(disruptions))?.cells[column];

const improves = (report: Report, problem: Problem): boolean =>
  compareOutcomes(problem.cell, cellIn(report, problem)) < 0;

/** Pods that may now run on another node are reduced when it fails. That is no harm if another node did the same. */
function regressions(before: Report, after: Report): Problem[] {
  return changedCells(before, after)
    .filter((change) => change.direction === 'worse')
    .filter((change) => cellFails(change.after!) || !followsPlacement(change, before, after))
    .map(({ disruptions, column, after: cell }) => ({ disruptions, column, cell: cell! }));
}

/** The cell as the edit left it, if the step did remove its cause. Then it only needs company. */
function remainingProblem(report: Report, { cause, problem }: Step): Problem[] {
  const cell = cellIn(report, problem)!;
  const persists = cell.causes.some(({ type, field }) => type === cause.type && field === cause.field);
  return persists ? [] : [{ ...problem, cell }];
}

export class Search {
  readonly group: Group;
  best: { edit: Edit; report: Report };
  readonly #scenario: Scenario;
  readonly #original: Report;
  /** The candidates that have had their turn, as JSON. */
  readonly #tried = new Set<string>();
  /** Cells that an edit made worse: one for each column and type of disruption. */
  readonly #harmed = new Map<string, Problem>();

  constructor(scenario: Scenario, report: Report, group: Group) {
    this.group = group;
    this.best = { edit: [], report };
    this.#scenario = scenario;
    this.#original = report;
  }

  /** It may go on for ever, as by adding replicas. The caller has a budget. */
  *run(): Testing<void> {
    const accepted = new Set(this.#original.accepted?.map(keyOf));
    // What a failure from the start has hidden is left to the next run, which can show why it needs an edit.
    const isOwn = (problem: Problem) =>
      this.group.has(problem.column) && !accepted.has(problem.column) && cellIn(this.#original, problem) !== undefined;
    for (;;) {
      const steps = this.#propose(problemsOf(this.best.report).filter(isOwn), this.best.edit);
      if (steps.length === 0) return;
      yield* this.#tryTogether(steps);
    }
  }

  /** The first untried candidate of each problem, for the scenario with `edit`. */
  #propose(problems: readonly Problem[], edit: Edit): Step[] {
    const application = applyEdit(this.#scenario, edit);
    const steps = new Map<string, Step>();
    for (const problem of problems) {
      const step = problem.cell.causes
        .flatMap((cause) => candidatesFor(cause, application).map((each) => ({ edit: each, cause, problem })))
        .find((each) => !this.#tried.has(JSON.stringify(each.edit)));
      const key = JSON.stringify(step?.edit);
      if (step && !steps.has(key)) steps.set(key, step);
    }
    return [...steps.values()];
  }

  /** Afterwards, at least one of the steps has been accepted or rejected. */
  *#tryTogether(steps: readonly Step[]): Testing<void> {
    const suspects = yield* this.#attempt(steps);
    if (suspects.length > 1) return yield* this.#tryTogether(suspects.slice(0, suspects.length >> 1));
    for (const { edit } of suspects.length === 0 ? steps : suspects) this.#tried.add(JSON.stringify(edit));
  }

  #judge(steps: readonly Step[], report: Report) {
    const unhelpful = steps.filter(({ problem }) => !improves(report, problem));
    const worse = [this.#original, this.best.report].flatMap((before) => regressions(before, report));
    return { report, unhelpful, worse, passes: unhelpful.length === 0 && worse.length === 0 };
  }

  /** Most edits that fail do so in their own cell, or where an earlier one did harm. That takes few simulations to see. */
  *#test(added: Edit, steps: readonly Step[]) {
    const edit = this.#withBest(added);
    const sample: Report | undefined = yield {
      edit,
      added,
      sample: [...steps.map(({ problem }) => problem), ...this.#harmed.values()],
    };
    const first = sample && this.#judge(steps, sample);
    if (!first?.passes) return first;
    const report: Report | undefined = yield { edit, added };
    return report && this.#judge(steps, report);
  }

  #withBest(added: Edit): Edit {
    return simplifyEdit(this.#scenario, [...this.best.edit, ...added]);
  }

  /** Accepts the steps, or returns those that may be why it could not. */
  *#attempt(steps: readonly Step[]): Testing<readonly Step[]> {
    let added: Edit = [];
    let additions = steps;
    let suspects: readonly Step[] | undefined;
    for (let round = 0; round <= maxExtensions && additions.length > 0; round++) {
      added = [...added, ...additions.flatMap((step) => step.edit)];
      const edit = this.#withBest(added);
      const result = yield* this.#test(added, steps);
      if (!result) break;
      const { report, unhelpful, worse, passes } = result;
      if (passes) {
        this.best = { edit, report };
        return [];
      }
      for (const problem of worse) this.#harmed.set(`${problem.column} ${problem.disruptions[0]?.type}`, problem);
      const harmful = steps.filter(({ problem }) => worse.some(({ column }) => column === problem.column));
      suspects ??= [unhelpful, harmful].find(({ length }) => length > 0) ?? steps;
      additions = this.#propose([...unhelpful.flatMap((step) => remainingProblem(report, step)), ...worse], edit);
    }
    return suspects ?? steps;
  }
}
