// The evidence that every diagnosis of a problem shows, whether or not a check knows the cause.

import { elapsedSince } from '../../base/lib/async/date-steps.ts';
import type { ContainerStatus, CoreV1Event, Pod } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { portabilityReason } from '../../kubernetes/api/portability.ts';
import { type ClusterReader, eventsAbout, find, type KubeObject, timeOfEvent } from '../cluster-reader.ts';
import { containersOf } from '../diagnose/pods/container-list.ts';
import { podContainer } from '../diagnose/pods/pod-container.ts';
import type { Explanation } from '../explanation.ts';
import { eventObservation, type Observation } from '../observation.ts';
import { podChanges, recentChanges } from './changes.ts';
import { containerEvidence } from './container.ts';
import { evidenceWindowMs, type Subject } from './evidence.ts';

const maxEvents = 3;
/** These only repeat what the container's state says. */
const redundantEvent = /^Back-off (?:restarting|pulling)|^Error: (?:ErrImagePull|ImagePullBackOff)$/;

const isFailing = (pod: Pod) => !isReady(pod) && pod.status?.phase !== 'Succeeded';

const hasRestarted = ({ status }: Pod) => status?.containerStatuses?.some(({ restartCount }) => restartCount > 0);

/** The pod that the diagnosis is about. Its replicas would only repeat its evidence. */
function affectedPod({ pods }: Subject, { about, failures = [] }: Explanation): Pod | undefined {
  const named = (name: string | undefined) => pods.find(({ metadata }) => metadata.name === name);
  const blamed = about?.kind === 'Pod' ? named(about.name) : undefined;
  return blamed ?? pods.find(isFailing) ?? named(failures[0]?.log?.pod) ?? pods.find(hasRestarted);
}

/** Which instances of a container show its failure; `true` stands for the previous one. */
function failedInstances({ ready, state = {}, lastState }: ContainerStatus, loggedError: boolean): boolean[] {
  const previous = lastState?.terminated ? [true] : [];
  if (state.waiting) return previous;
  if (state.terminated) return [false];
  return ready && !loggedError ? previous : [...previous, false];
}

async function podEvidence(reader: ClusterReader, pod: Pod, { failures = [] }: Explanation): Promise<Observation[]> {
  const evidence: Observation[] = [];
  for (const { spec, status } of containersOf(pod)) {
    const loggedError = failures.some(({ log }) => log?.pod === pod.metadata.name && log.container === spec.name);
    const view = podContainer(reader, pod, spec);
    for (const previous of failedInstances(status, loggedError)) {
      evidence.push(...(await containerEvidence(view, previous)));
    }
  }
  return [...evidence, ...(await podChanges(reader, pod))];
}

async function warningEvents(reader: ClusterReader, objects: readonly KubeObject[]): Promise<Observation[]> {
  const events = (await Promise.all(objects.map((object) => eventsAbout(reader, object)))).flat();
  const isRecentWarning = (event: CoreV1Event) =>
    event.type === 'Warning' &&
    event.reason !== portabilityReason &&
    !redundantEvent.test(event.message ?? '') &&
    elapsedSince(timeOfEvent(event), reader.instant) < evidenceWindowMs;
  return events.filter(isRecentWarning).slice(0, maxEvents).map(eventObservation);
}

/** Edits to a workload are reported as changes to the template of its failing pod. */
const kindsWithoutOwnChanges = /^(?:Pod|Deployment|\w+Set|Job|Node|Namespace|PersistentVolume\w*)$/;

export async function withDefaultEvidence(
  reader: ClusterReader,
  subject: Subject,
  why: Explanation,
): Promise<Explanation> {
  if (why.state === 'ok' && !why.warning) return why;
  const pod = affectedPod(subject, why);
  const blamed = why.about && (await find(reader, why.about));
  const objects = [subject.object, blamed, pod].filter((each) => each !== undefined);
  const distinct = objects.filter(
    ({ metadata }, i) => objects.findIndex((each) => each.metadata.uid === metadata.uid) === i,
  );
  const editable = distinct.filter(({ kind = '' }) => !kindsWithoutOwnChanges.test(kind));

  const observations = [
    ...(why.observations ?? []),
    ...(pod ? await podEvidence(reader, pod, why) : []),
    ...(await recentChanges(reader, editable)),
    ...(why.state === 'ok' ? [] : await warningEvents(reader, distinct)),
  ];
  return { ...why, observations };
}
