// The scheduler cache: nodes with their bound pods, and assumed pods whose binding is in progress. Upstream:
// pkg/scheduler/backend/cache.
//
// Invariants: a pod is on at most one node. An assumed pod stays until a watch event confirms it, its binding fails or
// it expires. A deleted node keeps its NodeInfo while it has pods. The journal records every change to pod counts.

import type { Clock } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Node, Pod } from '../../api/generated/types.ts';
import { Journal } from './journal.ts';
import { NodeInfo } from './node-info.ts';

/** After a finished binding, the watch must confirm the pod within this time. */
const assumedTtlMs = 30_000;

interface KnownPod {
  pod: Pod;
  nodeName: string;
  assumed: boolean;
  expires?: number;
}

export class SchedulerCache {
  readonly journal = new Journal(() => this.#pods.size);
  readonly #clock: Clock;
  readonly #nodes = new Map<string, NodeInfo>();
  readonly #pods = new Map<string, KnownPod>();
  /** Assumed pods whose binding is finished; some may have been confirmed since. */
  readonly #awaited = new Set<KnownPod>();
  /** Image name -> nodes that have it. */
  readonly #images = new Map<string, number>();
  #list: NodeInfo[] | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Nodes that exist, in a stable order. */
  nodes(): readonly NodeInfo[] {
    if (!this.#list) {
      this.#list = [...this.#nodes.values()].filter((info) => info.node !== undefined);
      for (const [index, info] of this.#list.entries()) info.index = index;
    }
    return this.#list;
  }

  node(name: string): NodeInfo | undefined {
    const info = this.#nodes.get(name);
    return info?.node ? info : undefined;
  }

  setNode(node: Node): void {
    const info = this.#info(node.metadata.name);
    if (!info.node) this.#list = undefined;
    if (!info.node || topologyOf(info.node) !== topologyOf(node)) this.journal.reset();
    this.#countImages(info, -1);
    info.setNode(node);
    this.#countImages(info, 1);
  }

  /** How many nodes have an image. */
  nodesWithImage(name: string): number {
    return this.#images.get(name) ?? 0;
  }

  removeNode(name: string): void {
    const info = this.#nodes.get(name);
    if (!info) return;
    this.#list = undefined;
    this.journal.reset();
    this.#countImages(info, -1);
    info.node = undefined;
    info.images = new Map();
    if (info.pods.size === 0) this.#nodes.delete(name);
  }

  /** Puts a pod on a node ahead of its binding. */
  assume(pod: Pod, nodeName: string): void {
    this.#put({ pod: { ...pod, spec: { ...pod.spec, nodeName } }, nodeName, assumed: true });
  }

  /** The binding is written: from now on the watch must confirm it. */
  finishBinding(uid: string): void {
    const known = this.#pods.get(uid);
    if (!known?.assumed) return;
    known.expires = monotonic(this.#clock) + assumedTtlMs;
    this.#awaited.add(known);
  }

  /** Removes an assumed pod whose binding failed. */
  forget(uid: string): void {
    if (this.#pods.get(uid)?.assumed) this.#remove(uid);
  }

  isAssumed(uid: string): boolean {
    return this.#pods.get(uid)?.assumed ?? false;
  }

  /** Adds or updates a bound pod from the informer. */
  setPod(pod: Pod): void {
    const nodeName = pod.spec.nodeName;
    if (nodeName) this.#put({ pod, nodeName, assumed: false });
  }

  removePod(uid: string): void {
    this.#remove(uid);
  }

  /** Drops assumed pods whose confirmation never came. Returns them. */
  expire(): Pod[] {
    const now = monotonic(this.#clock);
    for (const known of this.#awaited)
      if (this.#pods.get(known.pod.metadata.uid ?? '') !== known) this.#awaited.delete(known);
    const expired = [...this.#awaited].filter(({ expires = now }) => expires < now);
    for (const { pod } of expired) this.#remove(pod.metadata.uid ?? '');
    return expired.map(({ pod }) => pod);
  }

  #put(known: KnownPod): void {
    const uid = known.pod.metadata.uid ?? '';
    const before = this.#pods.get(uid);
    if (before && before.nodeName !== known.nodeName) this.#remove(uid);
    this.#pods.set(uid, known);
    const info = this.#info(known.nodeName);
    if (before?.nodeName !== known.nodeName) this.journal.note(known.pod, info, 1);
    else if (hasChanged(before.pod, known.pod)) {
      this.journal.note(before.pod, info, -1);
      this.journal.note(known.pod, info, 1);
    }
    info.addPod(known.pod);
  }

  #remove(uid: string): void {
    const known = this.#pods.get(uid);
    if (!known) return;
    this.#pods.delete(uid);
    const info = this.#nodes.get(known.nodeName);
    if (info) {
      this.journal.note(known.pod, info, -1);
      info.removePod(uid);
    }
    if (info && !info.node && info.pods.size === 0) this.#nodes.delete(known.nodeName);
  }

  #countImages({ images }: NodeInfo, by: number): void {
    for (const name of images.keys()) {
      const left = this.nodesWithImage(name) + by;
      if (left > 0) this.#images.set(name, left);
      else this.#images.delete(name);
    }
  }

  #info(name: string): NodeInfo {
    return getOrInsert(this.#nodes, name, () => new NodeInfo());
  }
}

/** The node fields that affect topology counts. */
const topologyOf = ({ metadata, spec }: Node) => JSON.stringify([metadata.labels, spec.taints]);

/** Whether a pod update affects topology counts. */
function hasChanged(old: Pod, pod: Pod): boolean {
  if (old === pod) return false;
  const before = old.metadata;
  const after = pod.metadata;
  return (
    Boolean(before.deletionTimestamp) !== Boolean(after.deletionTimestamp) ||
    JSON.stringify(before.labels) !== JSON.stringify(after.labels)
  );
}
