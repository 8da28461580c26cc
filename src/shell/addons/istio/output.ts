// Tables and structured output.

import { text } from '../../../base/command/flags.ts';
import { formatTable } from '../../../base/command/tabwriter.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import type { CommandContext } from '../../../tools/kubectl/cli/command.ts';

export type Row = (string | number)[];

/** Escape sequences in users' objects must not reach the terminal. */
export const printable = (value: string | number): string => `${value}`.replace(/\p{Cc}/gu, ' ');

export const table = (rows: Row[]): string =>
  formatTable(
    rows.map((row) => row.map(printable)),
    { minWidth: 0, padding: 5 },
  );

export const outputFlag = (byDefault: string) =>
  text('output', `Output format: one of ${byDefault}|json|yaml`, { short: 'o', default: byDefault });

/** Prints the value if --output is json or yaml, and returns whether it did. */
export function printStructured({ kube, flags }: CommandContext, value: unknown): boolean {
  const format = flags.string('output');
  if (format === flags.spec('output')?.default) return false;
  if (format !== 'json' && format !== 'yaml') throw new Error(`output format "${format}" not supported`);
  kube.out(format === 'json' ? `${JSON.stringify(value, null, 4)}\n` : toYaml(value));
  return true;
}
