// The kubelet: reconciles this node's containers with their pod specs, and reports pod status. Upstream:
// pkg/kubelet/kubelet.go.
// Invariants: it acts on a pod only through that pod's worker; it needs no checkpoint, because after a restart it
// recovers running containers from the runtime and everything else from the API server.

import { rfc3339 } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { emulationOff } from '../api/emulation.ts';
import type { Node, Pod, Service } from '../api/generated/types.ts';
import { isPodTerminal } from '../api/helpers/phase.ts';
import type { Lister } from '../client/cache/indexer.ts';
import { causeOf, referenceTo } from '../client/cache/keys.ts';
import { browserLocation, storageLabel } from '../client/component-helpers/storage-location.ts';
import type { EventRecorder } from '../client/record/event-recorder.ts';
import type { RestClient } from '../client/rest/rest-client.ts';
import type { NodeInfo } from '../cri/node-os.ts';
import type { KubeletOptions } from './config.ts';
import { type EnvironmentInputs, makeEnvironment } from './containers/environment.ts';
import { ImageManager } from './containers/images.ts';
import type { Killer } from './containers/kill.ts';
import { pullSecretsOf } from './containers/pull-secrets.ts';
import { TerminationMessages } from './containers/termination-message.ts';
import { prepareDevices } from './devices/prepare.ts';
import type { Pressure } from './eviction/manager.ts';
import { admitPod } from './pods/admission.ts';
import { computePodActions } from './pods/compute-actions.ts';
import { decideToSync, noteFailure } from './pods/decisions.ts';
import { checkSandboxIsolation, containerIsolationError } from './pods/isolation.ts';
import { allContainers, containerFieldPath, hasSameDesiredState, isStaticPod, podKey } from './pods/pod.ts';
import { PodInputs } from './pods/pod-inputs.ts';
import { PodRuntime } from './pods/pod-runtime.ts';
import { PodTerminator } from './pods/pod-terminator.ts';
import { type PodSyncer, PodWorkers, type SyncOutcome, type SyncRequest } from './pods/pod-workers.ts';
import { Allocations, type ResizeUpdate } from './pods/resize.ts';
import { hasRestartingCondition } from './pods/restart-all.ts';
import { RuntimeCache } from './pods/runtime-cache.ts';
import { findContainer, hasRunningContainer, isStaticRuntimePod, readySandbox } from './pods/runtime-pod.ts';
import { ProbeManager } from './probes/manager.ts';
import { type CallContext, RuntimeService } from './runtime-service.ts';
import { endedBy } from './status/ended-by.ts';
import { StatusManager } from './status/manager.ts';
import { StatusReporter } from './status/reporter.ts';
import { AttachWaits } from './volumes/attach-waits.ts';
import { ClaimVolumes, VolumeWait } from './volumes/claims.ts';
import { VolumeManager } from './volumes/manager.ts';

const defaultSyncFrequencyMs = 60_000;
const retryMs = 10_000;

export interface KubeletParts {
  env: Env;
  options: KubeletOptions;
  client: RestClient;
  recorder: EventRecorder;
  services: Lister<Service>;
  /** This node as last seen; undefined until it is registered. */
  node(): Node | undefined;
  nodeInfo(): NodeInfo;
  runtimeName: string;
  networkProblem(): string | undefined;
  podMtu(): Promise<number | undefined>;
  pressures(): readonly Pressure[];
  /** Something about the node's health changed. */
  onNodeChange(): void;
  signal: AbortSignal;
}

export class Kubelet implements PodSyncer {
  readonly workers: PodWorkers;
  readonly cache: RuntimeCache;
  readonly statuses: StatusManager;
  runtimeProblem: string | undefined;
  private readonly parts: KubeletParts;
  private readonly service: RuntimeService;
  readonly probes: ProbeManager;
  private readonly volumes: VolumeManager;
  private readonly claims: ClaimVolumes;
  private readonly waits = new AttachWaits();
  private readonly inputs: PodInputs;
  private readonly podRuntime: PodRuntime;
  private readonly allocations = new Allocations();
  private readonly reporter: StatusReporter;
  private readonly terminator: PodTerminator;

