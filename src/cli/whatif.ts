// `drydock whatif`: tries failures on the application in some manifests, in simulations on worker threads.

import { availableParallelism } from 'node:os';
import type { Flags } from '../base/command/flags.ts';
import { exitCodeOf, reportJson, runRequest } from '../experiments/whatif/command.ts';
import { readRequest, type WhatIfRequest } from '../experiments/whatif/flags.ts';
import { renderFailure, renderReport } from '../experiments/whatif/text/render-report.ts';
import type { Call } from './commands.ts';
import { parseRequest, runReportCommand } from './report-command.ts';
import { openThreadPool } from './simulation-threads.ts';

const maxThreads = 4;
/** Each thread keeps a second core busy with compilation and garbage collection. */
const threadCount = () => Math.min(Math.ceil(availableParallelism() / 2), maxThreads);

function readFileRequest(flags: Flags): WhatIfRequest {
  if (!flags.changed('filename')) throw new Error('-f is required, with a file, a folder, or - for standard input');
  return readRequest(flags);
}

/** Nothing needs cleaning up, so Ctrl-C keeps its default effect, which also ends the threads. */
export async function whatIf({ flags, entry }: Call): Promise<void> {
  const request = parseRequest(flags, readFileRequest);
  await runReportCommand('drydock whatif', flags, async ({ files, screen, stdout, showStatus }) => {
    const { report } = await runRequest(request, {
      files,
      openPool: () => openThreadPool('whatif', threadCount(), entry),
      showFailure: (failing) => stdout(renderFailure(failing, screen)),
      showStatus,
    });
    stdout(request.json ? reportJson(report) : renderReport(report, { ...screen, followsFailure: true }));
    return exitCodeOf(report);
  });
}
