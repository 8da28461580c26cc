// Parses imported lessons. Each folder with a lesson.md is one lesson, and an invalid one does not affect the others.
// Their IDs start with "~", so they cannot shadow a bundled lesson. Their checks are conditions: none of their code
// runs. A folder with an index.json is a Killercoda scenario, whose scripts run only after consent (cluster-plan.ts).

import { messageOf } from '../../base/lib/errors.ts';
import { type ImportedLesson, splitLessons, type Texts } from '../../cluster/learner/imported-lesson.ts';
import { variationsOf } from '../exams/task.ts';
import { isExamTask, readTemplate, type TaskTemplate } from '../exams/template.ts';
import { readScenario } from '../killercoda/read.ts';
import { actionsByStep, parseActions } from './actions.ts';
import { readFolder } from './folder.ts';
import type { Lesson, LessonFile } from './format.ts';
import { imagePath, isSvg } from './images.ts';
import { LessonError } from './lesson-error.ts';
import { referencesOf } from './references.ts';
import { warningsOf } from './warnings.ts';

/** Stored lessons, or the files of one import. */
export type Imports = readonly ImportedLesson[] | Texts;

interface ImportResult {
  lessons: Lesson[];
  /** The lessons that have `domains`. */
  examTasks: TaskTemplate[];
  /** Errors and warnings, as "folder/file:line: problem". */
  errors: string[];
}

/** The files that make up a lesson, apart from its diagrams. */
const ownFile = /^(lesson\.md|checks\.ts|files\/.+|(start|solution|ways|wrong)\/[^/]+)$/;

/** Groups lesson files by folder: "course/probes/", or "" for the root. */
export function lessonFiles(paths: readonly string[]): Map<string, string[]> {
  const roots = paths
    .filter((path) => /(^|\/)lesson\.md$/.test(path))
    .map((path) => path.slice(0, -'lesson.md'.length));
  const filesIn = (root: string) =>
    paths.filter((path) => path.startsWith(root) && ownFile.test(path.slice(root.length)));
  return new Map(roots.sort().map((root) => [root, filesIn(root)]));
}

/** The paths of the SVG files that the lessons display. */
export function diagramFiles(texts: Texts): string[] {
  const paths = new Set<string>();
  for (const root of lessonFiles(Object.keys(texts)).keys()) {
    for (const { type, href } of referencesOf(texts[`${root}lesson.md`] ?? '')) {
      const path = imagePath(href);
      if (type === 'image' && path && isSvg(path)) paths.add(root + path);
    }
  }
  return [...paths];
}

/** Errors that affect a lesson in the page, which does not use ways/ and wrong/. */
export function errorsOf(lesson: Lesson, hasCode: boolean): LessonError[] {
  const errors: LessonError[] = [];
  for (const { id, conditions, line } of lesson.steps.flatMap(({ tasks }) => tasks)) {
    if (conditions.length === 0 && !lesson.assignment)
      errors.push(new LessonError('lesson.md', line, `${id} has no check: write "- check: ..." below it`));
  }
  if (hasCode)
    errors.push(new LessonError('checks.ts', 1, 'ignored: imported lessons must use "- check:" in lesson.md'));
  const collectError = (read: () => unknown) => {
    try {
      read();
    } catch (error) {
      if (!(error instanceof LessonError)) throw error;
      errors.push(error);
    }
  };
  const scripts = (files: readonly LessonFile[], folder: string) =>
    files.filter(({ name }) => name === 'steps.txt').map((file) => ({ ...file, name: `${folder}/${file.name}` }));
  for (const file of scripts(lesson.solution, 'solution'))
    collectError(() => actionsByStep(lesson, parseActions(file)));
  for (const file of scripts(lesson.start, 'start')) collectError(() => parseActions(file));
  return errors;
}

const isList = (imports: Imports): imports is readonly ImportedLesson[] => Array.isArray(imports);

export const recordsOf = (imports: Imports) => (isList(imports) ? imports : splitLessons(imports));

/** Adds a record to the result, and returns its warnings. Throws if it is invalid. */
function addRecord({ lessons, examTasks }: ImportResult, { id, root, texts }: ImportedLesson): LessonError[] {
  const paths = lessonFiles(Object.keys(texts)).get(root);
  if (!paths) {
    const { lesson, warnings = [] } = readScenario(id, root, texts) ?? {};
    if (lesson) lessons.push(lesson);
    return warnings;
  }
  const diagrams = Object.keys(texts).filter((path) => path.startsWith(root) && isSvg(path));
  const files = new Map([...paths, ...diagrams].map((path) => [path.slice(root.length), texts[path] ?? '']));
  if (isExamTask(files)) {
    const template = readTemplate(id, files);
    const [task] = variationsOf(template);
    examTasks.push(template);
    return task ? warningsOf(task.files) : [];
  }
  const lesson = readFolder(id, files);
  lessons.push(lesson);
  return [...warningsOf(files), ...errorsOf(lesson, files.has('checks.ts'))];
}

export function readImported(imports: Imports): ImportResult {
  const result: ImportResult = { lessons: [], examTasks: [], errors: [] };
  const records = recordsOf(imports);
  for (const record of records) {
    const report = (error: unknown) => result.errors.push(record.root + messageOf(error));
    try {
      addRecord(result, record).forEach(report);
    } catch (error) {
      report(error);
    }
  }
  if (records.length === 0) result.errors.push('No lesson.md was found.');
  return { ...result, errors: [...new Set(result.errors)] };
}
