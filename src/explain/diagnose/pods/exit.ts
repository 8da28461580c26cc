// Diagnoses the end of a pod's container.

import type { ContainerStateTerminated } from '../../../kubernetes/api/generated/types.ts';
import { causeIn } from '../../causes/ranking.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { type EndReport, explainEnd } from '../containers/exit.ts';
import { peersOf } from '../network/dial.ts';
import type { ContainerOf } from './container.ts';
import { podContainer } from './pod-container.ts';
import { periodBefore } from './slowness.ts';
import { clientDelay } from './timeouts.ts';

/** The exit codes with which curl and `timeout` report a timeout. */
const timeoutCodes = [28, 124];

/** For an end that the kubelet did not cause. `previous`: it is that of the container's previous instance. */
export async function describeExit(
  reader: ClusterReader,
  { pod, spec }: ContainerOf,
  { exitCode, reason, message, startedAt, finishedAt }: ContainerStateTerminated,
  previous: boolean,
): Promise<EndReport> {
  const view = podContainer(reader, pod, spec);
  const endedAt = Date.parse(finishedAt ?? '') || undefined;
  const report = await explainEnd(view, {
    exitCode,
    startedAt: Date.parse(startedAt ?? ''),
    endedAt,
    oomKilled: reason === 'OOMKilled',
    startError: reason === 'StartError' ? (message ?? '') : undefined,
    message,
    previous,
    shouldKeepRunning: true,
  });
  if (causeIn(report)) return report;

  if (spec.livenessProbe) report.ruledOut.push('No Event shows that its liveness probe killed it.');
  if (timeoutCodes.includes(exitCode)) {
    const line = (await view.log(previous))?.at(-1)?.text;
    const period = periodBefore(endedAt ?? reader.now, line);
    const delay = await clientDelay(reader, await peersOf(reader, pod), pod, period, line);
    if (delay) report.findings.push(delay);
  }
  return report;
}
