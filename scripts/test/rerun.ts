// Reruns failed Vitest files once: whole files, because their tests share state. Playwright has its own retries.

import { readFileSync } from 'node:fs';
import type { JSONReport } from '@playwright/test/reporter';
import type { JsonTestResults } from 'vitest/node';
import { type Counts, countTests } from './report.ts';

export interface Attempt {
  ok: boolean;
  output: string;
  report: JsonTestResults | JSONReport | undefined;
}

export interface Outcome extends Omit<Attempt, 'report'> {
  counts: Counts | undefined;
}

/** More failed files than this indicate a bug, not a race. */
const maxFiles = 3;
/** A rerun would draw other input. */
const unseeded = /'fast-check'|\b(Math\.random|randomBytes|getRandomValues)\(/;
/** Errors that belong to no file and are missing from the JSON report, and fast-check's counterexamples. */
const finalError = /Vitest caught \d+ unhandled error|Property failed after/;

const filesOf = ({ report }: Attempt) => (report && 'testResults' in report ? report.testResults : []);
const countFiles = (testResults: JsonTestResults['testResults']) => countTests({ testResults });

export async function runWithRerun(
  run: (files?: string[]) => Promise<Attempt>,
  deterministic = false,
): Promise<Outcome> {
  const first = await run();
  const counts = first.report && countTests(first.report);
  const outcome = { ok: first.ok && !counts?.failures.length, output: first.output, counts };
  const failed = filesOf(first).filter(({ status }) => status === 'failed');
  if (deterministic || failed.length === 0 || failed.length > maxFiles || finalError.test(first.output)) return outcome;
  if (failed.some(({ name }) => unseeded.test(readFileSync(name, 'utf8')))) return outcome;

  const second = await run(failed.map(({ name }) => name));
  const reruns = new Map(filesOf(second).map((file) => [file.name, file]));
  const latest = filesOf(first).map((file) => reruns.get(file.name) ?? file);
  const flaky = failed.flatMap((file) => {
    const rerun = reruns.get(file.name);
    const assertionResults = file.assertionResults.filter((_, at) => rerun?.assertionResults[at]?.status === 'passed');
    const { failures } = countFiles([
      { ...file, assertionResults, message: rerun?.status === 'passed' ? file.message : '' },
    ]);
    // the report omits the errors of hooks inside `describe`
    return failures.length === 0 && rerun?.status === 'passed'
      ? `${file.name}\n  see the log of its first run`
      : failures;
  });
  const ok = second.ok && latest.every(({ status }) => status !== 'failed');
  return { ok, output: second.output, counts: { ...countFiles(latest), flaky } };
}
