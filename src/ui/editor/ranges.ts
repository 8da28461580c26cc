// Converts between Monaco's positions and ours.

import type * as monaco from 'monaco-editor/editor';
import type { Place } from '../../kubectl/advice/locate.ts';
import type { LineEdit } from './problems/diagnostics.ts';

export const rangeOf = ({ line, column, endLine, endColumn }: Place): monaco.IRange => ({
  startLineNumber: line,
  startColumn: column,
  endLineNumber: endLine,
  endColumn,
});

export const placeOfRange = ({ startLineNumber, startColumn, endLineNumber, endColumn }: monaco.IRange): Place => ({
  line: startLineNumber,
  column: startColumn,
  endLine: endLineNumber,
  endColumn,
});

/** In the order in which they apply. */
export function lineEdits({ changes }: monaco.editor.IModelContentChangedEvent): LineEdit[] {
  return changes.map(({ range: { startLineNumber: line, endLineNumber: endLine }, text }) => ({
    line,
    endLine,
    added: text.split('\n').length - 1 - (endLine - line),
  }));
}
