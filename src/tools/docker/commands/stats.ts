// docker stats.

import { bool } from '../../../base/command/flags.ts';
import { humanSize } from '../../../base/command/human-units.ts';
import { sleep } from '../../../base/env/clock.ts';
import { type ContainerRecord, type ContainerUsage, isActive, type UsageSample } from '../../../nodes/dockerd/api.ts';
import type { Context, DockerCommand } from '../client.ts';
import { displayId, formatFlag, formatRows, noTruncFlag } from './format.ts';

const intervalMs = 1000;
const nanosPerSecond = 1e9;
const binaryUnits = ['B', 'KiB', 'MiB', 'GiB'];
const clearScreen = '\x1b[H\x1b[J';

const headers = {
  Container: 'CONTAINER',
  ID: 'CONTAINER ID',
  Name: 'NAME',
  CPUPerc: 'CPU %',
  MemUsage: 'MEM USAGE / LIMIT',
  MemPerc: 'MEM %',
  NetIO: 'NET I/O',
  BlockIO: 'BLOCK I/O',
  PIDs: 'PIDS',
};
const columns: (keyof typeof headers)[] = ['ID', 'Name', 'CPUPerc', 'MemUsage', 'MemPerc', 'NetIO', 'BlockIO', 'PIDs'];

const stopped: ContainerUsage = {
  cpuNanos: 0,
  memoryBytes: 0,
  memoryLimitBytes: 0,
  receivedBytes: 0,
  sentBytes: 0,
  readBytes: 0,
  writtenBytes: 0,
  pids: 0,
};

function binarySize(bytes: number): string {
  const power = Math.min(binaryUnits.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${Number((bytes / 1024 ** power).toPrecision(4))}${binaryUnits[power]}`;
}

const percent = (share: number) => `${(100 * share).toFixed(2)}%`;

/** From 0 to 1, since the node has one CPU. A restart resets the counter. */
function cpuShare(id: string, before: UsageSample, after: UsageSample): number {
  const first = before.usage[id];
  const last = after.usage[id];
  const seconds = after.uptimeSeconds - before.uptimeSeconds;
  if (!first || !last || seconds <= 0) return 0;
  const share = (last.cpuNanos - first.cpuNanos) / nanosPerSecond / seconds;
  return Math.min(1, Math.max(0, share));
}

function usageFields(id: string, before: UsageSample, after: UsageSample) {
  const usage = after.usage[id] ?? stopped;
  return {
    CPUPerc: percent(cpuShare(id, before, after)),
    MemUsage: `${binarySize(usage.memoryBytes)} / ${binarySize(usage.memoryLimitBytes)}`,
    MemPerc: percent(usage.memoryBytes / (usage.memoryLimitBytes || 1)),
    NetIO: `${humanSize(usage.receivedBytes)} / ${humanSize(usage.sentBytes)}`,
    BlockIO: `${humanSize(usage.readBytes)} / ${humanSize(usage.writtenBytes)}`,
    PIDs: String(usage.pids),
  };
}

export const statsFlags = [
  bool('all', 'Also show stopped containers', { short: 'a' }),
  formatFlag,
  bool('no-stream', 'Print one result and exit'),
  noTruncFlag,
];

/**
 * Prints the usage of the containers that `select` returns, every second unless --no-stream is given. `references` has
 * the words by which the user named them, by ID.
 */
export async function printStats(
  context: Context,
  select: (all: ContainerRecord[]) => ContainerRecord[],
  references = new Map<string, string>(),
): Promise<undefined> {
  const { daemon, io, flags } = context;
  const isStreaming = !flags.bool('no-stream');
  let before = await daemon.call('stats');
  do {
    await sleep(io.clock, intervalMs, io.signal);
    const [after, containers] = await Promise.all([daemon.call('stats'), daemon.call('containers')]);
    const rows = select(containers).map(({ name, status: { id } }) => ({
      Container: references.get(id) ?? displayId(context, id),
      ID: displayId(context, id),
      Name: name,
      ...usageFields(id, before, after),
    }));
    const table = formatRows(flags.string('format'), headers, columns, rows);
    io.stdout(isStreaming && io.stdoutIsTty ? `${clearScreen}${table}` : table);
    before = after;
  } while (isStreaming);
}

export const stats: DockerCommand = {
  use: 'stats [CONTAINER...]',
  short: 'Show the resource usage of containers, live',
  arity: [0],
  flags: statsFlags,
  async action(context) {
    const { daemon, flags, args } = context;
    if (args.length === 0)
      return printStats(context, (all) => all.filter((each) => flags.bool('all') || isActive(each)));

    const references = new Map<string, string>();
    for (const reference of args) {
      const { status } = await daemon.call('container', reference);
      references.set(status.id, reference);
    }
    const named = (all: ContainerRecord[]) =>
      [...references.keys()].flatMap((id) => all.filter(({ status }) => status.id === id));
    return printStats(context, named, references);
  },
};
