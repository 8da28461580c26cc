// Whether a pod listens on the port that a Service forwards to. A containerPort is only informational, so a port counts
// as closed only if the manifest names another port for the same purpose, and nothing speaks for this one.

import { portsOf } from '../../../explain/diagnose/network/listeners.ts';
import { type Port, targetPorts } from '../../../explain/diagnose/network/policy-check.ts';
import { withPort } from '../../../explain/diagnose/network/service-ports.ts';
import type { Container, Pod, Service, ServicePort } from '../../../kubernetes/api/generated/types.ts';
import { resolvePort } from '../../../kubernetes/kubelet/containers/ports.ts';
import { allContainers } from '../input/workloads.ts';
import { annotation } from './annotations.ts';

/** `doubtful`: the pod names only other ports, but may well listen on this one too. */
type PortState = 'open' | 'doubtful' | 'closed';

/** A probe that connects to its own pod. */
interface PortProbe {
  container: Container;
  /** Of the port, in the container. */
  field: string;
  /** Undefined if the container has no port of that name. */
  port: number | undefined;
}

/** The names of ports that a program has beside its main one, and that manifests often leave undeclared. */
const auxiliaryName = /metric|prom|monitor|telemetry|exporter|stat(s|us)|health|probe|admin|manage|debug|pprof|jmx/;

/** A URL or a whole value, such as "db:5432", whose host has a name. */
const remoteAddress = /:\/\/(?:[^\s/]*@)?(?!localhost)[a-z][\w.-]*:\d+|^(?!localhost|tcp|udp)[a-z][\w.-]*:\d+$/gim;

export const portKey = ({ port, protocol }: Port): string => `${port}/${protocol}`;

export const isHeadless = ({ spec }: Service): boolean => spec.clusterIP === 'None';

/** Undefined if the pod has no port of that name. */
export const targetOf = (service: Service, port: ServicePort, pod: Pod): Port | undefined =>
  targetPorts(pod, withPort(service, port))[0];

/** Whether a command line, a variable or a configuration file has the number, other than as another host's port. */
export const mentionsPort = (text: string, port: number): boolean =>
  new RegExp(`(?<!\\d\\.?)${port}(?![\\w%]|\\.\\d)`).test(text.replace(remoteAddress, ''));

const probeKinds = ['readinessProbe', 'startupProbe', 'livenessProbe'] as const;

export function portProbes(container: Container): PortProbe[] {
  return probeKinds.flatMap((kind) =>
    (['httpGet', 'tcpSocket', 'grpc'] as const).flatMap((handler) => {
      const action = container[kind]?.[handler];
      if (!action || ('host' in action && action.host)) return [];
      return { container, field: `${kind}.${handler}.port`, port: resolvePort(container, action.port) };
    }),
  );
}

export const probedPorts = ({ spec }: Pod): Port[] =>
  allContainers(spec)
    .flatMap(portProbes)
    .flatMap(({ port }) => (port === undefined ? [] : { port, protocol: 'TCP' }));

/** The ports that the pod declares or probes, such as "80/TCP". */
export const statedPorts = (pod: Pod): string[] => [
  ...new Set([...declaredPorts(pod), ...probedPorts(pod)].map(portKey)),
];

const declaredPorts = (pod: Pod) =>
  portsOf(pod).map(({ containerPort: port, protocol = 'TCP', name = '' }) => ({ port, protocol, name }));

export const settingsOf = ({ spec }: Pod): string[] =>
  allContainers(spec).flatMap((container) => [
    ...(container.command ?? []),
    ...(container.args ?? []),
    ...(container.env ?? []).flatMap(({ value }) => value ?? []),
    ...probeKinds.flatMap((kind) => container[kind]?.exec?.command ?? []),
  ]);

function isConfigured(pod: Pod, port: number): boolean {
  // Such as prometheus.io/port.
  const annotated = Object.entries(pod.metadata.annotations ?? {}).filter(([key]) => /port$/i.test(key));
  return [...settingsOf(pod), ...annotated.map(([, value]) => value)].some((text) => mentionsPort(text, port));
}

/** Whether the pod listens there, if anything but a probe says so. */
export function isKnownOpen(pod: Pod, target: Port): boolean | undefined {
  const observed = annotation(pod, 'listens')?.[portKey(target)];
  if (observed !== undefined) return observed;
  const declared = declaredPorts(pod).filter(({ port }) => port === target.port);
  if (declared.some(({ protocol }) => protocol === target.protocol)) return true;
  // If the number is declared with another protocol, that explains its mention.
  return declared.length === 0 && isConfigured(pod, target.port) ? true : undefined;
}

/** Whether the pod names another port that this port of the Service must have been meant for. */
function isContradicted(service: Service, port: ServicePort, target: Port, pod: Pod): boolean {
  const [main] = pod.spec.containers;
  // The ports of sidecars say nothing about the application's.
  if (!main || (!main.ports?.length && portProbes(main).length === 0)) return false;
  const probed = probedPorts(pod);
  const targets = targetPorts(pod, service).map(portKey);
  const isUnused = (each: Port) => !targets.includes(portKey(each));
  // TCP is the default, so only a probe shows that a declared port really is one.
  const mayBeTarget = (each: Port) =>
    each.port === target.port && each.protocol === 'TCP' && !probed.some(({ port }) => port === each.port);
  const unused = declaredPorts(pod).filter(isUnused);
  if (unused.some(mayBeTarget)) return false;

  const hasSameName = unused.some(({ name }) => name !== '' && name === port.name);
  const hasSameNumber = [...unused, ...probed.filter(isUnused)].some((each) => each.port === port.port);
  if (hasSameName || hasSameNumber) return true;

  const isAuxiliary = ({ name }: ServicePort) => auxiliaryName.test(name ?? service.metadata.name);
  const stated = statedPorts(pod);
  const isServed = (each: ServicePort) =>
    targetPorts(pod, withPort(service, each)).some((other) => stated.includes(portKey(other)));
  if (isAuxiliary(port) || service.spec.ports?.some((each) => !isAuxiliary(each) && isServed(each))) return false;
  return unused.some(({ name }) => !auxiliaryName.test(name));
}

export function portState(service: Service, port: ServicePort, pod: Pod): PortState {
  const target = targetOf(service, port, pod);
  // Without a port of that name, the pod is no endpoint.
  if (!target) return 'open';
  const isOpen = isKnownOpen(pod, target);
  if (isOpen !== undefined) return isOpen ? 'open' : 'closed';
  const stated = statedPorts(pod);
  if (stated.length === 0 || stated.includes(portKey(target))) return 'open';
  return isContradicted(service, port, target, pod) ? 'closed' : 'doubtful';
}

/**
 * The probes on a port that nothing else speaks for, in a container that declares a target port of the Service. It may be
 * a separate health port, unless the Service has that number and forwards it elsewhere: probes bypass the Service.
 */
export function strayProbes(service: Service, pod: Pod): (PortProbe & { port: number; isClosed: boolean })[] {
  const targets = targetPorts(pod, service).map(({ port }) => port);
  const serving = pod.spec.containers.filter(({ ports }) =>
    ports?.some((each) => targets.includes(each.containerPort)),
  );
  return serving.flatMap(portProbes).flatMap(({ port, ...probe }) => {
    if (port === undefined || targets.includes(port) || isKnownOpen(pod, { port, protocol: 'TCP' })) return [];
    return { ...probe, port, isClosed: service.spec.ports?.some((each) => each.port === port) ?? false };
  });
}
