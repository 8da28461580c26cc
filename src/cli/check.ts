// `drydock check`: reports the problems in a course's files, then runs its own lessons and exam tasks.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Flags } from '../base/command/flags.ts';
import { messageOf } from '../base/lib/errors.ts';
import { builtSite } from './bridge/site/built-site.ts';
import type { Job, Nodes } from './check/job.ts';
import { linuxNeedOfFiles } from './check/linux-needs.ts';
import { Report } from './check/report.ts';
import { checkFiles } from './check/static-checks.ts';
import { readTarget, type Target } from './check/target.ts';
import { findTells } from './check/tells.ts';
import { runInThread } from './check/thread.ts';
import type { Call } from './commands.ts';
import { courseCharts } from './course/charts.ts';
import { readImageSources } from './course/images/sources.ts';
import { courseSite } from './course/site.ts';
import type { SiteFiles } from './course/site-files.ts';
import { oneOf, wholeNumber } from './flags.ts';
import { readOutboundFlags } from './outbound-flags.ts';

const maxTimeoutSeconds = 86_400;

function readOptions(flags: Flags) {
  return {
    nodes: oneOf(flags, 'nodes', ['auto', 'hollow', 'linux']),
    timeout: wholeNumber(flags, 'timeout', 1, maxTimeoutSeconds),
    offline: flags.bool('offline'),
    outside: readOutboundFlags(flags),
  };
}

type Options = ReturnType<typeof readOptions>;

async function runFolders(
  target: Target,
  charts: SiteFiles,
  options: Options,
  report: Report,
  entry: URL,
): Promise<void> {
  const { site, source, folders } = target;
  let building: Promise<SiteFiles | undefined> | undefined;
  const buildSite = async () => {
    if (!source) return charts;
    const warn = (warning: string) => report.warn(warning);
    const siteOptions = { ...options, site, print: (line: string) => report.print(line) };
    building ??= courseSite(source, siteOptions, warn).catch((error) => {
      report.error(messageOf(error));
      report.verdict('build', 'failed', 'the course cannot be exported');
      return undefined;
    });
    return building;
  };
  // An image that no lesson uses must also build.
  if (target.isWholeCourse && options.nodes !== 'hollow') await buildSite();
  if (target.isWholeCourse && source?.objects.length) {
    const { checkObjects } = await import('./check/course-objects.ts');
    // Every lesson would repeat the failure.
    if (!(await checkObjects(source, target.directory, report))) return;
  }

  for (const own of folders) {
    const name = join(target.directory, own.path);
    if ('lesson' in own && own.lesson.assignment) {
      report.verdict(name, 'unverified', 'test programs for an assignment with drydock grade');
      continue;
    }
    const run = (nodes: Nodes, files: SiteFiles) => {
      const job: Job = {
        own,
        nodes,
        site,
        files,
        course: source?.course,
        objects: source?.objects ?? [],
        starterFiles: Object.fromEntries(source?.starterFiles ?? []),
        stopsIfLinuxNeeded: options.nodes === 'auto',
      };
      return runInThread(entry, job, options.timeout, ({ file, line }) =>
        report.progress(`${join(name, file)}:${line}`),
      );
    };
    // Why it needs Linux nodes, as the rest of a sentence after "because".
    let linuxNeed = options.nodes === 'linux' ? 'of --nodes=linux' : linuxNeedOfFiles(own);
    if (!linuxNeed || options.nodes === 'hollow') {
      const result = await run('hollow', charts);
      linuxNeed ??= result.linuxNeed;
      if (!linuxNeed || options.nodes === 'hollow') {
        report.result(name, own, 'hollow', { ...result, linuxNeed });
        continue;
      }
    }
    if (!existsSync(join(site, 'node', 'manifest.json')))
      throw new Error(
        `${name} needs Linux nodes, and this copy has no node image: npm run image, or use --nodes=hollow`,
      );
    report.print(`${name}: using Linux nodes, because ${linuxNeed}`);
    const files = await buildSite();
    if (files) report.result(name, own, 'linux', await run('linux', files));
    else report.verdict(name, 'unverified', 'the course could not be built');
  }
}

export async function checkCourse({ flags, args, entry }: Call): Promise<void> {
  const options = readOptions(flags);
  const target = readTarget(args[0]!, builtSite());
  const { site, source, problems } = target;
  await checkFiles(target);
  const packaging = source && courseCharts(source, source.course.charts, problems);
  const charts = await packaging?.catch((error) => {
    problems.errors.push(messageOf(error));
    return undefined;
  });
  const report = new Report(flags.bool('strict'));
  const print = (line: string) => report.print(line);
  if (source) await readImageSources({ ...source.course, site, folder: source.folder, problems, print });
  for (const message of problems.errors) report.error(message);
  for (const warning of problems.warnings) report.warn(warning);
  for (const message of findTells(target)) report.advise(message);

  if (flags.bool('static')) report.print('Only the files were checked.');
  else if (problems.errors.length > 0) report.print('Nothing was run: fix the errors first.');
  else await runFolders(target, charts ?? new Map(), options, report, entry);
  process.exitCode = report.finish();
}
