// Copies the disks of a sandbox's processes: every data directory of every etcd member, and the nodes' files.
//
// Guarantee: whatever can be read or recovered in a sandbox can be in its file, duplicate or backup. So nothing
// here interprets a disk or chooses among disks, and a copy starts exactly as its original would after a reload. Member
// and cluster IDs stay the same, which is safe because the processes of two sandboxes never share a network.
//
// Invariant: all disks are read as they were at one moment. Raft survives a power cut of all members, but not one
// member returning to an earlier state than the others: it would forget votes and entries that they have relied on.

import type { DiskImage } from '../../../base/env/disk-image.ts';
import { withDisksPaused } from '../../../base/env/worker/disk-pause.ts';
import { readDiskImage, writeDiskImage } from '../../../base/env/worker/indexeddb-image.ts';
import { isProcessName, type ProcessDisks } from '../../sandbox/disk-index.ts';
import { diskOf, imageDiskOf } from '../names.ts';

export const isEtcdMember = (process: string): boolean => /^etcd-\d+$/.test(process);

const isNode = (process: string): boolean => !isEtcdMember(process);

async function readDisks(id: string, isWanted: (process: string) => boolean): Promise<ProcessDisks> {
  const folder = diskOf(id);
  const processes = (await indexedDB.databases())
    .flatMap(({ name }) => (name?.startsWith(folder) && name !== imageDiskOf(id) ? name.slice(folder.length) : []))
    .filter((process) => isProcessName(process) && isWanted(process))
    .sort();
  const read = async (process: string) => [process, await readDiskImage(diskOf(id, process))] as const;
  return new Map(await Promise.all(processes.map(read)));
}

/** All disks, whether or not the cluster is running. */
export const readProcessDisks = (id: string): Promise<ProcessDisks> =>
  withDisksPaused(diskOf(id), () => readDisks(id, () => true));

/** For a copy that gets its objects elsewhere. Node files do not depend on each other, so nothing is paused. */
export const readNodeDisks = (id: string): Promise<ProcessDisks> => readDisks(id, isNode);

/** Fills the empty disks of a new sandbox. */
export async function writeProcessDisks(id: string, disks: ProcessDisks): Promise<void> {
  for (const [process, image] of disks) await writeDiskImage(diskOf(id, process), image);
}

/** The readable blobs of the nodes' disks as text, by node and blob name. */
export function nodeBlobsOf(disks: ProcessDisks): Record<string, Record<string, string>> {
  const decoder = new TextDecoder();
  const textsOf = ({ blobs }: DiskImage) =>
    Object.fromEntries([...blobs].flatMap(([name, bytes]) => (bytes ? [[name, decoder.decode(bytes)]] : [])));
  const nodes = [...disks].filter(([process]) => isNode(process));
  return Object.fromEntries(nodes.map(([node, image]) => [node, textsOf(image)]));
}
