// Lookup, filters and output formats shared by crictl's subcommands.

import { array, bool, type Flags, int, text } from '../../../base/command/flags.ts';
import { formatTable } from '../../../base/command/tabwriter.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { matches } from '../../../kubernetes/api/cel/regexp.ts';
import { compileTemplate } from '../../../tools/kubectl/print/go-template.ts';
import { out } from '../../command.ts';
import type { NodeContext } from '../node-cli.ts';

export const objectFlags = [
  text('output', 'One of json, yaml, go-template', { short: 'o' }),
  text('template', 'The template for -o go-template'),
];

export const tableFlags = [
  text('output', 'One of table, json, yaml', { short: 'o', default: 'table' }),
  bool('quiet', 'Print only IDs', { short: 'q' }),
  bool('no-trunc', 'Do not shorten IDs'),
];

export const filterFlags = [
  text('id', 'Filter by ID'),
  text('name', 'Filter by name, a regular expression'),
  text('namespace', "Filter by the pod's namespace, a regular expression"),
  text('state', 'Filter by state', { short: 's' }),
  array('label', 'Filter by KEY=VALUE'),
  bool('latest', 'Show only the newest', { short: 'l' }),
  int('last', 'Show only this many of the newest', { short: 'n' }),
];

interface Listed {
  id: string;
  state: string;
  createdAt: number;
  metadata: { name: string };
  labels: Record<string, string>;
}

export const namespaceOf = ({ labels }: Listed) => labels['io.kubernetes.pod.namespace'] ?? '';

/** Applies `filterFlags`, and sorts the newest first. */
export function select<T extends Listed>(items: T[], flags: Flags, states: string[]): T[] {
  const state = flags.string('state').toLowerCase();
  if (state && !states.includes(state)) throw new Error(`--state should be one of ${states.join(', ')}`);
  const labels = flags.list('label').map((label) => label.split('='));
  const last = flags.int('last') || undefined;
  const limit = flags.bool('latest') ? 1 : last;
  return items
    .filter(
      (item) =>
        item.id.startsWith(flags.string('id')) &&
        (!state || item.state === state) &&
        matches(flags.string('name'), item.metadata.name) &&
        matches(flags.string('namespace'), namespaceOf(item)) &&
        labels.every(([key = '', value = '']) => item.labels[key] === value),
    )
    .sort((a, b) => b.createdAt - a.createdAt)
    .slice(0, limit);
}

/** Resolves unique ID prefixes. */
export function findByIds<T extends { id: string }>(items: T[], prefixes: string[], kind: string): T[] {
  if (prefixes.length === 0 || prefixes.includes('')) throw new Error('ID cannot be empty');
  return prefixes.map((prefix) => {
    const [found, other] = items.filter(({ id }) => id.startsWith(prefix));
    if (found && !other) return found;
    const [code, reason] = found ? ['Unknown', 'multiple IDs found with provided prefix'] : ['NotFound', 'not found'];
    throw new Error(
      `rpc error: code = ${code} desc = an error occurred when try to find ${kind} "${prefix}": ${reason}`,
    );
  });
}

const shortIdLength = 13;

export const shortId = (id: string, flags: Flags): string =>
  flags.bool('no-trunc') ? id : id.replace(/^.*sha256:/, '').slice(0, shortIdLength);

export const timestamp = (time: number): string => (time ? new Date(time).toISOString() : '0001-01-01T00:00:00Z');
export const nanoseconds = (time: number): string => `${Math.floor(time)}000000`;

export function printObjects({ run, flags }: NodeContext, objects: object[]): void {
  const format = flags.string('output') || 'json';
  const value = JSON.parse(JSON.stringify(objects.length === 1 ? objects[0] : objects));
  if (format === 'json') out(run, `${JSON.stringify(value, null, 2)}\n`);
  else if (format === 'yaml') out(run, toYaml(value));
  else if (format !== 'go-template' || !flags.has('template')) throw new Error(`unsupported output format "${format}"`);
  else for (const each of [value].flat()) out(run, `${compileTemplate(flags.string('template'))(each)}\n`);
}

/** `key` names the list in JSON and YAML. The first row is the header. */
export function printList(context: NodeContext, key: string, items: { id: string }[], rows: unknown[][]): void {
  const { flags, run } = context;
  if (flags.string('output') !== 'table') printObjects(context, [{ [key]: items }]);
  else if (flags.bool('quiet')) out(run, items.map(({ id }) => `${id}\n`).join(''));
  else out(run, formatTable(rows, { minWidth: 20, padding: 3 }));
}
