// The only writer of Monaco's markers for manifests. Shows the merged diagnostics of all sources, with their quick
// fixes.

import type { Diagnostic } from '../../../tools/manifests/diagnostic.ts';
import * as monaco from '../monaco/monaco-api.ts';
import { lineEdits, rangeOf } from '../monaco/ranges.ts';
import { afterEdit, mergeDiagnostics, type SourcedDiagnostic } from './diagnostics.ts';

type Model = monaco.editor.ITextModel;

const severities = {
  error: monaco.MarkerSeverity.Error,
  warning: monaco.MarkerSeverity.Warning,
  info: monaco.MarkerSeverity.Info,
};
const reported = new WeakMap<Model, readonly SourcedDiagnostic[]>();

export const problemsOf = (model: Model): SourcedDiagnostic[] => mergeDiagnostics(reported.get(model) ?? []);

function publish(model: Model, diagnostics: readonly SourcedDiagnostic[]): void {
  const shown = JSON.stringify(problemsOf(model));
  reported.set(model, diagnostics);
  const problems = problemsOf(model);
  // Setting markers closes an open quick fix menu.
  if (JSON.stringify(problems) === shown) return;
  const markers = problems.map(({ severity, source, message, ...place }) => ({
    ...rangeOf(place),
    severity: severities[severity],
    source,
    message,
  }));
  monaco.editor.setModelMarkers(model, 'drydock', markers);
}

/** Replaces the diagnostics from `source`, which is shown beside their messages. */
export function setMarkers(model: Model, source: string, diagnostics: readonly Diagnostic[]): void {
  if (model.isDisposed()) return;
  if (!reported.has(model))
    model.onDidChangeContent((event) => {
      const before = reported.get(model) ?? [];
      const after = lineEdits(event).reduce<readonly SourcedDiagnostic[]>(afterEdit, before);
      if (before.some((each, index) => each !== after[index])) publish(model, after);
    });
  const others = (reported.get(model) ?? []).filter((each) => each.source !== source);
  // Markers are plain text.
  const own = diagnostics.map((each) => ({ ...each, source, message: each.message.replaceAll('`', '"') }));
  publish(model, [...others, ...own]);
}

monaco.languages.registerCodeActionProvider('yaml', {
  provideCodeActions(model, { startLineNumber, endLineNumber }) {
    const actions = problemsOf(model).flatMap(({ line, endLine, fix }) => {
      if (!fix || line > endLineNumber || endLine < startLineNumber) return [];
      const edits = fix.edits.map((edit) => ({
        resource: model.uri,
        versionId: model.getVersionId(),
        textEdit: { range: rangeOf(edit), text: edit.text },
      }));
      return { title: fix.label, kind: 'quickfix', isPreferred: true, edit: { edits } };
    });
    return { actions, dispose() {} };
  },
});
