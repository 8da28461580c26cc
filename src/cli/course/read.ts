// Reads a course folder: course.yaml, and the lessons, exam tasks, starter files and manifests that it names.

import { existsSync, lstatSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { plainLines } from '../../base/lib/encoding/text.ts';
import { decodeUnicode, isBinary } from '../../base/lib/encoding/unicode.ts';
import { type Course, type CourseEntry, lessonsOf, parseCourse } from '../../lessons/courses/format.ts';
import type { CourseObject } from '../../lessons/courses/published.ts';
import { checkReferences } from '../../lessons/courses/references.ts';
import type { ManifestFile } from '../../tools/manifests/manifest.ts';
import { builtSite } from '../bridge/site/built-site.ts';
import { findInside, listFiles, resolveInside } from './folder.ts';
import { readLessonIndex } from './lesson-index.ts';
import { objectsOf, readManifests } from './manifests.ts';
import { type OwnLesson, type OwnTask, readOwnFolder } from './own-lesson.ts';
import { Problems } from './problems.ts';
import { checkSize } from './site-files.ts';

export interface CourseFolder {
  /** The real path. */
  folder: string;
  /** The path of course.yaml, for messages. */
  file: string;
  /** Undefined if course.yaml cannot be parsed. */
  course: Course | undefined;
  /** Those of the course's own lessons and tasks that can be parsed. */
  lessons: OwnLesson[];
  examTasks: OwnTask[];
  starterFiles: Map<string, Uint8Array>;
  manifests: ManifestFile[];
  objects: CourseObject[];
  /** As "DIRECTORY/file:line: problem". A course with errors is neither served nor exported. */
  errors: string[];
  warnings: string[];
}

const courseFile = 'course.yaml';
/** The dotfiles that a Docker project needs and that hold no secrets. */
const publishedDotfile = /(^|\/)\.(dockerignore|env\.example)$/;

/** A link could lead to the real .env, or out of the course. */
const isPublishedDotfile = (directory: string, name: string) =>
  publishedDotfile.test(name) && lstatSync(join(directory, name), { throwIfNoEntry: false })?.isFile();

function findCourseFile(directory: string): string {
  if (directory === '') throw new Error('--course needs the folder that contains course.yaml');
  if (!existsSync(directory)) throw new Error(`${directory} does not exist: create a course with drydock init DIR`);
  if (!statSync(directory).isDirectory())
    throw new Error(`${directory} is a file: name the folder that contains course.yaml`);
  const file = findInside(directory, courseFile);
  if (file) return file;
  const similar = findInside(directory, 'course.yml') ?? findInside(directory, 'course.yaml.txt');
  const advice = similar ? `rename ${basename(similar)}` : 'create a course with drydock init DIR';
  throw new Error(`${directory} has no course.yaml: ${advice}`);
}

/** Only these may be in a code page. Another file that is not Unicode may be data, or declare its encoding. */
const documentName = /\.(md|txt|ya?ml)$/i;

/** Text becomes UTF-8 with "\n", which shells and compilers need. A PDF can be text, but has byte offsets. */
function readStarterFile(name: string, file: string, problems: Problems): Uint8Array {
  checkSize(name, { file });
  const bytes = readFileSync(file);
  const text = documentName.test(name) ? problems.decode(name, bytes) : decodeUnicode(bytes);
  const keepsBytes = text === undefined || isBinary(bytes) || text.startsWith('%PDF');
  return keepsBytes ? bytes : Buffer.from(plainLines(text));
}

function readContents(result: CourseFolder, course: Course, problems: Problems): void {
  const { folder, lessons, examTasks, starterFiles } = result;
  const readEach = <Entry extends Omit<CourseEntry, 'id'>>(
    entries: Entry[],
    read: (path: string, entry: Entry) => void,
  ) => {
    for (const entry of entries) problems.attempt(courseFile, entry.line, () => entry.path && read(entry.path, entry));
  };
  readEach(lessonsOf(course), (path, { id }) => {
    const own = readOwnFolder(folder, { id, path }, problems);
    if (own && 'template' in own) throw new Error(`${path} is an exam task: list it under "examTasks"`);
    if (own) lessons.push(own);
  });
  readEach(course.examTasks ?? [], (path, { id }) => {
    const own = readOwnFolder(folder, { id, path }, problems);
    if (own && 'lesson' in own) throw new Error(`${path} is not an exam task: add "domains" to its front matter`);
    if (own) examTasks.push(own);
  });
  readEach(course.files ? [course.files] : [], (path) => {
    const directory = resolveInside(folder, path);
    const skips = (name: string) => !isPublishedDotfile(directory, name) && problems.under(path).skips(name);
    for (const [name, file] of listFiles(folder, path, skips))
      starterFiles.set(name, readStarterFile(`${path}/${name}`, file, problems));
  });
  readEach(course.manifests, (path) => result.manifests.push(...readManifests(folder, path, problems)));
  result.objects = objectsOf(result.manifests, problems);
  readEach([...course.charts, ...course.images], (path) => resolveInside(folder, path));
}

/** `site` is the built page. Throws if the directory has no course.yaml. */
export function readCourse(directory: string, site = builtSite()): CourseFolder {
  const source = findCourseFile(directory);
  const problems = new Problems(directory);
  const course = problems.attempt(courseFile, 1, () => {
    const text = problems.readText(courseFile, source);
    if (text === undefined) throw new Error('not a text file: save it as plain text');
    const parsed = parseCourse(text);
    problems.addErrors(...parsed.errors);
    problems.addWarnings(...(parsed.warnings ?? []));
    return parsed.course;
  });
  const result: CourseFolder = {
    folder: realpathSync.native(directory),
    file: join(directory, courseFile),
    course,
    lessons: [],
    examTasks: [],
    starterFiles: new Map(),
    manifests: [],
    objects: [],
    errors: problems.errors,
    warnings: problems.warnings,
  };
  if (!course) return result;
  readContents(result, course, problems);

  const bundled = readLessonIndex(site);
  const { errors, warnings } = checkReferences(course, {
    lessons: [...bundled.lessons, ...result.lessons.map(({ lesson }) => lesson)],
    examTasks: [...bundled.examTasks, ...result.examTasks.map(({ template }) => template)],
  });
  problems.addErrors(...errors);
  problems.addWarnings(...warnings);
  return result;
}
