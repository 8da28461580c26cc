// Detects that the kubelet killed a container because a probe or hook failed. The exit code does not show this: a
// process may exit with 0 on SIGTERM.

import type { ContainerStateTerminated, LifecycleHandler } from '../../../api/generated/types.ts';
import { type ClusterReader, eventsAbout, timeOfEvent } from '../../cluster-reader.ts';
import { type Fix, sentence } from '../../explanation.ts';
import { argvMistake } from './command-line.ts';
import type { ContainerOf } from './container.ts';
import { isAbout, type ProbeKind, probeFailure } from './probes.ts';

export interface KubeletKill {
  /** "its liveness probe fails: ...", with its full stop. */
  because: string;
  fix: Fix;
}

/** `output`: the hook's output, if the kubelet reported it. */
export function hookFails({ exec, httpGet }: LifecycleHandler = {}, output?: string): KubeletKill {
  const what = exec?.command ? `, \`${exec.command.join(' ').trim()}\`,` : '';
  const mistake = argvMistake(exec?.command ?? []);
  let because = output ? `its postStart hook fails: ${sentence(output)}` : `its postStart hook${what} fails.`;
  if (mistake) because += ` ${mistake.text}`;
  return {
    because,
    fix: mistake?.fix ?? {
      text: httpGet
        ? 'The hook sends one request as soon as the container starts, when the server may not be listening yet.'
        : 'The hook must exit with code 0. It starts together with the program and does not wait for it.',
    },
  };
}

/** Exit codes of a process that was stopped: a clean shutdown, SIGINT, SIGKILL and SIGTERM. */
const stoppedExitCodes = [0, 130, 137, 143];
const failedProbe = /failed (?<kind>liveness|startup) probe/;

/** Why the kubelet stopped the container, which terminated as `end`; undefined if it did not. */
export async function killReason(
  reader: ClusterReader,
  { pod, spec }: ContainerOf,
  end: ContainerStateTerminated,
): Promise<KubeletKill | undefined> {
  const killing = (await eventsAbout(reader, pod)).find(
    (each) => each.reason === 'Killing' && isAbout(each, spec.name),
  );
  if (!killing) return undefined;
  // Repeated Events are rate-limited, so this one may be older than the run that it describes.
  const isDone = end.exitCode === 0 && pod.spec.restartPolicy === 'OnFailure';
  const isEarlierEvent = timeOfEvent(killing) < Date.parse(end.startedAt ?? '');
  if (isEarlierEvent && (isDone || !stoppedExitCodes.includes(end.exitCode))) return undefined;
  if (killing.message === 'FailedPostStartHook') return hookFails(spec.lifecycle?.postStart);
  const failed = failedProbe.exec(killing.message ?? '')?.groups?.kind;
  if (!failed) return undefined;
  const failure = await probeFailure(reader, pod, spec, failed as ProbeKind);
  if (!failure) return { because: `its ${failed} probe fails.`, fix: { text: `Check the ${failed}Probe.` } };
  return { because: `its ${failed} probe fails: ${failure.text}`, fix: failure.fix };
}
