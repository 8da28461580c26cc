// Creates, moves, copies and deletes files and folders, given by absolute paths. No operation replaces a file.

import {
  absolute,
  basename,
  dirname,
  isWithin,
  lessonStash,
  nameOf,
  pathOf,
  unusedPath,
} from '../../../base/files/path.ts';
import { trashLimits } from '../../../base/files/trash.ts';
import { counted } from '../../common/counted.ts';
import type { EditorFiles } from '../../state/files/files.svelte.ts';
import { restore } from './recover.ts';

export interface Notice {
  text: string;
  undo?: (() => Result | Promise<Result>) | undefined;
}
/** What to tell the user after an operation. An empty string shows nothing. */
export type Result = Notice | string;

const maxNameLength = 1000;
/** A name must not end with a dot or a slash. */
const validName = /^[\p{L}\p{M}\p{N}_./-]*[\p{L}\p{M}\p{N}_-]$/u;
const emptyOrDotSegment = /\/\/|(^|\/)\.\.?\//;

const summarize = (paths: string[]) => (paths.length === 1 ? nameOf(paths[0]!) : counted(paths.length, 'item'));

/** Whether one of `roots` is `path` or contains it. */
const isCovered = (path: string, roots: Set<string>): boolean =>
  path !== '/' && (roots.has(path) || isCovered(dirname(path), roots));

function outermost(paths: string[]): string[] {
  const roots = new Set(paths);
  return paths.filter((path) => !isCovered(dirname(path), roots));
}

export class Operations {
  readonly #files: EditorFiles;

  constructor(files: EditorFiles) {
    this.#files = files;
  }

  /** Validates a name typed in `folder`, for a new entry or for the one at `current`. */
  nameProblem(typed: string, folder: string, current?: string): string | undefined {
    const path = absolute(typed, folder);
    if (path === current) return undefined;
    if (!typed) return 'Enter a name';
    if (!validName.test(typed) || emptyOrDotSegment.test(typed))
      return 'Use only letters, digits, - _ . and / for folders';
    return typed.length > maxNameLength ? 'This name is too long' : this.#targetProblem(path, current);
  }

  create(path: string, isFolder: boolean): Result {
    const problem = this.#targetProblem(path);
    if (problem) throw new Error(`${problem}.`);
    if (isFolder) this.#files.tree.mkdir(path, { recursive: true });
    else this.#files.put(path, '');
    return '';
  }

  rename(from: string, to: string): Result {
    return from === to ? '' : this.#move([[from, to]]);
  }

  moveInto(paths: string[], folder: string): Result {
    const sources = outermost(paths).filter((path) => dirname(path) !== folder);
    if (sources.length === 0) return '';
    const moves = sources.map((from): [string, string] => [from, `${folder}/${basename(from)}`]);
    this.#move(moves);
    return {
      text: `Moved ${summarize(sources)} to ${nameOf(folder)}.`,
      undo: () => this.#move(moves.map(([from, to]) => [to, from])),
    };
  }

  /** A copy whose name is taken becomes NAME.copy.EXT. */
  async copyInto(paths: string[], folder: string): Promise<Result> {
    const files = this.#files;
    const { tree } = files;
    const exists = (path: string) => files.exists(nameOf(path));
    const copies: string[] = [];
    tree.batch(() => {
      for (const source of outermost(paths)) {
        if (!exists(source)) throw new Error(`${nameOf(source)} no longer exists.`);
        const wanted = `${source === folder ? dirname(folder) : folder}/${basename(source)}`;
        const target = exists(wanted) ? unusedPath(wanted, 'copy', exists) : wanted;
        for (const path of this.#subtree(source)) {
          const { type, mode = 0o644 } = tree.lstat(path) ?? {};
          const copy = target + path.slice(source.length);
          if (type === 'directory') tree.mkdir(copy, { mode });
          else if (type === 'symlink') tree.symlink(tree.readlink(path), copy);
          else tree.writeFile(copy, files.get(path)!.bytes, { mode });
        }
        copies.push(target);
      }
    });
    await tree.sync();
    return `Created ${summarize(copies)}.`;
  }

