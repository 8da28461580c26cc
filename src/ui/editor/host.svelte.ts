// Starts and stops the editor's extensions.

import { untrack } from 'svelte';
import { nameOf } from '../../base/files/path.ts';
import { plainLines } from '../../base/lib/encoding/text.ts';
import type { ManifestFile } from '../../tools/manifests/manifest.ts';
import { examMode } from '../state/exam-mode.svelte.ts';
import type { Features } from '../state/features.ts';
import { debounced } from '../state/page-time.ts';
import { extensions } from './extension-registry.ts';
import type { Extension, ExtensionHost } from './extensions/extension.ts';
import { setLenses, showLenses } from './extensions/lenses.ts';
import { ManifestIndex } from './extensions/manifest-index.svelte.ts';
import { Scheduler } from './extensions/scheduler.ts';
import { nameOfUri } from './monaco/models.ts';
import type { TextEditor } from './monaco/monaco.ts';
import * as monaco from './monaco/monaco-api.ts';
import { placeOfRange } from './monaco/ranges.ts';
import { applyDiagnostics } from './problems/apply-diagnostics.ts';
import { applySource } from './problems/diagnostics.ts';
import { setMarkers } from './problems/markers.ts';
import { ProblemState } from './problems/problem-state.svelte.ts';

const hiddenSyncDelayMs = 300;

export function startExtensions(textEditor: TextEditor, features: Features): { problems: ProblemState; stop(): void } {
  const { instance: editor, models } = textEditor;
  const { editorState, files } = features;
  const index = new ManifestIndex(files);
  const scheduler = new Scheduler();
  const problems = new ProblemState(textEditor, index);

  function modelOf(name: string) {
    const file = untrack(() => files.get(name));
    return file?.kind === 'text' ? models.sync(file.name, plainLines(file.text)) : undefined;
  }

  /** Each removes one active extension's diagnostics and lenses. */
  const clearers = new Set<(model: monaco.editor.ITextModel) => void>();

  function activate(extension: Extension, order: number): () => void {
    const sources = new Set<string>();
    let isActive = true;
    const target = (source: string, file: ManifestFile) => {
      sources.add(source);
      return isActive && index.isCurrent(file) ? models.get(file.name) : undefined;
    };
    const clear = (model: monaco.editor.ITextModel) => {
      for (const source of sources) {
        setMarkers(model, source, []);
        setLenses(model, source, order, []);
      }
    };
    clearers.add(clear);
    const host: ExtensionHost = {
      editor,
      features,
      scheduler,
      get open() {
        return index.open;
      },
      get project() {
        return index.project;
      },
      setDiagnostics(source, file, diagnostics) {
        const model = target(source, file);
        if (model) setMarkers(model, source, diagnostics);
      },
      setLenses(source, file, lenses) {
        const model = target(source, file);
        if (model) setLenses(model, source, order, lenses);
      },
      modelOf,
      nameOf: nameOfUri,
    };
    return $effect.root(() => {
      const disposables = extension(host);
      return () => {
        isActive = false;
        for (const disposable of disposables) disposable.dispose();
        clearers.delete(clear);
        for (const model of monaco.editor.getModels()) clear(model);
      };
    });
  }

  const syncHiddenModels = debounced(hiddenSyncDelayMs, () => {
    for (const name of models.hidden) if (!modelOf(name)) textEditor.forget(name);
  });

  const disposables = [
    index,
    ...showLenses(editor),
    problems,
    {
      dispose: files.tree.subscribe((paths) => {
        const changesOtherFile = paths.some((path) => nameOf(path) !== untrack(() => files.openName));
        if (changesOtherFile) syncHiddenModels();
      }),
    },
    // Text that storage refuses never reaches the file tree.
    editor.onDidChangeModelContent(() => index.invalidate(untrack(() => files.openName))),
    editor.onDidChangeModelContent(() => scheduler.postpone()),
    editor.onDidChangeModel(() => index.switchFile()),
    monaco.editor.registerEditorOpener({
      openCodeEditor(_source, uri, at = { lineNumber: 1, column: 1 }) {
        if (uri.scheme !== 'file' || !files.get(nameOfUri(uri))) return false;
        editorState.reveal(nameOfUri(uri), placeOfRange('lineNumber' in at ? monaco.Range.fromPositions(at) : at));
        return true;
      },
    }),
  ];

  const stop = $effect.root(() => {
    const openName = $derived(files.openName);
    $effect(() => {
      void openName;
      index.switchFile();
    });
    const outcome = $derived(editorState.currentOutcome);
    $effect(() => {
      const model = outcome?.problems.length ? modelOf(openName) : undefined;
      if (!outcome || !model) return;
      setMarkers(model, applySource, applyDiagnostics(model.getValue(), outcome.problems));
      return () => setMarkers(model, applySource, []);
    });
    // Extensions do not report on a file that has outgrown the limits or become a template.
    $effect(() => {
      const model = index.excluded === undefined ? undefined : models.get(index.excluded);
      if (model) for (const clear of clearers) clear(model);
    });
    for (const [order, { assists, load }] of extensions.entries())
      $effect(() => {
        if (examMode.on || (assists && (!editorState.assistance || editorState.awaitsLesson))) return;
        let isWanted = true;
        let stop: (() => void) | undefined;
        void load().then((extension) => {
          if (isWanted) stop = activate(extension, order);
        });
        return () => {
          isWanted = false;
          stop?.();
        };
      });
    return () => {
      for (const disposable of disposables) disposable.dispose();
    };
  });
  return { problems, stop };
}
