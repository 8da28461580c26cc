// The rules that stand for one port of a Service, in the order in which a packet meets them, each group with a sentence. They come from the functions that
// kube-proxy writes its own with.

import type { ProxyMode } from './backend.ts';
import { addressOf } from './endpoints.ts';
import { buildTables } from './iptables/rules.ts';
import { buildTable } from './nftables/rules.ts';
import type { ProxyNode, Route } from './routes.ts';
import { matchesOf, tableName } from './userspace/rules.ts';

type Stage = 'find' | 'fence' | 'outside' | 'pick' | 'rewrite' | 'refuse';

export interface Station {
  sentence: string;
  rules: string[];
}

/** What prints a mode's rules in a node's shell. */
export const listing: Record<ProxyMode, string> = {
  nftables: 'nft list table ip kube-proxy',
  iptables: 'iptables-save',
  userspace: `nft list table ip ${tableName}`,
};

export function accountOf(mode: ProxyMode, route: Route, node: ProxyNode): Station[] {
  if (mode === 'userspace') return inUserspace(route, node);
  const rules = (mode === 'nftables' ? inNftables : inIptables)(route, node);
  return Object.entries(sentencesOf(route))
    .map(([stage, sentence]) => ({ sentence, rules: rules[stage as Stage] }))
    .filter((station) => station.rules.length > 0);
}

const sticks = ({ affinitySeconds: seconds }: Route) =>
  seconds > 0 ? ` A client that was here in the last ${seconds} s gets the one it had.` : '';

function sentencesOf(route: Route): Record<Stage, string> {
  const { clusterIp, portNumber, nodePort, endpoints, internal, internalLocal } = route;
  const here = internalLocal && internal.length > 0;
  const count = (here ? internal : route.cluster).length;
  const where = here ? ' on this node' : '';
  const [first] = endpoints;
  return {
    find: `No machine has the address ${clusterIp}. The kernel knows a packet for its port ${portNumber}${nodePort ? `, or for the node's port ${nodePort},` : ''} as one for this Service.`,
    fence: `Only ${route.loadBalancerSourceRanges.join(', ')} may use the load balancer's address.`,
    outside: route.externalLocal
      ? 'Who comes from outside keeps their address, and is served by pods on this node only.'
      : "Who comes from outside gets the node's address, so that the answer comes back this way.",
    pick: `${count === 1 ? `There is one endpoint${where} to choose` : `Chance picks one of ${count} endpoints${where}, once for each connection`}.${sticks(route)}`,
    rewrite: `The packet's destination becomes the address of that endpoint${first ? `, ${endpoints.length > 1 ? 'such as ' : ''}${addressOf(first)}` : ''}. The answer is rewritten back.`,
    refuse: route.served
      ? 'What must stay on this node is dropped without a word: the endpoints are all elsewhere.'
      : 'There is no endpoint, so a connection is refused at once.',
  };
}

function inNftables(route: Route, node: ProxyNode): Record<Stage, string[]> {
  const { sets, chains } = buildTable([route], node);
  const elements = (prefix: string) => sets.flatMap((set) => (set.name.startsWith(prefix) ? set.elements : []));
  const rules = (kinds: RegExp) =>
    chains.flatMap((chain) => (kinds.test(chain.name) && chain.name.includes('/') ? chain.rules : []));
  return {
    find: elements('service-'),
    fence: rules(/^firewall/),
    outside: rules(/^external/),
    pick: rules(/^(service|local)/),
    rewrite: rules(/^endpoint/),
    refuse: elements('no-endpoint-'),
  };
}

function inIptables(route: Route, node: ProxyNode): Record<Stage, string[]> {
  const tables = buildTables([route], node);
  const always = buildTables([], node);
  const rules = (table: keyof typeof tables, kinds: RegExp) =>
    [...tables[table]]
      .filter(([chain]) => kinds.test(chain))
      .flatMap(([chain, all]) =>
        all
          .filter((rule) => !always[table].get(chain)?.includes(rule))
          .map((rule) => `-A ${chain} ${rule.replace(/^-m comment --comment ".*?" /, '')}`),
      );
  return {
    find: rules('nat', /-(SERVICES|NODEPORTS)$/),
    fence: rules('nat', /-FW-/),
    outside: rules('nat', /-EXT-/),
    pick: rules('nat', /-SV[CL]-/),
    rewrite: rules('nat', /-SEP-/),
    refuse: rules('filter', /-SERVICES$/),
  };
}

function inUserspace(route: Route, node: ProxyNode): Station[] {
  if (route.protocol === 'sctp') return [{ sentence: 'This mode carries no SCTP.', rules: [] }];
  const carried = `kube-proxy calls its endpoints in turn and copies every byte both ways, so they see the node as their client.${sticks(route)}`;
  return [
    {
      sentence: 'The kernel leads the connection to a port of this node, where kube-proxy itself waits.',
      rules: matchesOf(route, node).map((match) => `${match} redirect`),
    },
    { sentence: route.served ? carried : 'There is no endpoint, so kube-proxy hangs up.', rules: [] },
  ];
}
