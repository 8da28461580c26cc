// The open file's problems, and why any analysis was skipped. The count does not change while the user types.

import { later } from '../../state/page-time.ts';
import type { ManifestIndex } from '../extensions/manifest-index.svelte.ts';
import type { TextEditor } from '../monaco/monaco.ts';
import * as monaco from '../monaco/monaco-api.ts';
import { rangeOf } from '../monaco/ranges.ts';
import type { SourcedDiagnostic } from './diagnostics.ts';
import { problemsOf } from './markers.ts';

/** In ms. Long enough for every source to report on an edit. */
const settleTime = 700;

export class ProblemState {
  list = $state.raw<readonly SourcedDiagnostic[]>([]);
  #whyUnchecked = $state<string | undefined>();
  readonly #editor: TextEditor;
  readonly #index: ManifestIndex;
  readonly #listeners: monaco.IDisposable[];
  #cancel: (() => void) | undefined;

  constructor(editor: TextEditor, index: ManifestIndex) {
    this.#editor = editor;
    this.#index = index;
    this.#listeners = [
      editor.instance.onDidChangeModel(() => this.#refresh()),
      editor.instance.onDidChangeModelLanguage(() => this.#refresh()),
      editor.instance.onDidChangeModelContent(() => {
        this.#cancel?.();
        this.#cancel = later(settleTime, () => this.#refresh());
      }),
      monaco.editor.onDidChangeMarkers(() => {
        if (!this.#cancel) this.#refresh();
      }),
    ];
    this.#refresh();
  }

  get note(): string | undefined {
    if (this.#whyUnchecked) return `Not checked, because ${this.#whyUnchecked}.`;
    const { open, skipped } = this.#index;
    if (!open || skipped === 0) return undefined;
    return `Large project: references skip ${skipped.toLocaleString('en')} of its files.`;
  }

  fix({ message, line }: SourcedDiagnostic): void {
    const { instance } = this.#editor;
    // The list may be older than the text.
    this.#refresh();
    const edits = this.list.find((each) => each.message === message && each.line === line)?.fix?.edits ?? [];
    instance.pushUndoStop();
    instance.executeEdits(
      'quickfix',
      edits.map((edit) => ({ range: rangeOf(edit), text: edit.text })),
    );
    instance.pushUndoStop();
    if (edits[0]) this.#editor.reveal(edits[0]);
  }

  dispose(): void {
    this.#cancel?.();
    for (const listener of this.#listeners) listener.dispose();
  }

  #refresh(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    const model = this.#editor.instance.getModel();
    this.list = model ? problemsOf(model) : [];
    this.#whyUnchecked = model ? this.#editor.models.whyUnchecked(model) : undefined;
  }
}
