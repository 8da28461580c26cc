// A container's status describes its last attempt. These checks find what has changed since, so that a fix that is
// already in place is not advised again.

import { elapsedSince } from '../../../base/lib/async/date-steps.ts';
import { emulationName } from '../../../kubernetes/api/emulation.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { localhostPortOf } from '../../../kubernetes/api/localhost-service.ts';
import { withoutAdvice } from '../../causes/cause.ts';
import { extendCause } from '../../causes/ranking.ts';
import { type ClusterReader, eventsAbout, keyOf, timeOfEvent } from '../../cluster-reader.ts';
import { code, type Explanation } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { causesOf, type Rule } from '../../rules/rule.ts';
import { changedAt } from '../configuration.ts';
import { restartPods, retryNow } from '../workloads/pod-replacement.ts';
import { titleOf } from '../workloads/pod-template.ts';
import { changeCauses } from './change-causes.ts';
import { changedSource, dataChange, fixedAtStart } from './changed-configuration.ts';
import { changedImage, familiarName, localImage, rebuiltImage } from './changed-images.ts';
import type { ContainerOf } from './container.ts';
import { logTail } from './log-lines.ts';
import { maxBackoffMs, pullBackoffMs } from './pull-errors.ts';

const lookupError = /resolve|host.* not found|ENOTFOUND|EAI_AGAIN|bad address|not known|translate host|no such host/i;
const pullBackoff = /^Back-off pulling image "(?<image>[^"]+)"/;

/** For a failed pull whose obstacle may be gone. */
export async function explainStalePull(
  reader: ClusterReader,
  of: ContainerOf,
  message: string,
): Promise<Explanation | undefined> {
  const { pod, spec, who } = of;
  const awaiting = (change: string) =>
    awaitingRetry(reader, pod, `${who} could not get its image, but ${change}.`, 'pull');
  if (pod.spec.volumes?.some(({ image }) => image)) return undefined;
  const image = familiarName(spec.image ?? '');
  const failed = pullBackoff.exec(message)?.groups?.image;
  if (failed && familiarName(failed) !== image) return awaiting(`its image is now ${code(spec.image ?? '')}`);

  const isLocal = !localhostPortOf(image) && (await localImage(reader, pod, image)) !== undefined;
  const isWrongPlatform = message.includes('platform') || message.includes(emulationName);
  if (isLocal && !isWrongPlatform) return awaiting(`${code(spec.image ?? '')} has been built or loaded since`);

  const pull = (await eventsAbout(reader, pod)).find(({ reason }) => reason === 'Pulling');
  const secret = pull && (await changedSource(reader, of, timeOfEvent(pull), ['pull']));
  // Repeated Events are rate-limited, so a later pull may have none. After the longest back-off, one has happened.
  return secret && elapsedSince(changedAt(secret), reader.instant) < maxBackoffMs
    ? awaiting(`the ${titleOf(secret)} has changed since`)
    : undefined;
}

/** The latest instance of a container that fails. */
export interface FailedRun extends ContainerOf {
  /** NaN if it has not started. */
  started: number;
  willRestart: boolean;
}

/** For a change that the next restart picks up. */
const retried = async (reader: ClusterReader, pod: Pod) => ({ resolved: true, retry: await retryNow(reader, pod) });

/** For a pod that could not start, and whose obstacle is gone. */
export async function awaitingRetry(
  reader: ClusterReader,
  pod: Pod,
  sentence: string,
  step?: 'pull',
): Promise<Explanation> {
  const backoff = step && { pullMs: pullBackoffMs(reader, pod) };
  const waits = changeCauses.kubeletHasNotRetried({
    ...locatedAt(field(pod, 'status.phase', pod.status?.phase)),
    ...backoff,
    ...(await retried(reader, pod)),
  });
  return { state: 'waiting', sentence, findings: [waits] };
}

const newerImage: Rule<FailedRun> = async (reader, { pod, spec, willRestart }) => {
  const rebuilt = willRestart && (await rebuiltImage(reader, pod, spec));
  if (!rebuilt) return changedImage(reader, pod);
  return changeCauses.imageRebuiltSinceCrash({
    object: keyOf(pod),
    evidence: [rebuilt],
    ...(await retried(reader, pod)),
  });
};

/** A Service whose name the container failed to look up. */
const newerService: Rule<FailedRun> = async (reader, { pod, spec, status, started, willRestart }) => {
  const lines =
    willRestart && started > 0 ? await logTail(reader, pod, spec.name, !status.state?.terminated) : undefined;
  if (!lines?.some((line) => lookupError.test(line))) return undefined;
  const words = lines.join(' ').split(/[^\w-]+/);
  const service = (await reader.list('Service', pod.metadata.namespace)).find(
    ({ metadata }) =>
      Date.parse(metadata.creationTimestamp ?? '') > started &&
      words.includes(metadata.name) &&
      pod.metadata.labels?.['app'] !== metadata.name,
  );
  if (!service) return undefined;
  const created = field(service, 'metadata.creationTimestamp', service.metadata.creationTimestamp);
  return changeCauses.serviceCreatedSinceCrash({ ...locatedAt(created), ...(await retried(reader, pod)) });
};

const newerConfiguration: Rule<FailedRun> = async (reader, run) => {
  const { pod, status, started, willRestart } = run;
  const isLive = started > 0 && (willRestart || status.state?.running);
  const source =
    isLive && (await changedSource(reader, run, started, willRestart ? [...fixedAtStart, 'files'] : fixedAtStart));
  if (!source) return undefined;
  const location = { object: keyOf(source), field: 'data', evidence: [dataChange(source)] };
  if (willRestart) return changeCauses.configurationChangedSinceCrash({ ...location, ...(await retried(reader, pod)) });
  return changeCauses.configurationChangedSinceStart({ ...location, restart: await restartPods(reader, [pod]) });
};

export const changeRules = [newerImage, newerService, newerConfiguration];

/** Revises the diagnosis of a stuck container if its inputs have changed since the failure. */
export async function revisedByChanges(reader: ClusterReader, of: ContainerOf, why: Explanation): Promise<Explanation> {
  if (why.state !== 'stuck') return why;
  const { pod, status } = of;
  const { waiting, running, terminated = status.lastState?.terminated } = status.state ?? {};
  if (waiting && !/^(?:CrashLoopBackOff|RunContainerError)$/.test(waiting.reason ?? '')) return why;

  const started = Date.parse((running ?? terminated)?.startedAt ?? '');
  const willRestart = !running && pod.spec.restartPolicy !== 'Never';
  const [change] = await causesOf(reader, 'failedRun', { ...of, started, willRestart });
  if (!change) return why;
  if (change.resolved) {
    const findings = why.findings?.map(withoutAdvice);
    return { ...extendCause({ ...why, findings }, change), state: 'waiting' };
  }

  // The change that has not reached the container may be the fix, so applying it comes before other advice.
  const about = changeCauses.configurationChangedSinceStart.is(change) && { about: change.object };
  return { ...extendCause(why, { ...change, relevance: 'onPath' }), ...about };
}
