// `drydock check`: reports the problems in a course's files, then runs its own lessons and exam tasks.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../lib/errors.ts';
import { builtSite } from './built-site.ts';
import type { Job, Nodes } from './check/job.ts';
import { linuxNeedOfFiles } from './check/linux-needs.ts';
import { Report } from './check/report.ts';
import { checkFiles } from './check/static-checks.ts';
import { readTarget, type Target } from './check/target.ts';
import { findTells } from './check/tells.ts';
import { runInThread } from './check/thread.ts';
import { courseCharts } from './course/charts.ts';
import { readImageSources } from './course/images/sources.ts';
import { courseSite } from './course/site.ts';
import type { SiteFiles } from './course/site-files.ts';
import { outboundFlags, readOutboundFlags } from './outbound-flags.ts';

const maxTimeoutSeconds = 86_400;

function readFlags(args: string[]) {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      nodes: { type: 'string', default: 'auto' },
      timeout: { type: 'string', default: '600' },
      static: { type: 'boolean', default: false },
      strict: { type: 'boolean', default: false },
      ...outboundFlags,
    },
  });
  const [directory] = positionals;
  if (!directory || positionals.length > 1)
    throw new Error('expected one folder: a course, a lesson or an exam task. See drydock check --help');
  if (!['auto', 'hollow', 'linux'].includes(values.nodes))
    throw new Error(`--nodes must be auto, hollow or linux, not ${JSON.stringify(values.nodes)}`);
  const timeout = Number(values.timeout);
  if (!/^[1-9]\d*$/.test(values.timeout) || timeout > maxTimeoutSeconds)
    throw new Error(`--timeout must be a whole number from 1 to 86400, not ${JSON.stringify(values.timeout)}`);
  return { ...values, directory, timeout, outside: readOutboundFlags(values) };
}

type Flags = ReturnType<typeof readFlags>;

async function runFolders(target: Target, charts: SiteFiles, flags: Flags, report: Report, entry: URL): Promise<void> {
  const { site, source, folders } = target;
  let building: Promise<SiteFiles | undefined> | undefined;
  const buildSite = async () => {
    if (!source) return charts;
    const warn = (warning: string) => report.warn(warning);
    const options = { ...flags, site, print: (line: string) => report.print(line) };
    building ??= courseSite(source, options, warn).catch((error) => {
      report.error(messageOf(error));
      report.verdict('build', 'failed', 'the course cannot be exported');
      return undefined;
    });
    return building;
  };
  // An image that no lesson uses must also build.
  if (target.isWholeCourse && flags.nodes !== 'hollow') await buildSite();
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
        stopsIfLinuxNeeded: flags.nodes === 'auto',
      };
      return runInThread(entry, job, flags.timeout, ({ file, line }) => report.progress(`${join(name, file)}:${line}`));
    };
    // Why it needs Linux nodes, as the rest of a sentence after "because".
    let linuxNeed = flags.nodes === 'linux' ? 'of --nodes=linux' : linuxNeedOfFiles(own);
    if (!linuxNeed || flags.nodes === 'hollow') {
      const result = await run('hollow', charts);
      linuxNeed ??= result.linuxNeed;
      if (!linuxNeed || flags.nodes === 'hollow') {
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

export async function checkCourse(args: string[], workerEntry: URL): Promise<void> {
  const flags = readFlags(args);
  const target = readTarget(flags.directory, builtSite());
  const { site, source, problems } = target;
  await checkFiles(target);
  const packaging = source && courseCharts(source, source.course.charts);
  const charts = await packaging?.catch((error) => {
    problems.errors.push(messageOf(error));
    return undefined;
  });
  const report = new Report(flags.strict);
  const print = (line: string) => report.print(line);
  if (source) await readImageSources({ ...source.course, site, folder: source.folder, problems, print });
  for (const message of problems.errors) report.error(message);
  for (const warning of problems.warnings) report.warn(warning);
  for (const message of findTells(target)) report.advise(message);

  if (flags.static) report.print('Only the files were checked.');
  else if (problems.errors.length > 0) report.print('Nothing was run: fix the errors first.');
  else await runFolders(target, charts ?? new Map(), flags, report, workerEntry);
  process.exitCode = report.finish();
}
