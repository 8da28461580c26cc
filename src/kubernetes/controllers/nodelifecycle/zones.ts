// Per-zone rate limits for NoExecute taints, which evict pods. Upstream: ComputeZoneState, setLimiterInZone and
// handleDisruption of pkg/controller/nodelifecycle.
// Invariants: normally one node per 10 s; if most of a zone is unhealthy, one per 100 s in a large zone and none in a
// small one; a zone that is entirely down uses the normal rate, since other zones can take its pods; if no node in the
// cluster is ready, evictions stop, because the control plane itself is probably partitioned.

import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Node } from '../../api/generated/types.ts';
import { findCondition } from '../../client/conditions.ts';

/** --node-eviction-rate 0.1 */
const normalIntervalMs = 10_000;
/** --secondary-node-eviction-rate 0.01 */
const reducedIntervalMs = 100_000;
/** --large-cluster-size-threshold */
const largeZone = 50;
/** --unhealthy-zone-threshold */
const unhealthyShare = 0.55;

interface Zone {
  ready: number;
  notReady: number;
}

/** A key made of the node's region and zone. */
function zoneOf({ metadata }: Node): string {
  const label = (name: string) => metadata.labels?.[`topology.kubernetes.io/${name}`] ?? '';
  return `${label('region')}:${label('zone')}`;
}

/** Milliseconds between node evictions, or Infinity if they are suspended. */
export function intervalOf({ ready, notReady }: Zone): number {
  const size = ready + notReady;
  const isPartialDisruption = ready > 0 && notReady > 2 && notReady / size >= unhealthyShare;
  if (!isPartialDisruption) return normalIntervalMs;
  return size > largeZone ? reducedIntervalMs : Number.POSITIVE_INFINITY;
}

export class Zones {
  #zones = new Map<string, Zone>();
  /** By node name. */
  #isReady = new Map<string, boolean>();
  #hasUnready = false;
  readonly #lastEviction = new Map<string, number>();

  observe(nodes: readonly Node[]): void {
    this.#zones = new Map();
    this.#isReady = new Map();
    for (const node of nodes) {
      const key = zoneOf(node);
      const zone = getOrInsert(this.#zones, key, () => ({ ready: 0, notReady: 0 }));
      const isReady = findCondition(node.status?.conditions, 'Ready')?.status === 'True';
      this.#isReady.set(node.metadata.name, isReady);
      if (isReady) zone.ready++;
      else zone.notReady++;
    }
    this.#hasUnready = [...this.#zones.values()].some(({ notReady }) => notReady > 0);
  }

  /** Whether observing a node's present state (undefined: deleted) may change which nodes are tainted. */
  isOutdated(name: string, isReady: boolean | undefined): boolean {
    return this.#isReady.get(name) !== isReady && (this.#hasUnready || isReady === false);
  }

  get allAreGone(): boolean {
    return this.#zones.size > 0 && [...this.#zones.values()].every(({ ready }) => ready === 0);
  }

  /** False while evictions are suspended in the node's zone. */
  evicts(node: Node): boolean {
    return !this.allAreGone && this.#intervalIn(zoneOf(node)) !== Number.POSITIVE_INFINITY;
  }

  #intervalIn(zone: string): number {
    return intervalOf(this.#zones.get(zone) ?? { ready: 0, notReady: 0 });
  }

  /** Returns whether the zone's rate limit allows an eviction now, and if so consumes it. */
  takeTurn(node: Node, now: number): boolean {
    if (!this.evicts(node)) return false;
    const key = zoneOf(node);
    const lastEviction = this.#lastEviction.get(key);
    if (lastEviction !== undefined && now < lastEviction + this.#intervalIn(key)) return false;
    this.#lastEviction.set(key, now);
    return true;
  }
}