  /** Asks first, unless there is no content to lose. */
  async delete(paths: string[]): Promise<Result> {
    const files = this.#files;
    const { tree } = files;
    const roots = new Set(outermost(paths));
    for (const path of roots) this.#checkSource(path);
    const names = files.names.filter((name) => isCovered(pathOf(name), roots));
    const bytes = names.reduce((sum, name) => sum + files.get(name)!.bytes.length, 0);
    const fitsInTrash = bytes <= trashLimits.bytes && names.length <= trashLimits.items && !files.storageFailed;
    const hasFolder = names.some((name) => !roots.has(pathOf(name)));
    const subject = summarize([...roots]) + (hasFolder ? ` (${counted(names.length, 'file')})` : '');
    const recovery = fitsInTrash
      ? 'To undo this, use Files > Recover files.'
      : 'The trash has no room, so this may be permanent.';
    if (bytes > 0 && !confirm(`Delete ${subject}? ${recovery} Objects remain in the cluster.`)) return '';

    // The trash keeps neither folders nor symbolic links.
    const entries = [...roots].flatMap((root) => this.#subtree(root));
    const ofType = (type: string) => entries.filter((path) => tree.lstat(path)?.type === type);
    const folders = ofType('directory');
    const links = ofType('symlink').map((path) => [path, tree.readlink(path)] as const);
    const earlier = new Set(tree.trash.list().map(({ id }) => id));
    const shell = files.forKubectl();
    await Promise.all([...roots].map((path) => shell.remove(path, { recursive: true })));
    const versions = tree.trash.list().filter(({ id }) => !earlier.has(id));
    const undo = async () => {
      const restored = await restore(files, versions);
      for (const path of folders) if (!this.#targetProblem(path)) tree.mkdir(path, { recursive: true });
      for (const [path, target] of links) if (!this.#targetProblem(path)) tree.symlink(target, path);
      return restored.length > 0 ? `Restored ${summarize(restored)}.` : '';
    };
    return { text: `Deleted ${subject}.`, undo: fitsInTrash ? undo : undefined };
  }

  /** Checks every move before making the first. */
  #move(moves: [from: string, to: string][]): Result {
    const targets = new Set<string>();
    for (const [from, to] of moves) {
      this.#checkSource(from);
      const problem = targets.has(to) ? `Two items are named ${basename(to)}` : this.#targetProblem(to, from);
      if (problem) throw new Error(`${problem}. Nothing was moved.`);
      targets.add(to);
    }
    for (const [from, to] of moves) this.#files.move(nameOf(from), to);
    return '';
  }

  #subtree(path: string): string[] {
    const { tree } = this.#files;
    return [path, ...(tree.lstat(path)?.type === 'directory' ? tree.walk(path).map(([each]) => each) : [])];
  }

  #checkSource(path: string): void {
    const name = this.#files.passing.find((each) => isWithin(pathOf(each), path));
    if (!this.#files.exists(nameOf(path))) throw new Error(`${nameOf(path)} no longer exists.`);
    if (name) throw new Error(`The terminal is waiting for ${name}. Finish editing it first.`);
    // The tree does not show the lessons' stash or the home directory inside their parent folders.
    if (isWithin(lessonStash, path) || isWithin(pathOf(''), path)) throw new Error(`${path} is a system folder.`);
  }

  #targetProblem(path: string, source?: string): string | undefined {
    const files = this.#files;
    if (files.exists(nameOf(path))) return `${nameOf(path)} already exists`;
    if (isWithin(path, lessonStash)) return `${lessonStash} is reserved for lessons`;
    for (let parent = dirname(path); parent !== '/'; parent = dirname(parent))
      if (files.exists(nameOf(parent)) && files.tree.stat(parent)?.type !== 'directory')
        return `${nameOf(parent)} is not a folder`;
    return source && isWithin(path, source) ? 'A folder cannot be moved into itself' : undefined;
  }
}
