// Whether the pods behind a Service listen on its target ports: observed where the node allows it, otherwise inferred
// from containerPort.

import type { Pod, Service, ServicePort } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { patchOf } from '../../causes/edit.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, find, keyOf } from '../../cluster-reader.ts';
import { type Explanation, formatList } from '../../explanation.ts';
import type { Observation } from '../../observation.ts';
import { field } from '../../observation.ts';
import { checkPort, declaredPorts, portsOf } from './listeners.ts';
import { isMeshPort } from './mesh.ts';
import { defectIn, portsField } from './observations.ts';
import { targetPorts } from './policy-check.ts';
import { portCauses } from './port-causes.ts';
import { serviceCauses } from './service-causes.ts';
import { partlyServed } from './service-workloads.ts';

/** The Service as a client of one of its ports sees it. */
export const withPort = (service: Service, port: ServicePort | undefined): Service =>
  port ? { ...service, spec: { ...service.spec, ports: [port] } } : service;

const maxSamples = 4;

/** One pod of each controller, since replicas behave alike. */
export function samplePods(pods: readonly Pod[]): Pod[] {
  const byOwner = new Map<string, Pod>();
  // In reverse, so that each controller's first pod is the one that remains.
  for (const pod of pods.toReversed()) byOwner.set(pod.metadata.ownerReferences?.[0]?.uid ?? pod.metadata.name, pod);
  return [...byOwner.values()].reverse().slice(0, maxSamples);
}

export function containerPortsField(pod: Pod) {
  const ports = portsOf(pod);
  return field(pod, 'spec.containers[*].ports', ports.length > 0 ? ports : undefined);
}

/** The location and evidence of a defect in one port. */
export const defectInPort = (service: Service, port: number | string, ...more: Observation[]) => ({
  ...defectIn(service, portsField(service), ...more),
  field: `spec.ports[${port}]`,
});

/** For a client or a route that asks for a port which the Service does not have. */
export const missingPort = (service: Service, wanted: number | string, protocol = 'TCP'): Cause =>
  serviceCauses.serviceLacksPort({
    ...defectInPort(service, wanted),
    wanted,
    protocol,
    ports: service.spec.ports ?? [],
  });

/** A strategic merge patch finds a port by its number alone, which TCP and UDP may share. */
async function setTargetPort(reader: ClusterReader, service: Service, port: ServicePort, targetPort: number) {
  const key = { ...keyOf(service), kind: 'Service' };
  // `service` may have been reduced to one port.
  const ports = (await find<Service>(reader, key))?.spec.ports ?? [];
  const isShared = ports.filter((each) => each.port === port.port).length > 1;
  if (!isShared) return { edit: patchOf(key, { spec: { ports: [{ port: port.port, targetPort }] } }) };
  const index = ports.findIndex((each) => each.port === port.port && each.protocol === port.protocol);
  return { sharedPort: { service: key, index } };
}

const checkEndpoints = (reader: ClusterReader, service: Service, port: ServicePort, pods: readonly Pod[]) =>
  Promise.all(
    samplePods(pods).flatMap((pod) =>
      targetPorts(pod, withPort(service, port)).map(async (target) => ({
        pod,
        target: target.port,
        result: await checkPort(reader, pod, target.port, target.protocol),
      })),
    ),
  );

/** Undefined unless some of the ready `pods` listen on the target port and others do not. */
export async function checkEveryWorkload(
  reader: ClusterReader,
  service: Service,
  port: ServicePort,
  pods: readonly Pod[],
) {
  const checks = await checkEndpoints(reader, service, port, pods);
  const open = checks.filter(({ result }) => result.state === 'open').map(({ pod }) => pod);
  const closed = checks.flatMap(({ pod, result }) => (result.state === 'closed' ? { pod, cause: result.cause } : []));
  return partlyServed(reader, service, open, closed);
}

/** `pods` are ready. With the state 'ok', the sentence says what was and was not verified. */
export async function checkTargetPort(
  reader: ClusterReader,
  service: Service,
  port: ServicePort,
  pods: readonly Pod[],
): Promise<Explanation> {
  const partial = await checkEveryWorkload(reader, service, port, pods);
  if (partial) return partial;
  const checks = await checkEndpoints(reader, service, port, pods);
  const working = checks.find(({ result }) => result.state === 'open');
  for (const { pod, target, result } of checks) {
    if (result.state === 'open') continue;
    if (result.state === 'unknown') {
      const declared = declaredPorts(pod);
      if (working || declared.length === 0 || declared.includes(target) || isMeshPort(pod, target)) continue;
      // containerPort is only documentation, so the program may listen on the target port all the same.
      const place = defectInPort(service, port.port, containerPortsField(pod));
      const guess = serviceCauses.targetPortUnconfirmed({
        ...place,
        basis: 'inferred',
        port,
        pod: keyOf(pod),
        declared,
      });
      const sentence = `It forwards port ${port.port} to targetPort ${target}, but its pods declare only containerPort ${formatList(declared.map(String))}.`;
      return { state: 'stuck', sentence, findings: [guess] };
    }

    const { starting, crashed, alternative } = result.cause;
    const isRenumbered = alternative && !starting;
    const found = portCauses.portClosed({
      ...result.cause,
      ...(isRenumbered && (await setTargetPort(reader, service, port, alternative))),
      evidence: [portsField(service), ...result.cause.evidence],
      transient: starting && !crashed,
      servicePort: port.port,
    });
    if (!starting) return stuckOn(found);
    return { state: 'waiting', sentence: '', findings: [found], ...(crashed && { about: keyOf(pod) }) };
  }
  if (!working) {
    const target = port.targetPort ?? port.port;
    const sentence = `Port ${port.port}: whether its pods listen on targetPort ${target} could not be checked.`;
    return { state: 'ok', sentence };
  }
  const listens = `${working.pod.metadata.name} listens on targetPort ${working.target}.`;
  return { state: 'ok', sentence: `Port ${port.port}: ${listens}`, ruledOut: [`The pod ${listens}`] };
}
