// Shows the API server's verdict on the open file, and renews it when the cluster changes. Compose files go to
// Compose's loader.

import { getAbortSignal, untrack } from 'svelte';
import { nameOf } from '../../../base/files/path.ts';
import type { ManifestFile } from '../../../tools/manifests/manifest.ts';
import { isComposeFile } from '../../../tools/manifests/tool-hint.ts';
import { indentationDiagnostics } from '../../../tools/manifests/validation/indentation.ts';
import { type Progress, Validator } from '../../../tools/manifests/validation/validator.ts';
import { later } from '../../state/page-time.ts';
import { backgroundFetch, withPageClock } from '../extensions/background-fetch.ts';
import type { Extension } from '../extensions/extension.ts';

const source = 'API server';
/** In ms. */
const refreshDelay = 500;
const retryDelay = 3000;

export const validationExtension: Extension = (host) => {
  const { connection, editorState, files } = host.features;
  const validator = new Validator(withPageClock(backgroundFetch(host.features)));

  /** The cursor's line, or the visible line nearest to it. */
  function focusLine(): number {
    const ranges = host.editor.getVisibleRanges();
    const line = host.editor.getPosition()?.lineNumber ?? 1;
    return Math.min(Math.max(line, ranges[0]?.startLineNumber ?? line), ranges.at(-1)?.endLineNumber ?? line);
  }

  $effect(() => {
    const { open: file, project } = host;
    const { cluster } = connection;
    const { namespace } = editorState;
    if (!file || !cluster || cluster.real || connection.readOnly) {
      if (file) untrack(() => host.setDiagnostics(source, file, []));
      validator.invalidate();
      return;
    }
    const isEdit = untrack(() => Boolean(files.get(file.name)?.passing && !editorState.session?.options.file));
    const input = { file, project, namespace, isEdit };
    const abort = new AbortController();
    const { signal } = abort;
    let isBusy = true;
    let isStale = false;

    // A change in the cluster does not abort a run, or a long file would never finish during a rollout.
    function refresh(delay: number): void {
      isStale = true;
      if (!isBusy) later(delay, run);
      isBusy = true;
    }

    async function run(): Promise<void> {
      if (signal.aborted) return;
      isStale = false;
      const progress: Progress = {
        line: focusLine(),
        turn: () => host.scheduler.turn(),
        report: (partial) => host.setDiagnostics(source, input.file, partial),
      };
      const diagnostics = await validator.validate(input, signal, progress).catch(() => undefined);
      if (signal.aborted) return;
      if (diagnostics) progress.report(diagnostics);
      isBusy = false;
      if (!diagnostics) refresh(retryDelay);
      else if (isStale) refresh(refreshDelay);
    }

    const unsubscribe = cluster.trace.subscribe((events) => {
      for (const { gate, subject } of events) {
        let droppedVerdicts = false;
        if (gate === 'process') droppedVerdicts = validator.invalidate();
        else if (gate === 'committed' && subject) droppedVerdicts = validator.invalidate(subject);
        if (droppedVerdicts) refresh(refreshDelay);
      }
    });
    void untrack(run);
    return () => {
      abort.abort();
      unsubscribe();
    };
  });

  function* checkIndentation(file: ManifestFile): Generator<void> {
    host.setDiagnostics('Indentation', file, yield* indentationDiagnostics(file));
  }

  $effect(() => {
    if (host.open) void host.scheduler.run(checkIndentation(host.open), getAbortSignal());
  });

  $effect(() => {
    // Another file of the project may complete this one.
    void host.project;
    const { open: file } = host;
    if (!file) return;
    const signal = getAbortSignal();
    const read = async (path: string) => {
      const found = untrack(() => files.get(nameOf(path)));
      return found?.kind === 'text' ? found.text : undefined;
    };
    void (async () => {
      const found = isComposeFile(file)
        ? await (await import('../../../tools/manifests/validation/compose.ts')).composeDiagnostics(file, read)
        : [];
      if (!signal.aborted) untrack(() => host.setDiagnostics('Compose', file, found));
    })();
  });
  return [];
};
