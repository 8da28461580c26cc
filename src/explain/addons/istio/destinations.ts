// Checks the hosts, ports and subsets that VirtualServices and DestinationRules refer to.

import {
  type Destination,
  type DestinationRule,
  hasLabels,
  hostCovers,
  hostsOverlap,
  isExportedTo,
  meshGateway,
  mostSpecific,
  resolveHost,
  serviceHostname,
  type VirtualService,
} from '../../../addons/istio/api/index.ts';
import type { Service } from '../../../kubernetes/api/generated/types.ts';
import type { Labels } from '../../../kubernetes/api/selection/labels.ts';
import { keyOf } from '../../cluster-reader.ts';
import { closestMatch } from '../../explanation.ts';
import { at, fullName, keysOf, type Messages } from './messages.ts';
import { routingCauses as causes, type RouteDestination } from './routing-causes.ts';
import { type Snapshot, selects, serviceNamed } from './snapshot.ts';

export const appliesToSidecars = ({ spec }: VirtualService): boolean =>
  !spec?.gateways?.length || spec.gateways.includes(meshGateway);

export const hostsOf = (object: VirtualService) => (object.spec?.hosts ?? []).map((host) => resolveHost(host, object));

export const ruleCovers = (rule: DestinationRule, hostname: string): boolean =>
  hostCovers(resolveHost(rule.spec?.host ?? '', rule), hostname);

/** The VirtualService that the sidecars of a namespace apply to a Service. */
export function virtualServiceFor(
  { virtualServices, mesh }: Snapshot,
  service: Service,
  namespace: string,
): VirtualService | undefined {
  const visible = virtualServices.filter(
    (each) => appliesToSidecars(each) && isExportedTo(each, namespace, mesh.defaultVirtualServiceExportTo),
  );
  return mostSpecific(visible, serviceHostname(service), hostsOf)[0];
}

export function destinationsOf(object: VirtualService): RouteDestination[] {
  const found: RouteDestination[] = [];
  const add = (path: string, { host, subset, port }: Destination, serves = false) => {
    found.push({ path, host, hostname: resolveHost(host, object), subset, port: port?.number, serves });
  };

  for (const protocol of ['http', 'tls', 'tcp'] as const) {
    for (const [i, { route = [] }] of (object.spec?.[protocol] ?? []).entries()) {
      for (const [j, { destination, weight }] of route.entries()) {
        const serves = route.length === 1 || Boolean(weight);
        add(`spec.${protocol}[${i}].route[${j}]`, destination, serves);
      }
    }
  }
  for (const [i, { mirror, mirrors = [] }] of (object.spec?.http ?? []).entries()) {
    if (mirror) {
      add(`spec.http[${i}].mirror`, mirror);
    } else {
      for (const [j, { destination }] of mirrors.entries()) add(`spec.http[${i}].mirrors[${j}]`, destination);
    }
  }
  return found;
}

/** Undefined for a host that is not in the service registry. */
function registeredPorts({ services, serviceEntries }: Snapshot, hostname: string): number[] | undefined {
  const matchingServices = services.filter((each) => hostCovers(hostname, serviceHostname(each)));
  const matchingEntries = serviceEntries.filter(({ spec }) => spec?.hosts.some((host) => hostsOverlap(host, hostname)));
  if (matchingServices.length === 0 && matchingEntries.length === 0) return undefined;

  const ports = new Set<number>();
  for (const { spec } of matchingServices) {
    if (spec?.externalName) continue;
    for (const { port } of spec?.ports ?? []) ports.add(port);
  }
  for (const { spec } of matchingEntries) {
    for (const { number } of spec?.ports ?? []) ports.add(number);
  }
  return [...ports];
}

/** The host of a Service that `host` may be meant for. */
function nearHost({ services }: Snapshot, host: string): string | undefined {
  const [firstLabel = ''] = host.split('.');
  const names = services.map(({ metadata }) => metadata.name);
  const name = closestMatch(firstLabel, names);
  const similar = services.filter(({ metadata }) => metadata.name === name).map(serviceHostname);
  return similar.find((each) => each.startsWith(`${host}.`)) ?? similar[0];
}

