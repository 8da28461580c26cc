// Converts routes to iptables rules, with the chains of upstream's pkg/proxy/iptables/proxier.go. It is pure.
// KUBE-SERVICES matches a packet's destination linearly and jumps to the Service's KUBE-SVC chain. That picks a random
// endpoint's KUBE-SEP chain, which applies DNAT. Marked packets are masqueraded in POSTROUTING. Untranslated Service
// traffic is rejected in the filter table.

import { addressOf, type ProxyEndpoint } from '../endpoints.ts';
import { shortHash } from '../nft.ts';
import type { ProxyNode, Route } from '../routes.ts';

/** The rules of one table, by chain. */
export class Chains extends Map<string, string[]> {
  add(chain: string, comment: string, rule: string): void {
    const rules = this.get(chain) ?? [];
    this.set(chain, rules);
    rules.push(comment ? `-m comment --comment "${comment}" ${rule}` : rule);
  }
}

export type Tables = Record<'filter' | 'nat', Chains>;

const mark = '0x4000';
const emptyChains = (...names: string[]) => new Chains(names.map((name) => [name, []]));

export function buildTables(routes: readonly Route[], node: ProxyNode): Tables {
  const filter = emptyChains('KUBE-SERVICES', 'KUBE-EXTERNAL-SERVICES', 'KUBE-FORWARD', 'KUBE-PROXY-FIREWALL');
  const nat = emptyChains('KUBE-SERVICES', 'KUBE-NODEPORTS');
  for (const route of routes) {
    addDestinations({ filter, nat }, route);
    if (route.exposed && route.served) addExternalChain(nat, route, node);
    addPickChain(nat, route, 'SVC', node);
    addPickChain(nat, route, 'SVL', node);
    for (const endpoint of route.endpoints) addEndpointChain(nat, route, endpoint);
  }
  nat.add('KUBE-SERVICES', 'kubernetes service nodeports', `-d ${node.nodeIp}/32 -j KUBE-NODEPORTS`);
  nat.add('KUBE-MARK-MASQ', '', `-j MARK --or-mark ${mark}`);
  nat.add('KUBE-POSTROUTING', '', `-m mark ! --mark ${mark}/${mark} -j RETURN`);
  nat.add('KUBE-POSTROUTING', '', `-j MARK --xor-mark ${mark}`);
  nat.add('KUBE-POSTROUTING', 'kubernetes service traffic requiring SNAT', '-j MASQUERADE --random-fully');
  filter.add('KUBE-FORWARD', 'kubernetes forwarding rules', `-m mark --mark ${mark}/${mark} -j ACCEPT`);
  return { filter, nat };
}

function chainOf(kind: 'SVC' | 'SVL' | 'EXT' | 'FW' | 'SEP', route: Route, endpoint?: ProxyEndpoint): string {
  const address = endpoint ? addressOf(endpoint) : '';
  const key = `${route.title}/${route.protocol}${address}`;
  const hash = shortHash(key) + shortHash(`#${key}`);
  return `KUBE-${kind}-${hash}`;
}

function matchPort({ protocol }: Route, port: number): string {
  // The nodes' iptables lacks the sctp match extension.
  if (protocol === 'sctp') return `-p sctp -m multiport --dports ${port}`;
  return `-p ${protocol} -m ${protocol} --dport ${port}`;
}

const matchAddress = (route: Route, ip: string) => `-d ${ip}/32 ${matchPort(route, route.portNumber)}`;
const internalKind = (route: Route) => (route.internalLocal ? 'SVL' : 'SVC');

