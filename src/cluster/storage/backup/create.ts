// Writes all sandboxes and learner data to one file. Only one sandbox is in memory at a time.
//
// Invariant: what cannot be read does not stop the rest, and is named in a warning that the file also records.

import { wallNow } from '../../../env/scaled-clock.ts';
import { messageOf } from '../../../lib/errors.ts';
import type { TransferOptions } from '../../cluster.ts';
import { warnIfArriving } from '../sandbox-file/export.ts';
import { sizeOfDisks } from '../sandbox-file/process-disks.ts';
import { streamSandbox } from '../sandbox-file/sandbox-file.ts';
import { currentSandbox, listSandboxes, type Sandbox } from '../sandboxes/list.ts';
import { migrateSetAside } from '../sandboxes/migrate.ts';
import { settingsOf } from '../sandboxes/settings.ts';
import { courseTitle, siteKey } from '../site/course.ts';
import { storeOfSetting } from '../stores.ts';
import { digestOfBlob } from './digest.ts';
import { type Backup, packBackup, type SavedSandbox } from './file.ts';
import { learnerData } from './learner.ts';
import { snapshotOf } from './snapshot.ts';
import { type Spool, withSpool } from './spool.ts';
import { unreadableKeys } from './unreadable-keys.ts';

async function save(entry: Sandbox, spool: Spool, options: TransferOptions): Promise<SavedSandbox> {
  const { content, bytes, version } = await snapshotOf(entry, options);
  warnIfArriving(content, options);
  const all = Object.entries(await settingsOf(entry.id));
  const settings = Object.fromEntries(all.filter(([key]) => storeOfSetting(key).backup === 'private'));
  const filesSize = (content.entries ?? []).reduce((sum, each) => sum + (each.content?.length ?? 0), 0);
  const clusterSize = sizeOfDisks(content.processDisks) + (content.store?.length ?? 0);
  const file = await spool(() => streamSandbox(content, bytes, options), bytes.size + filesSize + clusterSize);
  return { entry, settings, version, file, digest: await digestOfBlob(file, options.signal) };
}

/** Works when storage is full. The file stays readable for ten minutes. */
export async function createBackup(options: TransferOptions = {}): Promise<{ file: Blob; sandboxes: number }> {
  const { signal, onProgress, onWarning } = options;
  const backup: Backup = {
    created: Math.round(wallNow()),
    site: siteKey,
    origin: location.origin,
    ...(courseTitle && { courseTitle }),
    learner: {},
    sandboxes: [],
    warnings: [],
  };
  const warn = (message: string) => {
    backup.warnings.push(message);
    onWarning?.(message);
  };
  const omit = (what: string) => (error: unknown) => {
    signal?.throwIfAborted();
    warn(`The backup lacks ${what}: ${messageOf(error)}.`);
  };
  const reported = new Set<string>();
  // Called between all steps, because a key may be unreadable for only a few seconds: see site/firefox-storage.ts.
  const checkKeys = () => {
    for (const { key, reason } of unreadableKeys()) {
      if (!reported.has(key)) warn(`The backup may lack ${key}: ${reason}.`);
      reported.add(key);
    }
  };
  await migrateSetAside().catch(omit('the sandbox that an earlier release set aside'));
  // The learner's data comes first, because exporting it migrates older data, which can change the sandboxes.
  for (const [kind, { label, data }] of Object.entries(learnerData)) {
    checkKeys();
    backup.learner[kind] = await data.export().catch(omit(`your ${label}`));
  }
  checkKeys();

  const isCurrent = ({ id }: Sandbox) => Number(id === currentSandbox.id);
  const sandboxes = listSandboxes().sort((a, b) => isCurrent(b) - isCurrent(a));
  // Progress counts sandboxes, because finding their sizes takes about as long as reading them.
  const total = sandboxes.length;
  return withSpool(async (spool) => {
    for (const [done, sandbox] of sandboxes.entries()) {
      signal?.throwIfAborted();
      onProgress?.(done, total);
      checkKeys();
      const saved = await save(sandbox, spool, {
        ...options,
        onProgress: (part, whole) => onProgress?.(done + part / whole, total),
        onWarning: (message) => warn(`“${sandbox.title}”: ${message}`),
      }).catch(omit(`the sandbox “${sandbox.title}”`));
      if (saved) backup.sandboxes.push(saved);
    }
    signal?.throwIfAborted();
    checkKeys();
    return { file: await packBackup(backup), sandboxes: backup.sandboxes.length };
  });
}
