// The tests of the open assignment: the run in progress, each stage's latest result, and the open replay.

import { messageOf } from '../../../base/lib/errors.ts';
import type { Failure, Replay, StageInfo, StageResult, Submission } from '../../../experiments/assignments/protocol.ts';
import { isExplorable } from '../../../experiments/explore/assignments.ts';
import type { Features } from '../../state/features.ts';
import { pageNow } from '../../state/page-time.ts';
import type { LessonSession } from '../session/session.svelte.ts';
import { Program } from './program.svelte.ts';
import { Cancelled, WorkerRunner } from './worker-runner.ts';

export interface Outcome extends StageResult {
  submission: Submission;
  /** Set if only this seed ran. */
  seed: number | undefined;
  milliseconds: number;
}

export class AssignmentTests {
  readonly assignment: string;
  readonly file: string;
  readonly isExplorable: boolean;
  readonly program: Program;
  stages = $state.raw<readonly StageInfo[]>([]);
  /** `total` is 0 while a replay is being recorded. */
  running = $state.raw<{ stage: string; done: number; total: number }>();
  /** The test outcomes, by stage. */
  outcomes = $state.raw<Readonly<Record<string, Outcome | undefined>>>({});
  /** Why the last action has no result. */
  problem = $state('');
  replay = $state.raw<{ recording: Replay; source: string; seed: number; failure: Failure | undefined }>();
  readonly #runner = new WorkerRunner();
  readonly #session: LessonSession;
  readonly #page: Pick<Features, 'files' | 'layout'>;

  constructor(assignment: string, session: LessonSession, page: Pick<Features, 'files' | 'layout'>) {
    this.assignment = assignment;
    this.file = `${assignment}.ts`;
    this.isExplorable = isExplorable(assignment);
    const starter = session.view?.startFiles.find(({ name }) => name === this.file)?.text;
    this.program = new Program({ assignment, lesson: session.id, starter }, page.files);
    this.#session = session;
    this.#page = page;
  }

  load(): Promise<void> {
    return this.#attempt(() => this.#loadStages());
  }

  /** Runs a stage. Only its default run, without `seed`, can pass the task. */
  async test(stage: string, seed?: number): Promise<void> {
    if (this.running) return;
    this.running = { stage, done: 0, total: 1 };
    await this.#attempt(async () => {
      const submission = { assignment: this.assignment, stage, source: this.program.requireSource() };
      this.outcomes = { ...this.outcomes, [stage]: undefined };
      await this.#loadStages();
      const info = this.stages.find(({ id }) => id === stage);
      if (!info) throw new Error(`The assignment ${this.assignment} has no stage ${stage}.`);
      this.running = { stage, done: 0, total: seed === undefined ? info.seeds : 1 };
      const began = pageNow();
      const result = await this.#runner.test(submission, seed === undefined ? undefined : [seed], (done, total) => {
        this.running = { stage, done, total };
      });
      this.outcomes = { ...this.outcomes, [stage]: { ...result, submission, seed, milliseconds: pageNow() - began } };
      if (!result.failure && seed === undefined) this.#session.pass(stage);
    });
    this.running = undefined;
  }

  /** Tests the stage of the step that is shown, or else the first open stage, or else the last. */
  testCurrent(): void {
    const { steps = [], step = 0 } = this.#session.view ?? {};
    const stages = steps.filter(({ tasks }) => tasks.length > 0);
    const target =
      stages.find((each) => each === steps[step]) ??
      stages.find(({ tasks }) => tasks[0]?.state === 'open') ??
      stages.at(-1);
    if (!target?.tasks[0]) return;
    this.#session.goTo(steps.indexOf(target));
    this.#page.layout.show('lesson');
    void this.test(target.tasks[0].id);
  }

  /** Records the run again, with the program as it was tested. */
  async openReplay({ submission, failure, seed = failure?.seed }: Outcome): Promise<void> {
    if (this.running || seed === undefined) return;
    this.running = { stage: submission.stage, done: 0, total: 0 };
    await this.#attempt(async () => {
      const faults = failure?.faults.map(({ id }) => id);
      this.replay = {
        recording: await this.#runner.replay(submission, seed, faults),
        source: submission.source,
        seed,
        failure,
      };
    });
    this.running = undefined;
  }

  showVersions(): void {
    // The dialog is in the lesson's pane, which a phone hides behind the editor.
    this.#page.layout.show('lesson');
    this.program.showsVersions = true;
  }

  cancel(): void {
    this.#runner.cancel();
  }

  async #loadStages(): Promise<void> {
    if (this.stages.length === 0) this.stages = await this.#runner.stages(this.assignment);
  }

  async #attempt(work: () => Promise<void>): Promise<void> {
    this.problem = '';
    try {
      await work();
    } catch (error) {
      if (!(error instanceof Cancelled)) this.problem = messageOf(error);
    }
  }
}
