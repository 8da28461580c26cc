// Carries out the actions from computePodActions for one pod. Upstream: kubeGenericRuntimeManager.SyncPod.
// Invariants: kills complete before any start, and nothing starts once the pod is terminating; a crashing container
// backs off 10 s, 20 s, ... 5 min; each start's outcome is stored for Pod.status until the next attempt.

import type { Env } from '../../../base/env/env.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Container, Pod, PodStatus } from '../../api/generated/types.ts';
import { ItemBackoff } from '../../client/item-backoff.ts';
import { goDuration } from '../containers/backoff.ts';
import { type ClusterDns, sandboxConfig } from '../containers/config.ts';
import { rpcMessage } from '../containers/images.ts';
import { killContainer, killPod } from '../containers/kill.ts';
import { linuxResources, podBounds } from '../containers/resources.ts';
import { type Starter, startContainer } from '../containers/start.ts';
import { StartError } from '../containers/start-error.ts';
import type { CallContext } from '../runtime-service.ts';
import type { StartFailure } from '../status/container-statuses.ts';
import type { PodActions } from './compute-actions.ts';
import { noteNoStart } from './decisions.ts';
import { formatPod, hashContainer } from './pod.ts';
import { resizable } from './resize.ts';
import { triggersOf } from './restart-all.ts';
import { findContainer, type RuntimePod, readySandbox, resourcesAnnotation, restartCountOf } from './runtime-pod.ts';

export interface PodRuntimeOptions {
  env: Env;
  starter: Starter;
  dns: ClusterDns;
  /** Undefined with the default network. Rejects if the CNI plugin cannot connect a pod. */
  podMtu(): Promise<number | undefined>;
  /** Rejects if the runtime lacks isolation that the pod asks for. */
  checkIsolation(pod: Pod): Promise<void>;
  /** Prepares the devices of the pod's ResourceClaims, or rejects with the reason. */
  prepareDevices(pod: Pod): Promise<void>;
  /** An Event about the whole pod. */
  podEvent(pod: Pod, type: 'Normal' | 'Warning', reason: string, message: string): void;
}

export interface SyncResult {
  /** The delay (cluster ms) until a backoff expires and the pod should be synced again, if any. */
  retryAfter: number | undefined;
  /** A step failed and should be retried after the default delay. */
  failed: boolean;
  /** Something was started or stopped: the runtime's state has changed. */
  acted: boolean;
}

const defaultRetryMs = 10_000;

export class PodRuntime {
  private readonly options: PodRuntimeOptions;
  private readonly crashBackoff: ItemBackoff;
  /** The failures to start a container, keyed by "uid container". */
  private readonly failures = new Map<string, StartFailure>();
  /** Resources applied by in-place resize, as JSON, by container ID. */
  private readonly resources = new Map<string, string>();

  constructor(options: PodRuntimeOptions) {
    this.options = options;
    this.crashBackoff = new ItemBackoff(options.env.clock);
  }

  /** Why a container could not be started the last time, if so. */
  failure(podUid: string, container: string): StartFailure | undefined {
    return this.failures.get(`${podUid} ${container}`);
  }

  /** Ends the pull backoff of the pods whose start failed with `text`, and returns their UIDs. */
  retryFailures(text: string): string[] {
    const uids = [...this.failures].flatMap(([key, { message }]) => (message.includes(text) ? key.split(' ', 1) : []));
    for (const uid of uids) this.options.starter.images.forget(uid);
    return uids;
  }

  forget(podUid: string): void {
    for (const key of this.failures.keys()) if (key.startsWith(`${podUid} `)) this.failures.delete(key);
    this.crashBackoff.forget(`${podUid} `);
    this.options.starter.images.forget(podUid);
  }

