// Fields of a pod's spec and status, as evidence.

import type { Container, Pod } from '../../../kubernetes/api/generated/types.ts';
import { code } from '../../explanation.ts';
import { field, locatedAt, type Observation } from '../../observation.ts';

interface PodContainer {
  pod: Pod;
  spec: Container;
}

/** `container` is absent for a pod's only container, which its diagnosis does not tell apart from the pod. */
export interface InContainer {
  container?: { role: 'container' | 'init container' | 'sidecar'; name: string } | undefined;
}

export const whoIs = ({ container }: InContainer) =>
  container ? `Its ${container.role} ${code(container.name)}` : 'It';

/** Locates a cause at a field of a container, which is not itself evidence. */
export const inContainer = (of: PodContainer & InContainer, path: string, ...evidence: Observation[]) => ({
  ...locatedAt(containerField(of, path, undefined)),
  evidence,
  container: of.container,
});

/** "spec.containers[web]" */
export function containerPath(pod: Pod, { name }: Pick<Container, 'name'>): string {
  const isInit = pod.spec.initContainers?.some((each) => each.name === name);
  return `spec.${isInit ? 'initContainers' : 'containers'}[${name}]`;
}

export const containerField = ({ pod, spec }: PodContainer, path: string, value: unknown) =>
  field(pod, `${containerPath(pod, spec)}.${path}`, value);

export function statusField({ pod, spec }: PodContainer, path: string, value: unknown) {
  const isInit = pod.spec.initContainers?.some(({ name }) => name === spec.name);
  const list = isInit ? 'initContainerStatuses' : 'containerStatuses';
  return field(pod, `status.${list}[${spec.name}].${path}`, value);
}

/** The kubelet's message about a container that it cannot create. */
export const waitingMessage = (of: PodContainer, message: string) => statusField(of, 'state.waiting.message', message);

/** The scheduler's message about a pod that it cannot place. */
export const schedulerMessage = (pod: Pod, message: string) =>
  field(pod, 'status.conditions[PodScheduled].message', message);
