// Makes a restart loop survive a snapshot.
//
// A container that starts more slowly than its liveness or startup probe allows is killed again and again. The kubelet
// has the probes' failure counts and the kills in progress only in memory, so a snapshot lacks them. After a restore,
// the container would finish its start-up before the new kubelet has counted enough failures, and then run for ever.
// It is therefore set back to the beginning of its start-up.

import type { RuntimeSnapshot } from '../../../nodes/hollow/runtime.ts';
import type { Snapshot } from './simulated-world.ts';

type StoredContainer = RuntimeSnapshot['containers'][number];

/**
 * Changes the snapshot in place. It must be of a settled cluster: one that has run until its workloads made no more
 * progress (settle.ts).
 */
export function rewindFailingContainers({ now, runtimes }: Snapshot): void {
  for (const { containers } of runtimes.values()) {
    for (const { status, timing } of containers.filter(isInRestartLoop)) {
      status.startedAt = now;
      timing!.phase = 'starting';
    }
  }
}

/** The snapshot has no probe results, so this infers them from the phase (nodes/hollow/timing.ts). */
function isInRestartLoop({ status, timing }: StoredContainer): boolean {
  // Init containers and sidecars have no start-up time.
  if (status.state !== 'running' || timing?.kind !== 'regular') return false;
  // A Job's container has a run time, and may be in any phase when the snapshot is taken.
  const runsToCompletion = timing.runMs !== undefined;
  if (runsToCompletion) return false;
  // In a settled cluster, every container that can finish its start-up has done so.
  if (timing.phase === 'starting') return true;
  // All attempts have the same timing, so a container that was killed once is killed every time. If it is serving, its
  // start-up has merely ended while a preStop hook delays the kill.
  const wasRestarted = status.metadata.attempt > 0;
  return timing.phase === 'serving' && wasRestarted;
}
