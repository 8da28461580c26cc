// Compares where containers write with where their volumes are mounted, and finds who else uses those volumes.

import { cleanPath } from '../../../base/files/path.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { isWithin } from '../../../kubernetes/cri/node-files.ts';
import type { Cause } from '../../causes/cause.ts';
import { causeIn } from '../../causes/ranking.ts';
import { argsOf, type ClusterReader, keyOf, podsOf } from '../../cluster-reader.ts';
import type { Subject } from '../../evidence/evidence.ts';
import { formatList } from '../../explanation.ts';
import { staysOnNode } from '../../faults/effects.ts';
import { field, locatedAt, record } from '../../observation.ts';
import { explainPod } from '../pods/pod.ts';
import { outdatedPod, specSourceOf } from '../workloads/pod-replacement.ts';
import { contention } from './contention.ts';
import { dataCauses } from './data-causes.ts';
import { isDisposable, isServerFile, unsavedData } from './data-files.ts';
import {
  claimMounts,
  claimOf,
  type DataMount,
  dataMounts,
  mountField,
  otherWriter,
  sharingOf,
  useOf,
  volumeField,
} from './mounts.ts';

const maxDiagnosedUsers = 2;

const isRunning = ({ metadata, status }: Pod) => status?.phase === 'Running' && !metadata.deletionTimestamp;

/** Data outside volumes may be meant to be temporary, so it is a defect only if a persistent volume is empty. */
async function besideVolume(reader: ClusterReader, mount: DataMount): Promise<Cause | undefined> {
  const { pod, container, path, writable } = mount;
  const spec = pod.spec.containers.find(({ name }) => name === container);
  if (!spec || !writable || isDisposable(path)) return undefined;
  const storage = (await reader.storage(pod))?.find(({ name }) => name === container);
  const isEmpty = storage?.emptyMounts.some((each) => cleanPath(`/${each}`) === path);
  const data = storage && isEmpty ? unsavedData(spec, storage) : undefined;
  if (!data || (await outdatedPod(reader, pod))) return undefined;
  const { directory, files, isDatastore } = data;
  // An application may unpack its own files into the parent directory of a volume that is meant for uploads.
  if (!isDatastore && isWithin(path, directory)) return undefined;

  const listing = record(
    pod,
    `Files written in ${directory}: ${formatList(files) || 'none'}. Files in ${path}: none.`,
    `kubectl exec ${argsOf(pod)} -c ${container} -- ls -A ${shellQuote(directory)} ${shellQuote(path)}`,
  );
  const details = { directory, file: files[0], own: useOf(mount), path, source: await specSourceOf(reader, pod) };
  return dataCauses.dataBesideVolume({ ...locatedAt(mountField(mount), listing), ...details });
}

/** The first of the mounts that is empty, although its container writes data. */
async function firstMisplaced(reader: ClusterReader, mounts: readonly DataMount[]): Promise<Cause | undefined> {
  for (const mount of mounts) {
    const found = await besideVolume(reader, mount);
    if (found) return found;
  }
  return undefined;
}

export async function misplacedVolume(reader: ClusterReader, pods: readonly Pod[]): Promise<Cause | undefined> {
  const found = await firstMisplaced(reader, await dataMounts(reader, pods));
  return found && { ...found, relevance: 'onPath' };
}

/** A hostPath volume may be meant to differ between nodes, but the users of one PVC expect the same files. */
async function splitAcrossNodes(reader: ClusterReader, own: DataMount): Promise<Cause | undefined> {
  const { pod, hostPath: path } = own;
  const claim = claimOf(own);
  if (!path || !claim || staysOnNode(pod)) return undefined;
  const users = (await claimMounts(reader, pod.metadata.namespace, claim)).filter((each) => isRunning(each.pod));
  const podByNode = new Map(users.map((each) => [each.pod.spec.nodeName ?? '', each.pod]));
  if (podByNode.size < 2 || !users.some(({ writable }) => writable)) return undefined;
  const placed = [...podByNode].map(([node, each]) => field(each, 'spec.nodeName', node));
  const location = locatedAt(volumeField(pod, own.volume), ...placed);
  return dataCauses.hostPathSplit({ ...location, own: useOf(own), path, nodes: [...podByNode.keys()].sort() });
}

/** Relative to the mount. */
async function openServerFiles(reader: ClusterReader, { pod, container, path }: DataMount): Promise<string[]> {
  const { open = [] } = (await reader.storage(pod))?.find(({ name }) => name === container) ?? {};
  return open.filter((file) => isWithin(file, path) && isServerFile(file)).map((file) => file.slice(path.length + 1));
}

async function sharedDatabase(reader: ClusterReader, own: DataMount): Promise<Cause | undefined> {
  const other = own.writable && (await otherWriter(reader, own));
  if (!other) return undefined;
  const [mine, theirs] = await Promise.all([openServerFiles(reader, own), openServerFiles(reader, other)]);
  const file = mine.find((each) => theirs.includes(each));
  if (!file) return undefined;
  const evidence = [own, other].map(({ pod, path }) => record(pod, `Open for writing: ${path}/${file}`));
  return contention(reader, own, other, dataCauses.databaseOpenTwice({ ...sharingOf(own, other), file, evidence }));
}

/** The cause of a scheduled pod that is stuck on the volume of one of `mounts`. */
async function blockedUser(reader: ClusterReader, mounts: readonly DataMount[]): Promise<Cause | undefined> {
  for (const mount of mounts.filter(({ pod }) => pod.spec.nodeName && !isReady(pod)).slice(0, maxDiagnosedUsers)) {
    const why = await explainPod(reader, mount.pod);
    const cause = why.state === 'stuck' ? causeIn(why) : undefined;
    const { path } = volumeField(mount.pod, mount.volume);
    const isOfVolume = cause?.evidence.some((each) => each.type === 'field' && each.path === path);
    if (cause && isOfVolume) return { ...cause, subject: keyOf(mount.pod) };
  }
  return undefined;
}

/** Inspects one running pod of a workload, or one that uses a PVC. */
export async function dataPlacement(reader: ClusterReader, { kind, object }: Subject) {
  const isClaim = kind === 'PersistentVolumeClaim';
  const all = isClaim
    ? await claimMounts(reader, object.metadata.namespace, object.metadata.name)
    : await dataMounts(reader, await podsOf(reader, object, kind));
  const pod = all.find((each) => isRunning(each.pod))?.pod;
  const mounts = all.filter((each) => each.pod === pod);
  return Promise.all([
    isClaim ? blockedUser(reader, all) : undefined,
    firstMisplaced(reader, mounts),
    ...mounts.flatMap((each) => [sharedDatabase(reader, each), splitAcrossNodes(reader, each)]),
  ]);
}