  async sync(
    pod: Pod,
    runtimePod: RuntimePod | undefined,
    actions: PodActions,
    context: CallContext,
    status: PodStatus,
    ending: AbortSignal,
  ): Promise<SyncResult> {
    const { starter, podEvent } = this.options;
    const { service } = starter;
    const ownIp = readySandbox(runtimePod)?.ip ?? '';
    const killer = { ...starter.killer, hooks: { ...starter.killer.hooks, podIp: ownIp } };
    const result: SyncResult = { retryAfter: undefined, failed: false, acted: false };

    if (actions.killPod) {
      if (runtimePod) {
        if (actions.createSandbox && actions.sandboxId !== '')
          podEvent(pod, 'Normal', 'SandboxChanged', 'Pod sandbox changed, it will be killed and re-created.');
        await killPod(killer, context, runtimePod, { pod });
        result.acted = true;
      }
    } else {
      for (const { container, message, reason } of actions.containersToKill) {
        await killContainer(killer, context, container, { pod, message, reason });
        result.acted = true;
      }
    }

    if (actions.containersToReset.length > 0) return this.reset(pod, runtimePod, actions, context, result);

    let sandboxId = actions.sandboxId;
    if (actions.createSandbox) {
      try {
        await this.options.prepareDevices(pod);
      } catch (error) {
        const message = `Failed to prepare dynamic resources: prepare dynamic resources: ${messageOf(error)}`;
        podEvent(pod, 'Warning', 'FailedPrepareDynamicResources', message);
        result.failed = true;
        return result;
      }
      try {
        await this.options.checkIsolation(pod);
        const config = sandboxConfig(pod, actions.attempt, this.options.dns);
        const mtu = config.hostNetwork ? undefined : await this.options.podMtu();
        sandboxId = await service.runPodSandbox(context, mtu ? { ...config, mtu } : config);
        result.acted = true;
      } catch (error) {
        podEvent(pod, 'Warning', 'FailedCreatePodSandBox', `Failed to create pod sandbox: ${rpcMessage(error)}`);
        result.failed = true;
        return result;
      }
    }
    await this.resize(pod, runtimePod, actions, context);
    await this.removeOldSandboxes(runtimePod, context);
    const starts = [
      ...actions.ephemeralContainersToStart,
      ...actions.initContainersToStart,
      ...actions.containersToStart,
    ];
    if (starts.length === 0) return result;
    let podIp = status.hostIP ?? '';
    if (!pod.spec?.hostNetwork) {
      const sandboxes = await service.runtime.listPodSandboxes();
      podIp = sandboxes.find((sandbox) => sandbox.id === sandboxId)?.ip ?? '';
    }

    for (const container of starts) {
      if (ending.aborted) break;
      const ephemeral = actions.ephemeralContainersToStart.includes(container);
      try {
        if (!ephemeral) this.checkBackoff(pod, container, runtimePod);
        result.acted = true;
        await startContainer(starter, context, {
          pod,
          container,
          sandboxId,
          podIp,
          restartCount: nextRestartCount(pod, container, runtimePod, status),
          hooks: { ...killer.hooks, podIp },
          ending,
        });
        this.failures.delete(`${pod.metadata.uid} ${container.name}`);
        if (!ephemeral) await this.removeOldAttempts(context, container, runtimePod);
      } catch (error) {
        if (ending.aborted) break;
        if (!(error instanceof StartError)) throw error;
        this.failures.set(`${pod.metadata.uid} ${container.name}`, { reason: error.reason, message: error.message });
        noteNoStart(this.options.env, context, container.name, error);
        const wait = error.retryAfter ?? defaultRetryMs;
        result.failed = true;
        result.retryAfter = Math.min(result.retryAfter ?? wait, wait);
        // An init container that fails to start blocks those after it.
        if (actions.initContainersToStart.includes(container)) break;
      }
    }
    return result;
  }

  /** Removes the containers for RestartAllContainers. A trigger stays until its backoff ends, which delays the restart. */
  private async reset(
    pod: Pod,
    runtimePod: RuntimePod | undefined,
    { containersToReset }: PodActions,
    context: CallContext,
    result: SyncResult,
  ): Promise<SyncResult> {
    const triggers = triggersOf(pod, runtimePod);
    for (const status of containersToReset) {
      const key = `${pod.metadata.uid} ${status.metadata.name}`;
      const trigger = triggers.find(({ name }) => findContainer(runtimePod, name) === status);
      try {
        if (trigger) this.checkBackoff(pod, trigger, runtimePod);
      } catch (error) {
        if (!(error instanceof StartError)) throw error;
        this.failures.set(key, { reason: error.reason, message: error.message });
        return { ...result, failed: true, retryAfter: error.retryAfter };
      }
      await this.options.starter.service.removeContainer(context, status.id);
      this.failures.delete(key);
      this.resources.delete(status.id);
      result.acted = true;
    }
    return result;
  }

