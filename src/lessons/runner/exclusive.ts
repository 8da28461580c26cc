// Serializes the starts of lessons on a cluster: a lesson can be reopened while its last start is still ending.

import { Serial } from '../../base/lib/async/serial.ts';
import { getOrInsert } from '../../base/lib/maps.ts';
import type { Cluster } from '../../cluster/cluster.ts';

const queues = new WeakMap<Cluster, Serial>();

/** Runs `work` once all earlier work has settled. */
export async function runExclusive(cluster: Cluster, work: () => Promise<void>): Promise<void> {
  const serial = getOrInsert(queues, cluster, () => new Serial());
  // awaited, so that a failure which nobody waits for is reported as unhandled
  await serial.run(work);
}
