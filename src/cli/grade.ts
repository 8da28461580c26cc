// `drydock grade`: grades programs and submissions with the page's code, each in a new worker thread.

import { availableParallelism } from 'node:os';
import { systemRandom } from '../base/env/system-random.ts';
import { wrapError } from '../base/lib/errors.ts';
import { assignments } from '../experiments/assignments/registry.ts';
import { type Entry, readEntries } from '../lessons/assignment-grading/entries.ts';
import { grade, randomFirstSeed } from '../lessons/assignment-grading/grading.ts';
import { maxSeed, printable } from '../lessons/assignment-grading/outcome.ts';
import { RemoteRunner } from '../lessons/assignment-grading/remote-runner.ts';
import type { Call } from './commands.ts';
import { oneOf, wholeNumber } from './flags.ts';
import { checkReadable, findFiles } from './grade-files.ts';
import { chooseProgram, gradescopeResults, visibilities } from './grade-gradescope.ts';
import { exitCodeOf, formats } from './grade-report.ts';
import { threadHost } from './grade-threads.ts';

const maxJobs = 64;
const maxDefaultJobs = 4;
const maxTimeoutSeconds = 86_400;
const maxPoints = 1000;
const clearLine = '\r\x1b[K';

const ids = [...assignments.keys()];
const stagesOf = (id: string) => assignments.get(id)?.stages.map((stage) => stage.id) ?? [];

function readOptions({ flags, args: paths }: Call) {
  const assignment = flags.changed('assignment') ? oneOf(flags, 'assignment', ids) : undefined;
  const output = oneOf(flags, 'output', [...formats.keys(), 'gradescope']);
  const visibility = oneOf(flags, 'visibility', visibilities);
  for (const name of ['points', 'visibility'])
    if (flags.changed(name) && output !== 'gradescope') throw new Error(`--${name} needs --output=gradescope`);
  const knownStages = (assignment ? [assignment] : ids).flatMap(stagesOf);
  const stages = flags.list('stage').map((stage) => oneOf(flags, 'stage', knownStages, stage));
  const integer = (name: string, min: number, max: number) =>
    flags.changed(name) ? wholeNumber(flags, name, min, max) : undefined;
  return {
    paths,
    assignment,
    stages: stages.length > 0 ? stages : undefined,
    output,
    visibility,
    points: wholeNumber(flags, 'points', 1, maxPoints),
    firstSeed: integer('first-seed', 0, maxSeed) ?? randomFirstSeed(systemRandom),
    jobs: integer('jobs', 1, maxJobs) ?? Math.min(availableParallelism(), maxDefaultJobs),
    timeout: wholeNumber(flags, 'timeout', 1, maxTimeoutSeconds),
  };
}

type Options = ReturnType<typeof readOptions>;

async function gradeEntry(entry: Entry, { stages, firstSeed, timeout }: Options, workerEntry: URL): Promise<Entry> {
  if (entry.problem) return entry;
  const missing = stages?.find((stage) => !stagesOf(entry.assignment).includes(stage));
  if (missing) return { ...entry, problem: `The assignment has no stage ${missing}.` };
  const runner = new RemoteRunner(threadHost(workerEntry), timeout);
  const grades = await grade(entry, { runner, firstSeed, stages })
    .catch(wrapError('the test engine could not start'))
    .finally(() => runner.cancel());
  return { ...entry, grades };
}

/** All files are one student's. Whatever the student uploaded gives a report; a fault of the setup throws. */
async function gradeUpload(options: Options, workerEntry: URL): Promise<string> {
  const { paths, assignment } = options;
  if (!assignment) throw new Error('--output=gradescope needs --assignment');
  const entries: Entry[] = [];
  for (const file of findFiles(paths)) {
    await checkReadable(file);
    entries.push(...(await readEntries(file.path, file, ids, assignment)));
  }
  const choice = chooseProgram(entries, assignment);
  const graded = choice.ok ? await gradeEntry(choice.entry, options, workerEntry) : undefined;
  const allStages = assignments.get(assignment)?.stages ?? [];
  const stages = allStages.filter(({ id }) => options.stages?.includes(id) ?? true);
  return gradescopeResults(choice, graded?.grades ?? [], { ...options, assignment, stages });
}

async function gradeClass(options: Options, workerEntry: URL): Promise<string> {
  const { paths, assignment, output, firstSeed, jobs } = options;
  const files = findFiles(paths);
  if (files.length === 0) throw new Error('found no .ts files or submissions');

  const results = files.map((): Entry[] => []);
  const queue = files.entries();
  const { isTTY } = process.stderr;
  const replaceLine = (text: string) => isTTY && process.stderr.write(clearLine + text);
  async function work(): Promise<void> {
    for (const [index, file] of queue) {
      const progress = `Grading file ${index + 1} of ${files.length}`;
      if (isTTY) replaceLine(progress);
      else console.error(`${progress}: ${printable(file.path)}`);
      // Without its source, a finished row takes almost no memory.
      for (const entry of await readEntries(file.path, file, ids, assignment))
        results[index]?.push({ ...(await gradeEntry(entry, options, workerEntry)), source: '' });
    }
  }
  await Promise.all(Array.from({ length: jobs }, work)).finally(() => replaceLine(''));

  const entries = results.flat();
  process.exitCode = exitCodeOf(entries);
  return formats.get(output)!(entries, firstSeed);
}

export async function gradeFiles(call: Call): Promise<void> {
  const options = readOptions(call);
  const run = options.output === 'gradescope' ? gradeUpload : gradeClass;
  const report = await run(options, call.entry);
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error;
  });
  process.stdout.write(report);
}
