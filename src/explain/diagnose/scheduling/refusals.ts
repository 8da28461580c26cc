// Finds the reasons for which nodes cannot run a pod, as the scheduler's filter plugins do.

import type { Node, Pod } from '../../../api/generated/types.ts';
import { findUntoleratedTaint } from '../../../client/component-helpers/taints.ts';
import { pluralize } from '../../../lib/pluralize.ts';
import { addResources, parseResources, podRequests, type Resources } from '../../../scheduler/cache/resources.ts';
import { type Explanation, type Fix, formatList } from '../../explanation.ts';
import { unitMistakes } from '../units.ts';
import { unmatchedAffinity } from './node-labels.ts';

export interface Refusal {
  nodes: string[];
  /** A predicate for one or all nodes: "has too little CPU". */
  text: string;
  /** The answer if every node refuses for this reason. */
  whole: Omit<Explanation, 'state'>;
  /** The command that makes one node stop refusing for this reason. */
  remedy?: (node: string) => string;
  /** The node is not meant for the pod, so it is the last one to change. */
  intended?: boolean;
}

export const nodeRefusals = (pod: Pod, nodes: readonly Node[], pods: readonly Pod[]): Refusal[] => [
  ...cordoned(nodes),
  ...tainted(pod, nodes),
  ...unmatchedAffinity(pod, nodes),
  ...tooSmall(pod, nodes, pods),
  ...takenPorts(pod, nodes, pods),
];

const nameOf = (node: Node) => node.metadata.name;

function cordoned(nodes: readonly Node[]): Refusal[] {
  const names = nodes.filter((node) => node.spec?.unschedulable).map(nameOf);
  if (names.length === 0) return [];
  const be = names.length === 1 ? 'is' : 'are';
  const accept = names.length === 1 ? 'it accepts' : 'they accept';
  return [
    {
      nodes: names,
      text: `${be} cordoned`,
      whole: {
        sentence: `${formatList(names)} ${be} cordoned: ${accept} no new pods.`,
        fix: { text: 'Uncordon a node.', outsidePod: true },
      },
      remedy: (node) => `kubectl uncordon ${node}`,
    },
  ];
}

function tainted(pod: Pod, nodes: readonly Node[]): Refusal[] {
  const byTaint = new Map<string, string[]>();
  for (const node of nodes) {
    // A cordon also adds a taint, but is reported as a cordon.
    const taints = node.spec?.taints?.filter(({ key }) => key !== 'node.kubernetes.io/unschedulable');
    const taint = findUntoleratedTaint(taints, pod.spec.tolerations);
    if (!taint) continue;
    const value = taint.value ? `=${taint.value}` : '';
    const text = `${taint.key}${value}:${taint.effect}`;
    byTaint.set(text, [...(byTaint.get(text) ?? []), nameOf(node)]);
  }

  const stateByTaintKey: Record<string, string> = {
    'node.kubernetes.io/not-ready': 'not ready',
    'node.kubernetes.io/unreachable': 'unreachable',
    'node.kubernetes.io/memory-pressure': 'under memory pressure',
    'node.kubernetes.io/disk-pressure': 'under disk pressure',
  };
  return [...byTaint].map(([text, names]) => {
    const [key = ''] = text.split(/[=:]/);
    const state = stateByTaintKey[key];
    const be = names.length === 1 ? 'is' : 'are';
    if (state) {
      return {
        nodes: names,
        text: `${be} ${state}`,
        whole: { sentence: `It is unschedulable: ${formatList(names)} ${be} ${state}.` },
      };
    }
    const have = names.length === 1 ? 'has' : 'have';
    return {
      nodes: names,
      text: `${have} the taint \`${text}\`, which it does not tolerate`,
      whole: {
        sentence: `${formatList(names)} ${have} the taint \`${text}\`, and the pod does not tolerate it.`,
        fix: { text: 'Add a toleration to the pod, or remove the taint.' },
      },
      remedy: (node: string) => `kubectl taint nodes ${node} ${text}-`,
      intended: text.startsWith('node-role.kubernetes.io/'),
    };
  });
}

/** Formats millicores as CPUs (1500 is "1.5"), and bytes as "256 MiB" or "1.5 GiB". */
function amount(resource: string, value: number): string {
  if (resource === 'cpu') return String(Math.round(value / 10) / 100);
  if (resource !== 'memory' && resource !== 'ephemeral-storage') return String(value);
  const mebibytes = value / 2 ** 20;
  return mebibytes >= 1024 ? `${Math.round((mebibytes / 1024) * 10) / 10} GiB` : `${Math.floor(mebibytes)} MiB`;
}

const units: Record<string, (text: string) => string> = {
  cpu: (text) => `${text} ${text === '1' ? 'CPU' : 'CPUs'}`,
  memory: (text) => `${text} of memory`,
  'ephemeral-storage': (text) => `${text} of disk space`,
};

const defaultMaxPods = 110;
const maxListedNodes = 5;

