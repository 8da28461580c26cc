// The scheduling queue: active pods, pods in backoff, and unschedulable or gated pods that wait for a cluster event.
// Upstream: pkg/scheduler/backend/queue.
//
// Invariants: a pod is in at most one of these, or in flight. Events during an attempt are not lost. Backoff doubles
// from 1 s to 10 s by default. An idle scheduler ends it early for a pod that a cluster event may have helped
// (SchedulerPopFromBackoffQ), but never after an error. Unschedulable pods are retried after five minutes at most.

import type { Cancel, Clock } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Pod } from '../../api/generated/types.ts';
import type { ClusterEvent, QueuedPod } from '../framework/types.ts';
import { Heap } from './heap.ts';

const maxUnschedulableMs = 5 * 60_000;
/** Unlike upstream, a backoff ends early only after this delay, so that one attempt sees a whole burst of events. */
const minBackoffMs = 300;

export interface QueueOptions {
  clock: Clock;
  /** In ms. Doubles with each failure, up to `maxBackoff`. */
  initialBackoff: number;
  maxBackoff: number;
  less: (a: QueuedPod, b: QueuedPod) => boolean;
  /** The PreEnqueue plugin that blocks the pod, if any, such as for scheduling gates or missing ResourceClaims. */
  gatedBy: (pod: Pod) => string | undefined;
  /** Whether an event may help a pod that these plugins rejected. */
  helps: (event: ClusterEvent, rejectedBy: ReadonlySet<string>) => boolean;
}

interface InFlight {
  queued: QueuedPod;
  /** Cluster events during the attempt. */
  events: Set<ClusterEvent>;
  /** The pod was updated or activated during the attempt. */
  changed: boolean;
  latest: Pod | undefined;
  deleted: boolean;
}

export class SchedulingQueue {
  readonly #options: QueueOptions;
  readonly #active: Heap<QueuedPod>;
  readonly #backingOff = new Map<string, { queued: QueuedPod; timers: Cancel[] }>();
  /** The pods in backoff that may be popped while no pod is active. */
  readonly #poppable: Heap<QueuedPod>;
  readonly #unschedulable = new Map<string, { queued: QueuedPod; since: number }>();
  readonly #gated = new Map<string, { queued: QueuedPod; by: string }>();
  readonly #inFlight = new Map<string, InFlight>();
  #wake: (() => void) | undefined;

  constructor(options: QueueOptions) {
    this.#options = options;
    this.#active = new Heap(options.less);
    this.#poppable = new Heap(options.less);
  }

  /** Queue sizes, for the inspector and metrics. */
  get sizes() {
    return {
      active: this.#active.size,
      backoff: this.#backingOff.size,
      unschedulable: this.#unschedulable.size,
      gated: this.#gated.size,
      inFlight: this.#inFlight.size,
    };
  }

