// Reads a whole sandbox: from its cluster if this tab runs it, and otherwise from its disks.

import { keyRingBlob } from '../../../apiserver/encryption/rules.ts';
import { timeoutSignal } from '../../../env/clock.ts';
import { hasDatabase } from '../../../env/indexeddb-connection.ts';
import { ScaledClock, wallNow } from '../../../env/scaled-clock.ts';
import { readIndexedDbDisk } from '../../../env/worker/indexeddb-disk.ts';
import { exportEntries, type FileEntry } from '../../../files/archive.ts';
import { historyUntil } from '../../../trace/history.ts';
import type { WorkerCluster } from '../../browser/worker-cluster.ts';
import type { TransferOptions } from '../../cluster.ts';
import { allNodes, type ClusterConfig, controlPlaneNodes } from '../../config/config.ts';
import { installedBlob, parseInstalled } from '../../kubeadm/installed.ts';
import { backupOfCluster, memberNames } from '../etcd/etcd-backup.ts';
import { backupOfDisks } from '../etcd/recover-etcd.ts';
import { withSandboxFiles } from '../files/files.ts';
import { fileSettings } from '../files/local-storage-files.ts';
import { examResultsData, resultsSetting } from '../learner/exam-results.ts';
import { lessonsIn } from '../learner/imported-lessons.ts';
import { progressSettings } from '../learner/progress.ts';
import { withTaskOrigins } from '../learner/sitting.ts';
import { diskOf, filesDatabaseOf, volumeSetKey, volumesOf } from '../names.ts';
import { running, withSandboxLock } from '../sandboxes/access.ts';
import { currentSandbox, requireSandbox, type Sandbox } from '../sandboxes/list.ts';
import { isPortable, portableSettings, type Settings, settingsOf } from '../sandboxes/settings.ts';
import { rethrowNoSpace } from '../sandboxes/space.ts';
import { externalEtcdKey, storedConfig } from '../sandboxes/stored-config.ts';
import { exportData } from './sandbox-data.ts';
import { packSandbox, type SandboxContent } from './sandbox-file.ts';
import { entriesOf, withEntries } from './sandbox-files.ts';

/** Real milliseconds that a node gets to flush its disks before they are saved. */
const flushTimeout = 10_000;

/** A guest kernel keeps written data in its page cache for about two seconds. */
async function flushNodes(cluster: WorkerCluster, { onWarning }: TransferOptions): Promise<void> {
  const clock = new ScaledClock();
  const { signal } = timeoutSignal(clock, flushTimeout);
  const flush = async (node: string) => (await cluster.ask(`http://${node}:22/sync`, { method: 'POST', signal })).ok;
  await Promise.all(
    cluster.processes().map(async ({ name, state, runtime }) => {
      if (runtime === 'docker') onWarning?.(`Files on the Docker host ${name} are not in the file.`);
      if (runtime !== 'linux' || state !== 'running' || (await flush(name).catch(() => false))) return;
      onWarning?.(`${name} is paused or not responding, so the file may lack its last two seconds of writes.`);
    }),
  ).finally(() => clock.close());
}

/** Call before leaving the sandbox that this tab runs. */
export async function flushRunning(): Promise<void> {
  for (const { cluster } of running.values()) if (!cluster.clock.paused) await flushNodes(cluster, {});
}

async function readNodeDisks(
  id: string,
  config: ClusterConfig,
  { onWarning }: TransferOptions,
): Promise<Pick<SandboxContent, 'staticPods'>> {
  const staticPods: SandboxContent['staticPods'] = {};
  for (const { name } of allNodes(config)) {
    const disk = await readIndexedDbDisk(diskOf(id, name));
    for (const directory of await disk.list()) {
      const files = await disk.get(directory);
      if (files) staticPods[name] = { ...staticPods[name], [directory]: new TextDecoder().decode(files) };
      else onWarning?.(`${directory} on ${name} is not in the file: the browser has lost it.`);
    }
  }
  return Object.keys(staticPods).length > 0 ? { staticPods } : {};
}

async function readSettings(id: string, { onWarning }: TransferOptions = {}) {
  // First, because it upgrades old progress records, which adds settings.
  const progress = await progressSettings(onWarning);
  const all = await settingsOf(id, (key) => {
    if (isPortable(key)) onWarning?.(`The setting ${key} is not in the file: the browser has lost it.`);
  });
  return { all, kept: { ...withTaskOrigins(portableSettings(all), lessonsIn(progress)), ...progress } };
}

