// NetworkPolicies to nftables rules of one node: a pure function. What the API says (networking.k8s.io/v1): a pod that some policy selects takes, or makes, only the
// connections that one of its policies allows; any other pod is open.
//
// How a packet goes: every connection that is forwarded passes the chain of its source, if that pod is here and its egress is limited, and the chain of its destination,
// if that one is here and its ingress is limited. An allowing rule returns; the end of a chain drops. Answers pass. What the node itself sends (probes) is not forwarded.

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
  const pods = objects.pods.filter(hasPlace);
  const labels = new Map(objects.namespaces.map(({ metadata }) => [metadata.name, metadata.labels ?? {}]));
  const chains: Chain[] = [];
  /** By address, of which each has one: nft takes no rule at all otherwise. */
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
          return allowing(direction, pod, peers, rule.ports ?? [], policy.metadata.namespace ?? '', pods, labels);
        }),
      );
      const names = limiting.map(({ metadata }) => metadata.name).join(', ');
      chains.push({ name, rules: [...new Set(rules), `counter drop comment ${JSON.stringify(names.slice(0, 120))}`] });
      verdicts[direction].set(pod.status?.podIP ?? '', name);
    }
  }
  const look = (what: string, chainOf: ReadonlyMap<string, string>) =>
    chainOf.size > 0
      ? [`ip ${what} vmap { ${[...chainOf].map(([ip, name]) => `${ip} : jump ${name}`).join(', ')} }`]
      : [];
  chains.unshift({
    name: 'forward',
    hook: 'type filter hook forward priority 10',
    rules: [
      'ct state established,related accept',
      ...look('saddr', verdicts.egress),
      ...look('daddr', verdicts.ingress),
    ],
  });
  return renderTable({ name: 'network-policies', comment: 'connections that NetworkPolicies allow', sets: [], chains });
}

const byName = (a: Pod | NetworkPolicy, b: Pod | NetworkPolicy) =>
  `${a.metadata.namespace}/${a.metadata.name}` < `${b.metadata.namespace}/${b.metadata.name}` ? -1 : 1;

/**
 * Pods with an address of their own: those on their node's network are not limited, and no selector means them. One that lost its sandbox still names the address it had,
 * which may be another's by now.
 */
const hasPlace = ({ spec, status }: Pod) =>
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

/** The rules that let through what one rule of a policy allows. */
function allowing(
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
  // a port by name is the destination's: of each pod that is spoken to, another number perhaps
  const targets = direction === 'ingress' ? [pod] : chosen;
  const toPorts = (of: readonly Pod[]) => portMatches(ports, of);
  const rules: string[] = [];
  if (peers.length === 0) for (const port of toPorts(direction === 'ingress' ? [pod] : pods)) rules.push(port);
  for (const { cidr, except = [] } of blocks) {
    const but = except.length > 0 ? ` ip ${side} != { ${except.join(', ')} }` : '';
    for (const port of toPorts(direction === 'ingress' ? [pod] : [])) rules.push(`ip ${side} ${cidr}${but} ${port}`);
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

/** "meta l4proto tcp th dport { 80, 8000-8010 }" for each protocol; [""] where every port will do. */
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
