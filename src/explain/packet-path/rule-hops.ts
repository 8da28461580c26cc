// The hops that netfilter rules make on a node: Services, NAT, NetworkPolicies and other filters.

import { ipOf } from '../../network/packets.ts';
import { formatList } from '../explanation.ts';
import { type Evidence, type Finding, headerOf } from './evidence.ts';
import { references } from './names.ts';
import type { MatchedRule, Step, Traversal } from './nftrace.ts';

const policyTable = 'network-policies';

/** The mode of kube-proxy that wrote a rule, if it did. */
const proxyModeOf = ({ table, chain }: MatchedRule) =>
  ({ 'kube-proxy': 'nftables', 'kube-portals': 'userspace' })[table] ??
  (chain.startsWith('KUBE-') ? 'iptables' : undefined);

/** nft prints iptables rules in its own syntax, with the counters from when the capture began. */
const formatRule = ({ chain, text }: MatchedRule) =>
  `${chain}: ${text}`.replace(/ packets \d+ bytes \d+/, '').replace(/ +/g, ' ');
const isDrop = ({ verdict }: MatchedRule) => verdict === 'drop';
const failureOf = ({ text }: MatchedRule) => (/\breject\b/i.test(text) ? 'refused' : 'dropped');

/** Leaves out the jumps that every packet takes from a base chain. */
const decisiveRules = ({ rules }: Step) =>
  rules.filter(({ chain, verdict }) => chain !== rules[0]?.chain || !verdict.startsWith('jump'));

interface Rewrite {
  hop: Finding;
  /** To the port of a userspace kube-proxy. */
  redirected: boolean;
}

/** The NAT of one end of the packet, if it left with another address than it came with. */
export function rewriteOf(
  evidence: Evidence,
  traversal: Traversal,
  end: 'source' | 'destination',
): Rewrite | undefined {
  const { node, steps, first } = traversal;
  const index = steps.findIndex(({ packet }) => packet[end] !== first.packet[end]);
  const [before, after] = [steps[index - 1], steps[index]];
  if (!before || !after) return undefined;
  const [from, to] = [before.packet[end], after.packet[end]];
  // Only a connection's first packet passes the NAT chains, which end with the rule that translates.
  const isNat = ({ text }: MatchedRule) => /\b([ds]nat|masquerade|redirect)\b/i.test(text);
  const natStep = steps
    .slice(0, index)
    .findLast(({ rules }) => rules.some((rule) => rule.verdict === 'accept' && isNat(rule)));
  const rule = natStep?.rules.at(-1);
  const applies = rule && /\b(snat|masquerade)\b/i.test(rule.text) === (end === 'source');
  const { names } = evidence;
  const common = { node, before: headerOf(before.packet), packet: headerOf(after.packet) };
  const conntrack = evidence.conntrack(node, first.packet);
  if (!natStep || !applies) {
    const description = `No rule is evaluated for a reply. Conntrack restores its ${end} from ${from} to ${to}, as the client expects.`;
    const objects = references('Service', end === 'source' ? names.service(to) : undefined);
    const hop: Finding = {
      ...common,
      kind: 'nat',
      label: `Reverse NAT to ${to}`,
      description,
      rules: conntrack,
      objects,
    };
    return { hop, redirected: false };
  }
  const rules = [...decisiveRules(natStep).map(formatRule), ...conntrack];
  const mode = proxyModeOf(rule);
  if (end === 'source') {
    const description = `The source becomes the node's address ${ipOf(to)}, so that the reply returns through this node.`;
    return {
      hop: { ...common, kind: 'nat', label: `Masquerade as ${ipOf(to)}`, description, rules },
      redirected: false,
    };
  }
  if (!mode) {
    const description = `A rule in the table ${rule.table} rewrites the destination from ${from} to ${to}.`;
    const objects = references('Pod', names.pod(to));
    return { hop: { ...common, kind: 'nat', label: `DNAT to ${to}`, description, rules, objects }, redirected: false };
  }
  const service = names.service(from);
  const redirected = mode === 'userspace';
  const matches = `${from} matches the rule for Service ${service?.metadata.name ?? from} (kube-proxy in ${mode} mode).`;
  const hop: Finding = {
    ...common,
    kind: 'service',
    label: `${redirected ? 'Redirect' : 'DNAT'} to ${to}`,
    description: redirected
      ? `${matches} It redirects the packet to a port where kube-proxy listens.`
      : `${matches} The kernel picks an endpoint and rewrites the destination to ${names.pod(to) ? `${names.describePod(to)} at ` : ''}${to}.`,
    rules,
    objects: [
      ...references('Service', service),
      ...references('EndpointSlice', ...(redirected ? [] : names.slices(service, to))),
    ],
  };
  return { hop, redirected };
}

