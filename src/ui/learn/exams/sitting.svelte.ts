// Runs a sitting: one attempt at this sandbox's exam paper, from its set-up to its result.
// The "draw" is the random selection of tasks for the paper, with the values chosen for each task's variations.
//
// Invariants: the deadline is a stored wall-clock time, and only the tab that runs the cluster sets up and marks.

import { dilatedClock } from '../../../base/env/dilation/clock.ts';
import { attempt, messageOf } from '../../../base/lib/errors.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { othersSittingKey } from '../../../cluster/learner/sitting.ts';
import {
  currentSandbox,
  examResults,
  findSandbox,
  keepSandbox,
  onOtherTab,
  readStored,
  removeStored,
  switchSandbox,
  unsaved,
  updateSandbox,
  writeStored,
} from '../../../cluster/storage/index.ts';
import { hasOnlyHollowNodes } from '../../../lessons/check.ts';
import { drawOf, readDraw } from '../../../lessons/exams/draw.ts';
import { markPaper } from '../../../lessons/exams/marking.ts';
import { createPaper, extraWorkerFor, type PaperTask } from '../../../lessons/exams/paper.ts';
import { isPractice, type PaperId } from '../../../lessons/exams/paper-id.ts';
import { markWithRepairs } from '../../../lessons/exams/repair.ts';
import { countUnchecked, type ExamResult, withRemarked } from '../../../lessons/exams/result.ts';
import { setUpPaper } from '../../../lessons/exams/set-up.ts';
import {
  deadlineOf,
  initialSitting,
  readSitting,
  type SittingState,
  timeLimitOf,
} from '../../../lessons/exams/sitting-state.ts';
import { solutionOf } from '../../../lessons/exams/solution.ts';
import { drawPaper, tasksOfSitting } from '../../../lessons/exams/task-sets.ts';
import { TimeWarnings } from '../../../lessons/exams/time-warnings.ts';
import { waitForNodes } from '../../../lessons/runner/lifecycle.ts';
import { announce } from '../../common/announce.ts';
import { counted } from '../../common/counted.ts';
import { leaveFor } from '../../sandboxes/sandboxes.svelte.ts';
import { examMode, ownPaper, sittingKey } from '../../state/exam-mode.svelte.ts';
import type { Features } from '../../state/features.ts';
import { pageNow, repeat } from '../../state/page-time.ts';
import type { LessonSession } from '../session/session.svelte.ts';
import { createExamHost } from './exam-host.ts';
import {
  createExamSandbox,
  disposeOf,
  disposeOfOtherPracticeSandboxes,
  isOthersWork,
  loadAllTasks,
  loadBank,
} from './papers.ts';
import { Repairs } from './repairs.svelte.ts';
import { resultsOfSitting } from './results.ts';

const drawKey = 'exam-draw';

const readState = () => readSitting(readStored(sittingKey, {}));

/** How long the marks must be stable, in ms. After a reload, the nodes boot and their pods restart. */
const settleTime = { practice: 3000, paper: 8000, afterReload: 25_000 };
const bootMs = 120_000;
const tickIntervalMs = 500;
/** After a longer gap between ticks, the computer was asleep rather than busy. */
const maxTickGapMs = 30_000;

/** A restart time so far in the past that marking does not wait for the nodes to boot. */
const longAgo = 0;

type Dependencies = Pick<Features, 'commands' | 'connection' | 'faults' | 'files' | 'layout' | 'nodeRestart'>;

export class Sitting {
  readonly paper: PaperId;
  readonly repairs: Repairs;
  state = $state.raw(readState());
  tasks = $state.raw<readonly PaperTask[]>([]);
  result = $state.raw<ExamResult | undefined>();
  /** How many tasks are set up. Undefined while the nodes and add-ons start. */
  prepared = $state<number | undefined>();
  problem = $state('');
  isMarking = $state(false);
  /** Whether the sandbox may hold someone else's work rather than this learner's. */
  isOthersWork = $state(isOthersWork(currentSandbox));
  /** Whether `result` is only in this tab, because the sitting may be someone else's. */
  isWithheld = $state(false);
  now = $state(pageNow());
  readonly #page: Dependencies;
  readonly #session: LessonSession;
  readonly #warnings = new TimeWarnings();
  #isPreparing = false;
  #needsToStoreDraw = false;
  /** The result that was marked in this sandbox, which marking again updates. */
  #resultId: string | undefined;
  /** When this tab began to run a cluster that was set up earlier, or repaired it, in dilated time. */
  #restartedAt: number | undefined;
  /** The time of the latest tick with a cluster. Before that, the page was loading, which is part of the wait. */
  #tickedAt = Math.round(performance.timeOrigin);

