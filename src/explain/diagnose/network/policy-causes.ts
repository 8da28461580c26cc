// The causes that are in a NetworkPolicy, and the words for its rules.

import type { LabelSelector, NetworkPolicyPeer, NetworkPolicyPort } from '../../../kubernetes/api/generated/types.ts';
import { formatLabels } from '../../../kubernetes/api/selection/labels.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { defineCauses } from '../../causes/cause.ts';
import { code, formatList, type ObjectKey } from '../../explanation.ts';
import { argsAt, showLabels } from './observations.ts';

export type Side = 'Ingress' | 'Egress';
type Labels = Record<string, string>;

export function describePort({ port, endPort, protocol = 'TCP' }: NetworkPolicyPort): string {
  const start = port === undefined ? protocol : `${protocol} ${port}`;
  return endPort ? `${start} to ${endPort}` : start;
}

export function describePeer(
  { ipBlock, podSelector, namespaceSelector }: NetworkPolicyPeer,
  home: string | undefined,
): string {
  if (ipBlock) {
    const except = ipBlock.except?.length ? ` but not in ${formatList(ipBlock.except)}` : '';
    return `IP addresses in ${ipBlock.cidr}${except}`;
  }
  const pods = selectorInWords(podSelector) ? `pods${selectorInWords(podSelector)}` : 'all pods';
  if (!namespaceSelector) return `${pods} in the namespace ${home}`;
  const labelled = selectorInWords(namespaceSelector);
  return labelled ? `${pods} in namespaces${labelled}` : `${pods} in any namespace`;
}

export const describePeers = (peers: readonly NetworkPolicyPeer[], home: string | undefined) =>
  formatList([...new Set(peers.map((peer) => describePeer(peer, home)))]);

const describePorts = (ports: readonly NetworkPolicyPort[]) => formatList([...new Set(ports.map(describePort))]);

/** " with `app=web`", with a leading space. Empty if the selector matches everything. */
function selectorInWords(selector: LabelSelector | undefined): string {
  const labels = Object.entries(selector?.matchLabels ?? {}).map(([key, value]) => `${key}=${value}`);
  const rest = (selector?.matchExpressions ?? []).map(({ key, operator, values }) =>
    `${key} ${operator} ${(values ?? []).join(', ')}`.trim(),
  );
  const all = [...labels, ...rest];
  return all.length > 0 ? ` with \`${all.join(', ')}\`` : '';
}

export function policiesAllow(names: readonly string[]): string {
  const list = formatList(names.map(code));
  return names.length === 1 ? `The NetworkPolicy ${list} allows` : `The NetworkPolicies ${list} allow`;
}

/** `object` is the first of the `policies` that select the pod `own`. Without a `peer`, the cause holds for any. */
interface Blocked {
  object: ObjectKey;
  policies: string[];
  side: Side;
  own: string;
  peer?: string | undefined;
}

interface OtherPod {
  namespace: string | undefined;
  ip: string | undefined;
  labels: Labels | undefined;
  namespaceLabels: Labels | undefined;
}

const traffic = ({ side, own }: Blocked) => (side === 'Ingress' ? `ingress to ${own}` : `egress from ${own}`);
const direction = ({ side }: Blocked) => (side === 'Ingress' ? 'from' : 'to');
const addRule = ({ side, peer = 'its clients' }: Blocked) => `Add an ${side.toLowerCase()} rule that matches ${peer}.`;
const inPolicy = ({ object }: Blocked, text: string) => ({
  text,
  command: `kubectl describe networkpolicy ${argsAt(object)}`,
  outsidePod: true,
});

const labelsInWords = (labels: Labels = {}) =>
  Object.keys(labels).length > 0 ? `the labels ${code(formatLabels(labels))}` : 'no labels';

