// Describes which pods a NetworkPolicy selects and which traffic it allows.

import { pluralize } from '../../../base/lib/pluralize.ts';
import type {
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  Pod,
} from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import type { Cause } from '../../causes/cause.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { code, type Explanation, formatList } from '../../explanation.ts';
import { field } from '../../observation.ts';
import { type Rule as CauseRule, causesOf } from '../../rules/rule.ts';
import { limits } from './isolation.ts';
import { defectIn } from './observations.ts';
import { describePeer, describePort, policyCauses, type Side } from './policy-causes.ts';
import { selects } from './policy-selector.ts';

export interface Rule {
  peers: readonly NetworkPolicyPeer[];
  ports: readonly NetworkPolicyPort[];
}

export const rulesOf = (spec: NetworkPolicy['spec'], side: Side): Rule[] =>
  side === 'Ingress'
    ? (spec.ingress ?? []).map(({ from = [], ports = [] }) => ({ peers: from, ports }))
    : (spec.egress ?? []).map(({ to = [], ports = [] }) => ({ peers: to, ports }));

export const rulesField = (policy: NetworkPolicy, side: Side) =>
  side === 'Ingress'
    ? field(policy, 'spec.ingress', policy.spec.ingress)
    : field(policy, 'spec.egress', policy.spec.egress);

const sides = ['Ingress', 'Egress'] as const;

const selectedBy = async (reader: ClusterReader, policy: NetworkPolicy) =>
  (await reader.list<Pod>('Pod', policy.metadata.namespace)).filter((pod) => selects(policy, pod));

/** The names of the other policies that select one of its pods. */
async function overlapping(reader: ClusterReader, policy: NetworkPolicy): Promise<string[]> {
  const pods = await selectedBy(reader, policy);
  return (await reader.list<NetworkPolicy>('NetworkPolicy', policy.metadata.namespace))
    .filter((other) => other.metadata.name !== policy.metadata.name && pods.some((pod) => selects(other, pod)))
    .map((other) => other.metadata.name);
}

export async function explainPolicy(reader: ClusterReader, policy: NetworkPolicy): Promise<Explanation> {
  const { metadata, spec } = policy;
  const pods = await selectedBy(reader, policy);
  if (pods.length === 0) {
    const place = defectIn(policy, field(policy, 'spec.podSelector', spec.podSelector));
    const unused = policyCauses.policySelectsNoPod({ ...place, selector: spec.podSelector });
    return { state: 'waiting', sentence: '', findings: [unused] };
  }

  const limited = sides.filter((side) => limits(policy, side));
  const allowed = limited.map((side) => rulesInWords(rulesOf(spec, side), side, metadata.namespace));
  const others = (await overlapping(reader, policy)).map(code);
  const allow = others.length === 1 ? 'allows' : 'allow';
  const besides = others[0] ? ` Policies are additive: what ${formatList(others)} ${allow} is allowed too.` : '';
  const findings = await causesOf(reader, 'networkPolicy', policy);
  return {
    state: 'ok',
    warning: findings.length > 0,
    sentence: `It selects ${pluralize(pods.length, 'pod')} and allows ${allowed.join(', and ')}.${besides}`,
    findings,
  };
}

export const ignoredPolicyRules: CauseRule<NetworkPolicy> = (_, policy) => {
  const place = defectIn(policy, field(policy, 'spec.policyTypes', policy.spec.policyTypes));
  return sides
    .filter((side) => !limits(policy, side) && rulesOf(policy.spec, side).length > 0)
    .map((side) => policyCauses.policyIgnoresRules({ ...place, side }));
};

export const unmatchedPolicyPeers: CauseRule<NetworkPolicy> = (reader, policy) =>
  Promise.all(
    sides
      .filter((side) => limits(policy, side))
      .flatMap((side) =>
        rulesOf(policy.spec, side).flatMap(({ peers }, rule) =>
          peers.map((peer, index) => {
            const place = defectIn(policy, rulesField(policy, side));
            const path = `${place.field}[${rule}].${side === 'Ingress' ? 'from' : 'to'}[${index}]`;
            return unmatchedPeer(reader, peer, { ...place, field: path });
          }),
        ),
      ),
  );

async function unmatchedPeer(
  reader: ClusterReader,
  { ipBlock, podSelector, namespaceSelector }: NetworkPolicyPeer,
  place: ReturnType<typeof defectIn>,
): Promise<Cause | undefined> {
  if (ipBlock) return undefined;
  if (namespaceSelector) {
    const found = (await reader.list('Namespace')).some(({ metadata }) => matches(namespaceSelector, metadata.labels));
    const isEmpty = !namespaceSelector.matchExpressions?.length && matches(namespaceSelector, {});
    if (found || isEmpty || reader.unread?.has('Namespace')) return undefined;
    return policyCauses.policyPeerHasNoNamespace({ ...place, selector: namespaceSelector });
  }
  const pods = (await reader.list<Pod>('Pod')).filter(({ metadata }) => matches(podSelector, metadata.labels));
  const namespaces = [...new Set(pods.map(({ metadata }) => metadata.namespace ?? ''))];
  if (namespaces.length === 0 || namespaces.includes(place.object.namespace ?? '')) return undefined;
  return policyCauses.policyPeerIsElsewhere({ ...place, selector: podSelector, namespaces });
}

export const policyWithoutDns: CauseRule<NetworkPolicy> = async (reader, policy) => {
  if (!limits(policy, 'Egress') || rulesOf(policy.spec, 'Egress').some(mayReachDns)) return undefined;
  if ((await overlapping(reader, policy)).length > 0) return undefined;
  return policyCauses.policyOmitsDns(defectIn(policy, rulesField(policy, 'Egress')));
};

const dnsPort = 53;

function mayBeDnsPort({ protocol, port = dnsPort, endPort }: NetworkPolicyPort): boolean {
  if (protocol !== 'UDP') return false;
  return typeof port === 'string' || (port <= dnsPort && dnsPort <= (endPort ?? port));
}

/** Errs towards true: peers in other namespaces and IP blocks are not resolved. */
export function mayReachDns({ peers, ports }: Rule): boolean {
  const allowsPeer = peers.length === 0 || peers.some(({ ipBlock, namespaceSelector }) => ipBlock ?? namespaceSelector);
  const allowsPort = ports.length === 0 || ports.some(mayBeDnsPort);
  return allowsPeer && allowsPort;
}

function rulesInWords(rules: readonly Rule[], side: Side, home: string | undefined): string {
  const each = rules.map(({ peers, ports }) => {
    const who = peers.length === 0 ? 'anywhere' : peers.map((peer) => describePeer(peer, home)).join(' or ');
    return ports.length === 0 ? who : `${who} on ${formatList(ports.map(describePort))}`;
  });
  if (each.length === 0) return `no ${side.toLowerCase()}`;
  const direction = side === 'Ingress' ? 'ingress from' : 'egress to';
  return `${direction} ${each.join('; or ')}`;
}
