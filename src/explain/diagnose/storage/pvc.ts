// Diagnoses an unbound PersistentVolumeClaim.

import type {
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  StorageClass,
  Volume,
} from '../../../kubernetes/api/generated/types.ts';
import {
  fileDriver,
  isBuiltInDriver,
  isShareable,
  localPathProvisioner,
} from '../../../kubernetes/client/component-helpers/disk-driver.ts';
import { nodeSelectorMatches } from '../../../kubernetes/client/component-helpers/node-affinity.ts';
import { classOf } from '../../../kubernetes/client/component-helpers/volumes.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, find, type KubeObject, keyOf } from '../../cluster-reader.ts';
import { code, type Explanation } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { causesOf, type Rule } from '../../rules/rule.ts';
import { correctedName, findSimilarObjects } from '../../similar-objects.ts';
import { controllerErrorOf, explainError } from '../controller-error.ts';
import { explainDeletion } from '../deletion.ts';
import { referenceEdit } from '../pods/reference-edit.ts';
import { claimCauses } from './claim-causes.ts';
import { dataCauses } from './data-causes.ts';
import { explainLocationInCluster } from './location.ts';
import { volumeField } from './mounts.ts';
import { compareVolumes, differingFields, isMatch, unusedVolumes } from './volume-matching.ts';

/** The claim `name`, which the pod's `volume` needs, does not exist. */
export async function missingClaim(
  reader: ClusterReader,
  pod: Pod,
  volume: Volume,
  name: string,
): Promise<Explanation> {
  const claim = { kind: 'PersistentVolumeClaim', namespace: pod.metadata.namespace, name };
  const similar = await findSimilarObjects(reader, claim);
  const edit = await referenceEdit(reader, pod, { source: claim, meant: correctedName(similar) });
  return stuckOn(claimCauses.claimMissing({ ...locatedAt(volumeField(pod, volume)), claim, similar, edit }));
}

export interface UnboundClaim {
  claim: PersistentVolumeClaim;
  storageClass: StorageClass | undefined;
  /** The pods that use it, if its class delays binding and no node has been selected for one yet. */
  consumers: Pod[] | undefined;
}

const classField = (claim: PersistentVolumeClaim) => field(claim, 'spec.storageClassName', claim.spec.storageClassName);
const provisionerField = (storageClass: StorageClass) => field(storageClass, 'provisioner', storageClass.provisioner);
const modeField = (storageClass: StorageClass) =>
  field(storageClass, 'volumeBindingMode', storageClass.volumeBindingMode);

async function pendingConsumers(reader: ClusterReader, { metadata }: PersistentVolumeClaim) {
  const pods = (await reader.list<Pod>('Pod', metadata.namespace)).filter((pod) =>
    pod.spec.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === metadata.name),
  );
  return pods.length > 0 && metadata.annotations?.['volume.kubernetes.io/selected-node'] ? undefined : pods;
}

export const lacksClass: Rule<UnboundClaim> = async (reader, { claim, storageClass }) => {
  const name = classOf(claim);
  const volumes = await reader.list<PersistentVolume>('PersistentVolume');
  if (!name || storageClass || volumes.some((volume) => classOf(volume) === name)) return undefined;
  const existing = (await reader.list('StorageClass')).map(({ metadata }) => metadata.name);
  return claimCauses.storageClassMissing({ ...locatedAt(classField(claim)), name, existing });
};

export const bypassesScheduler: Rule<UnboundClaim> = (_, { storageClass, consumers }) => {
  const pod = consumers?.every(({ spec }) => spec.nodeName) && consumers[0];
  if (!pod || !storageClass) return undefined;
  const location = locatedAt(field(pod, 'spec.nodeName', pod.spec.nodeName), modeField(storageClass));
  return claimCauses.claimConsumerBypassesScheduler({ ...location, name: storageClass.metadata.name });
};

export const cannotBeShared: Rule<UnboundClaim> = async (reader, { claim, storageClass }) => {
  if (storageClass?.provisioner !== localPathProvisioner || !isShareable(claim)) return undefined;
  const classes = await reader.list<StorageClass>('StorageClass');
  const names = classes.filter(({ provisioner }) => provisioner === fileDriver).map(({ metadata }) => metadata.name);
  return claimCauses.storageClassNotShareable({
    ...locatedAt(field(claim, 'spec.accessModes', claim.spec.accessModes), provisionerField(storageClass)),
    name: storageClass.metadata.name,
    modes: claim.spec.accessModes?.filter((mode) => mode.endsWith('Many')) ?? [],
    shared: names.includes('shared') ? 'shared' : names[0],
  });
};

export async function explainClaim(reader: ClusterReader, object: KubeObject): Promise<Explanation> {
  const claim = object as PersistentVolumeClaim;
  const deletion = explainDeletion(claim);
  if (deletion) return deletion;
  const { spec, status } = claim;
  const volumes = await reader.list<PersistentVolume>('PersistentVolume');
  if (status?.phase === 'Bound') return explainBound(claim, volumes);
  if (status?.phase === 'Lost') {
    const location = locatedAt(field(claim, 'status.phase', status.phase));
    return stuckOn(claimCauses.claimLost({ ...location, volume: spec.volumeName ?? '' }));
  }
  if (!spec.volumeName) return explainUnbound(reader, claim, volumes);
  const named = volumes.filter((each) => each.metadata.name === spec.volumeName);
  return explainNoMatch(reader, claim, named);
}

