// A browser's CPU and memory usage, read from /proc.

import { readdirSync, readFileSync } from 'node:fs';

export interface Usage {
  /** Cumulative CPU seconds. */
  cpu: number;
  /** Proportional MiB, which are fewer while another browser runs. */
  memory: number;
  /** Private MiB of the largest process, which is the page's. */
  page: number;
  /** Of these, MiB of machine code: compiled JavaScript, and the emulators' translations. */
  code: number;
}

/** Of a browser and all its children. */
export function usage(pid: number): Usage {
  const { pagePid, ...totals } = totalUsage(pid);
  return { ...totals, code: machineCode(pagePid) };
}

/** Without `code`, which is too slow to sample often. */
export function totalUsage(pid: number): Omit<Usage, 'code'> & { pagePid: number } {
  const children = new Map<number, number[]>();
  const stats = new Map<number, number>();
  for (const entry of readdirSync('/proc')) {
    if (!/^\d+$/.test(entry)) continue;
    try {
      const fields = readFileSync(`/proc/${entry}/stat`, 'utf8')
        .replace(/^.*\) /, '')
        .split(' ');
      const parent = Number(fields[1]);
      children.set(parent, [...(children.get(parent) ?? []), Number(entry)]);
      stats.set(Number(entry), (Number(fields[11]) + Number(fields[12])) / 100);
    } catch {
      // The process has exited.
    }
  }
  let cpu = 0;
  let memory = 0;
  let page = { pid, size: 0 };
  const open = [pid];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    cpu += stats.get(next) ?? 0;
    try {
      const sums = readFileSync(`/proc/${next}/smaps_rollup`, 'utf8');
      const mebibytes = (line: RegExp) => Number(line.exec(sums)?.[1] ?? 0) / 1024;
      memory += mebibytes(/^Pss:\s+(\d+)/m);
      const size = mebibytes(/^Pss_Anon:\s+(\d+)/m);
      if (size > page.size) page = { pid: next, size };
    } catch {
      // The process has exited, or access is denied.
    }
    open.push(...(children.get(next) ?? []));
  }
  return { cpu, memory, page: page.size, pagePid: page.pid };
}

function machineCode(pid: number): number {
  const executable = readFileSync(`/proc/${pid}/smaps`, 'utf8').matchAll(/^\w+-\w+ ..x.*?^Anonymous:\s+(\d+)/gms);
  return [...executable].reduce((sum, [, kibibytes]) => sum + Number(kibibytes), 0) / 1024;
}
