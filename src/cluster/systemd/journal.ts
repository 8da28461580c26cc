// A node's journal: the newest log lines of its units since boot, in memory.

import type { Clock } from '../../base/env/clock.ts';
import type { Log } from '../../kubernetes/kubelet/config.ts';

export interface JournalEntry {
  cursor: number;
  /** Cluster ms. */
  time: number;
  unit: string;
  /** 1 for systemd's own messages about the unit. */
  pid: number;
  /** A syslog priority: 3 is err, 6 is info. */
  priority: number;
  message: string;
}

export const journalCapacity = 2000;
const maxMessageLength = 2048;
const infoPriority = 6;
const systemdPid = 1;

export class Journal {
  readonly entries: JournalEntry[] = [];
  capacity = journalCapacity;
  /** The cursor of the newest entry. */
  cursor = 0;
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  write(unit: string, pid: number, text: string, priority = infoPriority): void {
    const message = text.slice(0, maxMessageLength);
    this.cursor++;
    this.entries.push({ cursor: this.cursor, time: this.#clock.now(), unit, pid, priority, message });
    if (this.entries.length > this.capacity) this.entries.shift();
  }

  /** Writes in klog's text format. As on a real node, the priority is info whatever the severity. */
  klog(unit: string, pid: number): Log {
    return (severity, source, message, fields = {}) => {
      const iso = new Date(this.#clock.now()).toISOString();
      // "2026-01-31T12:00:00.000Z" becomes "0131 12:00:00.000".
      const time = iso.slice(5, 23).replace('-', '').replace('T', ' ');
      const paddedPid = String(pid).padStart(7);
      const pairs = Object.entries(fields).map(([key, value]) => ` ${key}=${JSON.stringify(value)}`);
      this.write(unit, pid, `${severity}${time}000 ${paddedPid} ${source}] "${message}"${pairs.join('')}`);
    };
  }
}

export const identifierOf = ({ pid, unit }: JournalEntry): string => (pid === systemdPid ? 'systemd' : unit);

/** journalctl's default format. */
export function formatEntry(entry: JournalEntry, host: string, timestamp?: string): string {
  const [_weekday, day, month, _year, time] = new Date(entry.time).toUTCString().split(' ');
  const shownTime = timestamp ?? `${month} ${day} ${time}`;
  return `${shownTime} ${host} ${identifierOf(entry)}[${entry.pid}]: ${entry.message}\n`;
}
