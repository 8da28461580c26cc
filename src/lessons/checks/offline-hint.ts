// Adds the cause to a failed check's hint when a pod waits for an image that cannot be pulled offline. No check has to
// know about this, so it also holds for a teacher's lessons.

import { intentOf } from '../../base/trace/intents.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { browserOffline, failedOffline } from '../../kubernetes/api/node-messages.ts';
import type { Look, Verdict } from '../check.ts';

function imagesMissingOffline({ status }: Pod): string[] {
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  return containers.filter(({ state }) => failedOffline(state?.waiting?.message ?? '')).map(({ image }) => image);
}

const hasFailedOffline = ({ trace }: Look): boolean =>
  trace
    .events({ gates: ['runtime'] })
    .some((event) => intentOf(event, 'pullFailed') && failedOffline(String(event.detail.error)));

const isHint = (verdict: Verdict): verdict is string => verdict !== true && verdict !== '';

/** The check's own hint follows the cause, because the pod may have nothing to do with the task. */
export async function withOfflineHints(
  verdicts: Record<string, Verdict>,
  look: Look,
): Promise<Record<string, Verdict>> {
  if (!Object.values(verdicts).some(isHint) || !hasFailedOffline(look)) return verdicts;
  // The lesson may have stopped the API server.
  const pods = await look.list<Pod>('/api/v1/pods').catch(() => []);
  const [image] = pods.flatMap(imagesMissingOffline);
  if (!image) return verdicts;
  const cause = `The image ${image} is not saved for offline use, and ${browserOffline}. Reconnect, and its pod starts within five minutes.`;
  const explain = (verdict: Verdict) => (isHint(verdict) ? `${cause} ${verdict}` : verdict);
  return Object.fromEntries(Object.entries(verdicts).map(([task, verdict]) => [task, explain(verdict)]));
}
