// Runs a profile's plugins at each extension point. Upstream: pkg/scheduler/framework/runtime.
//
// Invariants: plugins run in the profile's order. A node's filtering stops at the first rejection. Skip at PreFilter or
// PreScore skips that plugin's Filter or Score for the cycle. Scores are normalized to 0..100, then weighted.

import type { Pod } from '../../api/generated/types.ts';
import type { NodeInfo } from '../cache/node-info.ts';
import { podPriority } from './helpers.ts';
import { NodeResultCache } from './node-result-cache.ts';
import type {
  CycleState,
  ExtensionPoint,
  extensionPoints,
  Handle,
  NodeScores,
  Plugin,
  PostFilterResult,
  PreFilterResult,
  Status,
} from './types.ts';

export interface PluginOrder {
  /** The plugins of each extension point, in order. */
  points: Readonly<Record<ExtensionPoint, readonly string[]>>;
  /** Score weights. Default 1. */
  weights: Readonly<Record<string, number>>;
}

/** The feasible nodes and their scores, as parallel arrays. */
export interface Scored {
  nodes: readonly NodeInfo[];
  totals: NodeScores;
  /** What each plugin contributed (weighted). */
  parts: Map<string, NodeScores>;
}

/** A plugin known to implement an extension point. */
export type At<Point extends ExtensionPoint> = Plugin & Required<Pick<Plugin, (typeof extensionPoints)[Point]>>;

type Filter = At<'filter'>;

const skippedFilters = 'framework/skippedFilters';

const signaturesOf = (plugins: readonly Plugin[], pod: Pod) =>
  plugins.map(({ name, signPod }) => [name, signPod?.(pod)]);

export class Framework {
  readonly plugins: readonly Plugin[];
  readonly #weights: PluginOrder['weights'];
  readonly #points = new Map<ExtensionPoint, readonly Plugin[]>();
  /** Plugins that implement addPod or removePod (PreFilterExtensions upstream). */
  readonly #counters: readonly Plugin[];

  /** Cached scores of the plugins that implement signPod. */
  readonly #scores: NodeResultCache<readonly number[]>;

