// The `whatif` command: tries failures on a simulated copy of the cluster, or of files. See docs/learning/whatif.md.

import type { CommandNode } from '../../base/command/tree.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { exitCodeOf, reportJson, runRequest } from '../../experiments/whatif/command.ts';
import { whatIfFlags } from '../../experiments/whatif/flag-specs.ts';
import { readRequest, type WhatIfRequest } from '../../experiments/whatif/flags.ts';
import type { WhatIfHost } from '../../experiments/whatif/host.ts';
import { hasNodeFlags } from '../../experiments/whatif/input/nodes.ts';
import { recordRun } from '../../experiments/whatif/record-run.ts';
import { badCells } from '../../experiments/whatif/text/bad-cells.ts';
import { renderFailure, renderReport } from '../../experiments/whatif/text/render-report.ts';
import { printable } from '../../experiments/whatif/text/terminal-text.ts';
import { contextOf } from '../../tools/kubectl/kubeconfig.ts';
import { waitForControllers } from '../../tools/kubectl/recent-writes.ts';
import { type CommandContext, type ShellIo, stdoutIsTty } from '../command.ts';
import { type ReportCall, reportCommand, statusWriter } from './report-command.ts';

const tree: CommandNode = {
  use: 'whatif [replay NUMBER]',
  short: `Find out which failures your application survives, in a simulated copy of the cluster.

It deletes a pod, drains and loses each node, loses each rack or zone, rolls out each workload with a good and a
bad image, and loses the control plane. Your cluster is only read. Containers are simulated: it judges placement,
readiness and endpoints, not the application's code or data.

whatif replay NUMBER opens a numbered cell of the last run in a sandbox of its own.

Exit code: 0 if every Service keeps a working endpoint and nothing is stuck, 1 if not or if a Service or workload
could not be modelled, 2 for bad usage or input.`,
  examples: [
    'whatif',
    'whatif -n shop --faults=2',
    'whatif --accept=statefulset/db',
    'whatif replay 1',
    'helm template shop ./chart | whatif -f - --nodes=5',
  ],
  flags: whatIfFlags,
};

/** With a subcommand, the help would present `whatif` as a group that does nothing by itself. */
const completionTree: CommandNode = { ...tree, commands: [{ use: 'replay' }] };

async function hostOf(io: ShellIo): Promise<WhatIfHost> {
  if (io.whatif) return io.whatif();
  const { localHost } = await loadModule(() => import('../../experiments/whatif/local-host.ts'));
  return localHost(io.cluster ?? io.config);
}

async function replay(args: string[], io: ShellIo): Promise<number> {
  const [number = ''] = args;
  if (args.length !== 1 || !/^\d+$/.test(number)) throw new Error('expected the number of a cell: whatif replay 1');
  const host = await hostOf(io);
  const last = await host.lastRun();
  if (!last) throw new Error('there is no run to replay. Run whatif first.');
  const cells = badCells(last.report);
  const cell = cells.find((each) => each.number === Number(number));
  if (cells.length === 0) throw new Error('the last run has no cell to replay');
  if (!cell) throw new Error(`the last run has no cell ${number}. Its highest number is ${cells.length}.`);
  if (!host.openReplay) throw new Error('a replay needs a sandbox of its own, which cannot be created from here');
  const { title, url } = await host.openReplay({ disruptions: cell.disruptions, column: cell.column });
  io.stdout(`Created the sandbox ${printable(title)}\nIf no new tab has opened, open ${url}\n`);
  return 0;
}

async function simulate(request: WhatIfRequest, io: ShellIo, shell: CommandContext): Promise<number> {
  const host = await hostOf(io);
  const { cluster } = io;
  const readsCluster = request.paths.length === 0 || !hasNodeFlags(request);
  // A paused cluster can be read, but its controllers would never react.
  if (readsCluster && !cluster?.clock.paused) await waitForControllers(io);

  const namespace = request.namespace ?? (request.paths.length > 0 ? contextOf(io.config)?.namespace : undefined);
  const screen = stdoutIsTty(shell) ? { columns: shell.io.tty?.columns, color: true } : {};
  const finished = await runRequest(
    { ...request, namespace },
    {
      files: io,
      cluster: {
        fetch: io.fetch,
        config: cluster?.config,
        clock: io.clock,
        processes: () => cluster?.processes() ?? [],
      },
      openPool: () => host.openPool(),
      showFailure: (failing) => io.stdout(renderFailure(failing, screen)),
      showStatus: statusWriter(shell),
    },
  );
  const { report, previous } = await recordRun(host, finished);
  const replayCommand = host.openReplay && 'whatif replay';
  const options = { previous, replayCommand, ...screen, followsFailure: true };
  io.stdout(request.json ? reportJson(report) : renderReport(report, options));
  return exitCodeOf(report);
}

async function run({ flags, args, io, shell }: ReportCall): Promise<number> {
  if (args[0] === 'replay' && flags.given.length > 0) throw new Error('replay takes no flags: it repeats the last run');
  if (args[0] === 'replay') return replay(args.slice(1), io);
  if (args.length > 0) throw new Error(`unexpected argument ${JSON.stringify(args[0])}. See whatif --help.`);
  return simulate(readRequest(flags), io, shell);
}

export const whatif = reportCommand(tree, run, completionTree);
