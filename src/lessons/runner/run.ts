// A lesson in progress: applies the start state, reruns checks when the cluster changes, and stores progress.
//
// A task is checked once its step has been opened, and stays passed until a reset. Checks never overlap.

import { readLessonState } from '../../cluster/storage/learner/progress-record.ts';
import { messageOf } from '../../lib/errors.ts';
import { type Check, isUndecided, lookAt, newestEvent } from '../check.ts';
import type { Action } from '../format/actions.ts';
import type { Lesson, LessonFile } from '../format/format.ts';
import { LessonError } from '../format/lesson-error.ts';
import { ScenarioRun, type ScriptHost } from '../killercoda/run.ts';
import { verifyTask } from '../killercoda/scenario.ts';
import { LessonRecord, type RecordHost } from '../progress/record.ts';
import { addedTasks, optionalTasks, storedIndexes } from '../progress/revisions.ts';
import { leaveFormerLesson, needsUpgrade, replayPassed } from '../progress/upgrade.ts';
import {
  type Answer,
  describeAction,
  type LessonView,
  type Progress,
  type Renderer,
  type StepView,
  type TaskView,
  viewLesson,
} from '../render/view.ts';
import { type AttemptHost, Attempts, isLearnerAction, isTooEarly } from './attempts.ts';
import { runChecks } from './evaluate.ts';
import { runExclusive } from './exclusive.ts';
import { handOverObjects, leaveLesson, NameTaken, resetLesson, setProxyWait, startLesson } from './lifecycle.ts';
import { type Commands, filesOf, type Player } from './play.ts';
import { solveStep } from './show-me.ts';

export interface RunHost extends RecordHost, AttemptHost {
  commands: Commands;
  /** Present only in the cluster that the reader agreed to run this scenario's scripts in. */
  scripts?: ScriptHost | undefined;
  /** Puts a file into the editor. */
  put(file: LessonFile): void;
  /** Real time, in ms since the epoch. */
  now(): number;
}

const maxAnswerLength = 1000;
const pollInterval = 600;
const maxPollInterval = 3000;
/** How long "Show me" rests between its polls for one task, in total. Slow starts come on top. */
const showTimeout = 240_000;
const restTime = 300;

const startedState = (since: number) => readLessonState({ started: true, format: 2, since });

export class LessonRun {
  readonly #lesson: Lesson;
  readonly #checks: Record<string, Check>;
  readonly #host: RunHost;
  readonly #render: Renderer;
  readonly #subscribers = new Set<(view: LessonView) => void>();
  readonly #disposers: (() => void)[] = [];
  #view: LessonView;
  readonly #record: LessonRecord;
  #scenario: ScenarioRun | undefined;
  #began = 0;
  #dirty = true;
  #checking = false;
  #closed = false;
  /** "Show me" is running. */
  #showing = false;
  #showingStep = 0;
  /** Cluster time until which changes were the lesson's own. */
  #workedUntil = 0;
  readonly #attempts: Attempts;