function addDestinations({ filter, nat }: Tables, route: Route): void {
  const { title, served } = route;
  const refuse = (chain: string, match: string) => {
    if (served) filter.add(chain, `${title} has no local endpoints`, `${match} -j DROP`);
    else filter.add(chain, `${title} has no endpoints`, `${match} -j REJECT`);
  };
  const jump = (ip: string, what: string, chain: string) =>
    nat.add('KUBE-SERVICES', `${title} ${what}`, `${matchAddress(route, ip)} -j ${chain}`);

  if (route.internal.length > 0) jump(route.clusterIp, 'cluster IP', chainOf(internalKind(route), route));
  else refuse('KUBE-SERVICES', matchAddress(route, route.clusterIp));
  if (route.external.length === 0) {
    for (const ip of route.outerIps) refuse('KUBE-EXTERNAL-SERVICES', matchAddress(route, ip));
    if (route.nodePort > 0) {
      refuse('KUBE-EXTERNAL-SERVICES', `-m addrtype --dst-type LOCAL ${matchPort(route, route.nodePort)}`);
    }
  }
  if (!served) return;

  const external = chainOf('EXT', route);
  const firewall = chainOf('FW', route);
  const ranges = route.loadBalancerIps.length > 0 ? route.loadBalancerSourceRanges : [];
  if (route.nodePort > 0) nat.add('KUBE-NODEPORTS', title, `${matchPort(route, route.nodePort)} -j ${external}`);
  for (const ip of route.externalIps) jump(ip, 'external IP', external);
  for (const range of ranges) nat.add(firewall, `${title} loadbalancer IP`, `-s ${range} -j ${external}`);
  for (const ip of route.loadBalancerIps) {
    jump(ip, 'loadbalancer IP', ranges.length > 0 ? firewall : external);
    if (ranges.length > 0) {
      filter.add('KUBE-PROXY-FIREWALL', `${title} not let in by ${firewall}`, `${matchAddress(route, ip)} -j DROP`);
    }
  }
}

/**
 * Masquerades external traffic, unless the Local policy preserves its source IP. Pods and the node bypass that policy.
 */
function addExternalChain(nat: Chains, route: Route, { clusterCidr }: ProxyNode): void {
  const add = (what: string, rule: string) =>
    nat.add(chainOf('EXT', route), what ? `${what} for ${route.title}` : '', rule);
  const cluster = chainOf('SVC', route);
  if (!route.externalLocal) {
    add('masquerade traffic', '-j KUBE-MARK-MASQ');
    add('', `-j ${cluster}`);
    return;
  }
  if (clusterCidr) add('pod traffic', `-s ${clusterCidr} -j ${cluster}`);
  add('masquerade LOCAL traffic', '-m addrtype --src-type LOCAL -j KUBE-MARK-MASQ');
  add('route LOCAL traffic', `-m addrtype --src-type LOCAL -j ${cluster}`);
  if (route.local.length > 0) add('', `-j ${chainOf('SVL', route)}`);
}

/** Picks uniformly among n endpoints: the first with probability 1/n, else the second with 1/(n - 1), and so on. */
function addPickChain(nat: Chains, route: Route, kind: 'SVC' | 'SVL', { clusterCidr }: ProxyNode): void {
  const endpoints = kind === 'SVC' ? route.cluster : route.local;
  if (endpoints.length === 0) return;
  const { title, affinitySeconds } = route;
  const chain = chainOf(kind, route);
  const pick = (endpoint: ProxyEndpoint, match: string) =>
    nat.add(chain, `${title} -> ${addressOf(endpoint)}`, `${match}-j ${chainOf('SEP', route, endpoint)}`);
  if (clusterCidr && kind === internalKind(route)) {
    nat.add(
      chain,
      `${title} cluster IP`,
      `! -s ${clusterCidr} ${matchAddress(route, route.clusterIp)} -j KUBE-MARK-MASQ`,
    );
  }
  if (affinitySeconds > 0) {
    for (const endpoint of endpoints) {
      const clientList = chainOf('SEP', route, endpoint);
      pick(endpoint, `-m recent --name ${clientList} --rcheck --seconds ${affinitySeconds} --reap `);
    }
  }
  for (const [i, endpoint] of endpoints.entries()) {
    const left = endpoints.length - i;
    const probability = (1 / left).toFixed(10);
    pick(endpoint, left === 1 ? '' : `-m statistic --mode random --probability ${probability} `);
  }
}

function addEndpointChain(nat: Chains, route: Route, endpoint: ProxyEndpoint): void {
  const chain = chainOf('SEP', route, endpoint);
  const recordAffinity = route.affinitySeconds > 0 ? `-m recent --name ${chain} --set ` : '';
  nat.add(chain, route.title, `-s ${endpoint.ip}/32 -j KUBE-MARK-MASQ`);
  nat.add(chain, route.title, `${recordAffinity}-p ${route.protocol} -j DNAT --to-destination ${addressOf(endpoint)}`);
}
