// Tells whose backup it is and from which course, and leaves out what the learner does not want merged.

import { attempt } from '../../../lib/errors.ts';
import { fieldsOf } from '../learner/progress-record.ts';
import { listSandboxes } from '../sandboxes/list.ts';
import { readSetting } from '../sandboxes/settings.ts';
import { isForeign } from '../sandboxes/trust.ts';
import { ownIdPrefix, siteKey } from '../site/course.ts';
import type { LearnerKind } from '../stores.ts';
import type { Backup } from './file.ts';

const courseLessonPrefix = `drydock/lesson/${ownIdPrefix}`;
const maxNameLength = 80;
const personalKinds: string[] = [
  'progress',
  'review',
  'programs',
  'examResults',
  'preferences',
  'shellProfile',
  'class',
] satisfies LearnerKind[];

const progressIn = ({ learner }: Backup) => Object.entries(fieldsOf(fieldsOf(learner['progress'])['settings']));

/** Student IDs cannot tell people apart, because each of a learner's browsers has its own. */
function namesIn(read: (key: string) => unknown): string[] {
  const nameInClass = fieldsOf(read('drydock/class'))['name'];
  return [nameInClass, read('drydock/student-name')]
    .filter((name) => typeof name === 'string')
    .map((name) => name.trim().slice(0, maxNameLength))
    .filter((name) => name !== '');
}

/** Every version of a sandbox has the same creation time, which nobody else knows. */
function hasSandboxOfLearner({ sandboxes }: Backup): boolean {
  const own = listSandboxes().filter((each) => !isForeign(each));
  return sandboxes.some(({ entry }) => own.some(({ created }) => created === entry.created));
}

/** `lessonsHere`: the IDs of this course's own lessons, if they are known. */
export function originOf(backup: Backup, lessonsHere?: readonly string[]) {
  const names = namesIn((key) => fieldsOf(backup.learner['class'])[key]);
  const own = namesIn((key) => attempt(() => JSON.parse(readSetting(key) ?? '')));
  const isOwn = (name: string) => own.some((each) => each.localeCompare(name, 'en', { sensitivity: 'base' }) === 0);
  const courseLessons = progressIn(backup)
    .filter(([key]) => key.startsWith(courseLessonPrefix))
    .map(([key]) => key.slice(courseLessonPrefix.length));
  const isSameSite = backup.site === siteKey && (backup.origin ?? location.origin) === location.origin;
  const foreignLessons = isSameSite ? [] : courseLessons.sort();
  return {
    author: names[0],
    isSomeoneElses: names.length > 0 && own.length > 0 && !names.some(isOwn),
    isKnownAsOwn: hasSandboxOfLearner(backup),
    /** The folders of the course's own lessons that have progress, unless it is known to be this course. */
    foreignLessons,
    /** The foreign lessons whose folder names this course uses too. */
    namesakes: foreignLessons.filter((name) => lessonsHere?.includes(ownIdPrefix + name) ?? true),
    /** If false, the backup is most likely from this course, at an earlier address or release. */
    isOtherCourse: (backup.site ?? siteKey) !== siteKey,
  };
}

/** `personal`: the `personalKinds`. `courseLessons`: progress and reviews in a course's own lessons. */
export function selectData(backup: Backup, wanted: { personal: boolean; courseLessons: boolean }): Backup {
  const learner = { ...backup.learner };
  if (!wanted.courseLessons) {
    const settings = Object.fromEntries(progressIn(backup).filter(([key]) => !key.startsWith(courseLessonPrefix)));
    learner['progress'] = { ...fieldsOf(learner['progress']), settings };
    const results = Object.entries(fieldsOf(learner['review']));
    learner['review'] = Object.fromEntries(results.filter(([key]) => !key.startsWith(`drydock/review/${ownIdPrefix}`)));
  }
  if (!wanted.personal) for (const kind of personalKinds) delete learner[kind];
  return { ...backup, learner };
}
