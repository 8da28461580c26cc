// The editor's reactive view of the sandbox's file tree. It adds the order of the files, the tabs and what was last
// applied, which are settings of the sandbox.

import { FileTree } from '../../../base/files/file-tree.ts';
import {
  absolute,
  basename,
  dirname,
  divertPath,
  home,
  isWithin,
  lessonStash,
  nameOf,
  pathOf,
} from '../../../base/files/path.ts';
import type { ShellFiles } from '../../../base/files/shell-files.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { checksum } from '../../../base/lib/encoding/checksum.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { readStored, writeStored } from '../../../cluster/storage/index.ts';
import { ownPaper } from '../exam-mode.svelte.ts';
import { debounced, repeat } from '../page-time.ts';
import { commandFiles } from './command-files.ts';
import { EditorFile, numberedName, withFormatOf } from './editor-file.ts';
import { PendingWrites } from './pending-writes.ts';
import { samples } from './samples.ts';
import { Tabs } from './tabs.svelte.ts';

/** Further files are sorted by name after a reload. */
const maxOrdered = 500;
const saveDelayMs = 300;
const retryIntervalMs = 3000;

interface FileSource {
  tree: FileTree;
  /** The sandbox has never had files, so it gets the samples. */
  isNew: boolean;
  /** Why IndexedDB is not in use. The tree is then a substitute, which may lack the stored files. */
  error?: unknown;
}

