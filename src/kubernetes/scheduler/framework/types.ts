// The scheduling framework's extension points, statuses and plugin Handle. Upstream: k8s.io/kube-scheduler/framework.
//
// Each plugin is a folder in plugins/. Invariants: every rejection has a reason. Filter and Score do not modify the
// cache. A scheduling cycle runs in one event loop turn, so plugins need no snapshot of the cluster.

import type { Clock } from '../../../base/env/clock.ts';
import type { Random } from '../../../base/env/random.ts';
import type { Pod, PodDisruptionBudget } from '../../api/generated/types.ts';
import type { Selector } from '../../api/selection/labels.ts';
import type { Journal } from '../cache/journal.ts';
import type { NodeInfo } from '../cache/node-info.ts';
import type { DeviceView } from './devices.ts';
import type { VolumeView } from './volumes.ts';

type StatusCode = 'Unschedulable' | 'UnschedulableAndUnresolvable' | 'Error' | 'Skip' | 'Pending';

/** A plugin's result. Success is `undefined`. */
export interface Status {
  code: StatusCode;
  reasons: string[];
  /** Filled in by the framework. */
  plugin?: string;
}

/** The pod does not fit on the node, but preemption might help. */
export function unschedulable(...reasons: string[]): Status {
  return { code: 'Unschedulable', reasons };
}

/** The pod does not fit on the node, and preemption would not help. */
export function unresolvable(...reasons: string[]): Status {
  return { code: 'UnschedulableAndUnresolvable', reasons };
}

/** From PreFilter or PreScore, skips the plugin's Filter or Score for this pod. */
export const skip: Status = { code: 'Skip', reasons: [] };

/** Plugin state for one scheduling cycle. Dry runs copy the values that have a `clone` method and share the rest. */
export class CycleState {
  readonly #data = new Map<string, unknown>();

  /** Throws if the key was not written in this cycle, which is a plugin bug. */
  read<T>(key: string): T {
    if (!this.#data.has(key)) throw new Error(`not found in the cycle's state: ${key}`);
    return this.#data.get(key) as T;
  }

  find<T>(key: string): T | undefined {
    return this.#data.get(key) as T | undefined;
  }

  write(key: string, value: unknown): void {
    this.#data.set(key, value);
  }

  clone(): CycleState {
    const copy = new CycleState();
    for (const [key, value] of this.#data) {
      const cloneable = value as { clone?: () => unknown } | undefined;
      copy.write(key, typeof cloneable?.clone === 'function' ? cloneable.clone() : value);
    }
    return copy;
  }
}

/** The cluster state and services available to plugins. */
export interface Handle {
  readonly clock: Clock;
  readonly random: Random;
  /** All nodes, including their assumed pods. Returns the same array until a node is added or removed. */
  nodes(): readonly NodeInfo[];
  node(name: string): NodeInfo | undefined;
  namespaceLabels(name: string): Record<string, string> | undefined;
  /** The combined selectors of the pod's Services and controller. Empty if there are none. */
  defaultSelector(pod: Pod): Selector;
  /** PodDisruptionBudgets of a namespace, or of all, for preemption. */
  disruptionBudgets(namespace?: string): readonly PodDisruptionBudget[];
  readonly volumes: VolumeView;
  readonly devices: DeviceView;
  /** How many nodes have an image. */
  nodesWithImage(name: string): number;
  /** Recent pod additions and removals. */
  readonly journal: Journal;
  /** Pods waiting for preemption on a node. Returns the same array until they change. */
  nominatedPods(nodeName: string): readonly Pod[];
}

/** A cluster change that may make a rejected pod schedulable. */
export type ClusterEvent =
  | 'node add'
  | 'node allocatable'
  | 'node label'
  /** No plugin registers it, but an extender may read annotations. */
  | 'node annotation'
  | 'node taint'
  | 'node unschedulable'
  | 'pod add'
  | 'pod delete'
  | 'pod label'
  | 'pod scale down'
  | 'namespace'
  | 'storage'
  | 'gates'
  /** A ResourceClaim was created or updated. Affects only the pods that use it. */
  | 'claim'
  /** Devices were added, changed or deallocated. */
  | 'device'
  | 'all';

export interface PreFilterResult {
  /** Restricts filtering to these nodes. Default: all. */
  nodeNames?: ReadonlySet<string>;
}

/** One score per node, in node order. */
export type NodeScores = number[];

export const maxNodeScore = 100;

export interface PostFilterResult {
  /** An empty string clears the nomination; undefined leaves it unchanged. */
  nominatedNodeName?: string;
  /** Appended to the PodScheduled condition: "preemption: 0/2 nodes are available: ...". */
  message: string;
}

export interface Plugin {
  readonly name: string;
  /** Events that requeue a pod rejected by this plugin (EventsToRegister upstream). */
  readonly events?: readonly ClusterEvent[];

