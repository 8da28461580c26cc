// Converts runtime state to ContainerStatuses. Upstream: convertToAPIContainerStatuses in kubelet_pods.go.
// Invariants: one entry per container, in spec order; a container missing from the runtime keeps its reported status,
// unless that was running, in which case it terminated unobserved (ContainerStatusUnknown, exit code 137).

import { rfc3339 } from '../../../base/env/clock.ts';
import type { Container, ContainerState, ContainerStatus, Pod } from '../../api/generated/types.ts';
import { shouldRestart } from '../../api/validation/pods/restart-rules.ts';
import type * as cri from '../../cri/runtime.ts';
import { allContainers, type ContainerKind } from '../pods/pod.ts';
import { findContainer, type RuntimePod, readySandbox, restartCountOf } from '../pods/runtime-pod.ts';

/** A container's last start failure, shown in its `waiting` state. */
export interface StartFailure {
  reason: string;
  message: string;
}

export interface StatusInputs {
  pod: Pod;
  runtimePod: RuntimePod | undefined;
  /** The container ID prefix, such as "hollow". */
  runtimeName: string;
  /** The last status the kubelet reported (or the API's). */
  oldStatuses: (kind: ContainerKind) => ContainerStatus[];
  failure(container: string): StartFailure | undefined;
  terminationMessage(container: cri.ContainerStatus): string;
}

/** The terminated state of a container whose exit was not observed. */
export const lost = {
  reason: 'ContainerStatusUnknown',
  message: 'The container could not be located when the pod was terminated',
  exitCode: 137,
};

const reset = {
  reason: 'RestartingAllContainers',
  message: 'The container is removed because RestartAllContainers in place',
};

/**
 * Statuses of all containers of one kind, without `ready` and `started`, which the prober decides.
 * @param restartsAll whether a restart rule is restarting all of the pod's containers.
 */
export function containerStatuses(inputs: StatusInputs, kind: ContainerKind, restartsAll = false): ContainerStatus[] {
  const { pod } = inputs;
  const defaultReason = (pod.spec?.initContainers ?? []).length > 0 ? 'PodInitializing' : 'ContainerCreating';
  const old = new Map(inputs.oldStatuses(kind).map((status) => [status.name, status]));
  const out: ContainerStatus[] = [];
  for (const { container, kind: actualKind } of allContainers(pod)) {
    if (actualKind !== kind) continue;
    const before = old.get(container.name);
    const wasReset = restartsAll && before?.containerID && !findContainer(inputs.runtimePod, container.name);
    out.push(wasReset ? resetStatus(before) : oneStatus(inputs, container, kind, defaultReason, before));
  }
  return out;
}

/** Without a container ID, the status counts the restart only once. */
function resetStatus({ containerID: _, ...old }: ContainerStatus): ContainerStatus {
  return {
    ...old,
    state: { waiting: reset },
    lastState: { terminated: { ...reset, exitCode: lost.exitCode } },
    restartCount: old.restartCount + 1,
  };
}

