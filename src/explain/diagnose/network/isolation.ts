// Finds pairs of pods that NetworkPolicies isolate from each other. A pair is isolated only if no port is allowed
// between them.

import type { Namespace, NetworkPolicy, NetworkPolicyPeer, Pod } from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { containsCidr } from '../../../kubernetes/api/util/ip.ts';
import { selects } from './policy-selector.ts';

/** Keys of two pods; the first cannot call the second. */
export interface IsolatedPair {
  from: string;
  to: string;
}

const keyOf = ({ metadata }: Pod) => `${metadata.namespace}/${metadata.name}`;

/** Whether a policy restricts traffic in this direction. */
export function limits({ spec }: NetworkPolicy, type: 'Ingress' | 'Egress'): boolean {
  if (spec.policyTypes) return spec.policyTypes.includes(type);
  return type === 'Ingress' || Boolean(spec.egress);
}

/** `home`: the policy's namespace. `namespaceLabels`: those of the pod's namespace. */
export function matchesPeer(
  { ipBlock, podSelector, namespaceSelector }: NetworkPolicyPeer,
  pod: Pod,
  home: string | undefined,
  namespaceLabels: Record<string, string> | undefined,
): boolean {
  if (ipBlock) {
    return within(pod.status?.podIP, ipBlock.cidr) && !ipBlock.except?.some((each) => within(pod.status?.podIP, each));
  }
  if (!matches(podSelector, pod.metadata.labels)) return false;
  return namespaceSelector ? matches(namespaceSelector, namespaceLabels) : pod.metadata.namespace === home;
}

/** Connections to and from the pods of `policy` that no policy allows. */
export function isolatedPairs(
  policy: NetworkPolicy,
  policies: readonly NetworkPolicy[],
  pods: readonly Pod[],
  namespaces: readonly Namespace[],
): IsolatedPair[] {
  const labels = new Map(namespaces.map(({ metadata }) => [metadata.name, metadata.labels]));
  const isPeer = (peers: readonly NetworkPolicyPeer[] | undefined, pod: Pod, home: string | undefined) =>
    !peers?.length || peers.some((peer) => matchesPeer(peer, pod, home, labels.get(pod.metadata.namespace ?? '')));
  const isDenied = (type: 'Ingress' | 'Egress', own: Pod, other: Pod) => {
    const limiting = policies.filter((each) => limits(each, type) && selects(each, own));
    const allowsOther = ({ metadata, spec }: NetworkPolicy) =>
      type === 'Ingress'
        ? (spec.ingress ?? []).some(({ from }) => isPeer(from, other, metadata.namespace))
        : (spec.egress ?? []).some(({ to }) => isPeer(to, other, metadata.namespace));
    return limiting.length > 0 && !limiting.some(allowsOther);
  };
  const found: IsolatedPair[] = [];
  for (const own of pods.filter((pod) => selects(policy, pod))) {
    for (const other of pods) {
      if (other === own) continue;
      if (limits(policy, 'Ingress') && isDenied('Ingress', own, other)) {
        found.push({ from: keyOf(other), to: keyOf(own) });
      }
      if (limits(policy, 'Egress') && isDenied('Egress', own, other)) {
        found.push({ from: keyOf(own), to: keyOf(other) });
      }
    }
  }
  return found;
}

const within = (address: string | undefined, cidr: string) => containsCidr(cidr, `${address}/32`);
