// Tries every schedule with one fault, then every schedule with two, and so on. Each run reports the points at which a
// further fault could have occurred, and those make up the next level.
//
// Invariants: a failure has the fewest faults, since all shorter schedules have passed. In virtual time, it is the same
// failure on any number of threads.

import { seededRandom, shuffled } from '../../base/env/random.ts';
import type { Baseline, Explorer } from './explorer.ts';
import { faultKinds, kindOf, parseToken, type Schedule, tokenOf } from './faults.ts';
import type { Coverage, Failure, Outcome, Progress, Report } from './report.ts';
import type { Scenario } from './scenario.ts';

export const defaults = { maxFaults: 2, budgetMs: 120_000 };
export const faultLimit = 4;

export interface SearchOptions {
  /** The most faults in one run. */
  maxFaults?: number | undefined;
  /** No run starts after this much real time. */
  budgetMs?: number | undefined;
  /** Repeats only this run. */
  token?: string | undefined;
  /** Runs are not repeatable, so a failure counts only if it occurs again. */
  isRealTime?: boolean | undefined;
}

export interface SearchControls {
  /** Real time, in ms. */
  now(): number;
  signal?: AbortSignal | undefined;
  onProgress?: ((progress: Progress) => void) | undefined;
}

interface Run {
  schedule: Schedule;
  outcome: Outcome;
}

/** How often a run in real time is repeated, before it counts as missed or unconfirmed. */
const realTimeRepeats = 2;

const byKind = ([a]: Schedule, [b]: Schedule) => faultKinds.indexOf(kindOf(a!)) - faultKinds.indexOf(kindOf(b!));

const isMissed = ({ schedule, outcome }: Run) => !outcome.violation && outcome.faults.length < schedule.length;

class Search<S extends Scenario> {
  readonly #scenario: S;
  readonly #explorers: readonly Explorer<S>[];
  readonly #options: SearchOptions;
  readonly #controls: SearchControls;
  readonly #start: number;
  readonly #loaded = new Set<Explorer<S>>();
  readonly #seenKeys = new Set<string>();
  readonly #report: Report;

