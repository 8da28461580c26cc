// A pure function from a pod's spec and runtime state to the actions that reconcile them. Upstream: computePodActions
// in kuberuntime.
// Invariants: a pod that loses its sandbox restarts from its first init container; init containers run sequentially,
// while sidecars keep running; regular containers start only after initialization completes.

import type { Intent, StopReason } from '../../../base/env/intent.ts';
import type { Container, Pod } from '../../api/generated/types.ts';
import { shouldRestart } from '../../api/validation/pods/restart-rules.ts';
import type { ContainerStatus, LinuxContainerResources } from '../../cri/runtime.ts';
import { linuxResources } from '../containers/resources.ts';
import { asContainer, hashContainer, isRestartableInit, restartsOnFailure } from './pod.ts';
import { containersToReset } from './restart-all.ts';
import { containerHashAnnotation, findContainer, type RuntimePod, resourcesAnnotation } from './runtime-pod.ts';

export type ProbeVerdict = 'success' | 'failure' | 'unknown';

/** A container's latest probe verdicts. Undefined if it has no probe of that kind. */
export interface Verdicts {
  liveness(containerId: string): ProbeVerdict | undefined;
  startup(containerId: string): ProbeVerdict | undefined;
}

interface ContainerToKill {
  container: ContainerStatus;
  message: string;
  reason: StopReason;
}

export interface PodActions {
  killPod: boolean;
  createSandbox: boolean;
  /** Sandbox to use when none is created. */
  sandboxId: string;
  attempt: number;
  initContainersToStart: Container[];
  containersToStart: Container[];
  ephemeralContainersToStart: Container[];
  containersToKill: ContainerToKill[];
  /** Removed from the runtime in this order, after the kills. */
  containersToReset: ContainerStatus[];
}

/** @param restartsAll whether the pod has the condition AllContainersRestarting. */
export function computePodActions(
  pod: Pod,
  runtimePod: RuntimePod | undefined,
  verdicts: Verdicts,
  restartsAll = false,
): PodActions {
  const { changed, attempt, sandboxId } = sandboxChanged(pod, runtimePod);
  const actions: PodActions = {
    killPod: changed,
    createSandbox: changed,
    sandboxId,
    attempt,
    initContainersToStart: [],
    containersToStart: [],
    ephemeralContainersToStart: [],
    containersToKill: [],
    containersToReset: [],
  };
  if (restartsAll) return { ...actions, killPod: false, createSandbox: false, ...resetActions(pod, runtimePod) };
  const containers = pod.spec?.containers ?? [];
  const initContainers = pod.spec?.initContainers ?? [];
  if (changed) {
    const started = (runtimePod?.containers.length ?? 0) > 0;
    const wanted = containers.filter((container) => {
      const last = findContainer(runtimePod, container.name);
      return last?.state === 'exited' ? shouldRestart(container, pod.spec, last.exitCode) : true;
    });
    const nothingToStart = wanted.length === 0 || (!anyRestartsOnFailure(pod) && attempt !== 0 && started);
    if (nothingToStart) actions.createSandbox = false;
    else if (initContainers[0]) actions.initContainersToStart = [initContainers[0]];
    else actions.containersToStart = wanted;
    return actions;
  }

  for (const ephemeral of pod.spec?.ephemeralContainers ?? [])
    if (!findContainer(runtimePod, ephemeral.name)) actions.ephemeralContainersToStart.push(asContainer(ephemeral));

  if (!initActions(pod, runtimePod, verdicts, actions)) return actions;

  let keptCount = 0;
  for (const container of containers) {
    const status = findContainer(runtimePod, container.name);
    if (status?.state !== 'running') {
      const unfinished = status?.state !== 'exited';
      if (
        pod.metadata.deletionTimestamp === undefined &&
        (unfinished || shouldRestart(container, pod.spec, status.exitCode))
      ) {
        actions.containersToStart.push(container);
        if (status?.state === 'unknown')
          actions.containersToKill.push({
            container: status,
            message: `Container is in "unknown" state, try killing it before restart`,
            reason: 'Unknown',
          });
      }
      continue;
    }
    let message: string;
    let reason: StopReason;
    // Restart rules need the exit code, so the next sync applies them.
    let restart = restartsOnFailure(pod, container);
    if (status.annotations[containerHashAnnotation] !== hashContainer(container)) {
      message = `Container ${container.name} definition changed`;
      reason = 'SpecChanged';
      restart = true;
    } else if (verdicts.liveness(status.id) === 'failure') {
      message = `Container ${container.name} failed liveness probe`;
      reason = 'LivenessProbe';
    } else if (verdicts.startup(status.id) === 'failure') {
      message = `Container ${container.name} failed startup probe`;
      reason = 'StartupProbe';
    } else if (resizeRestarts(pod, container, status)) {
      message = `Container ${container.name} resize requires restart`;
      reason = 'Resize';
      restart = true;
    } else {
      keptCount++;
      continue;
    }
    if (restart) {
      if (reason !== 'Resize') message = `${message}, will be restarted`;
      actions.containersToStart.push(container);
    }
    actions.containersToKill.push({ container: status, message, reason });
  }
  if (keptCount === 0 && actions.containersToStart.length === 0) actions.killPod = true;
  return actions;
}

