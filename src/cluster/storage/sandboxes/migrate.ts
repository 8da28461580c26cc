// Turns the sandbox that storage format 1 set aside into a listed one. The other sandboxes of that format stay where
// they are (list.ts), apart from their files (files/files.ts).
//
// Invariant: the old copy is deleted only after the new one was read back.

import { wallNow } from '../../../env/scaled-clock.ts';
import { deleteIndexedDbDisks } from '../../../env/worker/indexeddb-disk.ts';
import { digestOf } from '../../../image-store/bundled-registry.ts';
import { sameBytes } from '../../../lib/encoding/bytes.ts';
import { mergeProgress } from '../learner/progress.ts';
import { firstId, volumeSetKey, volumesOf } from '../names.ts';
import { readLocked } from '../sandbox-file/export.ts';
import { addSandbox, inherit, writeContent } from '../sandbox-file/import.ts';
import {
  copyData,
  type ExportedData,
  exportVolumes,
  importData,
  sizeOfInherited,
} from '../sandbox-file/sandbox-data.ts';
import { type SandboxContent, sizeOfData } from '../sandbox-file/sandbox-file.ts';
import { entriesOf } from '../sandbox-file/sandbox-files.ts';
import { siteStorage } from '../site/site-storage.ts';
import { hasSettingIn, wasImported } from './earlier-imports.ts';
import { findSandbox, listSandboxes, type Sandbox, writeEntry } from './list.ts';
import { readSetAside } from './set-aside.ts';
import { checkSpace, rethrowNoSpace } from './space.ts';

/** Holds the digest of the last file that was migrated, and the time. */
const migratedKey = 'drydock-migrated';
/** Real ms until the old copy may go. Browsers write localStorage, and so the new entry, to disk with a delay. */
const retention = 60_000;
const sliceSize = 4 * 1024 * 1024;

/** Can be repeated at any time. Rejects, and keeps the old copy, if the new one cannot be stored. */
export async function migrateSetAside(): Promise<void> {
  await navigator.locks.request(migratedKey, migrate).catch(rethrowNoSpace);
}

async function migrate(): Promise<void> {
  const aside = await readSetAside();
  if (!aside) return;
  const { bytes, content } = aside;
  const source = await digestOf(bytes);
  const [migrated, time] = siteStorage.getItem(migratedKey)?.split(' ') ?? [];
  if (migrated === source) {
    if (wallNow() - Number(time) < retention) return;
    const inUse = findSandbox(firstId) && volumesOf(firstId, siteStorage.getItem(volumeSetKey));
    if (aside.volumes !== inUse) await deleteIndexedDbDisks(aside.volumes);
    return aside.remove();
  }

  const fill = async (sandbox: Sandbox) => {
    const volumes = await exportVolumes(aside.volumes);
    const imagesSize = sizeOfData(content.data ?? {}) + (await sizeOfInherited(firstId, content.data));
    await checkSpace(volumes.bytes.size + imagesSize);
    await writeContent(sandbox, content);
    await copyData(volumes, sandbox.id, {});
    // The file holds only the images that its successor replaced.
    if (content.data) await importData(new Blob([bytes]), content.data, sandbox.id, {});
    await inherit(firstId, sandbox.id);
    if (!(await matches(sandbox, content, volumes))) throw new Error('the previous sandbox was not copied correctly');
  };
  const existing = listSandboxes().find((each) => each.source === source);
  // It was the first sandbox, and may itself have replaced another.
  const foreign = wasImported({ id: firstId }, hasSettingIn(content.kept));
  const { id } = existing ?? (await addSandbox({ title: 'Previous sandbox', source, foreign }, fill));
  await mergeProgress(content.kept, id);
  const first = findSandbox(firstId);
  // What replaced it was a link or a file.
  if (first) writeEntry({ ...first, previous: id, foreign: true });
  siteStorage.setItem(migratedKey, `${source} ${wallNow()}`);
}

async function matches(sandbox: Sandbox, original: SandboxContent, volumes: ExportedData): Promise<boolean> {
  const { digestOfObjects } = await import('../backup/digest.ts');
  const { content, data } = await readLocked(sandbox, {});
  for (let at = 0; at < volumes.bytes.size; at += sliceSize) {
    const end = Math.min(at + sliceSize, volumes.bytes.size);
    const slice = async ({ bytes }: ExportedData) => new Uint8Array(await bytes.slice(at, end).arrayBuffer());
    if (!sameBytes(await slice(volumes), await slice(data))) return false;
  }
  const files = new Map(entriesOf(content).map((entry) => [entry.path, entry.content]));
  const images = new Set(data.index.images.map(({ descriptor }) => descriptor.digest));
  // Reading has verified etcd's checksums and the images' digests.
  return (
    (await digestOfObjects(content)) === (await digestOfObjects(original)) &&
    (original.data?.images ?? []).every(({ descriptor }) => images.has(descriptor.digest)) &&
    entriesOf(original).every(({ path, content: expected }) => {
      const actual = files.get(path);
      return !expected || (actual !== undefined && sameBytes(expected, actual));
    })
  );
}
