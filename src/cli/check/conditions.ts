// Finds the unknown kinds, fields and values in the conditions of a lesson or an exam task.

import { addons } from '../../addons/registry.ts';
import { defaultClusterConfig } from '../../cluster/config/config.ts';
import { Vocabulary } from '../../lessons/checks/vocabulary.ts';
import type { Lesson } from '../../lessons/format/format.ts';
import { LessonError } from '../../lessons/format/lesson-error.ts';
import type { Target } from './target.ts';

/** The objects of the course and of the add-ons, whose CRDs any lesson may use. */
export async function sharedObjects({ source }: Pick<Target, 'source'>): Promise<{ kind?: string }[]> {
  const withCrds = addons.filter(({ kinds }) => kinds);
  const manifests = await Promise.all(withCrds.map((addon) => addon.manifests(defaultClusterConfig.networking)));
  return [...manifests.flat(), ...(source?.objects ?? []).map(({ object }) => object)];
}

export function* conditionErrors(lesson: Lesson, shared: { kind?: string }[], isExam: boolean): Generator<LessonError> {
  const vocabulary = new Vocabulary(lesson, shared);
  for (const task of lesson.steps.flatMap(({ tasks }) => tasks)) {
    for (const condition of task.conditions) {
      const lacksHome = condition.type === 'home file' && !isExam;
      const problem = lacksHome ? 'only an exam task can check a file in ~/' : vocabulary.problemOf(condition);
      if (problem) yield new LessonError('lesson.md', condition.line ?? task.line, problem);
    }
  }
}
