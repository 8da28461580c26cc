// A lesson in progress: applies the start state, reruns checks when the cluster changes, and stores progress.
//
// A task is checked once its step has been opened, and stays passed. Checks never overlap.

import { deepEqual } from '../../base/lib/deep-equal.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { type Check, isUndecided, lookAt, newestEvent } from '../check.ts';
import { runChecks } from '../checks/evaluate.ts';
import { withOfflineHints } from '../checks/offline-hint.ts';
import { isOwnId } from '../courses/own-id.ts';
import type { Lesson, LessonFile } from '../format/format.ts';
import { ScenarioRun, type ScriptHost } from '../killercoda/run.ts';
import { verifyTask } from '../killercoda/scenario.ts';
import { LessonRecord, type RecordHost } from '../progress/record.ts';
import { addedTasks, optionalTasks, storedIndexes } from '../progress/revisions.ts';
import {
  type Answer,
  type LessonView,
  type Progress,
  type Renderer,
  type StepView,
  type TaskView,
  viewLesson,
} from '../render/view.ts';
import { type AttemptHost, Attempts, isLearnerAction, isTooEarly } from './attempts.ts';
import { BackgroundSearches, type SearchHost } from './background-searches.ts';
import { configureProxyWait, startLesson } from './lifecycle.ts';
import { type Commands, filesOf, type Player } from './play.ts';
import { type LessonProgram, lessonProgram } from './programs.ts';
import { replayPassed } from './replay.ts';
import { ShowMe } from './show-me.ts';

export interface RunHost extends RecordHost, AttemptHost, SearchHost {
  commands: Commands;
  /** Present only in the cluster that the reader agreed to run this scenario's scripts in. */
  scripts?: ScriptHost | undefined;
  /** For the start state, if the host tells its writes from the learner's. */
  startCommands?: Player['commands'] | undefined;
  /** Resolves once the site's course has created its objects, which the start state may need. */
  waitForCourse?: (() => Promise<void>) | undefined;
  /** Gives a file of the learner this text. If it had another, that goes to the trash. */
  put(file: LessonFile): void | Promise<void>;
}

const maxAnswerLength = 1000;
/** In ms, like the other times below. */
const pollInterval = 600;
const maxPollInterval = 3000;
/** How long "Show me" rests between its polls for one task, in total. Slow starts come on top. */
const showTimeout = 240_000;
const restTime = 300;

export class LessonRun {
  readonly #lesson: Lesson;
  readonly #checks: Record<string, Check>;
  readonly #host: RunHost;
  readonly #subscribers = new Set<(view: LessonView) => void>();
  readonly #disposers: (() => void)[] = [];
  #view: LessonView;
  readonly #record: LessonRecord;
  #scenario: ScenarioRun | undefined;
  /** The sequence number of the newest trace event once the start state was applied. */
  #began = 0;
  /** The cluster or an answer may have changed since the last poll. */
  #dirty = true;
  #checking = false;
  #closed = false;
  /** Cluster time until which changes were the lesson's own. */
  #workedUntil = 0;
  readonly #attempts: Attempts;
  readonly #program: LessonProgram | undefined;
  readonly showMe: ShowMe;

  constructor(loaded: { lesson: Lesson; checks: Record<string, Check> }, host: RunHost, render: Renderer) {
    this.#lesson = loaded.lesson;
    this.#checks = loaded.checks;
    this.#host = host;
    this.#record = new LessonRecord(loaded.lesson.id, host);
    this.#view = viewLesson(loaded.lesson, this.#progress, render);
    const { id } = loaded.lesson;
    if (!id.startsWith('~') && !isOwnId(id)) {
      const searches = new BackgroundSearches(host);
      this.#disposers.push(() => searches.close());
      this.#program = lessonProgram(loaded.lesson, host.cluster, (request) => searches.resultOf(request));
    }
    this.#attempts = new Attempts(
      host,
      () => this.#openTasks(),
      (failed, missed) => {
        this.#addTries(failed);
        this.#set({ steps: this.#withTaskChanges(({ id }) => ({ isMissed: missed.some((task) => task.id === id) })) });
      },
    );
    this.showMe = new ShowMe(loaded.lesson, {
      cluster: host.cluster,
      record: this.#record,
      currentStep: () => this.#view.step,
      player: () => this.#player(),
      put: (file) => host.put(file),
      onChange: (solution) => {
        if (this.#isApplying) this.#workedUntil = host.cluster.clock.now();
        this.#set({ solution });
      },
    });
  }

