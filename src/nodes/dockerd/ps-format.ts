// The columns of `docker top`. Docker passes its arguments to the host's ps, so these are procps's common formats.

import type { ProcessTable } from './api.ts';

export interface ProcessInfo {
  pid: number;
  parent: number;
  uid: number;
  user: string;
  name: string;
  command: string;
  /** With its modifiers, as in "Ss+". */
  state: string;
  terminal: string;
  cpuSeconds: number;
  ageSeconds: number;
  startedAt: number;
  virtualBytes: number;
  residentBytes: number;
  /** Of the node's memory, from 0 to 1. */
  memoryShare: number;
}

interface Column {
  title: string;
  value(process: ProcessInfo): string | number;
}

const twoDigits = (value: number) => String(Math.floor(value)).padStart(2, '0');
const minutesAndSeconds = (seconds: number) => `${twoDigits((seconds / 60) % 60)}:${twoDigits(seconds % 60)}`;
const clockTime = (seconds: number) => `${twoDigits(seconds / 3600)}:${minutesAndSeconds(seconds)}`;
const bsdTime = (seconds: number) => `${Math.floor(seconds / 60)}:${twoDigits(seconds % 60)}`;
const elapsedTime = (seconds: number) => (seconds < 3600 ? minutesAndSeconds(seconds) : clockTime(seconds));
const startTime = ({ startedAt }: ProcessInfo) => clockTime((startedAt / 1000) % 86_400).slice(0, 'hh:mm'.length);
const cpuPercent = ({ cpuSeconds, ageSeconds }: ProcessInfo) => Math.min(100, (100 * cpuSeconds) / (ageSeconds || 1));
const kibibytes = (bytes: number) => Math.round(bytes / 1024);

/** Each row has the names of a column, its title and its value. */
const definitions: [string, Column['title'], Column['value']][] = [
  ['pid', 'PID', ({ pid }) => pid],
  ['ppid', 'PPID', ({ parent }) => parent],
  ['uid euid', 'UID', ({ uid }) => uid],
  ['user euser', 'USER', ({ user }) => user],
  ['comm', 'COMMAND', ({ name }) => name],
  ['args command', 'COMMAND', ({ command }) => command],
  ['cmd', 'CMD', ({ command }) => command],
  ['ucmd', 'CMD', ({ name }) => name],
  ['stat', 'STAT', ({ state }) => state],
  ['s state', 'S', ({ state }) => state.charAt(0)],
  ['tname', 'TTY', ({ terminal }) => terminal],
  ['tty tt', 'TT', ({ terminal }) => terminal],
  ['c', 'C', (process) => Math.min(99, Math.floor(cpuPercent(process)))],
  ['%cpu pcpu', '%CPU', (process) => cpuPercent(process).toFixed(1)],
  ['%mem pmem', '%MEM', ({ memoryShare }) => (100 * memoryShare).toFixed(1)],
  ['vsz', 'VSZ', ({ virtualBytes }) => kibibytes(virtualBytes)],
  ['rss', 'RSS', ({ residentBytes }) => kibibytes(residentBytes)],
  ['stime', 'STIME', startTime],
  ['start_time', 'START', startTime],
  ['etime', 'ELAPSED', ({ ageSeconds }) => elapsedTime(ageSeconds)],
  ['time cputime', 'TIME', ({ cpuSeconds }) => clockTime(cpuSeconds)],
  ['bsdtime', 'TIME', ({ cpuSeconds }) => bsdTime(cpuSeconds)],
];

const formats = {
  short: 'pid,tname,time,ucmd',
  full: 'user=UID,pid,ppid,c,stime,tname,time,cmd',
  bsd: 'pid,tname,stat,bsdtime,args',
  user: 'user,pid,%cpu,%mem,vsz,rss,tname,stat,start_time,bsdtime,args',
};

/** The letters that select processes or widen lines change nothing here. Without a dash, "f" would draw a tree. */
const optionWord = /^(?<letters>-[aAefuwx]*|[auwx]*)(?:(?<output>o)(?<list>.*))?$/;

/** Takes NAME or NAME=TITLE. */
function columnOf(specifier: string): Column {
  const [name = '', customTitle] = specifier.split('=');
  const definition = definitions.find(([names]) => names.split(' ').includes(name));
  if (!definition) {
    const known = definitions.map(([names]) => names.split(' ')[0]).join(', ');
    throw new Error(`ps: the column ${JSON.stringify(name)} is not supported here: use ${known}`);
  }
  const [, title, value] = definition;
  return { title: customTitle ?? title, value };
}

function formatOf(words: string[]): string {
  const lists: string[] = [];
  let seen = '';
  for (let index = 0; index < words.length; index++) {
    const word = words[index] ?? '';
    const groups = optionWord.exec(word)?.groups;
    if (!groups) {
      throw new Error(`ps: the option ${JSON.stringify(word)} is not supported here: use -ef, aux or -o COLUMNS`);
    }
    seen += groups['letters'];
    if (groups['output']) lists.push(groups['list'] || (words[++index] ?? ''));
  }
  if (lists.length > 0) return lists.join();
  if (seen.includes('u')) return formats.user;
  if (words.length === 0 || seen.includes('f')) return formats.full;
  return seen.startsWith('-') && !seen.includes('x') ? formats.short : formats.bsd;
}

export function psColumns(args: string[]): Column[] {
  const words = args.flatMap((arg) => arg.split(/\s+/)).filter(Boolean);
  const columns = formatOf(words).split(',').map(columnOf);
  if (!columns.some(({ title }) => title === 'PID')) throw new Error("Couldn't find PID field in ps output");
  return columns;
}

export function processTable(columns: Column[], processes: ProcessInfo[]): ProcessTable {
  const printable = (value: string | number) =>
    String(value)
      .replace(/\s/g, ' ')
      .replace(/\p{Cc}/gu, '?');
  return {
    titles: columns.map(({ title }) => title),
    processes: processes.map((process) => columns.map(({ value }) => printable(value(process)))),
  };
}