function oneStatus(
  inputs: StatusInputs,
  container: Container,
  kind: ContainerKind,
  defaultReason: string,
  old: ContainerStatus | undefined,
): ContainerStatus {
  const { pod, runtimePod } = inputs;
  const attempts = (runtimePod?.containers ?? []).filter((status) => status.metadata.name === container.name);
  const [current, previous] = attempts;
  const base: ContainerStatus = {
    name: container.name,
    state: { waiting: { reason: defaultReason } },
    lastState: {},
    ready: false,
    restartCount: old?.restartCount ?? 0,
    image: container.image ?? '',
    imageID: old?.imageID ?? '',
    ...(old?.containerID ? { containerID: old.containerID } : {}),
    ...(kind === 'ephemeral' ? {} : { started: false }),
  };
  const failure = inputs.failure(container.name);
  if (!current) {
    if (old?.state?.terminated) return { ...base, state: old.state, lastState: old.lastState ?? {} };
    if (old?.state?.running || (old?.lastState?.terminated && !old.state?.waiting)) {
      base.state = {
        terminated: {
          ...lost,
          ...(old.state?.running?.startedAt ? { startedAt: old.state.running.startedAt } : {}),
        },
      };
      if (shouldRestart(container, pod.spec, lost.exitCode) && readySandbox(runtimePod)) {
        const message =
          'The container could not be located when the pod was deleted.  The container used to be Running';
        base.lastState = { terminated: { ...lost, ...base.state.terminated, message } };
        base.restartCount++;
        base.state = { waiting: { reason: defaultReason } };
      }
      return base;
    }
    if (old?.lastState) base.lastState = old.lastState;
    if (failure) base.state = { waiting: { ...failure } };
    return base;
  }

  // The runtime has no record of an attempt that RestartAllContainers removed.
  const removedAttempt = old?.lastState?.terminated?.reason === reset.reason ? old.lastState : {};
  const status: ContainerStatus = {
    ...base,
    restartCount: restartCountOf(current),
    image: current.image,
    imageID: current.imageRef,
    containerID: `${inputs.runtimeName}://${current.id}`,
    state: stateOf(inputs, current),
    lastState: previous?.state === 'exited' ? stateOf(inputs, previous) : removedAttempt,
    ...(container.resources && Object.keys(container.resources).length > 0 ? { resources: container.resources } : {}),
  };
  const requests = container.resources?.requests;
  if (requests && kind !== 'ephemeral') status.allocatedResources = requests;
  const mounts = container.volumeMounts ?? [];
  if (mounts.length > 0)
    status.volumeMounts = mounts.map((mount) => ({
      name: mount.name,
      mountPath: mount.mountPath,
      ...(mount.readOnly ? { readOnly: true, recursiveReadOnly: 'Disabled' } : {}),
    }));
  const user = container.securityContext?.runAsUser ?? pod.spec?.securityContext?.runAsUser;
  if (user !== undefined && current.state === 'running') {
    const { runAsGroup, supplementalGroups = [], fsGroup } = pod.spec?.securityContext ?? {};
    const gid = container.securityContext?.runAsGroup ?? runAsGroup ?? 0;
    const groups = [gid, ...supplementalGroups, ...(fsGroup === undefined ? [] : [fsGroup])];
    status.user = { linux: { uid: user, gid, supplementalGroups: [...new Set(groups)] } };
  }
  // An exited container that will restart is reported as waiting, and its termination moves to lastState.
  if (current.state === 'exited' && kind !== 'ephemeral' && failure && mayRunAgain(inputs, container, kind, current)) {
    status.lastState = status.state as ContainerState;
    status.state = { waiting: { ...failure } };
  }
  return status;
}

function mayRunAgain(
  inputs: StatusInputs,
  container: Container,
  kind: ContainerKind,
  current: cri.ContainerStatus,
): boolean {
  if (inputs.pod.metadata.deletionTimestamp !== undefined) return false;
  if (kind === 'init' && container.restartPolicy !== 'Always' && current.exitCode === 0) return false;
  return shouldRestart(container, inputs.pod.spec, current.exitCode);
}

function stateOf(inputs: StatusInputs, status: cri.ContainerStatus): ContainerState {
  switch (status.state) {
    case 'running':
      return { running: { startedAt: rfc3339(status.startedAt) } };
    case 'exited': {
      const message = inputs.terminationMessage(status) || status.message;
      return {
        terminated: {
          exitCode: status.exitCode,
          reason: status.reason || (status.exitCode === 0 ? 'Completed' : 'Error'),
          ...(message ? { message } : {}),
          ...(status.startedAt > 0 ? { startedAt: rfc3339(status.startedAt) } : {}),
          finishedAt: rfc3339(status.finishedAt),
          containerID: `${inputs.runtimeName}://${status.id}`,
        },
      };
    }
    default:
      return { waiting: { reason: 'ContainerCreating' } };
  }
}