  /** Applies the spec's resources in place to the pod and its running containers. */
  private async resize(
    pod: Pod,
    runtimePod: RuntimePod | undefined,
    actions: PodActions,
    context: CallContext,
  ): Promise<void> {
    const { service, nodeInfo } = this.options.starter;
    if (actions.killPod) return;
    const sandbox = pod.spec.resources && readySandbox(runtimePod);
    if (sandbox) await service.runtime.updatePodSandboxResources?.(sandbox.id, podBounds(pod));
    for (const container of resizable(pod)) {
      const status = findContainer(runtimePod, container.name);
      if (status?.state !== 'running' || actions.containersToKill.some((kill) => kill.container.id === status.id))
        continue;
      const resources = linuxResources(pod, container, nodeInfo().memoryBytes);
      const wanted = JSON.stringify(resources);
      const applied = this.resources.get(status.id) ?? status.annotations[resourcesAnnotation];
      if (applied === undefined || applied === wanted) continue;
      await service.updateContainerResources(context, status.id, container.name, resources);
      this.resources.set(status.id, wanted);
    }
  }

  /** Removes old sandboxes that no container references. */
  private async removeOldSandboxes(runtimePod: RuntimePod | undefined, context: CallContext): Promise<void> {
    for (const sandbox of runtimePod?.sandboxes.slice(1) ?? [])
      if (
        sandbox.state === 'notready' &&
        !runtimePod?.containers.some((container) => container.podSandboxId === sandbox.id)
      )
        await this.options.starter.service.removePodSandbox(context, sandbox.id);
  }

  /** Throws CrashLoopBackOff while the container is in backoff; otherwise increases the backoff for next time. */
  private checkBackoff(pod: Pod, container: Container, runtimePod: RuntimePod | undefined): void {
    const last = runtimePod?.containers.find(
      (status) => status.metadata.name === container.name && status.state === 'exited',
    );
    if (!last) return;
    const key = `${pod.metadata.uid} ${container.name} ${hashContainer(container)}`;
    const wait = this.crashBackoff.remaining(key, last.finishedAt);
    if (wait > 0) {
      this.options.starter.events(pod, container)(
        'Warning',
        'BackOff',
        `Back-off restarting failed container ${container.name} in pod ${formatPod(pod)}`,
      );
      const period = goDuration(this.crashBackoff.get(key));
      throw new StartError(
        'CrashLoopBackOff',
        `back-off ${period} restarting failed container=${container.name} pod=${formatPod(pod)}`,
        wait,
      );
    }
    this.crashBackoff.next(key, last.finishedAt);
  }

  /** Removes exited containers except the newest, which serves `kubectl logs --previous`. */
  private async removeOldAttempts(
    context: CallContext,
    container: Container,
    runtimePod: RuntimePod | undefined,
  ): Promise<void> {
    const ended = (runtimePod?.containers ?? []).filter(
      (status) => status.metadata.name === container.name && status.state === 'exited',
    );
    for (const status of ended.slice(1)) {
      await this.options.starter.service.removeContainer(context, status.id);
      this.resources.delete(status.id);
    }
  }
}

/** @param latest the kubelet's own status, which the pod's may not reflect yet. */
function nextRestartCount(
  pod: Pod,
  container: Container,
  runtimePod: RuntimePod | undefined,
  latest: PodStatus,
): number {
  const last = findContainer(runtimePod, container.name);
  if (last) return restartCountOf(last) + 1;
  // The runtime has no record, as after a node is recreated or all containers restart, so continue from the status.
  const entryIn = ({ containerStatuses = [], initContainerStatuses = [] }: PodStatus = {}) =>
    [...containerStatuses, ...initContainerStatuses].find(({ name }) => name === container.name);
  const reported = entryIn(pod.status);
  const next = reported?.containerID ? reported.restartCount + 1 : 0;
  return Math.max(next, entryIn(latest)?.restartCount ?? 0);
}
