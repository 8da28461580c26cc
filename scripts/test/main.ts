// npm test. See docs/contributing/testing.md.

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../src/base/lib/errors.ts';
import { root } from '../lib/run.mjs';
import { identifySources, openCheckpoints } from './checkpoints.ts';
import { readDurations, updateDurations, writeDurations } from './durations.ts';
import { ensureBrowser } from './install-browser.ts';
import { parseOptions, usage } from './options.ts';
import { shardsOf } from './part.ts';
import { planRun } from './plan.ts';
import { runSteps } from './run-steps.ts';
import type { Step } from './step.ts';
import { allSteps } from './steps.ts';
import { hasFailed } from './summary.ts';
import { fullTierFiles, testFiles } from './test-files.ts';

function describe({ name, env = {}, command }: Step): string {
  const variables = Object.entries(env).map(([key, value]) => `${key}=${JSON.stringify(value)}`);
  return `${name}: ${[...variables, ...command].join(' ')}`;
}

function print(text: string): number {
  console.log(text);
  return 0;
}

async function main(): Promise<number> {
  const options = parseOptions(process.argv.slice(2));
  if (options.help) return print(usage);
  if (options['list-shards'])
    return print(
      JSON.stringify(shardsOf(fullTierFiles(), readDurations()).map((_, i, all) => `${i + 1}/${all.length}`)),
    );

  // not in test-results, which Playwright empties
  const logs = join(root, 'test-logs', options.release ? 'release' : '');
  const seedFile = join(logs, 'seed.txt');
  const { steps, notes, seed } = await planRun(
    options,
    existsSync(seedFile) ? Number(readFileSync(seedFile, 'utf8')) : undefined,
  );
  if (options.list) return print([...notes, ...steps.map(describe)].join('\n'));
  if (steps.some((step) => step.needsBrowser)) await ensureBrowser();

  mkdirSync(logs, { recursive: true });
  if (seed !== undefined) writeFileSync(seedFile, String(seed));
  if (options.fresh) for (const { name } of steps) rmSync(join(logs, name), { recursive: true, force: true });
  const interruption = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interruption.abort());
  // a closed pipe must not end the runner before its steps
  process.stdout.on('error', () => interruption.abort());
  // many release steps wait in real time
  const jobs = options.jobs ?? Math.min(2, availableParallelism()) * (options.release ? 2 : 1);
  const results = await runSteps(steps, {
    logs,
    notes,
    jobs: Math.min(jobs, steps.length),
    timeoutMinutes: options.timeout,
    strict: options.strict,
    checkpoints: options.release
      ? openCheckpoints(logs, () => identifySources(root), options['carry-over'])
      : undefined,
    signal: interruption.signal,
    print: (text) => process.stdout.write(text),
  });
  if (options.record) {
    const files = [...testFiles('unit'), ...fullTierFiles()];
    writeDurations(updateDurations(readDurations(), results, await allSteps(), files));
  }
  if (interruption.signal.aborted) return 130;
  return results.some(hasFailed) ? 1 : 0;
}

process.exitCode = await main().catch((error: unknown) => {
  console.error(messageOf(error));
  return 2;
});
