// Whether the Ingresses and Gateway API routes that lead to a Service arrive there.

import type { Service, ServicePort } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../causes/cause.ts';
import type { ObjectName } from '../scenario.ts';
import { annotation, type RouteBackend } from './annotations.ts';

export const serviceName = ({ metadata: { namespace, name } }: Service): ObjectName => ({
  kind: 'Service',
  namespace,
  name,
});

export function usesPort(
  { route, port: wanted }: RouteBackend,
  { name, port, protocol = 'TCP' }: ServicePort,
): boolean {
  return (wanted === name || wanted === port) && protocol === (route.kind === 'UDPRoute' ? 'UDP' : 'TCP');
}

/** Without `port`, those to any port. */
export const routesTo = (service: Service, port?: ServicePort): RouteBackend[] =>
  (annotation(service, 'routes') ?? []).filter((backend) => !port || usesPort(backend, port));

/** Why a route that is meant for the Service gets no response from it. */
export function routeCause(service: Service): Cause | undefined {
  const about = { service: serviceName(service) };
  for (const backend of routesTo(service)) {
    const { route: object, name, port } = backend;
    if (backend.refusingParents)
      return { type: 'routeParent', object, field: 'spec.parentRefs', value: backend.refusingParents };
    if (name !== service.metadata.name) {
      return { type: 'routeService', ...about, object, field: backend.nameField, value: name };
    }
    if (!service.spec.ports?.some((each) => usesPort(backend, each))) {
      return { type: 'routePort', ...about, object, field: backend.portField, value: port };
    }
  }
  return undefined;
}
