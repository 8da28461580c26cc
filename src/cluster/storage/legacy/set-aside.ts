// Turns the sandbox that storage format 1 set aside into a listed one.
//
// Invariant: the old copy is deleted only after the new one was read back.

import { hasDatabase } from '../../../base/env/indexeddb-connection.ts';
import { deleteIndexedDbDisks, openIndexedDbDisk } from '../../../base/env/worker/indexeddb-disk.ts';
import { sameBytes } from '../../../base/lib/encoding/bytes.ts';
import { digestOf } from '../../../nodes/image-store/bundled-registry.ts';
import { siteKey } from '../../browser/site.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { type SandboxContent, sizeOfData } from '../../sandbox/sandbox-file.ts';
import { entriesOf } from '../../sandbox/sandbox-files.ts';
import { addLearnerData } from '../learner/learner-data.ts';
import { records } from '../learner/records.ts';
import { asideDisk, dataOf, firstId, volumeSetKey, volumesOf } from '../names.ts';
import { readLocked } from '../sandbox-file/export.ts';
import { addSandbox, inherit, writeContent } from '../sandbox-file/import.ts';
import {
  copyData,
  type ExportedData,
  exportVolumes,
  importData,
  sizeOfInherited,
} from '../sandbox-file/sandbox-data.ts';
import { findSandbox, listSandboxes, updateSandbox } from '../sandboxes/list.ts';
import { readSetting } from '../sandboxes/settings.ts';
import { checkSpace } from '../sandboxes/space.ts';
import { hasSettingIn, wasImported } from './foreign-mark.ts';
import { splitContent } from './sandbox-file.ts';
import { readSetAside } from './set-aside-file.ts';

type SetAside = NonNullable<Awaited<ReturnType<typeof readSetAside>>>;

/** Here, releases up to 0.7 recorded the digest of the file that they had copied, and deleted it later. */
const migratedKey = 'drydock-migrated';
const sliceSize = 4 * 1024 * 1024;

/** Can be repeated at any time. Rejects, and keeps the old copy, if the new one cannot be stored. */
export async function convertSetAside(): Promise<void> {
  if (siteKey) return;
  const aside = await readSetAside();
  if (aside) {
    const source = await digestOf(aside.bytes);
    if (!localStorage.getItem(migratedKey)?.startsWith(`${source} `)) await copy(aside, source);
    const inUse = findSandbox(firstId) && volumesOf(firstId, readSetting(volumeSetKey, firstId));
    if (aside.volumes !== inUse) await deleteIndexedDbDisks(aside.volumes);
  }
  if (await hasDatabase(asideDisk)) {
    // The first sandbox also kept its objects here while they were moving back from an external etcd.
    const returning = await openIndexedDbDisk(asideDisk).get('returning');
    if (returning) await openIndexedDbDisk(`${dataOf(firstId)}etcd-backup`).put('returning', returning);
    await deleteIndexedDbDisks(asideDisk);
  }
  localStorage.removeItem(migratedKey);
}

async function copy(aside: SetAside, source: string): Promise<void> {
  const { content, learner } = splitContent(aside.content);
  const fill = async (sandbox: Sandbox) => {
    const volumes = await exportVolumes(aside.volumes);
    const imagesSize = sizeOfData(content.data ?? {}) + (await sizeOfInherited(firstId, content.data));
    await checkSpace(volumes.bytes.size + imagesSize);
    await writeContent(sandbox, content);
    await copyData(volumes, sandbox.id, {});
    // The file holds only the images that its successor replaced.
    if (content.data) await importData(new Blob([aside.bytes]), content.data, sandbox.id, {});
    await inherit(firstId, sandbox.id);
    if (!(await matches(sandbox, content, volumes))) throw new Error('the previous sandbox was not copied correctly');
  };
  const existing = listSandboxes().find((each) => each.source === source);
  // It was the first sandbox, and may itself have replaced another.
  const foreign = wasImported({ id: firstId }, hasSettingIn(aside.content.kept));
  const { id } = existing ?? (await addSandbox({ title: 'Previous sandbox', source, foreign }, fill));
  await addLearnerData(learner, (sandbox) => sandbox && id);
  // What replaced it was a link or a file.
  updateSandbox(firstId, { previous: id, foreign: true });
  if (!(await records.flush())) throw records.failure;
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