  /** A sitting lives as long as the page, so that the exam ends on time whatever the pane shows. */
  constructor(paper: PaperId, session: LessonSession, page: Dependencies) {
    this.paper = paper;
    this.#page = page;
    this.#session = session;
    this.repairs = new Repairs(page, {
      read: () => this.state.repairs,
      write: (repairs) => this.#update({ format: initialSitting.format, repairs }),
    });
    this.#reload();
    onOtherTab(sittingKey, () => this.#reload());
    repeat(tickIntervalMs, () => this.#tick());
  }

  /** False for a practice task and for an untimed paper. */
  get isTimed(): boolean {
    return Number.isFinite(this.#deadline);
  }

  /** The time left until the deadline, in ms. Infinite unless the sitting is timed. */
  get remaining(): number {
    return Math.max(0, this.#deadline - this.now);
  }

  /** Whether the timer is stopped, because the nodes are restarting after a reload. */
  get isWaiting(): boolean {
    const { began, ended } = this.state;
    return this.#page.nodeRestart.inProgress && began > 0 && !ended && this.isTimed;
  }

  get #deadline(): number {
    return isPractice(this.paper) ? Number.POSITIVE_INFINITY : deadlineOf(this.state);
  }

  #reload(): void {
    this.state = readState();
    examMode.on = !this.state.isMarked;
    const results = this.state.isMarked ? resultsOfSitting(ownPaper, this.state) : [];
    const own = results.find(({ id }) => id.startsWith(currentSandbox.id));
    this.#resultId = own?.id;
    this.result = (own ?? results[0])?.result;
    if (this.state.began) this.#loadTasks().catch((error) => (this.problem = messageOf(error)));
  }

  #update(change: Partial<SittingState>): void {
    this.state = { ...this.state, ...change };
    this.#saveState();
  }

  #saveState(): void {
    if (!this.#page.connection.readOnly) writeStored(sittingKey, this.state);
  }

  async #loadTasks(): Promise<void> {
    if (this.tasks.length > 0) return;
    const { exam, seed } = this.paper;
    const all = await loadAllTasks();
    const draw = readStored<unknown>(drawKey, undefined);
    this.tasks = draw
      ? readDraw(draw, all, exam, seed)
      : createPaper(tasksOfSitting(all, this.#session.imports.all, this.state), exam, seed);
    this.#needsToStoreDraw = !draw;
  }

  /** Stores a missing draw. Formats 1 and 2 had none, and derived the variations from the current tasks. */
  #upgrade(): void {
    this.#needsToStoreDraw = false;
    writeStored(drawKey, drawOf(this.tasks));
    this.#update({ format: initialSitting.format });
  }

  #tick(): void {
    const { cluster } = this.#page.connection;
    const { began, ended, isMarked } = this.state;
    if (!isMarked) this.now = pageNow();
    if (cluster) this.#excludeWait();
    if (cluster && began && !ended) this.#warnOfDeadline();
    if (!cluster || cluster.readOnly || this.problem || this.#isPreparing) return;
    if (!began) void this.#prepare(cluster);
    else {
      if (this.#needsToStoreDraw) this.#upgrade();
      this.#restartedAt ??= dilatedClock.now();
      if (!isMarked && (ended || this.remaining === 0)) void this.mark();
    }
  }

  #warnOfDeadline(): void {
    const minutes = this.#warnings.take(this.remaining, timeLimitOf(this.state));
    if (minutes) announce(`${counted(minutes, 'minute')} left in the exam.`);
  }

  #excludeWait(): void {
    const since = Math.max(this.#tickedAt, this.now - maxTickGapMs);
    this.#tickedAt = this.now;
    if (this.isWaiting && since < this.#deadline)
      this.#update({ waited: this.state.waited + Math.round(this.now - since) });
  }

  async #prepare(cluster: Cluster): Promise<void> {
    this.#isPreparing = true;
    try {
      if (this.state.tasks.length > 0) {
        if (findSandbox(currentSandbox.id)?.disposable) return await this.startOver();
        throw new Error('It was interrupted.');
      }
      if (isPractice(this.paper)) void disposeOfOtherPracticeSandboxes();
      const host = createExamHost(this.#page, cluster);
      const [bank] = await Promise.all([loadBank(), waitForNodes(host)]);
      const imports = this.#session.imports.all;
      const { tasks: drawn, hollowTasks, origins } = drawPaper(bank, imports, this.paper);
      const templates = hasOnlyHollowNodes(cluster) ? hollowTasks : drawn;
      if (templates.length === 0) throw new Error('It needs Linux nodes, and this cluster has only hollow nodes.');
      this.tasks = createPaper(templates, this.paper.exam, this.paper.seed);
      // An earlier release may have created the sandbox.
      const worker = extraWorkerFor(templates);
      if (worker && !cluster.processes().some(({ name }) => name === worker))
        throw new Error(`This cluster has no node ${worker}.`);
      writeStored(drawKey, drawOf(this.tasks));
      this.#update({ tasks: templates.map(({ id }) => id), origins, omitted: drawn.length - templates.length });
      // After a reload, the set-up must be known to have begun.
      if (!(await unsaved.flush())) throw new Error('Browser storage is full.');
      await setUpPaper(this.tasks, host, (done) => {
        this.prepared = done;
      });
      await (await import('../../../cluster/storage/operations.ts')).flushRunning();
      this.#page.faults.read();
      this.#restartedAt = longAgo;
      this.now = pageNow();
      if (!isPractice(this.paper)) keepSandbox(currentSandbox.id);
      this.#update({ began: this.now });
      this.#page.layout.arrange(['terminal']);
      announce(this.isTimed ? 'The set-up is done, and the timer has started.' : 'The set-up is done.');
    } catch (error) {
      this.problem = `The set-up failed. ${messageOf(error)}`;
    } finally {
      this.#isPreparing = false;
    }
  }

  /** Moves to a new sandbox, because repeating a half-finished set-up would run some of its commands twice. */
  async startOver(): Promise<never> {
    await this.#page.files.flush();
    const bank = await loadBank();
    const tasks = attempt(() => drawPaper(bank, this.#session.imports.all, this.paper))?.tasks;
    const sandbox = await createExamSandbox(this.paper, tasks, this.state.extraTime);
    await disposeOf(currentSandbox.id);
    if (!findSandbox(currentSandbox.id)) updateSandbox(sandbox, { title: currentSandbox.title });
    await switchSandbox(sandbox, `#${ownPaper}`);
    return new Promise(() => {});
  }

  leave(): void {
    leaveFor(this.#page, undefined).catch(() => {}); // the user chose to stay
  }

  select(current: number): void {
    this.#update({ current });
  }

  toggleFlag(index: number): void {
    const { flagged } = this.state;
    this.#update({ flagged: flagged.includes(index) ? flagged.filter((each) => each !== index) : [...flagged, index] });
  }

  /** Ends the exam and marks it. A practice task can be marked again, and so can a paper's unchecked criteria. */
  async mark(): Promise<void> {
    const { cluster } = this.#page.connection;
    if (!cluster || cluster.readOnly || this.isMarking) return;
    const practice = isPractice(this.paper);
    this.isMarking = true;
    this.problem = '';
    if (!practice) this.#update({ ended: this.state.ended || Math.min(pageNow(), this.#deadline) });
    this.#session.openExam(ownPaper);
    try {
      await Promise.all([this.#loadTasks(), this.#page.files.flush(), this.repairs.finished]);
      const settleMs = this.#settleMs(cluster);
      const earlier = practice ? undefined : this.result?.tasks;
      const host = createExamHost(this.#page, cluster);
      const marking = practice
        ? markPaper(this.tasks, host, settleMs)
        : markWithRepairs(this.tasks, host, settleMs, this.repairs);
      const marks = (await marking).map((later, index) => withRemarked(earlier?.[index]?.marks ?? later, later));
      const { extraTime } = this.state;
      const result: ExamResult = {
        format: 1,
        paper: ownPaper,
        began: this.state.began,
        ended: this.state.ended || pageNow(),
        ...(extraTime && { extraTime }),
        notes: this.#notes(cluster),
        tasks: this.tasks.map((task, index) => {
          const { template, domain, weight, text } = task;
          const { title, revisit } = template;
          const language = template.language?.lang;
          return {
            title,
            domain,
            weight,
            revisit,
            text,
            solution: solutionOf(task),
            marks: marks[index] ?? [],
            language,
          };
        }),
      };
      const unchecked = countUnchecked(result.tasks);
      if (unchecked > 0)
        result.notes.push(
          `The cluster was too slow for ${counted(unchecked, 'check')}, so the score may be too low. Mark again in the exam's sandbox.`,
        );
      this.result = result;
      this.state = { ...this.state, isMarked: true };
      this.#store(result);
      examMode.on = false;
    } catch (error) {
      this.problem = messageOf(error);
    } finally {
      this.isMarking = false;
    }
  }

  #settleMs(cluster: Cluster): number {
    const now = dilatedClock.now();
    const sinceRestart = now - (this.#restartedAt ?? now);
    const isBooting = sinceRestart < bootMs && !hasOnlyHollowNodes(cluster);
    if (isBooting) return settleTime.afterReload;
    return isPractice(this.paper) ? settleTime.practice : settleTime.paper;
  }

  /** Unless the result is stored, the sitting is marked again after a reload. */
  #store(result: ExamResult): void {
    this.isWithheld = this.isOthersWork;
    if (this.isWithheld) return;
    this.#resultId ??= examResults.unusedId(currentSandbox.id);
    examResults.set(this.#resultId, result);
    this.#saveState();
  }

  /** Stores a withheld result, once the learner has confirmed that it is their own. */
  claim(): void {
    removeStored(othersSittingKey);
    this.isOthersWork = false;
    if (this.result) this.#store(this.result);
  }

  /** Starts the control plane's stopped processes, or restores its static pods, and marks again. */
  async repairAndMark(): Promise<void> {
    const { cluster } = this.#page.connection;
    if (!cluster) return;
    const { faults } = cluster;
    for (const { a, b } of [...faults.cuts]) faults.heal(a, b);
    if (cluster.config.kubeadm) {
      // Marking may restore it too, and two restores must not overlap.
      this.repairs.finished = this.#page.faults.restoreControlPlane();
    } else
      for (const { name, role, state } of cluster.processes())
        if (role !== 'node' && state !== 'running') faults.start(name);
    this.#page.faults.read();
    this.#restartedAt = dilatedClock.now();
    await this.mark();
  }

  #notes(cluster: Cluster): string[] {
    const { omitted, waited } = this.state;
    const minutes = Math.floor(waited / 60_000);
    const stopped = cluster
      .processes()
      .flatMap(({ name, state }) => (state === 'running' || state === 'absent' ? [] : [name]));
    return [
      omitted > 0 && `The nodes were hollow, so the paper left out ${counted(omitted, 'task')} for Linux nodes.`,
      minutes > 0 && `The timer was stopped for ${counted(minutes, 'minute')} of that time, while the nodes restarted.`,
      ...this.repairs.notes(this.tasks),
      stopped.length > 0 && `Not running during marking, which may have cost points: ${stopped.join(', ')}.`,
    ].filter((note) => note !== false);
  }
}

let sitting: Sitting | undefined;

export function sittingOf(paper: PaperId, session: LessonSession, page: Dependencies): Sitting {
  sitting ??= new Sitting(paper, session, page);
  return sitting;
}
