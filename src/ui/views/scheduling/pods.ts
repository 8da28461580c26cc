// The pods that the scheduling view offers.

import type { TraceEvent } from '../../../base/trace/event.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';

export interface PodEntry {
  uid: string;
  namespace: string;
  name: string;
  /** Undefined if it has been deleted. */
  pod: Pod | undefined;
  events: TraceEvent[];
}

/** Existing pods, and deleted ones that still have `events`. The pod with the latest attempt comes first. */
export function listPods(pods: Iterable<Pod>, events: readonly TraceEvent[]): PodEntry[] {
  const entries = new Map<string, PodEntry>();
  for (const pod of pods) {
    const { uid = '', namespace = '', name } = pod.metadata;
    entries.set(uid, { uid, namespace, name, pod, events: [] });
  }
  for (const event of events) {
    const { uid = '', namespace = '', name } = event.subject!;
    const entry = entries.get(uid);
    if (entry) entry.events.push(event);
    else entries.set(uid, { uid, namespace, name, pod: undefined, events: [event] });
  }
  const latest = ({ events }: PodEntry) => events.at(-1)?.seq ?? 0;
  return [...entries.values()].sort((a, b) => latest(b) - latest(a));
}

export const podState = ({ pod }: PodEntry): string => (pod ? (pod.spec.nodeName ?? 'unscheduled') : 'deleted');

/** The pods whose name contains `query`: unscheduled ones first, deleted ones last. */
export function searchPods(entries: readonly PodEntry[], query: string): PodEntry[] {
  const rank = ({ pod }: PodEntry) => {
    if (!pod) return 2;
    return pod.spec.nodeName ? 1 : 0;
  };
  const text = query.trim().toLowerCase();
  return entries.filter(({ name }) => name.includes(text)).sort((a, b) => rank(a) - rank(b));
}
