// What other features and extensions can ask of the editor.

import type { Component } from 'svelte';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Place } from '../../../tools/kubectl/advice/locate.ts';
import { examMode } from '../exam-mode.svelte.ts';
import type { Features } from '../features.ts';
import type { Outcome } from './apply.ts';
import type { EditSession } from './edit-session.svelte.ts';

type Dependencies = Pick<Features, 'commands' | 'connection' | 'files' | 'layout'>;

/** What the editor needs to test an assignment's program. */
interface ProgramTests {
  readonly assignment: string;
  readonly file: string;
  readonly isExplorable: boolean;
  readonly running: object | undefined;
  readonly program: { readonly others: readonly unknown[]; readonly hasNewer: boolean };
  testCurrent(): void;
  cancel(): void;
  showVersions(): void;
}

export class EditorState {
  /** Shown above the editor's text. While it sets `isRendered`, it takes the place of the text and the footer. */
  viewer = $state.raw<Component<{ isRendered: boolean }, object, 'isRendered'>>();
  /** The field to highlight in the editor. */
  highlightedField = $state.raw<{ file: string; path: string } | undefined>();
  /** Where the cursor is to move in the open file. The editor clears it. */
  revealed = $state.raw<Place | undefined>();
  /** False while a lesson turns off dry runs, references and live status. */
  assistance = $state(true);
  /** A lesson is loading, so `assistance` is not known yet. */
  awaitsLesson = $state(false);
  /** The tests of the open assignment. */
  tests = $state.raw<ProgramTests | undefined>();
  working = $state<'apply' | 'delete' | ''>('');
  /** The result of each file's last Apply or Delete. */
  outcomes = $state.raw<Readonly<Record<string, Outcome>>>({});
  /** The buffers that commands are waiting for. */
  sessions = $state.raw<readonly EditSession[]>([]);
  /** Uses a textarea instead of Monaco. */
  readonly plain: boolean;
  readonly #page: Dependencies;

  constructor(page: Dependencies, plain = false) {
    this.#page = page;
    this.plain = plain;
  }

  /** Reactive: the namespace of objects that name none. */
  get namespace(): string {
    return this.#page.commands.namespace;
  }

  /**
   * The open file's outcome, unless the file has changed since. A fix replaces the whole text, so it would undo that
   * change.
   */
  get currentOutcome(): Outcome | undefined {
    const { files } = this.#page;
    const outcome = this.outcomes[files.openName];
    return outcome && outcome.text === files.open?.text ? outcome : undefined;
  }

  /** Opens a file and moves the cursor. */
  reveal(name: string, place: Place): void {
    const { files, layout } = this.#page;
    if (!files.get(name)) return;
    files.show(name);
    this.revealed = place;
    layout.editorFocus++;
  }

  /** Shows the editor, and selects a line of a file. */
  revealLine(name: string, line: number): void {
    const pastLastColumn = 1000;
    this.#page.layout.show('editor');
    this.reveal(name, { line, column: 1, endLine: line, endColumn: pastLastColumn });
  }

  /** Applies a file, or only `text`, which is one of its objects as YAML or JSON. */
  apply(name: string, text?: string): Promise<void> {
    return this.#run('apply', name, text);
  }

  /** Deletes a file's objects from the cluster. */
  delete(name: string): Promise<void> {
    return this.#run('delete', name);
  }

  setOutcome(name: string, outcome: Outcome | undefined): void {
    const { [name]: _, ...others } = this.outcomes;
    this.outcomes = outcome ? { ...others, [name]: outcome } : others;
  }

  async #run(verb: 'apply' | 'delete', name: string, text?: string): Promise<void> {
    const { commands, connection, files } = this.#page;
    if (!connection.cluster) await commands.waitForCluster();
    const { cluster } = connection;
    const file = files.get(name);
    if (!file || !cluster || this.working) return;
    this.working = verb;
    try {
      const { applyOrDelete } = await import('./apply.ts');
      // Even when quoted, -f splits its value at commas and takes "-" for standard input.
      const needsStdin = name.includes(',') || name === '-';
      const input = text ?? (needsStdin ? file.text : undefined);
      const withInput = (args: string[]) => (input !== undefined && args[1] === '-f' ? args.with(2, '-') : args);
      const outcome = await applyOrDelete(
        verb,
        file,
        (args, fetch) =>
          commands.kubectl(text === undefined ? withInput(args) : [verb, '-f', '-'], fetch, undefined, input),
        (path, init) => cluster.fetch(path, init),
        commands.kubectlIo().realCluster,
      );
      if (examMode.on) outcome.problems = [];
      this.setOutcome(name, { ...outcome, text: file.text, isPartial: text !== undefined });
      if (verb === 'apply' && outcome.ok && text === undefined) files.markApplied(file);
    } catch (error) {
      this.setOutcome(name, { ok: false, done: [], failed: [messageOf(error)], problems: [] });
    } finally {
      this.working = '';
    }
  }

  /** The session of the open file. */
  get session(): EditSession | undefined {
    return this.sessions.find(({ name }) => name === this.#page.files.openName);
  }
}