  constructor(parts: KubeletParts) {
    this.parts = parts;
    const { env, options, client, signal } = parts;
    const { runtime, os } = options;
    this.service = new RuntimeService(env, runtime, signal);
    this.cache = new RuntimeCache({
      env,
      runtime,
      onChange: (uid, spanId) => this.onRuntimeChange(uid, spanId),
      causeOf: (containerId) => this.service.lastCall(containerId),
      onHealth: (error) => this.onRuntimeHealth(error),
    });
    this.workers = new PodWorkers(env, this, options.syncFrequencyMs ?? defaultSyncFrequencyMs);
    this.statuses = new StatusManager({
      env,
      client,
      signal,
      couldHaveRunningContainers: (uid) => this.workers.couldHaveRunningContainers(uid),
      canBeDeleted: (uid) => (this.workers.phase(uid) ?? 'finished') === 'finished',
    });
    const poke = (uid: string, spanId: string) => this.workers.poke(uid, spanId ? { spanId } : { reason: 'runtime' });
    const containerEvent = (pod: Pod, container: string, type: 'Normal' | 'Warning', reason: string, message: string) =>
      parts.recorder.event(pod, type, reason, message, { fieldPath: containerFieldPath(pod, container) });
    this.probes = new ProbeManager({
      env,
      runtime,
      os,
      containerStatus: (uid, container) => findContainer(this.cache.get(uid), container),
      pendingStart: (id) => this.service.pendingStart(id),
      podIp: (uid) => readySandbox(this.cache.get(uid))?.ip || options.nodeIp,
      onVerdict: poke,
      event: (pod, container, type, reason, message) => containerEvent(pod, container.name, type, reason, message),
    });
    this.claims = new ClaimVolumes({
      env,
      client,
      os,
      recorder: parts.recorder,
      nodeName: options.nodeName,
      storageLocation: options.nodeLabels?.[storageLabel] ?? browserLocation,
      node: () => parts.node(),
      onInUse: () => parts.onNodeChange(),
      isLeftover: (uid) => this.workers.isLeftover(uid),
    });
    this.volumes = new VolumeManager(os, this.claims);
    this.inputs = new PodInputs({
      env,
      options,
      client,
      services: parts.services,
      nodeInfo: parts.nodeInfo,
      onChange: (uid, object) => this.workers.poke(uid, causeOf(object)),
      readVolumeFile: (uid, volume, path) => this.volumes.readVolumeFile(uid, volume, path),
    });
    const messages = new TerminationMessages(runtime, os);
    const killer: Killer = {
      service: this.service,
      hooks: { env, runtime, os, podIp: '' },
      waitForProxies: options.waitForProxies,
      log: options.log,
      event: containerEvent,
    };
    this.podRuntime = new PodRuntime({
      env,
      dns: { servers: options.clusterDns ?? ['10.96.0.10'], domain: options.clusterDomain ?? 'cluster.local' },
      podMtu: parts.podMtu,
      checkIsolation: (pod) => checkSandboxIsolation(parts.runtimeName, client, pod),
      prepareDevices: (pod) => prepareDevices(client, os, pod),
      podEvent: (pod, type, reason, message) => parts.recorder.event(pod, type, reason, message),
      starter: {
        clock: env.clock,
        service: this.service,
        images: new ImageManager(env.clock),
        imageMap: options.imageMap,
        seccompDefault: options.seccompDefault,
        volumes: this.volumes,
        os,
        killer,
        nodeInfo: parts.nodeInfo,
        isolationError: (pod, container) => containerIsolationError(parts.runtimeName, pod, container),
        environment: (pod, container, podIp) => makeEnvironment(this.environmentOf(pod, podIp), pod, container),
        pullSecrets: (pod) =>
          pullSecretsOf(
            pod,
            (name) => this.environmentOf(pod).secret(name),
            (reason, message) => parts.recorder.event(pod, 'Warning', reason, message),
          ),
        events: (pod, container) => (type, reason, message) =>
          containerEvent(pod, container.name, type, reason, message),
      },
    });
    const shared = { env, messages, statuses: this.statuses, probes: this.probes };
    this.reporter = new StatusReporter({
      ...shared,
      recorder: parts.recorder,
      runtimeName: parts.runtimeName,
      hostIp: options.nodeIp,
      allocations: this.allocations,
      podRuntime: this.podRuntime,
    });
    this.terminator = new PodTerminator({
      ...shared,
      killer,
      cache: this.cache,
      service: this.service,
      reporter: this.reporter,
    });
    options.onEmulationEnabled?.(() => {
      for (const uid of this.podRuntime.retryFailures(emulationOff)) this.workers.poke(uid, { reason: 'runtime' });
    }, signal);
    signal.addEventListener('abort', () => this.stop(), { once: true });
  }