  constructor(loaded: { lesson: Lesson; checks: Record<string, Check> }, host: RunHost, render: Renderer) {
    this.#lesson = loaded.lesson;
    this.#checks = loaded.checks;
    this.#host = host;
    this.#render = render;
    this.#record = new LessonRecord(loaded.lesson.id, host);
    this.#view = { ...viewLesson(loaded.lesson, this.#progress, render), keeps: this.#record.state.keeps };
    this.#attempts = new Attempts(
      host,
      () => this.#openTasks(),
      (failed) => this.#addTries(failed),
    );
  }

  get #progress(): Progress {
    return this.#record.progress;
  }

  get #optional(): string[] {
    return optionalTasks(addedTasks(this.#lesson.steps), this.#progress);
  }

  #pass(tasks: readonly string[]): void {
    this.#record.pass(tasks, this.#host.now(), Math.max(1, ...Object.values(addedTasks(this.#lesson.steps))));
  }

  get view(): LessonView {
    return this.#view;
  }

  subscribe(callback: (view: LessonView) => void): () => void {
    this.#subscribers.add(callback);
    callback(this.#view);
    return () => this.#subscribers.delete(callback);
  }

  get closed(): boolean {
    return this.#closed;
  }

  /** Leaves the previous lesson. Closing this one aborts that, since the cluster may be gone. */
  async comeAfter(left: LessonRun): Promise<void> {
    this.#disposers.push(() => left.close());
    await left.leave();
  }

  /** Applies the start state (the first time) and begins to check. */
  async begin(): Promise<void> {
    if (this.#closed) return;
    this.#disposers.push(
      this.#host.cluster.trace.subscribe((events) => {
        this.#dirty = true;
        if (this.#showing || this.#view.state === 'loading') return;
        if (events.some((event) => event.time > this.#workedUntil && isLearnerAction(event))) this.#attempts.begin();
      }),
    );
    await this.#start(false);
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
    this.#set({ steps: this.#tasks(({ id }) => (id === task ? { state: 'passed' } : {})), ...this.#end() });
  }

  stopScript(task?: string): void {
    this.#scenario?.stop(task);
  }

  /** Starts despite a name conflict, replacing the learner's objects. */
  async replace(): Promise<void> {
    this.#set({ state: 'loading', error: '', hasConflict: false });
    await runExclusive(this.#host.cluster, () => this.#start(true));
  }

  #start(replace: boolean): Promise<void> {
    return this.#guard(async () => {
      const record = this.#record;
      const { passed } = this.#progress;
      const isComplete = passed.length > 0 && this.#isFinished();
      if (isComplete && !this.#lesson.cluster) return this.#set({ cleared: !record.isSetUp });
      const upgrades = needsUpgrade(this.#lesson.id, record.state);
      if (upgrades) await leaveFormerLesson(this.#lesson.id, this.#player());
      if (upgrades || !record.isSetUp) {
        const since = this.#second();
        await startLesson(this.#lesson, this.#player(), replace);
        record.setState(startedState(since));
      }
      // also on returning to a half-finished lesson, since leaving undid it
      await setProxyWait(this.#lesson, this.#player(), false);
      this.#began = newestEvent(this.#host.cluster.trace);
      if (!isComplete && record.missing.length > 0) {
        const loaded = { lesson: this.#lesson, checks: this.#checks };
        await replayPassed(loaded, passed, this.#player(), record.state.passed, this.#optional);
        record.setState({ passed: [...record.state.passed, ...record.missing] });
      }
      record.enter(this.#host.now());
    });
  }

  #isFinished(passed = this.#progress.passed): boolean {
    const settled = [...passed, ...this.#optional];
    return this.#lesson.steps.every(({ tasks }) => tasks.every(({ id }) => settled.includes(id)));
  }

  /** Cluster time in whole seconds, like a creationTimestamp. */
  #second(): number {
    return Math.floor(this.#host.cluster.clock.now() / 1000) * 1000;
  }

  /**
   * Called when another lesson starts. Removes faults, and deletes this lesson's objects unless it is half finished or
   * the learner keeps them.
   */
  async leave(): Promise<void> {
    const { started, passed, keeps, cleared, since } = this.#record.state;
    if (!started) return;
    const clear = !cleared && (passed.length === 0 || (this.#isFinished(passed) && !keeps));
    if (needsUpgrade(this.#lesson.id, this.#record.state)) await leaveFormerLesson(this.#lesson.id, this.#player());
    else await leaveLesson(this.#lesson, this.#player(), clear && { since, scripts: passed.length > 0 });
    // a policy of the learner may refuse this, which must not keep them in the lesson
    if (keeps && !clear) await handOverObjects(this.#lesson, this.#player()).catch(() => {});
    this.#record.setState(passed.length === 0 ? { started: false } : { cleared: cleared || clear });
    // a lesson that was only looked at does not count as begun
    this.#record.update((progress) => ({ started: progress.passed.length > 0 }));
  }

  /** Whether the lesson's objects stay in the cluster afterwards. */
  keepObjects(keeps: boolean): void {
    this.#record.setState({ keeps });
    this.#set({ keeps });
  }

  goTo(step: number): void {
    if (step < 0 || step >= this.#view.steps.length || step === this.#view.step) return;
    this.#record.update(() => ({ step: storedIndexes(this.#lesson.steps)[step] ?? step }));
    this.#set({ step, shown: [], showError: '' });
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
    if (value !== this.#progress.submitted[task])
      this.#record.update(({ submitted }) => ({ submitted: { ...submitted, [task]: value } }));
    const change = ({ id, field }: TaskView) =>
      id === task && field ? { hint: '', field: { ...field, value, checking: true } } : {};
    this.#set({ steps: this.#tasks(change) });
    this.#dirty = true;
    void this.#check();
  }

  /** Back to the start: the cluster's objects of this lesson and the learner's progress. */
  async reset(replace = false): Promise<void> {
    this.#set({ state: 'loading', error: '', hasConflict: false, shown: [], showError: '' });
    await runExclusive(this.#host.cluster, () => this.#guard(() => this.#restart(replace)));
    this.#dirty = true;
  }

  async #restart(replace: boolean): Promise<void> {
    const { state } = this.#record;
    const isFormer = needsUpgrade(this.#lesson.id, state);
    const since = this.#record.isSetUp && !isFormer ? state.since : this.#second();
    if (isFormer) await leaveFormerLesson(this.#lesson.id, this.#player());
    // if the lesson's objects are not in this sandbox, reset.txt would find only the learner's
    const scripts = !state.cleared && !this.#view.cleared;
    await resetLesson(this.#lesson, this.#player(), { since, scripts, replace });
    await setProxyWait(this.#lesson, this.#player(), false);
    this.#began = newestEvent(this.#host.cluster.trace);
    this.#record.setState(startedState(since));
    this.#record.reset(this.#host.now());
    this.#set(viewLesson(this.#lesson, this.#progress, this.#render));
  }

  /** "Show me": solves the current step, after any unsolved steps before it. */
  async show(): Promise<void> {
    if (this.#showing) return;
    const last = this.#view.step;
    this.#set({ shown: [], showError: '' });
    this.#showing = true;
    try {
      for (let step = 0; step <= last; step++) {
        this.#showingStep = step;
        const { since } = this.#record.state;
        const skip = [...this.#progress.passed, ...(step < last ? this.#optional : [])];
        await solveStep(this.#lesson, step, this.#player(), { skip, since });
      }
    } catch (error) {
      this.#set({ showError: error instanceof LessonError ? error.problem : messageOf(error) });
    } finally {
      this.#showing = false;
      this.#workedUntil = this.#host.cluster.clock.now();
    }
  }

  close(): void {
    this.#closed = true;
    this.#scenario?.close();
    this.#attempts.close();
    for (const end of this.#disposers) end();
  }

  #player(): Player {
    let waited = { task: '', time: 0 };
    return {
      cluster: this.#host.cluster,
      commands: this.#host.commands,
      files: filesOf(this.#lesson),
      onAction: (action) => this.#report(action),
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
        if (this.#showing && !this.#progress.helped.includes(task))
          this.#record.update(({ helped }) => ({ helped: [...helped, task] }));
        return true;
      },
      rest: async () => {
        if (this.#closed) throw new Error('the lesson was left');
        this.#dirty = true;
        waited.time += restTime;
        await new Promise<void>((resolve) => this.#host.later(restTime, resolve));
      },
    };
  }

  #hintOf(task: string): string {
    const found = this.#view.steps.flatMap(({ tasks }) => tasks).find(({ id }) => id === task);
    return found?.hint || `${task} does not pass`;
  }

  /** Lists an action of "Show me", and puts the manifest it uses into the editor. */
  #report(action: Action): void {
    if (!this.#showing) return;
    if (this.#closed) throw new Error('the lesson was left');
    const description = describeAction(action);
    if (description) this.#set({ shown: [...this.#view.shown, description] });
    const words = 'run' in action.operation ? action.operation.run : [];
    const file = this.#lesson.solution.find(({ name }) => words.includes(name));
    if (file && this.#lesson.files.some(({ name }) => name === file.name)) this.#host.put(file);
  }

  #tasks(change: (task: TaskView) => Partial<TaskView>): StepView[] {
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
    const tries = { ...this.#progress.tries };
    for (const { id } of failed) tries[id] = (tries[id] ?? 0) + 1;
    this.#record.update((progress) => ({ tries: { ...progress.tries, ...tries } }));
    this.#set({ steps: this.#tasks(({ id }) => ({ tries: tries[id] ?? 0 })) });
  }

  async #guard(work: () => Promise<void>): Promise<void> {
    try {
      await work();
      this.#workedUntil = this.#host.cluster.clock.now();
      this.#set({ state: 'running', error: '', hasConflict: false, ...this.#end() });
    } catch (error) {
      this.#set({ state: 'broken', error: messageOf(error), hasConflict: error instanceof NameTaken });
    }
  }

  /** Marks the view as done if all tasks have passed. */
  #end(): Partial<LessonView> {
    return this.#isFinished() ? { state: 'done', took: this.#progress.ended - this.#progress.began } : {};
  }

  #poll(quiet: number): void {
    if (this.#closed) return;
    this.#host.later(pollInterval, () => {
      if (!this.#dirty && quiet < maxPollInterval) {
        this.#poll(quiet + pollInterval);
        return;
      }
      this.#dirty = false;
      void this.#check().finally(() => this.#poll(0));
    });
  }

  async #check(): Promise<void> {
    if (this.#checking || this.#closed || this.#view.state === 'loading' || this.#view.hasConflict) return;
    this.#checking = true;
    try {
      // a later step's condition may hold by chance before that step is reached
      const current = this.#showing ? this.#showingStep : this.#view.step;
      const reached = this.#view.steps.slice(0, current + 1).flatMap(({ tasks }) => tasks.map(({ id }) => id));
      const open = Object.entries(this.#checks).filter(
        ([id]) => reached.includes(id) && !this.#progress.passed.includes(id),
      );
      if (open.length === 0) return;
      const { submitted } = this.#progress;
      const verdicts = await runChecks(Object.fromEntries(open), lookAt(this.#host.cluster, this.#began), submitted);
      // the verdicts are stale after a new answer or a reset
      if (this.#closed || submitted !== this.#progress.submitted) return;
      const passed = Object.keys(verdicts).filter((id) => verdicts[id] === true);
      if (passed.length > 0) this.#pass(passed);
      const isWrong = (verdict?: string | true) => typeof verdict === 'string' && !isUndecided(verdict);
      if (!this.#showing)
        this.#addTries(this.#openTasks().filter(({ id, field }) => field?.checking && isWrong(verdicts[id])));
      const steps = this.#tasks((task) => {
        const verdict = verdicts[task.id];
        if (verdict === undefined) return {};
        const checked = task.field && { field: { ...task.field, checking: false } };
        return verdict === true ? { ...checked, state: 'passed', hint: '' } : { ...checked, hint: verdict };
      });
      this.#set({ steps });
      if (this.#view.state === 'running') this.#set(this.#end());
    } finally {
      this.#checking = false;
    }
  }

  #set(change: Partial<LessonView>): void {
    this.#view = { ...this.#view, ...change };
    for (const subscriber of this.#subscribers) subscriber(this.#view);
  }
}
