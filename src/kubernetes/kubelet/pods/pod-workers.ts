// One worker per pod serializes its syncs and moves it through sync -> terminating -> terminated -> finished, never
// backwards. Upstream: pkg/kubelet/pod_workers.go.
// Invariants: no container starts once termination begins; a pod is finished only when its containers have stopped and
// its volumes are removed; failed steps are retried with backoff; requests during a sync coalesce into one more sync
// with all their causes; causes that were not acted on carry over to the next attempt.

import type { Cancel } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { heartbeatClock, Poll } from '../../../base/env/heartbeat.ts';
import type { Cause } from '../../../base/env/trace.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Pod } from '../../api/generated/types.ts';
import { causeOf } from '../../client/cache/keys.ts';
import { gracePeriodOf, isStaticPod } from './pod.ts';

export type WorkerPhase = 'sync' | 'terminating' | 'terminated' | 'finished';

export interface KillRequest {
  /** Overrides the pod's grace period. */
  graceSeconds?: number;
  /** Recorded in the pod's final status, as for an eviction or exceeded deadline. */
  reason?: string;
  message?: string;
  /** The DisruptionTarget reason ("TerminationByKubelet") if the pod is not at fault. Job failure policies use it. */
  disruption?: string;
}

export interface SyncRequest {
  uid: string;
  /** Undefined for an orphan: a pod that is in the runtime but no longer in the API. */
  pod: Pod | undefined;
  causes: Cause[];
  kill: KillRequest | undefined;
  /** Aborted when termination begins, which cancels whatever the sync is waiting for. */
  ending: AbortSignal;
}

export interface SyncOutcome {
  /** All containers have exited and will not restart. */
  terminal: boolean;
  /** Cluster ms until the next sync. Defaults to the resync period. */
  requeueAfterMs?: number | undefined;
  /** Cluster ms until a token must be refreshed. That is routine, and not work. */
  refreshAfterMs?: number | undefined;
  /** The requested work is still pending. */
  postponed?: boolean;
}

/** The lifecycle steps, implemented in pod-syncer.ts. */
export interface PodSyncer {
  syncPod(request: SyncRequest): Promise<SyncOutcome>;
  syncTerminatingPod(request: SyncRequest): Promise<void>;
  syncTerminatedPod(request: SyncRequest): Promise<void>;
  /** Called when the worker finishes. `removed` means that the pod was also deleted from the API. */
  onFinished(uid: string, pod: Pod | undefined, removed: boolean): void;
  onError(request: SyncRequest, error: unknown): void;
  /** Called when a terminating pod is deleted again with a shorter grace period. */
  onGraceShortened(pod: Pod): void;
}

interface Worker {
  uid: string;
  pod: Pod | undefined;
  phase: WorkerPhase;
  kill: KillRequest | undefined;
  removed: boolean;
  ending: AbortController;
  causes: Cause[];
  dirty: boolean;
  running: boolean;
  timer: Cancel | undefined;
  failures: number;
}

const causeOfUpdate = (pod: Pod): Cause => (isStaticPod(pod) ? { reason: 'static pod manifest' } : causeOf(pod));

const maxCauses = 32;
const minErrorWaitMs = 1000;
const maxErrorWaitMs = 60_000;

function terminate(worker: Worker): void {
  worker.phase = 'terminating';
  worker.ending.abort();
}

/** Carries causes over to the next sync, except internal ones such as timers, which would crowd out the original. */
function keepCauses(worker: Worker, { causes }: SyncRequest): void {
  worker.causes = [...causes.filter((cause) => !('reason' in cause)), ...worker.causes].slice(-maxCauses);
}

export class PodWorkers {
  private readonly env: Env;
  private readonly syncer: PodSyncer;
  private readonly resyncMs: number;
  private readonly workers = new Map<string, Worker>();
  private stopped = false;

  constructor(env: Env, syncer: PodSyncer, resyncMs: number) {
    this.env = env;
    this.syncer = syncer;
    this.resyncMs = resyncMs;
  }

  update(pod: Pod): void {
    const worker = this.worker(pod.metadata.uid ?? '');
    const shortened =
      worker.phase === 'terminating' && worker.pod !== undefined && gracePeriodOf(pod) < gracePeriodOf(worker.pod);
    worker.pod = pod;
    if (shortened) this.syncer.onGraceShortened(pod);
    const ended =
      pod.metadata.deletionTimestamp !== undefined ||
      pod.status?.phase === 'Failed' ||
      pod.status?.phase === 'Succeeded';
    if (ended && worker.phase === 'sync') terminate(worker);
    this.enqueue(worker, causeOfUpdate(pod));
  }

  /** Stores a newer version of a pod without triggering a sync. */
  note(pod: Pod): void {
    this.worker(pod.metadata.uid ?? '').pod = pod;
  }

  /** Marks a rejected or already terminal pod as finished without running it. */
  finish(pod: Pod): void {
    const worker = this.worker(pod.metadata.uid ?? '');
    worker.pod = pod;
    worker.phase = 'finished';
  }

  /** Handles the pod's removal from the API. */
  remove(pod: Pod): void {
    const worker = this.workers.get(pod.metadata.uid ?? '');
    if (!worker) return;
    worker.removed = true;
    if (worker.phase === 'finished') {
      this.forget(worker);
      return;
    }
    if (worker.phase === 'sync') terminate(worker);
    this.enqueue(worker, causeOfUpdate(pod));
  }

