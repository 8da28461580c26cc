// The parts that a report is made of.

import { splitKind } from '../../base/lib/qualified-kind.ts';
import { namespaceFlag, type ObjectKey } from '../explanation.ts';

/** In the order of the report. */
export const sections = [
  'Diagnosis',
  'Evidence',
  'Manifests',
  'Logs',
  'Events',
  'Recent changes',
  'Processes and files',
  'Overview',
] as const;

/** One code block. All of its strings may be users' text, and may contain secrets. */
export interface Part {
  section: (typeof sections)[number];
  /** Parts of a higher rank are less relevant, and are shortened or left out first. */
  rank: number;
  title?: string | undefined;
  /** The command that shows it on a real cluster or Docker host. */
  command?: string | undefined;
  /** The content is not the command's output, but a summary or excerpt of it. */
  isSummary?: boolean | undefined;
  /** An object is shown as YAML. */
  content: string | object;
}

/** A part that its collector has yet to place. Its section defaults to the manifests. */
export type Source = Omit<Part, 'section' | 'rank'> & Partial<Pick<Part, 'section'>>;

export const titleOf = ({ kind, name }: ObjectKey): string => `${splitKind(kind).kind} ${name}`;

export const scopeFlag = (namespace: string | undefined): string => (namespace ? namespaceFlag(namespace) : '');

export const summaryOf = (command: string): string => `# Summarized from: ${command}`;

const maxPaths = 40;
const dependencyPath = /(?:^|\/)(?:node_modules|site-packages|__pycache__|\.git|\.npm|\.cache|\.?venv)\/./;

/** The paths nearest to the root, without the contents of dependencies. */
export function shortListing(paths: readonly string[], isComplete = true): string {
  const own = paths.filter((path) => !dependencyPath.test(path));
  const depthOf = (path: string) => path.split('/').length;
  const shown = own
    .toSorted((a, b) => depthOf(a) - depthOf(b))
    .slice(0, maxPaths)
    .sort();
  if (!isComplete || own.length > maxPaths) shown.push('(and more)');
  return shown.join('\n');
}

/** Aligns rows as kubectl does. */
export function table(rows: readonly (readonly string[])[]): string {
  const maxWidth = 40;
  const widthOf = (column: number) => rows.reduce((width, row) => Math.max(width, row[column]?.length ?? 0), 0);
  const widths = (rows[0] ?? []).map((_, column) => Math.min(widthOf(column), maxWidth));
  const aligned = rows.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)));
  return aligned.map((row) => row.join('  ').trimEnd()).join('\n');
}