  constructor(plugins: readonly Plugin[], { points, weights }: PluginOrder, handle: Handle) {
    this.#weights = weights;
    this.#scores = new NodeResultCache(handle);
    for (const [point, names] of Object.entries(points) as [ExtensionPoint, readonly string[]][])
      this.#points.set(
        point,
        names.flatMap((name) => plugins.find((plugin) => plugin.name === name) ?? []),
      );
    const used = new Set([...this.#points.values()].flat());
    this.plugins = plugins.filter((plugin) => used.has(plugin));
    this.#counters = this.at('preFilter').filter(({ addPod, removePod }) => addPod || removePod);
  }

  /** The plugins of an extension point, in order. */
  at<Point extends ExtensionPoint>(point: Point): readonly At<Point>[] {
    return (this.#points.get(point) ?? []) as readonly At<Point>[];
  }

  weightOf(plugin: string): number {
    return this.#weights[plugin] ?? 1;
  }

  /** The plugins that returned Skip at preFilter in this cycle. */
  skippedFilters(state: CycleState): Iterable<string> {
    return state.find<Set<string>>(skippedFilters) ?? [];
  }

  /** Loads lazy plugin code. Await it before any extension point except PreEnqueue. Undefined if all is loaded. */
  load(pod: Pod): Promise<unknown> | undefined {
    const loads = this.plugins.flatMap((plugin) => plugin.load?.(pod) ?? []);
    return loads.length > 0 ? Promise.all(loads) : undefined;
  }

  /** The first reason not to enqueue a pod. */
  preEnqueue(pod: Pod): Status | undefined {
    for (const plugin of this.at('preEnqueue')) {
      const status = plugin.preEnqueue(pod);
      if (status) return { ...status, plugin: plugin.name };
    }
    return undefined;
  }

  preFilter(state: CycleState, pod: Pod): { status?: Status; result: PreFilterResult } {
    const skipped = new Set<string>();
    let nodeNames: ReadonlySet<string> | undefined;
    for (const plugin of this.at('preFilter')) {
      const outcome = plugin.preFilter(state, pod);
      if (outcome?.status?.code === 'Skip') skipped.add(plugin.name);
      else if (outcome?.status) return { status: { ...outcome.status, plugin: plugin.name }, result: {} };
      const named = outcome?.result?.nodeNames;
      if (named) nodeNames = nodeNames ? new Set([...nodeNames].filter((name) => named.has(name))) : named;
    }
    state.write(skippedFilters, skipped);
    return { result: nodeNames ? { nodeNames } : {} };
  }

  /** After PreFilter, splits the filters into `first`, whose results can be cached by signature, and `others`. */
  sign(state: CycleState, pod: Pod): { signature: string; first: readonly Filter[]; others: readonly Filter[] } {
    const skipped = state.find<Set<string>>(skippedFilters);
    const filters = this.at('filter').filter(({ name }) => !skipped?.has(name));
    const end = filters.findIndex(({ signPod }) => !signPod);
    const first = end < 0 ? filters : filters.slice(0, end);
    const signature = JSON.stringify([podPriority(pod), signaturesOf(first, pod)]);
    return { signature, first, others: filters.slice(first.length) };
  }

  filter(state: CycleState, pod: Pod, node: NodeInfo, plugins = this.at('filter')): Status | undefined {
    const skipped = state.find<Set<string>>(skippedFilters);
    for (const plugin of plugins) {
      if (skipped?.has(plugin.name)) continue;
      const status = plugin.filter(state, pod, node);
      if (!status) continue;
      status.plugin = plugin.name;
      return status;
    }
    return undefined;
  }

  /** The pod must fit both with and without the nominated pods of equal or higher priority. */
  filterWithNominated(state: CycleState, pod: Pod, node: NodeInfo, nominated: readonly Pod[]): Status | undefined {
    const nominatedPods = nominated.filter(
      (other) => other.metadata.uid !== pod.metadata.uid && podPriority(other) >= podPriority(pod),
    );
    if (nominatedPods.length > 0) {
      const trial = node.clone();
      const trialState = state.clone();
      for (const nominatedPod of nominatedPods) this.addPod(trialState, pod, nominatedPod, trial);
      const status = this.filter(trialState, pod, trial);
      if (status) return status;
    }
    return this.filter(state, pod, node);
  }

  /** Adds a pod to a node in a dry run, and updates the plugins' PreFilter state. */
  addPod(state: CycleState, pod: Pod, added: Pod, node: NodeInfo): void {
    node.addPod(added);
    const skipped = state.find<Set<string>>(skippedFilters);
    for (const plugin of this.#counters) if (!skipped?.has(plugin.name)) plugin.addPod?.(state, pod, added, node);
  }

  removePod(state: CycleState, pod: Pod, removed: Pod, node: NodeInfo): void {
    node.removePod(removed.metadata.uid ?? '');
    const skipped = state.find<Set<string>>(skippedFilters);
    for (const plugin of this.#counters) if (!skipped?.has(plugin.name)) plugin.removePod?.(state, pod, removed, node);
  }

  /** Runs PostFilter plugins until one nominates a node. If none does, joins their messages. */
  async postFilter(state: CycleState, pod: Pod, rejected: ReadonlyMap<string, Status>): Promise<PostFilterResult> {
    const results: PostFilterResult[] = [];
    for (const plugin of this.at('postFilter')) {
      const result = await plugin.postFilter(state, pod, rejected);
      if (result?.nominatedNodeName) return result;
      if (result) results.push(result);
    }
    // No plugin nominated a node, so a name that is set is empty, which clears the pod's nomination.
    const withdrawn = results.some(({ nominatedNodeName }) => nominatedNodeName !== undefined);
    return { message: results.map(({ message }) => message).join(', '), ...(withdrawn && { nominatedNodeName: '' }) };
  }

  score(state: CycleState, pod: Pod, nodes: readonly NodeInfo[]): Scored {
    const totals: NodeScores = nodes.map(() => 0);
    const parts = new Map<string, NodeScores>();
    const skipped = new Set<string>();
    for (const plugin of this.at('preScore'))
      if (plugin.preScore(state, pod, nodes)?.code === 'Skip') skipped.add(plugin.name);
    const plugins = this.at('score').filter(({ name }) => !skipped.has(name));
    const cacheable = plugins.filter(({ signPod }) => signPod);
    const cache = this.#scores.of(JSON.stringify(signaturesOf(cacheable, pod)));
    const computeScores = (node: NodeInfo) => cacheable.map((plugin) => plugin.score(state, pod, node));
    const cachedByNode = nodes.map((node) => cache.at(node.index, pod, computeScores));
    for (const plugin of plugins) {
      const column = cacheable.indexOf(plugin);
      const scores =
        column < 0 ? nodes.map((node) => plugin.score(state, pod, node)) : cachedByNode.map((row) => row[column] ?? 0);
      plugin.normalizeScores?.(state, pod, scores, nodes);
      const weight = this.weightOf(plugin.name);
      for (let i = 0; i < totals.length; i++) {
        const weighted = (scores[i] as number) * weight;
        scores[i] = weighted;
        (totals[i] as number) += weighted;
      }
      parts.set(plugin.name, scores);
    }
    return { nodes, totals, parts };
  }

  reserve(state: CycleState, pod: Pod, nodeName: string): Status | undefined {
    for (const plugin of this.at('reserve')) {
      const status = plugin.reserve(state, pod, nodeName);
      if (!status) continue;
      this.unreserve(state, pod, nodeName);
      return { ...status, plugin: plugin.name };
    }
    return undefined;
  }

  unreserve(state: CycleState, pod: Pod, nodeName: string): void {
    for (const plugin of [...this.at('reserve')].reverse()) plugin.unreserve?.(state, pod, nodeName);
  }

  async preBind(state: CycleState, pod: Pod, nodeName: string): Promise<Status | undefined> {
    for (const plugin of this.at('preBind')) {
      const status = await plugin.preBind(state, pod, nodeName);
      if (status) return { ...status, plugin: plugin.name };
    }
    return undefined;
  }

  async bind(state: CycleState, pod: Pod, nodeName: string): Promise<Status | undefined> {
    for (const plugin of this.at('bind')) {
      const status = await plugin.bind(state, pod, nodeName);
      if (status?.code === 'Skip') continue;
      return status && { ...status, plugin: plugin.name };
    }
    return { code: 'Error', reasons: ['no plugin binds pods'] };
  }
}
