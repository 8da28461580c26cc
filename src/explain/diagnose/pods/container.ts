// Diagnoses a container that does not start or keeps restarting.

import { elapsedSince } from '../../../base/lib/async/date-steps.ts';
import type {
  Container,
  ContainerStateTerminated,
  ContainerStatus,
  Pod,
} from '../../../kubernetes/api/generated/types.ts';
import { hostAccessFlag } from '../../../nodes/docker/settings.ts';
import { stuckOn } from '../../causes/ranking.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { type Explanation, formatDuration, sentence } from '../../explanation.ts';
import { locatedAt } from '../../observation.ts';
import { type EndReport, explainEnd } from '../containers/exit.ts';
import { explainConfig, explainCreating } from './creating.ts';
import { describeExit } from './exit.ts';
import { explainImage } from './image.ts';
import { hookFails, type KubeletKill, killReason } from './kubelet-kills.ts';
import { podCauses } from './pod-causes.ts';
import { podContainer } from './pod-container.ts';
import { type InContainer, inContainer, statusField, waitingMessage } from './pod-fields.ts';
import { describeCheck } from './probe-causes.ts';

export interface ContainerOf extends InContainer {
  pod: Pod;
  spec: Container;
  status: ContainerStatus;
  /** The subject of the answer: "It", unless the container is an init container or has siblings and so is named. */
  who: string;
}

/** How long after a restart a container's previous crash can explain that it is not ready. */
const maxRetryMs = 120_000;

/** `next`: what the kubelet does about it. */
function ended({ who }: ContainerOf, { symptom, ...details }: EndReport, next?: string): Explanation {
  return { state: 'stuck', sentence: `${who} ${symptom}`, ...details, ...(next && { facts: [next] }) };
}

function killed({ who }: ContainerOf, verb: string, { check, ...details }: KubeletKill, next?: string): Explanation {
  return {
    state: 'stuck',
    sentence: `${who} ${verb}, because ${describeCheck(check)}`,
    ...details,
    ...(next && { facts: [next] }),
  };
}

/** The kubelet did not cause such an end, and a restart does not change it. */
const isRuntimeFailure = ({ reason }: ContainerStateTerminated) => reason === 'OOMKilled' || reason === 'StartError';

/** What is wrong with a container; undefined if nothing is. */
export async function explainContainer(reader: ClusterReader, of: ContainerOf): Promise<Explanation | undefined> {
  const { status } = of;
  const { waiting, terminated, running } = status.state ?? {};
  if (waiting) return explainWaiting(reader, of, waiting.reason ?? '', waiting.message ?? '');
  if (terminated) return explainTerminated(reader, of, terminated);
  if (!running || status.ready) return undefined;
  return (await explainKill(reader, of)) ?? explainRetry(reader, of);
}

async function explainTerminated(reader: ClusterReader, of: ContainerOf, end: ContainerStateTerminated) {
  const { restartPolicy } = of.pod.spec;
  const hasCompleted = restartPolicy === 'OnFailure' && end.exitCode === 0;
  const restarts = restartPolicy !== 'Never' && !hasCompleted;
  if (end.reason === 'ContainerStatusUnknown') return lostContainer(of, restarts);
  if (isRuntimeFailure(end)) return ended(of, await describeExit(reader, of, end, /* previous */ false));
  const kill = await killReason(reader, of, end);
  if (kill) return killed(of, 'was killed', kill);
  if (end.exitCode === 0 && !restarts) return undefined;

  const report = await describeExit(reader, of, end, /* previous */ false);
  const why = ended(of, report, restarts ? 'It is being restarted.' : undefined);
  return restarts && !of.status.restartCount ? { ...why, state: 'waiting' as const } : why;
}

/**
 * Between crashes, a failing probe is only a symptom. The crash stops counting once the new instance has run twice as
 * long as the crashed one.
 */
