// Reads and validates the folder of one lesson or exam task, with the file selection of the page's import.

import { variationsOf } from '../../lessons/exams/task.ts';
import { isExamTask, readTemplate, type TaskTemplate } from '../../lessons/exams/template.ts';
import { aliasesOf } from '../../lessons/format/file-names.ts';
import { readFolder } from '../../lessons/format/folder.ts';
import type { Lesson } from '../../lessons/format/format.ts';
import { diagramFiles, errorsOf, lessonFiles } from '../../lessons/format/imported.ts';
import { warningsOf } from '../../lessons/format/warnings.ts';
import { findInside, isUnpublished, listFiles } from './folder.ts';
import type { Problems } from './problems.ts';
import { checkSize } from './site-files.ts';

interface OwnFolder {
  id: string;
  /** In the course folder. */
  path: string;
  /** Texts by path in the lesson's folder, including ways/ and wrong/. */
  files: Map<string, string>;
}

export type OwnLesson = OwnFolder & { lesson: Lesson };
export type OwnTask = OwnFolder & { template: TaskTemplate };

/** Those of `names` that are part of a lesson. */
function selectFiles(names: string[]): string[] {
  // `lessonFiles` recognizes a lesson's folder by its lesson.md, so one is added first and dropped afterwards.
  const inRootFolder = lessonFiles(['lesson.md', ...names]).get('') ?? [];
  return inRootFolder.slice(1);
}

/** Whether a file is part of a lesson, or a directory can hold such a file. */
const mayBeUsed = (name: string) => selectFiles([name.toLowerCase(), `${name.toLowerCase()}/file`]).length > 0;

function readFiles(folder: string, path: string, problems: Problems): Map<string, string> {
  const found = listFiles(folder, path, (name) => !mayBeUsed(name) || problems.skips(name));
  for (const [alias, name] of aliasesOf([...found.keys()])) {
    found.set(alias, found.get(name)!);
    found.delete(name);
  }
  if (!found.has('lesson.md')) throw new Error(`${path} has no lesson.md`);
  if (found.delete('checks.ts'))
    problems.warn('checks.ts', 'ignored: a course runs no code. Use "- check:" in lesson.md');

  const files = new Map<string, string>();
  const add = (name: string, file: string) => {
    checkSize(`${path}/${name}`, { file });
    const text = problems.readText(name, file);
    if (text !== undefined) files.set(name, text);
    else if (name === 'lesson.md') throw new Error(`${path}/lesson.md is not a text file`);
    else problems.warn(name, "not published, because it is binary: put it among the course's starter files");
  };
  for (const name of selectFiles([...found.keys()])) add(name, found.get(name)!);
  for (const name of diagramFiles({ 'lesson.md': files.get('lesson.md')! })) {
    if (name.split('/').some(isUnpublished)) continue;
    const file = findInside(folder, `${path}/${name}`);
    if (file) add(name, file);
  }
  return files;
}

/**
 * Adds mistakes in the files to the course's problems, and returns undefined if lesson.md cannot be parsed. Throws if
 * the folder cannot be read. For a lesson without a course, `path` is ".".
 */
export function readOwnFolder(
  folder: string,
  { id, path }: Pick<OwnFolder, 'id' | 'path'>,
  courseProblems: Problems,
): OwnLesson | OwnTask | undefined {
  const problems = courseProblems.under(path);
  const files = readFiles(folder, path, problems);
  return problems.attempt('lesson.md', 1, () => {
    if (isExamTask(files)) {
      const template = readTemplate(id, files);
      problems.addWarnings(...warningsOf(variationsOf(template)[0]!.files));
      return { id, path, files, template };
    }
    const lesson = readFolder(id, files);
    const hasCode = false;
    problems.addErrors(...errorsOf(lesson, hasCode));
    problems.addWarnings(...warningsOf(files));
    return { id, path, files, lesson };
  });
}
