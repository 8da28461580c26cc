// Reads a whole sandbox from its disks, whether it is running or stopped.
// See process-disks.ts for what a copy guarantees.

import { timeoutSignal } from '../../../base/env/clock.ts';
import { hasDatabase } from '../../../base/env/indexeddb-connection.ts';
import { ScaledClock, wallNow } from '../../../base/env/scaled-clock.ts';
import { exportEntries } from '../../../base/files/archive.ts';
import type { Cluster, TransferOptions } from '../../cluster.ts';
import { lessonsSetting, lessonsUsedIn } from '../../learner/sitting.ts';
import type { ProcessDisks } from '../../sandbox/disk-index.ts';
import { dockerClusterOf, type Sandbox } from '../../sandbox/kinds.ts';
import { packSandbox, type SandboxContent } from '../../sandbox/sandbox-file.ts';
import { withEntries } from '../../sandbox/sandbox-files.ts';
import { externalEtcdKey } from '../../sandbox/stored-config.ts';
import { backupOfExternal, backupOfPresent } from '../etcd/etcd-backup.ts';
import { standInFiles, withSandboxFiles } from '../files/files.ts';
import { unsavedEdits } from '../files/unsaved-edits.ts';
import { listImportedLessons } from '../learner/imported-lessons.ts';
import { filesDatabaseOf, volumeSetKey, volumesOf } from '../names.ts';
import { running, withSandboxLock } from '../sandboxes/access.ts';
import { currentSandbox, requireSandbox } from '../sandboxes/list.ts';
import { portableSettings } from '../sandboxes/setting-kinds.ts';
import { type Settings, settingsOf } from '../sandboxes/settings.ts';
import { rethrowNoSpace } from '../sandboxes/space.ts';
import { readNodeDisks, readProcessDisks } from './process-disks.ts';
import { exportData } from './sandbox-data.ts';

/** Real milliseconds that a node gets to flush its disks before they are saved. */
const flushTimeout = 10_000;

/** A guest kernel keeps written data in its page cache for about two seconds. */
async function flushNodes(cluster: Cluster, { onWarning }: TransferOptions): Promise<void> {
  const clock = new ScaledClock();
  const { signal } = timeoutSignal(clock, flushTimeout);
  const flush = async (node: string) => (await cluster.fetchNode?.(node, '/sync', { method: 'POST', signal }))?.ok;
  await Promise.all(
    cluster.processes().map(async ({ name, state, runtime }) => {
      if (runtime === 'docker')
        onWarning?.(`Files and PersistentVolumes on the Docker node ${name} are not in the file.`);
      if (runtime !== 'linux' || state !== 'running' || (await flush(name).catch(() => false))) return;
      onWarning?.(`${name} is paused or not responding, so the file may lack its last two seconds of writes.`);
    }),
  ).finally(() => clock.close());
}

/** Call before leaving or sharing the sandbox that this tab runs. */
export async function flushRunning(options: TransferOptions = {}): Promise<void> {
  for (const { cluster } of running.values()) if (!cluster.clock.paused) await flushNodes(cluster, options);
}

/** `kept` is what a copy carries: the sandbox's own settings, and the imported lessons without which it cannot continue. */
export function readSettings(id: string) {
  const all = { ...settingsOf(id), ...unsavedEdits.asSettings(id) };
  const kept = portableSettings(all);
  const needed = lessonsUsedIn(kept, listImportedLessons());
  if (needed.length > 0) kept[lessonsSetting] = JSON.stringify(needed);
  return { all, kept };
}

export async function withFiles({ id }: Sandbox, content: SandboxContent, { onWarning }: TransferOptions = {}) {
  const isLoaded = id === currentSandbox.id || standInFiles.has(id);
  // Opening would create the database, which needs space.
  if (!isLoaded && !(await hasDatabase(filesDatabaseOf(id)))) return withEntries(content, []);
  return withSandboxFiles({ id }, async (tree, error) => {
    if (error)
      onWarning?.('File storage is full or unavailable, so files that the editor does not list may be missing.');
    const withTree = withEntries(content, exportEntries(tree));
    // A fork (which has no disks) gets no trash, because it shows a time before some of those versions existed.
    const trash = content.processDisks ? await tree.trash.export() : [];
    return trash.length > 0 ? { ...withTree, trash } : withTree;
  });
}

export type ClusterState = Pick<SandboxContent, 'store'> & { processDisks: ProcessDisks };

/** The disks of all processes. An external etcd and that of `drydock up` have none here, so a backup replaces them. */
export async function readClusterState({ id, title }: Sandbox, settings: Settings): Promise<ClusterState> {
  const cluster = running.get(id)?.cluster;
  if (cluster?.dockerLink) return { store: await backupOfPresent(cluster), processDisks: new Map() };
  if (cluster?.config.etcd) return { store: await backupOfExternal(cluster), processDisks: await readNodeDisks(id) };
  if (!cluster && settings[externalEtcdKey])
    throw new Error(`the objects of "${title}" are in an external etcd: open that sandbox first`);
  return { processDisks: await readProcessDisks(id) };
}

function warnOfLostBlobs(disks: ProcessDisks, { onWarning }: TransferOptions): void {
  for (const [process, { blobs }] of disks)
    for (const [name, bytes] of blobs)
      if (!bytes) onWarning?.(`${name} on ${process} is not in the file: the browser has lost it.`);
}

/** `readSandbox` without the lock. */
export async function readLocked(sandbox: Sandbox, options: TransferOptions, readState = readClusterState) {
  const { id } = sandbox;
  const cluster = running.get(id)?.cluster;
  const { all, kept } = readSettings(id);
  if (cluster) await flushNodes(cluster, options);
  else if (dockerClusterOf(sandbox))
    options.onWarning?.(
      'The objects that drydock up stores on your computer are left out. To include them, open this sandbox while that cluster runs.',
    );
  options.signal?.throwIfAborted();
  // The objects are read before the volumes, so that every volume and snapshot that the objects refer to exists.
  const state = await readState(sandbox, all);
  warnOfLostBlobs(state.processDisks, options);
  options.signal?.throwIfAborted();
  const data = await exportData(id, volumesOf(id, all[volumeSetKey]), options);
  const clockOffset = Number(all[`drydock/clock/${id}`]) || 0;
  const now = cluster?.clock.now() ?? wallNow() + clockOffset;
  return { content: await withFiles(sandbox, { now, kept, data: data.index, ...state }, options), data };
}

/** Rejects if another tab runs the sandbox, or if its external etcd cannot be read. Works when storage is full. */
export const readSandbox = (sandbox: Sandbox, options: TransferOptions) =>
  withSandboxLock(sandbox, () => readLocked(sandbox, options)).catch(rethrowNoSpace);

export function warnIfArriving({ kept }: SandboxContent, { onWarning }: TransferOptions): void {
  if (kept['drydock/arriving'])
    onWarning?.('The link that created this sandbox is not fully set up, so the file lacks its remaining steps.');
}

/** A backup of one sandbox, without the commands that were typed in it. */
export async function exportSandbox(id: string, options: TransferOptions = {}): Promise<Blob> {
  const sandbox = requireSandbox(id);
  const { content, data } = await readSandbox(sandbox, options);
  delete content.kept['drydock/history'];
  if (sandbox.owner) content.owner = sandbox.owner;
  warnIfArriving(content, options);
  options.signal?.throwIfAborted();
  return packSandbox(content, data.bytes, options);
}
