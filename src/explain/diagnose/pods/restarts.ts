// Finds what ended an earlier instance of a container.

import { elapsedSince } from '../../../base/lib/async/date-steps.ts';
import type { ContainerStateTerminated, Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { causeIn } from '../../causes/ranking.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { locatedAt } from '../../observation.ts';
import type { ContainerOf } from './container.ts';
import { containersOf } from './container-list.ts';
import { describeExit } from './exit.ts';
import { killReason } from './kubelet-kills.ts';
import { logTail } from './log-lines.ts';
import { podCauses } from './pod-causes.ts';
import { statusField } from './pod-fields.ts';
import type { Period } from './slowness.ts';

async function detailsOfEnd(reader: ClusterReader, of: ContainerOf, end: ContainerStateTerminated) {
  const { reason, exitCode, finishedAt } = end;
  const previous = !of.status.state?.terminated;
  const kill = reason === 'OOMKilled' ? undefined : await killReason(reader, of, end);
  const report = kill ?? (await describeExit(reader, of, end, previous));
  const because = causeIn(report);
  const state = statusField(of, `${previous ? 'lastState' : 'state'}.terminated`, { reason, exitCode, finishedAt });
  const line = kill || because ? undefined : (await logTail(reader, of.pod, of.spec.name, previous))?.at(-1);
  const location = locatedAt(state, ...(because ? [] : report.observations));
  return { ...location, container: of.container, exitCode, reason, check: kill?.check, line, because };
}

/** The kubelet resets a container's back-off after this long. */
const recentRestartMs = 600_000;

/** That a running container was recently restarted, with the cause if one was observed. */
export async function restartWarning(reader: ClusterReader, pod: Pod): Promise<Cause | undefined> {
  for (const of of containersOf(pod)) {
    const end = of.status.state?.running && of.status.lastState?.terminated;
    const isRecent = end && elapsedSince(Date.parse(end.finishedAt ?? ''), reader.instant) < recentRestartMs;
    if (isRecent) return podCauses.containerRestarted(await detailsOfEnd(reader, of, end));
  }
  return undefined;
}

/** How a container that is not ready last failed. */
export async function lastCrash(reader: ClusterReader, pod: Pod): Promise<Cause | undefined> {
  for (const of of containersOf(pod)) {
    const end = of.status.state?.terminated ?? of.status.lastState?.terminated;
    if (end?.exitCode && !of.status.ready) return podCauses.containerRestarted(await detailsOfEnd(reader, of, end));
  }
  return undefined;
}

/** Statuses have whole seconds, and an exit is noticed after the connection has closed. */
const toleranceMs = 2000;
const timestampPrecisionMs = 1000;

/** What ended a server's process while it handled a request. */
export async function interruptionOf(
  reader: ClusterReader,
  pod: Pod,
  { from, to }: Period,
): Promise<Cause | undefined> {
  for (const of of containersOf(pod)) {
    const end = of.status.state?.terminated ?? of.status.lastState?.terminated;
    const endedAt = Date.parse(end?.finishedAt ?? '');
    if (end && endedAt > from - timestampPrecisionMs && endedAt <= to + toleranceMs) {
      return podCauses.containerEndedInRequest(await detailsOfEnd(reader, of, end));
    }
  }
  return undefined;
}
