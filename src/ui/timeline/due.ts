// Describes the next timer, for a paused cluster with no pending steps.

import type { Pod } from '../../kubernetes/api/generated/types.ts';

const defaultPeriodSeconds = 10;

/** "The readiness probe of Pod web-1 is due within 2 s.", for the first of the pods that waits for something. */
export function dueFor(pods: readonly Pod[]): string | undefined {
  for (const { metadata, spec, status } of pods) {
    const pod = `Pod ${metadata.name}`;
    if (metadata.deletionTimestamp) return `${pod} is in its termination grace period.`;
    for (const { name, ready, started, state } of status?.containerStatuses ?? []) {
      if (state?.waiting?.reason === 'CrashLoopBackOff')
        return `Container ${name} in ${pod} will be restarted after its backoff.`;
      const container = spec?.containers.find((each) => each.name === name);
      const kind = started === false && container?.startupProbe ? 'startup' : 'readiness';
      const probe = kind === 'startup' ? container?.startupProbe : container?.readinessProbe;
      if (state?.running && !ready && probe) {
        const seconds = (probe.initialDelaySeconds ?? 0) + (probe.periodSeconds ?? defaultPeriodSeconds);
        return `The ${kind} probe of ${pod} is due within ${seconds} s.`;
      }
    }
  }
  return undefined;
}
