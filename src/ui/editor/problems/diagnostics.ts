// Merges a file's diagnostics from all sources, and keeps them in place while it is edited. Independent of Monaco.

import type { Place } from '../../../tools/kubectl/advice/locate.ts';
import type { Diagnostic } from '../../../tools/manifests/diagnostic.ts';
import type { LineEdit } from '../monaco/ranges.ts';

export interface SourcedDiagnostic extends Diagnostic {
  source: string;
}

export const applySource = 'Last Apply';

const severities = ['error', 'warning', 'info'];

/**
 * Lower is better. The server's message is more exact than the schema's, and that of the last Apply may be out of date.
 */
function sourceRank(source: string): number {
  if (source === applySource) return 2;
  return /schema/i.test(source) ? 1 : 0;
}

function bestFirst(a: SourcedDiagnostic, b: SourcedDiagnostic): number {
  const bySeverity = severities.indexOf(a.severity) - severities.indexOf(b.severity);
  return bySeverity || sourceRank(a.source) - sourceRank(b.source) || a.source.localeCompare(b.source);
}

const endsBefore = (a: Place, b: Place) => a.endLine <= a.line && a.endColumn < b.column;

/** Both places must start on the same line. */
const overlap = (a: Place, b: Place) => !endsBefore(a, b) && !endsBefore(b, a);

/** Where sources mark the same text, keeps the best one's diagnostics and any quick fix. Sorts by position. */
export function mergeDiagnostics(all: readonly SourcedDiagnostic[]): SourcedDiagnostic[] {
  const byLine = new Map<number, SourcedDiagnostic[]>();
  for (const next of all.toSorted(bestFirst)) {
    const onLine = byLine.get(next.line) ?? [];
    byLine.set(next.line, onLine);
    const better = onLine.find(
      (each) => each.message === next.message || (each.source !== next.source && overlap(each, next)),
    );
    if (better) better.fix ??= next.fix;
    else onLine.push({ ...next });
  }
  return [...byLine.values()].flat().sort((a, b) => a.line - b.line || a.column - b.column);
}

/** Undefined if the edit touched the place. */
function moved<T extends Place>(place: T, { line, endLine, added }: LineEdit): T | undefined {
  if (place.endLine < line) return place;
  if (place.line <= endLine) return undefined;
  return added === 0 ? place : { ...place, line: place.line + added, endLine: place.endLine + added };
}

function movedWithFix<T extends Diagnostic>(before: T, edit: LineEdit): T | undefined {
  const diagnostic = moved(before, edit);
  if (!diagnostic?.fix) return diagnostic;
  const { fix } = diagnostic;
  const edits = fix.edits.map((each) => moved(each, edit)).filter((each) => each !== undefined);
  if (edits.length < fix.edits.length) return { ...diagnostic, fix: undefined };
  const isUnchanged = fix.edits.every((each, index) => each === edits[index]);
  return isUnchanged ? diagnostic : { ...diagnostic, fix: { ...fix, edits } };
}

/** Drops the diagnostics and fixes on edited lines, and moves those below. Unaffected ones keep their identity. */
export function afterEdit<T extends Diagnostic>(diagnostics: readonly T[], edit: LineEdit): T[] {
  return diagnostics.map((each) => movedWithFix(each, edit)).filter((each) => each !== undefined);
}
