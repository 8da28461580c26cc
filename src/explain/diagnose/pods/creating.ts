// Diagnoses a container that the kubelet has not created yet, for lack of its configuration, volumes or image.

import type { CoreV1Event, PersistentVolumeClaim, Pod } from '../../../kubernetes/api/generated/types.ts';
import { waitingForApproval } from '../../../kubernetes/api/node-messages.ts';
import { parsePullProgress } from '../../../kubernetes/api/pull-progress.ts';
import type { CauseFields } from '../../causes/cause.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, eventsAbout, find, type KubeObject, keyOf } from '../../cluster-reader.ts';
import { type Explanation, nearName, sentence } from '../../explanation.ts';
import { eventObservation, locatedAt } from '../../observation.ts';
import { correctedName, findSimilarObjects } from '../../similar-objects.ts';
import { explainMultiAttach } from '../storage/contention.ts';
import { explainLocationFor } from '../storage/location.ts';
import { hasAllItems, mountFailure } from '../storage/mount-failure.ts';
import { missingClaim } from '../storage/pvc.ts';
import { awaitingRetry } from './changed-inputs.ts';
import type { ContainerOf } from './container.ts';
import { imageCauses } from './image-causes.ts';
import { podCauses } from './pod-causes.ts';
import { type InContainer, waitingMessage, whoIs } from './pod-fields.ts';
import { referenceEdit } from './reference-edit.ts';

const keyNotFound = /couldn't find key (?<wanted>\S+) in (?<kind>ConfigMap|Secret) (?:[^/\s]+\/)?(?<name>\S+)/i;
const sourceNotFound = /(?<resource>configmap|secret) "(?<name>[^"]+)" not found/i;
const itemKeyNotFound = /references non-existent (?:config|secret) key: (?<key>\S+)/i;
const podSuffix = / \(pod: "[^"]*", container: \S+\)$/;
const mountTimeout = /^Unable to attach or mount .*(deadline exceeded|timed out)/;

const willRetry = (reader: ClusterReader, pod: Pod, who: string, change: string) =>
  awaitingRetry(reader, pod, `${who} could not start, but ${change}.`);

/** A ConfigMap, a Secret or one of their keys is missing. */
export async function explainConfig(reader: ClusterReader, of: ContainerOf, message: string): Promise<Explanation> {
  const { pod, who } = of;
  const { namespace } = pod.metadata;
  const located = { ...locatedAt(waitingMessage(of, message)), container: of.container };
  const key = keyNotFound.exec(message)?.groups;
  if (key) {
    const { wanted = '', kind = '', name = '' } = key;
    const object = await find<KubeObject & { data?: Record<string, string> }>(reader, { kind, namespace, name });
    const keys = Object.keys(object?.data ?? {});
    if (keys.includes(wanted)) {
      return willRetry(reader, pod, who, `the ${kind} \`${name}\` has the key \`${wanted}\` now`);
    }
    const source = { kind, namespace, name };
    const typo = { source, key: wanted, meant: nearName(wanted, keys) };
    const edit = await referenceEdit(reader, pod, typo);
    const missing = podCauses.configKeyMissing({ ...located, ...typo, keys, edit });
    return { ...stuckOn(missing), about: source };
  }
  if (sourceNotFound.test(message)) return missingSource(reader, pod, message, located);
  return stuckOn(podCauses.containerRefused({ ...located, message: message.replace(podSuffix, '') }));
}

async function missingSource(
  reader: ClusterReader,
  pod: Pod,
  message: string,
  located: CauseFields & InContainer,
): Promise<Explanation> {
  const { resource = '', name = '' } = sourceNotFound.exec(message)?.groups ?? {};
  const kind = resource.toLowerCase() === 'secret' ? 'Secret' : 'ConfigMap';
  const source = { kind, namespace: pod.metadata.namespace, name };
  if (await find(reader, source)) return willRetry(reader, pod, whoIs(located), `the ${kind} \`${name}\` exists now`);
  const similar = await findSimilarObjects(reader, source);
  const edit = await referenceEdit(reader, pod, { source, meant: correctedName(similar) });
  return stuckOn(podCauses.configSourceMissing({ ...located, source, similar, edit }));
}