function tooSmall(pod: Pod, nodes: readonly Node[], pods: readonly Pod[]): Refusal[] {
  const free = nodes.map((node) => {
    const all = parseResources(node.status?.allocatable as Record<string, string> | undefined);
    const left: Resources = new Map(all);
    const here = pods.filter((each) => each.spec.nodeName === nameOf(node));
    for (const each of here) addResources(left, podRequests(each), /* sign */ -1);
    return { name: nameOf(node), all, left, full: here.length >= (all.get('pods') ?? defaultMaxPods) };
  });
  const refusals: Refusal[] = [];
  for (const [resource, requested] of podRequests(pod)) {
    const short = free.filter(({ left }) => requested > 0 && (left.get(resource) ?? 0) < requested);
    if (short.length === 0) continue;
    const largest = Math.max(...free.map(({ all }) => all.get(resource) ?? 0));
    const unit = units[resource] ?? ((text: string) => `${text} ${resource}`);
    const wants = unit(amount(resource, requested));
    const have = short
      .slice(0, maxListedNodes)
      .map(({ name, left }) => `${name}: ${amount(resource, Math.max(0, left.get(resource) ?? 0))} free`)
      .join(', ');

    let sentence = `No node has enough free capacity: it requests ${wants} (${have}). The scheduler counts requests, not actual usage.`;
    let fix: Fix = {
      text: 'Lower its requests, remove pods that are not needed, or add a node.',
      command: 'kubectl get pods -A -o wide',
    };
    if (requested > largest) {
      sentence =
        largest === 0
          ? `No node has any ${resource}, and it requests ${wants}.`
          : `No node is large enough: it requests ${wants}, the largest has ${amount(resource, largest)} (${have}).`;
      const mistake = unitMistakes(pod.spec).find(({ text }) => text.includes(`${resource}:`));
      if (mistake) sentence += ` ${mistake.text}`;
      fix = mistake?.fix ?? {
        text: `Lower resources.requests.${resource}. If only a limit is set, the request defaults to it.`,
      };
    }
    refusals.push({
      nodes: short.map(({ name }) => name),
      text: `${short.length === 1 ? 'has' : 'have'} less than ${wants} free`,
      whole: { sentence, fix },
    });
  }

  const full = free.filter((node) => node.full).map(({ name }) => name);
  if (full.length > 0) {
    refusals.push({
      nodes: full,
      text: `${full.length === 1 ? 'runs' : 'run'} as many pods as allowed`,
      whole: { sentence: 'Every node has reached its pod limit.', fix: { text: 'Remove pods, or add a node.' } },
    });
  }
  return refusals;
}

function hostPorts(pod: Pod): number[] {
  const ports = pod.spec.containers.flatMap((container) => container.ports ?? []);
  return ports.map(({ hostPort }) => hostPort ?? 0).filter((port) => port !== 0);
}

function takenPorts(pod: Pod, nodes: readonly Node[], pods: readonly Pod[]): Refusal[] {
  const refusals: Refusal[] = [];
  for (const port of hostPorts(pod)) {
    const takers = pods.filter((each) => hostPorts(each).includes(port));
    const taken = nodes.map(nameOf).filter((name) => takers.some(({ spec }) => spec.nodeName === name));
    if (taken.length === 0) continue;
    const names = formatList(takers.map(({ metadata }) => metadata.name));
    refusals.push({
      nodes: taken,
      text: `${taken.length === 1 ? 'has' : 'have'} hostPort ${port} in use`,
      whole: {
        sentence: `It needs hostPort ${port}, which another pod already uses on every node (${names}).`,
        fix: { text: 'Use a Service instead of hostPort.' },
      },
    });
  }
  return refusals;
}

/** Inter-pod affinity and topology spread, which only the scheduler evaluates. Its message shows whether they apply. */
export function betweenPods(pod: Pod, nodes: readonly Node[], message: string): Refusal[] {
  const rules = [
    {
      pattern: /(?<count>\d+) node\(s\) didn't match pod affinity rules/,
      text: 'did not match its pod affinity',
      sentence: 'Its podAffinity requires a matching pod in the same topology domain, and no node has one.',
    },
    {
      pattern: /(?<count>\d+) node\(s\) didn't match pod anti-affinity rules/,
      text: 'did not match its pod anti-affinity',
      sentence: `It cannot be co-located with pods that match its podAntiAffinity, and each of the ${pluralize(nodes.length, 'node')} has one in its topology domain.`,
    },
    {
      pattern: /(?<count>\d+) node\(s\) didn't satisfy existing pods anti-affinity rules/,
      text: "did not satisfy another pod's anti-affinity",
      sentence: "On every node, another pod's podAntiAffinity excludes this one.",
    },
    {
      pattern: /(?<count>\d+) node\(s\) didn't match pod topology spread constraints/,
      text: 'did not match its topology spread constraints',
      sentence: 'No node satisfies its topologySpreadConstraints.',
    },
  ];
  const required = [
    ...(pod.spec.topologySpreadConstraints ?? []).filter((each) => each.whenUnsatisfiable === 'DoNotSchedule'),
    ...(pod.spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
  ];
  const key = required.find(({ topologyKey }) =>
    nodes.every(({ metadata }) => metadata.labels?.[topologyKey] === undefined),
  )?.topologyKey;
  if (key) {
    const fix = {
      text: 'Label the nodes, or use kubernetes.io/hostname.',
      command: 'kubectl get nodes --show-labels',
    };
    return [
      {
        nodes: nodes.map(nameOf),
        text: `lack the label ${key}`,
        whole: { sentence: `Its topologyKey is \`${key}\`, and no node has that label.`, fix },
      },
    ];
  }

  const refusals: Refusal[] = [];
  for (const { pattern, text, sentence } of rules) {
    const count = Number(pattern.exec(message)?.groups?.count ?? 0);
    if (count === 0) continue;
    // The message does not name the nodes, so unless it counts all of them, "2 nodes" stands in for their names.
    const names = count === nodes.length ? nodes.map(nameOf) : [pluralize(count, 'node')];
    const where = pod.metadata.ownerReferences?.length ? ' in the pod template' : '';
    const fix = { text: `Relax the rule${where}, or add a node.` };
    refusals.push({ nodes: names, text, whole: { sentence, fix } });
  }
  return refusals;
}
