// Computes the last-change-trigger-time annotation, which upstream uses to measure network programming latency.
// Upstream: k8s.io/endpointslice TriggerTimeTracker.

import type { Pod, Service } from '../../api/generated/types.ts';
import { keyOf } from '../../client/index.ts';

const annotation = 'endpoints.kubernetes.io/last-change-trigger-time';

interface Seen {
  /** The Service's creationTimestamp. */
  service: string;
  /** The time of each pod's last readiness transition, by pod name. */
  pods: Map<string, string>;
}

export class TriggerTimes {
  readonly #seen = new Map<string, Seen>();

  /** The time of the earliest change since the last call for this Service, if any. */
  next(service: Service, members: readonly Pod[]): string | undefined {
    const before = this.#seen.get(keyOf(service));
    const created = service.metadata.creationTimestamp ?? '';
    const pods = new Map<string, string>();
    const changed: string[] = created > (before?.service ?? '') ? [created] : [];
    for (const { metadata, status } of members) {
      const at = status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime;
      if (!at) continue;
      pods.set(metadata.name, at);
      if (at > (before?.pods.get(metadata.name) ?? '')) changed.push(at);
    }
    this.#seen.set(keyOf(service), { service: created, pods });
    if (!before) return created || undefined;
    // RFC 3339 timestamps sort chronologically as text.
    return changed.sort()[0];
  }

  forget(key: string): void {
    this.#seen.delete(key);
  }
}

/** Sets the trigger time annotation, or removes it if `time` is undefined. */
export function withTriggerTime(
  annotations: Record<string, string> | undefined,
  time: string | undefined,
): Record<string, string> {
  const { [annotation]: _, ...others } = annotations ?? {};
  return time === undefined ? others : { ...others, [annotation]: time };
}
