// Draws lenses after the end of their line. Monaco's CodeLens would add rows, which move the text as they come and go.

import * as monaco from '../monaco/monaco-api.ts';
import { lineEdits } from '../monaco/ranges.ts';
import type { Lens } from './extension.ts';
import './lenses.css';

type Model = monaco.editor.ITextModel;
type SourcedLens = Lens & { source: string; order: number };

/** In pixels. A line that leaves less room is widened, so that its lenses can be scrolled into view. */
const minWidth = 100;
const lensesOf = new WeakMap<Model, SourcedLens[]>();
const changed = new monaco.Emitter<void>();

/** Replaces the lenses from `source`. On one line, those with a lower `order` come first. */
export function setLenses(model: Model, source: string, order: number, lenses: readonly Lens[]): void {
  const all = [
    ...(lensesOf.get(model) ?? []).filter((lens) => lens.source !== source),
    ...lenses.map((lens) => ({ ...lens, source, order })),
  ];
  all.sort((a, b) => a.order - b.order || a.source.localeCompare(b.source));
  lensesOf.set(model, all);
  changed.fire();
}

/** The lenses of one line. */
class Row implements monaco.editor.IContentWidget {
  readonly suppressMouseDown = true;
  readonly node = Object.assign(document.createElement('div'), { className: 'lenses' });
  readonly #root = document.createElement('div');
  readonly #line: number;
  column = 1;

  constructor(line: number) {
    this.#line = line;
    this.#root.className = line === 0 ? 'lens-anchor above-text' : 'lens-anchor';
    this.#root.append(this.node);
  }

  getId = () => `drydock.lenses.${this.#line}`;
  getDomNode = () => this.#root;
  getPosition = () => ({
    position: { lineNumber: this.#line || 1, column: this.column },
    preference: [monaco.editor.ContentWidgetPositionPreference.EXACT],
  });

  /** Reuses elements, so that an update loses neither the focus nor a click in progress. */
  show(lenses: readonly Lens[], onLabelClick: () => void): void {
    for (const extra of [...this.node.children].slice(lenses.length)) extra.remove();
    for (const [index, { title, tooltip, label, tone, disabled, run }] of lenses.entries()) {
      const tag = run ? 'button' : 'span';
      const old = this.node.children[index] as HTMLElement | undefined;
      const element = old?.localName === tag ? old : document.createElement(tag);
      if (!old) this.node.append(element);
      else if (old !== element) old.replaceWith(element);
      if (element.textContent !== title) element.textContent = title;
      element.title = tooltip ?? title;
      // Escape, then Tab, must leave the editor.
      if (run) element.tabIndex = -1;
      element.ariaLabel = label ?? null;
      element.className = tone ? `tone tone-${tone}` : '';
      element.toggleAttribute('disabled', Boolean(disabled));
      element.onclick = run ? () => run(this.#line) : onLabelClick;
    }
  }
}

/** Shows the lenses of the visible lines. */
export function showLenses(editor: monaco.editor.IStandaloneCodeEditor): monaco.IDisposable[] {
  const rows = new Map<number, Row>();
  const spacers = editor.createDecorationsCollection();
  let isScheduled = false;

  function draw() {
    isScheduled = false;
    const model = editor.getModel();
    const ranges = editor.getVisibleRanges();
    // Includes one line beyond each visible range.
    const isVisible = (line: number) =>
      ranges.some(
        (range) =>
          line >= range.startLineNumber - 1 && line <= Math.min(range.endLineNumber + 1, model!.getLineCount()),
      );
    const all = (model && lensesOf.get(model)) ?? [];
    const visible = all.filter(({ line }) => isVisible(line));
    const byLine = Map.groupBy(visible, ({ line }) => line);
    for (const [line, row] of rows) {
      if (byLine.has(line)) continue;
      editor.removeContentWidget(row);
      rows.delete(line);
    }
    if (!model) return;
    const { contentWidth, verticalScrollbarWidth } = editor.getLayoutInfo();
    const { spaceWidth, lineHeight } = editor.getOption(monaco.editor.EditorOption.fontInfo);
    const crowded: monaco.Range[] = [];
    for (const [line, lenses] of byLine) {
      const row = rows.get(line) ?? new Row(line);
      row.column = line === 0 ? 1 : model.getLineMaxColumn(line);
      const availableWidth = contentWidth - verticalScrollbarWidth - (row.column - 1) * spaceWidth;
      if (line > 0 && availableWidth < minWidth) crowded.push(new monaco.Range(line, 1, line, row.column));
      row.node.style.width = availableWidth < minWidth ? '' : `${availableWidth}px`;
      row.node.style.lineHeight = `${lineHeight}px`;
      row.show(lenses, () => {
        editor.setPosition(row.getPosition().position);
        editor.focus();
      });
      if (rows.has(line)) editor.layoutContentWidget(row);
      else editor.addContentWidget(row);
      rows.set(line, row);
    }
    if (crowded.length + spacers.length > 0)
      spacers.set(crowded.map((range) => ({ range, options: { afterContentClassName: 'lens-spacer' } })));
  }

  function schedule() {
    if (!isScheduled) queueMicrotask(draw);
    isScheduled = true;
  }

  return [
    editor.addAction({
      id: 'drydock.focusLens',
      label: 'Focus the action beside this line',
      run: () =>
        rows
          .get(editor.getPosition()?.lineNumber ?? 0)
          ?.node.querySelector('button')
          ?.focus(),
    }),
    changed.event(schedule),
    editor.onDidChangeModel(schedule),
    editor.onDidScrollChange(schedule),
    editor.onDidLayoutChange(schedule),
    editor.onDidChangeHiddenAreas(schedule),
    editor.onDidChangeModelContent((event) => {
      const lenses = lensesOf.get(editor.getModel()!) ?? [];
      for (const { endLine, added } of lineEdits(event)) {
        for (const lens of lenses) if (lens.line > endLine) lens.line += added;
        if (added !== 0 || rows.has(endLine)) schedule();
      }
    }),
  ];
}