/** One hop for each NetworkPolicy chain that the packet entered. */
export function policyHops({ names }: Evidence, { node, steps }: Traversal): Finding[] {
  return steps.flatMap(({ packet, rules }) =>
    rules.flatMap((jump): Finding[] => {
      const [, chain, direction] =
        (jump.table === policyTable && /^jump ((ingress|egress)-.*)/.exec(jump.verdict)) || [];
      if (direction !== 'ingress' && direction !== 'egress') return [];
      const address = direction === 'ingress' ? packet.destination : packet.source;
      const drop = rules.find((rule) => rule.chain === chain && isDrop(rule));
      const policies = names.policies(address, direction);
      const listed = formatList(policies.map(({ metadata }) => metadata.name ?? ''));
      const selected = `NetworkPolicy ${listed} ${policies.length > 1 ? 'select' : 'selects'} ${names.describePod(address)} for ${direction}`;
      return [
        {
          kind: 'policy',
          node,
          label: `${direction === 'ingress' ? 'Ingress' : 'Egress'} ${drop ? 'denied' : 'allowed'}`,
          description: `${selected}, and ${drop ? 'no rule allows this connection, so the packet is dropped' : 'a rule allows this connection'}.`,
          packet: headerOf(packet),
          rules: (drop ? [jump, drop] : [jump]).map(formatRule),
          objects: references('NetworkPolicy', ...policies),
          ...(drop && { failure: 'dropped' }),
        },
      ];
    }),
  );
}

/** The rule, other than a NetworkPolicy's, that dropped or rejected the packet. */
export function filterHop({ names }: Evidence, { node, last }: Traversal): Finding | undefined {
  const rule = last.rules.find(isDrop);
  if (!rule || rule.table === policyTable) return undefined;
  const failure = failureOf(rule);
  const action = failure === 'refused' ? 'rejects' : 'drops';
  const rules = decisiveRules(last).map(formatRule);
  const common = { node, packet: headerOf(last.packet), rules, failure } as const;
  const mode = proxyModeOf(rule);
  if (!mode) {
    const description = `A firewall rule in the table ${rule.table} ${action} the packet.`;
    return { ...common, kind: 'policy', label: 'Firewall rule', description };
  }
  const { destination } = last.packet;
  const service = names.service(destination);
  const subject = service ? `Service ${service.metadata.name}` : destination;
  const causes: [pattern: RegExp, label: string, cause: string][] = [
    [/invalid ports/, 'No such port', `${subject} has no port ${destination.split(':')[1]}`],
    [/unallocated/, 'No such Service', `No Service has the address ${ipOf(destination)}`],
    [/firewall/i, 'Source not allowed', `The source is not in the loadBalancerSourceRanges of ${subject}`],
    [/reject/i, 'No endpoints', `${subject} has no ready endpoints`],
  ];
  const [, label = 'No local endpoints', cause = `${subject} has no ready endpoints on this node`] =
    causes.find(([pattern]) => pattern.test(formatRule(rule))) ?? [];
  return {
    ...common,
    kind: 'service',
    label,
    description: `${cause}, so a rule of kube-proxy (${mode} mode) ${action} the packet.`,
    objects: [...references('Service', service), ...references('EndpointSlice', ...names.slices(service))],
  };
}
