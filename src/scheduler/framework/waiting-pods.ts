// Assumed pods waiting for approval from Permit plugins. Upstream: framework/runtime/waiting_pods_map.go.
//
// Invariant: a pod proceeds once all its pending plugins allow it. The first rejection or timeout requeues it.

import type { Pod } from '../../api/generated/types.ts';
import { formatDuration } from '../../api/time.ts';
import type { Cancel, Clock } from '../../env/clock.ts';
import { type Status, unschedulable } from './types.ts';

export interface WaitingPod {
  readonly pod: Pod;
  /** The plugins that have not allowed the pod yet. */
  pending(): string[];
  allow(plugin: string): void;
  reject(plugin: string, message: string): void;
}

/** The upper bound on a plugin's timeout. */
const longest = 15 * 60_000;

export class WaitingPods {
  readonly #clock: Clock;
  readonly #byUid = new Map<string, WaitingPod>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get(uid: string): WaitingPod | undefined {
    return this.#byUid.get(uid);
  }

  all(): WaitingPod[] {
    return [...this.#byUid.values()];
  }

  /** Resolves to why the pod was rejected, or to undefined when it may be bound. */
  wait(
    pod: Pod,
    plugins: readonly { plugin: string; timeout: number }[],
    signal?: AbortSignal,
  ): Promise<Status | undefined> {
    const uid = pod.metadata.uid ?? '';
    return new Promise((resolve) => {
      const timers = new Map<string, Cancel>();
      const end = (status?: Status) => {
        // Ignore late calls from plugins that still hold this WaitingPod.
        if (this.#byUid.get(uid) !== waiting) return;
        signal?.removeEventListener('abort', stop);
        for (const cancel of timers.values()) cancel();
        this.#byUid.delete(uid);
        resolve(status);
      };
      const reject = (plugin: string, message: string) => end({ ...unschedulable(message), plugin });
      const stop = () => reject('', 'the scheduler is stopping');
      signal?.addEventListener('abort', stop, { once: true });
      for (const { plugin, timeout } of plugins) {
        const wait = Math.min(timeout, longest);
        const late = `rejected due to timeout after waiting ${formatDuration(wait)} at plugin ${plugin}`;
        timers.set(
          plugin,
          this.#clock.after(wait, () => reject(plugin, late)),
        );
      }
      const waiting: WaitingPod = {
        pod,
        pending: () => [...timers.keys()],
        allow(plugin) {
          timers.get(plugin)?.();
          timers.delete(plugin);
          if (timers.size === 0) end();
        },
        reject,
      };
      this.#byUid.set(uid, waiting);
      if (signal?.aborted) stop();
    });
  }
}
