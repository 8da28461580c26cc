// Decides when an action of the learner counts as a failed attempt at the open tasks.

import { instantOf } from '../../base/lib/async/date-steps.ts';
import { isYours, type TraceEvent } from '../../base/trace/event.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { hasOnlyHollowNodes, isKill, isUndecided, lookAt, slowStartIn } from '../check.ts';
import type { TaskView } from '../render/view.ts';

export interface AttemptHost {
  cluster: Cluster;
  /** Calls back once, in dilated time. Returns a function that cancels it. */
  later(milliseconds: number, callback: () => void): () => void;
}

/** How long after the learner's last action a task must pass, or it counts as a failed attempt. */
const attemptDelay = 6000;

/** Whether the learner did this: wrote an object or killed a process. */
export const isLearnerAction = (event: TraceEvent): boolean => isKill(event) || isYours(event);

/** Whether the open tasks may be failing only because of emulation or a busy computer. */
export async function isTooEarly(cluster: Cluster, open: readonly TaskView[]): Promise<boolean> {
  if (open.some(({ hint }) => isUndecided(hint))) return true;
  if (open.length === 0 || cluster.clock.paused || hasOnlyHollowNodes(cluster)) return false;
  return lookAt(cluster)
    .list<Pod>('/api/v1/pods')
    .then(
      (pods) => !!slowStartIn(pods, instantOf(cluster.clock)),
      () => false,
    );
}

/** `missed` are those of the `failed` tasks that the attempt was probably meant for. */
type OnFailed = (failed: TaskView[], missed: TaskView[]) => void;

export class Attempts {
  readonly #host: AttemptHost;
  readonly #openTasks: () => TaskView[];
  readonly #onFailed: OnFailed;
  /** The messages of the open tasks before the learner's latest actions. */
  #before: Map<string, string> | undefined;
  #cancelTimer: (() => void) | undefined;
  #closed = false;

  constructor(host: AttemptHost, openTasks: () => TaskView[], onFailed: OnFailed) {
    this.#host = host;
    this.#openTasks = openTasks;
    this.#onFailed = onFailed;
  }

  /** Reports the tasks without an answer field that do not pass soon. A slow start restarts that time. */
  begin(wasTooEarly = false): void {
    this.#cancelTimer?.();
    this.#before ??= new Map(this.#openTasks().map(({ id, hint }) => [id, hint]));
    const cancel = this.#host.later(attemptDelay, async () => {
      const isEarly = await isTooEarly(this.#host.cluster, this.#openTasks());
      if (this.#closed || this.#cancelTimer !== cancel) return;
      if (isEarly || wasTooEarly) return this.begin(isEarly);
      this.#onFailed(
        this.#openTasks().filter(({ field }) => !field),
        this.#missedTasks(),
      );
      this.#before = undefined;
    });
    this.#cancelTimer = cancel;
  }

  /** The tasks whose message has changed, or else the first open one. None if a task has passed or the step was left. */
  #missedTasks(): TaskView[] {
    const open = this.#openTasks();
    const areSameTasks = open.length === this.#before?.size && open.every(({ id }) => this.#before?.has(id));
    if (!areSameTasks) return [];
    const changed = open.filter(({ id, hint, field }) => !field && hint !== this.#before?.get(id));
    // while an answer is due, commands serve to find it
    return changed.length > 0 ? changed : open.slice(0, 1).filter(({ field }) => !field);
  }

  close(): void {
    this.#closed = true;
    this.#cancelTimer?.();
  }
}
