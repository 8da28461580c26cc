// Converts routes to nftables rules, with the chains and maps of upstream's pkg/proxy/nftables/proxier.go and its
// README. It is pure.
// `services` looks up a packet's destination in service-ips or service-nodeports, and goes to the Service's chain. That
// picks a random endpoint's chain, which applies DNAT. Packets whose replies must return through this node get mark
// 0x4000 and are masqueraded. The filter chains reject destinations without endpoints, or drop them if only the Local
// policy leaves none.

import type { ProxyEndpoint } from '../endpoints.ts';
import { type Chain, chainName, commentOf, type NftSet, type Table } from '../nft.ts';
import type { ProxyNode, Route } from '../routes.ts';

const mark = '0x4000';

export function buildTable(routes: readonly Route[], node: ProxyNode): Table {
  const out = new Rules(node);
  for (const route of routes) out.add(route);
  return out.table();
}

class Rules {
  private readonly node: ProxyNode;
  private readonly clusterIps = new Set<string>();
  private readonly serviceIps = new Map<string, string>();
  private readonly serviceNodePorts = new Map<string, string>();
  private readonly noEndpointServices = new Map<string, string>();
  private readonly noEndpointNodePorts = new Map<string, string>();
  private readonly firewallIps = new Map<string, string>();
  private readonly chains: Chain[] = [];
  private readonly affinitySets: NftSet[] = [];

  constructor(node: ProxyNode) {
    this.node = node;
  }

  add(port: Route): void {
    const { protocol, title, internal, external, served } = port;
    const path = `${port.namespace}/${port.name}/${protocol}/${port.port}`;
    const clusterChain = chainName('service', path);
    const localChain = chainName('local', path);
    const externalChain = chainName('external', path);
    const at = (ip: string, number = port.portNumber) => `${ip} . ${protocol} . ${number}`;

    this.clusterIps.add(port.clusterIp);
    const refusal = served ? 'drop' : 'goto reject-chain';
    // Services may share an external IP, and nft rejects the whole script if a key has two verdicts.
    const refuse = (map: Map<string, string>, key: string) => {
      if (!map.has(key)) map.set(key, `${key} ${commentOf(title)} : ${refusal}`);
    };

    if (internal.length > 0)
      this.serviceIps.set(at(port.clusterIp), `goto ${port.internalLocal ? localChain : clusterChain}`);
    else refuse(this.noEndpointServices, at(port.clusterIp));
    for (const ip of port.outerIps) {
      if (served) this.serviceIps.set(at(ip), `goto ${externalChain}`);
      if (external.length === 0) refuse(this.noEndpointServices, at(ip));
    }
    if (port.nodePort > 0) {
      const key = `${protocol} . ${port.nodePort}`;
      if (served) this.serviceNodePorts.set(key, `goto ${externalChain}`);
      if (external.length === 0) refuse(this.noEndpointNodePorts, key);
    }
    this.addFirewall(port, path, at);

    if (port.exposed && served) this.addExternalChain(port, externalChain, clusterChain, localChain);
    if (port.cluster.length > 0) this.addPickChain(port, path, clusterChain, port.cluster, !port.internalLocal);
    if (port.local.length > 0) this.addPickChain(port, path, localChain, port.local, port.internalLocal);
    for (const endpoint of port.endpoints) this.addEndpointChain(port, path, endpoint);
  }

  table(): Table {
    const { node } = this;
    const entries = (map: Map<string, string>) => [...map].map(([key, verdict]) => `${key} : ${verdict}`);
    const address = 'ipv4_addr . inet_proto . inet_service : verdict';
    const nodePort = 'inet_proto . inet_service : verdict';
    const map = (name: string, type: string, comment: string, elements: string[]): NftSet => ({
      kind: 'map',
      name,
      type,
      comment,
      elements,
    });
    const sets: NftSet[] = [
      {
        kind: 'set',
        name: 'cluster-ips',
        type: 'ipv4_addr',
        comment: 'Active ClusterIPs',
        elements: [...this.clusterIps].sort(),
      },
      {
        kind: 'set',
        name: 'nodeport-ips',
        type: 'ipv4_addr',
        comment: 'IPs that accept NodePort traffic',
        elements: [node.nodeIp],
      },
      map('no-endpoint-services', address, 'services without endpoints: rejected or dropped', [
        ...this.noEndpointServices.values(),
      ]),
      map('no-endpoint-nodeports', nodePort, 'node ports without endpoints: rejected or dropped', [
        ...this.noEndpointNodePorts.values(),
      ]),
      map('firewall-ips', address, 'destinations with loadBalancerSourceRanges', entries(this.firewallIps)),
      map('service-ips', address, 'ClusterIP, ExternalIP and LoadBalancer IP traffic', entries(this.serviceIps)),
      map('service-nodeports', nodePort, 'NodePort traffic', entries(this.serviceNodePorts)),
      ...this.affinitySets,
    ];
    return {
      name: 'kube-proxy',
      comment: 'rules for kube-proxy',
      sets,
      chains: [...this.chains, ...baseChains(node)],
    };
  }

  /** Masquerades external traffic, unless the Local policy preserves its source IP. Pods count as internal clients. */
  private addExternalChain(port: Route, name: string, clusterChain: string, localChain: string): void {
    const rules: string[] = [];
    const { clusterCidr } = this.node;
    if (port.externalLocal) {
      if (clusterCidr) rules.push(`ip saddr ${clusterCidr} goto ${clusterChain} comment "short-circuit pod traffic"`);
      rules.push(`fib saddr type local jump mark-for-masquerade comment "masquerade local traffic"`);
      rules.push(`fib saddr type local goto ${clusterChain} comment "short-circuit local traffic"`);
      if (port.local.length > 0) rules.push(`goto ${localChain}`);
    } else rules.push('jump mark-for-masquerade', `goto ${clusterChain}`);
    this.chains.push({ name, rules });
  }

