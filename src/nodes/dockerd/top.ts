// Reads a container's processes from the node's /proc. As in Docker, PIDs and user names are the node's.

import type { ProcessTable } from './api.ts';
import type { Daemon } from './daemon.ts';
import { type ProcessInfo, processTable, psColumns } from './ps-format.ts';
import { totalMemory } from './stats.ts';

const decoder = new TextDecoder();
const ticksPerSecond = 100;
const pageBytes = 4096;
const pseudoTerminalMajor = 136;
/** The name in parentheses may itself contain spaces and parentheses. */
const statLine = /^(?<pid>\d+) \((?<name>.*)\) (?<fields>.*)/s;
const effectiveUid = /^Uid:\s+\d+\s+(\d+)/m;

/** The positions in /proc/PID/stat that follow the name. See proc_pid_stat(5). */
const Field = {
  State: 0,
  Parent: 1,
  Group: 2,
  Session: 3,
  Terminal: 4,
  ForegroundGroup: 5,
  UserTime: 11,
  SystemTime: 12,
  Nice: 16,
  Threads: 17,
  StartTime: 19,
  VirtualBytes: 20,
  ResidentPages: 21,
};

interface NodeState {
  now: number;
  uptimeSeconds: number;
  memoryBytes: number;
  userNames: Map<number, string>;
}

/** Takes the files stat, status and cmdline. Undefined if the process has exited. */
export function parseProcess(files: string[], node: NodeState): ProcessInfo | undefined {
  const [stat = '', status = '', cmdline = ''] = files;
  const groups = statLine.exec(stat)?.groups;
  if (!groups) return undefined;
  const { name = '', fields = '' } = groups;
  const values = fields.split(' ');
  const field = (index: number) => Number(values[index]);

  const pid = Number(groups['pid']);
  const uid = Number(effectiveUid.exec(status)?.[1] ?? 0);
  const ageSeconds = Math.max(0, node.uptimeSeconds - field(Field.StartTime) / ticksPerSecond);
  const residentBytes = field(Field.ResidentPages) * pageBytes;
  const terminal = field(Field.Terminal);
  const modifiers = [
    field(Field.Nice) < 0 && '<',
    field(Field.Nice) > 0 && 'N',
    field(Field.Session) === pid && 's',
    field(Field.Threads) > 1 && 'l',
    field(Field.Group) === field(Field.ForegroundGroup) && '+',
  ];
  return {
    pid,
    parent: field(Field.Parent),
    uid,
    user: node.userNames.get(uid) ?? String(uid),
    name,
    command: cmdline.replaceAll('\0', ' ').trimEnd() || `[${name}]`,
    state: [values[Field.State], ...modifiers].filter(Boolean).join(''),
    terminal: terminal >> 8 === pseudoTerminalMajor ? `pts/${terminal & 0xff}` : '?',
    cpuSeconds: (field(Field.UserTime) + field(Field.SystemTime)) / ticksPerSecond,
    ageSeconds,
    startedAt: node.now - ageSeconds * 1000,
    virtualBytes: field(Field.VirtualBytes),
    residentBytes,
    memoryShare: residentBytes / node.memoryBytes,
  };
}

function userNames(passwd: string): Map<number, string> {
  const entries = passwd.split('\n').map((line) => line.split(':'));
  return new Map(entries.map(([name = '', , uid]) => [Number(uid), name]));
}

export async function top({ env, containers }: Daemon, reference: string, psArgs: string[]): Promise<ProcessTable> {
  const { cgroup } = containers.findRunning(reference);
  const columns = psColumns(psArgs);
  const read = async (...paths: string[]) => (await containers.agent.read(paths)).map((file) => decoder.decode(file));

  const paths = [`/sys/fs/cgroup${cgroup}/cgroup.procs`, '/proc/uptime', '/proc/meminfo', '/etc/passwd'];
  const [pids = '', uptime = '', meminfo = '', passwd = ''] = await read(...paths);
  const node = {
    now: env.clock.now(),
    uptimeSeconds: Number.parseFloat(uptime),
    memoryBytes: totalMemory(meminfo),
    userNames: userNames(passwd),
  };
  const readProcess = async (pid: string) =>
    parseProcess(await read(`/proc/${pid}/stat`, `/proc/${pid}/status`, `/proc/${pid}/cmdline`), node);
  const found = await Promise.all((pids.match(/\d+/g) ?? []).map(readProcess));

  const processes = found.filter((process) => process !== undefined).sort((a, b) => a.pid - b.pid);
  return processTable(columns, processes);
}
