// Reads as much of a sandbox as possible: without etcd, there are still its files, settings, volumes and images.

import { backupOf } from '../../../etcd/server/backup.ts';
import { messageOf } from '../../../lib/errors.ts';
import type { TransferOptions } from '../../cluster.ts';
import { withSandboxLock } from '../access.ts';
import { readEtcd, readLocked } from '../export.ts';
import type { Sandbox } from '../list.ts';
import { portableSettings } from '../settings.ts';
import { digestOfData, digestOfObjects } from './digest.ts';

export async function snapshotOf(sandbox: Sandbox, options: TransferOptions) {
  let hasObjects = true;
  let isLocked = false;
  const withoutObjects = async (error: unknown) => {
    hasObjects = false;
    options.onWarning?.(`The backup has its files but not its Kubernetes objects, because ${messageOf(error)}.`);
    return backupOf(1, [], []);
  };
  const read = await withSandboxLock(sandbox, () => {
    isLocked = true;
    return readLocked(sandbox, options, (...parameters) => readEtcd(...parameters).catch(withoutObjects));
  }).catch((error) => {
    if (isLocked) throw error;
    return readLocked(sandbox, options, () => withoutObjects(error));
  });
  // The learner's data is in the manifest.
  const content = { ...read.content, kept: portableSettings(read.content.kept) };
  const { bytes } = read.data;
  const data = await digestOfData(content, bytes, options.signal);
  return { content, bytes, version: { data, objects: hasObjects ? await digestOfObjects(content.store) : '' } };
}
