// A file system in memory that a test reads and writes synchronously, like a map of texts by name.

import { FileTree } from '../file-tree.ts';
import { home, nameOf, pathOf } from '../path.ts';
import { shellFilesOf } from '../shell-files.ts';

export class TextFiles {
  readonly tree = new FileTree();
  /** The adapter to pass as `io.files`. */
  readonly io = shellFilesOf(this.tree);

  constructor(initial: Record<string, string | Uint8Array> = {}) {
    this.tree.mkdir(home, { recursive: true });
    for (const [name, content] of Object.entries(initial)) this.set(name, content);
  }

  has(name: string): boolean {
    return this.tree.stat(pathOf(name))?.type === 'file';
  }

  bytes(name: string): Uint8Array {
    return this.tree.readFile(pathOf(name));
  }

  get(name: string): string | undefined {
    return this.has(name) ? new TextDecoder().decode(this.bytes(name)) : undefined;
  }

  set(name: string, content: string | Uint8Array): this {
    this.tree.writeFile(pathOf(name), content, { parents: true });
    return this;
  }

  keys(): string[] {
    return this.tree
      .walk('/')
      .filter(([, { type }]) => type === 'file')
      .map(([path]) => nameOf(path));
  }

  /** Keeps the directories. */
  clear(): void {
    for (const name of this.keys()) this.tree.remove(pathOf(name));
  }

  *[Symbol.iterator](): Iterator<[string, string]> {
    for (const name of this.keys()) yield [name, this.get(name)!];
  }
}
