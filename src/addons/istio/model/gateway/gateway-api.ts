// Translates the Gateway API Gateways that a proxy serves to filter chains.

import type { Gateway } from '../../../gateway-api/api.ts';
import { proxyName, proxySelector } from '../../../gateway-api/controller/proxy-objects.ts';
import { type ResolvedListener, resolveGateway, servedListeners } from '../../../gateway-api/model/gateway.ts';
import { hostnameOf, virtualHosts } from '../../../gateway-api/model/proxy-config.ts';
import type { Problem, Snapshot } from '../../../gateway-api/model/snapshot.ts';
import { hasLabels, oldestFirst, resolveHost } from '../../api/index.ts';
import type { ProxyScope } from '../scope.ts';
import { childOf, sourceOf } from '../snapshot.ts';
import { meshRoutes } from './http-routes.ts';
import { type GatewayChain, httpChain, serverNamesOf } from './istio-gateway.ts';
import { targetPortOf } from './servers.ts';

/** The Service, in the Gateway's namespace, that a Hostname address names. istiod then deploys no proxy. */
export function manualService(gateway: Gateway): string | undefined {
  const [address, another] = gateway.spec.addresses ?? [];
  if (address?.type !== 'Hostname' || !address.value || another) return undefined;
  const [name = ''] = address.value.split('.');
  return resolveHost(address.value, gateway) === resolveHost(name, gateway) ? name : undefined;
}

export function addressProblem(gateway: Gateway): Problem | undefined {
  if (manualService(gateway) || !gateway.spec.addresses?.some(({ type }) => type !== 'IPAddress')) return undefined;
  return {
    reason: 'UnsupportedAddress',
    message: `The address must be an IPAddress, or a single Hostname of the form ${resolveHost('SERVICE', gateway)}`,
  };
}

function isServedBy({ workload, snapshot }: ProxyScope, gateway: Gateway): boolean {
  if (gateway.metadata.namespace !== workload.namespace) return false;
  const name = manualService(gateway);
  if (!name)
    return workload.serviceAccount === proxyName(gateway) && hasLabels(workload.labels, proxySelector(gateway));
  const selector = snapshot.services.find(
    ({ metadata }) => metadata.namespace === workload.namespace && metadata.name === name,
  )?.spec.selector;
  return selector !== undefined && hasLabels(workload.labels, selector);
}

type GatewayListener = ResolvedListener & { gateway: Gateway };

/** The HTTP status for a request whose host belongs to another listener than its connection does. */
const misdirectedRequest = 421;

function portChains(scope: ProxyScope, snapshot: Snapshot, port: number, listeners: GatewayListener[]): GatewayChain[] {
  const hostsOf = (listener: GatewayListener) =>
    virtualHosts(listener, listeners, (routes) => meshRoutes(scope, snapshot, routes)).map((host) => ({
      name: `${host.domains[0]}:${listener.spec.port}`,
      ...host,
    }));
  const [first] = listeners;
  if (first && !first.keyPair) return [httpChain(`http.${port}`, first.spec.port, listeners.flatMap(hostsOf))];
  return listeners.map((listener) => {
    const { gateway, spec, keyPair, clientCa } = listener;
    const source = sourceOf(gateway, `spec.listeners[${gateway.spec.listeners.indexOf(spec)}]`);
    const misdirected = listeners
      .filter((other) => other !== listener)
      .map((other) => ({
        domains: [hostnameOf(other)],
        routes: [{ source, directResponse: { status: misdirectedRequest } }],
      }));
    const name = `https.${spec.port}.${spec.name}.${source.name}.${source.namespace}`;
    return {
      ...httpChain(name, spec.port, [...hostsOf(listener), ...misdirected]),
      serverNames: serverNamesOf([hostnameOf(listener)]),
      tls: {
        source: childOf(source, 'tls'),
        mode: clientCa ? 'MUTUAL' : 'SIMPLE',
        certificate: keyPair?.cert,
        privateKey: keyPair?.key,
        caCertificates: clientCa,
      },
    };
  });
}

/** By the port that the proxy listens on. Several Gateways can share a manually deployed proxy. */
export function gatewayApiChains(scope: ProxyScope): Map<number, GatewayChain[]> {
  const { gatewayApi: snapshot, report } = scope.snapshot;
  if (!snapshot) return new Map();
  const byPort = new Map<number, GatewayListener[]>();
  for (const gateway of oldestFirst(snapshot.gateways)) {
    if (!isServedBy(scope, gateway)) continue;
    const resolved = resolveGateway(snapshot, gateway);
    if (!resolved) continue;
    for (const listener of servedListeners(resolved)) {
      const { name, protocol, hostname } = listener.spec;
      const port = targetPortOf(scope, listener.spec.port);
      const others = byPort.get(port) ?? [];
      const conflicting = others.find(({ spec }) => spec.protocol !== protocol || spec.hostname === hostname);
      if (conflicting)
        report(
          gateway,
          `listener ${name} is ignored: it conflicts with listener ${conflicting.spec.name} of Gateway ${conflicting.gateway.metadata.name}`,
        );
      else byPort.set(port, [...others, { ...listener, gateway }]);
    }
  }
  return new Map([...byPort].map(([port, listeners]) => [port, portChains(scope, snapshot, port, listeners)]));
}
