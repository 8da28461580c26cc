// A learner's work in a sandbox that its lesson no longer opens in: the lesson's cluster has changed, or an earlier
// release removed the lesson from a shared sandbox.

import type { ClusterConfig } from '../../cluster/config/config.ts';
import { withSandboxFiles } from '../../cluster/storage/files/files.ts';
import { currentSandbox, requireSandbox, type Sandbox, writeEntry } from '../../cluster/storage/sandboxes/list.ts';
import { type Settings, settingsOf, storeSettings } from '../../cluster/storage/sandboxes/settings.ts';
import { configKey, storedConfig } from '../../cluster/storage/sandboxes/stored-config.ts';
import { mayTakeFiles } from '../../cluster/storage/sandboxes/trust.ts';
import { settingPrefix } from '../../cluster/storage/stores.ts';
import type { FileTree } from '../../files/file-tree.ts';
import { lessonStash, pathOf } from '../../files/path.ts';
import { attempt } from '../../lib/errors.ts';
import { givenImageMapKey, ownImageMap } from '../courses/image-map.ts';
import { storageId } from '../progress/former-ids.ts';
import { type ClusterPlan, ownerFor } from '../runner/cluster-plan.ts';
import { formerSandboxOf } from './placement.ts';
import { hostIn, type LessonName } from './stored.ts';

export interface FormerWork {
  sandbox: Sandbox;
  /** The current sandbox has not been given the lesson's files, and may take them from there. */
  takesFiles: boolean;
  /** Only the image substitutions differ, so the lesson can continue there. */
  canContinue: boolean;
  /** The lesson's files were copied from there into this sandbox. */
  isCopied?: boolean;
}

const givenImageMapSetting = settingPrefix + givenImageMapKey;

const configOf = (settings: Settings): ClusterConfig => storedConfig((key) => settings[key] ?? null);

async function differsOnlyInImages(sandbox: Sandbox, id: string, plan: ClusterPlan): Promise<boolean> {
  if (plan.scenario || !plan.config) return false;
  const settings = await settingsOf(sandbox.id);
  const given = attempt(() => JSON.parse(settings[givenImageMapSetting] ?? ''));
  const imageMap = ownImageMap(configOf(settings).imageMap, given);
  return sandbox.owner === (await ownerFor(id, { ...plan.config, imageMap }));
}

export async function findFormerWork(lesson: LessonName, plan: ClusterPlan): Promise<FormerWork | undefined> {
  const sandbox = formerSandboxOf(lesson, plan);
  if (!sandbox) return undefined;
  // if the comparison fails, the learner is still told where the work is
  const canContinue = await differsOnlyInImages(sandbox, lesson.id, plan).catch(() => false);
  const hasFiles = Boolean(hostIn(currentSandbox.id).recall('lesson-files'));
  return { sandbox, canContinue, takesFiles: !hasFiles && mayTakeFiles(currentSandbox, sandbox) };
}

/** Gives a sandbox the plan's image substitutions, which its nodes read when it is next opened. */
export async function adoptSandbox(sandbox: Sandbox, { config, owner }: ClusterPlan): Promise<void> {
  const changed = { ...configOf(await settingsOf(sandbox.id)), imageMap: config?.imageMap };
  // The course's entries are added again at that time.
  await storeSettings(sandbox.id, { [configKey]: JSON.stringify(changed), [givenImageMapSetting]: '{}' });
  writeEntry({ ...requireSandbox(sandbox.id), owner });
}

/** Copies a lesson's files from another sandbox into the lesson's stash in `to`. Returns whether any were copied. */
export async function copyLessonFiles(id: string, from: Sandbox, to: FileTree): Promise<boolean> {
  const stash = `${lessonStash}/${storageId(id)}`;
  const setting = (await settingsOf(from.id))['drydock/lesson-files'];
  const owners = Object.entries(attempt(() => JSON.parse(setting ?? '')) ?? {});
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
