// Converts NetworkPolicies (networking.k8s.io/v1) to one node's nftables rules. It is pure. A selected pod is isolated,
// and has only the connections that one of its policies allows. Other pods are unrestricted.
// A forwarded connection traverses its source's egress chain and its destination's ingress chain, where those pods are
// local and isolated. An allow rule returns, and the end of a chain drops. Replies are accepted. The node's own
// traffic, such as probes, is not forwarded and so not filtered.

import type {
  LabelSelector,
  Namespace,
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  Pod,
} from '../../api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../api/selection/labels.ts';
import { type Chain, chainName, renderTable } from '../nft.ts';

export interface PolicyObjects {
  policies: readonly NetworkPolicy[];
  pods: readonly Pod[];
  namespaces: readonly Namespace[];
}

type Direction = 'ingress' | 'egress';

/** The whole table as a script for `nft -f`; the same input gives the same text. */
export function buildPolicyRules(nodeName: string, objects: PolicyObjects): string {
  const pods = objects.pods.filter(ownsIp);
  const labels = new Map(objects.namespaces.map(({ metadata }) => [metadata.name, metadata.labels ?? {}]));
  const chains: Chain[] = [];
  /** Keyed by IP address, because a duplicate key makes nft reject the whole script. */
  const verdicts: Record<Direction, Map<string, string>> = { ingress: new Map(), egress: new Map() };
  for (const pod of pods.filter(({ spec }) => spec.nodeName === nodeName).sort(byName)) {
    const policies = objects.policies.filter((policy) => selects(policy, pod)).sort(byName);
    for (const direction of ['ingress', 'egress'] as const) {
      const limiting = policies.filter((policy) => limits(policy, direction));
      if (limiting.length === 0) continue;
      const name = chainName(direction, `${pod.metadata.namespace}/${pod.metadata.name}`);
      const rules = limiting.flatMap((policy) =>
        (policy.spec[direction] ?? []).flatMap((rule) => {
          const peers = ('from' in rule ? rule.from : 'to' in rule ? rule.to : undefined) ?? [];
          return allowRules(direction, pod, peers, rule.ports ?? [], policy.metadata.namespace ?? '', pods, labels);
        }),
      );
      const names = limiting.map(({ metadata }) => metadata.name).join(', ');
      chains.push({ name, rules: [...new Set(rules), `counter drop comment ${JSON.stringify(names.slice(0, 120))}`] });
      verdicts[direction].set(pod.status?.podIP ?? '', name);
    }
  }
  const dispatch = (what: string, chainOf: ReadonlyMap<string, string>) =>
    chainOf.size > 0
      ? [`ip ${what} vmap { ${[...chainOf].map(([ip, name]) => `${ip} : jump ${name}`).join(', ')} }`]
      : [];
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
 * Whether the pod owns an IP address. hostNetwork pods are neither isolated nor selected. A pod that lost its sandbox
 * still reports its old IP, which may have been reassigned.
 */
const ownsIp = ({ spec, status }: Pod) =>
  !spec.hostNetwork &&
  status?.podIP !== undefined &&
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

/** The nftables rules for one rule of a policy. */
function allowRules(
  direction: Direction,
  pod: Pod,
  peers: readonly NetworkPolicyPeer[],
  ports: readonly NetworkPolicyPort[],
  namespace: string,
  pods: readonly Pod[],
  labels: ReadonlyMap<string, Record<string, string>>,
): string[] {
  const side = direction === 'ingress' ? 'saddr' : 'daddr';
  const blocks = peers.flatMap(({ ipBlock }) => (ipBlock && !ipBlock.cidr.includes(':') ? [ipBlock] : []));
  const chosen = pods.filter((each) =>
    peers.some(
      ({ ipBlock, podSelector, namespaceSelector }) =>
        !ipBlock &&
        matches(podSelector, each.metadata.labels) &&
        (namespaceSelector
          ? matches(namespaceSelector, labels.get(each.metadata.namespace ?? ''))
          : each.metadata.namespace === namespace),
    ),
  );
  // A named port is resolved for each destination pod, and can differ between them.
  const targets = direction === 'ingress' ? [pod] : chosen;
  const toPorts = (of: readonly Pod[]) => portMatches(ports, of);
  const rules: string[] = [];
  if (peers.length === 0) for (const port of toPorts(direction === 'ingress' ? [pod] : pods)) rules.push(port);
  for (const { cidr, except = [] } of blocks) {
    const exclusion = except.length > 0 ? ` ip ${side} != { ${except.join(', ')} }` : '';
    for (const port of toPorts(direction === 'ingress' ? [pod] : []))
      rules.push(`ip ${side} ${cidr}${exclusion} ${port}`);
  }
  if (chosen.length > 0) {
    const named = direction === 'egress' && ports.some(({ port }) => typeof port === 'string');
    const groups = named ? chosen.map((each) => [each]) : [chosen];
    for (const group of groups) {
      const addresses = group.map(({ status }) => status?.podIP).sort();
      for (const port of toPorts(named ? group : targets)) rules.push(`ip ${side} { ${addresses.join(', ')} } ${port}`);
    }
  }
  return rules.map((rule) => `${rule.trim()} return`.trim());
}

/** "meta l4proto tcp th dport { 80, 8000-8010 }" for each protocol; [""] matches all ports. */
function portMatches(ports: readonly NetworkPolicyPort[], targets: readonly Pod[]): string[] {
  if (ports.length === 0) return [''];
  const byProtocol = new Map<string, Set<string>>();
  for (const { protocol = 'TCP', port, endPort } of ports) {
    const numbers = byProtocol.get(protocol) ?? new Set();
    byProtocol.set(protocol, numbers);
    if (port === undefined) numbers.add('0-65535');
    else if (typeof port === 'number') numbers.add(endPort ? `${port}-${endPort}` : String(port));
    else
      for (const { spec } of targets)
        for (const each of spec.containers.flatMap((container) => container.ports ?? []))
          if (each.name === port && (each.protocol ?? 'TCP') === protocol) numbers.add(String(each.containerPort));
  }
  return [...byProtocol].flatMap(([protocol, numbers]) =>
    numbers.size === 0 ? [] : [`meta l4proto ${protocol.toLowerCase()} th dport { ${[...numbers].sort().join(', ')} }`],
  );
}
