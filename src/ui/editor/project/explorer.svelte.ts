// The file tree's expanded folders, selection and clipboard, and the keys of the ARIA tree pattern.

import { SvelteSet } from 'svelte/reactivity';
import { dirname, home } from '../../../files/path.ts';
import type { EditorFiles } from '../../state/files/files.svelte.ts';
import { pageNow } from '../../state/page-time.ts';
import { indexFolders, type Row, visibleRows } from './tree-rows.ts';

const typeAheadTimeout = 700;

/** Where something that is created, pasted or dropped at a row goes. */
export const folderOf = (row: Row | undefined): string => (row?.isFolder ? row.path : row ? dirname(row.path) : home);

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
  /** Of the focused row, or -1. */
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
    if (!selection.delete(path)) selection.add(path);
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
    if (!this.expanded.delete(path)) this.expanded.add(path);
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
    else if (!current || (key !== 'ArrowLeft' && key !== 'ArrowRight')) return false;
    else if (current.isFolder && this.expanded.has(current.path) === (key === 'ArrowLeft')) this.toggle(current.path);
    else if (key === 'ArrowLeft') next = rows.find(({ path }) => path === dirname(current.path));
    else if (rows[index + 1]?.level === current.level + 1) next = rows[index + 1];
    if (next) this.select(next.path, step && shiftKey ? 'range' : undefined);
    return true;
  }

  #typeAhead(key: string): Row | undefined {
    const text = (pageNow() - this.#typed.time < typeAheadTimeout ? this.#typed.text : '') + key;
    this.#typed = { text, time: pageNow() };
    const matches = ({ label }: Row) => label.toLowerCase().startsWith(text);
    return this.rows.slice(Math.max(0, this.index + Number(text === key))).find(matches) ?? this.rows.find(matches);
  }
}
