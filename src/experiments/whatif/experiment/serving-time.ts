// Computes from a pod on a hollow node when it serves. Without a readiness probe, its status does not show that.

import { parseDuration } from '../../../base/lib/go-duration.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { timingAnnotations } from '../../../kubernetes/api/helpers/simulated-timing.ts';
import { parseTime } from '../../../kubernetes/api/time.ts';

/** When a pod's containers will have started up. It is up to a second early, because timestamps have whole seconds. */
export function servingTime({ metadata, status }: Pod): number | undefined {
  const starts = (status?.containerStatuses ?? []).flatMap(
    ({ state }) => parseTime(state?.running?.startedAt ?? '') ?? [],
  );
  if (starts.length === 0) return undefined;
  const startupMs = parseDuration(metadata.annotations?.[timingAnnotations.startupMs] ?? '') ?? 0;
  return Math.max(...starts) + startupMs;
}
