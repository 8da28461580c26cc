// Reads from a replay's hollow nodes which pods serve requests. A pod without a readiness probe is Ready before that.

import type { Pod } from '../../../api/generated/types.ts';
import { timingAnnotations } from '../../../api/helpers/simulated-timing.ts';
import { parseDuration, parseTime } from '../../../api/time.ts';
import type { Cluster } from '../../../cluster/cluster.ts';

/** Pod UIDs. Undefined if the node does not report them, as one that the user has added. */
export async function servingOn(cluster: Pick<Cluster, 'inspect'>, node: string): Promise<string[] | undefined> {
  const inspection = (await cluster.inspect(node)) as { serving?: string[] } | undefined;
  return inspection?.serving;
}

export const nodeProcesses = (cluster: Pick<Cluster, 'processes'>) =>
  cluster.processes().filter(({ role }) => role === 'node');

/** When a pod's containers will have started up. It is up to a second early, because timestamps have whole seconds. */
export function servingTime({ metadata, status }: Pod): number | undefined {
  const starts = (status?.containerStatuses ?? []).flatMap(
    ({ state }) => parseTime(state?.running?.startedAt ?? '') ?? [],
  );
  if (starts.length === 0) return undefined;
  const startupMs = parseDuration(metadata.annotations?.[timingAnnotations.startupMs] ?? '') ?? 0;
  return Math.max(...starts) + startupMs;
}
