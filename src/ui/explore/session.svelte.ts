// The state behind the Explore dialog of one program. It outlives the dialog, so that a search continues while that is
// closed, and the learner can fix the program and search the same changes again.

import { tick } from 'svelte';
import { deepEqual } from '../../base/lib/deep-equal.ts';
import { getOrInsert } from '../../base/lib/maps.ts';
import { assignmentScenario } from '../../experiments/explore/assignments.ts';
import type { Exploration } from '../../experiments/explore/host.ts';
import { type RecordedExploration, recordRuns } from '../../experiments/explore/record-runs.ts';
import type { Progress } from '../../experiments/explore/report.ts';
import type { ProgramScenario } from '../../experiments/explore/scenario.ts';
import { defaults, search } from '../../experiments/explore/search.ts';
import { headline } from '../../experiments/explore/text/report-text.ts';
import type { CustomResourceDefinition } from '../../kubernetes/api/generated/types.ts';
import { announce } from '../common/announce.ts';
import { rewindOf } from '../rewind/rewind.svelte.ts';
import { sentenceOf } from '../sandboxes/format.ts';
import type { Features } from '../state/features.ts';
import { pageNow } from '../state/page-time.ts';
import { ChangeList } from './change-list.svelte.ts';
import { openClusterReader } from './cluster-reader.ts';
import { type ManifestFiles, manifestFilesOf } from './manifest-files.ts';
import { openPool } from './page-host.ts';
import { neededDefinitions, withNamespaces } from './prerequisites.ts';
import { proposeChanges } from './proposal.ts';
import { terminalCommand } from './terminal-command.ts';

export type Result =
  | { type: 'report'; exploration: Exploration | RecordedExploration }
  | { type: 'stopped'; progress: Progress | undefined }
  | { type: 'error'; message: string };

const linesOf = (text: string) =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);

export class ExploreSession {
  /** The name of its file. */
  readonly program: string;
  readonly changes = new ChangeList();
  maxFaults = $state(defaults.maxFaults);
  budgetSeconds = $state(defaults.budgetMs / 1000);
  /** One in each line. */
  invariants = $state('');
  exclusions = $state('');
  files = $state.raw<ManifestFiles>({ all: [], namespace: 'default' });
  isReading = $state(false);
  /** Why the cluster could not be read. */
  readError = $state('');
  /** Undefined during the run without faults. */
  progress = $state.raw<Progress>();
  result = $state.raw<Result>();
  #installed = $state.raw<readonly CustomResourceDefinition[]>([]);
  #running = $state.raw<AbortController>();
  readonly #page: Features;

  constructor(page: Features, program: string) {
    this.#page = page;
    this.program = program;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Set if the program solves the open assignment, which then gives the changes. */
  get assignment(): string | undefined {
    const { tests } = this.#page.editorState;
    return tests?.file === this.program && tests.isExplorable ? tests.assignment : undefined;
  }

  get #source(): string {
    return this.#page.files.get(this.program)?.text ?? '';
  }

  get #options(): typeof defaults {
    return { maxFaults: this.maxFaults, budgetMs: this.budgetSeconds * 1000 };
  }

  /** The cluster's definitions that the search installs first. */
  get definitions() {
    return neededDefinitions(this.#installed, this.changes.included, this.#source);
  }

  get scenario(): ProgramScenario {
    const { assignment, definitions } = this;
    if (assignment) return assignmentScenario(assignment, this.#source);
    const { namespace } = this.files;
    const first = definitions.length > 0 ? [{ apply: definitions, source: 'the CustomResourceDefinitions' }] : [];
    return {
      source: this.#source,
      changes: [...first, ...withNamespaces(this.changes.included, namespace)],
      namespace,
      invariants: linesOf(this.invariants),
      exclude: linesOf(this.exclusions),
    };
  }

  get command(): string | undefined {
    if (this.assignment || this.changes.included.length === 0) return undefined;
    return terminalCommand(this.program, this.scenario, this.#options, this.files);
  }

  /** What has changed since the search whose report is shown. */
  get outOfDate(): 'program' | 'changes' | undefined {
    if (this.result?.type !== 'report') return undefined;
    const { scenario } = this.result.exploration;
    if (scenario.source !== this.#source) return 'program';
    return this.isReading || deepEqual(scenario, this.scenario) ? undefined : 'changes';
  }

  /** Catches up with the user's commands and files. */
  async refresh(signal: AbortSignal): Promise<void> {
    if (this.assignment) return;
    const page = this.#page;
    const files = manifestFilesOf(page.files.list, page.commands.namespace);
    this.files = files;
    this.readError = '';
    this.isReading = true;
    try {
      await page.commands.waitForCluster(signal);
      const rewind = rewindOf(page);
      // A new instance reads the trace in an effect.
      await tick();
      const { fetch } = page.commands.kubectlIo();
      const { read, definitions } = await openClusterReader((path, init) => fetch(path, { ...init, signal }));
      const proposed = await proposeChanges({ marks: rewind.history.marks, read, files });
      signal.throwIfAborted();
      this.#installed = definitions;
      this.changes.update(proposed, files);
    } catch (error) {
      if (!signal.aborted) this.readError = sentenceOf(error);
    }
    if (!signal.aborted) this.isReading = false;
  }

  async start(): Promise<void> {
    if (this.isRunning) return;
    this.#running = new AbortController();
    const { signal } = this.#running;
    this.progress = undefined;
    this.result = undefined;
    announce('Exploring.');
    try {
      const exploration = await this.#search(signal);
      this.result = { type: 'report', exploration };
      announce(`${headline(exploration.report)}.`);
    } catch (error) {
      const message = signal.aborted ? 'Stopped.' : sentenceOf(error);
      this.result = signal.aborted ? { type: 'stopped', progress: this.progress } : { type: 'error', message };
      announce(message);
    } finally {
      this.#running = undefined;
    }
  }

  stop(): void {
    this.#running?.abort();
  }

  async #search(signal: AbortSignal): Promise<Exploration> {
    const { program, scenario } = this;
    const pool = openPool();
    signal.addEventListener('abort', pool.close);
    try {
      const onProgress = (progress: Progress) => (this.progress = progress);
      const report = await search(scenario, pool.simulators, this.#options, { now: pageNow, signal, onProgress });
      const exploration = { program, scenario, report };
      return report.failure ? await recordRuns(pool.simulators[0]!, exploration) : exploration;
    } finally {
      pool.close();
    }
  }
}

const sessions = new WeakMap<Features['connection'], Map<string, ExploreSession>>();

/** The same session on every call for one page and program. */
export function sessionOf(page: Features, program: string): ExploreSession {
  const ofPage = getOrInsert(sessions, page.connection, () => new Map());
  return getOrInsert(ofPage, program, () => new ExploreSession(page, program));
}
