// What a pod's worker does in each phase of the pod. Upstream: SyncPod, SyncTerminatingPod and SyncTerminatedPod in
// pkg/kubelet/kubelet.go.

import type { Env } from '../../../base/env/env.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Node, Pod } from '../../api/generated/types.ts';
import { referenceTo } from '../../client/cache/keys.ts';
import type { EventRecorder } from '../../client/record/event-recorder.ts';
import type { KubeletOptions } from '../config.ts';
import type { ProbeManager } from '../probes/manager.ts';
import type { CallContext } from '../runtime-service.ts';
import { endedBy } from '../status/ended-by.ts';
import type { StatusManager } from '../status/manager.ts';
import type { StatusReporter } from '../status/reporter.ts';
import { AttachWaits } from '../volumes/attach-waits.ts';
import { VolumeWait } from '../volumes/claims.ts';
import type { VolumeManager } from '../volumes/manager.ts';
import { computePodActions } from './compute-actions.ts';
import { decideToSync, noteFailure } from './decisions.ts';
import { allContainers, podKey } from './pod.ts';
import type { PodInputs } from './pod-inputs.ts';
import type { PodRuntime } from './pod-runtime.ts';
import type { PodTerminator } from './pod-terminator.ts';
import type { PodSyncer, PodWorkers, SyncOutcome, SyncRequest } from './pod-workers.ts';
import type { Allocations, ResizeUpdate } from './resize.ts';
import { hasRestartingCondition } from './restart-all.ts';
import type { RuntimeCache } from './runtime-cache.ts';
import { hasRunningContainer, readySandbox } from './runtime-pod.ts';

const retryMs = 10_000;

interface PodSyncerParts {
  env: Env;
  options: Pick<KubeletOptions, 'runtime' | 'log'>;
  recorder: EventRecorder;
  signal: AbortSignal;
  node(): Node | undefined;
  networkProblem(): string | undefined;
  /** The other admitted pods, with their allocated resources. */
  otherPods(uid: string): Pod[];
  /** A function, because the workers are created with their syncer. */
  workers(): Pick<PodWorkers, 'phase' | 'kill' | 'poke'>;
  allocations: Allocations;
  cache: RuntimeCache;
  inputs: PodInputs;
  podRuntime: PodRuntime;
  probes: ProbeManager;
  reporter: StatusReporter;
  statuses: StatusManager;
  terminator: PodTerminator;
  volumes: VolumeManager;
}

export class KubeletPodSyncer implements PodSyncer {
  private readonly parts: PodSyncerParts;
  private readonly waits = new AttachWaits();

  constructor(parts: PodSyncerParts) {
    this.parts = parts;
  }

  /** Reports the pod's status, mounts its volumes, then starts and kills containers until they match its spec. */
  async syncPod(request: SyncRequest): Promise<SyncOutcome> {
    const { env, recorder, allocations, cache, inputs, podRuntime, probes, reporter, volumes } = this.parts;
    const uid = request.uid;
    const recordResize = (pod: Pod, update: ResizeUpdate | undefined) => {
      if (update) recorder.event(pod, update.type, update.reason, update.message);
    };
    const update = await allocations.allocate(request.pod as Pod, {
      node: this.parts.node(),
      others: () => this.parts.otherPods(uid),
      memory: () => this.memoryOf(uid),
    });
    recordResize(request.pod as Pod, update);
    const pod = allocations.given(request.pod as Pod);
    const context: CallContext = { trace: env.trace.span(), subject: referenceTo(pod) };
    const deadline = reporter.deadlineIn(pod);
    if (deadline !== undefined && deadline <= 0) {
      const reason = {
        reason: 'DeadlineExceeded',
        message: 'Pod was active on the node longer than the specified deadline',
      };
      recorder.event(pod, 'Normal', reason.reason, reason.message);
      this.parts.workers().kill(uid, reason);
      return { terminal: false };
    }
    const runtimePod = cache.get(uid);
    if (hasRunningContainer(runtimePod)) probes.addPod(pod);
    const terminal = false;
    const status = await reporter.makeStatus(pod, runtimePod, terminal);
    reporter.setStatus(pod, status, context);
    if (status.phase === 'Succeeded' || status.phase === 'Failed') return { terminal: true };

    const network = this.parts.networkProblem();
    if (network && !pod.spec?.hostNetwork) {
      recorder.event(pod, 'Warning', 'NetworkNotReady', `network is not ready: ${network}`);
      throw new Error(network);
    }
    // A Docker host can reboot under a running kubelet, which empties the volumes in memory.
    if (!readySandbox(runtimePod)) volumes.invalidate(uid);
    let refreshAt: number | undefined;
    try {
      refreshAt = await volumes.ensure(pod, inputs.payload(pod, status));
    } catch (error) {
      if (error instanceof VolumeWait) return this.waitForVolumes(pod, error.retryMs);
      recorder.event(pod, 'Warning', 'FailedMount', messageOf(error));
      throw error;
    }
    this.waits.end(uid);

    const actions = computePodActions(pod, runtimePod, probes.of(uid), hasRestartingCondition(status));
    await decideToSync(env, context, request, pod, runtimePod, actions);
    if (this.parts.workers().phase(uid) !== 'sync') return { terminal: false };
    const result = await podRuntime.sync(pod, runtimePod, actions, context, status, request.ending);
    if (!result.failed) recordResize(pod, allocations.complete(pod));
    else this.logStartFailures(pod);
    this.parts.signal.throwIfAborted();
    probes.addPod(pod);
    if (result.acted || result.failed) {
      const fresh = await cache.fresh(uid);
      probes.trigger(uid);
      reporter.setStatus(pod, await reporter.makeStatus(pod, fresh, terminal), context);
    }
    const waits = [result.retryAfter, deadline];
    if (result.failed && result.retryAfter === undefined) waits.push(retryMs);
    const problem = allocations.problem(uid);
    if (problem && problem.reason !== 'Infeasible') waits.push(retryMs);
    const next = waits.filter((wait) => wait !== undefined);
    return {
      terminal: false,
      postponed: result.failed,
      requeueAfterMs: next.length > 0 ? Math.max(1, Math.min(...next)) : undefined,
      refreshAfterMs: refreshAt === undefined ? undefined : Math.max(1, refreshAt - env.clock.now()),
    };
  }

