// A buffer that a command such as vi or `kubectl edit` waits for. The buffer is a temporary file in the editor.
// Its unwritten changes are mirrored to a swap file, which outlives a reload or an interrupt.

import { CliError } from '../../../base/command/errors.ts';
import { nameOf, swapDirectory } from '../../../base/files/path.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { EditOptions } from '../../../tools/kubectl/io.ts';
import { bufferOrigins } from '../../../tools/manifests/buffer-names.ts';
import type { EditorFiles } from '../files/files.svelte.ts';

/** As in Vim, the last line ends with a newline unless the buffer is empty. */
function terminated(text: string): string {
  if (text === '' || text === '\n') return '';
  return text.endsWith('\n') ? text : `${text}\n`;
}

const kubectlEditName = /^kubectl-edit-(?<stem>.*?)(\.ya?ml)?$/;
const unsafeInFileName = /[^\p{L}\p{N}._-]/gu;
/** The ending of a swap file whose usual name was taken. */
const numberedSwapEnding = /\.swp\.\d+$/;
const maxSwapStemLength = 200;

/** Flattens a file's path into one name in the swap directory, with "+" for each slash. */
function swapNameOf(path: string): string {
  const flattened = path.replace(/[%+]/g, encodeURIComponent).replaceAll('/', '+');
  return `${swapDirectory}/${flattened.slice(-maxSwapStemLength)}.swp`;
}

export class EditSession {
  /** The name of the temporary file. */
  readonly name: string;
  readonly title: string;
  readonly options: EditOptions;
  /** See `KubectlIo.edit`. */
  readonly result: Promise<string | undefined>;
  message = $state.raw<{ text: string; isError?: boolean }>();
  /** Keys that Vim has not handled yet, encoded as by a terminal. */
  typeahead = $state('');
  /** Keys wait while a file is being read or written. */
  busy = $state(false);
  /** Vim keys are on but not ready, so the buffer must not receive input. */
  loading = $state(false);
  /** The newest swap file of an earlier session. */
  recoverable = $state<string>();
  ended = false;
  wasShown = false;
  /** Vim commands to run whenever the buffer is shown, and those to run only once. */
  readonly settings: string[];
  readonly startup: string[];
  readonly #files: EditorFiles;
  /** The usual name of the swap file, and the one that this session has created. */
  readonly #swapName: string;
  #swap = '';
  readonly #initial: string;
  #saved = $state('');
  #wasWritten = false;
  #resolve!: (result: string | undefined | Promise<never>) => void;

  constructor(files: EditorFiles, text: string, name: string, options: EditOptions = {}) {
    this.#files = files;
    this.#initial = text;
    this.#saved = text;
    this.options = options;
    this.settings = [...(options.vimrc ?? [])];
    this.startup = [...(options.commands ?? [])];
    this.title = name.replace(/^kubectl-edit-/, '');
    const file = name.replace(kubectlEditName, '$<stem>.yaml').replace(unsafeInFileName, '-');
    this.name = files.put(`edit-${file}`, text, true);
    if (options.file) bufferOrigins.set(this.name, nameOf(`/${options.file.id}`));
    this.#swapName = swapNameOf(options.file?.id ?? file);
    this.recoverable = files.names.findLast((each) => each.replace(numberedSwapEnding, '.swp') === this.#swapName);
    if (options.file?.isNew) this.message = { text: `"${this.title}" [New]` };
    this.result = new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  get text(): string {
    return this.#files.get(this.name)?.text ?? this.#saved;
  }

  get modified(): boolean {
    return terminated(this.text) !== terminated(this.#saved);
  }

  fail(text: string): void {
    this.message = { text, isError: true };
  }

  /** Runs a file operation, and shows its error. Resolves with whether it succeeded. */
  async attempt(operation: () => Promise<void>): Promise<boolean> {
    this.busy = true;
    try {
      await operation();
      return true;
    } catch (error) {
      // Keys typed in the meantime assumed success, and may have been meant for the shell.
      this.typeahead = '';
      this.fail(messageOf(error));
      return false;
    } finally {
      this.busy = false;
    }
  }

  /** `:w`, or with `quit`, `:wq`. */
  write({ name = '', force = false, quit = false } = {}): Promise<boolean> {
    const { file, writeCopy } = this.options;
    const text = file ? terminated(this.text) : this.text;
    return this.attempt(async () => {
      if (name && !file?.isNamed(name)) {
        if (!writeCopy) throw new Error('This command cannot write other files');
        await writeCopy(name, text, force);
      } else {
        await file?.write(text, force, name);
        this.#saved = text;
        this.#wasWritten = true;
      }
      const size = `${text.split('\n').length - 1}L, ${toBytes(text).length}B`;
      this.message = { text: `"${name || this.title}" ${size} written` };
      if (quit) this.quit(true);
    });
  }

  /** The Save button. */
  async save(): Promise<void> {
    await this.write({ quit: true });
  }

  quit(force = false): void {
    if (this.modified && !force) {
      this.typeahead = '';
      this.fail('E37: No write since last change (add ! to override)');
      return;
    }
    const hasResult = this.#wasWritten || this.options.file;
    this.#end(hasResult ? this.#saved : undefined);
  }

  /** `:cq`. */
  quitWithError(): void {
    this.#end(this.options.file ? undefined : Promise.reject(new CliError('there was a problem with the editor "vi"')));
  }

  cancel(): void {
    this.typeahead = '';
    this.#end(undefined);
  }

  /** Ends the session from outside. Returns the swap file, if there are unwritten changes. */
  interrupt(): string | undefined {
    this.updateSwap();
    this.typeahead = '';
    this.#end(undefined, true);
    return this.#swap || undefined;
  }

  /** `:e!`. */
  revert(): Promise<boolean> {
    return this.attempt(async () => {
      this.#saved = (await this.options.file?.read()) ?? this.#saved;
      this.#files.typed(this.name, this.#saved);
    });
  }

  recover(): void {
    const swap = this.recoverable && this.#files.get(this.recoverable);
    if (swap) this.#files.typed(this.name, swap.text);
    else this.fail(`E305: No swap file found for ${this.title}`);
    this.deleteRecoverable();
  }

  deleteRecoverable(): void {
    if (this.recoverable) this.#files.remove(this.recoverable);
    this.recoverable = undefined;
  }

  updateSwap(): void {
    const files = this.#files;
    if (this.ended || !files.get(this.name)) return;
    // Without a file, :w stores nothing until the session ends.
    const stored = this.options.file ? this.#saved : this.#initial;
    try {
      if (terminated(this.text) === terminated(stored)) this.#removeSwap();
      else if (this.#swap && files.exists(this.#swap)) files.typed(this.#swap, this.text);
      else {
        files.tree.mkdir(swapDirectory, { recursive: true });
        this.#swap = this.#swapName;
        for (let i = 2; files.exists(this.#swap); i++) this.#swap = `${this.#swapName}.${i}`;
        files.tree.writeFile(this.#swap, '');
        files.typed(this.#swap, this.text);
      }
    } catch (error) {
      this.fail(`E303: Unable to open swap file for "${this.title}", recovery impossible: ${messageOf(error)}`);
    }
  }

  #removeSwap(): void {
    if (this.#swap) this.#files.remove(this.#swap);
    this.#swap = '';
  }

  #end(result: string | undefined | Promise<never>, keepSwap = false): void {
    if (this.ended) return;
    this.ended = true;
    if (!keepSwap) this.#removeSwap();
    this.#files.remove(this.name);
    bufferOrigins.delete(this.name);
    this.#resolve(result);
  }
}
