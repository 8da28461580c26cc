// Diagnoses Namespaces and PersistentVolumes.

import type { Namespace, PersistentVolume } from '../../kubernetes/api/generated/types.ts';
import { resources } from '../../kubernetes/api/resources.ts';
import type { Cause } from '../causes/cause.ts';
import { patchOf } from '../causes/edit.ts';
import { causeIn, stuckOn } from '../causes/ranking.ts';
import { type ClusterReader, keyOf } from '../cluster-reader.ts';
import { type Explanation, joinSentences, sentence } from '../explanation.ts';
import { field, locatedAt } from '../observation.ts';
import { conditionField } from './conditions.ts';
import { controllerCauses } from './controller-error.ts';
import { explainDeletion, isBuiltInFinalizer } from './deletion.ts';
import { objectCauses } from './object-causes.ts';

const finalizerName = /\S+(?= in \d+ resource instances)/g;

/** The first built-in object that blocks a namespace, among the resources that its condition lists. */
async function blocker(reader: ClusterReader, namespace: string, remaining = ''): Promise<Cause | undefined> {
  for (const { kind, plural, group } of resources) {
    if (!remaining.includes(` ${plural}.${group} has `)) continue;
    for (const object of await reader.list(kind, namespace)) {
      const cause = causeIn(explainDeletion(object) ?? {});
      if (cause) return { ...cause, subject: keyOf(object) };
    }
  }
  return undefined;
}

export async function explainNamespace(reader: ClusterReader, namespace: Namespace): Promise<Explanation> {
  const { metadata, status } = namespace;
  if (!metadata.deletionTimestamp) return { state: 'ok', sentence: 'It is Active.' };
  const conditions = status?.conditions?.filter((each) => each.status === 'True') ?? [];
  const observations = conditions.map((each) => conditionField(namespace, each));
  const finalizers = conditions.find(({ type }) => type === 'NamespaceFinalizersRemaining');
  const content = conditions.find(({ type }) => type === 'NamespaceContentRemaining');
  const failure = conditions.find(({ type }) => type.endsWith('Failure'));
  const onlyBuiltIn = finalizers?.message?.match(finalizerName)?.every(isBuiltInFinalizer);
  if (finalizers && !onlyBuiltIn) {
    const cause =
      (await blocker(reader, metadata.name, content?.message)) ??
      objectCauses.namespaceHoldsFinalizers({
        message: finalizers.message ?? '',
        evidence: [conditionField(namespace, finalizers)],
      });
    const symptom = 'It is Terminating, blocked by objects in it that have finalizers.';
    return { state: 'stuck', sentence: symptom, findings: [cause], observations };
  }
  if (failure) {
    const { reason = '', message = '' } = failure;
    const cause = controllerCauses.controllerReported({
      reason,
      message,
      evidence: observations,
      relevance: 'decisive',
    });
    return { ...stuckOn(cause), sentence: 'It is Terminating, but some of its objects cannot be deleted.' };
  }

  const remaining = content?.message && sentence(content.message);
  return {
    state: 'waiting',
    sentence: joinSentences('It is Terminating: its objects are being deleted first.', remaining),
    observations,
  };
}

export function explainVolume(volume: PersistentVolume): Explanation {
  const claim = volume.spec?.claimRef;
  const phase = volume.status?.phase;
  if (phase === 'Bound') {
    return { state: 'ok', sentence: `It is bound to the PVC \`${claim?.namespace}/${claim?.name}\`.` };
  }
  if (phase === 'Released') {
    return stuckOn(
      objectCauses.volumeReleased({
        ...locatedAt(field(volume, 'spec.claimRef.name', claim?.name), field(volume, 'status.phase', phase)),
        claim: claim?.name,
        policy: volume.spec?.persistentVolumeReclaimPolicy,
        edit: patchOf(keyOf(volume), { spec: { claimRef: null } }),
      }),
    );
  }
  if (phase === 'Failed') {
    const { reason = '', message = '' } = volume.status ?? {};
    const location = locatedAt(field(volume, 'status.message', message));
    const cause = controllerCauses.controllerReported({ ...location, reason, message, relevance: 'decisive' });
    return { ...stuckOn(cause), sentence: 'It could not be reclaimed.' };
  }
  return { state: 'ok', sentence: 'It is Available: no PVC is bound to it.' };
}
