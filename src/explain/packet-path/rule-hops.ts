// The hops that netfilter rules make on a node: Services, NAT, NetworkPolicies and other filters.

import { ipOf, portOf } from '../../nodes/network/packets.ts';
import { formatList } from '../explanation.ts';
import { type Evidence, type Finding, headerOf } from './evidence.ts';
import { references } from './names.ts';
import type { MatchedRule, Step, Traversal } from './nftrace.ts';

const policyTable = 'network-policies';
const policyJump = /^jump (?<chain>(?<direction>ingress|egress)-.*)/;
const ruleCounters = / packets \d+ bytes \d+/;
const anyNat = /\b([ds]nat|masquerade|redirect)\b/i;
const sourceNat = /\b(snat|masquerade)\b/i;

/** The mode of kube-proxy that wrote a rule, if it did. */
function proxyModeOf({ table, chain }: MatchedRule) {
  if (table === 'kube-proxy') return 'nftables';
  if (table === 'kube-portals') return 'userspace';
  return chain.startsWith('KUBE-') ? 'iptables' : undefined;
}

/** nft prints iptables rules in its own syntax, with the counters from when the capture began. */
const formatRule = ({ chain, text }: MatchedRule) => `${chain}: ${text}`.replace(ruleCounters, '').replace(/ +/g, ' ');
const isDrop = ({ verdict }: MatchedRule) => verdict === 'drop';
const failureOf = ({ text }: MatchedRule) => (/\breject\b/i.test(text) ? 'refused' : 'dropped');

/** Leaves out the jumps that every packet takes from a base chain. */
const decisiveRules = ({ rules }: Step) =>
  rules.filter(({ chain, verdict }) => chain !== rules[0]?.chain || !verdict.startsWith('jump'));

interface Rewrite {
  hop: Finding;
  /** Whether the packet was redirected to the port of a userspace kube-proxy. */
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
  const before = steps[index - 1];
  const after = steps[index];
  if (!before || !after) return undefined;
  const from = before.packet[end];
  const to = after.packet[end];

  // Only a connection's first packet passes the NAT chains, which end with the rule that translates.
  const translates = ({ verdict, text }: MatchedRule) => verdict === 'accept' && anyNat.test(text);
  const natStep = steps.slice(0, index).findLast(({ rules }) => rules.some(translates));
  const rule = natStep?.rules.at(-1);
  const translatedEnd = rule && sourceNat.test(rule.text) ? 'source' : 'destination';

  const { names } = evidence;
  const common = { node, before: headerOf(before.packet), packet: headerOf(after.packet) };
  const conntrack = evidence.conntrack(node, first.packet);
  if (!natStep || !rule || translatedEnd !== end) {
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
  const endpoint = names.pod(to) ? `${names.describePod(to)} at ${to}` : to;
  const slices = redirected ? [] : names.slices(service, to);
  const hop: Finding = {
    ...common,
    kind: 'service',
    label: redirected ? `Redirect to ${to}` : `DNAT to ${to}`,
    description: redirected
      ? `${matches} It redirects the packet to a port where kube-proxy listens.`
      : `${matches} The kernel picks an endpoint and rewrites the destination to ${endpoint}.`,
    rules,
    objects: [...references('Service', service), ...references('EndpointSlice', ...slices)],
  };
  return { hop, redirected };
}

/** Undefined unless the rule jumps to a NetworkPolicy chain. */
function policyHop({ names }: Evidence, node: string, { packet, rules }: Step, jump: MatchedRule): Finding | undefined {
  if (jump.table !== policyTable) return undefined;
  const { chain, direction } = policyJump.exec(jump.verdict)?.groups ?? {};
  if (direction !== 'ingress' && direction !== 'egress') return undefined;

  const address = direction === 'ingress' ? packet.destination : packet.source;
  const drop = rules.find((rule) => rule.chain === chain && isDrop(rule));
  const policies = names.policies(address, direction);
  const listed = formatList(policies.map(({ metadata }) => metadata.name ?? ''));
  const verb = policies.length > 1 ? 'select' : 'selects';
  const selected = `NetworkPolicy ${listed} ${verb} ${names.describePod(address)} for ${direction}`;
  const title = direction === 'ingress' ? 'Ingress' : 'Egress';
  const outcome = drop ? 'no rule allows this connection, so the packet is dropped' : 'a rule allows this connection';
  return {
    kind: 'policy',
    node,
    label: drop ? `${title} denied` : `${title} allowed`,
    description: `${selected}, and ${outcome}.`,
    packet: headerOf(packet),
    rules: (drop ? [jump, drop] : [jump]).map(formatRule),
    objects: references('NetworkPolicy', ...policies),
    ...(drop && { failure: 'dropped' }),
  };
}

/** One hop for each NetworkPolicy chain that the packet entered. */
export function policyHops(evidence: Evidence, { node, steps }: Traversal): Finding[] {
  const hops = steps.flatMap((step) => step.rules.map((rule) => policyHop(evidence, node, step, rule)));
  return hops.filter((hop) => hop !== undefined);
}

/** Why kube-proxy wrote a rule that drops or rejects packets, from the rule's text. */
function proxyFilterReason(rule: string, subject: string, destination: string): { label: string; cause: string } {
  if (rule.includes('invalid ports')) {
    return { label: 'No such port', cause: `${subject} has no port ${portOf(destination)}` };
  }
  if (rule.includes('unallocated')) {
    return { label: 'No such Service', cause: `No Service has the address ${ipOf(destination)}` };
  }
  if (/firewall/i.test(rule)) {
    return { label: 'Source not allowed', cause: `The source is not in the loadBalancerSourceRanges of ${subject}` };
  }
  if (/reject/i.test(rule)) return { label: 'No endpoints', cause: `${subject} has no ready endpoints` };
  return { label: 'No local endpoints', cause: `${subject} has no ready endpoints on this node` };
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
  const { label, cause } = proxyFilterReason(formatRule(rule), subject, destination);
  return {
    ...common,
    kind: 'service',
    label,
    description: `${cause}, so a rule of kube-proxy (${mode} mode) ${action} the packet.`,
    objects: [...references('Service', service), ...references('EndpointSlice', ...names.slices(service))],
  };
}
