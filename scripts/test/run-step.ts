// Runs one step with its own ports, state directory, log and timeout.

import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { bin, root } from '../lib/run.mjs';
import { withPorts } from './ports.ts';
import { runProcessTree } from './process-tree.ts';
import { countLines } from './report.ts';
import { type Attempt, type Outcome, runWithRerun } from './rerun.ts';
import { isReleaseStep, type Step, withFiles } from './step.ts';
import type { Result } from './summary.ts';

export interface StepOptions {
  /** Each step gets a folder in it. */
  logs: string;
  jobs: number;
  timeoutMinutes?: number;
  signal: AbortSignal;
  /** Receives the output as it is printed. */
  onOutput?(text: string): void;
}

const durationReporter = './scripts/test/duration-reporter.ts';

const readJson = (path: string) => (existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined);

/** A tool is one of our scripts, or the command of a package. */
const scriptOf = (tool: string) => (/\.(ts|mjs)$/.test(tool) ? tool : bin(tool));

/** Runs a step's command, for all its test files or only `files`. */
async function attempt(step: Step, options: StepOptions, files?: string[], port?: number): Promise<Attempt> {
  const command = files ? withFiles(step.command, files) : step.command;
  const [tool = '', ...args] = command.map((word) => word.replace('{port}', String(port)));
  const folder = join(options.logs, step.name);
  const scratch = mkdtempSync(join(tmpdir(), 'drydock-test-'));
  const report = join(scratch, 'report.json');
  if (tool === 'vitest')
    args.push('--reporter=default', '--reporter=json', `--reporter=${durationReporter}`, `--outputFile.json=${report}`);
  if (tool === 'playwright')
    args.push(`--reporter=list,json,${durationReporter}`, `--output=${join(folder, 'results')}`);
  if (tool === 'playwright' && !args.includes('--retries=0')) args.push('--retries=1');
  // its cache retains renamed and deleted components, and reports errors in them
  if (tool === 'svelte-check') rmSync(join(root, '.svelte-check'), { recursive: true, force: true });

  let output = '';
  const onOutput = (text: string) => {
    output += text;
    appendFileSync(join(folder, 'output.log'), stripVTControlCharacters(text));
    options.onOutput?.(text);
  };
  const env = {
    ...process.env,
    ...(process.stdout.isTTY && { FORCE_COLOR: '1' }),
    ...(isReleaseStep(step) ? { DRYDOCK_TEST_TIER: 'release' } : { DRYDOCK_TEST_DOCKER: '0' }),
    ...(port && { E2E_PORT: String(port) }),
    DRYDOCK_TEST_WORKERS: String(Math.ceil(availableParallelism() / options.jobs)),
    DRYDOCK_TEST_OUTPUT: folder,
    DRYDOCK_TEST_DURATIONS: join(files ? scratch : folder, 'durations.json'),
    PLAYWRIGHT_JSON_OUTPUT_FILE: report,
    // for large temporary files: it is removed even if the step is killed
    DRYDOCK_TEST_SCRATCH: scratch,
    XDG_STATE_HOME: scratch,
    ...step.env,
  };
  try {
    if (files) onOutput(`\n=== ${step.name} reruns ${files.join(', ')}\n`);
    const ok = await runProcessTree([scriptOf(tool), ...args], { env, signal: options.signal, onOutput });
    return { ok, output, report: options.signal.aborted ? undefined : readJson(report) };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

export async function runStep(
  step: Step,
  options: StepOptions,
): Promise<Outcome & Pick<Result, 'error' | 'durations'>> {
  const folder = join(options.logs, step.name);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const load = Math.max(1, options.jobs / availableParallelism());
  const minutes = options.timeoutMinutes ?? Math.round((step.tiers.includes('quick') ? 25 : 70) * load);
  const timeout = AbortSignal.timeout(Math.round(minutes * 60_000));
  const limited = { ...options, signal: AbortSignal.any([options.signal, timeout]) };
  const needsPorts = step.command.some((word) => word === 'playwright' || word.includes('{port}'));

  let output = '';
  const run = (port?: number) =>
    runWithRerun(async (files) => {
      const result = await attempt(step, limited, files, port);
      output += result.output;
      return result;
    }, step.deterministic);
  const outcome = { ...(await (needsPorts ? withPorts(run) : run())), output };
  if (!outcome.ok && limited.signal.aborted)
    return { ...outcome, error: timeout.aborted ? `timed out after ${minutes} min` : 'interrupted' };
  if (!step.command[0]?.endsWith('.ts')) return { ...outcome, durations: readJson(join(folder, 'durations.json')) };
  const counts = countLines(output);
  if (!counts) return { ok: false, output, counts, error: 'ended without its counts' };
  return { ok: outcome.ok && counts.failures.length === 0, output, counts };
}
