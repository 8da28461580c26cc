// Reports tells: patterns that let a student guess a quiz's answers. It examines each lesson, then the whole course.

import { join } from 'node:path';
import { questionsOf } from '../../lessons/format/step-text.ts';
import { tellsOf } from '../../lessons/format/tells.ts';
import type { Target } from './target.ts';

export function findTells({ directory, folders }: Target): string[] {
  const groups = folders
    .flatMap((own) =>
      'lesson' in own ? { file: join(own.path, 'lesson.md'), questions: questionsOf(own.lesson.steps) } : [],
    )
    .filter(({ questions }) => questions.length > 0);
  if (groups.length > 1) groups.push({ file: 'course.yaml', questions: groups.flatMap(({ questions }) => questions) });
  return groups.flatMap(({ file, questions }) =>
    tellsOf(questions).map((tell) => `${join(directory, file)}:1: ${tell}`),
  );
}
