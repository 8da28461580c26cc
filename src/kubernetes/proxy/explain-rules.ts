// Explains the rules of one Service port, grouped in the order in which a packet traverses them. The rules come from
// kube-proxy's own generators.

import type { ProxyMode } from './backend.ts';
import { addressOf } from './endpoints.ts';
import { buildTables } from './iptables/rules.ts';
import { buildTable } from './nftables/rules.ts';
import type { ProxyNode, Route } from './routes.ts';
import { matchesOf, tableName } from './userspace/rules.ts';

type Stage = 'find' | 'firewall' | 'external' | 'pick' | 'rewrite' | 'refuse';

export interface RuleGroup {
  sentence: string;
  rules: string[];
}

/** The node shell command that lists each mode's rules. */
export const listing: Record<ProxyMode, string> = {
  nftables: 'nft list table ip kube-proxy',
  iptables: 'iptables-save',
  userspace: `nft list table ip ${tableName}`,
};

export function explainRules(mode: ProxyMode, route: Route, node: ProxyNode): RuleGroup[] {
  if (mode === 'userspace') return inUserspace(route, node);
  const rules = mode === 'nftables' ? inNftables(route, node) : inIptables(route, node);
  return Object.entries(sentencesOf(route))
    .map(([stage, sentence]) => ({ sentence, rules: rules[stage as Stage] }))
    .filter((group) => group.rules.length > 0);
}

const affinityNote = ({ affinitySeconds: seconds }: Route) =>
  seconds > 0 ? ` With session affinity, a client that connected in the last ${seconds} s gets the same endpoint.` : '';

function sentencesOf(route: Route): Record<Stage, string> {
  const { clusterIp, portNumber, nodePort, endpoints, internal, internalLocal } = route;
  const isLocalOnly = internalLocal && internal.length > 0;
  const count = (isLocalOnly ? internal : route.cluster).length;
  const where = isLocalOnly ? ' on this node' : '';
  const choice =
    count === 1
      ? `There is one endpoint${where} to choose`
      : `One of ${count} endpoints${where} is chosen at random for each connection`;
  const orNodePort = nodePort ? `, or for the NodePort ${nodePort},` : '';
  const suchAs = endpoints.length > 1 ? 'such as ' : '';
  const example = endpoints[0] ? `, ${suchAs}${addressOf(endpoints[0])}` : '';

  return {
    find: `The ClusterIP ${clusterIp} is virtual: no interface has it. The kernel matches packets for its port ${portNumber}${orNodePort} to this Service.`,
    firewall: `Only ${route.loadBalancerSourceRanges.join(', ')} may use the load balancer's address.`,
    external: route.externalLocal
      ? 'External traffic keeps its source IP address and goes only to pods on this node.'
      : "External traffic is masqueraded (SNAT) to the node's IP address, so that replies return through this node.",
    pick: `${choice}.${affinityNote(route)}`,
    rewrite: `DNAT rewrites the packet's destination to that endpoint${example}. Connection tracking reverses this for replies.`,
    refuse: route.served
      ? 'Traffic with a Local traffic policy is dropped, because this node has no endpoint.'
      : 'There is no endpoint, so a connection is refused at once.',
  };
}

function inNftables(route: Route, node: ProxyNode): Record<Stage, string[]> {
  const { sets, chains } = buildTable([route], node);
  const elements = (prefix: string) =>
    sets.filter(({ name }) => name.startsWith(prefix)).flatMap((set) => set.elements);
  const rules = (kinds: RegExp) =>
    chains.filter(({ name }) => kinds.test(name) && name.includes('/')).flatMap((chain) => chain.rules);
  return {
    find: elements('service-'),
    firewall: rules(/^firewall/),
    external: rules(/^external/),
    pick: rules(/^(service|local)/),
    rewrite: rules(/^endpoint/),
    refuse: elements('no-endpoint-'),
  };
}

function inIptables(route: Route, node: ProxyNode): Record<Stage, string[]> {
  const tables = buildTables([route], node);
  const baseTables = buildTables([], node);
  const rules = (table: keyof typeof tables, kinds: RegExp) => {
    const lines: string[] = [];
    for (const [chain, chainRules] of tables[table]) {
      if (!kinds.test(chain)) continue;
      for (const rule of chainRules) {
        if (baseTables[table].get(chain)?.includes(rule)) continue;
        const withoutComment = rule.replace(/^-m comment --comment ".*?" /, '');
        lines.push(`-A ${chain} ${withoutComment}`);
      }
    }
    return lines;
  };
  return {
    find: rules('nat', /-(SERVICES|NODEPORTS)$/),
    firewall: rules('nat', /-FW-/),
    external: rules('nat', /-EXT-/),
    pick: rules('nat', /-SV[CL]-/),
    rewrite: rules('nat', /-SEP-/),
    refuse: rules('filter', /-SERVICES$/),
  };
}

function inUserspace(route: Route, node: ProxyNode): RuleGroup[] {
  if (route.protocol === 'sctp') return [{ sentence: 'This mode does not support SCTP.', rules: [] }];
  const proxied = `kube-proxy connects to the endpoints round-robin and proxies the data, so they see the node as their client.${affinityNote(route)}`;
  return [
    {
      sentence: 'The kernel redirects the connection to a local port on which kube-proxy listens.',
      rules: matchesOf(route, node).map((match) => `${match} redirect`),
    },
    { sentence: route.served ? proxied : 'There is no endpoint, so kube-proxy closes the connection.', rules: [] },
  ];
}
