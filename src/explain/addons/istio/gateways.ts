// Checks Istio Gateways: their pods, ports and certificates, and the VirtualServices that bind to them.

import { boundHosts, classifyServer, type GatewayServer } from '../../../addons/istio/api/gateways.ts';
import {
  hasLabels,
  type IstioGateway,
  meshGateway,
  resolveGateway,
  type VirtualService,
} from '../../../addons/istio/api/index.ts';
import type { Secret, Service } from '../../../kubernetes/api/generated/types.ts';
import { formatLabels } from '../../../kubernetes/api/selection/labels.ts';
import { type ClusterReader, find, keyOf } from '../../cluster-reader.ts';
import { portsField } from '../../diagnose/network/observations.ts';
import { closestMatch } from '../../explanation.ts';
import { findSimilarObjects } from '../../similar-objects.ts';
import { at, fieldAt, fullName, keysOf, type Message, type Messages } from './messages.ts';
import { routingCauses as causes } from './routing-causes.ts';
import { type Snapshot, selects } from './snapshot.ts';

const workloadsOf = ({ workloads }: Snapshot, { spec }: IstioGateway) =>
  workloads.filter(({ labels }) => hasLabels(labels, spec?.selector));

export const gatewayServices = (snapshot: Snapshot, gateway: IstioGateway): Service[] =>
  workloadsOf(snapshot, gateway).flatMap((workload) =>
    snapshot.services.filter((service) => selects(service, workload)),
  );

/** The Service's port for a server, which may name either side of the mapping. */
export const exposedPort = ({ spec }: Service, { port: { number } }: GatewayServer) =>
  spec.ports?.find(({ port, targetPort }) => port === number || targetPort === number);

/** A server uses only one of a VirtualService's `http`, `tls` and `tcp` lists. */
function routeKindFault(object: VirtualService, gateway: IstioGateway, server: GatewayServer): Message | undefined {
  const { routeKind, encrypted } = classifyServer(server);
  const kinds = (['http', 'tls', 'tcp'] as const).filter((kind) => object.spec?.[kind]?.length);
  if (kinds.length === 0 || kinds.includes(routeKind)) return undefined;
  return causes.istioRouteKindUnused({
    ...at(object),
    instance: fullName(gateway),
    related: keysOf(gateway),
    blocking: object.spec?.gateways?.length === 1,
    inTls: encrypted,
    gateway: keyOf(gateway),
    port: server.port,
    termination: encrypted ? { mode: server.tls?.mode } : undefined,
    kinds,
    routeKind,
  });
}

export function* bindingFaults({ gateways }: Snapshot, object: VirtualService): Messages {
  for (const [index, reference] of (object.spec?.gateways ?? []).entries()) {
    const name = resolveGateway(reference, object);
    if (name === meshGateway) continue;
    const gateway = gateways.find((each) => fullName(each) === name);
    if (!gateway) {
      const [, shortName = ''] = name.split('/');
      const similar = gateways.find(({ metadata }) => closestMatch(shortName, [metadata.name]));
      const location = at(object, `spec.gateways[${index}]`);
      yield causes.istioGatewayMissing({
        ...location,
        blocking: true,
        reference,
        name,
        near: similar && fullName(similar),
      });
      continue;
    }

    const servers = gateway.spec?.servers ?? [];
    const bound = servers.filter((server) => boundHosts(gateway, server, object).length > 0);
    const faults = bound.filter(({ tls }) => !tls?.httpsRedirect).map((each) => routeKindFault(object, gateway, each));
    if (faults[0] && faults.every(Boolean)) yield faults[0];
    if (bound.length > 0) continue;
    yield causes.istioHostsNotAdmitted({
      ...at(object, 'spec.hosts', fieldAt(gateway, 'spec.servers')),
      instance: name,
      related: keysOf(gateway),
      gateway: name,
      hosts: object.spec?.hosts ?? [],
      admitted: servers.flatMap(({ hosts }) => hosts),
    });
  }
}

export function* checkGatewayBindings(snapshot: Snapshot): Messages {
  for (const object of snapshot.virtualServices) yield* bindingFaults(snapshot, object);
}

async function* credentialFaults(
  reader: ClusterReader,
  location: ReturnType<typeof at>,
  namespace: string,
  { tls, port }: GatewayServer,
): AsyncGenerator<Message> {
  const name = tls?.credentialName ?? tls?.credentialNames?.[0];
  if (!name) return;
  const key = { kind: 'Secret', namespace, name };
  const secret = await find<Secret>(reader, key);
  if (reader.unread?.has('Secret')) return;
  const credential = { ...location, instance: namespace, blocking: true, port: port.number, secret: key };
  if (!secret) {
    yield causes.istioCredentialMissing({ ...credential, similar: await findSimilarObjects(reader, key) });
    return;
  }

  const hasAny = ({ data, stringData }: Secret, keys: string[]) =>
    keys.some((each) => data?.[each] || stringData?.[each]);
  const ca = (await find<Secret>(reader, { ...key, name: `${name}-cacert` })) ?? secret;
  const missing: string[] = [];
  if (!hasAny(secret, ['tls.crt', 'cert'])) missing.push('tls.crt');
  if (!hasAny(secret, ['tls.key', 'key'])) missing.push('tls.key');
  if (tls?.mode?.endsWith('MUTUAL') && !hasAny(ca, ['ca.crt', 'cacert'])) missing.push('ca.crt');
  if (missing.length > 0) yield causes.istioCredentialIncomplete({ ...credential, missing });
}

export async function* checkGateways(snapshot: Snapshot): AsyncGenerator<Message> {
  for (const object of snapshot.gateways) {
    const selector = formatLabels(object.spec?.selector ?? {});
    if (!selector) continue;
    const namespaces = new Set(workloadsOf(snapshot, object).map(({ namespace }) => namespace));
    if (namespaces.size === 0) {
      yield causes.istioGatewayHasNoPod({ ...at(object, 'spec.selector'), blocking: true, selector });
    }

    const services = gatewayServices(snapshot, object);
    for (const [index, server] of (object.spec?.servers ?? []).entries()) {
      const path = `spec.servers[${index}]`;
      if (services[0] && !services.some((service) => exposedPort(service, server))) {
        const location = at(object, path, portsField(services[0]));
        yield causes.istioPortNotExposed({
          ...location,
          selector,
          service: keyOf(services[0]),
          port: server.port.number,
        });
      }
      for (const namespace of namespaces) yield* credentialFaults(snapshot.reader, at(object, path), namespace, server);
    }
  }
}
