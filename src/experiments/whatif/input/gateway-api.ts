// Reads Gateway API objects: the backends of a route, and whether its Gateways and ReferenceGrants allow it.

import { asJson, at, groupVersion, type KubeObject } from '../../../tools/kubectl/object.ts';
import type { RouteBackend } from '../network/annotations.ts';
import type { ObjectName } from '../scenario.ts';
import { nameOf } from './workloads.ts';

const gatewayGroup = 'gateway.networking.k8s.io';

type Fields = Record<string, unknown>;

export interface Reference {
  service: ObjectName;
  backend: RouteBackend;
}

export const isGatewayKind = ({ apiVersion, kind }: KubeObject, ...kinds: string[]) =>
  groupVersion(apiVersion).group === gatewayGroup && kinds.includes(kind);

export const isGatewayRoute = (object: KubeObject): boolean =>
  isGatewayKind(object, 'GRPCRoute', 'HTTPRoute', 'TCPRoute', 'TLSRoute', 'UDPRoute');

/** Without its CustomResourceDefinition, a route is not validated. */
function itemsAt(value: unknown, ...path: string[]): Fields[] {
  const items = at(value, ...path);
  return Array.isArray(items) ? items.map((item) => ({ ...(item as object) })) : [];
}

const covers = (pattern: string, host: string) =>
  pattern === host || (pattern.startsWith('*.') && host.endsWith(pattern.slice(1)));

/** A selector of namespaces is taken to match, because their labels may be set elsewhere. */
function accepts(listener: Fields, gateway: KubeObject, route: KubeObject): boolean {
  const from = at(listener, 'allowedRoutes', 'namespaces', 'from') ?? 'Same';
  if (from === 'Same' && gateway.metadata.namespace !== route.metadata.namespace) return false;
  const { hostname } = listener;
  const hostnames = [at(route, 'spec', 'hostnames') ?? []].flat().map(String);
  if (typeof hostname !== 'string' || hostnames.length === 0) return true;
  return hostnames.some((each) => covers(hostname, each) || covers(each, hostname));
}

/** False if the parent is not a Gateway of the input. */
function refuses(parent: Fields, route: KubeObject, objects: readonly KubeObject[]): boolean {
  const { kind = 'Gateway', namespace = route.metadata.namespace, name, sectionName, port } = parent;
  const gateway = objects.find(
    (each) => isGatewayKind(each, 'Gateway') && each.metadata.namespace === namespace && each.metadata.name === name,
  );
  if (kind !== 'Gateway' || !gateway) return false;
  const isNamed = (listener: Fields) =>
    (!sectionName || listener['name'] === sectionName) && (!port || listener['port'] === port);
  return !itemsAt(gateway, 'spec', 'listeners').some((each) => isNamed(each) && accepts(each, gateway, route));
}

export function gatewayReferences(object: KubeObject, objects: readonly KubeObject[]): Reference[] {
  const route = nameOf(object);
  const parents = itemsAt(object, 'spec', 'parentRefs');
  const isRefused = parents.length > 0 && parents.every((parent) => refuses(parent, object, objects));
  const refusal = isRefused && { refusingParents: asJson(parents) };
  return itemsAt(object, 'spec', 'rules').flatMap((rule, i) =>
    itemsAt(rule, 'backendRefs').flatMap((reference, j) => {
      const { group, kind = 'Service', namespace = route.namespace, name, port, weight } = reference;
      if (group || kind !== 'Service' || weight === 0 || typeof name !== 'string') return [];
      const path = `spec.rules[${i}].backendRefs[${j}]`;
      const fields = { nameField: `${path}.name`, portField: `${path}.port` };
      const hasLocalGateway = parents.some((parent) => (parent['namespace'] ?? route.namespace) === namespace);
      const backend = { route, name, port: Number(port) || 0, ...fields, hasLocalGateway, ...refusal };
      return { service: { kind: 'Service', namespace: String(namespace), name }, backend };
    }),
  );
}

/** A route needs a ReferenceGrant for a Service in another namespace. */
export function isPermitted({ service, backend: { route } }: Reference, objects: readonly KubeObject[]): boolean {
  const permits = (grant: KubeObject) =>
    isGatewayKind(grant, 'ReferenceGrant') &&
    grant.metadata.namespace === service.namespace &&
    itemsAt(grant, 'spec', 'from').some(
      ({ kind, namespace }) => kind === route.kind && namespace === route.namespace,
    ) &&
    itemsAt(grant, 'spec', 'to').some(({ kind, name = service.name }) => kind === 'Service' && name === service.name);
  return route.namespace === service.namespace || objects.some(permits);
}
