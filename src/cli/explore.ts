// `drydock explore`: tries every fault on a controller, in simulations on worker threads.

import { availableParallelism } from 'node:os';
import { CliError } from '../base/command/errors.ts';
import { exitCodeOf, runRequest } from '../experiments/explore/command.ts';
import { readRequest } from '../experiments/explore/flags.ts';
import { readProgram, readScenario } from '../experiments/explore/input.ts';
import type { Call } from './commands.ts';
import { wholeNumber } from './flags.ts';
import { parseRequest, runReportCommand } from './report-command.ts';
import { openThreadPool } from './simulation-threads.ts';

const maxThreads = 256;

/** Nothing needs cleaning up, so Ctrl-C keeps its default effect, which also ends the threads. */
export async function explore({ flags, args, entry }: Call): Promise<void> {
  const request = parseRequest(flags, readRequest);
  if (flags.changed('quiet-period')) throw new CliError('--quiet-period is only for a command, which follows --');
  const threads = flags.changed('threads') ? wholeNumber(flags, 'threads', 1, maxThreads) : availableParallelism();
  await runReportCommand('drydock explore', flags, async ({ files, ...terminal }) => {
    const source = await readProgram(files, args[0]!);
    const scenario = { ...(await readScenario(files, request)), source };
    const report = await runRequest(scenario, request, {
      ...terminal,
      openPool: () => openThreadPool('explore', threads, entry),
    });
    return exitCodeOf(report);
  });
}
