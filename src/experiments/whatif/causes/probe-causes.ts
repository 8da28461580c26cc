// How probes, or their absence, made a pod ready too early, too late or never.

import type { Container } from '../../../kubernetes/api/generated/types.ts';
import { overlapsBadTime } from './bad-time.ts';
import type { Cause } from './cause.ts';
import type { PodHistory } from './history.ts';
import { allPods, containerField, type Subject } from './subject.ts';

/** The default periodSeconds is 10, so a shorter wait is nobody's mistake. */
const lateProbeMs = 15_000;

const wasReadyTooEarly = ({ readyAt, servingAt = Number.POSITIVE_INFINITY }: PodHistory) =>
  readyAt !== undefined && readyAt < servingAt;

/** A pod was ready before it served. */
export function earlyReadinessCause(subject: Subject): Cause | undefined {
  if (!allPods(subject).some(wasReadyTooEarly)) return undefined;
  const container = subject.podSpec.containers.find(({ readinessProbe }) => !readinessProbe);
  return container && { type: 'noReadinessProbe', ...containerField(subject, container, 'readinessProbe') };
}

/** A container was restarted, and its pod never served. */
export function probeKillCause(subject: Subject): Cause | undefined {
  for (const { pod, createdAt, servingAt, goneAt } of allPods(subject)) {
    if (servingAt !== undefined || !overlapsBadTime(subject, createdAt, goneAt)) continue;
    const restarted = pod.status?.containerStatuses?.find(({ restartCount }) => restartCount > 0);
    const container = subject.podSpec.containers.find(({ name }) => name === restarted?.name);
    // The liveness probe runs only after the startup probe has passed.
    const probe = (['startupProbe', 'livenessProbe'] as const).find((name) => container?.[name]);
    if (container && probe) return { type: 'livenessKills', ...containerField(subject, container, probe) };
  }
  return undefined;
}

function probeWaits(container: Container) {
  return (['startupProbe', 'readinessProbe'] as const).flatMap((probe) =>
    (['initialDelaySeconds', 'periodSeconds'] as const).map((field) => ({
      container,
      path: `${probe}.${field}`,
      seconds: container[probe]?.[field] ?? 0,
    })),
  );
}

/** A new pod served long before it was ready. */
export function lateProbeCause(subject: Subject): Cause | undefined {
  const isLate = ({ readyAt, servingAt }: PodHistory) =>
    readyAt !== undefined &&
    servingAt !== undefined &&
    readyAt - servingAt > lateProbeMs &&
    overlapsBadTime(subject, servingAt, readyAt);
  if (!subject.newPods.some(isLate)) return undefined;
  const [longest] = subject.podSpec.containers.flatMap(probeWaits).sort((a, b) => b.seconds - a.seconds);
  if (!longest || longest.seconds * 1000 <= lateProbeMs) return undefined;
  return { type: 'lateProbe', ...containerField(subject, longest.container, longest.path) };
}
