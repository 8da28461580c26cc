// Prints server-side Tables for `kubectl get`, with label columns, kind prefixes and watch updates.

import { alignTabs, tableTabs } from '../../../base/command/tabwriter.ts';
import { formatGoFloat } from '../../../base/lib/encoding/go-float.ts';
import type { KubeObject } from '../object.ts';

export interface Table {
  kind: string;
  apiVersion?: string;
  metadata?: { resourceVersion?: string; continue?: string; remainingItemCount?: number };
  columnDefinitions: { name: string; type: string; format?: string; priority?: number }[];
  rows: { cells: unknown[]; object?: KubeObject; conditions?: { type: string; status: string }[] }[];
}

export interface TableOptions {
  wide: boolean;
  withNamespace: boolean;
  /** "pod" or "deployment.apps": put before names. */
  kind?: string | undefined;
  noHeaders: boolean;
  labelColumns: string[];
  showLabels: boolean;
}

function cellText(cell: unknown): string {
  if (cell === null || cell === undefined) return '';
  if (typeof cell === 'number') return formatGoFloat(cell);
  if (typeof cell === 'object') return JSON.stringify(cell);
  const text = String(cell);
  const cut = text.search(/[\f\n\r]/);
  return cut < 0 ? text : `${text.slice(0, cut)}...`;
}

/** "a=1,b=2" sorted, or <none>. */
export function labelsText(labels: { [key: string]: string } | undefined): string {
  const keys = Object.keys(labels ?? {}).sort();
  return keys.length === 0 ? '<none>' : keys.map((key) => `${key}=${labels![key]}`).join(',');
}

const visibleColumns = (table: Table, options: TableOptions): number[] =>
  table.columnDefinitions.flatMap((column, i) => (options.wide || !column.priority ? [i] : []));

function headerLine(table: Table, options: TableOptions): string {
  const names = visibleColumns(table, options).map((i) => table.columnDefinitions[i]!.name.toUpperCase());
  if (options.withNamespace) names.unshift('NAMESPACE');
  for (const label of options.labelColumns) names.push(label.slice(label.lastIndexOf('/') + 1).toUpperCase());
  if (options.showLabels) names.push('LABELS');
  return names.join('\t');
}

function rowLine(table: Table, row: Table['rows'][number], options: TableOptions): string {
  const nameColumn = table.columnDefinitions.findIndex((column) => column.format === 'name');
  const cells = visibleColumns(table, options).map((i) => {
    const text = cellText(row.cells[i]);
    return i === nameColumn && options.kind ? `${options.kind}/${text}` : text;
  });
  const metadata = row.object?.metadata;
  if (options.withNamespace) cells.unshift(metadata?.namespace ?? '');
  for (const label of options.labelColumns) cells.push(metadata?.labels?.[label] ?? '');
  if (options.showLabels) cells.push(labelsText(metadata?.labels));
  return cells.join('\t');
}

/** A printer that keeps its columns' widths from one table to the next, as the rows of a watch need. */
export class TablePrinter {
  readonly #options: TableOptions;
  readonly #widths: number[] = [];
  #hasPrinted = false;
  #columns: Table['columnDefinitions'] | undefined;

  constructor(options: TableOptions) {
    this.#options = options;
  }

  /** Prints rows, and the header once. `lead` prepends a column, for a watch's event type. */
  print(table: Table, lead?: { header: string; cell: string }): string {
    if (table.columnDefinitions?.length) this.#columns = table.columnDefinitions;
    const full = { ...table, columnDefinitions: this.#columns ?? [] };
    const lines: string[] = [];
    if (!this.#hasPrinted && !this.#options.noHeaders && full.columnDefinitions.length > 0) {
      lines.push((lead ? `${lead.header}\t` : '') + headerLine(full, this.#options));
    }
    this.#hasPrinted = true;
    for (const row of table.rows ?? []) lines.push((lead ? `${lead.cell}\t` : '') + rowLine(full, row, this.#options));
    return lines.length === 0 ? '' : alignTabs(`${lines.join('\n')}\n`, tableTabs, this.#widths);
  }
}
