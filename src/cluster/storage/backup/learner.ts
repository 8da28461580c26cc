// How each kind of learner data in stores.ts is exported and merged.

import { attempt } from '../../../lib/errors.ts';
import { isObject } from '../../../lib/is-object.ts';
import { examResultsData } from '../learner/exam-results.ts';
import { importedLessonsData } from '../learner/imported-lessons.ts';
import type { LearnerData } from '../learner/learner-data.ts';
import { programsData } from '../learner/programs.ts';
import { progressData } from '../learner/progress.ts';
import { reviewData } from '../learner/review.ts';
import { keysUnder } from '../sandboxes/list.ts';
import { siteStorage } from '../site/site-storage.ts';
import { type LearnerKind, settingPrefix, storeOfSetting } from '../stores.ts';

const isMissing = (key: string) => siteStorage.getItem(key) === null;

/** Settings that cannot be combined: this browser's own value stays. */
function settingsData(kind: LearnerKind, accepts = isMissing): LearnerData {
  const isOwn = (key: string) => storeOfSetting(key).backup === kind;
  return {
    export: async () =>
      Object.fromEntries(
        keysUnder(settingPrefix)
          .filter(isOwn)
          .map((key) => [key, attempt(() => JSON.parse(siteStorage.getItem(key) ?? ''))]),
      ),
    async merge(offered) {
      // Sorted, so that a membership is written before the former one, which would block it on a retry.
      const added = Object.entries(isObject(offered) ? offered : {})
        .filter(([key, value]) => isOwn(key) && value !== null && accepts(key))
        .sort(([a], [b]) => a.localeCompare(b));
      for (const [key, value] of added) siteStorage.setItem(key, JSON.stringify(value));
      return added.length;
    },
  };
}

/** The kinds of learner data, in the order of merging: progress refers to imported lessons. */
export const learnerData: Record<LearnerKind, { label: string; data: LearnerData }> = {
  importedLessons: { label: 'imported lessons', data: importedLessonsData },
  progress: { label: 'lesson progress', data: progressData },
  review: { label: 'review schedule', data: reviewData },
  programs: { label: 'assignment programs', data: programsData },
  examResults: { label: 'exam results', data: examResultsData },
  preferences: { label: 'preferences', data: settingsData('preferences') },
  shellProfile: { label: 'shell settings', data: settingsData('shellProfile') },
  // A learner who has left a class does not rejoin it.
  class: { label: 'class details', data: settingsData('class', (key) => isMissing(key) && isMissing(`${key}/former`)) },
};
