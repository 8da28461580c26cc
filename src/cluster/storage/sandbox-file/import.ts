// Creates sandboxes: empty, from a file or link, or as a copy.
//
// Invariant: a sandbox is written under a new ID and listed last, so a failure leaves nothing to roll back.

import { wallNow } from '../../../base/env/scaled-clock.ts';
import { openIndexedDbDisk } from '../../../base/env/worker/indexeddb-disk.ts';
import { importEntries } from '../../../base/files/archive.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { lockNameOf } from '../../browser/page-lock.ts';
import type { TransferOptions } from '../../cluster.ts';
import { allNodes, type ClusterConfig } from '../../config/config.ts';
import { localLessonIds, renameLessons } from '../../learner/lesson-ids.ts';
import { asOthersWork, sittingIn } from '../../learner/sitting.ts';
import { sizeOfDisks } from '../../sandbox/disk-index.ts';
import { isLessonSandbox, lessonSlot, othersWorkKey, type Sandbox } from '../../sandbox/kinds.ts';
import { type SandboxContent, sizeOfData, unpackSandbox } from '../../sandbox/sandbox-file.ts';
import { entriesOf, isLegacyFileKey } from '../../sandbox/sandbox-files.ts';
import type { SandboxRecipe } from '../../sandbox/sandbox-recipe.ts';
import { storedConfig } from '../../sandbox/stored-config.ts';
import { restoreMembers } from '../etcd/etcd-backup.ts';
import { withSandboxFiles } from '../files/files.ts';
import { listImportedLessons } from '../learner/imported-lessons.ts';
import { put, records } from '../learner/records.ts';
import { splitContent } from '../legacy/sandbox-file.ts';
import { diskOf } from '../names.ts';
import { eraseData } from '../sandboxes/delete.ts';
import { currentSandbox, keepSandbox, listSandboxes, newSandboxId, requireSandbox } from '../sandboxes/list.ts';
import { portableSettings } from '../sandboxes/setting-kinds.ts';
import { asSettings, type Settings, settingsOf, storeSettings } from '../sandboxes/settings.ts';
import { checkSpace, rethrowNoSpace } from '../sandboxes/space.ts';
import { isForeign } from '../sandboxes/trust.ts';
import { readSandbox } from './export.ts';
import { writeProcessDisks } from './process-disks.ts';
import { copyData, importData, inheritImages, sizeOfInherited } from './sandbox-data.ts';

type Details = Omit<Sandbox, 'id' | 'created' | 'opened'>;
/** Whoever creates a sandbox must say whether its content is foreign. */
export type NewEntry = Details & Partial<Pick<Sandbox, 'created' | 'opened'>> & { foreign: boolean };

function uniqueTitle(wanted: string): string {
  const taken = new Set(listSandboxes().map(({ title }) => title));
  const base = wanted.trim() || 'Sandbox';
  let title = base;
  for (let n = 2; taken.has(title); n++) title = `${base} ${n}`;
  return title;
}

/** Lists a new sandbox once `fill` has stored its data. */
export async function addSandbox(
  details: NewEntry,
  fill: (sandbox: Sandbox) => Promise<void>,
  signal?: AbortSignal,
): Promise<Sandbox> {
  signal?.throwIfAborted();
  const now = Math.round(wallNow());
  const sandbox = { created: now, opened: now, ...details, id: newSandboxId() };
  await navigator.locks.request(lockNameOf(sandbox.id), async () => {
    try {
      await records.commit([put('claims', sandbox.id, true)]);
      await fill(sandbox);
      if (!isLessonSandbox(sandbox)) sandbox.title = uniqueTitle(sandbox.title);
      signal?.throwIfAborted();
      await records.commit([put('sandboxes', sandbox.id, { ...sandbox })]);
    } catch (error) {
      // Frees the space now. The claim stays for `collectLeftovers`, because a write may still be in flight.
      await eraseData(sandbox.id).catch(() => {});
      rethrowNoSpace(error);
    }
  });
  return sandbox;
}

interface NewSandbox extends Details {
  config?: ClusterConfig | undefined;
  /** Further settings, by name without the prefix. */
  settings?: Record<string, unknown>;
}

/** An empty sandbox. One that had the slot before stays listed. */
export function createSandbox({ config, settings, foreign = false, ...details }: NewSandbox): Promise<Sandbox> {
  const isolated = Boolean(details.slot || details.owner || details.loginNode);
  return addSandbox({ ...details, isolated, foreign }, ({ id }) =>
    storeSettings(id, asSettings({ config, 'guide-away': true, ...settings })),
  );
}

/** A relative path that does not start with a dot. */
const visibleYamlFile = /^[^./].*\.ya?ml$/;
const kindLine = /^kind:/m;

/** The manifest that is nearest to the home directory. */
const firstManifest = (files: SandboxRecipe['files']) =>
  Object.keys(files)
    .filter((name) => visibleYamlFile.test(name) && kindLine.test(files[name]!))
    .sort((a, b) => a.split('/').length - b.split('/').length)[0];

/** The page runs `arriving` when the cluster is up (src/ui/share). */
const recipeSettings = ({ config, seed, note, manifests, faults, actions, files }: SandboxRecipe): Settings =>
  asSettings({
    config,
    arriving: { note, manifests, faults, actions },
    seed: seed === undefined ? undefined : { seed },
    'file-open': firstManifest(files),
    'guide-away': true,
  });