async function withFiles({ id }: Sandbox, content: SandboxContent, { onWarning }: TransferOptions = {}) {
  // Files that are not migrated are still in localStorage.
  const add = (entries: FileEntry[]) =>
    withEntries(content, entriesOf({ ...content, kept: fileSettings(id), entries }));
  // Opening would create the database, which needs space.
  if (id !== currentSandbox.id && !(await hasDatabase(filesDatabaseOf(id)))) return add([]);
  return withSandboxFiles({ id }, (tree, error) => {
    if (error)
      onWarning?.('File storage is full or unavailable, so files that the editor does not list may be missing.');
    return add(exportEntries(tree));
  });
}

export async function readEtcd({ id, title }: Sandbox, config: ClusterConfig, settings: Settings): Promise<string> {
  const cluster = running.get(id)?.cluster;
  const members = memberNames(config, config.kubeadm && (await readNodeDisks(id, config, {})).staticPods);
  if (members.length === 0) return (await import('../../../etcd/server/backup.ts')).backupOf(1, [], []);
  if (cluster) return backupOfCluster(cluster);
  if (settings[externalEtcdKey])
    throw new Error(`the objects of "${title}" are in an external etcd: open that sandbox first`);
  return backupOfDisks(members.map((name) => [name, diskOf(id, name)]));
}

/** `readSandbox` for a caller that holds the lock. Only etcd cannot be read without it. */
export async function readLocked(sandbox: Sandbox, options: TransferOptions, readStore = readEtcd) {
  const { id } = sandbox;
  const cluster = running.get(id)?.cluster;
  const { all, kept } = await readSettings(id, options);
  const config = cluster?.config ?? storedConfig((key) => all[key] ?? null);
  // etcd first: every volume and snapshot that its objects refer to exists by then.
  const store = await readStore(sandbox, config, all);
  if (cluster) await flushNodes(cluster, options);
  options.signal?.throwIfAborted();
  const data = await exportData(id, volumesOf(id, all[volumeSetKey]), options);
  const now = cluster?.clock.now() ?? wallNow() + (Number(all[`drydock/clock/${id}`]) || 0);
  const content = { now, kept, store, data: data.index, ...(await readNodeDisks(id, config, options)) };
  return { content: await withFiles(sandbox, content, options), data };
}

/** Rejects if another tab runs the sandbox, or if its etcd cannot be read. Works when storage is full. */
export const readSandbox = (sandbox: Sandbox, options: TransferOptions) =>
  withSandboxLock(sandbox, () => readLocked(sandbox, options)).catch(rethrowNoSpace);

export function warnIfArriving({ kept }: SandboxContent, { onWarning }: TransferOptions): void {
  if (kept['drydock/arriving'])
    onWarning?.('The link that created this sandbox is not fully set up, so the file lacks its remaining steps.');
}

/** A sandbox file. */
export async function exportSandbox(id: string, options: TransferOptions = {}): Promise<Blob> {
  const sandbox = requireSandbox(id);
  const { content, data } = await readSandbox(sandbox, options);
  content.kept[resultsSetting] = JSON.stringify(await examResultsData.export());
  if (sandbox.owner) content.owner = sandbox.owner;
  warnIfArriving(content, options);
  options.signal?.throwIfAborted();
  return packSandbox(content, data.bytes, options);
}

/** A sandbox file with the objects of an earlier revision, without volumes or images. */
export async function exportAt(cluster: WorkerCluster, moment: { revision: number; time: number }): Promise<Blob> {
  const { config } = cluster;
  const nodes = config.kubeadm && (await readNodeDisks(config.name, config, {})).staticPods;
  if (
    config.kubeadm &&
    controlPlaneNodes(config).every(({ name }) => parseInstalled(config, nodes?.[name]?.[installedBlob]))
  )
    throw new Error(
      'a fork has no node files, which a cluster that you built with kubeadm needs. Duplicate the sandbox instead',
    );
  const sandbox = requireSandbox(config.name);
  const { kept } = await readSettings(sandbox.id);
  const history = kept['drydock/rewind'];
  if (history) kept['drydock/rewind'] = JSON.stringify(historyUntil(JSON.parse(history), moment));
  const store = await backupOfCluster(cluster, moment.revision);
  // A fork starts with the original manifests, so it needs the keys to decrypt its objects.
  const staticPods: SandboxContent['staticPods'] = {};
  for (const [node, blobs] of Object.entries(nodes ?? {})) {
    const { keys = [] } = JSON.parse(blobs[keyRingBlob] ?? '{}');
    if (keys.length > 0) staticPods[node] = { [keyRingBlob]: JSON.stringify({ keys, recover: true }) };
  }
  const content = { now: moment.time, kept, store, ...(Object.keys(staticPods).length > 0 && { staticPods }) };
  return packSandbox(await withFiles(sandbox, content));
}
