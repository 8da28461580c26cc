// Tracks node heartbeats: Lease renewals (every 10 s) and status updates (on change, and every 5 minutes). Upstream:
// pkg/controller/nodelifecycle tryUpdateNodeHealth.
// Invariant: only the controller's clock is used. The grace period runs from when it last observed a change to the
// Lease or status, regardless of the timestamps in them.

import type { Clock } from '../../../base/env/clock.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import { monotonic, since } from '../../../base/lib/async/date-steps.ts';
import type { Lease, Node, NodeCondition } from '../../api/generated/types.ts';
import { parseTime } from '../../api/time.ts';
import { findCondition } from '../../client/conditions.ts';

const kubeletConditions = ['Ready', 'MemoryPressure', 'DiskPressure', 'PIDPressure'];

interface Heartbeat {
  status: string;
  renewTime: string;
  /** When a change to either was last observed, on the clock of heartbeats. */
  at: number;
}

const statusFingerprint = ({ status }: Node): string =>
  (status?.conditions ?? []).map((each) => `${each.type}${each.status}${each.lastHeartbeatTime}`).join();

export class NodeHealth {
  readonly #heartbeats = new Map<string, Heartbeat>();

  /** Records the node's current state. Returns the ms since its last heartbeat. */
  observe(node: Node, lease: Lease | undefined, clock: Clock): number {
    const now = monotonic(heartbeatClock(clock));
    const { name } = node.metadata;
    const status = statusFingerprint(node);
    const renewTime = lease?.spec.renewTime ?? '';
    const before = this.#heartbeats.get(name);
    if (!before) {
      // First observation. For a node that never posted a status, measure from its creation.
      const posted = findCondition(node.status?.conditions, 'Ready') !== undefined;
      const at = posted ? now : now - since(clock, parseTime(node.metadata.creationTimestamp ?? '') ?? clock.now());
      this.#heartbeats.set(name, { status, renewTime, at });
      return now - at;
    }
    if (before.status !== status || (renewTime !== '' && before.renewTime !== renewTime)) {
      this.#heartbeats.set(name, { status, renewTime, at: now });
      return 0;
    }
    return now - before.at;
  }

  /** Records the controller's own status update, so that it is not mistaken for a heartbeat. */
  wrote(node: Node): void {
    const heartbeat = this.#heartbeats.get(node.metadata.name);
    if (!heartbeat) return;
    heartbeat.status = statusFingerprint(node);
  }

  forget(name: string): void {
    this.#heartbeats.delete(name);
  }
}

/** Sets the kubelet-reported conditions to Unknown. Those that already are keep their object identity. */
export function silentConditions(node: Node, now: string): NodeCondition[] {
  const conditions = node.status?.conditions ?? [];
  const changed = conditions.map((condition) =>
    kubeletConditions.includes(condition.type) && condition.status !== 'Unknown'
      ? {
          ...condition,
          status: 'Unknown',
          reason: 'NodeStatusUnknown',
          message: 'Kubelet stopped posting node status.',
          lastTransitionTime: now,
        }
      : condition,
  );
  const missing = kubeletConditions
    .filter((type) => !findCondition(conditions, type))
    .map((type) => ({
      type,
      status: 'Unknown',
      reason: 'NodeStatusNeverUpdated',
      message: 'Kubelet never posted node status.',
      lastHeartbeatTime: node.metadata.creationTimestamp,
      lastTransitionTime: now,
    }));
  return [...changed, ...missing];
}
