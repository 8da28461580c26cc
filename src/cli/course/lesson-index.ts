// The bundled lessons and exam tasks of a built site, as listed by scripts/lib/lesson-index.ts.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface LessonIndex {
  lessons: { id: string; after: string[] }[];
  examTasks: { id: string; domains: Record<string, string> }[];
}

export function readLessonIndex(site: string): LessonIndex {
  const file = join(site, 'lessons.json');
  if (!existsSync(file)) throw new Error(`the page in ${site} is too old for courses: npm run build`);
  return JSON.parse(readFileSync(file, 'utf8'));
}
