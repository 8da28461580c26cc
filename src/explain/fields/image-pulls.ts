// Reads image pull progress from kubelet Events, since pod status does not report it.

import type { CoreV1Event } from '../../kubernetes/api/generated/types.ts';
import { parsePullProgress } from '../../kubernetes/api/pull-progress.ts';

export interface Pull {
  image: string;
  /** "12 MB of 40 MB". */
  text: string;
  percent: number;
}

const aboutImages = new Set(['Pulling', 'Pulled', 'Failed']);
const revisionOf = (event: CoreV1Event | undefined) => Number(event?.metadata.resourceVersion ?? 0);

/** Pulls by pod UID. Short pulls report no progress. */
export function pullsOf(events: Iterable<CoreV1Event>): ReadonlyMap<string, Pull> {
  const newest = new Map<string, CoreV1Event>();
  for (const event of events) {
    const { uid = '' } = event.involvedObject;
    if (aboutImages.has(event.reason ?? '') && revisionOf(event) > revisionOf(newest.get(uid))) newest.set(uid, event);
  }
  const pulls = new Map<string, Pull>();
  for (const [uid, { message }] of newest) {
    const pull = parsePullProgress(message);
    if (pull) pulls.set(uid, pull);
  }
  return pulls;
}
