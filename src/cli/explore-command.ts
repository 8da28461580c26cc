// `drydock explore -- COMMAND`: tries every fault on a controller in any language, in real time.

import type { Flags } from '../base/command/flags.ts';
import { exitCodeOf, runRequest } from '../experiments/explore/command.ts';
import { commandDefaults } from '../experiments/explore/flag-specs.ts';
import { readRequest } from '../experiments/explore/flags.ts';
import { readScenario } from '../experiments/explore/input.ts';
import { eraseLine } from '../experiments/whatif/command.ts';
import { openCommandPool } from './bridge/explore/command-pool.ts';
import { wholeNumber } from './flags.ts';
import { parseRequest, runReportCommand } from './report-command.ts';

/** One thread serves all their clusters. */
const maxParallelRuns = 32;
/** Silence is measured in steps of 20 ms. */
const minQuietMs = 200;

const singleReplicaWarning =
  'Warning: a second replica exits at its start, perhaps because it needs a fixed port, so none is tried.\n';

function readCommandRequest(flags: Flags) {
  const request = readRequest(flags);
  const quietMs = flags.duration('quiet-period');
  if (quietMs < minQuietMs)
    throw new Error(`--quiet-period must be at least ${minQuietMs}ms, not ${flags.string('quiet-period')}`);
  const options = { ...request.options, isRealTime: true };
  if (!flags.changed('faults')) options.maxFaults = commandDefaults.maxFaults;
  if (!flags.changed('budget')) options.budgetMs = commandDefaults.budgetMs;
  return { request: { ...request, options }, quietMs };
}

export async function exploreCommand(command: string[], flags: Flags): Promise<void> {
  const { request, quietMs } = parseRequest(flags, readCommandRequest);
  // Two copies of a command may compete for a port or a file.
  const size = flags.changed('threads') ? wholeNumber(flags, 'threads', 1, maxParallelRuns) : 1;
  await runReportCommand('drydock explore', flags, async ({ files, ...terminal }) => {
    function onSingleReplica(): void {
      terminal.showStatus?.(eraseLine);
      terminal.stderr(singleReplicaWarning);
    }
    const report = await runRequest(await readScenario(files, request), request, {
      ...terminal,
      openPool: () => openCommandPool(command, { size, quietMs, onSingleReplica }),
    });
    return exitCodeOf(report);
  });
}
