// Pods that a Service selects by accident: they name no port, and run another program than those that declare its
// target port. A worker that shares the labels of its application's server is the usual case.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { Container, Pod, Service, ServicePort } from '../../../kubernetes/api/generated/types.ts';
import { hasRunTime } from '../../../kubernetes/api/helpers/simulated-timing.ts';
import { splitImage } from '../input/images.ts';
import { allContainers } from '../input/workloads.ts';
import { selectsPod } from './policies.ts';
import { isKnownOpen, portKey, statedPorts, targetOf } from './ports.ts';

const programOf = ({ image = '', command = [], args = [] }: Container) => [splitImage(image).repository, command, args];

/** The target port, such as "8080/TCP", if the pod is such a one. `pods` may include some that are not selected. */
export function unansweredPort(
  service: Service,
  port: ServicePort,
  pod: Pod,
  pods: readonly Pod[],
): string | undefined {
  // The pods of tasks have a cause of their own.
  if (statedPorts(pod).length > 0 || hasRunTime(pod)) return undefined;
  const target = targetOf(service, port, pod);
  if (!target || isKnownOpen(pod, target)) return undefined;
  const declaresTarget = ({ ports = [] }: Container) =>
    ports.some(({ containerPort, protocol = 'TCP' }) => containerPort === target.port && protocol === target.protocol);
  const servers = pods
    .filter((each) => selectsPod(service, each) && !hasRunTime(each))
    .flatMap(({ spec }) => allContainers(spec).filter(declaresTarget));
  const isServer = (own: Container) => servers.some((server) => deepEqual(programOf(own), programOf(server)));
  return servers.length > 0 && !allContainers(pod.spec).some(isServer) ? portKey(target) : undefined;
}