  /** Lazily loads what the plugin needs for this pod. Returns undefined if it is loaded already. */
  load?(pod: Pod): Promise<void> | undefined;
  preEnqueue?(pod: Pod): Status | undefined;
  /** QueueSort. Exactly one plugin implements it. */
  less?(a: QueuedPod, b: QueuedPod): boolean;
  preFilter?(state: CycleState, pod: Pod): { status?: Status; result?: PreFilterResult } | undefined;
  /** All inputs of Filter and Score other than the node. Without it, the plugin's results are not cached. */
  signPod?(pod: Pod): unknown;
  /** Updates the PreFilter state during a dry run. */
  addPod?(state: CycleState, pod: Pod, added: Pod, node: NodeInfo): void;
  removePod?(state: CycleState, pod: Pod, removed: Pod, node: NodeInfo): void;
  filter?(state: CycleState, pod: Pod, node: NodeInfo): Status | undefined;
  /** Called when no node is feasible, typically to preempt. Returns undefined if it does not apply. */
  postFilter?(
    state: CycleState,
    pod: Pod,
    rejected: ReadonlyMap<string, Status>,
  ): Promise<PostFilterResult | undefined>;
  preScore?(state: CycleState, pod: Pod, nodes: readonly NodeInfo[]): Status | undefined;
  /** 0 to 100 after normalizeScores; higher is better. */
  score?(state: CycleState, pod: Pod, node: NodeInfo): number;
  normalizeScores?(state: CycleState, pod: Pod, scores: NodeScores, nodes: readonly NodeInfo[]): void;
  reserve?(state: CycleState, pod: Pod, nodeName: string): Status | undefined;
  unreserve?(state: CycleState, pod: Pod, nodeName: string): void;
  preBind?(state: CycleState, pod: Pod, nodeName: string): Promise<Status | undefined>;
  /** Binds the pod, or returns Skip to defer to the next plugin. */
  bind?(state: CycleState, pod: Pod, nodeName: string): Promise<Status | undefined>;
  /** A configuration can name Permit and PostBind, but no plugin here implements them, so the cycle skips both. */
  permit?: never;
  postBind?: never;
}

/** Maps each extension point to the Plugin method that implements it. */
export const extensionPoints = {
  preEnqueue: 'preEnqueue',
  queueSort: 'less',
  preFilter: 'preFilter',
  filter: 'filter',
  postFilter: 'postFilter',
  preScore: 'preScore',
  score: 'score',
  reserve: 'reserve',
  permit: 'permit',
  preBind: 'preBind',
  bind: 'bind',
  postBind: 'postBind',
} as const satisfies Record<string, keyof Plugin>;

export type ExtensionPoint = keyof typeof extensionPoints;

/** A pod in the queue with the history of its attempts. */
export interface QueuedPod {
  pod: Pod;
  /** When it was queued or last rejected, in ms of cluster time. */
  timestamp: number;
  attempts: number;
  /** Plugins that rejected it last time. */
  rejectedBy: ReadonlySet<string>;
  /** The node on which its preemption victims are terminating. */
  nominatedNodeName?: string;
}

/** Why nodes were rejected. */
export interface Diagnosis {
  /** Per node. */
  rejected: Map<string, Status>;
  /** Set when a preFilter rejected the pod for all nodes at once. */
  preFilterMessage: string;
  rejectedBy: Set<string>;
}