  /** A pod was bound to this node, or found bound when the kubelet started. */
  onPodAdded(pod: Pod): void {
    const uid = pod.metadata.uid ?? '';
    const known = this.cache.get(uid);
    if (isPodTerminal(pod) && !hasRunningContainer(known)) {
      this.workers.finish(pod);
      if (pod.metadata.deletionTimestamp !== undefined) this.statuses.set(pod, pod.status ?? {});
      return;
    }
    const node = this.parts.node();
    if (node && !isPodTerminal(pod) && pod.metadata.deletionTimestamp === undefined && !known) {
      // Upstream preempts other pods to fit a static pod. Drydock admits it alongside them.
      const others = isStaticPod(pod) ? [] : this.admitted(uid);
      const rejection = admitPod(this.allocations.given(pod), others, node, this.parts.pressures());
      if (rejection) {
        this.parts.recorder.event(pod, 'Warning', rejection.reason, rejection.message);
        this.workers.finish(pod);
        const { reason, message } = rejection;
        this.parts.options.log?.('I', 'kubelet.go', 'Pod admission denied', { pod: podKey(pod), reason, message });
        this.statuses.set(pod, {
          ...pod.status,
          phase: 'Failed',
          reason,
          message: `Pod was rejected: ${message}`,
          startTime: this.startTime(pod),
        });
        return;
      }
    }
    this.workers.update(pod);
  }

  /** The other admitted pods, with their allocated resources. */
  private admitted(uid: string): Pod[] {
    const others = this.workers.active().filter((other) => other.metadata.uid !== uid && !isPodTerminal(other));
    return others.map((other) => this.allocations.given(other));
  }

  /** Bytes by container name. */
  private async memoryOf(uid: string): Promise<Map<string, number>> {
    const containers = new Map(this.cache.get(uid)?.containers.map(({ id, metadata }) => [id, metadata.name]));
    const stats = await this.parts.options.runtime.stats();
    return new Map(
      stats.flatMap(({ containerId, memoryWorkingSetBytes }) => {
        const name = containers.get(containerId);
        return name === undefined ? [] : [[name, memoryWorkingSetBytes] as const];
      }),
    );
  }

  onPodUpdated(old: Pod, pod: Pod): void {
    const uid = pod.metadata.uid ?? '';
    this.statuses.observe(pod);
    if (this.workers.phase(uid) === 'finished') {
      if (pod.metadata.deletionTimestamp !== undefined)
        this.statuses.set(pod, this.statuses.get(uid) ?? pod.status ?? {});
      return;
    }
    if (this.statuses.wrote(pod) && hasSameDesiredState(old, pod)) this.workers.note(pod);
    else this.workers.update(pod);
  }

  onPodRemoved(pod: Pod): void {
    this.statuses.forget(pod.metadata.uid ?? '');
    this.workers.remove(pod);
  }

  /** Stops running pods that no longer exist in the API. Call after the pod informer has synced. */
  killOrphans(): void {
    const uids = this.cache.all().flatMap((pod) => (isStaticRuntimePod(pod) ? [] : pod.uid));
    for (const uid of [...uids, ...this.claims.users()]) if (!this.workers.has(uid)) this.workers.killOrphan(uid);
  }

