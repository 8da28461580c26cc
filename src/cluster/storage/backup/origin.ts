// Tells whose backup it is, and from which course.

import { ownIdPrefix, siteKey } from '../../browser/site.ts';
import { isSameName } from '../../learner/names.ts';
import { learnerSettings } from '../learner/settings.ts';
import { listSandboxes } from '../sandboxes/list.ts';
import { isForeign } from '../sandboxes/trust.ts';
import type { Backup } from './file.ts';

const maxNameLength = 80;

/** Every version of a sandbox has the same creation time, which nobody else knows. */
function hasSandboxOfLearner({ sandboxes }: Backup): boolean {
  const own = listSandboxes().filter((each) => !isForeign(each));
  return sandboxes.some(({ entry }) => own.some(({ created }) => created === entry.created));
}

/** `lessonsHere`: the IDs of this course's own lessons, if they are known. */
export function originOfBackup(backup: Backup, lessonsHere?: readonly string[]) {
  // Student IDs cannot tell people apart, because a learner has another in each browser.
  const author = String(backup.learner.settings.name ?? '').slice(0, maxNameLength);
  const own = learnerSettings.get('name');
  const courseLessons = Object.keys(backup.learner.lessons)
    .filter((lesson) => lesson.startsWith(ownIdPrefix))
    .map((lesson) => lesson.slice(ownIdPrefix.length));
  const isSameSite = backup.site === siteKey && (backup.origin ?? location.origin) === location.origin;
  const foreignLessons = isSameSite ? [] : courseLessons.sort();
  return {
    author,
    isSomeoneElses: Boolean(author && own && !isSameName(author, own)),
    isKnownAsOwn: hasSandboxOfLearner(backup),
    /** The folders of the course's own lessons that have progress, unless it is known to be this course. */
    foreignLessons,
    /** The foreign lessons whose folder names this course uses too. */
    namesakes: foreignLessons.filter((name) => lessonsHere?.includes(ownIdPrefix + name) ?? true),
    /** If false, the backup is most likely from this course, at an earlier address or release. */
    isOtherCourse: (backup.site ?? siteKey) !== siteKey,
  };
}
