// Diagnoses a pod that its controller has deleted, as it last was.

import type { ContainerStatus, Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { type ClusterReader, eventsAbout, type KubeObject } from '../../cluster-reader.ts';
import type { Explanation } from '../../explanation.ts';
import type { Observation } from '../../observation.ts';

const createdPod = /Created pod: (?<name>\S+)/;
const maxPods = 3;

/** The pods that the owner's Events name, newest first, with a revision at which each had been created. */
export async function createdPods(reader: ClusterReader, owner: KubeObject) {
  return (await eventsAbout(reader, owner)).flatMap(({ message = '', metadata }) => {
    const name = createdPod.exec(message)?.groups?.name;
    return name ? { name, revision: Number(metadata.resourceVersion) } : [];
  });
}

/** The owner's last pods, newest first, each as it was before its deletion began. */
export async function lastPods(reader: ClusterReader, owner: KubeObject): Promise<Pod[]> {
  const { namespace, resourceVersion } = owner.metadata;
  const versions = (await createdPods(reader, owner))
    .slice(0, maxPods)
    .map(({ name, revision }) =>
      reader.lastVersion<Pod>({ kind: 'Pod', namespace, name }, revision, Number(resourceVersion)),
    );
  return (await Promise.all(versions)).filter((pod) => pod !== undefined);
}

/** A container that had just been restarted had not failed again yet, so its previous end takes the place of its state. */
export function beforeRestart(pod: Pod): Pod {
  const rewind = (each: ContainerStatus): ContainerStatus =>
    each.state?.running && each.lastState?.terminated?.exitCode
      ? { ...each, ready: false, state: { waiting: { reason: 'CrashLoopBackOff' } } }
      : each;
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const statuses = {
    containerStatuses: containerStatuses.map(rewind),
    initContainerStatuses: initContainerStatuses.map(rewind),
  };
  return { ...pod, status: { ...pod.status, ...statuses } };
}

/** Leaves out what would happen to a deleted object next, and marks its fields as ones that no command shows. */
export function asHistory({ metadata }: KubeObject, why: Explanation): Explanation {
  const mark = (each: Observation) =>
    each.type === 'field' && each.object.name === metadata.name ? { ...each, isRemoved: true } : each;
  // A resolved cause says what the next attempt will find.
  const markCause = (cause: Cause | undefined): Cause | undefined =>
    cause && !cause.resolved
      ? { ...cause, isOfDeletedPod: true, evidence: cause.evidence.map(mark), because: markCause(cause.because) }
      : undefined;
  const { sentence, findings, observations, specSource } = why;
  return {
    state: 'stuck',
    sentence,
    findings: findings?.flatMap((each) => markCause(each) ?? []),
    observations: observations?.map(mark),
    specSource,
  };
}
