// Finds a Python process whose standard output is block-buffered and has not reached the container's log.

import type { BufferedPython } from '../../../kubernetes/cri/inspection.ts';
import type { Agent } from '../../machine/agent.ts';
import type { Container } from './container.ts';

const decoder = new TextDecoder();
const maxProcesses = 16;
/** A process that computes for longer than this is no longer importing its modules. */
const startupSeconds = 120;
/** Log lines from this soon after the process started come from a shell that then executed Python. */
const shellSeconds = 2;
const timeoutMs = 3000;
const ticksPerSecond = 100;
/** Positions in /proc/PID/stat, counted from after the command's name. */
const statField = { state: 0, startTime: 19 };

const pythonProgram = /(?:^|\/)python[\d.]*$/;
const unbufferedVariable = /(?:^|\0)PYTHONUNBUFFERED=(?!0?\0)/;
/** Boolean flags, then at most one option that takes a value, as in `-uBcCODE`. */
const flagGroup = /^-(?<letters>[^cmWX]*)(?<option>[cmWX])?(?<attached>.*)/s;
const grepLine = /^(?:\/proc\/\d+\/root)?(?<location>.*?:\d+):(?<text>[^#]*)/;
/** A line with only the `flush` argument belongs to a call that spans several lines. */
const managesBuffer = /stdout\.flush|line_buffering|write_through|^(?!.*print\().*flush=/;
/** A print() without `flush` or `file`, and the literal text that its output starts with. */
const bufferedPrint = /(?<![\w.])print\((?!.*\b(?:flush|file) *=)(?:f?["'](?:\\n)?(?<start>[^"'{%\\]+))?/;
/** The output of `script`, if standard output is a pipe. `stat` starts after the command's name. */
const scriptOutput =
  /^pipe:.*\n.*\) (?<stat>.*)\n(?<uptime>\S+).*\n(?<now>\d+)\n(?<size>\d+)\n\n(?<log>(?:.+\n)*)\n(?<found>[\s\S]*)/;

/** Python's own flags as letters, and the text of `-c` or the script's path. */
function parseCommand(args: readonly string[]): { flags: string; code?: string; script?: string } {
  let flags = '';
  for (let i = 0; i < args.length; i++) {
    const { letters, option, attached } = flagGroup.exec(args[i]!)?.groups ?? {};
    if (letters === undefined) return { flags, script: args[i] };
    if (!letters.startsWith('-')) flags += letters;
    if (option === 'c') return { flags, code: attached || args[i + 1] };
    if (option && !attached) i++; // skips the option's value
    if (option === 'm') break;
  }
  return { flags };
}

// Arguments: the PID, the log, and the script. Sections are separated by empty lines.
const script = `readlink /proc/$1/fd/1; cat /proc/$1/stat /proc/uptime; date +%s; wc -c < "$2"; echo
grep '^[^ ]* stdout ' "$2" | tail -n 20 | cut -c -200; echo
cd /proc/$1/root && cd ".$(readlink /proc/$1/cwd)" || exit
case $3 in /*.py) main=/proc/$1/root$3 ;; *.py) main=$3 ;; esac
for file in "$main" *.py */*.py; do [ -f "$file" ] && [ $((count += 1)) -le 40 ] && set -- "$@" "$file"; done
shift 3
grep -HnE 'print\\(|flush|line_buffering|write_through' /dev/null "$@" | cut -c -300 | head -n 200`;

/**
 * The first print() that neither flushes, writes elsewhere nor has its text in `log`, unless the program manages the
 * buffer itself.
 */
function unflushedPrint(lines: readonly string[], log: string): string | undefined {
  const code = lines.map((line) => grepLine.exec(line)?.groups ?? {});
  if (code.some(({ text = '' }) => managesBuffer.test(text))) return undefined;
  for (const { location, text = '' } of code) {
    const call = bufferedPrint.exec(text);
    if (!call) continue;
    const start = call.groups?.start;
    const isLogged = start !== undefined && log.includes(` stdout F ${start}`);
    if (!isLogged) return location;
  }
  return undefined;
}

export async function findBufferedPython(agent: Agent, container: Container): Promise<BufferedPython | undefined> {
  const [procs] = await agent.read([`/sys/fs/cgroup${container.cgroup}/cgroup.procs`]);
  const pids = (decoder.decode(procs).match(/\d+/g) ?? []).slice(0, maxProcesses);
  const commands = await agent.read(pids.map((pid) => `/proc/${pid}/cmdline`));
  // The kernel puts the interpreter first for a console script such as `flask`.
  const argvs = commands.map((bytes) => decoder.decode(bytes).split('\0').slice(0, -1));
  const index = argvs.findIndex(([program = '']) => pythonProgram.test(program));
  if (index < 0) return undefined;
  const pid = pids[index]!;
  const command = parseCommand(argvs[index]!.slice(1));
  const [environment] = await agent.read([`/proc/${pid}/environ`]);
  if (command.flags.includes('u') || unbufferedVariable.test(decoder.decode(environment))) return undefined;

  const { stdout } = await agent.run({
    command: ['/bin/sh', '-c', script, 'sh', pid, container.log, command.script ?? ''],
    timeout: timeoutMs,
  });
  const { stat, uptime, now, size, log = '', found = '' } = scriptOutput.exec(decoder.decode(stdout))?.groups ?? {};
  if (!stat) return undefined;
  const fields = stat.split(' ');
  const isSleeping = fields[statField.state] === 'S';
  const startTicks = Number(fields[statField.startTime]);
  const age = Number(uptime) - startTicks / ticksPerSecond;
  if (!isSleeping && age < startupSeconds) return undefined;

  const lastLine = log.split('\n').at(-2) ?? '';
  const loggedAt = Date.parse(lastLine.split(' ')[0]!) / 1000;
  const startedAt = Number(now) - age;
  const isFromShell = loggedAt < startedAt + shellSeconds;
  // Flask's banner flushes earlier output, but nothing that the application prints afterwards.
  if (lastLine && !isFromShell && !lastLine.includes(' * Debug mode: ')) return undefined;
  const print = unflushedPrint(
    command.code?.split('\n').map((text, i) => `<string>:${i + 1}:${text}`) ?? found.split('\n'),
    log,
  );
  const isLogEmpty = size === '0';
  return isLogEmpty || print ? { isLogEmpty, print } : undefined;
}
