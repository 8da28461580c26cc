// What the terminal's `explore` and `drydock explore` share: one search from the scenario to the printed report, its
// progress line and its exit codes. It works with any kind of explorer.

import { realNow } from '../../base/env/scaled-clock.ts';
import type { WorkerPool } from '../../base/lib/async/worker-pool.ts';
import { eraseLine } from '../whatif/command.ts';
import type { Screen } from '../whatif/text/terminal-text.ts';
import type { Explorer } from './explorer.ts';
import { parseToken } from './faults.ts';
import type { ExploreRequest } from './flags.ts';
import type { Progress, Report } from './report.ts';
import type { Scenario } from './scenario.ts';
import { search } from './search.ts';
import { jsonReport } from './text/json-report.ts';
import { budgetText, renderReport } from './text/render-report.ts';
import { renderSteps } from './text/render-steps.ts';
import { progressText } from './text/report-text.ts';

const exitCodes: Record<Report['result'], number> = { 'nothing found': 0, failure: 1, inconclusive: 3 };

export const exitCodeOf = ({ result }: Report): number => exitCodes[result];

export interface CommandHost<S extends Scenario> {
  openPool(): WorkerPool<Explorer<S>>;
  /** Shows the run of --replay. Without it, its steps are printed. */
  openReplay?: ((report: Report) => Promise<void>) | undefined;
  signal?: AbortSignal | undefined;
  screen: Screen;
  stdout(text: string): void;
  stderr(text: string): void;
  /** Writes to stderr. Only set if that is a terminal. */
  showStatus?: ((text: string) => void) | undefined;
}

async function runSearch<S extends Scenario>(scenario: S, { options, json }: ExploreRequest, host: CommandHost<S>) {
  const { signal, showStatus } = host;
  function onProgress(progress: Progress): void {
    if (signal?.aborted) return;
    showStatus?.(eraseLine);
    // By now the input has been accepted.
    if (progress.faults === 1 && progress.tried === 0) host.stderr(`${budgetText(options)}\n`);
    showStatus?.(progressText(progress));
  }
  showStatus?.('Running without faults');
  const pool = host.openPool();
  signal?.addEventListener('abort', pool.close);
  try {
    const report = await search(scenario, pool.simulators, options, { now: realNow, signal, onProgress });
    if (!report.repeated || json || host.openReplay) return { report };
    const { replay } = await pool.simulators[0]!.record(parseToken(report.failure?.token ?? report.repeated));
    return { report, replay };
  } finally {
    signal?.removeEventListener('abort', pool.close);
    pool.close();
    // After Ctrl-C, the line may already hold the next prompt.
    if (!signal?.aborted) showStatus?.(eraseLine);
  }
}

/** Searches, and prints the report. Rejects if the input is refused, or the signal aborts. */
export async function runRequest<S extends Scenario>(
  scenario: S,
  request: ExploreRequest,
  host: CommandHost<S>,
): Promise<Report> {
  const { report, replay } = await runSearch(scenario, request, host);
  host.signal?.throwIfAborted();
  if (request.json) {
    host.stdout(`${JSON.stringify(jsonReport(report), undefined, 2)}\n`);
    return report;
  }
  if (replay) host.stdout(renderSteps(replay, host.screen));
  host.stdout(renderReport(report, host.screen));
  if (report.repeated) await host.openReplay?.(report);
  return report;
}
