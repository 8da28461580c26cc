// The restart rule action RestartAllContainers: the kubelet removes the pod's containers from its sandbox, and then
// starts the pod as if it were new. Upstream: ShouldAllContainersRestart, getContainersToReset.
// Invariant: the containers that triggered the restart are removed last, so an interrupted restart resumes.

import type { Container, Pod, PodStatus } from '../../api/generated/types.ts';
import { restartAction } from '../../api/validation/pods/restart-rules.ts';
import type { ContainerStatus } from '../../cri/runtime.ts';
import { findContainer, type RuntimePod } from './runtime-pod.ts';

/** True from the triggering exit until all containers are removed. */
export const restartingCondition = 'AllContainersRestarting';

export const hasRestartingCondition = ({ conditions = [] }: PodStatus): boolean =>
  conditions.some(({ type, status }) => type === restartingCondition && status === 'True');

/** Ephemeral containers are not restarted. */
const restartable = ({ spec }: Pod): Container[] => [...(spec.initContainers ?? []), ...spec.containers];

/** The containers whose exit restarts the pod. */
export function triggersOf(pod: Pod, runtimePod: RuntimePod | undefined): Container[] {
  return restartable(pod).filter((container) => {
    const last = findContainer(runtimePod, container.name);
    return last?.state === 'exited' && restartAction(container, last.exitCode) === 'RestartAllContainers';
  });
}

/** @param previous the pod's last status. */
export function shouldRestartAll(pod: Pod, runtimePod: RuntimePod | undefined, previous: PodStatus): boolean {
  const hasEnded = previous.phase === 'Succeeded' || previous.phase === 'Failed';
  if (hasEnded || pod.metadata.deletionTimestamp !== undefined) return false;
  return hasRestartingCondition(previous) || triggersOf(pod, runtimePod).length > 0;
}

/** In the order of removal: each container's oldest attempt first, and the triggers last. */
export function containersToReset(pod: Pod, runtimePod: RuntimePod | undefined): ContainerStatus[] {
  const triggers = triggersOf(pod, runtimePod);
  const others = restartable(pod).filter((container) => !triggers.includes(container));
  const oldestFirst = runtimePod?.containers.toReversed() ?? [];
  return [...others, ...triggers].flatMap(({ name }) => oldestFirst.filter(({ metadata }) => metadata.name === name));
}
