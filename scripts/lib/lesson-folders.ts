// The lessons on this disk, for what runs under Node.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ChecksModule } from '../../src/lessons/check.ts';
import { checksOf } from '../../src/lessons/checks/evaluate.ts';
import { inTeachingOrder } from '../../src/lessons/course.ts';
import { lessonsOf, parseCourse } from '../../src/lessons/courses/format.ts';
import { readTemplate, type TaskTemplate } from '../../src/lessons/exams/template.ts';
import { readFolder } from '../../src/lessons/format/folder.ts';
import type { Lesson } from '../../src/lessons/format/format.ts';
import type { LessonError } from '../../src/lessons/format/lesson-error.ts';
import { warningsOf } from '../../src/lessons/format/warnings.ts';
import { storageId } from '../../src/lessons/progress/former-ids.ts';

const lessonsFolder = join(import.meta.dirname, '..', '..', 'lessons');

/** Names of the folders that hold a lesson, in order. */
export function lessonFolders(): string[] {
  const ids = readdirSync(lessonsFolder, { withFileTypes: true })
    .filter((entry) => existsSync(join(lessonsFolder, entry.name, 'lesson.md')))
    .map(({ name }) => name);
  const { course, errors } = parseCourse(readFileSync(join(lessonsFolder, 'course.yaml'), 'utf8'));
  if (!course) throw errors[0];
  return inTeachingOrder(
    ids,
    lessonsOf(course).map(({ id }) => id),
  );
}

/** The lessons whose current or former ID starts with one of the prefixes, or all if there are none. */
export const selectLessons = (prefixes: readonly string[]): string[] =>
  lessonFolders().filter(
    (id) =>
      prefixes.length === 0 || prefixes.some((prefix) => id.startsWith(prefix) || storageId(id).startsWith(prefix)),
  );

interface Loaded {
  lesson: Lesson;
  checks: ChecksModule['checks'];
  warnings: LessonError[];
}

function readFiles(folder: string): Map<string, string> {
  const files = new Map<string, string>();
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const path = join(entry.parentPath, entry.name);
    files.set(relative(folder, path).split(sep).join('/'), readFileSync(path, 'utf8'));
  }
  return files;
}

async function importChecks(folder: string): Promise<ChecksModule['checks']> {
  const path = join(folder, 'checks.ts');
  return existsSync(path) ? ((await import(pathToFileURL(path).href)) as ChecksModule).checks : {};
}

/** Reads a lesson and its checks. Throws a LessonError if lesson.md has one that keeps it from being read. */
export async function loadFolder(id: string): Promise<Loaded> {
  const folder = join(lessonsFolder, id);
  const files = readFiles(folder);
  const lesson = readFolder(id, files);
  return { lesson, checks: checksOf(lesson, await importChecks(folder)), warnings: warningsOf(files) };
}

const tasksFolder = join(lessonsFolder, 'exam-tasks');

/** The IDs of the bundled exam tasks. */
export const taskFolders = (): string[] =>
  readdirSync(tasksFolder)
    .filter((id) => existsSync(join(tasksFolder, id, 'lesson.md')))
    .sort();

/** Throws a LessonError if the front matter is invalid. */
export async function loadTaskFolder(id: string): Promise<TaskTemplate> {
  const folder = join(tasksFolder, id);
  return readTemplate(id, readFiles(folder), await importChecks(folder));
}