  async syncPod(request: SyncRequest): Promise<SyncOutcome> {
    const { env, recorder } = this.parts;
    const uid = request.uid;
    const recordResize = (pod: Pod, update: ResizeUpdate | undefined) => {
      if (update) recorder.event(pod, update.type, update.reason, update.message);
    };
    const update = await this.allocations.allocate(request.pod as Pod, {
      node: this.parts.node(),
      others: () => this.admitted(uid),
      memory: () => this.memoryOf(uid),
    });
    recordResize(request.pod as Pod, update);
    const pod = this.allocations.given(request.pod as Pod);
    const context: CallContext = { trace: env.trace.span(), subject: referenceTo(pod) };
    const deadline = this.reporter.deadlineIn(pod);
    if (deadline !== undefined && deadline <= 0) {
      const reason = {
        reason: 'DeadlineExceeded',
        message: 'Pod was active on the node longer than the specified deadline',
      };
      recorder.event(pod, 'Normal', reason.reason, reason.message);
      this.workers.kill(uid, reason);
      return { terminal: false };
    }
    const runtimePod = this.cache.get(uid);
    if (hasRunningContainer(runtimePod)) this.probes.addPod(pod);
    const terminal = false;
    const status = await this.reporter.makeStatus(pod, runtimePod, terminal);
    this.reporter.setStatus(pod, status, context);
    if (status.phase === 'Succeeded' || status.phase === 'Failed') return { terminal: true };

    const network = this.parts.networkProblem();
    if (network && !pod.spec?.hostNetwork) {
      recorder.event(pod, 'Warning', 'NetworkNotReady', `network is not ready: ${network}`);
      throw new Error(network);
    }
    // A Docker host can reboot under a running kubelet, which empties the volumes in memory.
    if (!readySandbox(runtimePod)) this.volumes.invalidate(uid);
    let refreshAt: number | undefined;
    try {
      refreshAt = await this.volumes.ensure(pod, this.inputs.payload(pod, status));
    } catch (error) {
      if (error instanceof VolumeWait) return this.waitForVolumes(pod, error.retryMs);
      recorder.event(pod, 'Warning', 'FailedMount', messageOf(error));
      throw error;
    }
    this.waits.end(uid);

    const actions = computePodActions(pod, runtimePod, this.probes.of(uid), hasRestartingCondition(status));
    await decideToSync(env, context, request, pod, runtimePod, actions);
    if (this.workers.phase(uid) !== 'sync') return { terminal: false };
    const result = await this.podRuntime.sync(pod, runtimePod, actions, context, status, request.ending);
    if (!result.failed) recordResize(pod, this.allocations.complete(pod));
    else this.logStartFailures(pod);
    this.parts.signal.throwIfAborted();
    this.probes.addPod(pod);
    if (result.acted || result.failed) {
      const fresh = await this.cache.fresh(uid);
      this.probes.trigger(uid);
      this.reporter.setStatus(pod, await this.reporter.makeStatus(pod, fresh, terminal), context);
    }
    const waits = [result.retryAfter, deadline];
    if (result.failed && result.retryAfter === undefined) waits.push(retryMs);
    const problem = this.allocations.problem(uid);
    if (problem && problem.reason !== 'Infeasible') waits.push(retryMs);
    const next = waits.filter((wait) => wait !== undefined);
    return {
      terminal: false,
      postponed: result.failed,
      requeueAfterMs: next.length > 0 ? Math.max(1, Math.min(...next)) : undefined,
      refreshAfterMs: refreshAt === undefined ? undefined : Math.max(1, refreshAt - env.clock.now()),
    };
  }

  /** The directory of a pod's volume, once it is set up. */
  volumePath(podUid: string, volume: string): string | undefined {
    return this.volumes.pathOf(podUid, volume);
  }

  /** Attachable volumes that pods here use, for the node's status. */
  volumesInUse(): string[] {
    return this.claims.inUse();
  }

