// Reads as much of a sandbox as possible: without etcd, there are still its files, settings, volumes and images.

import { sleep } from '../../../base/env/clock.ts';
import { randomUuid } from '../../../base/env/random.ts';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { TransferOptions } from '../../cluster.ts';
import { type LessonIds, renameLessons } from '../../learner/lesson-ids.ts';
import { lessonsSetting } from '../../learner/sitting.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { externalEtcdKey } from '../../sandbox/stored-config.ts';
import { type ClusterState, readClusterState, readLocked } from '../sandbox-file/export.ts';
import { readNodeDisks, readProcessDisks } from '../sandbox-file/process-disks.ts';
import { withSandboxLock } from '../sandboxes/access.ts';
import type { Settings } from '../sandboxes/settings.ts';
import { digestOfBlob, digestOfData, digestOfObjects } from './digest.ts';

/** Real ms. An external etcd that never responds must not hold up the other sandboxes. */
const etcdTimeout = 120_000;

function withTimeout<T>(reading: Promise<T>, { signal }: TransferOptions): Promise<T> {
  const clock = new ScaledClock();
  const timeout = sleep(clock, etcdTimeout, signal).then(() => Promise.reject(new Error('etcd is not responding')));
  return Promise.race([reading, timeout]).finally(() => clock.close());
}

/** If an external etcd is unavailable, the built-in members still have the objects that Disconnect would restore. */
async function readAvailableState(sandbox: Sandbox, settings: Settings, options: TransferOptions) {
  try {
    return await withTimeout(readClusterState(sandbox, settings), options);
  } catch (error) {
    options.signal?.throwIfAborted();
    if (!settings[externalEtcdKey]) throw error;
    const processDisks = await readProcessDisks(sandbox.id);
    options.onWarning?.(
      `The backup has its Kubernetes objects only as they were before the move, because ${messageOf(error)}.`,
    );
    return { processDisks };
  }
}

/** Data that cannot be replayed is still copied. Its digest is unique, so that the sandbox never counts as unchanged. */
const digestOfUnreadable = () => digestOfBlob(new Blob([randomUuid(systemRandom)]));

export async function snapshotOf(sandbox: Sandbox, options: TransferOptions, lessonIds?: LessonIds) {
  let hasObjects = true;
  let isLocked = false;
  const withoutObjects = async (error: unknown): Promise<ClusterState> => {
    options.signal?.throwIfAborted();
    hasObjects = false;
    options.onWarning?.(`The backup has its files but not its Kubernetes objects, because ${messageOf(error)}.`);
    return { processDisks: await readNodeDisks(sandbox.id) };
  };
  const readState = (_: Sandbox, settings: Settings) =>
    readAvailableState(sandbox, settings, options).catch(withoutObjects);
  const read = await withSandboxLock(sandbox, () => {
    isLocked = true;
    return readLocked(sandbox, options, readState);
  }).catch(async (error) => {
    if (isLocked) throw error;
    // The lock was not granted, so another tab runs the sandbox.
    options.onWarning?.(
      'It is open in another tab, so the backup may lack the last two seconds of writes to its files.',
    );
    return readLocked(sandbox, options, readState);
  });
  // The learner's data is in the manifest.
  const { [lessonsSetting]: _, ...kept } = read.content.kept;
  const content = { ...read.content, kept };
  const { bytes } = read.data;
  const data = await digestOfData(lessonIds ? renameLessons(content, lessonIds) : content, bytes, options.signal);
  const objects = hasObjects ? await digestOfObjects(content).catch(digestOfUnreadable) : '';
  return { content, bytes, version: { data, objects } };
}
