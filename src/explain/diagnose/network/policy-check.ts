// Evaluates the NetworkPolicies on both sides of one connection between two pods.

import type {
  Namespace,
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  Pod,
  Service,
} from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { argsOf, type ClusterReader } from '../../cluster-reader.ts';
import type { Explanation } from '../../explanation.ts';
import { locatedAt } from '../../observation.ts';
import { limits, matchesPeer } from './isolation.ts';
import { portsOf } from './listeners.ts';
import { isMeshPort } from './mesh.ts';
import type { Rule } from './network-policy.ts';
import { rulesField, rulesOf } from './network-policy.ts';
import { createdAt, labelsField } from './observations.ts';
import { policyCauses, type Side } from './policy-causes.ts';
import { selects } from './policy-selector.ts';
import { selectedPods } from './service-selector.ts';

export interface Port {
  port: number;
  protocol: string;
}

/** The ports of a pod that a Service forwards to; without a Service, those that the pod declares. */
export function targetPorts(pod: Pod, service?: Service): Port[] {
  const declared = portsOf(pod).map(({ containerPort, name, protocol = 'TCP' }) => ({
    port: containerPort,
    name,
    protocol,
  }));
  if (!service) return declared.filter(({ port }) => !isMeshPort(pod, port));
  return (service.spec.ports ?? []).flatMap(({ port, targetPort = port, protocol = 'TCP' }): Port[] =>
    typeof targetPort === 'string'
      ? declared.filter((each) => each.name === targetPort && each.protocol === protocol)
      : [{ port: targetPort, protocol }],
  );
}

export function allows({ port, endPort, protocol = 'TCP' }: NetworkPolicyPort, wanted: Port, target: Pod): boolean {
  if (protocol !== wanted.protocol) return false;
  if (typeof port === 'string') {
    return portsOf(target).some((each) => each.name === port && each.containerPort === wanted.port);
  }
  return port === undefined || (port <= wanted.port && wanted.port <= (endPort ?? port));
}

/** Undefined if the connection is allowed on one of `ports` or, when none is known, on any port. */
export async function blockedByPolicy(
  reader: ClusterReader,
  caller: Pod,
  target: Pod,
  ports: readonly Port[],
): Promise<Cause | undefined> {
  // A pod can always reach itself, and a node its own pods.
  const isSamePod = argsOf(caller) === argsOf(target);
  const isFromTargetsNode = caller.spec.hostNetwork && caller.spec.nodeName === target.spec.nodeName;
  if (isSamePod || isFromTargetsNode) return undefined;
  const ingress = await blockedOnSide(reader, 'Ingress', target, caller, ports);
  return ingress ?? blockedOnSide(reader, 'Egress', caller, target, ports);
}

export async function policiesOf(reader: ClusterReader, pod: Pod, side: Side) {
  const policies = await reader.list<NetworkPolicy>('NetworkPolicy', pod.metadata.namespace);
  return policies.filter((each) => limits(each, side) && selects(each, pod));
}

/** Checks the policies of the pod `own`. Without an `other` pod, it finds what blocks every peer. */
export async function blockedOnSide(
  reader: ClusterReader,
  side: Side,
  own: Pod,
  other: Pod | undefined,
  ports: readonly Port[],
): Promise<Cause | undefined> {
  const policies = await policiesOf(reader, own, side);
  const [first, ...fields] = policies.map((each) => rulesField(each, side));
  if (!first) return undefined;

  const { name, namespace, labels } = other?.metadata ?? {};
  const namespaces = await reader.list<Namespace>('Namespace');
  const namespaceLabels = namespaces.find(({ metadata }) => metadata.name === namespace)?.metadata.labels;
  const rules = policies.flatMap(({ spec }) => rulesOf(spec, side));
  const isOther = (peer: NetworkPolicyPeer) =>
    !other || matchesPeer(peer, other, own.metadata.namespace, namespaceLabels);
  const matching = rules.filter(({ peers }) => peers.length === 0 || peers.some(isOther));
  const target = side === 'Egress' && other ? other : own;
  if (matching.some((rule) => ports.length === 0 || admits(rule, ports, target))) return undefined;

  const blocked = {
    ...locatedAt(first, ...fields),
    // A further policy only allows more.
    since: Math.min(...policies.map((each) => createdAt(each) ?? 0)) || undefined,
    obstacle: 'policy' as const,
    policies: policies.map(({ metadata }) => metadata.name),
    side,
    own: own.metadata.name,
    peer: name,
  };
  if (matching.length > 0) {
    const used = ports.map(({ port, protocol }) => ({ port, protocol }) as NetworkPolicyPort);
    return policyCauses.policyOmitsPort({ ...blocked, allowed: matching.flatMap((rule) => rule.ports), used });
  }
  if (!other || rules.length === 0) return policyCauses.policyAllowsNothing(blocked);
  return policyCauses.policyOmitsPeer({
    ...blocked,
    evidence: [...blocked.evidence, labelsField(other)],
    allowed: rules.flatMap((rule) => rule.peers),
    other: { namespace, ip: other.status?.podIP, labels, namespaceLabels },
  });
}

export const admits = (rule: Rule, ports: readonly Port[], target: Pod): boolean =>
  rule.ports.length === 0 || rule.ports.some((each) => ports.some((port) => allows(each, port, target)));

/** Undefined unless the connection is blocked to every one of the Service's pods. */
export async function blockedFromService(reader: ClusterReader, caller: Pod, service: Service) {
  const pods = await selectedPods(reader, service);
  const blocked = await Promise.all(pods.map((pod) => blockedByPolicy(reader, caller, pod, targetPorts(pod, service))));
  return blocked.every(Boolean) ? blocked[0] : undefined;
}

/** Points to the policy. */
export const stuckOnPolicy = (cause: Cause | undefined): Explanation | undefined =>
  cause && { ...stuckOn(cause), ...(cause.object && { about: { ...cause.object, kind: 'NetworkPolicy' } }) };