  /** The working set of each container, in bytes, by its name. */
  private async memoryOf(uid: string): Promise<Map<string, number>> {
    const containers = new Map(this.parts.cache.get(uid)?.containers.map(({ id, metadata }) => [id, metadata.name]));
    const stats = await this.parts.options.runtime.stats();
    return new Map(
      stats.flatMap(({ containerId, memoryWorkingSetBytes }) => {
        const name = containers.get(containerId);
        return name === undefined ? [] : [[name, memoryWorkingSetBytes] as const];
      }),
    );
  }

  /** Resyncs pods that are waiting for volumes, after a node status update or another pod's unmount. */
  pokeWaiting(): void {
    for (const uid of this.waits.uids()) this.parts.workers().poke(uid, { reason: 'volumes' });
  }

  private waitForVolumes(pod: Pod, requeueAfterMs = retryMs): SyncOutcome {
    const warning = this.waits.wait(pod, monotonic(this.parts.env.clock));
    if (warning) this.parts.recorder.event(pod, 'Warning', 'FailedMount', warning);
    return { terminal: false, requeueAfterMs, postponed: true };
  }

  syncTerminatingPod(request: SyncRequest): Promise<void> {
    return this.parts.terminator.terminate(request);
  }

  async syncTerminatedPod(request: SyncRequest): Promise<void> {
    const { uid, pod, kill } = request;
    const runtimePod = this.parts.cache.get(uid);
    if (pod) {
      const terminal = true;
      const status = await this.parts.reporter.makeStatus(pod, runtimePod, terminal);
      this.parts.statuses.set(pod, kill ? endedBy(kill, status, this.parts.env.clock.now()) : status);
    }
    this.waits.end(uid);
    await this.parts.volumes.remove(uid);
    this.parts.inputs.release(uid);
    this.pokeWaiting();
  }

  onFinished(uid: string, pod: Pod | undefined, removed: boolean): void {
    this.parts.podRuntime.forget(uid);
    this.parts.allocations.forget(uid);
    if (removed || pod?.metadata.deletionTimestamp !== undefined)
      this.parts.terminator.cleanUp(uid).catch((error) => {
        const fields = { err: messageOf(error), podUID: uid };
        this.parts.options.log?.('E', 'kubelet.go', 'Failed cleaning pods', fields);
      });
    if (!removed) this.parts.statuses.poke(uid);
  }

  onError(request: SyncRequest, error: unknown): void {
    noteFailure(this.parts.env, request, error);
    if (request.pod) this.logSyncError(request.pod, messageOf(error));
  }

  private logStartFailures(pod: Pod): void {
    for (const { container } of allContainers(pod)) {
      const { reason, message } = this.parts.podRuntime.failure(pod.metadata.uid ?? '', container.name) ?? {};
      if (reason)
        this.logSyncError(pod, `failed to "StartContainer" for "${container.name}" with ${reason}: "${message}"`);
    }
  }

  private logSyncError(pod: Pod, err: string): void {
    const fields = { err, pod: podKey(pod), podUID: pod.metadata.uid ?? '' };
    this.parts.options.log?.('E', 'pod_workers.go', 'Error syncing pod, skipping', fields);
  }

  onGraceShortened(pod: Pod): void {
    this.parts.terminator.shortenGrace(pod);
  }
}