  constructor(scenario: S, explorers: readonly Explorer<S>[], options: SearchOptions, controls: SearchControls) {
    const { maxFaults = defaults.maxFaults, budgetMs = defaults.budgetMs } = options;
    if (!Number.isInteger(maxFaults) || maxFaults < 1 || maxFaults > faultLimit)
      throw new Error(`the number of faults must be a whole number from 1 to ${faultLimit}, not ${maxFaults}`);
    if (!(budgetMs > 0)) throw new Error('the budget must be a positive duration');
    this.#scenario = scenario;
    this.#explorers = explorers;
    this.#options = options;
    this.#controls = controls;
    this.#start = controls.now();
    this.#report = {
      result: 'inconclusive',
      changes: [],
      maxFaults,
      budgetMs,
      elapsedMs: 0,
      coverage: [],
      unconfirmed: [],
      varying: [],
      ...(scenario.withoutFaults && { withoutFaults: scenario.withoutFaults }),
    };
  }

  async run(): Promise<Report> {
    const { token } = this.#options;
    const repeated = token === undefined ? undefined : parseToken(token);
    const { outcome, ...described } = await this.#loadFirst();
    this.#loaded.add(this.#first);
    const report = Object.assign(this.#report, described, token !== undefined && { repeated: token });
    const baseline = { schedule: [], outcome };
    if (outcome.violation) await this.#fail(baseline);
    else if (repeated) await this.#repeat(repeated);
    else await this.#searchFrom(baseline);
    return { ...report, elapsedMs: Math.round(this.#elapsed()) };
  }

  get #first(): Explorer<S> {
    return this.#explorers[0]!;
  }

  #elapsed(): number {
    return this.#controls.now() - this.#start;
  }

  /** In real time, a failure without faults must also occur again. */
  async #loadFirst(): Promise<Baseline> {
    const baseline = await this.#first.load(this.#scenario);
    if (!this.#options.isRealTime || !baseline.outcome.violation) return baseline;
    const again = await this.#first.load(this.#scenario);
    if (!again.outcome.violation) this.#report.unconfirmed.push([]);
    return again;
  }

  async #repeat(schedule: Schedule): Promise<void> {
    const run = await this.#try(this.#first, schedule);
    if (run.outcome.violation) await this.#fail(run);
    else if (!isMissed(run) && this.#report.unconfirmed.length === 0) this.#report.result = 'nothing found';
  }

  async #searchFrom(baseline: Run): Promise<void> {
    const report = this.#report;
    let parents = [baseline];
    for (let faults = 1; faults <= report.maxFaults; faults++) {
      const { schedules, skipped } = this.#extend(parents);
      const coverage = { faults, total: schedules.length, tried: 0, skipped, missed: 0 };
      report.coverage.push(coverage);
      // The simplest kinds come first. Longer schedules are mixed, so that a part of them covers the whole scenario.
      const ordered = faults === 1 ? schedules.toSorted(byKind) : shuffled(seededRandom(1), schedules);
      parents = await this.#tryAll(ordered, coverage);
      const failed = parents.find(({ outcome }) => outcome.violation);
      if (failed) return this.#fail(failed);
      if (coverage.tried < coverage.total) return;
    }
    const hasAnyOccurred = report.coverage.some(({ tried, missed }) => tried > missed);
    if (hasAnyOccurred && report.unconfirmed.length === 0) report.result = 'nothing found';
  }

  /** The schedules with one more fault. */
  #extend(parents: readonly Run[]): { schedules: Schedule[]; skipped: number } {
    const schedules: Schedule[] = [];
    let skipped = 0;
    for (const { schedule, outcome } of parents) {
      for (const { id, key } of outcome.points) {
        if (this.#scenario.withoutFaults?.includes(kindOf(id))) continue;
        if (key !== undefined && this.#seenKeys.has(key)) skipped++;
        else schedules.push([...schedule, id]);
        if (key !== undefined) this.#seenKeys.add(key);
      }
    }
    return { schedules, skipped };
  }

  /** Ends at the first failure, or with the budget. Returns the runs that are still needed, in their given order. */
  async #tryAll(schedules: readonly Schedule[], coverage: Coverage): Promise<Run[]> {
    const { signal, onProgress } = this.#controls;
    const { faults, total } = coverage;
    const runs: (Run | undefined)[] = [];
    let hasFailed = false;
    const hasMore = () => !hasFailed && runs.length < total && this.#elapsed() < this.#report.budgetMs;
    const work = async (explorer: Explorer<S>) => {
      while (hasMore()) {
        signal?.throwIfAborted();
        const index = runs.push(undefined) - 1;
        const run = await this.#try(explorer, schedules[index]!);
        if (run.outcome.violation) hasFailed = true;
        if (run.outcome.violation || faults < this.#report.maxFaults) runs[index] = run;
        if (isMissed(run)) coverage.missed++;
        coverage.tried++;
        onProgress?.({ faults, tried: coverage.tried, total });
      }
    };
    onProgress?.({ faults, tried: 0, total });
    await Promise.all(this.#explorers.map(work));
    return runs.filter((run) => run !== undefined);
  }

  async #try(explorer: Explorer<S>, schedule: Schedule): Promise<Run> {
    if (!this.#loaded.has(explorer)) await explorer.load(this.#scenario);
    this.#loaded.add(explorer);
    const play = async () => ({ schedule, outcome: await explorer.run(schedule) });
    let run = await play();
    if (!this.#options.isRealTime) return run;
    for (let i = 0; i < realTimeRepeats && isMissed(run); i++) run = await play();
    const { violation } = run.outcome;
    if (!violation) return run;
    for (let i = 0; i < realTimeRepeats; i++) {
      const again = await play();
      if (again.outcome.violation?.type === violation.type) return again;
    }
    this.#report.unconfirmed.push(schedule);
    return { schedule, outcome: { ...run.outcome, violation: undefined, points: [] } };
  }

  /** A recorded run adds the program's lines. */
  async #fail({ schedule, outcome }: Run): Promise<void> {
    const { faults, violation } = this.#options.isRealTime ? outcome : (await this.#first.record(schedule)).outcome;
    if (!violation) throw new Error(`the run ${tokenOf(schedule)} failed, but passed when it was recorded`);
    const failure: Failure = { token: tokenOf(faults.map(({ id }) => id)), faults, violation };
    if (outcome.log) failure.log = outcome.log;
    Object.assign(this.#report, { result: 'failure', failure });
  }
}

/** Rejects for bad input, or when the signal aborts. */
export async function search<S extends Scenario>(
  scenario: S,
  explorers: readonly Explorer<S>[],
  options: SearchOptions,
  controls: SearchControls,
): Promise<Report> {
  return new Search(scenario, explorers, options, controls).run();
}
