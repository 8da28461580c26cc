// The attempt at a lesson that a sandbox holds: the learner's progress in it, and the lesson's state in that sandbox.
//
// Invariant: progress is only ever merged into what is stored, so a tab never undoes another tab's.

import { type LessonState, lessonStateKey, readLessonState } from '../../cluster/learner/lesson-state.ts';
import {
  after,
  attemptOf,
  type Bookmark,
  type LessonProgress,
  lessonKey,
  mergeProgress,
  notStarted,
  type Progress,
  recordOfWork,
} from '../../cluster/learner/progress.ts';
import type { Answer } from '../../cluster/learner/work.ts';
import { storageId } from './former-ids.ts';

/** Names a lesson in storage. `source` is set for an imported one. */
export const progressKey = (id: string, source?: string): string => lessonKey(storageId(id), source);

export interface RecordHost {
  /** The sandbox's ID. */
  sandbox: string;
  /** Where the lesson was imported from. */
  source?: string | undefined;
  /** The sandbox is a fork or other copy. It becomes the lesson's only when a task passes there. */
  isCopy?: boolean;
  /** Read and write the sandbox's settings. */
  recall(name: string): unknown;
  keep(name: string, value: unknown): void;
  /** The learner's progress, by `progressKey`. `add` merges. */
  progress: { get(lesson: string): LessonProgress; add(lesson: string, progress: LessonProgress): void };
  /** Real time, in ms since the epoch. */
  now(): number;
}

const union = (a: readonly string[], b: readonly string[]) => [...new Set([...a, ...b])];

export class LessonRecord {
  /** The attempt when the lesson was opened, plus this tab's changes. */
  progress: Progress;
  state: LessonState;
  readonly #host: RecordHost;
  readonly #key: string;
  /** The attempt's ID. */
  #attempt: string;

  constructor(id: string, host: RecordHost) {
    this.#host = host;
    this.#key = progressKey(id, host.source);
    this.state = readLessonState(host.recall(lessonStateKey(this.#key)));
    const { attempts, current } = this.#stored;
    // A new sandbox, or one from another learner's file, continues the current attempt.
    const { attempt = current.value } = this.state;
    this.#attempt = Object.hasOwn(attempts, attempt) ? attempt : current.value;
    this.progress = attemptOf(this.#stored, this.#attempt);
  }

  get #stored(): LessonProgress {
    return this.#host.progress.get(this.#key);
  }

  /** Whether the lesson has since gone on with another attempt. */
  get isReplaced(): boolean {
    return this.#stored.current.value !== this.#attempt;
  }

  /** The sandbox in which the current attempt was last taken, or ''. */
  get lastSandbox(): string {
    return attemptOf(this.#stored).bookmark.value.sandbox;
  }

  /** The passed tasks whose results this sandbox lacks. */
  get missing(): string[] {
    return this.progress.passed.filter((task) => !this.state.started || !this.state.passed.includes(task));
  }

  #add(change: Partial<Progress>): void {
    this.progress = mergeProgress(this.progress, { ...this.progress, ...change });
    this.#host.progress.add(this.#key, { ...notStarted, attempts: { [this.#attempt]: this.progress } });
    this.setState({});
  }

  /** Moves the stored bookmark, which another tab may have set. */
  #moveBookmark(change: Partial<Bookmark>): void {
    const { bookmark, passed } = mergeProgress(this.progress, attemptOf(this.#stored, this.#attempt));
    const passes = Math.max(bookmark.value.passes, passed.length);
    this.#add({ bookmark: after(bookmark, { ...bookmark.value, passes, ...change }, this.#host.now()) });
  }

  setState(change: Partial<LessonState>): void {
    this.state = { ...this.state, attempt: this.#attempt, ...change };
    this.#host.keep(lessonStateKey(this.#key), this.state);
  }

  /** Records that the learner takes the lesson in this sandbox. Its start time moves until a task has passed. */
  enter(): void {
    this.#add({ started: true, ...(this.progress.passed.length === 0 && { began: Math.floor(this.#host.now()) }) });
    if (!this.#host.isCopy) this.#moveBookmark({ sandbox: this.#host.sandbox });
  }

  /** Makes this the attempt that opens, and this sandbox the place where it does. */
  makeCurrent(): void {
    this.#moveBookmark({ sandbox: this.#host.sandbox });
    const current = after(this.#stored.current, this.#attempt, this.#host.now());
    this.#host.progress.add(this.#key, { attempts: {}, current });
  }

  /** Begins another attempt in this sandbox, from `progress`. The earlier ones stay in the learner's record. */
  beginAttempt(progress: Progress): void {
    this.#attempt = String(after(this.#stored.current, '', this.#host.now()).time);
    this.progress = progress;
    this.makeCurrent();
  }

  /** `step`: its index in stored progress. */
  goTo(step: number): void {
    this.#moveBookmark({ step });
  }

  /** Records that the learner has seen the solution of these tasks. */
  markShown(tasks: readonly string[]): void {
    const open = tasks.filter((task) => !this.progress.passed.includes(task));
    // The sandbox records it too, for a file that is opened in another browser.
    this.state = { ...this.state, shown: union(this.state.shown, open) };
    this.#add({ shown: open });
  }

  #wasShown(task: string, work: Progress): boolean {
    const inThisAttempt = [this.state, attemptOf(this.#stored, this.#attempt)].some(({ shown }) =>
      shown.includes(task),
    );
    // Reading a solution and then pressing Reset does not make its first pass unaided.
    const isFirstPass = work.shown.includes(task) && !work.passed.includes(task);
    // The copies that earlier releases made did not record what was shown.
    const isInOldCopy = this.state.passed.includes(task) && work.helped.includes(task);
    return inThisAttempt || isFirstPass || isInOldCopy;
  }

  pass(tasks: readonly string[], revision = 1): void {
    const work = recordOfWork(this.#stored);
    const { passed, helped } = this.progress;
    const shown = tasks.filter((task) => this.#wasShown(task, work));
    const now = Math.floor(this.#host.now());
    this.state = { ...this.state, passed: union(this.state.passed, tasks) };
    this.#add({
      started: true,
      passed: union(passed, tasks),
      helped: union(helped, shown),
      lastPass: now,
      ...(passed.length === 0 && { revision }),
      // Practising again does not lengthen the time that the lesson took.
      ...(tasks.some((task) => !work.passed.includes(task)) && { ended: now }),
    });
    this.#moveBookmark({ sandbox: this.#host.sandbox });
  }

  answer(question: string, answer: Answer): void {
    // It follows the answers of all attempts, so that a clock that was set back cannot make it the first.
    const latest = recordOfWork(this.#stored).answers[question]?.at(-1);
    this.#add({
      answers: { [question]: [after(latest, Array.isArray(answer) ? [...answer] : answer, this.#host.now())] },
    });
  }

  /** The text of a task's answer field. */
  submit(task: string, text: string): void {
    this.#add({ submitted: { [task]: after(this.progress.submitted[task], text, this.#host.now()) } });
  }

  countTries(tasks: readonly string[]): void {
    this.#add({ tries: Object.fromEntries(tasks.map((task) => [task, (this.progress.tries[task] ?? 0) + 1])) });
  }
}
