// The bundled lessons: the folders of /lessons, discovered at build time.

import type { ChecksModule } from './check.ts';
import { checksOf } from './checks/evaluate.ts';
import { inTeachingOrder } from './course.ts';
import { bundledCourse } from './courses/bundled.ts';
import { readFolder } from './format/folder.ts';
import { type Lesson, parseLesson } from './format/format.ts';
import { currentId } from './progress/former-ids.ts';

const texts = import.meta.glob<string>('../../lessons/*/lesson.md', { query: '?raw', import: 'default', eager: true });
const files = import.meta.glob<string>(
  ['../../lessons/*/{start,files,solution}/**', '../../lessons/*/**/*.svg', '!**/exam-tasks/**'],
  {
    query: '?raw',
    import: 'default',
  },
);
const checkModules = import.meta.glob<ChecksModule>('../../lessons/*/checks.ts');

const folderOf = (path: string) => path.split('/').slice(-2)[0] ?? '';

/** The IDs of all lessons, in teaching order. */
export function lessonIds(): string[] {
  return inTeachingOrder(
    Object.keys(texts).map(folderOf),
    bundledCourse.sections.flatMap(({ lessons }) => lessons),
  );
}

function sourceOf(id: string): string {
  const source = texts[`../../lessons/${id}/lesson.md`];
  if (source === undefined) throw new Error(`there is no lesson ${id}`);
  return source;
}

/** The parsed lesson.md. */
export const lessonText = (id: string) => parseLesson(sourceOf(id));

/** A lesson with all its files and checks. */
export async function loadLesson(name: string): Promise<{ lesson: Lesson; checks: ChecksModule['checks'] }> {
  const id = currentId(name);
  const folder = `../../lessons/${id}/`;
  const [found, module] = await Promise.all([
    Promise.all(
      Object.entries(files)
        .filter(([path]) => path.startsWith(folder))
        .map(async ([path, load]) => [path.slice(folder.length), await load()] as const),
    ),
    checkModules[`${folder}checks.ts`]?.(),
  ]);
  const lesson = readFolder(id, new Map([['lesson.md', sourceOf(id)], ...found]));
  const checks = checksOf(lesson, module?.checks);
  for (const task of lesson.steps.flatMap((step) => step.tasks))
    if (!checks[task.id] && !lesson.assignment) throw new Error(`lesson ${id}: task ${task.id} has no check`);
  return { lesson, checks };
}
