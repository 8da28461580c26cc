// Whether a request gets through to a pod that serves and is an endpoint. It depends only on objects, so the meter and
// the causes agree, in an experiment as in a replay.

import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../causes/cause.ts';
import { fieldOf } from '../causes/subject.ts';
import { annotation } from './annotations.ts';
import { type Destination, type Network, policyCause } from './policies.ts';
import { unansweredPort } from './portless-pods.ts';
import { isHeadless, portKey, portState, statedPorts, strayProbes, targetOf } from './ports.ts';
import { routeCause, routesTo, serviceName } from './routes.ts';

/** The ports that kube-proxy or a route forwards. Other clients of a headless Service choose a port themselves. */
export const forwardedPorts = (service: Service) =>
  (service.spec.ports ?? []).filter((port) => !isHeadless(service) || routesTo(service, port).length > 0);

export function portlessCause(pods: readonly Pod[], { service, port, pod }: Destination): Cause | undefined {
  const ports = port ? [port] : forwardedPorts(service);
  const [unanswered] = ports.flatMap((each) => unansweredPort(service, each, pod, pods) ?? []);
  if (!unanswered) return undefined;
  return { type: 'selectsPortlessPods', port: unanswered, ...fieldOf(serviceName(service), service, 'spec.selector') };
}

function closedPortCause({ service, port, pod }: Destination): Cause | undefined {
  const closed = (port ? [port] : forwardedPorts(service)).find((each) => portState(service, each, pod) === 'closed');
  const target = closed && targetOf(service, closed, pod);
  if (!target) return undefined;
  const stated = statedPorts(pod);
  const isObserved = annotation(pod, 'listens')?.[portKey(target)] === false;
  const hasOtherProtocol = !isObserved && stated.some((each) => each.startsWith(`${target.port}/`));
  const path = `spec.ports[${service.spec.ports?.indexOf(closed)}].${hasOtherProtocol ? 'protocol' : 'targetPort'}`;
  const field = fieldOf(serviceName(service), service, path);
  return { type: 'closedPort', port: portKey(target), stated, isObserved, ...field };
}

/** A simulated container passes this probe, but a real one would not, and so would be no endpoint. */
export const failingProbe = (service: Service, pod: Pod) => strayProbes(service, pod).find(({ isClosed }) => isClosed);

/** Every fault on the way from a client to the pod, in that order. */
export const unreachableCauses = (network: Network, destination: Destination): Cause[] =>
  [
    routeCause(destination.service),
    policyCause(network, destination),
    portlessCause(network.pods, destination) ?? closedPortCause(destination),
  ].filter((cause) => cause !== undefined);

/** `portName` is that of `endpointsInUse`. A headless Service has one entry for all ports. */
export function isReachable(network: Network, service: Service, portName: string, pod: Pod): boolean {
  const port = isHeadless(service) ? undefined : service.spec.ports?.find(({ name = '' }) => name === portName);
  return !failingProbe(service, pod) && unreachableCauses(network, { service, port, pod }).length === 0;
}
