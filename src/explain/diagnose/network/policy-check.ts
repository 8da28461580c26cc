// Evaluates the NetworkPolicies on both sides of one connection between two pods.

import type {
  Namespace,
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  Pod,
  Service,
} from '../../../api/generated/types.ts';
import { formatLabels } from '../../../api/selection/labels.ts';
import { matches } from '../../../api/selection/requirement.ts';
import { argsOf, type ClusterReader, keyOf } from '../../cluster-reader.ts';
import { code, type Explanation, formatList } from '../../explanation.ts';
import { limits, matchesPeer } from './isolation.ts';
import { portsOf } from './listeners.ts';
import { isMeshPort } from './mesh.ts';
import { describePeer, describePort, rulesOf } from './network-policy.ts';
import { selects } from './policy-selector.ts';

interface Port {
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
  if (typeof port === 'string')
    return portsOf(target).some((each) => each.name === port && each.containerPort === wanted.port);
  return port === undefined || (port <= wanted.port && wanted.port <= (endPort ?? port));
}

/** Undefined if the connection is allowed on one of `ports` or, when none is known, on any port. */
export async function blockedByPolicy(
  reader: ClusterReader,
  caller: Pod,
  target: Pod,
  ports: readonly Port[],
): Promise<Explanation | undefined> {
  // A pod can always reach itself, and a node its own pods.
  if (argsOf(caller) === argsOf(target) || (caller.spec.hostNetwork && caller.spec.nodeName === target.spec.nodeName))
    return undefined;
  for (const [side, own, other] of [
    ['Ingress', target, caller],
    ['Egress', caller, target],
  ] as const) {
    const home = own.metadata.namespace;
    const policies = (await reader.list<NetworkPolicy>('NetworkPolicy', home)).filter(
      (each) => limits(each, side) && selects(each, own),
    );
    const [first] = policies;
    if (!first) continue;
    const labels = (await reader.list<Namespace>('Namespace')).find(
      ({ metadata }) => metadata.name === other.metadata.namespace,
    )?.metadata.labels;
    const rules = policies.flatMap(({ spec }) => rulesOf(spec, side));
    const matching = rules.filter(
      ({ peers }) => peers.length === 0 || peers.some((peer) => matchesPeer(peer, other, home, labels)),
    );
    const open = matching.flatMap((rule) => rule.ports);
    if (matching.some((rule) => ports.length === 0 || rule.ports.length === 0)) continue;
    if (open.some((each) => ports.some((port) => allows(each, port, target)))) continue;
    const names = formatList(policies.map(({ metadata }) => code(metadata.name)));
    const subject = policies.length === 1 ? `The NetworkPolicy ${names} allows` : `The NetworkPolicies ${names} allow`;
    const [traffic, direction] =
      side === 'Ingress' ? [`ingress to ${own.metadata.name}`, 'from'] : [`egress from ${own.metadata.name}`, 'to'];
    const peers = rules.flatMap((rule) => rule.peers);
    const sentence =
      matching.length > 0
        ? `${subject} ${traffic} ${direction} ${other.metadata.name} only on ${formatList([...new Set(open.map(describePort))])}; the connection arrives at the pod on ${formatList(ports.map(({ protocol, port }) => `${protocol} ${port}`))}.`
        : peers.length === 0
          ? `${subject} no ${traffic}.`
          : `${subject} ${traffic} only ${direction} ${formatList([...new Set(peers.map((peer) => describePeer(peer, home)))])}; ${peerMismatch(peers, other, labels)}.`;
    return {
      state: 'stuck',
      sentence,
      fix: {
        text:
          matching.length > 0
            ? "Allow that port. A policy applies to the pod's port, not the Service's."
            : `Add an ${side.toLowerCase()} rule that matches ${other.metadata.name}.`,
        command: `kubectl describe networkpolicy ${argsOf(first)}`,
      },
      about: keyOf({ ...first, kind: 'NetworkPolicy' }),
    };
  }
  return undefined;
}

const labelsInWords = (labels: Record<string, string> = {}) =>
  Object.keys(labels).length > 0 ? `the labels ${code(formatLabels(labels))}` : 'no labels';

function peerMismatch(
  peers: readonly NetworkPolicyPeer[],
  { metadata, status }: Pod,
  namespaceLabels?: Record<string, string>,
): string {
  const { name, namespace, labels } = metadata;
  if (peers.every(({ ipBlock }) => ipBlock)) return `${name} has the IP address ${status?.podIP}`;
  const candidates = peers.filter(({ ipBlock, podSelector }) => !ipBlock && matches(podSelector, labels));
  const near = candidates.find(({ namespaceSelector }) => namespaceSelector) ?? candidates[0];
  if (!near) return `${name} in ${namespace} has ${labelsInWords(labels)}`;
  return `${name} is in the namespace ${namespace}, ${near.namespaceSelector ? `which has ${labelsInWords(namespaceLabels)}` : 'and the rule has no namespaceSelector'}`;
}

/** Undefined unless the connection is blocked to every one of the Service's pods. */
export async function blockedFromService(
  reader: ClusterReader,
  caller: Pod,
  service: Service,
  pods: readonly Pod[],
): Promise<Explanation | undefined> {
  const blocked = await Promise.all(pods.map((pod) => blockedByPolicy(reader, caller, pod, targetPorts(pod, service))));
  return blocked.every(Boolean) ? blocked[0] : undefined;
}
