// A Vite plugin that writes lessons.json. The package has no lessons/ folder, and validates courses against this file.
// It does not import the lesson parser, which would slow down every start of Vite. A test compares the two.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'vite';
import type { LessonIndex } from '../../src/cli/course/lesson-index.ts';
import { root } from './run.mjs';

/** For each lesson in a folder, the text of one field of its front matter. */
function readField(folder: string, field: string) {
  return readdirSync(join(root, folder))
    .sort()
    .flatMap((id) => {
      const file = join(root, folder, id, 'lesson.md');
      if (!existsSync(file)) return [];
      const value = new RegExp(`^${field}:(.*(\\r?\\n .*)*)`, 'm').exec(readFileSync(file, 'utf8'))?.[1];
      return { id, value: value ?? '' };
    });
}

export const buildLessonIndex = (): LessonIndex => ({
  lessons: readField('lessons', 'after').map(({ id, value }) => ({ id, after: value.match(/\w[\w-]*/g) ?? [] })),
  examTasks: readField('lessons/exam-tasks', 'domains').map(({ id, value }) => ({
    id,
    domains: Object.fromEntries([...value.matchAll(/(\w+): (\w+)/g)].map((match) => match.slice(1))),
  })),
});

export const lessonIndex = (): Plugin => ({
  name: 'drydock-lesson-index',
  generateBundle() {
    this.emitFile({ type: 'asset', fileName: 'lessons.json', source: JSON.stringify(buildLessonIndex()) });
  },
});
