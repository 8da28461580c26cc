// The requests that the mesh's sidecars and gateways recorded, and the causes that are specific to the mesh.

import { serverHosts } from '../../../addons/istio/api/gateways.ts';
import {
  hostCovers,
  type IstioGateway,
  proxyPorts,
  proxyTypeOf,
  resolveHost,
  serviceHostname,
  servicePortProtocol,
  type VirtualService,
} from '../../../addons/istio/api/index.ts';
import { proxyContainerName } from '../../../addons/istio/api/names.ts';
import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { keyOf } from '../../cluster-reader.ts';
import type { Subject } from '../../evidence/evidence.ts';
import { podAt } from '../../evidence/subject.ts';
import { gatewayCause, isGatewayOf } from '../gateway-api/requests.ts';
import { readProxies } from '../proxies/envoy.ts';
import { type Failure, hasUnknownHost, locationOf } from '../proxies/envoy-rules.ts';
import { type Recorded, type RequestSource, withoutPort } from '../proxies/recorded.ts';
import { meshConnectionCauses as causes } from './connection-causes.ts';
import { bindingFaults } from './gateways.ts';
import { injectionOf } from './injection.ts';
import { at } from './messages.ts';
import { readSnapshot, selects } from './snapshot.ts';

/** The Service and port that a connection was made to, through its cluster IP or one of its pods. */
async function dialledPort({ reader, record }: Failure) {
  const [ip = '', number] = record.downstream.local.split(':');
  const pod = await podAt(reader, ip);
  for (const service of (await readSnapshot(reader)).services) {
    const direct = pod && selects(service, pod.metadata);
    const port = service.spec.ports?.find((each) => {
      const listening = direct ? (each.targetPort ?? each.port) : each.port;
      return String(listening) === number;
    });
    if (port && (direct || service.spec.clusterIP === ip)) return { service, port };
  }
  return undefined;
}

/** Why a VirtualService that has the request's host does not apply at the gateway's port. */
async function unboundCause({ reader, request, record }: Failure): Promise<Cause | undefined> {
  if (request.role !== 'gateway' || !hasUnknownHost(record)) return undefined;
  const snapshot = await readSnapshot(reader);
  const host = withoutPort(request.host);
  const object = snapshot.virtualServices.find(({ spec }) => spec?.hosts?.some((each) => hostCovers(each, host)));
  if (!object) return undefined;
  const [because] = bindingFaults(snapshot, object);
  return causes.meshRoutesUnbound({ ...at(object, 'spec.gateways'), because });
}

/** For a request to a Service that the client's sidecar treated as an unknown host. */
function unrecognizedService({ request, server }: Failure, service: Service, isBlocked: boolean): Cause {
  const host = withoutPort(request.host);
  const names = [service.metadata.name, service.spec.clusterIP];
  const hasForeignHost = request.method && !names.includes(host) && !host.startsWith(`${service.metadata.name}.`);
  return causes.meshMissesService({
    object: keyOf(service),
    instance: host,
    host: request.host,
    isBlocked,
    hostname: hasForeignHost ? serviceHostname(service) : undefined,
    refusal: server?.decisions.find(({ rejected }) => rejected)?.message,
  });
}

/** For a connection that a server's sidecar refused because it lacked mutual TLS. */
async function clientWithoutSidecar({ reader, request, record, server }: Failure): Promise<Cause | undefined> {
  const source = record.decisions.find(({ rejected, type }) => rejected && type === 'tls')?.source;
  if (server || source?.kind !== 'PeerAuthentication') return undefined;
  const client = await podAt(reader, request.client);
  if (!client || proxyTypeOf(client)) return undefined;
  const { pod } = request.proxy;
  return causes.meshClientLacksSidecar({
    ...locationOf(source),
    instance: pod,
    server: { pod, setting: { mode: 'STRICT', source } },
    injection: injectionOf(await readSnapshot(reader), client),
  });
}

async function meshCause(failure: Failure): Promise<Cause | undefined> {
  const { request, record, server } = failure;
  const { service, port } = (await dialledPort(failure)) ?? {};
  const host = withoutPort(request.host);
  const blocked = record.routeName === 'block_all' || record.cluster === 'BlackHoleCluster';
  const isUnknownHost = blocked || record.cluster === 'PassthroughCluster';
  if (service && port && record.details === 'http1.codec_error' && servicePortProtocol(port) === 'http') {
    const index = service.spec.ports!.indexOf(port);
    return causes.meshParsesPortAsHttp({ ...at(service, `spec.ports[${index}]`), port, index });
  }
  const hasResponseFlags = Boolean(server?.flags.length || record.flags.length);
  if (service && isUnknownHost && (blocked || hasResponseFlags)) return unrecognizedService(failure, service, blocked);
  if (blocked && !record.decisions.some(({ rejected }) => rejected)) {
    return causes.meshBlocksHost({ ...locationOf(record.route), instance: host, host });
  }
  return (await clientWithoutSidecar(failure)) ?? (await unboundCause(failure)) ?? gatewayCause(failure);
}

/** Objects that should have handled a request, or that configure the proxy that did. */
function involves(request: Recorded, subject: Subject): boolean {
  const { kind, object } = subject;
  const host = withoutPort(request.host);
  if (kind === 'Service') return (object as Service).spec.clusterIP === withoutPort(request.upstream ?? request.host);
  if (kind === 'Gateway.networking.istio.io') {
    const { servers = [] } = (object as IstioGateway).spec ?? {};
    return request.role === 'gateway' && servers.flatMap(serverHosts).some((each) => hostCovers(each, host));
  }
  if (kind === 'VirtualService.networking.istio.io' || kind === 'ServiceEntry.networking.istio.io') {
    const { hosts = [] } = (object as VirtualService).spec ?? {};
    const matches = hosts.some((each) => hostCovers(resolveHost(each, object), host));
    return matches && (kind.startsWith('ServiceEntry') || (!request.route && request.failedBy === 'proxy'));
  }
  if (kind === 'Sidecar.networking.istio.io') {
    return (
      request.role === 'client sidecar' && request.proxy.namespace === object.metadata.namespace && !request.service
    );
  }
  return isGatewayOf(request, subject);
}

/** The kinds that a request can involve even if they have no pods. */
const routingKind = /^Service$|\.istio\.io$|\.gateway\.networking/;

/** Each criterion outweighs all later ones together. */
function relevance(pod: Pod, subject: Subject | undefined): number {
  let score = 0;
  if (subject?.pods.some(({ metadata }) => metadata.uid === pod.metadata.uid)) score += 4;
  if (proxyTypeOf(pod) === 'router') score += 2;
  if (pod.metadata.namespace === subject?.object.metadata.namespace) score += 1;
  return score;
}

export const meshRequests: RequestSource = {
  name: "the recent requests of the mesh's proxies",
  involves,
  async read(reader, subject) {
    if (subject && subject.pods.length === 0 && !routingKind.test(subject.kind)) return undefined;
    const pods = (await reader.list<Pod>('Pod')).filter(proxyTypeOf);
    // Only so many proxies are read, so the likeliest come first.
    pods.sort((a, b) => relevance(b, subject) - relevance(a, subject));
    return readProxies(reader, { pods, container: proxyContainerName, adminPort: proxyPorts.admin, cause: meshCause });
  },
};
