// Detects the operations whose result may differ from that of the real yq.

import { type Evaluation, pathsOf } from './evaluation.ts';
import { childOf, toJson } from './json.ts';
import { isInherited, type Path, type Source, startsWith } from './source.ts';

const isSame = (a: Path, b: Path) => a.length === b.length && startsWith(a, b);
const overlaps = (a: Path, b: Path) => startsWith(a, b) || startsWith(b, a);

/** The other paths at which aliases and merge keys show the node at `path`. */
function mirrorsOf(path: Path, { aliases }: Source): Path[] {
  const paths = [path];
  for (const [alias, anchor] of aliases) {
    const at = alias.includes('<<') ? alias.slice(0, alias.indexOf('<<')) : alias;
    for (const each of paths.filter((each) => startsWith(each, anchor))) {
      paths.push([...at, ...each.slice(anchor.length)]);
    }
  }
  return paths.slice(1);
}

/** In yq an alias shares its anchor's node, but jq has two values. Yields each operation that would show this. */
export function* checkAliases({ origins, effects }: Evaluation, source: Source, expands: boolean): Generator<string> {
  const isBelowAlias = (path: Path) =>
    isInherited(source, path) || source.aliases.some(([alias]) => startsWith(path.slice(0, -1), alias));
  const isNew = (path: Path) => path.reduce(childOf, source.value) === undefined;
  const printed = origins.filter((path) => expands || isBelowAlias(path) || isNew(path));

  const exploded: Path[] = [];
  const isExploded = (path: Path) => exploded.some((each) => startsWith(path, each));
  const holdsAlias = (path: Path) => source.aliases.some(([alias]) => startsWith(alias, path) && !isExploded(alias));
  const copies = pathsOf(effects, 'copy');
  const copiesAndReads = [...copies, ...pathsOf(effects, 'read')];

  for (const [i, entry] of effects.entries()) {
    const path = entry.slice(0, -1);
    const effect = entry.at(-1);
    if (effect === 'explode') exploded.push(path);
    if (effect === 'untracked' && copiesAndReads.some(holdsAlias)) {
      yield 'examining or changing a copy of an alias';
    }
    if (effect !== 'write' && effect !== 'delete' && effect !== 'inspect') continue;
    if (isExploded(path)) continue;

    if (effect === 'inspect') {
      if (source.aliases.some(([alias]) => isSame(alias, path))) yield `examining the alias at .${path.join('.')}`;
      continue;
    }

    // Deleting an anchor leaves its aliases intact, and deleting an item moves those after it.
    const isAnchor = source.aliases.some(([, anchor]) => isSame(anchor, path));
    if (effect === 'delete' && isAnchor) continue;
    const changed = effect === 'delete' && typeof path.at(-1) === 'number' ? path.slice(0, -1) : path;

    const later = effects.slice(i);
    const reads = [...pathsOf(later, 'read'), ...pathsOf(later, 'copy'), ...pathsOf(later, 'explode')];
    // An alias that was copied earlier still follows its anchor.
    reads.push(...copies.filter(holdsAlias));
    const isRead = (mirror: Path) => [...reads, ...printed].some((each) => overlaps(each, mirror));
    if (isBelowAlias(path) || mirrorsOf(changed, source).some(isRead)) {
      yield `changing .${path.join('.')}, which an alias shares,`;
    }
  }
}

/** yq pads a list with nulls when it reads beyond its end. Yields each such read of a list in the results. */
export function* checkIndexes({ results, origins, effects }: Evaluation): Generator<string> {
  for (const path of pathsOf(effects, 'index')) {
    for (const [i, origin] of origins.entries()) {
      if (!startsWith(path.slice(0, -1), origin)) continue;
      const list = path.slice(origin.length, -1).reduce(childOf, results[i]);
      if (Array.isArray(list) && list.length <= Number(path.at(-1))) {
        yield `reading the missing item .${path.join('.')} together with its list`;
      }
    }
  }
}

/** When a merge changes an anchored value, yq drops the anchor or lets the change show in its aliases. */
export function* checkMergedAnchors(result: unknown, { aliases, value }: Source, writes: Path[]): Generator<string> {
  for (const [alias, anchor] of aliases) {
    const before = anchor.reduce(childOf, value);
    const after = anchor.reduce(childOf, result);
    if (after === undefined || toJson(before) === toJson(after)) continue;
    if (writes.some((path) => startsWith(path, anchor))) continue;
    if (alias.includes('<<') || toJson(alias.reduce(childOf, result)) === toJson(before)) {
      yield `merging the anchor at .${anchor.join('.')}`;
    }
  }
}
