// Converts the learner's data in a backup of format 1, which lists it by kind and mostly as settings.

import { fieldsOf } from '../../learner/fields.ts';
import { isTexts, readRecords as readLessons } from '../../learner/imported-lesson.ts';
import { readRecords as readPrograms } from '../../learner/program.ts';
import type { LearnerData } from '../learner/learner-data.ts';
import { readExamResults } from '../learner/merge-results.ts';
import { convertProgress, progressIn } from './progress.ts';
import { addProgress, learnerDataIn } from './settings.ts';

export function convertBackupData(old: Record<string, unknown>): LearnerData {
  const { settings: progress } = fieldsOf(old['progress']);
  const settings = isTexts(progress) ? { ...progress } : {};
  for (const kind of ['review', 'preferences', 'shellProfile', 'class'])
    for (const [key, value] of Object.entries(fieldsOf(old[kind]))) settings[key] = JSON.stringify(value);
  const data = learnerDataIn(settings);
  for (const entry of progressIn(settings)) addProgress(data, entry.lesson, convertProgress(entry));
  return {
    ...data,
    examResults: readExamResults(old['examResults']),
    programs: readPrograms(old['programs'] ?? []),
    importedLessons: [...readLessons(old['importedLessons']), ...data.importedLessons],
  };
}
