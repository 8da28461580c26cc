// Explains a failure by the other pod that uses the same storage, and by how the two are related.

import type {
  Container,
  CoreV1Event,
  Deployment,
  PersistentVolumeClaim,
  Pod,
} from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import type { Cause } from '../../causes/cause.ts';
import { patchOf } from '../../causes/edit.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, find, keyOf } from '../../cluster-reader.ts';
import type { Explanation } from '../../explanation.ts';
import { eventObservation, field, locatedAt, logged } from '../../observation.ts';
import { workloadsOf } from '../workloads/pod-template.ts';
import { dataCauses } from './data-causes.ts';
import { claimMounts, claimOf, type DataMount, dataMounts, otherWriter, sharingOf, volumeField } from './mounts.ts';

const absolutePathStart = /(?<![\w/.:])\/\w/;
const lockErrors = [
  /(?:unable to|cannot|can't|could not|couldn't|failed to) (?:(?:acquire|obtain|get|take) (?:\S+ ){0,2})?f?lock/i,
  /(?:\b|_)f?lock(?:file)?\b.*(?:temporarily unavailable|already (?:exists|held)|held by|in use)/i,
  /is (?:already )?locked/i,
  /(?:locked|in use) by another/i,
  /another .*is (?:already )?(?:running|using)/i,
];

const fileLock = /temporarily unavailable|error: 11\b|lock ?file|\bflock|director|sqlite/i;

/** How the two users of the storage are related. */
async function relation(
  reader: ClusterReader,
  own: DataMount,
  other: DataMount,
  isAttachment: boolean,
): Promise<Cause> {
  if (other.pod.metadata.deletionTimestamp) return dataCauses.volumeUserTerminating({ object: keyOf(other.pod) });
  const mine = await workloadsOf(reader, own.pod);
  const theirs = await workloadsOf(reader, other.pod);
  const owner = theirs.at(-1);
  const object = owner && keyOf(owner);
  const otherUser = dataCauses.volumeHasOtherUser({ owner: object, isAttachment });
  if (!object || owner.metadata.uid !== mine.at(-1)?.metadata.uid) return otherUser;

  const { replicas = 1, strategy } = (owner as Deployment).spec;
  if (replicas > 1) return dataCauses.replicasShareVolume({ object });
  const isSameRevision = mine[0]?.metadata.uid === theirs[0]?.metadata.uid;
  if (owner.kind !== 'Deployment' || isSameRevision || strategy?.type === 'Recreate') return otherUser;
  const edit = patchOf(object, { spec: { strategy: { type: 'Recreate', rollingUpdate: null } } });
  return dataCauses.rolloutSharesVolume({ object, field: 'spec.strategy', edit });
}

/** Locates a cause at the pod's volume, and continues it with why both use the storage at once. */
export async function contention(
  reader: ClusterReader,
  own: DataMount,
  other: DataMount,
  found: Cause,
): Promise<Cause> {
  const volumes = locatedAt(volumeField(own.pod, own.volume), volumeField(other.pod, other.volume));
  const because = await relation(reader, own, other, dataCauses.volumeAttachedElsewhere.is(found));
  return { ...found, ...volumes, evidence: [...found.evidence, ...volumes.evidence], because };
}

/** For a log line about a lock that is taken, if another running pod writes to the same directory. */
export async function lockHolder(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  line: string,
): Promise<Cause | undefined> {
  if (!lockErrors.some((pattern) => pattern.test(line))) return undefined;
  // Healthy programs also take turns on a lock.
  if (isReady(pod) && !/\b(?:error|fatal)\b/i.test(line)) return undefined;

  const mounts = (await dataMounts(reader, [pod])).filter((each) => each.container === spec.name && each.writable);
  const namesPath = absolutePathStart.test(line);
  // Other locks may be anywhere, such as in a database server.
  if (!namesPath && !fileLock.test(line)) return undefined;
  for (const own of mounts.filter(({ path }) => !namesPath || line.includes(path))) {
    const other = await otherWriter(reader, own);
    if (!other) continue;
    const found = dataCauses.fileLockTaken({ ...sharingOf(own, other), evidence: [logged(pod, spec.name, [line])] });
    return contention(reader, own, other, found);
  }
  return undefined;
}

export async function explainMultiAttach(reader: ClusterReader, pod: Pod, event: CoreV1Event): Promise<Explanation> {
  const { namespace } = pod.metadata;
  for (const own of await dataMounts(reader, [pod])) {
    const name = claimOf(own) ?? '';
    const claim = await find<PersistentVolumeClaim>(reader, { kind: 'PersistentVolumeClaim', namespace, name });
    if (!claim || !event.message?.includes(`"${claim.spec.volumeName}"`)) continue;
    const elsewhere = (await claimMounts(reader, namespace, name)).filter(
      ({ pod: { spec } }) => spec.nodeName && spec.nodeName !== pod.spec.nodeName,
    );
    const other = elsewhere.find((each) => each.pod.status?.phase === 'Running');
    if (!other) continue;
    const { nodeName } = other.pod.spec;
    const inUse = dataCauses.volumeAttachedElsewhere({
      user: { ...sharingOf(own, other), node: nodeName },
      evidence: [eventObservation(event), field(other.pod, 'spec.nodeName', nodeName)],
    });
    return stuckOn(await contention(reader, own, other, inUse));
  }
  return stuckOn(dataCauses.volumeAttachedElsewhere({ evidence: [eventObservation(event)] }));
}
