// Creates the sandbox of a replay, and deletes those of earlier ones.
//
// Invariant: only a replay that is still disposable is deleted. An edit makes it the learner's own.

import { isSystemNamespace } from '../../../addons/system-namespaces.ts';
import { wallNow } from '../../../base/env/scaled-clock.ts';
import { exportEntries } from '../../../base/files/archive.ts';
import { replaySlot, type Sandbox } from '../../../cluster/sandbox/kinds.ts';
import { readConfig } from '../../../cluster/sandbox/sandbox-recipe.ts';
import {
  currentSandbox,
  findSandbox,
  isForeign,
  keepSandbox,
  listSandboxes,
  readStored,
  withSandboxFiles,
} from '../../../cluster/storage/index.ts';
import { addSandbox, asSettings, deleteSandbox, writeContent } from '../../../cluster/storage/operations.ts';
import type { Run } from '../../../experiments/whatif/host.ts';
import { titleFrom } from '../../sandboxes/format.ts';
import { storeRun } from '../stored-run.ts';
import { replayTitle } from './describe.ts';
import { hasEditedFiles } from './edits.ts';
import { manifestEntry, manifestName } from './manifest.ts';
import type { ReplayPlan } from './plan.ts';
import { startingBackup } from './starting-backup.ts';
import { replaySettings } from './stored-replay.ts';

/** The settings that go with the files. */
const editorSettings = ['files', 'file-tabs', 'applied'];

/**
 * A new sandbox with the plan's cluster, and with the current one's files. `run` becomes its last run. A repeat of the
 * current replay keeps the learner's edits of its manifest.
 */
export async function createReplaySandbox(
  plan: ReplayPlan,
  run: Run | undefined,
  { isRepeat = false } = {},
): Promise<Sandbox> {
  // A sandbox file may have brought the plan.
  const config = await readConfig(JSON.stringify(plan.config));
  const files = await withSandboxFiles(currentSandbox, exportEntries);
  const generated = manifestEntry(plan, Math.floor(wallNow()) - 1);
  const edited = isRepeat ? files.find(({ path }) => path === generated.path) : undefined;
  const entries = [...files.filter(({ path }) => path !== generated.path), edited ?? generated];
  const kept = asSettings({
    ...Object.fromEntries(editorSettings.map((key) => [key, readStored(key, undefined)])),
    ...replaySettings(plan),
    'file-open': manifestName,
    config,
    seed: { seed: plan.cell.seed },
    'guide-away': true,
    ...(isSystemNamespace(plan.object.namespace) && { namespace: '*' }),
  });
  // The learner may delete the original, and expect the repeat to keep its work.
  const continuesWork = isRepeat && !findSandbox(currentSandbox.id)?.disposable;
  const details = {
    title: titleFrom(replayTitle(plan)),
    slot: replaySlot,
    isolated: true,
    foreign: isForeign(currentSandbox),
    ...(!continuesWork && { disposable: true }),
    previous: originOf(currentSandbox),
  };
  return addSandbox(details, async (sandbox) => {
    const now = Math.round(wallNow());
    await writeContent(sandbox, { now, kept, entries, store: startingBackup(plan, now) });
    if (run) await storeRun(sandbox.id, run);
  });
}

/** The ID of the learner's sandbox from which a chain of replays began. */
const originOf = ({ id, slot, previous }: Sandbox): string | undefined => (slot === replaySlot ? previous : id);

/** Leaves those that a tab has open. What fails is tried again with the next replay. */
export async function disposeOfReplaysBefore({ created }: Sandbox): Promise<void> {
  const isEarlier = (each: Sandbox) => each.slot === replaySlot && each.created < created;
  const earlier = listSandboxes().filter((each) => isEarlier(each) && each.disposable && each.id !== currentSandbox.id);
  await Promise.allSettled(
    earlier.map(async (sandbox) => {
      const isEdited = await withSandboxFiles(sandbox, (tree) => hasEditedFiles(tree, sandbox));
      if (isEdited) keepSandbox(sandbox.id);
      if (findSandbox(sandbox.id)?.disposable) await deleteSandbox(sandbox.id);
    }),
  );
}