  /** Stops a pod that only the runtime knows. */
  killOrphan(uid: string): void {
    const worker = this.worker(uid);
    if (worker.pod) return;
    worker.removed = true;
    terminate(worker);
    this.enqueue(worker, { reason: 'orphan' });
  }

  /** Starts a kubelet-initiated termination, such as an eviction. */
  kill(uid: string, kill: KillRequest): void {
    const worker = this.workers.get(uid);
    if (worker?.phase !== 'sync') return;
    worker.kill = kill;
    terminate(worker);
    this.enqueue(worker, { reason: kill.reason ?? 'kill' });
  }

  /** Requests another sync of a pod. */
  poke(uid: string, cause: Cause): void {
    const worker = this.workers.get(uid);
    if (worker && worker.phase !== 'finished') this.enqueue(worker, cause);
  }

  has(uid: string): boolean {
    return this.workers.has(uid);
  }

  phase(uid: string): WorkerPhase | undefined {
    return this.workers.get(uid)?.phase;
  }

  /** The latest version of every pod that is not finished. */
  active(): Pod[] {
    return [...this.workers.values()].flatMap((worker) =>
      worker.pod && worker.phase !== 'finished' ? [worker.pod] : [],
    );
  }

  /** Whether the pod was force-deleted and may still be running. */
  isLeftover(uid: string): boolean {
    const worker = this.workers.get(uid);
    return worker?.removed === true && worker.phase !== 'finished';
  }

  couldHaveRunningContainers(uid: string): boolean {
    const phase = this.workers.get(uid)?.phase;
    return phase === 'sync' || phase === 'terminating';
  }

  stop(): void {
    this.stopped = true;
    for (const worker of this.workers.values()) worker.timer?.();
  }

  private worker(uid: string): Worker {
    return getOrInsert(this.workers, uid, () => ({
      uid,
      pod: undefined,
      phase: 'sync',
      kill: undefined,
      removed: false,
      ending: new AbortController(),
      causes: [],
      dirty: false,
      running: false,
      timer: undefined,
      failures: 0,
    }));
  }

  private enqueue(worker: Worker, cause: Cause): void {
    if (this.stopped || worker.phase === 'finished') return;
    worker.causes.push(cause);
    if (worker.causes.length > maxCauses) worker.causes.shift();
    worker.dirty = true;
    worker.timer?.();
    worker.timer = undefined;
    if (!worker.running) void this.work(worker);
  }

  /** Schedules the next sync, at the latest after the resync period. */
  private later(worker: Worker, { requeueAfterMs, refreshAfterMs }: Omit<SyncOutcome, 'terminal'>): void {
    worker.timer?.();
    if (this.stopped) return;
    const { clock } = this.env;
    const sync = () => this.enqueue(worker, { reason: 'timer' });
    const cancelRequeue = requeueAfterMs === undefined ? undefined : clock.after(requeueAfterMs, sync);
    const cancelResync = heartbeatClock(clock).after(this.resyncMs, sync);
    const refresh = new Poll(clock, sync);
    if (refreshAfterMs !== undefined) refresh.schedule(refreshAfterMs);
    worker.timer = () => {
      cancelRequeue?.();
      cancelResync();
      refresh.cancel();
    };
  }

  private async work(worker: Worker): Promise<void> {
    worker.running = true;
    while (worker.dirty && !this.stopped) {
      worker.dirty = false;
      const request: SyncRequest = {
        uid: worker.uid,
        pod: worker.pod,
        causes: worker.causes.splice(0),
        kill: worker.kill,
        ending: worker.ending.signal,
      };
      try {
        await this.step(worker, request);
        worker.failures = 0;
      } catch (error) {
        if (this.stopped) break;
        this.syncer.onError(request, error);
        keepCauses(worker, request);
        this.later(worker, { requeueAfterMs: Math.min(maxErrorWaitMs, minErrorWaitMs * 2 ** worker.failures++) });
      }
    }
    worker.running = false;
  }

  private async step(worker: Worker, request: SyncRequest): Promise<void> {
    switch (worker.phase) {
      case 'sync': {
        const outcome = await this.syncer.syncPod(request);
        if (outcome.postponed || outcome.terminal) keepCauses(worker, request);
        if (worker.phase !== 'sync') worker.dirty = true;
        else if (outcome.terminal) {
          terminate(worker);
          worker.dirty = true;
        } else if (!worker.dirty) this.later(worker, outcome);
        return;
      }
      case 'terminating':
        await this.syncer.syncTerminatingPod(request);
        worker.phase = 'terminated';
        worker.dirty = true;
        return;
      case 'terminated':
        await this.syncer.syncTerminatedPod(request);
        worker.phase = 'finished';
        this.syncer.onFinished(worker.uid, worker.pod, worker.removed);
        if (worker.removed) this.workers.delete(worker.uid);
        return;
      case 'finished':
        return;
    }
  }

  private forget(worker: Worker): void {
    worker.timer?.();
    this.workers.delete(worker.uid);
    this.syncer.onFinished(worker.uid, worker.pod, true);
  }
}
