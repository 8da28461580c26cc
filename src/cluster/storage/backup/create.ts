// Writes all sandboxes and learner data to one file. Only one sandbox is in memory at a time.
//
// Invariant: what cannot be read does not stop the rest, and is named in a warning that the file also records.

import { hasDatabase } from '../../../base/env/indexeddb-connection.ts';
import { wallNow } from '../../../base/env/scaled-clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { courseTitle, siteKey } from '../../browser/site.ts';
import type { TransferOptions } from '../../cluster.ts';
import { sizeOfDisks } from '../../sandbox/disk-index.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { streamSandbox } from '../../sandbox/sandbox-file.ts';
import { firstLearner, learnerId } from '../learner/identity.ts';
import { exportLearnerData } from '../learner/learner-data.ts';
import { allPrograms } from '../learner/programs.ts';
import { asideDisk } from '../names.ts';
import { warnIfArriving } from '../sandbox-file/export.ts';
import { currentSandbox, listSandboxes } from '../sandboxes/list.ts';
import { isPrivate } from '../sandboxes/setting-kinds.ts';
import { settingsOf } from '../sandboxes/settings.ts';
import { digestOfBlob } from './digest.ts';
import { type Backup, packBackup, type SavedSandbox } from './file.ts';
import { snapshotOf } from './snapshot.ts';
import { type Spool, withSpool } from './spool.ts';

async function save(entry: Sandbox, spool: Spool, options: TransferOptions): Promise<SavedSandbox> {
  const { content, bytes, version } = await snapshotOf(entry, options);
  warnIfArriving(content, options);
  const all = Object.entries(settingsOf(entry.id));
  const settings = Object.fromEntries(all.filter(([key]) => isPrivate(key)));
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
    learner: exportLearnerData(await allPrograms()),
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
  if (learnerId === firstLearner && !siteKey && (await hasDatabase(asideDisk)))
    warn('The backup lacks the sandbox that an earlier release set aside: free some space and reload the page.');

  const isCurrent = ({ id }: Sandbox) => Number(id === currentSandbox.id);
  const sandboxes = listSandboxes().sort((a, b) => isCurrent(b) - isCurrent(a));
  // Progress counts sandboxes, because finding their sizes takes about as long as reading them.
  const total = sandboxes.length;
  return withSpool(async (spool) => {
    for (const [done, sandbox] of sandboxes.entries()) {
      signal?.throwIfAborted();
      onProgress?.(done, total);
      const saved = await save(sandbox, spool, {
        ...options,
        onProgress: (part, whole) => onProgress?.(done + part / whole, total),
        onWarning: (message) => warn(`“${sandbox.title}”: ${message}`),
      }).catch(omit(`the sandbox “${sandbox.title}”`));
      if (saved) backup.sandboxes.push(saved);
    }
    signal?.throwIfAborted();
    return { file: await packBackup(backup), sandboxes: backup.sandboxes.length };
  });
}
