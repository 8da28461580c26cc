// What the terminal's `whatif` and `drydock whatif` share: one run from the input to the report, its progress line,
// its JSON and its exit codes.

import { messageOf } from '../../base/lib/errors.ts';
import { findAccepted } from './accept.ts';
import type { WhatIfRequest } from './flags.ts';
import type { Run, SimulatorPool } from './host.ts';
import { scenarioFromCluster } from './input/from-cluster.ts';
import { scenarioFromFiles } from './input/from-files.ts';
import { checkExperiments } from './input/limits.ts';
import type { SourceCluster } from './input/read-cluster.ts';
import type { FileSource } from './input/read-manifests.ts';
import type { Progress, Report } from './report.ts';
import { runWithAdvice } from './run.ts';
import { modelText } from './text/model-text.ts';
import { summaryText } from './text/summary-text.ts';
import { printable } from './text/terminal-text.ts';

export const usageExitCode = 2;

export const exitCodeOf = ({ result }: Report): number => (result === 'survives' || result === 'accepted' ? 0 : 1);

/** Changes only if a field is removed or changes its meaning. */
const jsonVersion = 1;

export const eraseLine = '\r\x1b[K';

const progressText = ({ done, total, isTestingEdits }: Progress) =>
  isTestingEdits ? `Testing edits: ${done} of at most ${total}` : `Simulating: ${done} of ${total}`;

export interface CommandHost {
  files: FileSource;
  cluster?: SourceCluster;
  openPool(): SimulatorPool;
  /** Gets a failing report before edits are tested for it, unless the request is for JSON. */
  showFailure(report: Report): void;
  /** Writes to stderr. Only set if that is a terminal. */
  showStatus?: ((text: string) => void) | undefined;
}

async function copyInput(request: WhatIfRequest, { files, cluster }: CommandHost, pool: SimulatorPool) {
  if (request.paths.length > 0 || !cluster) {
    return { scenario: await scenarioFromFiles(files, { ...request, cluster }, pool.simulators[0]!) };
  }
  const { namespace, startupMs, shutdownMs } = request;
  const copyOptions = { namespace, startupMs, shutdownMs };
  return { scenario: await scenarioFromCluster(cluster, { ...copyOptions, signal: files.signal }), copyOptions };
}

/** Rejects if the input is refused, or `files.signal` aborts. */
export async function runRequest(request: WhatIfRequest, host: CommandHost): Promise<Run> {
  const { options } = request;
  const { signal } = host.files;
  const onProgress = (progress: Progress) => host.showStatus?.(eraseLine + progressText(progress));
  function onFailure(report: Report): void {
    if (request.json) return;
    host.showStatus?.(eraseLine);
    host.showFailure(report);
  }
  // The user may be about to type the manifests.
  if (!request.paths.includes('-')) host.showStatus?.('Reading the objects');
  const pool = host.openPool();
  try {
    const input = await copyInput(request, host, pool);
    checkExperiments(input.scenario, options);
    const accepted = findAccepted(request.accept, input.scenario);
    const controls = { signal, onProgress, onFailure };
    const report = await runWithAdvice(input.scenario, { ...options, accepted }, pool, controls);
    return { ...input, options, report };
  } finally {
    pool.close();
    // After Ctrl-C, the line may already hold the next prompt.
    if (!signal?.aborted) host.showStatus?.(eraseLine);
  }
}

/** The output of `-o json`. */
export function reportJson(report: Report): string {
  const { result, ...details } = report;
  const document = { version: jsonVersion, result, summary: summaryText(report), model: modelText(report), ...details };
  return `${JSON.stringify(document, undefined, 2)}\n`;
}

/** An error may quote the manifests, whose escape sequences must not reach the terminal. */
export const errorText = (program: string, error: unknown): string =>
  `${program}: ${messageOf(error).split('\n').map(printable).join('\n')}\n`;
