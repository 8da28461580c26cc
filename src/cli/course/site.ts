// Turns a course folder into the files of a site, for serving and exporting alike.

import { dirname } from 'node:path';
import type { Course } from '../../lessons/courses/format.ts';
import { publishCourse } from '../../lessons/courses/published.ts';
import type { OutboundRouteOptions } from '../bridge/outbound/route.ts';
import { courseCharts } from './charts.ts';
import { courseImages } from './images.ts';
import { checkSchemas } from './manifests.ts';
import type { OwnLesson, OwnTask } from './own-lesson.ts';
import { pageFiles } from './page-files.ts';
import { Problems } from './problems.ts';
import { type CourseFolder, readCourse } from './read.ts';
import { checkSize, contentHash, type SiteFiles } from './site-files.ts';
import { unavailableImages } from './unavailable-images.ts';
import { unservedClasses } from './unserved-classes.ts';

export interface CourseSiteOptions {
  /** The built page. */
  site: string;
  /** Builds images without the internet. */
  offline: boolean;
  /** The mirrors, allowed hosts and proxy for those builds. */
  outside?: OutboundRouteOptions;
  print: (line: string) => void;
}

export type ValidCourse = CourseFolder & { course: Course };

const courseErrors = (errors: readonly string[]) =>
  new Error(`the course has ${errors.length === 1 ? 'an error' : `${errors.length} errors`}:\n${errors.join('\n')}`);

/** Prints the warnings, and throws if there are errors. */
export function readValidCourse(directory: string, { site, print }: CourseSiteOptions): ValidCourse {
  const read = readCourse(directory, site);
  const { course, errors, warnings } = read;
  for (const message of warnings) print(`Warning: ${message}`);
  if (course && errors.length === 0) return { ...read, course };
  throw courseErrors(errors);
}

/** Only `drydock check` runs the scripts in these folders. */
const checkOnlyPath = /^(ways|wrong)\//;

const publishedTexts = (folders: readonly (OwnLesson | OwnTask)[]) =>
  Object.fromEntries(
    folders.map(({ id, files }) => [id, Object.fromEntries([...files].filter(([name]) => !checkOnlyPath.test(name)))]),
  );

/** Checks the manifests and the image map against what the cluster has: its schemas, controllers and images. */
export async function checkClusterSettings(read: ValidCourse, site: string, problems: Problems): Promise<void> {
  await checkSchemas(read.manifests, problems);
  problems.addWarnings(...unservedClasses(read.objects), ...(await unavailableImages(read, site)));
}

/** Rejects if a manifest is invalid, or if a chart or an image cannot be built. */
export async function courseSite(
  read: ValidCourse,
  options: CourseSiteOptions,
  warn = (message: string) => options.print(`Warning: ${message}`),
): Promise<SiteFiles> {
  const { course } = read;
  const problems = new Problems(dirname(read.file));
  await checkClusterSettings(read, options.site, problems);
  if (problems.errors.length > 0) throw courseErrors(problems.errors);
  const published = publishCourse(course, {
    ownLessons: publishedTexts(read.lessons),
    ownTasks: publishedTexts(read.examTasks),
    objects: read.objects,
    files: read.starterFiles,
  });
  const json = Buffer.from(JSON.stringify(published));
  const path = `course/${contentHash(json)}.json`;
  checkSize(`${path}, which holds the lessons and the starter files in base64,`, json);
  const files = (await courseCharts(read, course.charts, problems)).set(path, json);
  const outside = { env: process.env, ...options.outside, offline: options.offline };
  const images = await courseImages({ ...course, ...options, folder: read.folder, outside, problems });
  for (const warning of problems.warnings) warn(warning);
  // The service worker caches the index with the course. Nodes cache the layers that they use.
  for (const [name, file] of images) if (!name.startsWith('images/blobs/')) files.set(name, file);
  return new Map([...images, ...files, ...pageFiles(options.site, course, path, files)]);
}
