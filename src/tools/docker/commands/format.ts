// Formats docker's output: tables, --format templates, and truncated IDs and text.

import { bool, text } from '../../../base/command/flags.ts';
import { timeAgo } from '../../../base/command/human-units.ts';
import { alignTabs } from '../../../base/command/tabwriter.ts';
import type { Json } from '../../../base/env/env.ts';
import { fn } from '../../../base/lib/go-template/function.ts';
import { jsonOf } from '../../../base/lib/go-template/value.ts';
import { shortId } from '../../../nodes/dockerd/api.ts';
import { compileTemplate } from '../../kubectl/print/go-template.ts';
import type { Context } from '../client.ts';

export const formatFlag = text('format', "'json', a Go template, or 'table TEMPLATE'");
export const noTruncFlag = bool('no-trunc', "Don't truncate output");
export const listFlags = [formatFlag, bool('quiet', 'Only show IDs', { short: 'q' }), noTruncFlag];

const functions = {
  json: fn('any', (value) => JSON.stringify(jsonOf(value))),
  join: fn('list string', (items, separator) => items.join(separator)),
  split: fn('string string', (value, separator) => value.split(separator)),
  lower: fn('string', (value) => value.toLowerCase()),
  upper: fn('string', (value) => value.toUpperCase()),
  truncate: fn('string int', (value, length) => value.slice(0, length)),
};

export function formatter(template: string): (value: object) => string {
  if (template === 'json') return (value) => JSON.stringify(value);
  const strict = true;
  const render = compileTemplate(template, strict, functions);
  return (value) => render(JSON.parse(JSON.stringify(value)) as Json);
}

/** `headers` has the title of every field, and `columns` names those of the default table. */
export function formatRows<Field extends string>(
  format: string,
  headers: Record<Field, string>,
  columns: NoInfer<Field>[],
  rows: Record<NoInfer<Field>, string>[],
): string {
  const template = format.replace(/^table\s*/, '') || columns.map((name) => `{{.${name}}}`).join('\t');
  const render = formatter(template.replaceAll('\\t', '\t').replaceAll('\\n', '\n'));
  const lines = (values: object[]) => values.map((value) => `${render(value)}\n`).join('');
  const isTable = format === '' || format.startsWith('table');
  return isTable ? alignTabs(lines([headers, ...rows]), { minWidth: 10, padding: 3 }) : lines(rows);
}

export function printRows<Field extends string>(
  { io, flags }: Context,
  headers: Record<Field, string>,
  columns: NoInfer<Field>[],
  rows: Record<NoInfer<Field>, string>[],
): undefined {
  const format = flags.bool('quiet') ? '{{.ID}}' : flags.string('format');
  io.stdout(formatRows(format, headers, columns, rows));
}

export const displayId = ({ flags }: Context, id: string): string => (flags.bool('no-trunc') ? id : shortId(id));

export const labelText = (labels: Record<string, string> = {}): string =>
  Object.entries(labels)
    .map((pair) => pair.join('='))
    .join();

export function truncated({ flags }: Context, value: string, width: number): string {
  const line = value.replace(/\p{Cc}/gu, ' ');
  return flags.bool('no-trunc') || line.length <= width ? line : `${line.slice(0, width - 1)}…`;
}

export const timeSince = ({ io }: Context, time: number): string => timeAgo(io.clock.now() - time).replace(/ ago$/, '');
