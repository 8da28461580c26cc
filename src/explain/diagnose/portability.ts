// Repeats the Events about what works here, but would not on a real cluster.

import type { CoreV1Event, Pod, Service } from '../../kubernetes/api/generated/types.ts';
import { portabilityReason } from '../../kubernetes/api/portability.ts';
import { type Cause, defineCauses } from '../causes/cause.ts';
import { type ClusterReader, eventsAbout, type KubeObject, keyOf, timeOfEvent } from '../cluster-reader.ts';
import type { Subject } from '../evidence/evidence.ts';
import { joinSentences, type ObjectKey, sentence } from '../explanation.ts';
import { eventObservation } from '../observation.ts';

const portabilityCauses = defineCauses({
  notPortable: ({ message, user }: { message: string; user: ObjectKey | undefined }) => ({
    text: joinSentences(user && `Pod ${user.namespace}/${user.name}:`, sentence(message)),
    advice: 'Fix this before you deploy to a real cluster.',
  }),
});

/** An Event, and the object that it is about. */
type Warned = [event: CoreV1Event, object: KubeObject];

/** The words by which an Event of a pod names the PVC that the pod mounts, or the Service that it calls. */
function mentions({ kind, object }: Subject, pod: Pod): string[] {
  if (kind === 'Service') return [` to ${(object as Service).spec.clusterIP}:`];
  const volumes = (pod.spec.volumes ?? []).filter(
    ({ persistentVolumeClaim }) =>
      persistentVolumeClaim?.claimName === object.metadata.name && pod.metadata.namespace === object.metadata.namespace,
  );
  return pod.spec.containers
    .flatMap(({ volumeMounts = [] }) => volumeMounts)
    .filter((mount) => volumes.some(({ name }) => name === mount.name))
    .flatMap(({ name, mountPath }) => [`Volume "${name}"`, `mounted at ${mountPath} `]);
}

async function eventsOfUsers(reader: ClusterReader, subject: Subject): Promise<Warned[]> {
  if (subject.kind !== 'Service' && subject.kind !== 'PersistentVolumeClaim') return [];
  const found: Warned[] = [];
  for (const event of await reader.list<CoreV1Event>('Event')) {
    if (event.reason !== portabilityReason) continue;
    const pod = (await reader.list<Pod>('Pod', event.metadata.namespace)).find(
      ({ metadata }) => metadata.uid === event.involvedObject.uid && !metadata.deletionTimestamp,
    );
    if (pod && mentions(subject, pod).some((words) => event.message?.includes(words))) found.push([event, pod]);
  }
  return found;
}

/** An edit may have corrected what an earlier Event reports. */
async function eventsSinceLastEdit(reader: ClusterReader, object: KubeObject): Promise<Warned[]> {
  const edits = (object.metadata.managedFields ?? []).filter(({ manager }) => /^(?:kubectl|helm)/.test(manager ?? ''));
  const editTimes = edits.map(({ time = '' }) => Date.parse(time) || 0);
  const lastEdit = object.kind === 'Pod' ? 0 : Math.max(0, ...editTimes);
  return (await eventsAbout(reader, object))
    .filter((event) => event.reason === portabilityReason && timeOfEvent(event) >= lastEdit)
    .map((event) => [event, object]);
}

export async function portabilityWarnings(reader: ClusterReader, subject: Subject): Promise<Cause[]> {
  const objects = [subject.object, ...subject.pods.slice(0, 1)];
  const own = (await Promise.all(objects.map((each) => eventsSinceLastEdit(reader, each)))).flat();
  const all = [...own, ...(await eventsOfUsers(reader, subject))];
  // Replicas report the same Event.
  const distinct = all.filter(([{ message }], i) => all.findIndex(([each]) => each.message === message) === i);
  return distinct.map(([event, object]) =>
    portabilityCauses.notPortable({
      object: keyOf(object),
      instance: event.metadata.name,
      user: objects.includes(object) ? undefined : keyOf(object),
      message: event.message ?? '',
      evidence: [eventObservation(event)],
    }),
  );
}
