// The state behind the What if dialog. It outlives the dialog, so that a run continues while that is closed, and the
// learner returns to the same cell after an edit.

import { abortable } from '../../base/lib/async/abortable.ts';
import type { CopyOptions, Run } from '../../experiments/whatif/host.ts';
import { scenarioFromCluster } from '../../experiments/whatif/input/from-cluster.ts';
import { InputError, NothingToTestError } from '../../experiments/whatif/input/input-error.ts';
import { checkExperiments } from '../../experiments/whatif/input/limits.ts';
import type { SourceCluster } from '../../experiments/whatif/input/read-cluster.ts';
import { hasSameInput, recordRun } from '../../experiments/whatif/record-run.ts';
import { defaultOptions, type Progress, type Report, type RunOptions } from '../../experiments/whatif/report.ts';
import { runWithAdvice } from '../../experiments/whatif/run.ts';
import type { Scenario } from '../../experiments/whatif/scenario.ts';
import { summaryText } from '../../experiments/whatif/text/summary-text.ts';
import { announce } from '../common/announce.ts';
import { sentenceOf } from '../sandboxes/format.ts';
import type { Features } from '../state/features.ts';
import { kubectlClock } from '../state/kubectl.ts';
import { type PageHost, pageHostOf } from './page-host.ts';
import { readProgress } from './replay/stored-replay.ts';

type Dependencies = Pick<Features, 'commands' | 'connection' | 'files' | 'layout'>;

/** What a run would test now, why it would be refused, or why the cluster could not be read. */
export type Preview = { scenario: Scenario } | { refusal: string; isEmpty: boolean } | { failure: string };

const sizeAdvice = ({ faults }: RunOptions) =>
  `Lower Seeds${faults === 2 ? ', set Faults to "One at a time"' : ''}, or test one namespace at a time.`;

export class WhatIfSession {
  readonly host: PageHost;
  options = $state<RunOptions>({ ...defaultOptions });
  copyOptions = $state<CopyOptions>({});
  problemsOnly = $state(false);
  /** A `GridCell`'s ID. */
  selectedId = $state<string | undefined>();
  /** Whether the stored run, if any, has been read. */
  isLoaded = $state(false);
  /** Undefined while the cluster has not responded. */
  preview = $state.raw<Preview | undefined>();
  /** Undefined while the objects are being copied. */
  progress = $state.raw<Progress | undefined>();
  error = $state('');
  #running = $state.raw<AbortController | undefined>();
  /** The run whose options the form was last set to. */
  #adopted: Run | undefined;
  readonly #page: Dependencies;

  constructor(page: Dependencies) {
    this.#page = page;
    this.host = pageHostOf(page);
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Whether the cluster's objects or nodes have changed since the run that is shown. */
  get isOutOfDate(): boolean {
    const { preview } = this;
    const { run } = this.host;
    const scenario = run?.scenario;
    if (!preview || 'failure' in preview || scenario?.source !== 'cluster') return false;
    // A replay has the simulation's copies of the nodes and objects, which always differ from the originals.
    const replay = run?.isInherited ? readProgress() : undefined;
    if (replay) return replay.isChanged;
    return 'refusal' in preview || !hasSameInput(scenario, preview.scenario);
  }

  /** Catches up with the last run, which may be the terminal's, and with the cluster. */
  async refresh(signal: AbortSignal): Promise<void> {
    this.preview = undefined;
    const run = await this.host.lastRun();
    this.isLoaded = true;
    if (signal.aborted) return;
    if (run && run !== this.#adopted) this.#adopt(run);
    try {
      const scenario = await this.#copy(run?.copyOptions ?? {}, signal);
      this.preview = { scenario };
    } catch (error) {
      if (signal.aborted) return;
      const text = sentenceOf(error);
      const isEmpty = error instanceof NothingToTestError;
      this.preview = error instanceof InputError ? { refusal: text, isEmpty } : { failure: text };
    }
  }

  async start(): Promise<void> {
    if (this.isRunning) return;
    this.#running = new AbortController();
    const { signal } = this.#running;
    this.error = '';
    this.progress = undefined;
    announce('Running the simulations.');
    try {
      const run = await this.#run(signal);
      this.#adopted = run;
      announce(summaryText(run.report));
    } catch (error) {
      if (!signal.aborted) this.error = sentenceOf(error);
      announce(this.error || 'Cancelled.');
    } finally {
      this.#running = undefined;
    }
  }

  cancel(): void {
    this.#running?.abort();
  }

  #adopt(run: Run): void {
    this.#adopted = run;
    this.options = { ...run.options };
    this.copyOptions = { ...run.copyOptions };
    this.error = '';
  }

  async #run(signal: AbortSignal): Promise<Run> {
    const options = $state.snapshot(this.options);
    const copyOptions = $state.snapshot(this.copyOptions);
    const scenario = await this.#copy(copyOptions, signal);
    checkExperiments(scenario, options, sizeAdvice(options));

    const pool = this.host.openPool();
    const onProgress = (progress: Progress) => (this.progress = progress);
    const record = (report: Report) => recordRun(this.host, { scenario, copyOptions, options, report });
    // The table is shown while edits are tested, and stays if that is cancelled.
    let recording: Promise<Run> | undefined;
    const onFailure = (report: Report) => (recording = record(report));
    const controls = { signal, onProgress, onFailure };
    const report = await runWithAdvice(scenario, options, pool, controls).finally(() => pool.close());
    await recording;
    return record(report);
  }

  async #copy(options: CopyOptions, signal: AbortSignal): Promise<Scenario> {
    const { commands, connection } = this.#page;
    await commands.waitForCluster(signal);
    signal.throwIfAborted();
    const { cluster } = connection;
    if (!cluster) throw new Error('The cluster is not running.');
    const source: SourceCluster = {
      fetch: (path, init) => cluster.fetch(path, init),
      config: cluster.config,
      // As in the terminal, timeouts are in real time.
      clock: kubectlClock(() => cluster.clock.now()),
      processes: () => cluster.processes(),
    };
    return abortable(scenarioFromCluster(source, { ...options, signal }), signal);
  }
}

const sessions = new WeakMap<Features['connection'], WhatIfSession>();

/** The same session on every call for one page. */
export function sessionOf(page: Dependencies): WhatIfSession {
  const session = sessions.get(page.connection) ?? new WhatIfSession(page);
  sessions.set(page.connection, session);
  return session;
}
