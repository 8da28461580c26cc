// Stores the learner's progress in a lesson, and the lesson's state in the current sandbox.
//
// Invariant: each change is applied to what is stored at that moment, so a tab never undoes another tab's progress.

import { combineProgress } from '../../cluster/storage/learner/combine-progress.ts';
import {
  type Answer,
  type Attempt,
  isLegacyProgress,
  type LessonState,
  lessonStateKey,
  type Progress,
  readLessonState,
  readProgress,
} from '../../cluster/storage/learner/progress-record.ts';
import { firstId } from '../../cluster/storage/names.ts';
import { progressKey } from '../render/view.ts';
import { storageId } from './former-ids.ts';

export interface RecordHost {
  /** The ID of the current sandbox. Defaults to the first. */
  sandbox?: string;
  /** Where the lesson was imported from. */
  source?: string | undefined;
  /** The sandbox is a fork or other copy. It becomes the lesson's only when a task passes there. */
  isCopy?: boolean;
  recall(key: string): unknown;
  keep(key: string, value: unknown): void;
}

export class LessonRecord {
  /** The progress when the lesson was opened, plus this tab's changes. */
  progress: Progress;
  state: LessonState;
  readonly #id: string;
  readonly #host: RecordHost;
  readonly #sandbox: string;
  readonly #key: string;
  readonly #stateKey: string;

  constructor(id: string, host: RecordHost) {
    this.#id = id;
    this.#host = host;
    this.#sandbox = host.sandbox ?? firstId;
    this.#key = progressKey(id, host.source);
    this.#stateKey = lessonStateKey(storageId(id), host.source);
    const stored = host.recall(this.#key);
    this.progress = readProgress(stored);
    // an old record remains if storage was too full to upgrade it
    const holdsState = isLegacyProgress(stored) && this.#sandbox === firstId;
    this.state = readLessonState(holdsState ? stored : host.recall(this.#stateKey));
  }

  /** The lesson's objects are in this sandbox, under their current names. */
  get isSetUp(): boolean {
    const { started, cleared, format } = this.state;
    const hasFormerNames = format === 1 && storageId(this.#id) !== this.#id;
    return started && !cleared && !hasFormerNames;
  }

  /** The attempt in this sandbox, if the lesson has since gone on in another one. */
  get earlierAttempt(): Attempt | undefined {
    const isCurrent = readProgress(this.#host.recall(this.#key)).sandbox === this.#sandbox;
    return isCurrent ? undefined : readLessonState(this.#host.recall(this.#stateKey)).attempt;
  }

  /** The passed tasks whose results this sandbox lacks. */
  get missing(): string[] {
    return this.progress.passed.filter((task) => !this.isSetUp || !this.state.passed.includes(task));
  }

  /** `change` returns the fields to replace. */
  update(change: (progress: Progress) => Partial<Progress>): void {
    const apply = (progress: Progress) => ({ ...progress, ...change(progress) });
    const stored = readProgress(this.#host.recall(this.#key));
    // A later start time means that another tab reset the lesson. Otherwise this also repeats any failed write.
    const latest = stored.began > this.progress.began ? stored : combineProgress(stored, this.progress);
    this.progress = apply(this.progress);
    // If another tab has replaced this attempt, what passes here belongs to it and not to the new one.
    const attempt = this.earlierAttempt;
    if (attempt) {
      this.#host.keep(this.#stateKey, { ...this.state, attempt: { ...attempt, progress: this.progress } });
      return;
    }
    this.#host.keep(this.#stateKey, { ...this.state, attempt: undefined });
    this.#host.keep(this.#key, apply(latest));
  }

  setState(change: Partial<LessonState>): void {
    this.state = { ...this.state, ...change };
    // An update without changes stores the new state.
    this.update(() => ({}));
  }

  /** Records that the learner takes the lesson in this sandbox. Its start time moves until a task has passed. */
  enter(now: number): void {
    this.update(({ started, passed, began, sandbox }) => ({
      started: true,
      began: started && passed.length > 0 ? began : Math.max(began, now),
      sandbox: this.#host.isCopy ? sandbox : this.#sandbox,
    }));
  }

  /** Records that the learner has seen the solution of these tasks. */
  markShown(tasks: readonly string[]): void {
    const open = tasks.filter((task) => !this.progress.passed.includes(task));
    this.setState({ shown: [...new Set([...this.state.shown, ...open])] });
  }

  pass(tasks: readonly string[], now: number, revision = 1): void {
    const added = (passed: string[]) => [...new Set([...passed, ...tasks])];
    this.state = { ...this.state, passed: added(this.state.passed) };
    const shown = tasks.filter((task) => this.state.shown.includes(task));
    this.update(({ passed, helped }) => ({
      ...(passed.length === 0 && { revision }),
      started: true,
      passed: added(passed),
      helped: [...new Set([...helped, ...shown])],
      ended: now,
      sandbox: this.#sandbox,
    }));
  }

  answer(question: string, answer: Answer): void {
    this.update(({ answers, firstAnswers }) => {
      const first = firstAnswers[question] ?? answers[question];
      return {
        answers: { ...answers, [question]: answer },
        firstAnswers: first === undefined ? firstAnswers : { ...firstAnswers, [question]: first },
      };
    });
  }
}
