// `journalctl`: filters, prints and follows a node's journal.

import { array, bool, text } from '../../../base/command/flags.ts';
import { sleep } from '../../../base/env/clock.ts';
import { matchesGlob } from '../../../base/lib/glob.ts';
import { formatEntry, identifierOf, type JournalEntry } from '../../../cluster/systemd/journal.ts';
import { matches } from '../../../kubernetes/api/cel/regexp.ts';
import { out } from '../../command.ts';
import { callUnits, type NodeContext, nodeCli } from '../node-cli.ts';

const priorities = ['emerg', 'alert', 'crit', 'err', 'warning', 'notice', 'info', 'debug'];
const day = 86_400_000;
const unitsOfTime: Record<string, number> = { s: 1000, m: 60_000, h: 3_600_000, d: day, w: 7 * day };
const followIntervalMs = 500;

export const matchesUnit = (glob: string, unit: string): boolean =>
  matchesGlob(glob, unit) || matchesGlob(glob, `${unit}.service`);

/** "-5m" or "5 min ago". */
const relativeTime = /^(?=-|.* ago$)-?(?<count>\d+) ?(?<unit>[smhdw])[a-z]*( ago)?$/;
const absoluteTime = /^(?<date>\d{4}-\d\d-\d\d)?[ T]?(?<time>\d\d:[\d:]+)?(?:Z| UTC)?$/;

/** The common forms of systemd.time(7). Nodes are in UTC. */
function parseTimestamp(value: string, now: number): number {
  const today = now - (now % day);
  if (value === 'now') return now;
  if (value === 'today') return today;
  if (value === 'yesterday') return today - day;

  const { count, unit } = relativeTime.exec(value)?.groups ?? {};
  if (count && unit) return now - Number(count) * unitsOfTime[unit]!;

  const absolute = absoluteTime.exec(value)?.groups;
  if (absolute && value !== '') {
    const currentDate = new Date(now).toISOString().slice(0, 10);
    const { date = currentDate, time = '00:00' } = absolute;
    const parsed = Date.parse(`${date}T${time}Z`);
    if (!Number.isNaN(parsed)) return parsed;
  }
  throw new Error(`Failed to parse timestamp: ${value}`);
}

function filterOf({ flags, args, now }: NodeContext): (entry: JournalEntry) => boolean {
  if (args[0] !== undefined)
    throw new Error(`Failed to add match '${args[0]}': Invalid argument. Select a unit with -u.`);
  const since = flags.changed('since') ? parseTimestamp(flags.string('since'), now) : 0;
  const until = flags.changed('until') ? parseTimestamp(flags.string('until'), now) : Infinity;
  const level = flags.string('priority');
  const priority = /^[0-7]$/.test(level) ? Number(level) : priorities.indexOf(level);
  if (priority < 0) throw new Error(`Unknown log level ${level}`);
  const units = flags.list('unit');
  const identifiers = flags.list('identifier');
  const grep = flags.string('grep');
  const smartCasePattern = /[A-Z]/.test(grep) ? grep : `(?i)${grep}`;
  return (entry) =>
    (units.length === 0 || units.some((glob) => matchesUnit(glob, entry.unit))) &&
    (identifiers.length === 0 || identifiers.includes(identifierOf(entry))) &&
    entry.time >= since &&
    entry.time <= until &&
    entry.priority <= priority &&
    (!grep || matches(smartCasePattern, entry.message));
}

const fieldsOf = (entry: JournalEntry, host: string) => ({
  __REALTIME_TIMESTAMP: `${Math.floor(entry.time * 1000)}`,
  _HOSTNAME: host,
  _PID: `${entry.pid}`,
  [entry.pid === 1 ? 'UNIT' : '_SYSTEMD_UNIT']: `${entry.unit}.service`,
  SYSLOG_IDENTIFIER: identifierOf(entry),
  PRIORITY: `${entry.priority}`,
  MESSAGE: entry.message,
});

const formats = new Map<string, (entry: JournalEntry, host: string) => string>([
  ['short', formatEntry],
  ['short-iso', (entry, host) => formatEntry(entry, host, `${new Date(entry.time).toISOString().slice(0, 19)}+00:00`)],
  ['cat', ({ message }) => `${message}\n`],
  ['json', (entry, host) => `${JSON.stringify(fieldsOf(entry, host))}\n`],
  ['json-pretty', (entry, host) => `${JSON.stringify(fieldsOf(entry, host), null, '\t')}\n`],
]);
const formatNames = [...formats.keys()].join(', ');

function defaultLineCount({ flags }: NodeContext): string {
  if (flags.bool('pager-end')) return '1000';
  return flags.bool('follow') && !flags.changed('since') ? '10' : 'all';
}

async function action(context: NodeContext): Promise<void> {
  const { flags, node, run } = context;
  const format = formats.get(flags.string('output'));
  if (!format) throw new Error(`Unknown output format '${flags.string('output')}'. Drydock supports ${formatNames}.`);
  const follows = flags.bool('follow');
  const lines = flags.string('lines') || defaultLineCount(context);
  if (!/^(\d+|all)$/.test(lines)) throw new Error(`Failed to parse --lines='${lines}'.`);
  const filter = filterOf(context);
  let cursor = 0;
  async function printNew(limit = Infinity): Promise<number> {
    const entries = await callUnits<JournalEntry[]>(context, `/journal?after=${cursor}`);
    cursor = entries.at(-1)?.cursor ?? cursor;
    const selected = entries.filter(filter).reverse().slice(0, limit);
    if (!flags.bool('reverse')) selected.reverse();
    if (selected.length > 0) out(run, selected.map((entry) => format?.(entry, node.name)).join(''));
    return selected.length;
  }
  const count = await printNew(lines === 'all' ? Infinity : Number(lines));
  if (count === 0 && !follows && !flags.bool('quiet')) out(run, '-- No entries --\n');
  while (follows) {
    await sleep(run.io.clock, followIntervalMs, run.signal);
    await printNew();
  }
}

export const journalctl = nodeCli({
  use: 'journalctl',
  short: "Show the logs of a node's services since it booted. This is Drydock's own implementation",
  examples: ['journalctl -u kubelet -f', 'journalctl -u kubelet --since "5 min ago"'],
  action,
  flags: [
    array('unit', 'Show only this unit', { short: 'u' }),
    array('identifier', 'Show only this syslog identifier', { short: 't' }),
    text('since', 'Show entries from this time', { short: 'S' }),
    text('until', 'Show entries up to this time', { short: 'U' }),
    text('priority', 'Show entries of at least this priority', { short: 'p', default: 'debug' }),
    text('grep', 'Show entries that match this regular expression', { short: 'g' }),
    text('lines', 'Show only the last entries', { short: 'n' }),
    text('output', `One of ${formatNames}`, { short: 'o', default: 'short' }),
    bool('follow', 'Wait for new entries', { short: 'f' }),
    bool('reverse', 'Show the newest entries first', { short: 'r' }),
    bool('pager-end', 'Show the last 1000 entries', { short: 'e' }),
    bool('quiet', 'Omit informational messages', { short: 'q' }),
    bool('boot', 'Show the current boot, the only one stored here', { short: 'b' }),
    bool('catalog', 'Add explanations, of which there are none here', { short: 'x' }),
    bool('full', 'Do not truncate lines, which is the default here', { short: 'l' }),
    bool('no-pager', 'Do not use a pager, which is the default here'),
    bool('utc', 'Show times in UTC, which is the default here'),
  ],
});
