// A learner's work in a sandbox that its lesson no longer opens in: the lesson's cluster has changed, or an earlier
// release removed the lesson from a shared sandbox.

import type { FileTree } from '../../base/files/file-tree.ts';
import { lessonStash, pathOf } from '../../base/files/path.ts';
import type { Sandbox } from '../../cluster/sandbox/kinds.ts';
import {
  configOf,
  currentSandbox,
  mayTakeFiles,
  readStored,
  updateSandbox,
  withSandboxFiles,
  writeStored,
} from '../../cluster/storage/index.ts';
import type { ImageMap } from '../../kubernetes/cri/image-map.ts';
import { givenImageMapKey, ownImageMap } from '../courses/image-map.ts';
import { storageId } from '../progress/former-ids.ts';
import { type ClusterPlan, ownerFor } from '../runner/cluster-plan.ts';
import { formerSandboxOf } from './placement.ts';
import type { LessonName } from './stored.ts';

export interface FormerWork {
  sandbox: Sandbox;
  /** The current sandbox has not been given the lesson's files, and may take them from there. */
  takesFiles: boolean;
  /** Only the image substitutions differ, so the lesson can continue there. */
  canContinue: boolean;
  /** The lesson's files were copied from there into this sandbox. */
  isCopied?: boolean;
}

async function differsOnlyInImages(sandbox: Sandbox, id: string, plan: ClusterPlan): Promise<boolean> {
  if (plan.scenario || !plan.config) return false;
  const given = readStored<ImageMap | null>(givenImageMapKey, null, sandbox.id) ?? undefined;
  const imageMap = ownImageMap(configOf(sandbox.id).imageMap, given);
  return sandbox.owner === (await ownerFor(id, { ...plan.config, imageMap }));
}

export async function findFormerWork(lesson: LessonName, plan: ClusterPlan): Promise<FormerWork | undefined> {
  const sandbox = formerSandboxOf(lesson, plan);
  if (!sandbox) return undefined;
  // if the comparison fails, the learner is still told where the work is
  const canContinue = await differsOnlyInImages(sandbox, lesson.id, plan).catch(() => false);
  const hasFiles = Boolean(readStored('lesson-files', undefined));
  return { sandbox, canContinue, takesFiles: !hasFiles && mayTakeFiles(currentSandbox, sandbox) };
}

/** Gives a sandbox the plan's image substitutions, which its nodes read when it is next opened. */
export function adoptSandbox({ id }: Sandbox, { config, owner }: ClusterPlan): void {
  writeStored('config', { ...configOf(id), imageMap: config?.imageMap }, id);
  // The course's entries are added again at that time.
  writeStored(givenImageMapKey, {}, id);
  updateSandbox(id, { owner });
}

/** Copies a lesson's files from another sandbox into the lesson's stash in `to`. Returns whether any were copied. */
export async function copyLessonFiles(id: string, from: Sandbox, to: FileTree): Promise<boolean> {
  const stash = `${lessonStash}/${storageId(id)}`;
  const owners = Object.entries(readStored<object | null>('lesson-files', null, from.id) ?? {});
  return withSandboxFiles(from, (tree) => {
    // Source paths by destination.
    const sources = new Map<string, string>();
    if (tree.stat(stash)) for (const [path] of tree.walk(stash)) sources.set(path, path);
    // If this lesson was the last one in that sandbox, its files have not been moved to the stash.
    for (const [name, owner] of owners) if (owner === storageId(id)) sources.set(`${stash}/${name}`, pathOf(name));
    const copies = [...sources].filter(([path, source]) => tree.stat(source)?.type === 'file' && !to.stat(path));
    for (const [path, source] of copies)
      to.writeFile(path, tree.readFile(source), { parents: true, mode: tree.stat(source)!.mode });
    return copies.length > 0;
  });
}
