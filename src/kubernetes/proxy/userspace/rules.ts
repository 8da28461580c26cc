// The kernel rules of the userspace mode, which redirect Service traffic to kube-proxy's local ports.

import { commentOf, type Table } from '../nft.ts';
import type { ProxyNode, Route } from '../routes.ts';

export const tableName = 'kube-portals';

/** One match expression for each of the route's addresses. */
export function matchesOf(route: Route, { nodeIp }: ProxyNode): string[] {
  const at = (ip: string, port: number) => `ip daddr ${ip} ${route.protocol} dport ${port}`;
  const addresses = [route.clusterIp, ...route.outerIps].map((ip) => at(ip, route.portNumber));
  return route.nodePort > 0 ? [...addresses, at(nodeIp, route.nodePort)] : addresses;
}

export function buildTable(redirects: readonly [route: Route, port: number][], node: ProxyNode): Table {
  const chain = (name: string, hook: string, action: string) => ({
    name,
    hook: `type nat hook ${hook} priority -100`,
    rules: redirects.flatMap(([route, port]) =>
      matchesOf(route, node).map((match) => `${match} ${action}:${port} ${commentOf(route.title)}`),
    ),
  });
  return {
    name: tableName,
    comment: 'redirects Services to the ports of kube-proxy',
    sets: [],
    // Local packets use DNAT: a redirect would send them to loopback, from which UDP replies cannot return.
    chains: [
      chain('from-others', 'prerouting', 'redirect to '),
      chain('from-node', 'output', `dnat to ${node.nodeIp}`),
    ],
  };
}
