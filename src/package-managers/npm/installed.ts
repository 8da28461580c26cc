// Compares an existing node_modules with the packages that it should have.
// Like npm, this keeps a package that has the right version, along with any edits to its files. It declines if a
// package is not the one that a lock file records, since npm's choice then depends on modification times.

import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { shellQuote } from '../../base/lib/shell-quote.ts';
import { type Entry, fileEntry } from '../../nodes/image-store/file-tree.ts';
import { assume, type NodeModules, parseObject } from './invocation.ts';
import { type Locked, type LockedTree, ordinaryProgramName, parentPath, readLockFile, splitPath } from './lock.ts';

export const hiddenLockPath = 'node_modules/.package-lock.json';

export interface Changes {
  /** The installed packages that stay as they are. */
  kept: LockedTree;
  /** The installed packages that are removed or replaced. */
  obsolete: LockedTree;
}

/** What `head` prints before each file. */
const manifestHeader = /\n==> (.*)\/package\.json <==\n/;

/** The version in each package's own package.json, by path. */
function installedVersions({ manifests }: NodeModules): Map<string, unknown> {
  const [, ...parts] = manifests.split(manifestHeader);
  const versions = new Map<string, unknown>();
  for (let at = 0; at < parts.length; at += 2) {
    const [path = '', text = ''] = parts.slice(at, at + 2);
    versions.set(path, parseObject(text, `${path}/package.json`).version);
  }
  return versions;
}

/** The paths of the links to the programs of some packages. */
function linksOf(packages: LockedTree): string[] {
  return [...packages].flatMap(([path, { bin }]) => {
    assume(!bin || isObject(bin), 'programs that are listed by name');
    return Object.keys(bin || {}).map((program) => {
      assume(ordinaryProgramName.test(program), 'ordinary programs');
      return `${splitPath(path).nodeModules}.bin/${program}`;
    });
  });
}

const isSame = (a: Locked | undefined, b: Locked) => a?.version === b.version && a.integrity === b.integrity;

/** `before` is package-lock.json as the command found it. */
export function compare(nodeModules: NodeModules, before: LockedTree, wanted: LockedTree): Changes {
  const { unusual, hiddenLockFile, programs } = nodeModules;
  assume(unusual.length === 0, `an ordinary ${unusual[0]}`);
  const hidden = hiddenLockFile ? readLockFile(hiddenLockFile).tree : undefined;

  const kept: LockedTree = new Map();
  const obsolete: LockedTree = new Map();
  for (const [path, version] of installedVersions(nodeModules)) {
    const recorded = hidden?.get(path) ?? before.get(path);
    assume(recorded && recorded.version === version, `${path} as a lock file records it`);
    const next = wanted.get(path);
    if (next?.version === recorded.version) {
      assume(isSame(recorded, next) && isSame(before.get(path), next), `one hash for ${path}`);
      kept.set(path, next);
    } else {
      obsolete.set(path, recorded);
    }
  }

  // npm installs a package again if one of its links is missing.
  const obsoleteLinks = new Set(linksOf(obsolete));
  for (const link of linksOf(kept)) assume(programs.has(link) && !obsoleteLinks.has(link), `${link} to stay`);
  return { kept, obsolete };
}

/**
 * The file that tells the npm script what to delete before it unpacks, and what to delete if that fails.
 * `added` are the paths of the new packages, and `entries` their files and links.
 */
export function changesFile(nodeModules: NodeModules, changes: Changes, added: string[], entries: Entry[]): Entry {
  const { programs, hiddenLockFile } = nodeModules;
  const oldLinks = new Set(linksOf(changes.obsolete).filter((link) => programs.has(link)));
  const newLinks = entries.filter(({ header }) => header.type === 'symlink').map(({ header }) => header.name);
  for (const link of newLinks) assume(!programs.has(link) || oldLinks.has(link), `no ${link}`);

  const holdsKept = new Set<string>();
  for (const path of changes.kept.keys()) {
    for (let parent = parentPath(path); parent; parent = parentPath(parent)) holdsKept.add(parent);
  }
  const obsolete = [...changes.obsolete.keys()];
  const removed = obsolete.filter((path) => !holdsKept.has(path));

  // No path has a space or a wildcard, so the shell can split these lists.
  const lists = {
    _removed: [...removed, ...oldLinks, ...(hiddenLockFile ? [hiddenLockPath] : [])],
    _emptied: obsolete.filter((path) => holdsKept.has(path)),
    _added: [...added, ...newLinks, hiddenLockPath],
  };
  const assignments = Object.entries(lists).map(([name, paths]) => `${name}=${shellQuote(paths.join(' '))}\n`);
  return fileEntry('.npm-changes', toBytes(assignments.join('')));
}