async function explainRetry(reader: ClusterReader, of: ContainerOf): Promise<Explanation | undefined> {
  const { state, lastState, restartCount = 0 } = of.status;
  const end = lastState?.terminated;
  if (end?.reason !== 'Error') return undefined;
  const ran = Date.parse(end.finishedAt ?? '') - Date.parse(end.startedAt ?? '');
  const age = elapsedSince(Date.parse(state?.running?.startedAt ?? ''), reader.instant);
  const isRecent = age <= Math.min(2 * ran, maxRetryMs);
  if (!isRecent) return undefined;
  const report = await describeExit(reader, of, end, /* previous */ true);
  const why = ended(of, report, `It was restarted ${formatDuration(age)} ago and is not ready yet.`);
  return restartCount > 1 ? why : { ...why, state: 'waiting' };
}

/** The kubelet invents this state's exit code and message, so they say nothing about the program. */
function lostContainer(of: ContainerOf, restarts: boolean): Explanation {
  const { pod, who } = of;
  const evidence = statusField(of, 'state.terminated.reason', 'ContainerStatusUnknown');
  const lost = `${who} is no longer on its node ${pod.spec.nodeName}, as after a restart of the node or a reload of the page.`;
  if (restarts) {
    return { state: 'waiting', sentence: `${lost} The kubelet is starting it again.`, observations: [evidence] };
  }
  return { state: 'stuck', sentence: lost, findings: [podCauses.containerNotRestarted(locatedAt(evidence))] };
}

/** Why the previous instance of a running container was killed; undefined if it exited by itself. */
async function explainKill(reader: ClusterReader, of: ContainerOf): Promise<Explanation | undefined> {
  const { lastState, restartCount } = of.status;
  const end = lastState?.terminated;
  if (!end || !restartCount) return undefined;
  if (end.reason === 'OOMKilled') return ended(of, await describeExit(reader, of, end, /* previous */ true));
  const kill = await killReason(reader, of, end);
  const verb =
    restartCount === 1 ? 'was killed and restarted' : `is repeatedly killed and restarted (${restartCount} times)`;
  return kill && killed(of, verb, kill);
}

const backoffMessage = /back-off (?:(?<minutes>\d+)m)?(?<seconds>\d+)s/;

async function explainCrashLoop(
  reader: ClusterReader,
  of: ContainerOf,
  end: ContainerStateTerminated,
  message: string,
): Promise<Explanation> {
  if (isRuntimeFailure(end)) return ended(of, await describeExit(reader, of, end, /* previous */ true));

  const { minutes = 0, seconds = 0 } = backoffMessage.exec(message)?.groups ?? {};
  const backoffMs = (Number(minutes) * 60 + Number(seconds)) * 1000;
  const leftMs = backoffMs && end.finishedAt ? backoffMs - elapsedSince(Date.parse(end.finishedAt), reader.instant) : 0;
  const next = leftMs > 0 ? `Next restart in ${formatDuration(leftMs)}.` : 'It will be restarted shortly.';

  const kill = await killReason(reader, of, end);
  if (kill) return killed(of, 'is repeatedly killed', kill, next);
  return ended(of, await describeExit(reader, of, end, /* previous */ true), next);
}

async function explainWaiting(
  reader: ClusterReader,
  of: ContainerOf,
  reason: string,
  message: string,
): Promise<Explanation | undefined> {
  const { pod, spec, status, who } = of;
  const image = await explainImage(reader, of, reason, message);
  if (image) return image;
  const evidence = waitingMessage(of, message);
  switch (reason) {
    case 'CrashLoopBackOff': {
      const end = status.lastState?.terminated;
      if (!end) break;
      return explainCrashLoop(reader, of, end, message);
    }
    case 'CreateContainerConfigError':
      return explainConfig(reader, of, message);
    case 'CreateContainerError':
    case 'RunContainerError':
      if (message.includes(hostAccessFlag))
        return stuckOn(podCauses.containerRefused({ ...inContainer(of, 'securityContext', evidence), message }));
      return ended(of, await explainEnd(podContainer(reader, pod, spec), { exitCode: 128, startError: message }));
    case 'PostStartHookError':
      return killed(of, 'was killed', hookFails(of, message.replace(/^PostStartHookError: /, '')));
    case 'ContainerCreating':
    case 'PodInitializing':
      return explainCreating(reader, pod);
  }
  if (!message) return undefined;
  return { state: 'stuck', sentence: `${who} is waiting (${reason}): ${sentence(message)}`, observations: [evidence] };
}