  /** "Show me" is changing the cluster. */
  get #isApplying(): boolean {
    return this.#view.solution?.stage === 'applying';
  }

  get #progress(): Progress {
    return this.#record.progress;
  }

  get #submitted(): Record<string, string> {
    return Object.fromEntries(Object.entries(this.#progress.submitted).map(([task, { value }]) => [task, value]));
  }

  get #optional(): string[] {
    return optionalTasks(addedTasks(this.#lesson.steps), this.#progress);
  }

  #pass(tasks: readonly string[]): void {
    const newestRevision = Math.max(1, ...Object.values(addedTasks(this.#lesson.steps)));
    // Once a task has passed, the default of 0 means the oldest step, which an inserted step may precede.
    const step = storedIndexes(this.#lesson.steps)[this.#view.step];
    if (step && this.#progress.bookmark.value.step === 0) this.#record.goTo(step);
    this.#record.pass(tasks, newestRevision);
  }

  get view(): LessonView {
    return this.#view;
  }

  subscribe(callback: (view: LessonView) => void): () => void {
    this.#subscribers.add(callback);
    callback(this.#view);
    return () => this.#subscribers.delete(callback);
  }

  /** Applies the start state (the first time) and begins to check. */
  async begin(): Promise<void> {
    if (this.#closed) return;
    this.#disposers.push(
      this.#host.cluster.trace.subscribe((events) => {
        this.#dirty = true;
        if (this.#isApplying || this.#view.state === 'loading') return;
        if (events.some((event) => event.time > this.#workedUntil && isLearnerAction(event))) this.#attempts.begin();
      }),
    );
    try {
      await this.#start();
      this.#workedUntil = this.#host.cluster.clock.now();
      this.#set({ state: 'running', ...this.#completion() });
    } catch (error) {
      this.#set({ state: 'broken', error: messageOf(error) });
    }
    this.#startScripts();
    this.#poll(0);
  }

  #startScripts(): void {
    const { killercoda } = this.#lesson;
    if (!killercoda || !this.#host.scripts || this.#closed) return;
    this.#scenario = new ScenarioRun(killercoda, this.#host.scripts, this.#record.state.setUp, (scripts, setUp) => {
      this.#record.setState({ setUp });
      this.#set({ scripts });
    });
    void this.#scenario.enter(this.#view.step);
  }

  /** Runs the verify script of the current step. */
  async verify(): Promise<void> {
    const task = verifyTask(this.#view.step);
    if (await this.#scenario?.verify(this.#view.step, task)) this.pass(task);
  }

  /** Passes a task that has no check: a verify script or an assignment's test has succeeded. */
  pass(task: string): void {
    if (this.#progress.passed.includes(task)) return;
    this.#pass([task]);
    this.#set({
      steps: this.#withTaskChanges(({ id }) => (id === task ? { state: 'passed' } : {})),
      ...this.#completion(),
    });
  }

  stopScript(task?: string): void {
    this.#scenario?.stop(task);
  }

  async #start(): Promise<void> {
    const record = this.#record;
    const { passed } = this.#progress;
    const player = this.#player();
    if (record.missing.length > 0) this.#set({ passedElsewhere: this.#isFinished() ? 'all' : 'some' });
    if (!record.state.started) {
      // an interrupted start has already waited, and may have stopped the API server since
      if (record.state.startPart === undefined) await this.#host.waitForCourse?.();
      const since = this.#second();
      const onPart = (startPart: number) => {
        this.#assertOpen();
        record.setState({ startPart });
      };
      const commands = this.#host.startCommands ?? player.commands;
      await startLesson(this.#lesson, { ...player, commands }, { resumeAt: record.state.startPart, onPart });
      record.setState({ started: true, startPart: undefined, passed: [], since });
    }
    // also on returning, for nodes that were added and for the shared sandboxes of earlier releases
    await configureProxyWait(this.#lesson, player);
    this.#began = newestEvent(this.#host.cluster.trace);
    if (record.missing.length > 0 && !this.#isFinished()) {
      const loaded = { lesson: this.#lesson, checks: this.#checks };
      await replayPassed(loaded, passed, player, record.state.passed, this.#optional);
      record.setState({ passed: [...record.state.passed, ...record.missing] });
    }
    record.enter();
  }

  #assertOpen(): void {
    if (this.#closed) throw new Error('the lesson was left');
  }

  #isFinished(): boolean {
    const settled = [...this.#progress.passed, ...this.#optional];
    return this.#lesson.steps.every(({ tasks }) => tasks.every(({ id }) => settled.includes(id)));
  }

  /** Cluster time in whole seconds, like a creationTimestamp. */
  #second(): number {
    return Math.floor(this.#host.cluster.clock.now() / 1000) * 1000;
  }

  goTo(step: number): void {
    if (step < 0 || step >= this.#view.steps.length || step === this.#view.step) return;
    this.#record.goTo(storedIndexes(this.#lesson.steps)[step] ?? step);
    this.showMe.close();
    this.#set({ step });
    void this.#scenario?.enter(step);
    this.#dirty = true;
  }

  answer(question: string, choice: Answer): void {
    this.#record.answer(question, choice);
    const steps = this.#view.steps.map((step) => ({
      ...step,
      blocks: step.blocks.map((block) =>
        'question' in block && block.question.id === question
          ? { question: { ...block.question, chosen: choice } }
          : block,
      ),
    }));
    this.#set({ steps });
  }

  /** Submits the text of an answer field. */
  submit(task: string, answer: string): void {
    const value = answer.trim().slice(0, maxAnswerLength);
    if (this.#progress.passed.includes(task)) return;
    // an unchanged answer must not invalidate a check in progress
    if (value !== this.#submitted[task]) this.#record.submit(task, value);
    const change = ({ id, field }: TaskView) =>
      id === task && field ? { hint: '', field: { ...field, value, checking: true } } : {};
    this.#set({ steps: this.#withTaskChanges(change) });
    this.#dirty = true;
    void this.#check();
  }

  close(): void {
    this.#closed = true;
    this.showMe.stop();
    this.#scenario?.close();
    this.#attempts.close();
    for (const end of this.#disposers) end();
  }

  #player(): Player {
    let waited = { task: '', time: 0 };
    return {
      program: this.#program,
      cluster: this.#host.cluster,
      commands: this.#host.commands,
      files: filesOf(this.#lesson),
      submit: (task, answer) => this.submit(task, answer),
      pass: (seconds) => this.#host.cluster.clock.fastForward(seconds * 1000),
      passed: async (task) => {
        if (!this.#progress.passed.includes(task)) {
          if (waited.task !== task) waited = { task, time: 0 };
          if (waited.time <= showTimeout) return false;
          if (!(await isTooEarly(this.#host.cluster, this.#openTasks()))) throw new Error(this.#hintOf(task));
          waited.time = 0;
          return false;
        }
        return true;
      },
      rest: async (milliseconds = restTime) => {
        this.#assertOpen();
        this.#dirty = true;
        waited.time += milliseconds;
        await new Promise<void>((resolve) => this.#host.later(milliseconds, resolve));
      },
    };
  }

  #hintOf(task: string): string {
    const found = this.#view.steps.flatMap(({ tasks }) => tasks).find(({ id }) => id === task);
    return found?.hint || `${task} does not pass`;
  }

  #withTaskChanges(change: (task: TaskView) => Partial<TaskView>): StepView[] {
    return this.#view.steps.map((step) => ({
      ...step,
      tasks: step.tasks.map((task) => ({ ...task, ...change(task) })),
    }));
  }

  #openTasks(): TaskView[] {
    return this.#view.steps[this.#view.step]?.tasks.filter(({ state }) => state === 'open') ?? [];
  }

  #addTries(failed: readonly TaskView[]): void {
    if (failed.length === 0) return;
    this.#record.countTries(failed.map(({ id }) => id));
    const { tries } = this.#progress;
    this.#set({ steps: this.#withTaskChanges(({ id }) => ({ tries: tries[id] ?? 0 })) });
  }

  /** The change that marks the view as done, if all tasks have passed. */
  #completion(): Partial<LessonView> {
    return this.#isFinished() ? { state: 'done', took: this.#progress.lastPass - this.#progress.began } : {};
  }

  /** `quiet` is the time that has passed without a check. */
  #poll(quiet: number): void {
    if (this.#closed) return;
    this.#host.later(pollInterval, () => {
      if (!this.#dirty && quiet < maxPollInterval) {
        this.#poll(quiet + pollInterval);
        return;
      }
      this.#dirty = false;
      const { isReplaced } = this.#record;
      if (isReplaced !== Boolean(this.#view.isReplaced)) this.#set({ isReplaced });
      void this.#check().finally(() => this.#poll(0));
    });
  }

  async #check(): Promise<void> {
    if (this.#checking || this.#closed || this.#view.state === 'loading') return;
    this.#checking = true;
    try {
      // a later step's condition may hold by chance before that step is reached
      const current = this.showMe.applyingStep ?? this.#view.step;
      const reached = this.#view.steps.slice(0, current + 1).flatMap(({ tasks }) => tasks.map(({ id }) => id));
      const open = Object.entries(this.#checks).filter(
        ([id]) => reached.includes(id) && !this.#progress.passed.includes(id),
      );
      if (open.length === 0) return;
      const submitted = this.#submitted;
      const invalid = new Set<string>();
      const context = lookAt(this.#host.cluster, this.#began, this.#program?.explore);
      const results = await runChecks(Object.fromEntries(open), context, submitted, (id) => invalid.add(id));
      const verdicts = await withOfflineHints(results, context);
      // the verdicts are stale after a new answer
      if (this.#closed || !deepEqual(submitted, this.#submitted)) return;
      const passed = Object.keys(verdicts).filter((id) => verdicts[id] === true);
      if (passed.length > 0) this.#pass(passed);
      const isWrong = (verdict?: string | true) => typeof verdict === 'string' && !isUndecided(verdict);
      if (!this.#isApplying)
        this.#addTries(
          this.#openTasks().filter(({ id, field }) => field?.checking && !invalid.has(id) && isWrong(verdicts[id])),
        );
      const steps = this.#withTaskChanges((task) => {
        const verdict = verdicts[task.id];
        if (verdict === undefined) return {};
        const checked = {
          ...(task.field && { field: { ...task.field, checking: false } }),
          // the last change was right after all
          ...(passed.length > 0 && { isMissed: false }),
        };
        if (verdict === true) return { ...checked, state: 'passed', hint: '', isInvalid: false };
        return { ...checked, hint: verdict, isInvalid: invalid.has(task.id) };
      });
      this.#set({ steps });
      if (this.#view.state === 'running') this.#set(this.#completion());
    } finally {
      this.#checking = false;
    }
  }

  #set(change: Partial<LessonView>): void {
    this.#view = { ...this.#view, ...change };
    for (const subscriber of this.#subscribers) subscriber(this.#view);
  }
}
