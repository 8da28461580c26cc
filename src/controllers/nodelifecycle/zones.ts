// How fast nodes of a zone may be tainted NoExecute, which evicts their pods. Upstream: ComputeZoneState, setLimiterInZone and handleDisruption of
// pkg/controller/nodelifecycle.
//
// Invariants: normally one node in 10 s; where most nodes of a zone are gone, one in 100 s in a large zone and none in a small one; a zone that is gone as a whole is
// replaced at the normal pace, since the others can take its pods; when no node of the cluster is ready it is more likely us who are cut off: none.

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

/** Region and zone of a node, as one text. */
function zoneOf({ metadata }: Node): string {
  const label = (name: string) => metadata.labels?.[`topology.kubernetes.io/${name}`] ?? '';
  return `${label('region')}:${label('zone')}`;
}

/** Milliseconds from one node to the next; Infinity: none. */
export function intervalOf({ ready, notReady }: Zone): number {
  const size = ready + notReady;
  const mostAreGone = ready > 0 && notReady > 2 && notReady / size >= unhealthyShare;
  if (!mostAreGone) return normalIntervalMs;
  return size > largeZone ? reducedIntervalMs : Number.POSITIVE_INFINITY;
}

export class Zones {
  #zones = new Map<string, Zone>();
  readonly #lastTurn = new Map<string, number>();

  /** Counts the nodes anew. */
  observe(nodes: readonly Node[]): void {
    this.#zones = new Map();
    for (const node of nodes) {
      const key = zoneOf(node);
      const zone = this.#zones.get(key) ?? { ready: 0, notReady: 0 };
      this.#zones.set(key, zone);
      if (findCondition(node.status?.conditions, 'Ready')?.status === 'True') zone.ready++;
      else zone.notReady++;
    }
  }

  /** Whether no node at all is ready. */
  get allAreGone(): boolean {
    return this.#zones.size > 0 && [...this.#zones.values()].every(({ ready }) => ready === 0);
  }

  /** Takes a turn in the node's zone, if there is one now. */
  takeTurn(node: Node, now: number): boolean {
    if (this.allAreGone) return false;
    const key = zoneOf(node);
    const interval = intervalOf(this.#zones.get(key) ?? { ready: 0, notReady: 0 });
    if (now < (this.#lastTurn.get(key) ?? Number.NEGATIVE_INFINITY) + interval) return false;
    this.#lastTurn.set(key, now);
    return true;
  }
}
