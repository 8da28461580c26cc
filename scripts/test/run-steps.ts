// Runs the selected steps, and prints their progress and the summary.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../src/base/lib/errors.ts';
import type { Checkpoints } from './checkpoints.ts';
import { unexpectedSkips } from './report.ts';
import { runStep, type StepOptions } from './run-step.ts';
import { schedule } from './schedule.ts';
import { isReleaseStep, type Step } from './step.ts';
import { formatSummary, hasFailed, type Result } from './summary.ts';

export interface RunOptions extends Omit<StepOptions, 'onOutput'> {
  strict?: boolean;
  checkpoints?: Checkpoints;
  /** What was selected. They are printed first, and again in the summary. */
  notes?: string[];
  print(text: string): void;
}

const secondsSince = (start: number) => Math.round((Date.now() - start) / 1000);

async function execute(step: Step, options: RunOptions): ReturnType<typeof runStep> {
  const reason = step.skip?.();
  if (reason) return { ok: true, output: '', counts: { passed: 0, failures: [], flaky: [], skips: { [reason]: 1 } } };
  try {
    return await runStep(step, { ...options, onOutput: options.jobs === 1 ? options.print : undefined });
  } catch (error) {
    return { ok: false, output: '', counts: undefined, error: messageOf(error) };
  }
}

export async function runSteps(steps: Step[], options: RunOptions): Promise<Result[]> {
  const { checkpoints, jobs, logs, notes = [], print, signal, strict } = options;
  const start = Date.now();
  for (const note of notes) print(`=== ${note}\n`);
  const results = new Map(steps.flatMap((step) => checkpoints?.load(step) ?? []).map((each) => [each.name, each]));
  if (results.size > 0) print(`=== resuming: ${results.size} of ${steps.length} steps have passed\n`);
  const pending = steps.filter(({ name }) => !results.has(name));
  const tails: string[] = [];

  await schedule(pending, jobs, async (step) => {
    const { name } = step;
    const blocker = [...results.values()].find((result) => step.after?.includes(result.name) && hasFailed(result));
    if (signal.aborted || blocker) {
      results.set(name, { name, status: 'not run', seconds: 0, error: signal.aborted ? '' : `needs ${blocker?.name}` });
      return;
    }
    print(`=== ${name} started\n`);
    const stepStart = Date.now();
    const { ok, output, counts, error, durations } = await execute(step, options);
    const result: Result = { name, status: 'FAIL', seconds: secondsSince(stepStart), counts, error, durations };
    const forbidden = strict ? unexpectedSkips(counts, isReleaseStep(step)) : [];
    if (ok && forbidden.length > 0) result.error = `--strict forbids these skips: ${forbidden.join('; ')}`;
    else if (ok) result.status = counts?.passed === 0 ? 'skip' : 'ok';
    results.set(name, checkpoints?.save(step, result) ?? result);

    if (jobs > 1 && output) print(`\n=== ${name}\n${output.trimEnd()}\n`);
    print(`=== ${name}: ${result.status} (${result.seconds} s), ${results.size} of ${steps.length} steps done\n`);
    const tail = output.trimEnd().split('\n').slice(-60).join('\n');
    if (!ok && tail) tails.push(`\n=== last lines of ${join(logs, name, 'output.log')}\n${tail}\n`);
  });

  const ordered = steps.flatMap(({ name }) => results.get(name) ?? []);
  const summary = `=== summary (${secondsSince(start)} s)\n${formatSummary(ordered, notes)}\n`;
  mkdirSync(logs, { recursive: true });
  writeFileSync(join(logs, 'summary.txt'), summary);
  print(`${tails.join('')}\n${summary}`);
  return ordered;
}
