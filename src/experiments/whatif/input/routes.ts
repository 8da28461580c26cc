// Reads the backends of Ingresses and Gateway API routes, and finds the Services that they lead to.

import { nearName } from '../../../explain/explanation.ts';
import type { Ingress, IngressBackend, Service } from '../../../kubernetes/api/generated/types.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { RouteBackend } from '../network/annotations.ts';
import { usesPort } from '../network/routes.ts';
import { keyOf, type NotModelled, type NotModelledReason, type ObjectName } from '../scenario.ts';
import { gatewayReferences, isGatewayKind, isGatewayRoute, isPermitted, type Reference } from './gateway-api.ts';
import type { Tested } from './treatment.ts';
import { hasKind, nameOf, objectKey, ofKind } from './workloads.ts';

/** With this port name, the AWS Load Balancer Controller takes the backend from an annotation. */
const annotationPort = 'use-annotation';

const isRoute = (object: KubeObject) => hasKind(object, 'Ingress') || isGatewayRoute(object);

/** The objects that `resolveRoutes` accounts for. A Gateway's proxy is no more simulated than an Ingress's. */
export const isRouting = (object: KubeObject): boolean =>
  isRoute(object) || isGatewayKind(object, 'Gateway', 'GatewayClass', 'ReferenceGrant');

function ingressReferences(object: KubeObject): Reference[] {
  const { defaultBackend, rules = [] } = (object.spec ?? {}) as NonNullable<Ingress['spec']>;
  const route = nameOf(object);
  function reference({ service }: IngressBackend = {}, path: string): Reference[] {
    const port = service?.port?.name || service?.port?.number;
    if (!service || !port || port === annotationPort) return [];
    const { name } = service;
    const portField = `${path}.service.port.${typeof port === 'string' ? 'name' : 'number'}`;
    const backend = { route, name, nameField: `${path}.service.name`, port, portField };
    return [{ service: { kind: 'Service', namespace: route.namespace, name }, backend }];
  }
  const ofRules = rules.flatMap(({ http }, i) =>
    (http?.paths ?? []).flatMap(({ backend }, j) => reference(backend, `spec.rules[${i}].http.paths[${j}].backend`)),
  );
  return [...reference(defaultBackend, 'spec.defaultBackend'), ...ofRules];
}

interface Routes {
  /** By `keyOf` a tested Service. */
  backends: Map<string, RouteBackend[]>;
  notModelled: NotModelled[];
}

/** `otherServices` exist, but may not be among the objects. */
export function resolveRoutes({ source, objects, services }: Tested, otherServices: readonly ObjectName[]): Routes {
  const referencesOf = (route: KubeObject) =>
    route.kind === 'Ingress' ? ingressReferences(route) : gatewayReferences(route, objects);
  const routes = new Map(objects.filter(isRoute).map((route) => [route, referencesOf(route)]));
  const existing = new Set([...ofKind(objects, 'Service').map(nameOf), ...otherServices].map(keyOf));
  const routed = new Set([...routes.values()].flat().map(({ service }) => keyOf(service)));
  const backends = new Map(services.map((service): [string, RouteBackend[]] => [objectKey(service), []]));
  const notModelled: NotModelled[] = [];

  for (const [route, references] of routes) {
    const list = (reason: NotModelledReason, blocksVerdict: boolean) =>
      notModelled.push({ object: nameOf(route), reason, blocksVerdict });
    const hasBackend = references.some(({ service }) => existing.has(keyOf(service)));
    if (references.length === 0) list({ type: 'ingress' }, false);
    const missing = new Set<string>();
    for (const reference of references) {
      const { service, backend } = reference;
      const key = keyOf(service);
      if (existing.has(key)) {
        if (isPermitted(reference, objects)) backends.get(key)?.push(backend);
        else if (backends.has(key)) list({ type: 'needsReferenceGrant', service }, true);
        continue;
      }
      if (missing.has(key)) continue;
      missing.add(key);

      const nearby = ofKind<Service>(services, 'Service').filter(
        ({ metadata }) => metadata.namespace === service.namespace,
      );
      const names = nearby.map(({ metadata }) => metadata.name);
      const isUnrouted = (name: string) => !routed.has(keyOf({ ...service, name }));
      // A similar Service that has its own route, as beside a canary, does not show that this name is a mistake.
      const meant = nearName(service.name, names.filter(isUnrouted));
      if (meant) {
        backends.get(keyOf({ ...service, name: meant }))?.push(backend);
        continue;
      }
      const couldBeMeant = ({ metadata, spec }: Service) =>
        !hasBackend && isUnrouted(metadata.name) && spec.ports?.some((port) => usesPort(backend, port));
      const isDoubtful = nearName(service.name, names) !== undefined || nearby.some(couldBeMeant);
      list({ type: 'missingBackend', service }, isDoubtful || (source === 'cluster' && nearby.length > 0));
    }
  }
  return { backends, notModelled };
}
