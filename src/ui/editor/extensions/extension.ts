// What the editor gives to its extensions. They load after the user first interacts with it.

import type * as monaco from 'monaco-editor/editor';
import type { Diagnostic } from '../../../tools/manifests/diagnostic.ts';
import type { ManifestFile } from '../../../tools/manifests/manifest.ts';
import type { Features } from '../../state/features.ts';
import type { Scheduler } from './scheduler.ts';

/** An action or a label after the end of a line. Lenses of one line are shown side by side. */
export interface Lens {
  /** 0 is the space above the first line. */
  line: number;
  title: string;
  tooltip?: string;
  /** The accessible name of an action whose title is not unique. */
  label?: string;
  /** The colour of a status dot. */
  tone?: 'neutral' | 'ready' | 'waiting' | 'failed';
  disabled?: boolean;
  /** Receives the line that edits have since moved the lens to. */
  run?(line: number): void;
}

export interface ExtensionHost {
  readonly editor: monaco.editor.IStandaloneCodeEditor;
  readonly features: Features;
  /** The scheduler for work that grows with the file or the project. */
  readonly scheduler: Scheduler;
  /** Reactive: the open file, parsed once typing pauses. Undefined unless it is a manifest within the size limits. */
  readonly open: ManifestFile | undefined;
  /** Reactive: all such files of the sandbox, parsed in the background. Those nearest to the open file come first. */
  readonly project: readonly ManifestFile[];
  /** Replaces the diagnostics from `source`. Ignored if the file has changed since it was parsed. */
  setDiagnostics(source: string, file: ManifestFile, diagnostics: readonly Diagnostic[]): void;
  setLenses(source: string, file: ManifestFile, lenses: readonly Lens[]): void;
  /** The file's model, created if necessary. */
  modelOf(name: string): monaco.editor.ITextModel | undefined;
  nameOf(uri: monaco.Uri): string;
}

/**
 * Runs in an effect root, so it can use `$effect`. The host disposes of what it returns, its diagnostics and its
 * lenses.
 */
export type Extension = (host: ExtensionHost) => monaco.IDisposable[];
