// The causes that keep requests from a pod that serves: routes, NetworkPolicies and ports.

import type { Service } from '../../../kubernetes/api/generated/types.ts';
import { networkPolicies, services } from '../../../kubernetes/client/index.ts';
import { selectsPod } from '../network/policies.ts';
import { isHeadless, portProbes } from '../network/ports.ts';
import { failingProbe, unreachableCauses } from '../network/reachability.ts';
import type { Cause } from './cause.ts';
import type { Evidence } from './evidence.ts';
import { allPods, containerField, podField, type Subject } from './subject.ts';

export function networkCauses({ world, history }: Evidence, service: Service, backends: readonly Subject[]): Cause[] {
  const network = {
    networkPolicies: world.all(networkPolicies),
    services: world.all(services),
    pods: history.pods.filter(({ existed }) => existed).map(({ pod }) => pod),
  };
  const ports = isHeadless(service) ? [undefined] : (service.spec.ports ?? []);
  return backends.flatMap((subject) => {
    const pod = allPods(subject).find((each) => selectsPod(service, each.pod))?.pod;
    if (!pod) return [];
    const causes = ports
      .flatMap((port) => unreachableCauses(network, { service, port, pod }))
      .map((cause) => (cause.type === 'selectsPortlessPods' ? { ...cause, workload: subject.name } : cause));
    const probe = failingProbe(service, pod);
    if (!probe) return causes;
    const field = podField(subject, `containers[${pod.spec.containers.indexOf(probe.container)}].${probe.field}`);
    return [...causes, { type: 'probePort', flaw: 'servicePort', ...field }];
  });
}

/** The kubelet cannot run a probe on a port name that its container lacks. It ignores such a liveness probe. */
export function unknownProbePortCause(subject: Subject): Cause | undefined {
  if (allPods(subject).every(({ runningAt }) => runningAt === undefined)) return undefined;
  const probe = subject.podSpec.containers
    .flatMap(portProbes)
    .find(({ port, field }) => port === undefined && !field.startsWith('livenessProbe'));
  return probe && { type: 'probePort', flaw: 'unknownName', ...containerField(subject, probe.container, probe.field) };
}