async function explainUnbound(
  reader: ClusterReader,
  claim: PersistentVolumeClaim,
  volumes: readonly PersistentVolume[],
): Promise<Explanation> {
  const name = classOf(claim);
  const storageClass = await find<StorageClass>(reader, { kind: 'StorageClass', name });
  const isDelayed = storageClass?.volumeBindingMode === 'WaitForFirstConsumer';
  const consumers = isDelayed ? await pendingConsumers(reader, claim) : undefined;
  const delayed = `the StorageClass ${code(name)} has volumeBindingMode WaitForFirstConsumer`;
  if (storageClass && consumers?.length === 0) {
    return {
      state: 'waiting',
      sentence: `It gets its volume when the first pod uses it: ${delayed}.`,
      facts: ['This is expected, and has no time limit. Create a pod that mounts the PVC.'],
      observations: [modeField(storageClass)],
    };
  }

  const facts = unusedVolumes(claim, volumes);
  const findings = await causesOf(reader, 'unboundClaim', { claim, storageClass, consumers });
  const error = await controllerErrorOf(reader, claim);
  if (findings.length > 0)
    return { state: 'stuck', sentence: '', findings, facts, observations: error && [error.observation] };
  const provisioner = storageClass?.provisioner;
  if (!provisioner || provisioner === 'kubernetes.io/no-provisioner') return explainNoMatch(reader, claim, volumes);
  if (error) return { ...explainError(error), facts };

  const unscheduled = consumers?.find((pod) => !pod.spec.nodeName);
  if (unscheduled) {
    const sentence = `It gets its volume once the pod ${unscheduled.metadata.name} is scheduled: ${delayed}.`;
    return { state: 'waiting', sentence, observations: [modeField(storageClass)], about: keyOf(unscheduled) };
  }
  if (isBuiltInDriver(provisioner) || provisioner === localPathProvisioner) {
    return { state: 'waiting', sentence: 'It is waiting for a volume to be provisioned.' };
  }
  return {
    state: 'waiting',
    sentence: `The class ${code(name)} uses the provisioner ${code(provisioner)}, which has not created a volume. It is not built in, so it has to be installed.`,
    observations: [provisionerField(storageClass)],
  };
}

/** Undefined unless the claim is bound to a volume that no node can use. */
export async function explainUnreachable(
  reader: ClusterReader,
  { spec }: PersistentVolumeClaim,
): Promise<Explanation | undefined> {
  const volume = await find<PersistentVolume>(reader, { kind: 'PersistentVolume', name: spec.volumeName ?? '' });
  if (!volume) return undefined;
  const elsewhere = await explainLocationInCluster(reader, volume);
  if (elsewhere) return elsewhere;
  const nodes = await reader.list<Node>('Node');
  const required = volume.spec.nodeAffinity?.required;
  if (!required || nodes.some((node) => nodeSelectorMatches(required, node))) return undefined;
  const location = locatedAt(field(volume, 'spec.nodeAffinity.required', required));
  return stuckOn(dataCauses.volumeAffinityUnmet({ ...location, terms: required.nodeSelectorTerms }));
}

function explainBound(claim: PersistentVolumeClaim, volumes: readonly PersistentVolume[]): Explanation {
  const { volumeName = '' } = claim.spec;
  if (volumeName !== `pvc-${claim.metadata.uid}`) {
    return { state: 'ok', sentence: `It is bound to the PersistentVolume ${code(volumeName)}.` };
  }
  return {
    state: 'ok',
    sentence: `It is bound to ${code(volumeName)}, which the StorageClass ${code(classOf(claim))} provisioned for it.`,
    facts: unusedVolumes(claim, volumes),
  };
}

async function explainNoMatch(
  reader: ClusterReader,
  claim: PersistentVolumeClaim,
  volumes: readonly PersistentVolume[],
): Promise<Explanation> {
  const candidates = volumes.filter(
    ({ spec }) => claim.spec.volumeName || !spec.claimRef || (spec.storageClassName ?? '') === classOf(claim),
  );
  const matching = candidates.filter((volume) => isMatch(volume, claim));
  if (matching.length > 0) {
    // With WaitForFirstConsumer, the scheduler binds no volume that the nodes cannot mount.
    const unreachable = await Promise.all(matching.map((volume) => explainLocationInCluster(reader, volume)));
    if (unreachable[0] && unreachable.every(Boolean)) return unreachable[0];
    return { state: 'waiting', sentence: 'A matching PersistentVolume exists, but is not bound yet.' };
  }

  const [closest] = compareVolumes(claim, candidates);
  const { volumeName } = claim.spec;
  const request = volumeName ? field(claim, 'spec.volumeName', volumeName) : classField(claim);
  const location = locatedAt(request, ...(closest ? differingFields(closest) : []));
  const unmatched = claimCauses.noVolumeMatches({ ...location, name: classOf(claim), volumeName, closest });
  return stuckOn(unmatched);
}