export class EditorFiles {
  readonly tree: FileTree;
  readonly openError: string | undefined;
  /** The files on the user's computer that Ctrl-S overwrites. A new file must not inherit one with its name. */
  readonly handles = new Map<string, FileSystemFileHandle | undefined>();
  readonly #pending: PendingWrites;
  readonly #names = new Set<string>();
  /** The files of `kubectl edit`. Commands find them in the tree, and a hold keeps them out of storage. */
  readonly #passing = new Map<string, { abort(): void }>();
  /** The checksum of each file when it was last applied. */
  readonly #applied = new Map<string, number>();
  readonly #saveSettings = debounced(saveDelayMs, () => this.#writeSettings());
  readonly tabs = new Tabs(this.#saveSettings, (name) => this.#passing.has(name));
  /** Replaced by every change, including each keystroke. */
  #revision = $state.raw({});
  #namesRevision = $state.raw({});

  constructor({ tree, isNew, error }: FileSource = { tree: new FileTree(), isNew: true }) {
    this.tree = tree;
    this.openError = error ? messageOf(error) : undefined;
    this.#pending = new PendingWrites(tree, (name) => this.#refresh(name));
    if (!tree.lstat(home) && tree.stat(dirname(home))?.type !== 'file') tree.mkdir(home, { recursive: true });
    if (this.stored) this.#pending.replayJournal();
    const found = new Set([...this.#namesInTree(), ...this.#names]);
    this.#names.clear();
    for (const name of [readStored<string[]>('files', [])].flat()) if (found.has(name)) this.#names.add(name);
    for (const name of [...found].sort()) this.#names.add(name);
    // Earlier releases stored the applied text itself.
    for (const [name, value] of Object.entries(readStored<Record<string, string | number>>('applied', {}) ?? {}))
      this.#applied.set(name, typeof value === 'string' ? checksum(toBytes(value)) : value);
    if (this.#applied.size > 0) this.#saveSettings();
    tree.subscribe((paths) => {
      for (const path of paths) this.#refresh(nameOf(path));
    });
    if (isNew && !ownPaper) for (const { name, text } of samples) if (!found.has(name)) this.#pending.write(name, text);
    this.tabs.restore(this.names, this.stored ? readStored('file-tabs', null) : null, readStored('file-open', ''));
  }

  /** Retries failed writes and saves on page hide, until the returned function is called. */
  connect(): () => void {
    const save = () => {
      this.#saveSettings.flush();
      if (this.stored) this.#pending.writeJournal();
    };
    addEventListener('pagehide', save);
    document.addEventListener('visibilitychange', save);
    const stopRetrying = repeat(retryIntervalMs, () => {
      if (this.unsaved.length > 0) void this.flush();
    });
    return () => {
      removeEventListener('pagehide', save);
      document.removeEventListener('visibilitychange', save);
      stopRetrying();
      this.#saveSettings.flush();
    };
  }

  /** Stores pending changes. Never rejects: check `storageFailed`. */
  flush(): Promise<void> {
    this.#saveSettings.flush();
    return this.#pending.flush();
  }

  /** Whether these are the sandbox's stored files. If not, no setting about them may be written. */
  get stored(): boolean {
    return this.openError === undefined;
  }

  /** The files whose latest text is in the editor only. */
  get unsaved(): { name: string; error: string }[] {
    void this.#revision;
    return this.#pending.failures.map(([name, { error = '' }]) => ({ name, error }));
  }

  get storageFailed(): boolean {
    return !this.stored || this.unsaved.length > 0;
  }

  /** The regular files, oldest first. */
  get names(): string[] {
    void this.#namesRevision;
    return [...this.#names];
  }

  /** The temporary files that commands are waiting for. They cannot be closed, moved or deleted in the editor. */
  get passing(): string[] {
    void this.#namesRevision;
    return [...this.#passing.keys()];
  }

  get list(): EditorFile[] {
    return this.names.flatMap((name) => this.get(name) ?? []);
  }

  /** Empty if no tab is open. */
  get openName(): string {
    return this.tabs.active;
  }

  get open(): EditorFile | undefined {
    return this.get(this.openName);
  }

  get(given: string): EditorFile | undefined {
    void this.#revision;
    const name = this.#resolve(given);
    const text = this.#pending.textOf(name);
    const path = pathOf(name);
    const passing = this.#passing.has(name);
    if (text !== undefined) return new EditorFile(name, text, passing);
    return this.tree.stat(path)?.type === 'file' ? new EditorFile(name, this.tree.readFile(path), passing) : undefined;
  }

  /** Records a successful apply. */
  markApplied({ name, bytes }: EditorFile): void {
    this.#applied.set(name, checksum(bytes));
    this.#settingsChanged();
  }

  changedSinceApplied(name: string): boolean {
    void this.#revision;
    const file = this.#applied.has(name) ? this.get(name) : undefined;
    return file !== undefined && checksum(file.bytes) !== this.#applied.get(name);
  }

  show(given: string, { preview = false } = {}): void {
    const name = this.#resolve(given);
    if (this.#names.has(name)) this.tabs.open(name, preview);
  }

  /** Records an edit by the user, keeping the file's byte order mark and line endings. */
  typed(name: string, edited: string): void {
    const before = this.get(name);
    if (before?.kind !== 'text') return;
    const text = withFormatOf(before.text, edited);
    if (text === before.text) return;
    this.tabs.keep(name);
    this.#pending.write(name, text, true);
  }

  /** Creates or replaces a file and shows it. Returns its name: a passing file gets one that is free. */
  put(given: string, text: string, passing = false): string {
    const name = passing ? this.freeName(given) : this.#resolve(given);
    if (passing) {
      this.tree.mkdir(home, { recursive: true });
      this.#passing.set(name, this.tree.hold(pathOf(name)));
    }
    this.#pending.write(name, text);
    this.show(name);
    return name;
  }

  /** Creates an empty file with a free name. */
  create(): string {
    return this.put(this.freeName('untitled.yaml'), '');
  }

  freeName(name: string): string {
    return numberedName(name, (each) => this.exists(each));
  }

  /** Earlier releases allowed both `a` and `a/b`. As in their migration, the second goes to `a.recovered/b`. */
  storableName(name: string): string {
    const path = absolute(name, home);
    const isTaken = (each: string, isLast: boolean) => this.tree.stat(each)?.type === (isLast ? 'directory' : 'file');
    const diverted = divertPath(path, 'recovered', isTaken);
    return diverted === path ? name : diverted;
  }

  /** Whether a file, folder or symbolic link has this name. */
  exists(name: string): boolean {
    return this.#names.has(name) || this.tree.lstat(pathOf(name)) !== undefined;
  }

  /** Moves a file or folder, creating missing parents. Throws a FileError. */
  move(from: string, target: string): void {
    const folder = dirname(pathOf(target));
    this.tree.mkdir(folder, { recursive: true });
    const to = nameOf(absolute(basename(target), this.tree.realpath(folder)));
    this.trackMove(from, to, () => {
      if (this.tree.lstat(pathOf(from))) this.tree.rename(pathOf(from), pathOf(to));
    });
    void this.flush();
  }

  /** Runs `rename`, and lets the order, tabs, handles, unsaved text and applied checksums follow the files. */
  trackMove(from: string, to: string, rename: () => void): void {
    const source = pathOf(from);
    const moved = (name: string) =>
      isWithin(pathOf(name), source) ? nameOf(pathOf(to) + pathOf(name).slice(source.length)) : name;
    const { names, preview, recent = [] } = this.tabs.saved;
    const handles = [...this.handles].filter(([name]) => moved(name) !== name);
    const order = [...this.#names].map(moved);
    rename();
    this.#pending.move(from, to);
    // Adding each name again restores the order from before the move.
    for (const name of order) if (this.#names.delete(name)) this.#names.add(name);
    this.#namesRevision = {};
    for (const [name, handle] of handles) this.handles.set(moved(name), handle);
    for (const [name, applied] of [...this.#applied])
      if (moved(name) !== name && this.#applied.delete(name)) this.#applied.set(moved(name), applied);
    const tabs = { names: names.map(moved), preview: moved(preview), recent: recent.map(moved) };
    if (names.some((name) => moved(name) !== name)) this.tabs.restore(this.names, tabs, tabs.recent[0] ?? '');
    this.#settingsChanged();
  }

  remove(given: string): void {
    if (!this.get(given) && !this.#passing.has(given)) return;
    const name = nameOf(absolute(given, home));
    this.#applied.delete(name);
    this.#passing.get(name)?.abort();
    this.#passing.delete(name);
    if (this.tree.stat(pathOf(name))?.type === 'file') this.tree.remove(pathOf(name));
    this.#pending.discard(name);
  }

  /** The files for kubectl and the shell. They read unsaved text too, and a manifest that they create is shown. */
  forKubectl(): ShellFiles {
    return commandFiles(this, this.#pending);
  }

  /** The name under which a file is listed: without "./" or symbolic links. */
  #resolve(name: string): string {
    const path = pathOf(name);
    return nameOf(this.tree.stat(path) ? this.tree.realpath(path) : absolute(name, home));
  }

  *#namesInTree(): Iterable<string> {
    for (const [path, { type }] of this.tree.walk('/'))
      if (type === 'file' && !path.startsWith(`${lessonStash}/`)) yield nameOf(path);
  }

  #refresh(name: string): void {
    const isFile = this.#pending.textOf(name) !== undefined || this.tree.lstat(pathOf(name))?.type === 'file';
    const count = this.#names.size;
    if (isFile && !name.startsWith(`${lessonStash}/`)) this.#names.add(name);
    else this.#names.delete(name);
    if (!isFile) this.handles.delete(name);
    this.#revision = {};
    if (this.#names.size === count) return;
    if (!isFile) this.tabs.close(name);
    this.#namesRevision = {};
    this.#saveSettings();
  }

  #settingsChanged(): void {
    this.#revision = {};
    this.#saveSettings();
  }

  #writeSettings(): void {
    if (!this.stored) return;
    writeStored('applied', Object.fromEntries([...this.#applied].filter(([name]) => this.#names.has(name))));
    writeStored('files', this.names.filter((name) => !this.#passing.has(name)).slice(0, maxOrdered));
    writeStored('file-tabs', this.tabs.saved);
    writeStored('file-open', this.openName);
  }
}
