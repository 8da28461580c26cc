// Stops and starts nodes, or the whole cluster. Disks are flushed first, and never deleted.

import { sleep } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Cluster, ProcessStatus } from '../../../cluster/cluster.ts';
import { nodeOfProcess } from '../../../cluster/config/config.ts';
import { connectNode } from '../../../cluster/node-client.ts';
import { type CommandContext, out } from '../../command.ts';
import { refusal, type ToolCommand } from './cli.ts';

/** minikube's default --wait-timeout. */
const startTimeoutMs = 6 * 60_000;
const pollIntervalMs = 500;

export function ownCluster({ io }: CommandContext): Cluster {
  if (!io.cluster?.fetchNode) throw new Error('this command needs a cluster that runs in this tab');
  return io.cluster;
}

/** The cluster's processes, except static pods, which follow their node. Empty unless the cluster runs in this tab. */
export const ownProcesses = ({ io: { cluster } }: CommandContext): ProcessStatus[] =>
  cluster?.fetchNode ? cluster.processes().filter(({ name }) => !nodeOfProcess(cluster.config, name)) : [];

export function isStopped(run: CommandContext): boolean {
  const processes = ownProcesses(run);
  return processes.length > 0 && processes.every(({ state }) => state === 'killed');
}

export async function flushDisks(run: CommandContext, name: string): Promise<void> {
  const cluster = ownCluster(run);
  const node = connectNode(cluster, name);
  // A Docker node's writes are in its host's page cache, which outlives it.
  if (node.kind !== 'docker' && !node.unreachable()) await node.fetch('/sync', { method: 'POST', signal: run.signal });
}

async function waitFor(run: CommandContext, what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
  const { clock } = run.io;
  const deadline = monotonic(clock) + startTimeoutMs;
  while (!(await isDone())) {
    if (monotonic(clock) > deadline) throw new Error(`timed out waiting for ${what}`);
    await sleep(clock, pollIntervalMs, run.signal);
  }
}

/** Resolves once the next command sees that the processes have stopped. */
export async function powerOff(run: CommandContext, names: string[]): Promise<void> {
  const cluster = ownCluster(run);
  for (const name of names) cluster.faults.kill(name);
  await cluster.sync?.();
}

/** Resolves once the processes run, so that the next command can use them. */
export async function powerOn(run: CommandContext, names: string[]): Promise<void> {
  const inState = (wanted: ProcessStatus['state']) =>
    ownProcesses(run).filter(({ name, state }) => names.includes(name) && state === wanted);
  const cluster = ownCluster(run);
  for (const name of names) cluster.faults.start(name);
  await cluster.sync?.();
  await waitFor(run, names.join(', '), () => inState('starting').length === 0);
  const [failed] = inState('failed');
  if (failed) throw new Error(`${failed.name} failed to start: ${failed.message}`);
}

/** Resolves with whether anything had to start. */
export async function startCluster(run: CommandContext): Promise<boolean> {
  const names = ownProcesses(run).flatMap(({ name, state }) => (['killed', 'starting'].includes(state) ? [name] : []));
  if (names.length === 0) return false;
  out(run, 'Starting the cluster ...\n');
  await powerOn(run, names);
  await waitFor(run, 'the API server', async () => {
    const response = await ownCluster(run)
      .fetch('/readyz', { signal: run.signal })
      .catch(() => undefined);
    await response?.body?.cancel();
    return response?.ok === true;
  });
  return true;
}

/** The control plane stops too. Otherwise it would evict the pods of the stopped nodes. */
export const stopCommand = (start: string): ToolCommand => ({
  use: 'stop',
  short: 'Stop the nodes and the control plane',
  lenient: true,
  async action({ run, ignored }) {
    if (ignored.some((flag) => flag.includes('schedule'))) throw new Error('a stop cannot be scheduled here');
    const processes = ownProcesses(run).toReversed();
    await Promise.all(processes.filter(({ role }) => role === 'node').map(({ name }) => flushDisks(run, name)));
    const names = processes.map(({ name }) => name);
    await powerOff(run, names);
    return `Stopped the cluster. Its objects, persistent volumes and images are kept. To start it again: ${start}`;
  },
});

export const deleteCommand = refusal('delete', ({ io }) =>
  io.cluster?.dockerLink
    ? "The cluster was not deleted. To delete it, run drydock down --volumes in your computer's terminal."
    : 'The cluster runs in this page, and was not deleted. "Start over with an empty cluster" is in Help, the question mark at the top.',
);