/** Writes files, settings, etcd and node disks. */
export async function writeContent(sandbox: Sandbox, content: SandboxContent | SandboxRecipe): Promise<void> {
  const { id } = sandbox;
  await withSandboxFiles(sandbox, (tree) => {
    importEntries(tree, entriesOf(content));
    if ('trash' in content && content.trash) tree.trash.import(content.trash);
  });
  const settings = Object.entries('kept' in content ? portableSettings(content.kept) : recipeSettings(content));
  await storeSettings(id, {
    // Without this key, the editor adds its samples.
    ...asSettings({ files: 'kept' in content ? [] : Object.keys(content.files) }),
    ...Object.fromEntries(settings.filter(([key]) => !isLegacyFileKey(key))),
  });
  if (!('kept' in content)) return;

  const clockOffset = Math.max(0, Math.round(content.now - wallNow()));
  await storeSettings(id, asSettings({ [`clock/${id}`]: clockOffset }));
  const config = storedConfig((key) => content.kept[key] ?? null);
  const openDisk = (process: string) => openIndexedDbDisk(diskOf(id, process));
  if (content.processDisks) await writeProcessDisks(id, content.processDisks);
  if (content.store !== undefined) await restoreMembers(content.store, config, openDisk, content.staticPods);
  for (const { name } of allNodes(config))
    for (const [directory, files] of Object.entries(content.staticPods?.[name] ?? {}))
      await openDisk(name).put(directory, toBytes(files));
}

/** Gives a fork or duplicate its original's built images, and the CA, so that what that signed stays valid. */
export async function inherit(from: string, id: string): Promise<void> {
  const prefix = `drydock/pki/${from}/`;
  for (const [key, value] of Object.entries(settingsOf(from)))
    if (key.startsWith(prefix)) await storeSettings(id, { [`drydock/pki/${id}/${key.slice(prefix.length)}`]: value });
  await inheritImages(from, id);
}

/** A fork or duplicate has no more rights than its original. */
function restrictionsOf(original: Sandbox) {
  const { isolated, fromLesson, owner, loginNode } = original;
  return { isolated, fromLesson, owner, loginNode, foreign: isForeign(original) };
}

interface ImportOptions extends TransferOptions, Pick<Sandbox, 'title' | 'source'> {
  /** The sandbox whose earlier state the file holds. */
  forkOf?: Sandbox | undefined;
  /** The learner has not said that it is their own work. */
  isOthersWork?: boolean;
}

/** The sandbox in a file, with this browser's IDs for its imported lessons. */
function localContent(saved: SandboxContent): SandboxContent {
  const { content, learner } = splitContent(saved);
  return renameLessons(content, localLessonIds(learner.importedLessons, listImportedLessons()));
}

/** Releases up to 0.6 wrote no owner, and shared one sandbox between all lessons. */
const isLessonFile = (content: SandboxContent | SandboxRecipe) => 'owner' in content && Boolean(content.owner);

/** A sandbox from a file, link or fork. Progress in it is ignored. Anyone can write a file or link, so those are foreign. */
export async function importSandbox(
  file: Blob,
  { title, source, forkOf, isOthersWork, ...options }: ImportOptions,
): Promise<Sandbox> {
  const saved = await unpackSandbox(file);
  const content = 'kept' in saved ? localContent(saved) : saved;
  const { data } = content;
  if (forkOf) keepSandbox(forkOf.id);
  const ownSize = sizeOfData(data ?? {}) + ('kept' in content ? sizeOfDisks(content.processDisks) : 0);
  const inheritedSize = forkOf ? await sizeOfInherited(forkOf.id, data) : 0;
  await checkSpace(ownSize + inheritedSize);
  const paper = sittingIn(content)?.paper;
  const details = {
    title,
    source,
    previous: currentSandbox.id,
    foreign: true,
    ...(isLessonFile(content) && { fromLesson: true }),
    ...(paper && { owner: paper, slot: lessonSlot, isolated: true }),
    ...(forkOf && restrictionsOf(forkOf)),
  };
  return addSandbox(
    details,
    async (sandbox) => {
      await writeContent(sandbox, isOthersWork ? asOthersWork(content) : content);
      // A link has no settings to mark, but its files can hold an assignment program.
      if (isOthersWork) await storeSettings(sandbox.id, asSettings({ [othersWorkKey]: true }));
      if (data) await importData(file, data, sandbox.id, options);
      if (forkOf) await inherit(forkOf.id, sandbox.id);
    },
    options.signal,
  );
}

export async function duplicateSandbox(
  id: string,
  options: TransferOptions & { title?: string } = {},
): Promise<Sandbox> {
  const original = requireSandbox(id);
  keepSandbox(id);
  const { content, data } = await readSandbox(original, options);
  await checkSpace(sizeOfDisks(content.processDisks) + data.bytes.size);
  return addSandbox(
    { title: options.title ?? `${original.title} (copy)`, ...restrictionsOf(original) },
    async (copy) => {
      await writeContent(copy, content);
      await copyData(data, copy.id, options);
      await inherit(id, copy.id);
    },
    options.signal,
  );
}
