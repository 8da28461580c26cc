// The reasons for which nodes refuse a pod. The words of each are those for a refusal by every node.

import { pluralize } from '../../../base/lib/pluralize.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import type { NodeSelectorTerm } from '../../../kubernetes/api/generated/types.ts';
import { type Cause, defineCauses, type Words, wordsOf } from '../../causes/cause.ts';
import { code, formatList } from '../../explanation.ts';
import { locationClauses } from '../storage/data-causes.ts';
import { describeSelectorTerms } from './selector-terms.ts';

interface Refusing {
  /** Empty if the scheduler only counts them. */
  nodes: string[];
  /** A command removes the refusal from a node. */
  hasRemedy?: boolean;
  /** The nodes are not meant for the pod, so they are the last ones to change. */
  isIntended?: boolean;
  /** The node that the advice changes. */
  closest?: string | undefined;
}

export type Refusal = Cause & Refusing;

/** What holds for the refusing nodes, if other nodes have other reasons: "node-1 is cordoned". */
export const clauseOf = (refusal: Refusal) => (wordsOf(refusal) as Words & { clause: string }).clause;

const named = (nodes: string[], one: string, many = one) => `${formatList(nodes)} ${nodes.length === 1 ? one : many}`;
const advise = (text: string, command: string | undefined) => ({ text, ...(command && { command }) });
const showLabels = 'kubectl get nodes --show-labels';

/** Formats millicores as CPUs (1500 is "1.5"), and bytes as "256 MiB" or "1.5 GiB". */
export function amount(resource: string, value: number): string {
  if (resource === 'cpu') return String(Math.round(value / 10) / 100);
  if (resource !== 'memory' && resource !== 'ephemeral-storage') return String(value);
  const mebibytes = value / 2 ** 20;
  return mebibytes >= 1024 ? `${Math.round((mebibytes / 1024) * 10) / 10} GiB` : `${Math.floor(mebibytes)} MiB`;
}

const units: Record<string, string> = { cpu: 'CPUs', memory: 'of memory', 'ephemeral-storage': 'of disk space' };
const maxListedNodes = 5;

/** `free` has an amount for each of `nodes`. `largest` is the most that any node can allocate. */
type Shortage = Refusing & { resource: string; requested: number; free: number[]; largest: number };

function describeShortage({ nodes, resource, requested, free }: Shortage) {
  const quantity = amount(resource, requested);
  const wants = `${quantity} ${resource === 'cpu' && quantity === '1' ? 'CPU' : (units[resource] ?? resource)}`;
  const have = nodes.slice(0, maxListedNodes).map((node, i) => `${node}: ${amount(resource, free[i]!)} free`);
  return { wants, have: have.join(', '), clause: `${named(nodes, 'has', 'have')} less than ${wants} free` };
}

export const conditionByTaint: Record<string, string> = {
  'node.kubernetes.io/not-ready': 'not ready',
  'node.kubernetes.io/unreachable': 'unreachable',
  'node.kubernetes.io/memory-pressure': 'under memory pressure',
  'node.kubernetes.io/disk-pressure': 'under disk pressure',
};

const unmatched = (nodes: string[]) => `${named(nodes, 'does', 'do')} not match its nodeSelector or node affinity`;
const mismatch = (nodes: string[], text: string) => ({
  text,
  clause: unmatched(nodes),
  advice: advise('Label a node accordingly, or relax the rule.', showLabels),
});

type BetweenPods = Refusing & { count: number; hasOwner: boolean };

const betweenPods = ({ nodes, count, hasOwner }: BetweenPods, predicate: string, text: string) => ({
  text,
  clause: `${formatList(nodes) || pluralize(count, 'node')} ${predicate}`,
  advice: `Relax the rule${hasOwner ? ' in the pod template' : ''}, or add a node.`,
});

/** `location` is set for a volume that has no nodeAffinity. */
type Pinned = Refusing & {
  claim: string;
  volume: string;
  matching: string[];
  location: keyof typeof locationClauses | undefined;
};

