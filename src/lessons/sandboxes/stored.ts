// Reads and writes a lesson's records in any of this browser's sandboxes.

import { baseId } from '../../cluster/storage/learner/imported-id.ts';
import { lessonStateKey, lessonStatesIn } from '../../cluster/storage/learner/progress-record.ts';
import { currentSandbox, keysUnder, type Sandbox, scopedKey } from '../../cluster/storage/sandboxes/list.ts';
import { inlineSettings, readSetting, writeSetting } from '../../cluster/storage/sandboxes/settings.ts';
import { settingPrefix } from '../../cluster/storage/stores.ts';
import { attempt } from '../../lib/errors.ts';
import { currentId } from '../progress/former-ids.ts';
import { LessonRecord, type RecordHost } from '../progress/record.ts';
import type { LessonSummary } from '../render/view.ts';

/** Identifies a lesson. `source` is set for an imported one. */
export type LessonName = Pick<LessonSummary, 'id' | 'source' | 'assignment'>;

/** The settings of a sandbox and of the learner. */
export const hostIn = (sandbox: string, source?: string): RecordHost => ({
  sandbox,
  source,
  recall: (key) => attempt(() => JSON.parse(readSetting(settingPrefix + key, sandbox) ?? '')),
  keep: (key, value) => void writeSetting(settingPrefix + key, JSON.stringify(value), sandbox),
});

export const recordIn = (sandbox: string, { id, source }: LessonName): LessonRecord =>
  new LessonRecord(id, hostIn(sandbox, source));

/** A bundled lesson's sandbox may name it by a former ID. */
export const ownerOf = ({ owner = '' }: Sandbox): string => owner.replace(/^[^@]+/, currentId);

/** Whether the sandbox was created for this lesson, with whatever cluster, or copied from one that was. */
export function wasCreatedFor(sandbox: Sandbox, { id, source }: LessonName): boolean {
  if (!ownerOf(sandbox).startsWith(`${baseId(id)}@`)) return false;
  if (!source) return true;
  // An owner does not name a source, but the lesson's state in the sandbox does.
  const prefix = scopedKey(settingPrefix + lessonStateKey(id), sandbox.id);
  const sources = keysUnder(prefix)
    .map((key) => key.slice(prefix.length))
    .filter((suffix) => suffix !== '');
  // earlier releases wrote the state only once the lesson had started
  return sources.length === 0 || sources.includes(source);
}

/** Whether an earlier release began several lessons in this sandbox, whose objects may obstruct each other. */
export function isSharedByLessons(): boolean {
  if (currentSandbox.isolated) return false;
  const states = lessonStatesIn(inlineSettings(currentSandbox.id));
  return states.filter(([, { started, cleared }]) => started && !cleared).length > 1;
}
