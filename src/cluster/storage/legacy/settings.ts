// Releases up to 0.7 kept the learner's data among the "drydock/..." settings, in the browser and in files. This takes
// it out, and converts what remains a sandbox's.

import { lessonStash } from '../../../base/files/path.ts';
import { fieldsOf } from '../../learner/fields.ts';
import { type ImportedLesson, isTexts, readRecords, splitLessons } from '../../learner/imported-lesson.ts';
import { type LessonProgress, mergeLesson, notStarted } from '../../learner/progress.ts';
import { readReviews } from '../../learner/read-progress.ts';
import { mergeReviews } from '../../learner/reviews.ts';
import { lessonsSetting } from '../../learner/sitting.ts';
import { textPrefix } from '../../sandbox/named-files.ts';
import { type LearnerData, noLearnerData, pickSettings } from '../learner/learner-data.ts';
import { readExamResults } from '../learner/merge-results.ts';
import type { SettingName } from '../learner/settings.ts';
import { nameOfSetting } from '../sandboxes/setting-kinds.ts';
import type { Settings } from '../sandboxes/settings.ts';
import { isSharedKey } from './detect.ts';
import { type ArchivedAttempt, convertStates, openCollectionKey, parse } from './progress.ts';

const learnerNames = [
  ...['lesson', 'lesson-path', 'lessons-aside', 'review', 'lessons-brought', 'lessons-stored', 'lessons-imported'],
  ...['exam-results', 'shell-history', 'shell-aliases', 'dotfile', 'class', 'student-name', 'student-id'],
  ...['board', 'earlier-sites', 'gradebook-ids'],
];

export const isSandboxKey = (key: string): boolean => !isSharedKey(key) && !learnerNames.includes(nameOfSetting(key));

/** The parsed values of the keys that begin with `prefix`, by the rest of the key. */
function under(settings: Settings, prefix: string): Record<string, unknown> {
  const entries = Object.entries(settings).filter(([key]) => key.startsWith(prefix));
  return Object.fromEntries(entries.map(([key, text]) => [key.slice(prefix.length), parse(text)]));
}

function lessonsIn(settings: Settings): ImportedLesson[] {
  const lessons = readRecords(parse(settings[lessonsSetting]));
  const stored = Object.keys(settings).filter((key) => key.startsWith('drydock/lessons-stored/'));
  for (const key of [openCollectionKey, ...stored.sort()]) {
    const { name, address, texts } = fieldsOf(parse(settings[key]));
    if (typeof name === 'string' && isTexts(texts))
      lessons.push(...splitLessons(texts, name, typeof address === 'string' ? address : ''));
  }
  return lessons;
}

function learnerSettingsIn(settings: Settings, names?: SettingName[]): LearnerData['settings'] {
  const values = under(settings, 'drydock/');
  // The name in the class is the one that the teacher knows.
  const name = [fieldsOf(values['class'])['name'], values['student-name']].find((each) => typeof each === 'string');
  return pickSettings({ ...values, name: name?.trim() || undefined }, names);
}

/** Everything but the progress, which `addProgress` adds. `names`: the settings to take, if not those of a backup. */
export function learnerDataIn(settings: Settings, names?: SettingName[]): LearnerData {
  const reviews = Object.entries(under(settings, 'drydock/review/'));
  // A sandbox file had all results under one key.
  const results = { ...fieldsOf(parse(settings['drydock/exam-results'])), ...under(settings, 'drydock/exam-results/') };
  return {
    ...noLearnerData,
    settings: learnerSettingsIn(settings, names),
    lessons: {},
    reviews: Object.fromEntries(reviews.map(([lesson, record]) => [lesson, readReviews(fieldsOf(record)['items'])])),
    examResults: readExamResults(results),
    importedLessons: lessonsIn(settings),
  };
}

const own = <T>(map: Record<string, T>, key: string) => (Object.hasOwn(map, key) ? map[key] : undefined);

export function addProgress(data: LearnerData, lesson: string, progress: LessonProgress): void {
  data.lessons = { ...data.lessons, [lesson]: mergeLesson(own(data.lessons, lesson) ?? notStarted, progress) };
}

function addAttempt(data: LearnerData, { lesson, progress, reviews }: ArchivedAttempt): void {
  addProgress(data, lesson, progress);
  data.reviews = { ...data.reviews, [lesson]: mergeReviews(own(data.reviews, lesson) ?? {}, reviews) };
}

/** A sandbox's own settings in today's form. The attempts that it had archived are added to `data`. */
export function convertSandboxSettings(old: Settings, sandbox: string, data: LearnerData): Settings {
  const { 'drydock/lesson-files-away': stash, 'drydock/predict': _, 'drydock/every-step': __, ...rest } = old;
  const settings = Object.fromEntries(Object.entries(rest).filter(([key]) => isSandboxKey(key)));
  for (const [name, text] of Object.entries(fieldsOf(parse(stash))))
    settings[`${textPrefix}${lessonStash}/${name}`] = JSON.stringify(text);
  for (const archived of convertStates(settings, sandbox)) addAttempt(data, archived);
  return settings;
}
