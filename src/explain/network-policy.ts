// What a NetworkPolicy does, in words: to which pods, and what it leaves them.

import type {
  LabelSelector,
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  Pod,
} from '../api/generated/types.ts';
import { counted, type Explanation, listed } from './explanation.ts';
import { limits, selects } from './policies.ts';
import type { World } from './world.ts';

interface Rule {
  peers: readonly NetworkPolicyPeer[];
  ports: readonly NetworkPolicyPort[];
}

export async function explainPolicy(world: World, policy: NetworkPolicy): Promise<Explanation> {
  const { metadata, spec } = policy;
  const pods = (await world.list<Pod>('Pod', metadata.namespace)).filter((pod) => selects(policy, pod));
  if (pods.length === 0)
    return {
      state: 'waiting',
      sentence: `It holds nothing back: the namespace ${metadata.namespace} has no pods${selectorInWords(spec.podSelector)}.`,
      mend: {
        words: 'It holds for such pods as soon as they are there.',
        command: `kubectl get pods -n ${metadata.namespace} --show-labels`,
      },
    };
  const inward = (spec.ingress ?? []).map(({ from = [], ports = [] }) => ({ peers: from, ports }));
  const outward = (spec.egress ?? []).map(({ to = [], ports = [] }) => ({ peers: to, ports }));
  const may = [
    ...(limits(policy, 'Ingress') ? [`be called by ${rulesInWords(inward)}`] : []),
    ...(limits(policy, 'Egress') ? [`call ${rulesInWords(outward)}`] : []),
  ];
  const others = (await world.list<NetworkPolicy>('NetworkPolicy', metadata.namespace))
    .filter((other) => other.metadata.name !== metadata.name && pods.some((pod) => selects(other, pod)))
    .map((other) => `\`${other.metadata.name}\``);
  const besides =
    others.length > 0 ? ` What ${listed(others)} ${others.length === 1 ? 'allows' : 'allow'} is allowed too.` : '';
  const deaf = limits(policy, 'Egress') && others.length === 0 && !outward.some(mayReachDns);
  return {
    state: 'well',
    sentence: `It lets ${counted(pods.length, 'pod')} ${may.join(', and ')}.${besides}${deaf ? ' DNS is not among that, so no name can be looked up.' : ''}`,
  };
}

/** Errs towards yes: whom a rule names in other namespaces, or by address, is not looked up. */
const mayReachDns = ({ peers, ports }: Rule): boolean =>
  (peers.length === 0 || peers.some(({ ipBlock, namespaceSelector }) => ipBlock ?? namespaceSelector)) &&
  (ports.length === 0 ||
    ports.some(
      ({ protocol, port = 53, endPort }) =>
        protocol === 'UDP' && (typeof port === 'string' || (port <= 53 && (endPort ?? port) >= 53)),
    ));

function rulesInWords(rules: readonly Rule[]): string {
  const each = rules.map(({ peers, ports }) => {
    const who = peers.length === 0 ? 'anybody' : peers.map(peerInWords).join(' or ');
    return ports.length === 0 ? who : `${who} on ${listed(ports.map(portInWords))}`;
  });
  return each.join('; or ') || 'nobody';
}

export const portInWords = ({ port, endPort, protocol = 'TCP' }: NetworkPolicyPort): string =>
  `${protocol}${port === undefined ? '' : ` ${port}`}${endPort ? ` to ${endPort}` : ''}`;

export function peerInWords({ ipBlock, podSelector, namespaceSelector }: NetworkPolicyPeer): string {
  if (ipBlock)
    return `addresses in ${ipBlock.cidr}${ipBlock.except?.length ? ` but not in ${listed(ipBlock.except)}` : ''}`;
  const pods = `pods${selectorInWords(podSelector)}`;
  return namespaceSelector ? `${pods} of namespaces${selectorInWords(namespaceSelector) || ' of any name'}` : pods;
}

function selectorInWords(selector: LabelSelector | undefined): string {
  const labels = Object.entries(selector?.matchLabels ?? {}).map(([key, value]) => `${key}=${value}`);
  const rest = (selector?.matchExpressions ?? []).map(({ key, operator, values }) =>
    `${key} ${operator} ${(values ?? []).join(', ')}`.trim(),
  );
  const all = [...labels, ...rest];
  return all.length > 0 ? ` with \`${all.join(', ')}\`` : '';
}
