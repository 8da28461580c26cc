// The files that a copy for others can hold, and which of them it holds unless the user chooses otherwise.

import { exportEntries, type FileEntry } from '../../base/files/archive.ts';
import type { FileTree } from '../../base/files/file-tree.ts';
import { absolute, dirname, home, isWithin, lessonStash, nameOf, standardDirectories } from '../../base/files/path.ts';
import { attempt } from '../../base/lib/errors.ts';
import { getOrInsert } from '../../base/lib/maps.ts';

/** A file, a symbolic link, an empty folder, or a dot folder with all its entries. */
export interface OfferedFile {
  name: string;
  entries: FileEntry[];
  /** Why it is left out by default. */
  caution?: string;
}

/** Captures a path up to its first component that starts with a dot. */
const dotPath = /^.*?\/\.[^/]*/;
/** A PEM key, a kubeconfig's key or token, or the password that `docker login` stores. */
const credential = /PRIVATE KEY-----|^\s*(client-key-data|token): \S|"(auth|password)":\s*"/m;
/** In YAML or JSON. Such a file outlives its Secret, and is not covered by that Secret's checkbox. */
const secretKind = /\bkind"?:\s*["']?Secret\b/;
const secretData = /\b(data|stringData)"?:/;

const isWithinAny = (path: string, folders: readonly string[]) => folders.some((folder) => isWithin(path, folder));

/** Returns a test for the paths that lead to the same content as a dotfile, through any kind of link. */
function linkedToDotfile(tree: FileTree, entries: readonly FileEntry[]): (entry: FileEntry) => boolean {
  const realpath = (path: string) => attempt(() => tree.realpath(path));
  const targets: string[] = [];
  const isHidden = (path: string) => dotPath.test(path) || isWithinAny(path, targets);
  // The target of a hidden link may itself contain links.
  const links = new Set(entries.filter(({ type }) => type === 'symlink').map(({ path }) => path));
  for (let count = -1; count !== links.size;) {
    count = links.size;
    for (const link of [...links].filter(isHidden)) {
      links.delete(link);
      targets.push(realpath(link) ?? link);
    }
  }
  const inodes = new Set(entries.filter(({ path }) => isHidden(path)).map(({ path }) => tree.lstat(path)?.ino));
  return ({ path, target }) =>
    inodes.has(tree.stat(path)?.ino) || (target !== undefined && isHidden(absolute(target, dirname(path))));
}

export function offeredFiles(tree: FileTree): OfferedFile[] {
  const all = exportEntries(tree);
  const isLinked = linkedToDotfile(tree, all);
  function cautionOf(entry: FileEntry): string | undefined {
    if (dotPath.test(entry.path)) return 'dotfile';
    if (isLinked(entry)) return 'linked with a dotfile';
    if (!isWithin(entry.path, home)) return 'outside your home directory';
    const text = new TextDecoder().decode(entry.content);
    if (secretKind.test(text) && secretData.test(text)) return 'has a Secret';
    return credential.test(text) ? 'has credentials' : undefined;
  }

  const folders = new Map(all.filter(({ type }) => type === 'directory').map((entry) => [entry.path, entry]));
  const parents = new Set([...standardDirectories, ...all.map(({ path }) => dirname(path))]);
  const parentsOf = (path: string): FileEntry[] => {
    const parent = folders.get(dirname(path));
    return parent ? [...parentsOf(parent.path), parent] : [];
  };
  // The editor hides the work on other lessons.
  const isStashed = ({ path }: FileEntry) => isWithin(path, lessonStash) || isWithin(lessonStash, path);
  const offered = new Map<string, OfferedFile>();
  for (const entry of all.filter((each) => !parents.has(each.path) && !isStashed(each))) {
    const path = dotPath.exec(entry.path)?.[0] ?? entry.path;
    const name = folders.has(path) ? `${nameOf(path)}/` : nameOf(path);
    const caution = cautionOf(entry);
    const file = getOrInsert(offered, path, () => ({ name, entries: [], ...(caution && { caution }) }));
    file.entries.push(...parentsOf(entry.path), entry);
  }
  return [...offered.values()];
}
