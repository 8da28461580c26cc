// Converts NetworkPolicies (networking.k8s.io/v1) to one node's nftables rules. It is pure. A selected pod is isolated,
// and has only the connections that one of its policies allows. Other pods are unrestricted.
// A forwarded connection traverses its source's egress chain and its destination's ingress chain, where those pods are
// local and isolated. An allow rule returns, and the end of a chain drops. Replies are accepted. The node's own
// traffic, such as probes, is not forwarded and so not filtered.

import type {
  LabelSelector,
  Namespace,
  NetworkPolicy,
  NetworkPolicyEgressRule,
  NetworkPolicyIngressRule,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  Pod,
} from '../../api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../api/selection/labels.ts';
import { formatCidr, isIpv6Address, parseCidrBlock } from '../../api/util/ip.ts';
import { type Chain, chainName, renderTable } from '../nft.ts';

export interface PolicyObjects {
  policies: readonly NetworkPolicy[];
  pods: readonly Pod[];
  namespaces: readonly Namespace[];
}

type Direction = 'ingress' | 'egress';

type PolicyRule = NetworkPolicyIngressRule | NetworkPolicyEgressRule;

/** The pods that a rule's peers can select, and the labels of each namespace. */
interface PeerCandidates {
  pods: readonly Pod[];
  namespaceLabels: ReadonlyMap<string, Record<string, string>>;
}

/** nft rejects a comment of more than 128 bytes. */
const maxCommentLength = 120;

/** The whole table as a script for `nft -f`; the same input gives the same text. */
export function buildPolicyRules(nodeName: string, objects: PolicyObjects): string {
  const pods = objects.pods.filter(ownsIp);
  const namespaceLabels = new Map(objects.namespaces.map(({ metadata }) => [metadata.name, metadata.labels ?? {}]));
  const chains: Chain[] = [];
  /** Keyed by IP address, because a duplicate key makes nft reject the whole script. */
  const verdicts: Record<Direction, Map<string, string>> = { ingress: new Map(), egress: new Map() };
  for (const pod of pods.filter(({ spec }) => spec.nodeName === nodeName).sort(byName)) {
    const policies = objects.policies.filter((policy) => selects(policy, pod)).sort(byName);
    for (const direction of ['ingress', 'egress'] as const) {
      const limiting = policies.filter((policy) => limits(policy, direction));
      if (limiting.length === 0) continue;
      const name = chainName(direction, `${pod.metadata.namespace}/${pod.metadata.name}`);
      chains.push({ name, rules: chainRules(direction, pod, limiting, { pods, namespaceLabels }) });
      verdicts[direction].set(pod.status?.podIP ?? '', name);
    }
  }
  const dispatch = (field: 'saddr' | 'daddr', chainByIp: ReadonlyMap<string, string>) => {
    if (chainByIp.size === 0) return [];
    const jumps = [...chainByIp].map(([ip, name]) => `${ip} : jump ${name}`);
    return [`ip ${field} vmap { ${jumps.join(', ')} }`];
  };
  chains.unshift({
    name: 'forward',
    hook: 'type filter hook forward priority 10',
    rules: [
      'ct state established,related accept',
      ...dispatch('saddr', verdicts.egress),
      ...dispatch('daddr', verdicts.ingress),
    ],
  });
  return renderTable({ name: 'network-policies', comment: 'connections that NetworkPolicies allow', sets: [], chains });
}

const byName = (a: Pod | NetworkPolicy, b: Pod | NetworkPolicy) =>
  `${a.metadata.namespace}/${a.metadata.name}` < `${b.metadata.namespace}/${b.metadata.name}` ? -1 : 1;

/**
 * Whether the pod owns an IPv4 address. hostNetwork pods are neither isolated nor selected. A pod that lost its
 * sandbox still reports its old IP, which may have been reassigned.
 */
const ownsIp = ({ spec, status }: Pod) =>
  !spec.hostNetwork &&
  status?.podIP !== undefined &&
  !status.podIP.includes(':') &&
  status.phase !== 'Succeeded' &&
  status.phase !== 'Failed' &&
  !status.conditions?.some((each) => each.type === 'PodReadyToStartContainers' && each.status === 'False');

const matches = (selector: LabelSelector | undefined, labels: Record<string, string> | undefined) =>
  selectorMatches(labelSelectorAsSelector(selector ?? {}), labels);

export const selects = ({ metadata, spec }: NetworkPolicy, pod: Pod) =>
  metadata.namespace === pod.metadata.namespace && matches(spec.podSelector, pod.metadata.labels);

export function limits({ spec }: NetworkPolicy, direction: Direction): boolean {
  const types = spec.policyTypes ?? (spec.egress ? ['Ingress', 'Egress'] : ['Ingress']);
  return types.includes(direction === 'ingress' ? 'Ingress' : 'Egress');
}

