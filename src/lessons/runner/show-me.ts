// "Show me": asks, lists the solution of the open tasks up to a step, and applies it on request.
//
// Invariants: the tasks are marked as shown before the view holds their solution. Only `save` and `apply` change
// anything, and of the learner's files only those that are listed: commands run on copies.

import { loadModule } from '../../base/env/load-module.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type Action, taskOf } from '../format/actions.ts';
import type { Lesson, LessonFile } from '../format/format.ts';
import { LessonError } from '../format/lesson-error.ts';
import type { LessonRecord } from '../progress/record.ts';
import { addedTasks, optionalTasks } from '../progress/revisions.ts';
import type { SolutionView } from '../render/view.ts';
import { isSkipped, type Player } from './play.ts';
import { groupsToPlay, solveStep } from './solve.ts';

interface ShowMeHost {
  cluster: Cluster;
  record: LessonRecord;
  currentStep(): number;
  player(): Player;
  put(file: LessonFile): void | Promise<void>;
  onChange(view: SolutionView | undefined): void;
}

const readOnlyError = 'This tab only follows the cluster. Use the tab that runs it.';

/** The player, which throws as soon as `signal` has aborted, and interrupts its commands. */
const stoppable = (player: Player, signal: AbortSignal): Player => ({
  ...player,
  commands: {
    kubectl: (args, files) => {
      signal.throwIfAborted();
      return player.commands.kubectl(args, files, signal);
    },
    shell: (line, files) => {
      signal.throwIfAborted();
      return player.commands.shell(line, files, signal);
    },
  },
  rest: async (milliseconds) => {
    await player.rest(milliseconds);
    signal.throwIfAborted();
  },
});

export class ShowMe {
  readonly #lesson: Lesson;
  readonly #host: ShowMeHost;
  #view: SolutionView | undefined;
  /** The step for which the solution was opened. */
  #lastStep = 0;
  #stopper: AbortController | undefined;
  /** The step whose solution is being applied. */
  applyingStep: number | undefined;

  constructor(lesson: Lesson, host: ShowMeHost) {
    this.#lesson = lesson;
    this.#host = host;
  }

  /** Asks before it reveals the solution of a task that the learner has not seen. */
  async open(): Promise<void> {
    if (this.#stopper) return;
    this.#lastStep = this.#host.currentStep();
    const plan = this.#plan();
    const steps = plan.map(({ index }) => ({ index, parts: [] }));
    this.#view = { stage: 'asking', steps, line: 0, replaced: [], error: '' };
    const { shown } = this.#host.record.state;
    if (plan.every(({ tasks }) => tasks.every((task) => shown.includes(task)))) await this.reveal();
    else this.#host.onChange(this.#view);
  }

  async reveal(): Promise<void> {
    const asked = this.#view;
    if (asked?.stage !== 'asking') return;
    const { cluster, record } = this.#host;
    // such a tab could not record that the solution was shown
    if (cluster.readOnly) return this.#update({ error: readOnlyError });
    try {
      const { listActions } = await loadModule(() => import('./listing.ts'));
      if (this.#view !== asked) return;
      const plan = this.#plan();
      const partOf = (group: Action[]) => ({
        tasks: [...new Set(group.flatMap((action) => taskOf(action) ?? []))],
        actions: listActions(
          this.#lesson,
          group.filter((action) => !isSkipped(action, cluster)),
        ),
      });
      const steps = plan.map(({ index, groups }) => ({ index, parts: groups.map(partOf) }));
      record.markShown(plan.flatMap(({ tasks }) => tasks));
      this.#update({ stage: 'reading', steps, error: '' });
    } catch (error) {
      this.#update({ error: messageOf(error) });
    }
  }

  /** Writes one of the listed files, for a learner who types the commands. */
  async save(file: LessonFile): Promise<void> {
    try {
      await this.#host.put(file);
    } catch (error) {
      this.#update({ error: messageOf(error) });
    }
  }

  /** Plays what is listed, except for tasks that have passed since. */
  async apply(): Promise<void> {
    const view = this.#view;
    if (!view || view.stage === 'asking' || this.#stopper) return;
    this.#stopper = new AbortController();
    const { signal } = this.#stopper;
    const stopped = new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));
    this.#update({ stage: 'applying', replaced: [], error: '' });
    let error = '';
    try {
      await Promise.race([stopped, this.#play(view.steps, signal)]);
    } catch (cause) {
      error = cause instanceof LessonError ? cause.problem : messageOf(cause);
    }
    this.#stopper = undefined;
    this.applyingStep = undefined;
    const isComplete = !error && !signal.aborted;
    this.#update(isComplete ? { stage: 'applied', line: 0 } : { stage: 'stopped', error });
  }

  /** Interrupts the running command. Nothing is undone. */
  stop(): void {
    this.#stopper?.abort();
  }

  /** A solution that is being applied stays open. */
  close(): void {
    if (this.#view && !this.#stopper) this.#set(undefined);
  }

  async #play(steps: SolutionView['steps'], signal: AbortSignal): Promise<void> {
    const listed = steps.flatMap(({ parts }) => parts.flatMap(({ actions }) => actions));
    const player: Player = {
      ...stoppable(this.#host.player(), signal),
      onAction: async ({ line }) => {
        signal.throwIfAborted();
        const action = listed.find((each) => each.line === line);
        if (!action) return;
        this.#update({ line });
        for (const file of action.files) await this.#host.put(file);
        signal.throwIfAborted();
      },
      onReplace: (objects) => this.#update({ replaced: [...new Set([...(this.#view?.replaced ?? []), ...objects])] }),
    };
    for (const { index } of steps) {
      signal.throwIfAborted();
      this.applyingStep = index;
      await solveStep(this.#lesson, index, player, {
        skip: this.#skipped(index),
        since: this.#host.record.state.since,
      });
    }
  }

  /** The tasks that need no solution. An optional task is solved only from its own step. */
  #skipped(step: number): string[] {
    const { progress } = this.#host.record;
    const optional = step < this.#lastStep ? optionalTasks(addedTasks(this.#lesson.steps), progress) : [];
    return [...progress.passed, ...optional];
  }

  /** The steps that have something to solve, with their open tasks. */
  #plan(): { index: number; tasks: string[]; groups: Action[][] }[] {
    return this.#lesson.steps.slice(0, this.#lastStep + 1).flatMap((step, index) => {
      const skip = this.#skipped(index);
      const groups = groupsToPlay(this.#lesson, index, skip);
      const tasks = step.tasks.map(({ id }) => id).filter((id) => !skip.includes(id));
      return groups.length > 0 ? { index, tasks, groups } : [];
    });
  }

  #update(change: Partial<SolutionView>): void {
    if (this.#view) this.#set({ ...this.#view, ...change });
  }

  #set(view: SolutionView | undefined): void {
    this.#view = view;
    this.#host.onChange(view);
  }
}
