// A learner's progress and the settings of their sandboxes, in memory.

import { type LessonProgress, mergeLesson, notStarted } from '../../cluster/learner/progress.ts';
import { readProgress } from '../../cluster/learner/read-progress.ts';
import { progressKey, type RecordHost } from '../progress/record.ts';

export function memoryRecords() {
  const lessons = new Map<string, LessonProgress>();
  const settings = new Map<string, unknown>();
  const progress: RecordHost['progress'] = {
    get: (lesson) => lessons.get(lesson) ?? notStarted,
    add: (lesson, added) => void lessons.set(lesson, mergeLesson(progress.get(lesson), added)),
  };
  let time = 0;
  return {
    progress,
    /** By the sandbox's ID, a space and the setting's name. */
    settings,
    /** Gives a lesson a first attempt with these fields of `Progress`. */
    begin: (id: string, fields: object): void =>
      progress.add(progressKey(id), { ...notStarted, attempts: { '': readProgress({ started: true, ...fields }) } }),
    /** Its clock advances with each reading. */
    hostIn: (sandbox = 'home'): RecordHost => ({
      sandbox,
      progress,
      recall: (name) => settings.get(`${sandbox} ${name}`),
      keep: (name, value) => void settings.set(`${sandbox} ${name}`, value),
      now: () => ++time,
    }),
  };
}
