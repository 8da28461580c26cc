// Decides when an action of the learner counts as a failed attempt at the open tasks.

import type { Pod } from '../../api/generated/types.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { instantOf } from '../../lib/async/date-steps.ts';
import { isYours, type TraceEvent } from '../../trace/event.ts';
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

export class Attempts {
  readonly #host: AttemptHost;
  readonly #openTasks: () => TaskView[];
  readonly #onFailed: (tasks: TaskView[]) => void;
  #cancelTimer: (() => void) | undefined;
  #closed = false;

  constructor(host: AttemptHost, openTasks: () => TaskView[], onFailed: (tasks: TaskView[]) => void) {
    this.#host = host;
    this.#openTasks = openTasks;
    this.#onFailed = onFailed;
  }

  /** Reports the tasks without an answer field that do not pass soon. A slow start restarts that time. */
  begin(wasTooEarly = false): void {
    this.#cancelTimer?.();
    const cancel = this.#host.later(attemptDelay, async () => {
      const isEarly = await isTooEarly(this.#host.cluster, this.#openTasks());
      if (this.#closed || this.#cancelTimer !== cancel) return;
      if (isEarly || wasTooEarly) return this.begin(isEarly);
      this.#onFailed(this.#openTasks().filter(({ field }) => !field));
    });
    this.#cancelTimer = cancel;
  }

  close(): void {
    this.#closed = true;
    this.#cancelTimer?.();
  }
}
