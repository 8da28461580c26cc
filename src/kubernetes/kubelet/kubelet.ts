// The kubelet: connects its managers, admits the pods that are bound to this node, and hands them to their workers, which
// run pods/pod-syncer.ts. Upstream: pkg/kubelet/kubelet.go.
// Invariants: it acts on a pod only through that pod's worker; it needs no checkpoint, because after a restart it
// recovers running containers from the runtime and everything else from the API server.

import { rfc3339 } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { emulationOff } from '../api/emulation.ts';
import type { Node, Pod, Service } from '../api/generated/types.ts';
import { isPodTerminal } from '../api/helpers/phase.ts';
import type { Lister } from '../client/cache/indexer.ts';
import { causeOf } from '../client/cache/keys.ts';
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
import { checkSandboxIsolation, containerIsolationError } from './pods/isolation.ts';
import { containerFieldPath, hasSameDesiredState, isStaticPod, podKey } from './pods/pod.ts';
import { PodInputs } from './pods/pod-inputs.ts';
import { PodRuntime } from './pods/pod-runtime.ts';
import { KubeletPodSyncer } from './pods/pod-syncer.ts';
import { PodTerminator } from './pods/pod-terminator.ts';
import { PodWorkers } from './pods/pod-workers.ts';
import { Allocations } from './pods/resize.ts';
import { RuntimeCache } from './pods/runtime-cache.ts';
import { findContainer, hasRunningContainer, isStaticRuntimePod, readySandbox } from './pods/runtime-pod.ts';
import { ProbeManager } from './probes/manager.ts';
import { RuntimeService } from './runtime-service.ts';
import { StatusManager } from './status/manager.ts';
import { StatusReporter } from './status/reporter.ts';
import { ClaimVolumes } from './volumes/claims.ts';
import { VolumeManager } from './volumes/manager.ts';

const defaultSyncFrequencyMs = 60_000;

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

export class Kubelet {
  readonly workers: PodWorkers;
  readonly cache: RuntimeCache;
  readonly statuses: StatusManager;
  runtimeProblem: string | undefined;
  private readonly parts: KubeletParts;
  private readonly service: RuntimeService;
  readonly probes: ProbeManager;
  private readonly volumes: VolumeManager;
  private readonly claims: ClaimVolumes;
  private readonly inputs: PodInputs;
  private readonly allocations = new Allocations();
  private readonly syncer: KubeletPodSyncer;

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
    const podRuntime = new PodRuntime({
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
    const reporter = new StatusReporter({
      ...shared,
      recorder: parts.recorder,
      runtimeName: parts.runtimeName,
      hostIp: options.nodeIp,
      allocations: this.allocations,
      podRuntime,
    });
    const terminator = new PodTerminator({
      ...shared,
      killer,
      cache: this.cache,
      service: this.service,
      reporter,
    });
    this.syncer = new KubeletPodSyncer({
      env,
      options,
      recorder: parts.recorder,
      signal,
      node: () => parts.node(),
      networkProblem: () => parts.networkProblem(),
      otherPods: (uid) => this.admitted(uid),
      workers: () => this.workers,
      allocations: this.allocations,
      cache: this.cache,
      inputs: this.inputs,
      probes: this.probes,
      statuses: this.statuses,
      volumes: this.volumes,
      podRuntime,
      reporter,
      terminator,
    });
    this.workers = new PodWorkers(env, this.syncer, options.syncFrequencyMs ?? defaultSyncFrequencyMs);
    options.onEmulationEnabled?.(() => {
      for (const uid of podRuntime.retryFailures(emulationOff)) this.workers.poke(uid, { reason: 'runtime' });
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

  /** The directory of a pod's volume, once it is set up. */
  volumePath(podUid: string, volume: string): string | undefined {
    return this.volumes.pathOf(podUid, volume);
  }

  /** Attachable volumes that pods here use, for the node's status. */
  volumesInUse(): string[] {
    return this.claims.inUse();
  }

  pokeWaiting(): void {
    this.syncer.pokeWaiting();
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
