// A Monaco model behind the document methods of CodeMirror 5, which the Vim engine calls. Positions count from zero.
//
// Monaco has an empty line after the final newline. Vim does not, so that line is hidden from the engine.

import type { Pos } from '@replit/codemirror-vim-core';
import * as monaco from '../monaco/monaco-api.ts';

export const posOf = ({ lineNumber, column }: monaco.IPosition): Pos => ({ line: lineNumber - 1, ch: column - 1 });

const { NeverGrowsWhenTypingAtEdges, GrowsOnlyWhenTypingBefore } = monaco.editor.TrackedRangeStickiness;

/** A finite stand-in for the end of a line. */
const maxColumn = 2 ** 30;

/** In Vim, \s and negated classes do not match a newline. */
function excludeNewlines(source: string): string {
  const escapeOrClass = /\\.|\[(?:\\.|[^\]])*\]/g;
  const needsGuard = /^(\\[sWD]|\[\^(?!\\w))/;
  return source.replace(escapeOrClass, (atom) => (needsGuard.test(atom) ? `(?:(?!\\n)${atom})` : atom));
}

export class VimDocument {
  readonly editor: monaco.editor.IStandaloneCodeEditor;
  readonly model: monaco.editor.ITextModel;
  #lineHandles: string[] = [];

  constructor(editor: monaco.editor.IStandaloneCodeEditor, model: monaco.editor.ITextModel) {
    this.editor = editor;
    this.model = model;
  }

  firstLine = () => 0;
  lastLine = () => this.lineCount() - 1;
  getLine = (line: number) => (line >= 0 && line < this.lineCount() ? this.model.getLineContent(line + 1) : '');
  getRange = (from: Pos, to: Pos) => this.model.getValueInRange(this.rangeOf(from, to));
  clipPos = (pos: Pos) => posOf(this.positionOf(pos));
  indexFromPos = (pos: Pos) => this.model.getOffsetAt(this.positionOf(pos));
  posFromIndex = (index: number) => posOf(this.model.getPositionAt(index));
  getTokenTypeAt = () => '';

  lineCount(): number {
    const count = this.model.getLineCount();
    return count > 1 && this.model.getLineLength(count) === 0 ? count - 1 : count;
  }

  positionOf({ line, ch = Infinity }: Pos): monaco.Position {
    const count = this.lineCount();
    const column = Math.min(line < count ? ch + 1 : Infinity, maxColumn);
    return this.model.validatePosition({ lineNumber: Math.min(line + 1, count), column });
  }

  rangeOf(from: Pos, to: Pos): monaco.Range {
    return monaco.Range.fromPositions(this.positionOf(from), this.positionOf(to));
  }

  /** Adds no undo stop, so that a whole command is undone at once. */
  edit(edits: monaco.editor.IIdentifiedSingleEditOperation[]): void {
    this.model.pushEditOperations(this.editor.getSelections(), edits, () => null);
  }

  ensureFinalNewline(): void {
    if (this.lineCount() < this.model.getLineCount()) return;
    const selections = this.editor.getSelections() ?? [];
    this.edit([{ range: this.model.getFullModelRange().collapseToEnd(), text: '\n' }]);
    this.editor.setSelections(selections);
  }

  replaceRange(text: string, from: Pos, to = from): void {
    this.edit([{ range: this.rangeOf(from, to), text, forceMoveMarkers: true }]);
  }

  /** Replaces the lines from `start` up to, but not including, `end`. Returns them. */
  spliceLines(start: number, end: number, text: string): string {
    const range = new monaco.Range(start + 1, 1, end + 1, 1);
    const removed = this.model.getValueInRange(range);
    this.edit([{ range, text }]);
    this.ensureFinalNewline();
    return removed;
  }

  setBookmark(pos: Pos, options?: { insertLeft: boolean }) {
    const id = this.#track(this.rangeOf(pos, pos), options?.insertLeft ? undefined : GrowsOnlyWhenTypingBefore);
    // The jump list outlives the buffer.
    const range = () => (this.model.isDisposed() ? null : this.model.getDecorationRange(id));
    return {
      clear: () => {
        if (range()) this.model.deltaDecorations([id], []);
      },
      find() {
        const current = range();
        return current ? posOf(current.getStartPosition()) : null;
      },
    };
  }

  getLineHandle(line: number): string {
    const id = this.#track(new monaco.Range(line + 1, 1, line + 2, 1));
    this.#lineHandles.push(id);
    return id;
  }

  getLineNumber(handle: string): number | null {
    const range = this.model.getDecorationRange(handle);
    return range && !range.isEmpty() ? range.startLineNumber - 1 : null;
  }

  releaseLineHandles(): void {
    this.#lineHandles = this.model.deltaDecorations(this.#lineHandles, []);
  }

  getSearchCursor(query: RegExp, start: Pos) {
    const pattern = new RegExp(excludeNewlines(query.source), query.ignoreCase ? 'gim' : 'gm');
    let text = this.getRange({ line: 0, ch: 0 }, { line: Infinity, ch: 0 });
    let from = this.indexFromPos(start);
    let to = from;
    const cursor = {
      match: null as RegExpExecArray | null,
      from: () => this.posFromIndex(from),
      to: () => this.posFromIndex(to),
      findNext: () => cursor.find(false),
      findPrevious: () => cursor.find(true),
      find(backwards: boolean) {
        // An empty match would otherwise be found again.
        const resumeAt = cursor.match?.[0] === '' ? to + 1 : to;
        pattern.lastIndex = backwards ? 0 : resumeAt;
        const match = backwards
          ? [...text.matchAll(pattern)].findLast(({ index }) => index < from)
          : pattern.exec(text);
        cursor.match = match ?? null;
        if (match) {
          from = match.index;
          to = from + match[0].length;
        }
        return cursor.match;
      },
      replace: (replacement: string) => {
        const inserted = replacement.replace(/\r\n?/g, '\n');
        this.replaceRange(inserted, cursor.from(), cursor.to());
        text = text.slice(0, from) + inserted + text.slice(to);
        to = from + inserted.length;
      },
    };
    return cursor;
  }

  /** Finds the first unmatched bracket in a direction. */
  scanForBracket(start: Pos, direction: 1 | -1, _style: unknown, { bracketRegex }: { bracketRegex: RegExp }) {
    const text = this.model.getValue();
    let depth = 0;
    const firstIndex = this.indexFromPos(start) - (direction < 0 ? 1 : 0);
    for (let i = firstIndex; text[i]; i += direction) {
      const ch = text[i]!;
      if (bracketRegex.test(ch)) depth += '([{<'.includes(ch) ? direction : -direction;
      if (depth < 0) return { pos: this.posFromIndex(i), ch };
    }
    return null;
  }

  findMatchingBracket({ line, ch }: Pos, options: { bracketRegex: RegExp }) {
    const opens = /[([{<]/.test(this.getLine(line).charAt(ch));
    const start = { line, ch: opens ? ch + 1 : ch };
    const direction = opens ? 1 : -1;
    return { to: this.scanForBracket(start, direction, undefined, options)?.pos };
  }

  #track(range: monaco.Range, stickiness = NeverGrowsWhenTypingAtEdges): string {
    return this.model.deltaDecorations([], [{ range, options: { stickiness } }])[0]!;
  }
}
