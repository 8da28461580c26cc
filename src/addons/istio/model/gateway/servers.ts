// Selects the servers of Istio Gateways that a proxy runs, and groups them by port. Upstream: MergeGateways.

import { maxPort } from '../../../../base/lib/integer-limits.ts';
import { keyOf } from '../../../../kubernetes/client/index.ts';
import type { RouteSource } from '../../../routing/model.ts';
import { classifyServer, type GatewayServer, serverHosts } from '../../api/gateways.ts';
import { hasLabels, type IstioGateway, proxyPorts } from '../../api/index.ts';
import type { ProxyScope } from '../scope.ts';
import { sourceOf } from '../snapshot.ts';

export interface Server {
  gateway: IstioGateway;
  spec: GatewayServer;
  source: RouteSource;
  /** The kind of VirtualService route that it uses. "tls" is passed through, by SNI. */
  routeKind: 'http' | 'tls' | 'tcp';
  encrypted: boolean;
}

export const reservedPorts: readonly number[] = [
  proxyPorts.admin,
  proxyPorts.status,
  proxyPorts.health,
  proxyPorts.metrics,
];

/** A Gateway names the port of the proxy's Service, and the proxy listens on its target port. */
export function targetPortOf({ snapshot, pod, workload }: ProxyScope, port: number): number {
  const target = snapshot.services
    .filter(
      ({ metadata, spec }) =>
        metadata.namespace === workload.namespace && spec.selector && hasLabels(workload.labels, spec.selector),
    )
    .flatMap(({ spec }) => spec.ports ?? [])
    .find((each) => each.port === port && each.protocol !== 'UDP')?.targetPort;
  if (typeof target !== 'string') return target ?? port;
  const containerPorts = pod.spec.containers.flatMap(({ ports }) => ports ?? []);
  return containerPorts.find(({ name }) => name === target)?.containerPort ?? port;
}

/** Servers can share a port only if the Host header or SNI tells them apart. */
function conflict(server: Server, other: Server): string | undefined {
  const subject = `${other.source.fieldPath} of Gateway ${keyOf(other.gateway)}`;
  if (server.encrypted && other.encrypted) {
    const taken = new Set(serverHosts(other.spec));
    const host = serverHosts(server.spec).find((each) => taken.has(each));
    return host && `${subject} already serves TLS for ${host} on this port`;
  }
  const mergeable = [server, other].every(({ routeKind, encrypted }) => routeKind === 'http' && !encrypted);
  return mergeable ? undefined : `${subject} already uses this port for ${other.spec.port.protocol}`;
}

/** Listening on all addresses instead would expose a server that is meant for the pod alone. */
const bindProblem = ({ spec: { bind } }: Server) =>
  bind && bind !== '0.0.0.0' && bind !== '::' ? `the proxy cannot listen only on ${bind}` : undefined;

/**
 * By the port that the proxy listens on. A selector applies across namespaces, and the older server wins a conflict.
 */
export function serversByPort(scope: ProxyScope, usedPorts: readonly number[]): Map<number, Server[]> {
  const { snapshot, workload } = scope;
  const byPort = new Map<number, Server[]>();
  for (const gateway of snapshot.gateways.filter(({ spec }) => hasLabels(workload.labels, spec?.selector))) {
    const servers = scope.isolated(gateway, () =>
      (gateway.spec?.servers ?? []).map((spec, index) => ({
        gateway,
        spec,
        source: sourceOf(gateway, `spec.servers[${index}]`),
        ...classifyServer(spec),
      })),
    );
    for (const server of servers) {
      const port = targetPortOf(scope, server.spec.port.number);
      const others = byPort.get(port) ?? [];
      const isUnavailable = port < 1 || port > maxPort || reservedPorts.includes(port) || usedPorts.includes(port);
      const problem = isUnavailable
        ? `port ${port} is not available in pod ${keyOf(scope.pod)}`
        : (bindProblem(server) ?? others.map((other) => conflict(server, other)).find(Boolean));
      if (problem) snapshot.report(gateway, `${server.source.fieldPath} is ignored: ${problem}`);
      else byPort.set(port, [...others, server]);
    }
  }
  return byPort;
}