export const refusalCauses = defineCauses({
  nodesCordoned: ({ nodes, closest }: Refusing) => ({
    text: `${named(nodes, 'is cordoned: it accepts', 'are cordoned: they accept')} no new pods.`,
    clause: `${named(nodes, 'is', 'are')} cordoned`,
    advice: { ...advise('Uncordon a node.', closest && `kubectl uncordon ${closest}`), outsidePod: true },
  }),
  nodesUnfit({ nodes, key }: Refusing & { key: string }) {
    const clause = `${named(nodes, 'is', 'are')} ${conditionByTaint[key]}`;
    return { text: `It is unschedulable: ${clause}.`, clause };
  },
  nodesTainted({ nodes, taint, closest }: Refusing & { taint: string }) {
    const tainted = `${named(nodes, 'has', 'have')} the taint ${code(taint)}`;
    const remove = closest && `kubectl taint nodes ${closest} ${taint}-`;
    return {
      text: `${tainted}, and the pod does not tolerate it.`,
      clause: `${tainted}, which it does not tolerate`,
      advice: advise('Add a toleration to the pod, or remove the taint.', remove),
    };
  },
  nodesLackCapacity(shortage: Shortage) {
    const { wants, have, clause } = describeShortage(shortage);
    return {
      text: `No node has enough free capacity: it requests ${wants} (${have}). The scheduler counts requests, not actual usage.`,
      clause,
      advice: advise(
        'Lower its requests, remove pods that are not needed, or add a node.',
        'kubectl get pods -A -o wide',
      ),
    };
  },
  nodesTooSmall(shortage: Shortage) {
    const { resource, largest } = shortage;
    const { wants, have, clause } = describeShortage(shortage);
    const text = largest
      ? `No node is large enough: it requests ${wants}, the largest has ${amount(resource, largest)} (${have}).`
      : `No node has any ${resource}, and it requests ${wants}.`;
    const advice = `Lower resources.requests.${resource}. If only a limit is set, the request defaults to it.`;
    return { text, clause, advice };
  },
  nodesAtPodLimit: ({ nodes }: Refusing) => ({
    text: 'Every node has reached its pod limit.',
    clause: `${named(nodes, 'runs', 'run')} as many pods as allowed`,
    advice: 'Remove pods, or add a node.',
  }),
  hostPortTaken: ({ nodes, port, takers }: Refusing & { port: number; takers: string[] }) => ({
    text: `It needs hostPort ${port}, which another pod already uses on every node (${formatList(takers)}).`,
    clause: `${named(nodes, 'has', 'have')} hostPort ${port} in use`,
    advice: 'Use a Service instead of hostPort.',
  }),
  pinnedByVolume({ nodes, claim, volume, matching, location }: Pinned) {
    const tie = location ? `which ${locationClauses[location]}, and so` : 'whose nodeAffinity';
    const place = formatList(matching) || 'a node that does not exist';
    const reason = `its PVC ${code(claim)} is bound to the PersistentVolume ${code(volume)}, ${tie} ties the pod to ${place}`;
    return { text: `It is unschedulable: ${reason}.`, clause: named(nodes, `cannot run it, because ${reason}`) };
  },
  /** `others` are the values that nodes have for the first label's key. */
  nodeLabelMissing(cause: Refusing & { labels: string[]; others: string[]; overwrites: boolean }) {
    const { nodes, labels, others, overwrites, hasRemedy, closest } = cause;
    const [key = ''] = labels[0]!.split('=');
    const existing = others.length > 0 ? ` (${code(key)} is ${formatList(others.map(code))} here)` : '';
    const words = labels.map((label) => shellQuote(label)).join(' ');
    const command = closest && `kubectl label node ${closest} ${words}${overwrites ? ' --overwrite' : ''}`;
    return {
      text: `Its nodeSelector requires a node with the label ${formatList(labels.map(code))}, and no node has it${existing}.`,
      clause: unmatched(nodes),
      advice: hasRemedy
        ? advise('Give a node that label, or change the selector.', command)
        : 'Correct the nodeSelector.',
    };
  },
  nodeSelectorUnmatched: ({ nodes }: Refusing) =>
    mismatch(nodes, 'No node matches all of its nodeSelector and node affinity.'),
  nodeAffinityUnmatched: ({ nodes, terms }: Refusing & { terms: NodeSelectorTerm[] }) =>
    mismatch(nodes, `Its node affinity requires a node with ${describeSelectorTerms(terms)}, and no node matches.`),
  topologyKeyUnknown: ({ nodes, key }: Refusing & { key: string }) => ({
    text: `Its topologyKey is ${code(key)}, and no node has that label.`,
    clause: `${named(nodes, 'lacks', 'lack')} the label ${key}`,
    advice: advise('Label the nodes, or use kubernetes.io/hostname.', showLabels),
  }),
  podAffinityUnmatched: (cause: BetweenPods) =>
    betweenPods(
      cause,
      'did not match its pod affinity',
      'Its podAffinity requires a matching pod in the same topology domain, and no node has one.',
    ),
  podAntiAffinityUnmatched: (cause: BetweenPods) =>
    betweenPods(
      cause,
      'did not match its pod anti-affinity',
      `It cannot be co-located with pods that match its podAntiAffinity, and each of the ${pluralize(cause.count, 'node')} has one in its topology domain.`,
    ),
  excludedByOtherPod: (cause: BetweenPods) =>
    betweenPods(
      cause,
      "did not satisfy another pod's anti-affinity",
      "On every node, another pod's podAntiAffinity excludes this one.",
    ),
  spreadUnsatisfied: (cause: BetweenPods) =>
    betweenPods(
      cause,
      'did not match its topology spread constraints',
      'No node satisfies its topologySpreadConstraints.',
    ),
});