/** Follows the pod's name. */
function peerMismatch(peers: readonly NetworkPolicyPeer[], { namespace, ip, labels, namespaceLabels }: OtherPod) {
  if (peers.every(({ ipBlock }) => ipBlock)) return `has the IP address ${ip}`;
  const near = peers.filter(({ ipBlock, podSelector }) => !ipBlock && matches(podSelector, labels));
  if (near.length === 0) return `in ${namespace} has ${labelsInWords(labels)}`;
  const reason = near.some(({ namespaceSelector }) => namespaceSelector)
    ? `which has ${labelsInWords(namespaceLabels)}`
    : 'and the rule has no namespaceSelector';
  return `is in the namespace ${namespace}, ${reason}`;
}

export const policyCauses = defineCauses({
  policyAllowsNothing: (cause: Blocked) => ({
    text: `${policiesAllow(cause.policies)} no ${traffic(cause)}.`,
    advice: inPolicy(cause, addRule(cause)),
  }),
  policyOmitsPort(cause: Blocked & { allowed: NetworkPolicyPort[]; used: NetworkPolicyPort[] }) {
    const peer = cause.peer ? ` ${direction(cause)} ${cause.peer}` : '';
    const otherwise = cause.peer ? 'connect to an allowed one' : 'correct targetPort';
    const text = `${policiesAllow(cause.policies)} ${traffic(cause)}${peer} only on ${describePorts(cause.allowed)}; the connection arrives at the pod on ${describePorts(cause.used)}.`;
    return {
      text,
      advice: inPolicy(
        cause,
        `Allow that port, or ${otherwise}. A policy applies to the pod's port, not the Service's.`,
      ),
    };
  },
  policyOmitsPeer(cause: Blocked & { allowed: NetworkPolicyPeer[]; other: OtherPod }) {
    const { allowed, object, peer, other } = cause;
    const hasLabels = allowed.some(({ ipBlock }) => !ipBlock);
    const relabel = hasLabels ? ' Or correct the labels, if an existing rule is meant to match.' : '';
    return {
      text: `${policiesAllow(cause.policies)} ${traffic(cause)} only ${direction(cause)} ${describePeers(allowed, object.namespace)}; ${peer} ${peerMismatch(allowed, other)}.`,
      advice: inPolicy(cause, addRule(cause) + relabel),
    };
  },
  policyOmitsDns: () => 'No egress rule allows DNS (UDP 53), so name lookups fail.',
  policyIgnoresRules: ({ side }: { side: Side }) =>
    `Its ${side.toLowerCase()} rules are ignored, because policyTypes lacks ${side}.`,
  policyPeerHasNoNamespace: ({ selector }: { selector: LabelSelector }) =>
    `There is no namespace${selectorInWords(selector)}; to select one by name, use the label \`kubernetes.io/metadata.name\`.`,
  policyPeerIsElsewhere: ({ selector, namespaces }: { selector: LabelSelector | undefined; namespaces: string[] }) =>
    `Pods${selectorInWords(selector)} exist only in ${formatList(namespaces)}: without a namespaceSelector, a podSelector matches only the policy's own namespace.`,
  /** Also for a mesh's policies. `meant` is in another namespace, unless it has `labels`. */
  policySelectsNoPod(cause: {
    object: ObjectKey;
    selector: LabelSelector | undefined;
    meant?: ObjectKey & { labels?: Labels };
  }) {
    const { object, selector, meant } = cause;
    if (!meant) {
      return {
        text: `It has no effect: the namespace ${object.namespace} has no pods${selectorInWords(selector)}.`,
        advice: { text: 'Compare podSelector with the labels of the pods.', command: showLabels(object) },
      };
    }
    const [kind = ''] = object.kind.split('.');
    const text = `The ${kind} ${code(object.name)} has no effect: its selector ${code(formatLabels(selector?.matchLabels ?? {}))} matches no pod in ${object.namespace}.`;
    if (meant.labels) {
      return {
        text: `${text} The pod ${meant.name} has ${code(formatLabels(meant.labels))}.`,
        advice: 'If the policy is meant for that pod, correct its selector.',
      };
    }
    return {
      text: `${text} It would match ${meant.name}, but that pod is in ${meant.namespace}.`,
      advice: {
        text: `Create the policy in the namespace ${meant.namespace}.`,
        command: `kubectl get ${kind.toLowerCase()} ${argsAt(object)} -o yaml`,
      },
    };
  },
});
