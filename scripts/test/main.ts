// Runs a tier of tests, or the named steps, and prints a summary. See CONTRIBUTING.md.
//
//   npm test                 the quick tier
//   npm run test:full        the rest; with `-- --strict`, a test that is skipped for a missing program fails the run
//   npm test -- unit e2e     only these steps

import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/lib/errors.ts';
import { bin, root, runKept } from '../lib/run.mjs';
import { ensureBrowser } from './install-browser.ts';
import { unexpectedSkips } from './report.ts';
import { type Attempt, type Outcome, runWithRerun } from './rerun.ts';
import { type Step, schedule, selectSteps } from './steps.ts';

interface Result extends Outcome {
  name: string;
  seconds: number;
}

const secondsSince = (start: number) => Math.round((Date.now() - start) / 1000);

/** Runs a step's command, for all its test files or only `files`. */
async function runCommand({ name, command, env }: Step, concurrency: number, files?: string[]): Promise<Attempt> {
  const [tool = '', ...args] = [...command, ...(files ?? [])];
  const directory = mkdtempSync(join(tmpdir(), 'drydock-test-'));
  const report = join(directory, 'report.json');
  if (tool === 'vitest') args.push('--reporter=default', '--reporter=json', `--outputFile.json=${report}`);
  if (tool === 'playwright') args.push('--reporter=list,json', '--retries=1');
  // its cache retains renamed and deleted components, and reports errors in them
  if (tool === 'svelte-check') rmSync(join(root, '.svelte-check'), { recursive: true, force: true });
  console.log(`=== ${name} ${files ? `reruns ${files.join(', ')}` : 'started'}`);
  const { code, text } = await runKept(process.execPath, [tool.endsWith('.mjs') ? tool : bin(tool), ...args], {
    title: concurrency > 1 ? name : undefined,
    env: {
      DRYDOCK_TEST_WORKERS: String(Math.ceil(availableParallelism() / concurrency)),
      // left to `npm run test:docker`, also where Docker is installed
      DRYDOCK_TEST_DOCKER: '0',
      PLAYWRIGHT_JSON_OUTPUT_FILE: report,
      ...env,
    },
  });
  const parsed = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')) : undefined;
  rmSync(directory, { recursive: true });
  return { ok: code === 0, output: text, report: parsed };
}

async function runStep(step: Step, concurrency: number): Promise<Result> {
  const start = Date.now();
  const outcome = await runWithRerun((files) => runCommand(step, concurrency, files), step.deterministic);
  return { ...outcome, name: step.name, seconds: secondsSince(start) };
}

function printResult({ name, ok, seconds, counts }: Result): void {
  const { failures = [], flaky = [], skips = new Map<string, number>() } = counts ?? {};
  const skipped = [...skips.values()].reduce((sum, count) => sum + count, 0);
  const totals = counts ? `: ${counts.passed} passed, ${failures.length} failed, ${skipped} skipped` : '';
  console.log(`${ok ? 'ok  ' : 'FAIL'} ${name} (${seconds} s)${totals}`);
  for (const [reason, count] of skips) console.log(`     ${count} skipped: ${reason}`);
  for (const entry of [...flaky.map((test) => `flaky: ${test}`), ...failures])
    console.log(entry.replace(/^/gm, '     '));
}

async function main(): Promise<number> {
  const start = Date.now();
  const { values, positionals } = parseArgs({
    options: { full: { type: 'boolean' }, strict: { type: 'boolean' } },
    allowPositionals: true,
  });
  const selected = selectSteps(values.full ? 'full' : 'quick', positionals);
  if (selected.some((step) => step.needsBrowser)) await ensureBrowser();

  const results: Result[] = [];
  const concurrency = Math.min(2, selected.length, availableParallelism());
  await schedule(selected, concurrency, async (step) => {
    const result = await runStep(step, concurrency);
    if (values.strict && result.ok && result.counts) {
      result.counts.failures = unexpectedSkips(result.counts).map((reason) => `--strict forbids this skip: ${reason}`);
      result.ok = result.counts.failures.length === 0;
    }
    results.push(result);
  });

  const failed = results.filter(({ ok }) => !ok);
  for (const { name, output } of failed)
    console.log(`\n=== last lines of ${name}\n${output.trimEnd().split('\n').slice(-60).join('\n')}`);
  console.log(`\n=== summary (${secondsSince(start)} s)`);
  results.forEach(printResult);
  console.log(`steps: ${results.length - failed.length} passed, ${failed.length} failed`);
  return failed.length === 0 ? 0 : 1;
}

process.exitCode = await main().catch((error: unknown) => {
  console.error(messageOf(error));
  return 2;
});
