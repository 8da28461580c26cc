// Keeps a container that its probes keep killing in that state when a snapshot is restored.
//
// A kubelet has its probes' failure counts and the kills in progress only in memory. A new kubelet would let such a
// container finish its start-up and run for ever, so the container begins its start-up again.

import type { RuntimeSnapshot } from '../../../nodes/hollow/runtime.ts';
import type { Snapshot } from './simulated-world.ts';

type StoredContainer = RuntimeSnapshot['containers'][number];

/** Changes the snapshot of a settled World in place. */
export function rewindFailingContainers({ now, runtimes }: Snapshot): void {
  for (const { containers } of runtimes.values())
    for (const { status, timing } of containers.filter(isFailing)) {
      status.startedAt = now;
      timing!.phase = 'starting';
    }
}

function isFailing({ status, timing }: StoredContainer): boolean {
  if (status.state !== 'running' || timing?.kind !== 'regular' || timing.runMs !== undefined) return false;
  // Every attempt goes the same way, so a restarted container serves only during the preStop hook of its next kill.
  return timing.phase === 'starting' || (timing.phase === 'serving' && status.metadata.attempt > 0);
}
