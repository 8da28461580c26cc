// npm run lessons:check: runs every lesson's scenarios on simulated clusters.
// See docs/contributing/course-maintenance.md.
// Prints each error once, as file:line, with the seeds that produced it.

import { fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { messageOf } from '../src/base/lib/errors.ts';
import { LessonError } from '../src/lessons/format/lesson-error.ts';
import { planScenarios } from '../src/lessons/verify/scenarios.ts';
import { loadFolder, selectLessons } from './lib/lesson-folders.ts';
import { Tally } from './lib/tally.ts';
import { wholeOption } from './lib/whole-option.ts';

interface Job {
  id: string;
  scenario: number;
  seed: number;
}

const place = (id: string, error: unknown) =>
  error instanceof LessonError ? `lessons/${id}/${error.message}` : `lessons/${id}: ${messageOf(error)}`;

/** In a child process: runs the jobs it is sent, one at a time. */
async function work(): Promise<void> {
  const { simulateScenario } = await import('../src/lessons/testing/simulated.ts');
  const loaded = new Map<string, ReturnType<typeof loadFolder>>();
  process.on('message', async ({ id, scenario, seed }: Job) => {
    const loading = loaded.get(id) ?? loadFolder(id);
    loaded.set(id, loading);
    try {
      const lesson = await loading;
      const chosen = planScenarios(lesson.lesson, lesson.checks).scenarios[scenario];
      if (chosen) await simulateScenario(lesson, chosen, seed, true);
      process.send?.('');
    } catch (error) {
      process.send?.(place(id, error));
    }
  });
  process.on('disconnect', () => process.exit());
  process.send?.('');
}

async function main(): Promise<number> {
  const options = process.argv.slice(2);
  const wanted = options.filter((each) => !each.startsWith('--'));
  const first = wholeOption(options, 'seed', wholeOption(options, 'from', 1, 0), 0);
  const count = options.some((each) => each.startsWith('--seed=')) ? 1 : wholeOption(options, 'seeds', 3);
  const ids = selectLessons(wanted);
  if (ids.length === 0) {
    console.error(`no lesson's name begins with ${wanted.join(' or ')}`);
    return 2;
  }

  const tally = new Tally();
  const startTime = Date.now();
  const found = new Map<string, Set<number>>();
  const note = (message: string, seed?: number) => {
    const seeds = found.get(message) ?? new Set();
    found.set(message, seeds);
    if (seed !== undefined) seeds.add(seed);
    if (seeds.size < 2) console.log(`${message}${seed === undefined ? '' : ` (seed ${seed})`}`);
  };
  const plans = await Promise.all(
    ids.map(async (id) => {
      try {
        const { lesson, checks, warnings } = await loadFolder(id);
        const { scenarios, errors } = planScenarios(lesson, checks);
        for (const message of [...warnings, ...errors]) note(place(id, message));
        return scenarios.map((_, scenario) => ({ id, scenario }));
      } catch (error) {
        note(place(id, error));
        return [];
      }
    }),
  );
  const jobs: Job[] = [];
  for (let seed = first; seed < first + count; seed++)
    for (const job of plans.flat()) {
      // the plain solution runs once, since the other scenarios contain it
      if (job.scenario > 0 || seed === first) jobs.push({ ...job, seed });
    }

  const total = jobs.length;
  const seconds = () => Math.round((Date.now() - startTime) / 1000);
  const open = new Map<number, number>();
  for (const { seed } of jobs) open.set(seed, (open.get(seed) ?? 0) + 1);
  /** Reports progress. */
  const close = ({ seed }: Job) => {
    const left = (open.get(seed) ?? 0) - 1;
    open.set(seed, left);
    if (left === 0 && count > 1) console.log(`seed ${seed}: done after ${seconds()} s`);
  };
  const take = () =>
    new Promise<void>((resolve) => {
      const worker = fork(process.argv[1] ?? '', ['--worker'], { execArgv: process.execArgv });
      let job: Job | undefined;
      worker.on('message', (message: string) => {
        if (message) note(message, job?.seed);
        else if (job) tally.passed++;
        if (job) close(job);
        job = jobs.shift();
        if (job) worker.send(job);
        else worker.disconnect();
      });
      worker.on('exit', (code, signal) => {
        // there is no code after an out-of-memory kill
        if (code !== 0 || job)
          note(`lessons/${job?.id}: the check itself ended with ${signal ?? `code ${code}`}`, job?.seed);
        resolve();
      });
    });
  await Promise.all(
    Array.from({ length: Math.min(wholeOption(options, 'jobs', availableParallelism()), total) }, take),
  );

  console.log(
    `${ids.length} lessons, ${count} seeds, ${total} scenarios in ${seconds()} s: ${found.size || 'no'} errors`,
  );
  for (const [message, { size }] of found) tally.record(false, size > 1 ? `${size} seeds: ${message}` : message);
  for (const { id } of jobs) tally.skip(id, 'every worker has crashed');
  for (const [i, id] of ids.entries()) if (plans[i]?.length === 0) tally.skip(id, 'not applicable: no scenarios');
  return tally.finish();
}

if (process.argv.includes('--worker')) await work();
else
  process.exit(
    await main().catch((error: unknown) => {
      console.error(messageOf(error));
      return 2;
    }),
  );
