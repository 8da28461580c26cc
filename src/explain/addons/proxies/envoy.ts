// Reads the records of the proxies that are built on the routing engine: gateways and sidecars.

import type { RequestRecord } from '../../../addons/routing/request-record.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import type { Cause } from '../../causes/cause.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import type { ObjectKey } from '../../explanation.ts';
import { type Failure, generalCause, sourceKey, wasAborted } from './envoy-rules.ts';
import { type Recorded, withoutPort } from './recorded.ts';

export interface Proxies {
  pods: readonly Pod[];
  container: string;
  adminPort: number;
  /** Causes that only the add-on knows. They take precedence. */
  cause?(failure: Failure): Promise<Cause | undefined>;
}

/** Reading a proxy costs a request to its node. */
const maxProxies = 16;
const clockToleranceMs = 50;
const roles = { outbound: 'client sidecar', inbound: 'server sidecar', gateway: 'gateway' } as const;
/** Outside the mesh, a cluster's name is "namespace/name:port". */
const clusterName = /^(?<namespace>[\w-]+)\/(?<name>[\w-]+):/;
const routeKind = /Route$|^VirtualService$|^Ingress$/;

function failedBy({ status, flags, decisions, details, attempts }: RequestRecord): Recorded['failedBy'] {
  if (decisions.some(({ rejected }) => rejected)) return 'proxy';
  // An injected delay (DI) and exhausted retries (URX) are not failures of the proxy. Neither is a client that
  // disconnects (DC) after the response has started. The status is 0 if there was no response.
  const harmlessFlags = status === 0 ? ['DI', 'URX'] : ['DI', 'URX', 'DC'];
  if (flags.some((flag) => !harmlessFlags.includes(flag))) return 'proxy';
  if (status < 400) return undefined;
  return details === 'via_upstream' && attempts.length > 0 ? 'application' : 'proxy';
}

function serviceOf({ service, cluster = '' }: RequestRecord): ObjectKey | undefined {
  const { namespace, name } = service ?? clusterName.exec(cluster)?.groups ?? {};
  const isService = name && (!service || service.host.endsWith('.svc.cluster.local'));
  return isService ? { kind: 'Service', namespace, name } : undefined;
}

/**
 * Whether both records describe the same request. Equal request IDs do not prove that, because applications forward
 * the ID in their own requests. A connection that the server refused has no ID.
 */
function isServerOf(client: RequestRecord, server: RequestRecord): boolean {
  const { ip, port } = client.attempts.at(-1)?.endpoint ?? {};
  const offset = server.startTime - client.startTime;
  if (offset < -clockToleranceMs || offset > client.duration + clockToleranceMs) return false;

  const isEndpoint = server.downstream.local === `${ip}:${port}`;
  const source = client.direction === 'outbound' ? client.downstream.remote : client.downstream.local;
  const isSource = withoutPort(source) === withoutPort(server.downstream.remote);
  // A request that is passed through goes to the cluster IP, and kube-proxy picks the endpoint.
  const wasPassedThrough = isSource && client.cluster === 'PassthroughCluster' && client.requestId !== '';
  if (server.requestId && client.requestId) {
    return server.requestId === client.requestId && (isEndpoint || wasPassedThrough);
  }
  const bothHaveFlags = client.flags.length > 0 && server.flags.length > 0;
  return (isEndpoint && isSource) || (wasPassedThrough && bothHaveFlags);
}

function toRequest(record: RequestRecord, proxy: Recorded['proxy']): Omit<Recorded, 'diagnose'> {
  const { requestId, method, path, status, flags, location, outdated, route, downstream, unmatched } = record;
  const { endpoint } = record.attempts.at(-1) ?? {};
  const unmatchedKeys = unmatched?.routes.map(({ source }) => sourceKey(source)) ?? [];
  const involves = record.decisions.flatMap(({ source }) => source ?? []).map(sourceKey);
  if (!unmatched?.otherHosts) involves.push(...unmatchedKeys);

  return {
    proxy,
    requestId,
    method,
    path,
    status,
    flags,
    location,
    outdated,
    role: roles[record.direction ?? 'gateway'],
    time: record.startTime,
    sentPath: record.rewrittenPath,
    duration: record.duration,
    client: withoutPort(downstream.remote),
    scheme: record.scheme ?? 'tcp',
    host: record.authority || downstream.serverName || downstream.local,
    route: route && routeKind.test(route.kind) ? { ...sourceKey(route), fieldPath: route.fieldPath } : undefined,
    service: serviceOf(record),
    upstream: endpoint && `${endpoint.ip}:${endpoint.port}`,
    failedBy: failedBy(record),
    involves,
    handshake: wasAborted(record),
    candidates: unmatched?.otherHosts && unmatchedKeys,
    // Only a mesh proxy's record has a direction, and the mesh's access log is off by default.
    logFilter: record.direction ? undefined : requestId,
  };
}

interface Entry {
  record: RequestRecord;
  request: Recorded;
  /** The record of the destination's sidecar, once they have been paired. */
  server?: RequestRecord;
}

async function readProxy(reader: ClusterReader, proxies: Proxies, pod: Pod): Promise<Entry[] | undefined> {
  const proxy = { namespace: pod.metadata.namespace ?? '', pod: pod.metadata.name, container: proxies.container };
  const path = apiPath`/api/v1/namespaces/${proxy.namespace}/pods/${proxy.pod}/portforward`;
  const text = await reader.readProxied(`${path}?ports=${proxies.adminPort}#/requests?recent`, pod);
  return parseRecords(text)?.map((record) => {
    const entry: Entry = {
      record,
      request: {
        ...toRequest(record, proxy),
        proxyLabels: pod.metadata.labels,
        async diagnose(request) {
          const failure = { reader, request, record, server: entry.server };
          return (await proxies.cause?.(failure)) ?? generalCause(failure);
        },
      },
    };
    return entry;
  });
}

function pairWithServers(entries: Entry[]): void {
  const servers = entries.filter(({ record }) => record.direction === 'inbound');
  for (const client of entries) {
    if (client.record.direction === 'inbound') continue;
    const server = servers.findLast(({ record }) => isServerOf(client.record, record));
    if (!server) continue;
    client.server = server.record;
    client.request.server = server.request;
    client.request.failedBy ??= server.request.failedBy;
    client.request.outdated ||= server.request.outdated;
  }
}

export async function readProxies(reader: ClusterReader, proxies: Proxies): Promise<Recorded[] | undefined> {
  const running = proxies.pods.filter(({ status }) => status?.phase === 'Running').slice(0, maxProxies);
  const lists = await Promise.all(running.map((pod) => readProxy(reader, proxies, pod)));
  if (!lists.some(Boolean)) return undefined;
  const entries = lists.flatMap((list) => list ?? []);
  pairWithServers(entries);
  return entries.map(({ request }) => request);
}

/** On a real cluster, or in a pod that only resembles a proxy, the port serves something else. */
function parseRecords(text = ''): RequestRecord[] | undefined {
  try {
    return (JSON.parse(text) as RequestRecord[]).filter((each) => each.downstream && each.decisions);
  } catch {
    return undefined;
  }
}
