// Detects that the kubelet killed a container because a probe or hook failed. The exit code does not show this: a
// process may exit with 0 on SIGTERM.

import type { ContainerStateTerminated } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { type ClusterReader, eventsAbout, timeOfEvent } from '../../cluster-reader.ts';
import { eventObservation, locatedAt, type Observation } from '../../observation.ts';
import { argvMistake } from '../containers/command-line.ts';
import { missingExecutable } from '../containers/runtime-error.ts';
import type { ContainerOf } from './container.ts';
import { containerField } from './pod-fields.ts';
import { type FailedCheck, probeCauses } from './probe-causes.ts';
import type { ProbeKind } from './probe-errors.ts';
import { isAbout, probeFailure } from './probes.ts';

export interface KubeletKill {
  check: FailedCheck;
  findings: Cause[];
  ruledOut: string[];
  observations: Observation[];
}

/** `output`: the hook's output, if the kubelet reported it. */
export function hookFails(of: ContainerOf, output?: string): KubeletKill {
  const hook = of.spec.lifecycle?.postStart;
  const command = hook?.exec?.command;
  const evidence = containerField(of, 'lifecycle.postStart', hook);
  const missing = missingExecutable(output ?? '');
  let cause = argvMistake(command ?? [], evidence);
  if (missing)
    cause ??= probeCauses.handlerCommandMissing({ ...locatedAt(evidence), handler: 'hook', command: missing });
  const check: FailedCheck = { kind: 'postStart', command, outcome: output ? { type: 'other', output } : undefined };
  return { check, findings: cause ? [cause] : [], ruledOut: [], observations: [evidence] };
}

/** Exit codes of a process that was stopped: a clean shutdown, SIGINT, SIGKILL and SIGTERM. */
const stoppedExitCodes = [0, 130, 137, 143];
const failedProbe = /failed (?<kind>liveness|startup) probe/;

/** Why the kubelet stopped the container, which terminated as `end`; undefined if it did not. */
export async function killReason(
  reader: ClusterReader,
  of: ContainerOf,
  end: ContainerStateTerminated,
): Promise<KubeletKill | undefined> {
  const { pod, spec, status } = of;
  const killing = (await eventsAbout(reader, pod)).find(
    (each) => each.reason === 'Killing' && isAbout(each, spec.name),
  );
  if (!killing) return undefined;
  // Repeated Events are rate-limited, so this one may be older than the run that it describes.
  const isDone = end.exitCode === 0 && pod.spec.restartPolicy === 'OnFailure';
  const isEarlierEvent = timeOfEvent(killing) < Date.parse(end.startedAt ?? '');
  if (isEarlierEvent && (isDone || !stoppedExitCodes.includes(end.exitCode))) return undefined;
  if (killing.message === 'FailedPostStartHook') return hookFails(of);
  const kind = failedProbe.exec(killing.message ?? '')?.groups?.kind as ProbeKind | undefined;
  if (!kind) return undefined;
  const failure = await probeFailure(reader, pod, spec, kind, /* previous */ !status.state?.terminated);
  const { check = { kind }, findings = [], ruledOut = [], observations = [] } = failure ?? {};
  return { check, findings, ruledOut, observations: [...observations, eventObservation(killing)] };
}
