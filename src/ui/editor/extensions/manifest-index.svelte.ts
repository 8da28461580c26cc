// Keeps the sandbox's manifests parsed. It works in short slices, and stops while the user types.

import { nameOf } from '../../../base/files/path.ts';
import { plainLines } from '../../../base/lib/encoding/text.ts';
import { originalName } from '../../../tools/manifests/buffer-names.ts';
import { isManifestName, isTemplate, limits, sizeProblem } from '../../../tools/manifests/limits.ts';
import type { ManifestFile } from '../../../tools/manifests/manifest.ts';
import { evictManifests, parseInSteps } from '../../../tools/manifests/parse.ts';
import type { EditorFiles } from '../../state/files/files.svelte.ts';
import { later, pageNow } from '../../state/page-time.ts';
import { slice, typingPause } from './scheduler.ts';

/** Sorts by the number of leading path segments shared with `origin`, which itself comes first. */
function nearestFirst(names: string[], origin: string): string[] {
  const segments = originalName(origin).split('/');
  const ranked = names.map((name) => {
    const own = originalName(name).split('/');
    const shared = own.findIndex((segment, index) => segment !== segments[index]);
    return { name, shared: shared < 0 ? own.length : shared, depth: own.length };
  });
  return ranked.sort((a, b) => b.shared - a.shared || a.depth - b.depth).map(({ name }) => name);
}

export class ManifestIndex {
  /** Changes together with `project`, so that references are never resolved against half a project. */
  open = $state.raw<ManifestFile | undefined>();
  project = $state.raw<readonly ManifestFile[]>([]);
  /** The number of files left out of `project` because it reached its limits. */
  skipped = $state(0);
  /** The name of the open file, if it turned out not to be analysable. */
  excluded = $state<string | undefined>();
  readonly #files: EditorFiles;
  /** Undefined for a file that cannot be analysed. A change removes the entry. */
  readonly #parsed = new Map<string, ManifestFile | undefined>();
  readonly #unsubscribe: () => void;
  #cancel: (() => void) | undefined;

  constructor(files: EditorFiles) {
    this.#files = files;
    this.#unsubscribe = files.tree.subscribe((paths) => {
      for (const path of paths) this.invalidate(nameOf(path));
    });
  }

  isCurrent({ name, text }: ManifestFile): boolean {
    return this.#parsed.get(name)?.text === text;
  }

  invalidate(name: string): void {
    if (!isManifestName(name)) return;
    this.#parsed.delete(name);
    this.#schedule(typingPause, this.#update());
  }

  /** Call when another file is opened. */
  switchFile(): void {
    this.open = undefined;
    this.#schedule(0, this.#update());
  }

  dispose(): void {
    this.#cancel?.();
    this.#unsubscribe();
    evictManifests(() => false);
  }

  #schedule(delay: number, steps: Generator<void>): void {
    this.#cancel?.();
    this.#cancel = later(delay, () => {
      const deadline = pageNow() + slice;
      while (!steps.next().done) if (pageNow() >= deadline) return this.#schedule(0, steps);
    });
  }

  *#parse(name: string): Generator<void, ManifestFile | undefined> {
    const file = this.#files.get(name);
    if (file?.kind !== 'text') return undefined;
    const text = plainLines(file.text);
    if (isTemplate(name, text) || sizeProblem(text)) return undefined;
    return yield* parseInSteps(name, text);
  }

  *#update(): Generator<void> {
    const { openName, passing } = this.#files;
    // The open buffer replaces its file, and other buffers are left out, so that no object is defined twice.
    const duplicates = [...passing, originalName(openName)].filter((name) => name !== openName);
    const names = this.#files.names.filter((name) => isManifestName(name) && !duplicates.includes(name));
    const included = new Set<string>();
    let size = 0;
    for (const name of nearestFirst(names, openName)) {
      if (included.size >= limits.files || size >= limits.project) break;
      if (!this.#parsed.has(name)) {
        this.#parsed.set(name, yield* this.#parse(name));
        yield;
      }
      included.add(name);
      size += this.#parsed.get(name)?.text.length ?? 0;
    }
    for (const name of this.#parsed.keys()) if (!included.has(name)) this.#parsed.delete(name);
    evictManifests((name) => included.has(name));
    const project = [...included].flatMap((name) => this.#parsed.get(name) ?? []);
    if (project.length !== this.project.length || project.some((file, index) => file !== this.project[index]))
      this.project = project;
    this.open = this.#parsed.get(openName);
    this.excluded = this.open ? undefined : openName;
    this.skipped = names.length - included.size;
  }
}
