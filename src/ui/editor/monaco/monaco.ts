// Creates the Monaco editor. Whatever needs the cluster or a schema is in extensions/.

import EditorWorker from 'monaco-editor/editor/editor.worker?worker';
import * as monaco from './monaco-api.ts';
import 'monaco-editor/languages/definitions/dockerfile/register';
import 'monaco-editor/languages/definitions/typescript/register';
import 'monaco-editor/languages/definitions/yaml/register';
import TypescriptWorker from 'monaco-editor/languages/features/typescript/ts.worker?worker';
import type { Place } from '../../../tools/kubectl/advice/locate.ts';
import { Models } from './models.ts';
import { addProblemKeys } from './navigation.ts';
import { bindWordKeys, describeEditor } from './screen-reader.ts';
import { preferLineStart } from './scroll.ts';
import { themeName } from './themes.ts';
import { editorLabel } from './user-code.ts';

self.MonacoEnvironment = {
  getWorker: (_id: string, label: string) =>
    label === 'typescript' ? new TypescriptWorker({ name: 'typescript' }) : new EditorWorker({ name: 'monaco' }),
};

bindWordKeys();

export interface TextEditor {
  readonly instance: monaco.editor.IStandaloneCodeEditor;
  readonly models: Models;
  /** Shows or updates a file, keeping each one's undo history and scroll position. */
  show(name: string, text: string): void;
  forget(name: string): void;
  reveal(place: Place): void;
  /** Highlights and reveals lines. Pass undefined to clear the highlight. */
  point(place: Place | undefined, options?: { movesCursor: boolean }): void;
  setDark(dark: boolean): void;
  /** Sets the font scale factor. */
  setScale(scale: number): void;
  focus(): void;
  /** Continues with the selection and scroll position of the text area that the editor has just replaced. */
  takeOver(start: number, end: number, scrollTop: number): void;
  close(): void;
}

const maxEagerLines = 2000;
/** In pixels, at scale 1. */
const fontSize = 12.5;
const lineHeight = 19;
const padding = { top: 24, bottom: 10 };

/** Features that start Monaco's worker. They stay off until the editor is focused. */
const workerFeatures = (wanted: boolean): monaco.editor.IEditorOptions => ({
  links: wanted,
  colorDecorators: wanted,
  unicodeHighlight: { nonBasicASCII: false, ambiguousCharacters: wanted, invisibleCharacters: wanted },
});

/** Opens an editor in an element. */
export function openEditor(
  element: HTMLElement,
  options: { dark: boolean; typed: (name: string, text: string) => void; apply: () => void },
): TextEditor {
  const mono = getComputedStyle(document.documentElement).getPropertyValue('--mono').trim();
  const editor = monaco.editor.create(element, {
    model: null,
    theme: themeName(options.dark),
    automaticLayout: true,
    // See screen-reader.ts.
    accessibilitySupport: 'on',
    // With EditContext, Monaco exposes only 500 characters before the cursor, and lines further down are not spoken.
    editContext: false,
    // With `wordWrap`, that mode would still wrap a minified file, and measure all of it at every key.
    wordWrapOverride1: 'off',
    fontFamily: mono,
    fontSize,
    lineHeight,
    tabSize: 2,
    insertSpaces: true,
    minimap: { enabled: false, showMarkSectionHeaders: false, showRegionSectionHeaders: false },
    ...workerFeatures(false),
    scrollBeyondLastLine: false,
    renderLineHighlight: 'line',
    lineNumbersMinChars: 3,
    lineDecorationsWidth: 6,
    folding: true,
    unusualLineTerminators: 'off',
    // Leaves room for the first document's lenses.
    padding: { ...padding },
    codeLens: false,
    overviewRulerLanes: 0,
    guides: { indentation: true },
    // a small editor needs its lines for the text
    stickyScroll: { enabled: false },
    // Enter inserts a newline unless a completion changes the text. The schema replaces word-based suggestions.
    acceptSuggestionOnEnter: 'smart',
    wordBasedSuggestions: 'off',
    quickSuggestions: { strings: true, other: true, comments: false },
    fixedOverflowWidgets: true,
    scrollbar: { verticalScrollbarSize: 10, horizontalScrollbarSize: 10 },
  });
  editor.onDidFocusEditorText(() => editor.updateOptions(workerFeatures(true)));
  // Monaco indents after a colon only if the lines above are tokenized, which it leaves until the page is idle.
  editor.onKeyDown(({ keyCode }) => {
    const model = editor.getModel();
    const line = editor.getPosition()?.lineNumber ?? 1;
    if (keyCode === monaco.KeyCode.Enter && model && line <= maxEagerLines)
      monaco.editor.colorizeModelLine(model, line);
  });
  editor.addAction({
    id: 'drydock.apply',
    label: 'Apply to the cluster',
    keybindings: [monaco.KeyMod.CtrlCmd | monaco.KeyCode.Enter],
    run: () => options.apply(),
  });
  addProblemKeys(editor);
  const models = new Models(options.typed);
  const views = new Map<string, ReturnType<typeof editor.saveViewState>>();
  const pointed = editor.createDecorationsCollection();
  let current = '';

  return {
    instance: editor,
    models,
    show(name, text) {
      const model = models.sync(name, text);
      if (editor.getModel() === model) return;
      if (current) views.set(current, editor.saveViewState());
      current = name;
      editor.setModel(model);
      editor.updateOptions({ ariaLabel: editorLabel(name) });
      describeEditor(editor, name);
      const view = views.get(name);
      if (view) editor.restoreViewState(view);
    },
    forget(name) {
      views.delete(name);
      if (current === name) current = '';
      models.get(name)?.dispose();
    },
    reveal({ line, column }) {
      preferLineStart(editor, column);
      editor.revealPositionInCenterIfOutsideViewport({ lineNumber: line, column });
      editor.setPosition({ lineNumber: line, column });
      editor.focus();
    },
    point(place, { movesCursor } = { movesCursor: false }) {
      pointed.clear();
      if (!place) return;
      const range = new monaco.Range(place.line, 1, place.endLine, 1);
      pointed.set([
        { range, options: { isWholeLine: true, className: 'pointed', linesDecorationsClassName: 'pointer' } },
      ]);
      if (movesCursor) editor.setPosition({ lineNumber: place.line, column: place.column });
      editor.setScrollLeft(0);
      editor.revealLinesInCenterIfOutsideViewport(place.line, place.endLine);
    },
    setDark: (dark) => monaco.editor.setTheme(themeName(dark)),
    setScale(scale) {
      editor.updateOptions({
        fontSize: fontSize * scale,
        lineHeight: Math.round(lineHeight * scale),
        padding: { top: padding.top * scale, bottom: padding.bottom },
      });
    },
    focus: () => editor.focus(),
    takeOver(start, end, scrollTop) {
      // The editor was created hidden. Left to the next frame, it would have no size yet when a pending click arrives.
      editor.layout();
      const model = editor.getModel();
      if (model) editor.setSelection(monaco.Range.fromPositions(model.getPositionAt(start), model.getPositionAt(end)));
      editor.setScrollTop(scrollTop);
      editor.render();
    },
    close() {
      editor.dispose();
      for (const model of monaco.editor.getModels()) model.dispose();
    },
  };
}
