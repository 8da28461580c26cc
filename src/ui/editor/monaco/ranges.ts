// Converts between Monaco's positions and ours.

import type * as monaco from 'monaco-editor/editor';
import type { Place } from '../../../tools/kubectl/advice/locate.ts';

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

/** An edit that replaced text from `line` to `endLine`, and moved the lines below by `added`. */
export interface LineEdit {
  line: number;
  endLine: number;
  added: number;
}

/** The line edits of a change event, in the order in which they apply. */
export function lineEdits({ changes }: monaco.editor.IModelContentChangedEvent): LineEdit[] {
  return changes.map(({ range: { startLineNumber: line, endLineNumber: endLine }, text }) => ({
    line,
    endLine,
    added: text.split('\n').length - 1 - (endLine - line),
  }));
}