export function* destinationFaults(
  snapshot: Snapshot,
  object: VirtualService,
  destination: RouteDestination,
): Messages {
  const { path, host, hostname, subset, port, serves } = destination;
  const routed = { ...at(object, path), ...destination };
  const related = keysOf(...[hostname, ...hostsOf(object)].map((each) => serviceNamed(snapshot, each)));
  const missing = { ...routed, blocking: serves, related };
  const ports = registeredPorts(snapshot, hostname)?.map(String);
  if (!ports) {
    yield causes.istioDestinationUnknown({ ...missing, near: nearHost(snapshot, host) });
    return;
  }
  if (port && ports.length > 0 && !ports.includes(`${port}`)) yield causes.istioPortUnknown({ ...missing, ports });
  if (!port && ports.length > 1) yield causes.istioPortRequired({ ...routed, ports });

  const rules = snapshot.destinationRules.filter((rule) => ruleCovers(rule, hostname));
  const defined = rules.flatMap(({ spec }) => spec?.subsets ?? []).map(({ name }) => name);
  if (subset && !defined.includes(subset)) {
    yield causes.istioSubsetUndefined({ ...missing, subset, defined, rule: keysOf(...rules)[0] });
  }
}

export function* checkDestinations(snapshot: Snapshot): Messages {
  for (const object of snapshot.virtualServices) {
    for (const destination of destinationsOf(object)) yield* destinationFaults(snapshot, object, destination);
    for (const [route, { delegate }] of (object.spec?.http ?? []).entries()) {
      if (!delegate) continue;
      const name = `${delegate.namespace || object.metadata.namespace}/${delegate.name}`;
      if (snapshot.virtualServices.some((each) => fullName(each) === name)) continue;
      yield causes.istioDelegateMissing({ ...at(object, `spec.http[${route}].delegate`), blocking: true, route, name });
    }
  }
}

export function* checkMeshHosts(snapshot: Snapshot): Messages {
  const all = snapshot.virtualServices.filter(appliesToSidecars);
  const sees = (a: VirtualService, b: VirtualService) =>
    isExportedTo(b, a.metadata.namespace ?? '', snapshot.mesh.defaultVirtualServiceExportTo);
  for (const object of all) {
    const peers = all.filter((other) => sees(object, other) && sees(other, object));
    for (const [index, host] of hostsOf(object).entries()) {
      const location = at(object, `spec.hosts[${index}]`);
      const names = peers.filter((other) => hostsOf(other).includes(host)).map(fullName);
      if (names.length > 1) yield causes.istioHostsConflict({ ...location, host, names });
      // Other names may be meant for a gateway or for the Host header.
      const isUnknownService = host.endsWith('.svc.cluster.local') && !registeredPorts(snapshot, host);
      if (isUnknownService && !destinationsOf(object).some(({ hostname }) => hostname === host)) {
        yield causes.istioHostUnresolvable({ ...location, hostname: host, near: nearHost(snapshot, host) });
      }
    }
  }
}

const isEmptySubset = ({ workloads }: Snapshot, service: Service, labels: Labels) =>
  service.spec?.selector && !workloads.some((each) => selects(service, each) && hasLabels(each.labels, labels));

export function* checkDestinationRules(snapshot: Snapshot): Messages {
  for (const object of snapshot.destinationRules) {
    const { host = '', subsets = [] } = object.spec ?? {};
    const hostname = resolveHost(host, object);
    if (!registeredPorts(snapshot, hostname)) {
      yield causes.istioRuleHostUnknown({ ...at(object, 'spec.host'), host, hostname, near: nearHost(snapshot, host) });
    }

    const service = serviceNamed(snapshot, hostname);
    for (const [index, { name, labels }] of subsets.entries()) {
      if (!service || !isEmptySubset(snapshot, service, labels)) continue;
      const users = snapshot.virtualServices.filter((each) =>
        destinationsOf(each).some((to) => to.serves && to.hostname === hostname && to.subset === name),
      );
      const use = users[0] && { user: keyOf(users[0]), blocking: true, related: keysOf(service, ...users) };
      const location = at(object, `spec.subsets[${index}]`);
      yield causes.istioSubsetEmpty({ ...location, ...use, name, labels, service: keyOf(service) });
    }
  }
}
