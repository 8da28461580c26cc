// Parses topology spread constraints and counts matching pods. Upstream: plugins/podtopologyspread/common.go.

import type { Pod, TopologySpreadConstraint } from '../../../api/generated/types.ts';
import {
  labelSelectorAsSelector,
  type Selector,
  selectorFromSet,
  selectorMatches,
} from '../../../api/selection/labels.ts';
import { findUntoleratedTaint, requiredNodeAffinityMatches } from '../../../client/index.ts';
import type { NodeInfo } from '../../cache/node-info.ts';
import { lowestOf } from '../../framework/helpers.ts';
import type { Tally } from '../../framework/tallies.ts';
import type { Handle } from '../../framework/types.ts';

export interface Constraint {
  topologyKey: string;
  maxSkew: number;
  minDomains: number;
  selector: Selector;
  honorAffinity: boolean;
  honorTaints: boolean;
}

type Unsatisfiable = 'DoNotSchedule' | 'ScheduleAnyway';

/** Upstream's PodTopologySpreadArgs. */
export interface PodTopologySpreadArgs {
  /** For pods without constraints. The selector comes from the pod's Services and controller. */
  defaultConstraints?: readonly TopologySpreadConstraint[];
  /** "System" (default) uses the built-in constraints, and "List" uses `defaultConstraints`. */
  defaultingType?: string;
}

const systemDefaults: readonly TopologySpreadConstraint[] = [
  { topologyKey: 'kubernetes.io/hostname', maxSkew: 3, whenUnsatisfiable: 'ScheduleAnyway' },
  { topologyKey: 'topology.kubernetes.io/zone', maxSkew: 5, whenUnsatisfiable: 'ScheduleAnyway' },
];

/** The pod's explicit or default constraints whose whenUnsatisfiable is `action`. */
export function constraintsOf(
  pod: Pod,
  action: Unsatisfiable,
  handle: Handle,
  { defaultingType, defaultConstraints = [] }: PodTopologySpreadArgs,
): Constraint[] {
  const stated = pod.spec.topologySpreadConstraints ?? [];
  if (stated.length > 0) return prepared(stated, pod, action);
  const defaults = prepared(defaultingType === 'List' ? defaultConstraints : systemDefaults, pod, action);
  const selector = defaults.length > 0 ? handle.defaultSelector(pod) : [];
  return selector.length === 0 ? [] : defaults.map((constraint) => ({ ...constraint, selector }));
}

function prepared(constraints: readonly TopologySpreadConstraint[], pod: Pod, action: Unsatisfiable): Constraint[] {
  return constraints
    .filter((constraint) => constraint.whenUnsatisfiable === action)
    .map((constraint) => {
      const labels = pod.metadata.labels ?? {};
      const shared = (constraint.matchLabelKeys ?? [])
        .filter((key) => key in labels)
        .map((key) => [key, labels[key] as string]);
      return {
        topologyKey: constraint.topologyKey,
        maxSkew: constraint.maxSkew,
        minDomains: constraint.minDomains ?? 1,
        selector: [
          ...labelSelectorAsSelector(constraint.labelSelector),
          ...selectorFromSet(Object.fromEntries(shared)),
        ],
        honorAffinity: (constraint.nodeAffinityPolicy ?? 'Honor') === 'Honor',
        honorTaints: (constraint.nodeTaintsPolicy ?? 'Ignore') === 'Honor',
      };
    });
}

/** Applies the constraint's nodeAffinityPolicy and nodeTaintsPolicy to a node. */
function includesNode(constraint: Constraint, pod: Pod, info: NodeInfo): boolean {
  if (!info.node) return false;
  if (constraint.honorAffinity && !requiredNodeAffinityMatches(pod, info.node)) return false;
  if (!constraint.honorTaints) return true;
  return !findUntoleratedTaint(info.node.spec.taints ?? [], pod.spec.tolerations ?? [], ['NoSchedule', 'NoExecute']);
}

/** Matching pods per topology domain, for each constraint of an incoming pod. Terminating pods are excluded. */
export class Spread implements Tally {
  readonly constraints: readonly Constraint[];
  readonly #pod: Pod;
  /** Whether nodes that lack any of the topology keys are excluded from all constraints. */
  readonly #needsAll: boolean;
  #perValue: Map<string, number>[];
  #least: number[] | undefined;

  constructor(pod: Pod, constraints: readonly Constraint[], needsAll: boolean) {
    this.#pod = pod;
    this.constraints = constraints;
    this.#needsAll = needsAll;
    this.#perValue = constraints.map(() => new Map());
  }

  /** Counts the pods on these nodes. Empty domains get a count of 0. */
  count(nodes: readonly NodeInfo[]): this {
    for (const info of nodes) {
      this.#forEachDomain(info, (map, value) => map.set(value, map.get(value) ?? 0));
      for (const { pod } of info.pods.values()) this.change(pod, info, 1);
    }
    return this;
  }

  clone(): Spread {
    const copy = new Spread(this.#pod, this.constraints, this.#needsAll);
    copy.#perValue = this.#perValue.map((map) => new Map(map));
    return copy;
  }

  change({ metadata }: Pod, info: NodeInfo, by: number): void {
    if (metadata.namespace !== this.#pod.metadata.namespace || metadata.deletionTimestamp) return;
    if (!this.constraints.some(({ selector }) => selectorMatches(selector, metadata.labels))) return;
    this.#least = undefined;
    this.#forEachDomain(info, (map, value, { selector }) => {
      if (selectorMatches(selector, metadata.labels)) map.set(value, (map.get(value) ?? 0) + by);
    });
  }

  at(i: number, value: string): number {
    return this.#perValue[i]?.get(value) ?? 0;
  }

  /** The global minimum: the lowest count of any domain, or 0 with fewer than minDomains domains. */
  least(i: number): number {
    this.#least ??= this.#perValue.map((map, i) => {
      const hasTooFewDomains = map.size === 0 || map.size < (this.constraints[i] as Constraint).minDomains;
      return hasTooFewDomains ? 0 : lowestOf(map.values());
    });
    return this.#least[i] as number;
  }

  #forEachDomain(
    info: NodeInfo,
    each: (map: Map<string, number>, value: string, constraint: Constraint) => void,
  ): void {
    const labels = info.node?.metadata.labels ?? {};
    if (this.#needsAll && !hasAllLabels(this.constraints, info)) return;
    this.constraints.forEach((constraint, i) => {
      const value = labels[constraint.topologyKey];
      if (value !== undefined && includesNode(constraint, this.#pod, info))
        each(this.#perValue[i] as Map<string, number>, value, constraint);
    });
  }
}

export const hasAllLabels = (constraints: readonly Constraint[], { node }: NodeInfo): boolean =>
  constraints.every(({ topologyKey }) => node?.metadata.labels?.[topologyKey] !== undefined);

/** The cache key: pods with the same key have the same counts. */
export const kindOf = ({ metadata, spec }: Pod, constraints: readonly Constraint[]): string =>
  JSON.stringify([metadata.namespace, constraints, spec.nodeSelector, spec.affinity?.nodeAffinity, spec.tolerations]);
