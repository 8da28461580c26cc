// Validates a VirtualService.

import { quote } from '../../../kubernetes/api/status.ts';
import { hostCovers, hostsOverlap, type L4Route, meshGateway, type VirtualService } from '../api/index.ts';
import { checkExportTo, checkHost, checkLabels, checkPort, checkSubnet, type Findings, isLabel } from './common.ts';
import { checkDestinations, checkHttpRoute } from './http-route.ts';

/** For `split`: yields the parts before and after the first slash. */
const firstSlash = /\/(.*)/s;

function* checkGateways(gateways: readonly string[] = []): Findings {
  for (const gateway of gateways) {
    const [namespace = '', name] = gateway.split(firstSlash);
    if (name === undefined) yield* checkHost(gateway);
    else if (!namespace || !name) yield 'config namespace and gateway name cannot be empty';
    else if (namespace !== '.' && !isLabel(namespace)) yield `invalid value for namespace: ${quote(namespace)}`;
    else if (!isLabel(name)) yield `invalid value for gateway name: ${quote(name)}`;
  }
}

function* checkL4Route({ match = [], route }: L4Route, protocol: 'TCP' | 'TLS', hosts: readonly string[]): Findings {
  if (protocol === 'TLS' && match.length === 0) yield 'TLS route must have at least one match condition';
  for (const { sniHosts = [], destinationSubnets = [] } of match) {
    if (protocol === 'TLS' && sniHosts.length === 0) yield 'TLS match must have at least one SNI host';
    for (const sni of sniHosts)
      if (!hosts.some((host) => hostCovers(host, sni)))
        yield `SNI host ${quote(sni)} is not a compatible subset of any of the virtual service hosts: [${hosts.join(', ')}]`;
    for (const subnet of destinationSubnets) yield* checkSubnet(subnet);
  }
  if (!route?.length) yield `${protocol} route is required`;
  yield* checkDestinations(route);
}

export function* checkVirtualService({ spec = {} }: VirtualService): Findings {
  const { hosts = [], gateways = [], http = [], tls = [], tcp = [] } = spec;
  if (hosts.length === 0) {
    for (const [name, list] of Object.entries({ gateways, 'tls route': tls, 'tcp route': tcp }))
      if (list.length > 0) yield `delegate virtual service must have no ${name} specified`;
    if (http.some(({ delegate }) => delegate)) yield 'delegate HTTP route cannot contain delegate';
  }
  yield* checkGateways(gateways);
  if (hosts.includes('*') && (gateways.length === 0 || gateways.includes(meshGateway)))
    yield 'wildcard host * is not allowed for virtual services bound to the mesh gateway';
  for (const [index, host] of hosts.entries()) {
    yield* checkHost(host);
    const other = hosts.slice(index + 1).find((each) => hostsOverlap(host, each));
    if (other) yield `duplicate hosts in virtual service: ${host} & ${other}`;
  }
  const rules = [...http, ...tls, ...tcp];
  if (rules.length === 0) yield 'http, tcp or tls must be provided in virtual service';
  for (const rule of http) yield* checkHttpRoute(rule);
  for (const rule of tls) yield* checkL4Route(rule, 'TLS', hosts);
  for (const rule of tcp) yield* checkL4Route(rule, 'TCP', hosts);
  for (const rule of rules)
    for (const match of rule.match ?? []) {
      if (match.port) yield* checkPort(match.port);
      yield* checkLabels(match.sourceLabels);
      yield* checkGateways(match.gateways);
    }
  yield* checkExportTo(spec.exportTo);
}
