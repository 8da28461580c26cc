// Table column definitions and shared cell helpers (pkg/printers/internalversion).
//
// Cells are computed in upstream's wide form; the client hides columns of priority 1.

import type { Container, LabelSelector, ObjectMeta } from '../generated/types.ts';
import { formatLabelSelector } from '../selection/labels.ts';
import { translateTimestampSince } from '../time.ts';

export interface ColumnDefinition {
  name: string;
  type: string;
  format: string;
  description: string;
  /** 0: always shown; 1: with -o wide. */
  priority: number;
}

/** null: nothing to show (custom resources' columns without a value). */
export type Cell = string | number | boolean | null;

/** Additional status of a row (meta.k8s.io TableRowCondition). */
export interface RowCondition {
  type: 'Completed';
  status: 'True';
  reason: string;
  message: string;
}

export interface Columns {
  definitions: ColumnDefinition[];
  /** One row; `now` in milliseconds. */
  cells(object: object, now: number): Cell[];
  conditions?(object: object): RowCondition[];
  /** The row order. Default: by name. */
  compare?(a: object, b: object): number;
}

export interface Named {
  metadata: ObjectMeta;
}

const types = [
  ['#', 'integer'],
  ['?', 'boolean'],
  ['@', 'date'],
] as const;

/**
 * `spec` lists the column names, as in "Name|Ready|Restarts#|IP*". Marks may follow a name:
 * - `*`: the column is shown only with -o wide;
 * - `#`, `?`, `@`: its type is integer, boolean or date, instead of string;
 * - `!`: its format is "name", which is the default for the column Name;
 * - `~`: the column Name does not have that format.
 *
 * Types follow upstream, which declares some numeric columns as strings.
 */
export function columns<T>(spec: string, cells: (object: T, now: number) => Cell[]): Columns {
  const definitions = spec.split('|').map((part): ColumnDefinition => {
    const name = part.replace(/[*#?@!~]+$/, '');
    const marks = part.slice(name.length);
    const hasNameFormat = marks.includes('!') || (name === 'Name' && !marks.includes('~'));
    return {
      name,
      type: types.find(([mark]) => marks.includes(mark))?.[1] ?? 'string',
      format: hasNameFormat ? 'name' : '',
      description: '',
      priority: marks.includes('*') ? 1 : 0,
    };
  });
  return { definitions, cells: (object, now) => cells(object as T, now) };
}

export const none = '<none>';
export const unset = '<unset>';

export const age = (object: Named, now: number): string =>
  translateTimestampSince(object.metadata.creationTimestamp, now);

export const containerCells = (containers: readonly Container[] | undefined): [string, string] => [
  (containers ?? []).map((c) => c.name).join(','),
  (containers ?? []).map((c) => c.image ?? '').join(','),
];

export const selectorCell = (selector: LabelSelector | undefined): string => formatLabelSelector(selector);

/** At most `max` items, then how many more. */
export function firstFew(items: readonly string[], max = 3): string {
  const shown = items.slice(0, max).join(',');
  return items.length > max ? `${shown} + ${items.length - max} more...` : shown;
}

export function boolCell(value: boolean | undefined): string {
  if (value === undefined) return unset;
  return value ? 'True' : 'False';
}

export const sorted = (names: Iterable<string>): string[] => [...names].sort();
