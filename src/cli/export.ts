// `drydock export`: writes the built page, with or without a course, into a directory for static hosting.

import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { realNow } from '../base/env/scaled-clock.ts';
import { attempt } from '../base/lib/errors.ts';
import { pluralize } from '../base/lib/pluralize.ts';
import { parseReportUrl, reportUrlProblem } from '../base/lib/report-url.ts';
import { lessonsOf } from '../lessons/courses/format.ts';
import { expandHome } from './bridge/files/expand-home.ts';
import { builtSite, warnIfNoNodeImage } from './bridge/site/built-site.ts';
import type { Call } from './commands.ts';
import { isInside, listFiles, resolveInside } from './course/folder.ts';
import { courseOfPage, plainPageFiles, reportUrlOfPage } from './course/page-files.ts';
import { type CourseSiteOptions, courseSite, readValidCourse, type ValidCourse } from './course/site.ts';
import type { SiteFiles } from './course/site-files.ts';
import { updateWarnings } from './course/update-warnings.ts';
import { checkTarget, realPathOf, retentionDays, writeSite } from './course/write-site.ts';
import { optional } from './flags.ts';
import { readOutboundFlags } from './outbound-flags.ts';

function checkOverlap(target: string, site: string, read: ValidCourse | undefined): void {
  const refuse = (problem: string) => new Error(`${target} ${problem}: choose another directory for the site`);
  if (isInside(target, site) || isInside(site, target)) throw refuse("overlaps Drydock's own files");
  if (!read) return;
  const { folder, course } = read;
  if (isInside(target, folder)) throw refuse(`${target === folder ? 'is' : 'contains'} the course folder`);
  for (const entry of [
    ...lessonsOf(course),
    ...(course.examTasks ?? []),
    course.files,
    ...course.charts,
    ...course.manifests,
    ...course.images,
  ]) {
    const source = entry?.path && resolveInside(folder, entry.path);
    if (source && (isInside(source, target) || isInside(target, source)))
      throw refuse(`overlaps ${source}, which the course uses`);
  }
}

function checkHasNoCourse(target: string, previousPage: string): void {
  const course = courseOfPage(previousPage);
  if (course)
    throw new Error(
      `${target} has the course "${course.id}": add --course=DIR to update it. To replace it with the bundled course, delete its index.html first`,
    );
}

function checkReportUrl(text: string): string {
  const url = parseReportUrl(text);
  if (!url) throw new Error(reportUrlProblem('--report-url', text));
  return url.href;
}

/** Turns signals that would end the process into an abort, so that `work` can clean up. */
async function interruptible<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const abort = () => controller.abort(new Error('interrupted: the site was not changed'));
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  for (const name of signals) process.on(name, abort);
  try {
    return await work(controller.signal);
  } finally {
    for (const name of signals) process.off(name, abort);
  }
}

interface ExportOptions extends CourseSiteOptions {
  course?: string | undefined;
  /** Takes precedence over the course's. */
  reportUrl?: string | undefined;
  prune: boolean;
}

export async function exportTo(directory: string, options: ExportOptions): Promise<void> {
  const { site, course, prune, print } = options;
  const target = realPathOf(resolve(directory));
  const read = course === undefined ? undefined : readValidCourse(course, options);
  const reportUrl = options.reportUrl === undefined ? read?.course.reportUrl : checkReportUrl(options.reportUrl);
  checkOverlap(target, realPathOf(site), read);
  checkTarget(target);
  const previousPage = attempt(() => readFileSync(join(target, 'index.html'), 'utf8')) ?? '';
  if (!read) checkHasNoCourse(target, previousPage);
  const files: SiteFiles = new Map([['.nojekyll', new Uint8Array()]]);
  for (const [path, file] of listFiles(site, '.', () => false)) files.set(path, { file });
  let adapted: SiteFiles = new Map();
  if (read) adapted = await courseSite({ ...read, course: { ...read.course, reportUrl } }, options);
  else if (reportUrl) adapted = plainPageFiles(site, reportUrl);
  for (const [path, source] of adapted) files.set(path, source);
  const warnings = read ? updateWarnings(target, read) : [];
  const previousUrl = reportUrlOfPage(previousPage);
  if (previousUrl && !reportUrl)
    warnings.push(
      `the site no longer names ${previousUrl} for bug reports. To keep it, export again with --report-url`,
    );
  const kept = await interruptible((signal) => writeSite(target, files, { now: realNow(), prune, signal }));

  print(`The ${read ? 'course' : 'page'} is in ${resolve(directory)}: any static host can serve it.`);
  if (kept > 0)
    print(
      `Kept ${pluralize(kept, 'file')} of the last ${retentionDays} days' exports for open tabs. To withdraw content, add --prune.`,
    );
  if (read) {
    const hasSolutions = lessonsOf(read.course).length + read.course.exams.length > 0;
    const contents = hasSolutions ? "solutions, exam tasks and teacher's notes" : 'files and images';
    const manifests = read.objects.length > 0 ? ', and its manifests, including Secrets' : '';
    print(`Anyone who can open the site can read its ${contents}${manifests}.`);
  }
  print(
    'If you publish it, you must also offer the source of its GPL programs: see "Corresponding source" in its docs/teaching/hosting.md, and NOTICE.',
  );
  for (const warning of warnings) print(`Warning: ${warning}`);
}

export async function exportSite({ flags, args }: Call): Promise<void> {
  const site = builtSite();
  await exportTo(args[0]!, {
    site,
    course: expandHome(optional(flags, 'course')),
    reportUrl: optional(flags, 'report-url'),
    prune: flags.bool('prune'),
    offline: flags.bool('offline'),
    outside: readOutboundFlags(flags),
    print: console.log,
  });
  warnIfNoNodeImage(site);
}