  /** Resyncs pods that are waiting for volumes, after a node status update or another pod's unmount. */
  pokeWaiting(): void {
    for (const uid of this.waits.uids()) this.workers.poke(uid, { reason: 'volumes' });
  }

  private waitForVolumes(pod: Pod, requeueAfterMs = retryMs): SyncOutcome {
    const warning = this.waits.wait(pod, monotonic(this.parts.env.clock));
    if (warning) this.parts.recorder.event(pod, 'Warning', 'FailedMount', warning);
    return { terminal: false, requeueAfterMs, postponed: true };
  }

  syncTerminatingPod(request: SyncRequest): Promise<void> {
    return this.terminator.terminate(request);
  }

  async syncTerminatedPod(request: SyncRequest): Promise<void> {
    const { uid, pod, kill } = request;
    const runtimePod = this.cache.get(uid);
    if (pod) {
      const terminal = true;
      const status = await this.reporter.makeStatus(pod, runtimePod, terminal);
      this.statuses.set(pod, kill ? endedBy(kill, status, this.parts.env.clock.now()) : status);
    }
    this.waits.end(uid);
    await this.volumes.remove(uid);
    this.inputs.release(uid);
    this.pokeWaiting();
  }

  onFinished(uid: string, pod: Pod | undefined, removed: boolean): void {
    this.podRuntime.forget(uid);
    this.allocations.forget(uid);
    if (removed || pod?.metadata.deletionTimestamp !== undefined)
      this.terminator.cleanUp(uid).catch((error) => {
        const fields = { err: messageOf(error), podUID: uid };
        this.parts.options.log?.('E', 'kubelet.go', 'Failed cleaning pods', fields);
      });
    if (!removed) this.statuses.poke(uid);
  }

  onError(request: SyncRequest, error: unknown): void {
    noteFailure(this.parts.env, request, error);
    if (request.pod) this.logSyncError(request.pod, messageOf(error));
  }

  private logStartFailures(pod: Pod): void {
    for (const { container } of allContainers(pod)) {
      const { reason, message } = this.podRuntime.failure(pod.metadata.uid ?? '', container.name) ?? {};
      if (reason)
        this.logSyncError(pod, `failed to "StartContainer" for "${container.name}" with ${reason}: "${message}"`);
    }
  }

  private logSyncError(pod: Pod, err: string): void {
    const fields = { err, pod: podKey(pod), podUID: pod.metadata.uid ?? '' };
    this.parts.options.log?.('E', 'pod_workers.go', 'Error syncing pod, skipping', fields);
  }

  onGraceShortened(pod: Pod): void {
    this.terminator.shortenGrace(pod);
  }

  private stop(): void {
    this.workers.stop();
    this.probes.stop();
    this.inputs.stop();
  }

  private onRuntimeChange(uid: string, spanId: string): void {
    this.probes.trigger(uid);
    if (this.workers.has(uid)) this.workers.poke(uid, spanId ? { spanId } : { reason: 'runtime' });
  }

  private onRuntimeHealth(error: unknown): void {
    const problem = error === undefined ? undefined : `PLEG is not healthy: ${messageOf(error)}`;
    if (problem === this.runtimeProblem) return;
    this.runtimeProblem = problem;
    if (problem) this.parts.options.log?.('E', 'kubelet.go', 'Skipping pod synchronization', { err: problem });
    this.statuses.setBlind(problem !== undefined);
    this.parts.onNodeChange();
  }

  private startTime(pod: Pod): string {
    return pod.status?.startTime ?? rfc3339(this.parts.env.clock.now());
  }

  /** `podIp` comes from a sandbox that may be newer than the pod's status. */
  private environmentOf(pod: Pod, podIp = ''): EnvironmentInputs {
    const uid = pod.metadata.uid ?? '';
    const status = this.statuses.get(uid) ?? pod.status ?? {};
    const podIP = podIp || status.podIP;
    return this.inputs.environment(pod, { ...status, ...(podIP ? { podIP } : {}) });
  }
}
