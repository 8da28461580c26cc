// Reads what `drydock check` was given: a course, or one lesson or exam task with the course around it.

import { realpathSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, sep } from 'node:path';
import { attempt } from '../../base/lib/errors.ts';
import { lessonsOf } from '../../lessons/courses/format.ts';
import { ownId } from '../../lessons/courses/own-id.ts';
import { findInside, normalizePath } from '../course/folder.ts';
import { readOwnFolder } from '../course/own-lesson.ts';
import { Problems } from '../course/problems.ts';
import { type CourseFolder, readCourse } from '../course/read.ts';
import type { ValidCourse } from '../course/site.ts';
import type { Own } from './job.ts';

export interface Target {
  site: string;
  /** The course's folder, or else the lesson's, as it appears in messages. */
  directory: string;
  source: ValidCourse | undefined;
  isWholeCourse: boolean;
  folders: Own[];
  problems: Problems;
}

/** Undefined unless course.yaml could be parsed. */
const ifParsed = (read: CourseFolder | undefined) => read?.course && { ...read, course: read.course };

function enclosingCourse(folder: string): string | undefined {
  if (attempt(() => findInside(folder, 'course.yaml'))) return folder;
  return folder === dirname(folder) ? undefined : enclosingCourse(dirname(folder));
}

function readOneFolder(given: string, site: string): Target {
  const folder = realpathSync.native(given);
  const root = enclosingCourse(folder);
  let directory = given;
  if (root) directory = isAbsolute(given) ? root : relative('.', root) || '.';
  const path = root ? normalizePath(relative(root, folder)) : '.';
  const problems = new Problems(directory);
  const read = root ? readCourse(directory, site) : undefined;
  const source = ifParsed(read);
  // Mistakes in other lessons do not affect this one.
  const manifests = source?.course.manifests.map((each) => join(directory, each.path)) ?? [];
  const sharedPrefixes = [`${read?.file}:`, ...manifests.flatMap((each) => [`${each}:`, each + sep])];
  const isShared = (error: string) => sharedPrefixes.some((prefix) => error.startsWith(prefix));
  problems.errors.push(...(read?.errors.filter(isShared) ?? []));
  const entries = source ? [...lessonsOf(source.course), ...(source.course.examTasks ?? [])] : [];
  const id = entries.find((each) => each.path === path)?.id ?? ownId(folder);
  if (source && !entries.some((each) => each.id === id))
    problems.warn('course.yaml', `./${path} is not listed, so students will not see it`);
  const own = problems.under(path).attempt('lesson.md', 1, () => readOwnFolder(root ?? folder, { id, path }, problems));
  return { site, directory, source, isWholeCourse: false, folders: own ? [own] : [], problems };
}

/** Throws if the directory is neither a course nor a lesson. */
export function readTarget(directory: string, site: string): Target {
  const stats = statSync(directory, { throwIfNoEntry: false });
  if (!stats) throw new Error(`${directory} does not exist`);
  if (!stats.isDirectory()) throw new Error(`${directory} is a file: name its folder`);
  if (!findInside(directory, 'course.yaml') && findInside(directory, 'lesson.md'))
    return readOneFolder(directory, site);
  const read = readCourse(directory, site);
  const problems = new Problems(directory);
  problems.errors.push(...read.errors);
  problems.warnings.push(...read.warnings);
  const folders = [...read.lessons, ...read.examTasks];
  return { site, directory, source: ifParsed(read), isWholeCourse: true, folders, problems };
}