async function explainFailedStep(reader: ClusterReader, pod: Pod, event: CoreV1Event): Promise<Explanation> {
  const { message = '' } = event;
  const error = eventObservation(event);
  const located = { object: keyOf(pod), evidence: [error] };
  if (sourceNotFound.test(message)) return missingSource(reader, pod, message, located);
  const key = itemKeyNotFound.exec(message)?.groups?.key;
  if (key && (await hasAllItems(reader, pod))) return willRetry(reader, pod, 'It', `the key \`${key}\` exists now`);
  const unmounted = mountFailure(pod, event);
  if (unmounted) return stuckOn(unmounted);

  const { namespace } = pod.metadata;
  for (const volume of pod.spec.volumes ?? []) {
    const name = volume.persistentVolumeClaim?.claimName;
    if (!name) continue;
    const claim = await find<PersistentVolumeClaim>(reader, { kind: 'PersistentVolumeClaim', namespace, name });
    if (!claim) return missingClaim(reader, pod, volume, name);
    const elsewhere = await explainLocationFor(reader, pod, claim);
    if (elsewhere) return elsewhere;
  }
  if (/Multi-Attach/.test(message)) return explainMultiAttach(reader, pod, event);
  const { nodeName: node = '' } = pod.spec;
  if (!mountTimeout.test(message)) return stuckOn(podCauses.podSetupFailed({ ...located, node, message }));
  return { state: 'stuck', sentence: `It cannot start on ${node}: ${sentence(message)}`, observations: [error] };
}

/** Warnings that are not about a step on the node, or that do not stop the pod. */
const unrelatedReasons = ['FailedScheduling', 'FailedToRetrieveImagePullSecret'];
const failedStep = /^Failed|^NetworkNotReady$/;

const isStep = ({ type, reason = '' }: CoreV1Event) =>
  type === 'Warning'
    ? failedStep.test(reason) && !unrelatedReasons.includes(reason)
    : !/^(?:Scheduled|Preempted)$/.test(reason);

/** The sandbox, the volumes or the image are not there yet. */
export async function explainCreating(reader: ClusterReader, pod: Pod): Promise<Explanation> {
  const events = (await eventsAbout(reader, pod)).filter(isStep);
  // The kubelet's periodic timeout names no cause, and would hide the Event that does.
  const specific = events.find(({ message = '' }) => !mountTimeout.test(message));
  const latest = specific?.type === 'Warning' ? specific : events[0];
  const message = latest?.message ?? '';
  if (latest?.type === 'Warning') return explainFailedStep(reader, pod, latest);
  // The Events before and after the wait may have the same timestamp.
  const [newest] = events.toSorted((a, b) => Number(b.metadata.resourceVersion) - Number(a.metadata.resourceVersion));
  if (newest?.reason === waitingForApproval) {
    return stuckOn(imageCauses.imageAwaitsApproval({ object: keyOf(pod), evidence: [eventObservation(newest)] }));
  }
  if (latest?.reason === 'Pulling' || latest?.reason === waitingForApproval) {
    const progress = parsePullProgress(message)?.text;
    const downloaded = progress ? `, and has downloaded ${progress}` : '';
    return { state: 'waiting', sentence: `${pod.spec.nodeName} is pulling its image${downloaded}.` };
  }

  const hooked = pod.spec.containers.find(
    ({ name, lifecycle }) => lifecycle?.postStart && latest?.involvedObject.fieldPath === `spec.containers{${name}}`,
  );
  if (hooked && latest?.reason === 'Started') {
    return {
      state: 'waiting',
      sentence: `The postStart hook of \`${hooked.name}\` is still running; the container counts as running once the hook completes.`,
    };
  }
  return { state: 'waiting', sentence: `${pod.spec.nodeName} is starting its containers.` };
}