function resetActions(pod: Pod, runtimePod: RuntimePod | undefined): Partial<PodActions> {
  const all = containersToReset(pod, runtimePod);
  const containersToKill = all
    .filter(({ state }) => state !== 'exited')
    .map((container): ContainerToKill => {
      const message = `Container ${container.metadata.name} is killed, because a restart rule restarts all containers`;
      return { container, message, reason: 'RestartAllContainers' };
    });
  return { containersToKill, containersToReset: all };
}

/** Whether a resource with the resizePolicy RestartContainer has changed. */
function resizeRestarts(pod: Pod, container: Container, status: ContainerStatus): boolean {
  const policies = (container.resizePolicy ?? []).filter(({ restartPolicy }) => restartPolicy === 'RestartContainer');
  const text = status.annotations[resourcesAnnotation];
  if (policies.length === 0 || text === undefined) return false;
  const started = JSON.parse(text) as LinuxContainerResources;
  // The node's memory affects only the OOM score, which is not compared.
  const anyNodeMemory = 1;
  const wanted = linuxResources(pod, container, anyNodeMemory);
  const fields = { cpu: ['cpuShares', 'cpuQuota'], memory: ['memoryLimitInBytes'] } as const;
  return policies.some(({ resourceName }) =>
    fields[resourceName as 'cpu' | 'memory'].some((field) => started[field] !== wanted[field]),
  );
}

function anyRestartsOnFailure(pod: Pod): boolean {
  const mayRestart = (container: Container) => container.restartPolicyRules || restartsOnFailure(pod, container);
  return restartsOnFailure(pod) || (pod.spec?.containers ?? []).some(mayRestart);
}

function sandboxChanged(pod: Pod, runtimePod: RuntimePod | undefined) {
  const newest = runtimePod?.sandboxes[0];
  if (!newest) return { changed: true, attempt: 0, sandboxId: '' };
  const ready = runtimePod?.sandboxes.filter((sandbox) => sandbox.state === 'ready').length ?? 0;
  const noAddress = pod.spec?.hostNetwork !== true && newest.ip === '';
  if (ready > 1 || newest.state !== 'ready' || noAddress)
    return { changed: true, attempt: newest.metadata.attempt + 1, sandboxId: newest.id };
  return { changed: false, attempt: newest.metadata.attempt, sandboxId: newest.id };
}

/** Fills in init containers to start or kill; true once regular containers may run. */
function initActions(pod: Pod, runtimePod: RuntimePod | undefined, verdicts: Verdicts, actions: PodActions): boolean {
  const initialized = (pod.spec?.containers ?? []).some((container) => findContainer(runtimePod, container.name));
  let blocked = false;
  for (const container of pod.spec?.initContainers ?? []) {
    const status = findContainer(runtimePod, container.name);
    const sidecar = isRestartableInit(container);
    if (initialized && !sidecar) continue;
    if (!status) {
      if (blocked) return false;
      actions.initContainersToStart.push(container);
      if (initialized) continue;
      return false;
    }
    if (status.state === 'unknown')
      actions.containersToKill.push({
        container: status,
        message: `Init container is in "unknown" state, try killing it before restart`,
        reason: 'Unknown',
      });
    if (sidecar) {
      if (status.state !== 'running') {
        actions.initContainersToStart.push(container);
        blocked = true;
        continue;
      }
      const startup = container.startupProbe ? (verdicts.startup(status.id) ?? 'unknown') : 'success';
      if (startup === 'failure' || verdicts.liveness(status.id) === 'failure') {
        const failedProbe = startup === 'failure' ? 'startup' : 'liveness';
        actions.containersToKill.push({
          container: status,
          message: `Init container ${container.name} failed ${failedProbe} probe, will be restarted`,
          reason: failedProbe === 'startup' ? 'StartupProbe' : 'LivenessProbe',
        });
        actions.initContainersToStart.push(container);
        blocked = true;
      } else if (startup === 'unknown') blocked = true;
      continue;
    }
    if (status.state === 'running') {
      if (status.annotations[containerHashAnnotation] === hashContainer(container)) return false;
      actions.containersToKill.push({
        container: status,
        message: `Init container ${container.name} definition changed, will be restarted`,
        reason: 'SpecChanged',
      });
      actions.initContainersToStart.push(container);
      return false;
    }
    if (status.state === 'exited' && status.exitCode === 0) continue;
    if (status.state === 'exited' && !shouldRestart(container, pod.spec, status.exitCode)) {
      actions.killPod = true;
      return false;
    }
    actions.initContainersToStart.push(container);
    return false;
  }
  return initialized || !blocked;
}

/** The actions as the trace records them. */
export function intentsFor(actions: PodActions, hasSandbox: boolean): Intent[] {
  const intents: Intent[] = [];
  if (actions.killPod && hasSandbox) intents.push({ type: 'stopOldSandbox' });
  if (actions.createSandbox) intents.push({ type: 'createSandbox' });
  for (const { container, reason, message } of actions.containersToKill)
    intents.push({ type: 'stop', container: container.metadata.name, reason, message });
  if (actions.containersToReset.length > 0) intents.push({ type: 'RemoveContainer' });
  for (const { name } of [
    ...actions.ephemeralContainersToStart,
    ...actions.initContainersToStart,
    ...actions.containersToStart,
  ])
    intents.push({ type: 'start', container: name });
  return intents;
}