  /** Adds or updates an unscheduled pod. */
  set(pod: Pod): void {
    const uid = uidOf(pod);
    const inFlight = this.#inFlight.get(uid);
    if (inFlight) {
      if (specOf(inFlight.latest ?? inFlight.queued.pod) !== specOf(pod)) inFlight.changed = true;
      inFlight.latest = pod;
      return;
    }
    const waiting = this.#active.get(uid) ?? this.#backingOff.get(uid)?.queued;
    if (waiting) {
      waiting.pod = pod;
      return;
    }
    const rejected = this.#unschedulable.get(uid);
    if (rejected) {
      const changed = specOf(rejected.queued.pod) !== specOf(pod);
      rejected.queued.pod = pod;
      if (!changed) return;
      this.#unschedulable.delete(uid);
      this.#admit(rejected.queued);
      return;
    }
    const gated = this.#gated.get(uid);
    this.#gated.delete(uid);
    this.#admit(
      gated
        ? { ...gated.queued, pod }
        : { pod, timestamp: monotonic(this.#options.clock), attempts: 0, rejectedBy: new Set() },
    );
  }

  /** Removes a pod that was deleted or bound. */
  delete(uid: string): void {
    this.#active.delete(uid);
    this.#leaveBackoff(uid);
    this.#unschedulable.delete(uid);
    this.#gated.delete(uid);
    const inFlight = this.#inFlight.get(uid);
    if (inFlight) inFlight.deleted = true;
  }

  /** Waits for the next pod to schedule. Rejects if the signal aborts. */
  async pop(signal: AbortSignal): Promise<QueuedPod> {
    for (;;) {
      signal.throwIfAborted();
      const next = this.#active.pop() ?? this.#popFromBackoff();
      if (next) {
        next.attempts++;
        this.#inFlight.set(uidOf(next.pod), {
          queued: next,
          events: new Set(),
          changed: false,
          latest: undefined,
          deleted: false,
        });
        return next;
      }
      await new Promise<void>((resolve, reject) => {
        const onAbort = () => reject(signal.reason);
        signal.addEventListener('abort', onAbort, { once: true });
        this.#wake = () => {
          signal.removeEventListener('abort', onAbort);
          resolve();
        };
      });
    }
  }

  /** Ends an attempt without requeueing the pod. */
  done(uid: string): void {
    this.#inFlight.delete(uid);
  }

  /** Requeues a failed pod: as unschedulable if plugins rejected it and nothing has changed, else with backoff. */
  reject(queued: QueuedPod, rejectedBy: ReadonlySet<string>): void {
    const uid = uidOf(queued.pod);
    const inFlight = this.#inFlight.get(uid);
    this.#inFlight.delete(uid);
    if (!inFlight || inFlight.deleted) return;
    const again: QueuedPod = {
      ...queued,
      pod: inFlight.latest ?? queued.pod,
      rejectedBy,
      timestamp: monotonic(this.#options.clock),
    };
    const helped = [...inFlight.events].some((event) => this.#options.helps(event, rejectedBy));
    if (rejectedBy.size === 0 || inFlight.changed) this.#backOff(again);
    else if (helped) this.#backOff(again, { mayEndEarly: true });
    else this.#unschedulable.set(uid, { queued: again, since: monotonic(this.#options.clock) });
  }

  /** Requeues the pods that a cluster event may make schedulable, optionally filtered by `isAffected`. */
  happened(event: ClusterEvent, isAffected: (pod: Pod) => boolean = () => true): void {
    for (const [uid, { queued }] of this.#unschedulable) {
      if (!this.#options.helps(event, queued.rejectedBy) || !isAffected(queued.pod)) continue;
      this.#unschedulable.delete(uid);
      this.#backOff(queued, { mayEndEarly: true });
    }
    for (const [uid, { queued, by }] of [...this.#gated]) {
      if (!this.#options.helps(event, new Set([by])) || !isAffected(queued.pod)) continue;
      this.#gated.delete(uid);
      this.#admit(queued);
    }
    for (const inFlight of this.#inFlight.values()) if (isAffected(inFlight.queued.pod)) inFlight.events.add(event);
  }

  /** Retries a pod without waiting for a cluster event, such as after a failed preemption. */
  activate(uid: string): void {
    const inFlight = this.#inFlight.get(uid);
    if (inFlight) inFlight.changed = true;
    const rejected = this.#unschedulable.get(uid);
    if (!rejected) return;
    this.#unschedulable.delete(uid);
    this.#backOff(rejected.queued);
  }

  /** Retries pods that have been unschedulable for five minutes. */
  flushStale(): void {
    const now = monotonic(this.#options.clock);
    for (const [uid, { queued, since }] of this.#unschedulable) {
      if (now - since < maxUnschedulableMs) continue;
      this.#unschedulable.delete(uid);
      this.#admit(queued);
    }
  }

  #admit(queued: QueuedPod): void {
    const by = this.#options.gatedBy(queued.pod);
    if (by !== undefined) {
      this.#gated.set(uidOf(queued.pod), { queued, by });
      return;
    }
    this.#active.push(uidOf(queued.pod), queued);
    this.#notify();
  }

  #notify(): void {
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.();
  }

  #backOff(queued: QueuedPod, { mayEndEarly = false } = {}): void {
    const uid = uidOf(queued.pod);
    const { clock, initialBackoff, maxBackoff } = this.#options;
    const backoff = Math.min(initialBackoff * 2 ** Math.max(0, queued.attempts - 1), maxBackoff);
    const elapsed = monotonic(clock) - queued.timestamp;
    const wait = backoff - elapsed;
    if (wait <= 0) {
      this.#admit(queued);
      return;
    }
    const end = () => {
      this.#leaveBackoff(uid);
      this.#admit(queued);
    };
    const offer = () => {
      this.#poppable.push(uid, queued);
      this.#notify();
    };
    const timers = [clock.after(wait, end)];
    if (mayEndEarly) timers.push(clock.after(minBackoffMs, offer));
    this.#backingOff.set(uid, { queued, timers });
  }

  #leaveBackoff(uid: string): void {
    for (const cancel of this.#backingOff.get(uid)?.timers ?? []) cancel();
    this.#backingOff.delete(uid);
    this.#poppable.delete(uid);
  }

  /** Goes through the active queue, because the pod may be gated by now. */
  #popFromBackoff(): QueuedPod | undefined {
    while (this.#active.size === 0) {
      const queued = this.#poppable.pop();
      if (!queued) break;
      this.#leaveBackoff(uidOf(queued.pod));
      this.#admit(queued);
    }
    return this.#active.pop();
  }
}

const uidOf = (pod: Pod) => pod.metadata.uid ?? '';

/** The fields whose change triggers a retry. Status is excluded. */
function specOf(pod: Pod): string {
  return JSON.stringify([pod.spec, pod.metadata.labels, pod.metadata.annotations]);
}
