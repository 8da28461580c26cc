// Converts lesson progress and lesson states of formats 1 to 4, in which a reset replaced the progress and archived the
// old one in its sandbox.

import { attempt } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { count, fieldsOf, readMap, textSet } from '../../learner/fields.ts';
import { lessonStateKey, readLessonState } from '../../learner/lesson-state.ts';
import { type LessonProgress, lessonKey, notStarted, type Progress } from '../../learner/progress.ts';
import { readProgress, readReviews } from '../../learner/read-progress.ts';
import type { ReviewResults } from '../../learner/reviews.ts';
import type { Settings } from '../sandboxes/settings.ts';

export const progressPrefix = 'drydock/lesson/';
/** The collection of imported lessons that was open. */
export const openCollectionKey = 'drydock/lessons-brought';
/** The progress in each collection that was not open. */
const archivePrefix = 'drydock/lessons-aside/';
const statePrefix = `drydock/${lessonStateKey('')}`;
/** The bundled lessons that were stored under such an ID have since renamed their objects. */
const formerId = /^\d\d-/;

export const parse = (text: string | undefined): unknown => attempt(() => JSON.parse(text ?? ''));

/** The old formats had no time for an answer, so these only keep their order. */
function answersOf({ answers, firstAnswers, otherAnswers, began }: Record<string, unknown>) {
  let time = count(began);
  return Object.fromEntries(
    Object.entries(fieldsOf(answers)).map(([question, latest]) => {
      const others = fieldsOf(otherAnswers)[question];
      const first = fieldsOf(firstAnswers)[question] ?? latest;
      const all = [first, ...(Array.isArray(others) ? others : []), latest];
      const isOnly = all.length === 2 && first === latest;
      return [question, (isOnly ? [first] : all).map((value) => ({ value, time: time++ }))];
    }),
  );
}

function convertAttempt(stored: unknown, sandbox: unknown): Progress {
  const old = fieldsOf(stored);
  const time = Math.max(count(old['began']), count(old['ended']));
  return readProgress({
    ...old,
    lastPass: old['ended'],
    answers: answersOf(old),
    submitted: readMap(old['submitted'], (value) => ({ value, time })),
    bookmark: { value: { step: old['step'], sandbox, passes: textSet(old['passed']).length }, time },
  });
}

export interface OldProgress {
  id: string;
  /** Its `lessonKey`. */
  lesson: string;
  stored: Record<string, unknown>;
  /** Formats 1 and 2 also hold the lesson's state, and name no sandbox. */
  holdsState: boolean;
}

export function progressIn(settings: Settings): OldProgress[] {
  const { name } = fieldsOf(parse(settings[openCollectionKey]));
  const found: OldProgress[] = [];
  const add = (id: string, source: string, stored: unknown) => {
    if (isObject(stored))
      found.push({ id, lesson: lessonKey(id, source), stored, holdsState: count(stored['format']) < 3 });
  };
  for (const [key, text] of Object.entries(settings)) {
    if (key.startsWith(archivePrefix))
      for (const [id, stored] of Object.entries(fieldsOf(parse(text))))
        add(id, key.slice(archivePrefix.length), stored);
    if (!key.startsWith(progressPrefix)) continue;
    const [id = '', ...rest] = key.slice(progressPrefix.length).split('/');
    // A key without a source belongs to the collection that was open.
    add(id, rest.length === 0 && typeof name === 'string' ? name : rest.join('/'), parse(text));
  }
  return found;
}

/** It becomes the first attempt, so that it merges with the same lesson from another computer. */
export const convertProgress = ({ stored }: OldProgress, sandbox = stored['sandbox']): LessonProgress => ({
  ...notStarted,
  attempts: { '': convertAttempt(stored, sandbox) },
});

/** Gives a sandbox the state that a progress record of format 1 or 2 holds. */
export function giveState(settings: Settings, { lesson, stored }: OldProgress): void {
  settings[statePrefix + lesson] ??= JSON.stringify(stored);
}

export interface ArchivedAttempt {
  lesson: string;
  progress: LessonProgress;
  reviews: ReviewResults;
}

/** Rewrites the old lesson states in a sandbox's settings, and returns the attempts that they had archived. */
export function convertStates(settings: Settings, sandbox: string): ArchivedAttempt[] {
  const archived: ArchivedAttempt[] = [];
  for (const [key, text] of Object.entries(settings)) {
    const old = key.startsWith(statePrefix) ? fieldsOf(parse(text)) : undefined;
    if (!old || count(old['format']) >= 5) continue;
    const lesson = key.slice(statePrefix.length);
    const hasFormerNames = old['format'] !== 2 && formerId.test(lesson);
    const state = readLessonState({ ...old, attempt: '' });
    // Up to 0.6, leaving a lesson could delete its objects.
    state.started &&= old['cleared'] !== true && !hasFormerNames;
    if (isObject(old['attempt'])) {
      const progress = convertAttempt(old['attempt']['progress'], sandbox);
      state.attempt = `before-${progress.began}`;
      const reviews = readReviews(fieldsOf(old['attempt']['review'])['items']);
      archived.push({ lesson, progress: { ...notStarted, attempts: { [state.attempt]: progress } }, reviews });
    }
    settings[key] = JSON.stringify(state);
  }
  return archived;
}
