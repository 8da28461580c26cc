// The file tree's expanded folders, selection and clipboard, and the keys of the ARIA tree pattern.

import { SvelteSet } from 'svelte/reactivity';
import { dirname, home } from '../../../base/files/path.ts';
import type { EditorFiles } from '../../state/files/files.svelte.ts';
import { pageNow } from '../../state/page-time.ts';
import { indexFolders, type Row, visibleRows } from './tree-rows.ts';

const typeAheadTimeoutMs = 700;

/** Where something that is created, pasted or dropped at a row goes. */
export function folderOf(row: Row | undefined): string {
  if (!row) return home;
  return row.isFolder ? row.path : dirname(row.path);
}

export class Explorer {
  readonly expanded = new SvelteSet<string>();
  selection = $state.raw<ReadonlySet<string>>(new Set());
  clipboard = $state.raw<{ paths: string[]; isCut: boolean }>();
  readonly #files: EditorFiles;
  #focused = $state('');
  #anchor = '';
  #typed = { text: '', time: 0 };
  #revision = $state.raw({});
  readonly #folders = $derived.by(() => {
    void this.#revision;
    return indexFolders(this.#files);
  });
  readonly rows = $derived(visibleRows(this.#folders, this.expanded));
  /** The index of the focused row, or -1. */
  readonly index = $derived(this.rows.findIndex(({ path }) => path === this.#focused));
  readonly current = $derived(this.rows[this.index]);
  /** Only visible rows, so that no command acts on a hidden one. */
  readonly selected = $derived(this.rows.map(({ path }) => path).filter((path) => this.selection.has(path)));

  constructor(files: EditorFiles) {
    this.#files = files;
  }

  /** Watches folders and links. `files.names` covers regular files, without changing at each keystroke. */
  connect(): () => void {
    const { tree } = this.#files;
    return tree.subscribe((paths) => {
      if (paths.some((path) => tree.lstat(path)?.type !== 'file')) this.#revision = {};
    });
  }

  select(path: string, mode?: 'range' | 'toggle'): void {
    this.#focused = path;
    const from = mode === 'range' ? this.rows.findIndex((row) => row.path === this.#anchor) : -1;
    if (from >= 0) {
      const range = this.rows.slice(Math.min(from, this.index), Math.max(from, this.index) + 1);
      this.selection = new Set(range.map((row) => row.path));
      return;
    }
    const selection = new Set(mode === 'toggle' ? this.selection : []);
    if (selection.has(path)) selection.delete(path);
    else selection.add(path);
    this.selection = selection;
    this.#anchor = path;
  }

  selectAll(): void {
    this.selection = new Set(this.rows.map(({ path }) => path));
  }

  reveal(path: string): void {
    for (let parent = dirname(path); parent !== '/' && parent !== home; parent = dirname(parent))
      this.expanded.add(parent);
    this.select(path);
  }

  toggle(path: string): void {
    if (this.expanded.has(path)) this.expanded.delete(path);
    else this.expanded.add(path);
  }

  /** Returns whether the key is one that navigates. */
  navigate({ key, shiftKey }: KeyboardEvent, pageSize: number): boolean {
    const { rows, index, current } = this;
    const steps: Record<string, number> = {
      ArrowDown: 1,
      ArrowUp: -1,
      PageDown: pageSize,
      PageUp: -pageSize,
      Home: -Infinity,
      End: Infinity,
    };
    const step = steps[key];
    let next: Row | undefined;
    if (step) next = rows[Math.max(0, Math.min(rows.length - 1, index + step))];
    else if (key.length === 1) next = this.#typeAhead(key.toLowerCase());
    else if (current && key === 'ArrowLeft') next = this.#collapseOrFindParent(current);
    else if (current && key === 'ArrowRight') next = this.#expandOrFindChild(current);
    else return false;
    if (next) this.select(next.path, step && shiftKey ? 'range' : undefined);
    return true;
  }

  #collapseOrFindParent({ path, isFolder }: Row): Row | undefined {
    if (isFolder && this.expanded.has(path)) {
      this.expanded.delete(path);
      return undefined;
    }
    return this.rows.find((row) => row.path === dirname(path));
  }

  #expandOrFindChild({ path, isFolder, level }: Row): Row | undefined {
    if (isFolder && !this.expanded.has(path)) {
      this.expanded.add(path);
      return undefined;
    }
    const below = this.rows[this.index + 1];
    return below?.level === level + 1 ? below : undefined;
  }

  #typeAhead(key: string): Row | undefined {
    const continuesTyping = pageNow() - this.#typed.time < typeAheadTimeoutMs;
    const text = continuesTyping ? this.#typed.text + key : key;
    this.#typed = { text, time: pageNow() };
    const matches = ({ label }: Row) => label.toLowerCase().startsWith(text);
    // A first letter moves to the next match, whereas a longer prefix may still match the focused row.
    const start = text === key ? this.index + 1 : Math.max(0, this.index);
    return this.rows.slice(start).find(matches) ?? this.rows.find(matches);
  }
}