  /** The chain that picks an endpoint, each with the same chance. */
  private addPickChain(
    port: Route,
    path: string,
    name: string,
    endpoints: ProxyEndpoint[],
    servesClusterIp: boolean,
  ): void {
    const rules: string[] = [];
    const { clusterCidr } = this.node;
    if (servesClusterIp && clusterCidr)
      rules.push(
        `ip daddr ${port.clusterIp} ${port.protocol} dport ${port.portNumber} ip saddr != ${clusterCidr} jump mark-for-masquerade`,
      );
    if (port.affinitySeconds > 0)
      for (const endpoint of endpoints)
        rules.push(`ip saddr @${affinityName(path, endpoint)} goto ${endpointChainName(path, endpoint)}`);
    const choices = endpoints.map((endpoint, index) => `${index} : goto ${endpointChainName(path, endpoint)}`);
    rules.push(`numgen random mod ${endpoints.length} vmap { ${choices.join(', ')} }`);
    this.chains.push({ name, rules });
  }

  private addEndpointChain(port: Route, path: string, endpoint: ProxyEndpoint): void {
    const rules = [`ip saddr ${endpoint.ip} jump mark-for-masquerade`];
    if (port.affinitySeconds > 0) {
      const name = affinityName(path, endpoint);
      rules.push(`update @${name} { ip saddr }`);
      this.affinitySets.push({
        kind: 'set',
        name,
        type: 'ipv4_addr',
        options: ['flags dynamic, timeout', `timeout ${port.affinitySeconds}s`],
        elements: [],
      });
    }
    rules.push(`meta l4proto ${port.protocol} dnat to ${endpoint.ip}:${endpoint.port}`);
    this.chains.push({ name: endpointChainName(path, endpoint), rules });
  }

  /** Drops traffic to the load balancer's addresses unless its source is in loadBalancerSourceRanges. */
  private addFirewall(port: Route, path: string, at: (ip: string) => string): void {
    const ranges = port.loadBalancerSourceRanges;
    if (ranges.length === 0 || port.loadBalancerIps.length === 0) return;
    const name = chainName('firewall', path);
    this.chains.push({ name, rules: [`ip saddr { ${[...ranges].sort().join(', ')} } return`, 'drop'] });
    for (const ip of port.loadBalancerIps) this.firewallIps.set(at(ip), `goto ${name}`);
  }
}

function endpointChainName(path: string, endpoint: ProxyEndpoint): string {
  return chainName('endpoint', `${path}__${endpoint.ip}/${endpoint.port}`);
}

function affinityName(path: string, endpoint: ProxyEndpoint): string {
  return chainName('affinity', `${path}__${endpoint.ip}/${endpoint.port}`);
}

function baseChains(node: ProxyNode): Chain[] {
  const unallocated = node.serviceCidr
    ? [`ip daddr { ${node.serviceCidr} } drop comment "Drop traffic to unallocated ClusterIPs"`]
    : [];
  return [
    {
      name: 'filter-prerouting',
      hook: 'type filter hook prerouting priority -110',
      rules: ['ct state new jump firewall-check'],
    },
    {
      name: 'filter-input',
      hook: 'type filter hook input priority 0',
      rules: ['ct state new jump nodeport-endpoints-check', 'ct state new jump service-endpoints-check'],
    },
    {
      name: 'filter-forward',
      hook: 'type filter hook forward priority 0',
      rules: ['ct state new jump service-endpoints-check', 'ct state new jump cluster-ips-check'],
    },
    {
      name: 'filter-output',
      hook: 'type filter hook output priority -110',
      rules: ['ct state new jump firewall-check'],
    },
    {
      name: 'filter-output-post-dnat',
      hook: 'type filter hook output priority -90',
      rules: ['ct state new jump service-endpoints-check', 'ct state new jump cluster-ips-check'],
    },
    { name: 'nat-prerouting', hook: 'type nat hook prerouting priority -100', rules: ['jump services'] },
    { name: 'nat-output', hook: 'type nat hook output priority -100', rules: ['jump services'] },
    { name: 'nat-postrouting', hook: 'type nat hook postrouting priority 100', rules: ['jump masquerading'] },
    { name: 'firewall-check', rules: ['ip daddr . meta l4proto . th dport vmap @firewall-ips'] },
    {
      name: 'nodeport-endpoints-check',
      rules: ['ip daddr @nodeport-ips meta l4proto . th dport vmap @no-endpoint-nodeports'],
    },
    { name: 'service-endpoints-check', rules: ['ip daddr . meta l4proto . th dport vmap @no-endpoint-services'] },
    {
      name: 'cluster-ips-check',
      rules: ['ip daddr @cluster-ips reject comment "Reject traffic to invalid ports of ClusterIPs"', ...unallocated],
    },
    { name: 'reject-chain', rules: ['reject'] },
    {
      name: 'services',
      rules: [
        'ip daddr . meta l4proto . th dport vmap @service-ips',
        'ip daddr @nodeport-ips meta l4proto . th dport vmap @service-nodeports',
      ],
    },
    { name: 'mark-for-masquerade', rules: [`meta mark set meta mark or ${mark}`] },
    {
      name: 'masquerading',
      rules: [`meta mark & ${mark} == 0 return`, `meta mark set meta mark xor ${mark}`, 'masquerade fully-random'],
    },
  ];
}
