// The `explore` command: tries every fault on a controller, in a simulated cluster. See docs/learning/explore.md.

import type { CommandNode } from '../../base/command/tree.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { exitCodeOf, runRequest } from '../../experiments/explore/command.ts';
import { exploreFlags, exploreNotes } from '../../experiments/explore/flag-specs.ts';
import { readRequest } from '../../experiments/explore/flags.ts';
import type { ExploreHost } from '../../experiments/explore/host.ts';
import { readProgram, readScenario } from '../../experiments/explore/input.ts';
import { contextOf } from '../../tools/kubectl/kubeconfig.ts';
import { type ShellIo, stdoutIsTty } from '../command.ts';
import { type ReportCall, reportCommand, statusWriter } from './report-command.ts';

const pipeColumns = 120;

const tree: CommandNode = {
  use: 'explore PROGRAM.ts -f FILE',
  short: `Try every crash and stale read of a controller, and show the shortest failure. Your cluster is not used.

${exploreNotes.join('\n')}`,
  examples: [
    'explore operator.ts -f crd.yaml -f small.yaml -f large.yaml --delete=database/db',
    "explore operator.ts -f manifests/ --faults=1 --invariant='size(pods) <= 3'",
    'explore operator.ts -f manifests/ --replay=1.crash.1k3f9x',
  ],
  flags: exploreFlags,
};

async function hostOf(io: ShellIo): Promise<ExploreHost> {
  if (io.explore) return io.explore();
  return (await loadModule(() => import('../../experiments/explore/local-host.ts'))).localHost;
}

function programOf([program, extra]: string[]): string {
  if (!program) throw new Error('expected a program: explore PROGRAM.ts -f FILE. See explore --help.');
  if (extra !== undefined) throw new Error(`unexpected argument ${JSON.stringify(extra)}. See explore --help.`);
  return program;
}

async function run({ flags, args, io, shell }: ReportCall): Promise<number> {
  const program = programOf(args);
  const request = { namespace: contextOf(io.config)?.namespace || undefined, ...readRequest(flags) };
  const source = await readProgram(io, program);
  const scenario = { ...(await readScenario(io, request)), source };
  const host = await hostOf(io);
  const isTty = stdoutIsTty(shell);
  const report = await runRequest(scenario, request, {
    openPool: () => host.openPool(),
    // In a pipe or a file, the steps are wanted as text.
    openReplay: host.openReplay && isTty ? (report) => host.openReplay!({ program, scenario, report }) : undefined,
    signal: io.signal,
    screen: { columns: (isTty && shell.io.tty?.columns) || pipeColumns, color: isTty },
    stdout: io.stdout,
    stderr: io.stderr,
    showStatus: statusWriter(shell),
  });
  return exitCodeOf(report);
}

export const explore = reportCommand(tree, run);