/** The rules of an isolated pod's chain: what its policies allow, then a drop that names those policies. */
function chainRules(
  direction: Direction,
  pod: Pod,
  policies: readonly NetworkPolicy[],
  candidates: PeerCandidates,
): string[] {
  const allowed = new Set<string>();
  for (const { metadata, spec } of policies) {
    for (const policyRule of spec[direction] ?? []) {
      const rules = allowRules(direction, pod, policyRule, metadata.namespace ?? '', candidates);
      for (const rule of rules) allowed.add(rule);
    }
  }
  const policyNames = policies.map(({ metadata }) => metadata.name).join(', ');
  const comment = JSON.stringify(policyNames.slice(0, maxCommentLength));
  return [...allowed, `counter drop comment ${comment}`];
}

function peersOf(rule: PolicyRule): readonly NetworkPolicyPeer[] {
  if ('from' in rule) return rule.from ?? [];
  if ('to' in rule) return rule.to ?? [];
  return [];
}

function selectPeerPods(
  peers: readonly NetworkPolicyPeer[],
  policyNamespace: string,
  { pods, namespaceLabels }: PeerCandidates,
): Pod[] {
  return pods.filter(({ metadata }) =>
    peers.some(({ ipBlock, podSelector, namespaceSelector }) => {
      if (ipBlock || !matches(podSelector, metadata.labels)) return false;
      if (!namespaceSelector) return metadata.namespace === policyNamespace;
      return matches(namespaceSelector, namespaceLabels.get(metadata.namespace ?? ''));
    }),
  );
}

/** Drops IPv6 blocks, and rewrites legacy forms: nft reads a leading zero as octal, and rejects "::ffff:10.0.0.0". */
const ipv4Cidrs = (cidrs: readonly string[]): string[] =>
  cidrs.map(parseCidrBlock).flatMap((cidr) => (cidr && !isIpv6Address(cidr.ip) ? formatCidr(cidr) : []));

/** The nftables rules for one rule of a policy. */
function allowRules(
  direction: Direction,
  pod: Pod,
  policyRule: PolicyRule,
  policyNamespace: string,
  candidates: PeerCandidates,
): string[] {
  const peers = peersOf(policyRule);
  const ports = policyRule.ports ?? [];
  const peerAddress = direction === 'ingress' ? 'ip saddr' : 'ip daddr';
  const rules: string[] = [];

  /** Allows the rule's ports for some addresses. The pods at those addresses resolve an egress rule's named ports. */
  const allow = (addressMatch: string, peerPods: readonly Pod[]) => {
    const destinations = direction === 'ingress' ? [pod] : peerPods;
    for (const portMatch of portMatches(ports, destinations)) {
      const match = `${addressMatch} ${portMatch}`.trim();
      rules.push(match ? `${match} return` : 'return');
    }
  };
  const allowPods = (peerPods: readonly Pod[]) => {
    const addresses = peerPods.map(({ status }) => status?.podIP).sort();
    allow(`${peerAddress} { ${addresses.join(', ')} }`, peerPods);
  };

  // A rule without peers matches every address.
  if (peers.length === 0) allow('', candidates.pods);

  for (const { ipBlock } of peers) {
    if (!ipBlock) continue;
    const [cidr] = ipv4Cidrs([ipBlock.cidr]);
    if (!cidr) continue;
    const except = ipv4Cidrs(ipBlock.except ?? []);
    const exclusion = except.length > 0 ? ` ${peerAddress} != { ${except.join(', ')} }` : '';
    allow(`${peerAddress} ${cidr}${exclusion}`, []);
  }

  const selectedPods = selectPeerPods(peers, policyNamespace, candidates);
  const hasNamedPort = ports.some(({ port }) => typeof port === 'string');
  if (direction === 'egress' && hasNamedPort) {
    // A named port can have a different number in each destination pod.
    for (const destination of selectedPods) allowPods([destination]);
  } else if (selectedPods.length > 0) {
    allowPods(selectedPods);
  }
  return rules;
}

/** "meta l4proto tcp th dport { 80, 8000-8010 }" for each protocol; [""] matches all ports. */
function portMatches(ports: readonly NetworkPolicyPort[], targets: readonly Pod[]): string[] {
  if (ports.length === 0) return [''];
  const byProtocol = new Map<string, Set<string>>();
  for (const { protocol = 'TCP', port, endPort } of ports) {
    const numbers = byProtocol.get(protocol) ?? new Set();
    byProtocol.set(protocol, numbers);
    if (port === undefined) numbers.add('0-65535');
    else if (typeof port === 'number') numbers.add(endPort && endPort > port ? `${port}-${endPort}` : String(port));
    else for (const number of resolveNamedPort(port, protocol, targets)) numbers.add(number);
  }
  return [...byProtocol]
    .filter(([, numbers]) => numbers.size > 0)
    .map(
      ([protocol, numbers]) => `meta l4proto ${protocol.toLowerCase()} th dport { ${[...numbers].sort().join(', ')} }`,
    );
}

function resolveNamedPort(name: string, protocol: string, pods: readonly Pod[]): string[] {
  return pods
    .flatMap(({ spec }) => spec.containers)
    .flatMap((container) => container.ports ?? [])
    .filter((port) => port.name === name && (port.protocol ?? 'TCP') === protocol)
    .map((port) => String(port.containerPort));
}
