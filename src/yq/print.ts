// Prints results as a YAML stream, with separators, file headers and the effects of the expression.

import { addCopies, childOf, toJson, toYaml, type YamlStyle } from './documents.ts';
import type { Effect } from './expression.ts';
import { isInherited, type Path, type Source, startsWith } from './source.ts';

/** What the filters of an Expression yield for one document. */
export type Evaluation = [results: unknown[], origins: Path[], detached: boolean, effects: Path[]];

interface PrintOptions extends Pick<YamlStyle, 'indent' | 'unwrapScalars' | 'resetStyle' | 'notations' | 'used'> {
  /** From load and env. */
  included: Source[];
  /** The first document's results combine all documents. */
  combines: boolean;
  separates: boolean;
  uncertain: Set<string>;
}

const pathsOf = (effects: Path[], effect: Effect) =>
  effects.filter((path) => path.at(-1) === effect).map((path) => path.slice(0, -1));

const isSame = (a: Path, b: Path) => a.length === b.length && startsWith(a, b);
const overlaps = (a: Path, b: Path) => startsWith(a, b) || startsWith(b, a);

/** The other paths at which aliases and merge keys show the node at `path`. */
function mirrorsOf(path: Path, { aliases }: Source): Path[] {
  const paths = [path];
  for (const [alias, anchor] of aliases) {
    const at = alias.includes('<<') ? alias.slice(0, alias.indexOf('<<')) : alias;
    for (const each of paths.filter((each) => startsWith(each, anchor)))
      paths.push([...at, ...each.slice(anchor.length)]);
  }
  return paths.slice(1);
}

/** In yq an alias shares its anchor's node, but jq has two values. Yields each operation that would show this. */
export function* checkAliases([, origins, , effects]: Evaluation, source: Source, expands: boolean): Generator<string> {
  const isBelowAlias = (path: Path) =>
    isInherited(source, path) || source.aliases.some(([alias]) => startsWith(path.slice(0, -1), alias));
  const printed = expands
    ? origins
    : origins.filter((path) => isBelowAlias(path) || path.reduce(childOf, source.value) === undefined);
  const exploded: Path[] = [];
  const holdsAlias = (path: Path) =>
    source.aliases.some(([alias]) => startsWith(alias, path) && !exploded.some((each) => startsWith(alias, each)));
  for (const [i, entry] of effects.entries()) {
    const [path, effect] = [entry.slice(0, -1), entry.at(-1)];
    if (effect === 'explode') exploded.push(path);
    if (effect === 'untracked' && [...pathsOf(effects, 'copy'), ...pathsOf(effects, 'read')].some(holdsAlias))
      yield 'examining or changing a copy of an alias';
    if (effect !== 'write' && effect !== 'delete' && effect !== 'inspect') continue;
    if (exploded.some((each) => startsWith(path, each))) continue;
    if (effect === 'inspect') {
      if (source.aliases.some(([alias]) => isSame(alias, path))) yield `examining the alias at .${path.join('.')}`;
      continue;
    }
    // Deleting an anchor leaves its aliases intact, and deleting an item moves those after it.
    const isAnchor = source.aliases.some(([, anchor]) => isSame(anchor, path));
    if (effect === 'delete' && isAnchor) continue;
    const changed = effect === 'delete' && typeof path.at(-1) === 'number' ? path.slice(0, -1) : path;
    const reads = (['read', 'copy', 'explode'] as const).flatMap((each) => pathsOf(effects.slice(i), each));
    // An alias that was copied earlier still follows its anchor.
    reads.push(...pathsOf(effects, 'copy').filter(holdsAlias));
    const isRead = (mirror: Path) => [...reads, ...printed].some((each) => overlaps(each, mirror));
    if (isBelowAlias(path) || mirrorsOf(changed, source).some(isRead))
      yield `changing .${path.join('.')}, which an alias shares,`;
  }
}

/** yq pads a list with nulls when it reads beyond its end. Yields each such read of a list in the results. */
export function* checkIndexes([results, origins, , effects]: Evaluation): Generator<string> {
  for (const path of pathsOf(effects, 'index'))
    for (const [i, origin] of origins.entries()) {
      if (!startsWith(path.slice(0, -1), origin)) continue;
      const list = path.slice(origin.length, -1).reduce(childOf, results[i]);
      if (Array.isArray(list) && list.length <= Number(path.at(-1)))
        yield `reading the missing item .${path.join('.')} together with its list`;
    }
}

/** When a merge changes an anchored value, yq drops the anchor or lets the change show in its aliases. */
function* checkMergedAnchors(result: unknown, { aliases, value }: Source, writes: Path[]): Generator<string> {
  for (const [alias, anchor] of aliases) {
    const [before, after] = [value, result].map((root) => anchor.reduce(childOf, root));
    if (after === undefined || toJson(before) === toJson(after)) continue;
    if (writes.some((path) => startsWith(path, anchor))) continue;
    if (alias.includes('<<') || toJson(alias.reduce(childOf, result)) === toJson(before))
      yield `merging the anchor at .${anchor.join('.')}`;
  }
}

function withEffects(style: YamlStyle, effects: Path[], origin: Path | null, used: Set<string>): YamlStyle {
  const parts: YamlStyle['parts'] = [];
  function coversResult(effect: Effect): boolean {
    if (!used.has(effect)) return false;
    const paths = pathsOf(effects, effect);
    if (!origin || paths.length === 0 || paths.some((path) => startsWith(origin, path))) return true;
    for (const path of paths) if (startsWith(path, origin)) parts.push([effect, path.slice(origin.length)]);
    return false;
  }
  const resetStyle = style.resetStyle || coversResult('style');
  return { ...style, parts, resetStyle, stripComments: coversResult('comments'), explode: coversResult('explode') };
}

export function printYaml(evaluations: Evaluation[], inputs: Source[], options: PrintOptions): string[] {
  const { used, included, combines, separates } = options;
  let previous: number | undefined;
  return evaluations.flatMap(([results, origins, detached, effects], number) => {
    if (results.length === 0) return [];
    const input = inputs[number]!;
    const base: YamlStyle = {
      ...options,
      copies: new Map(),
      parts: [],
      stripComments: false,
      explode: false,
    };
    // The anchors of another document may be missing from the result, so its aliases are expanded.
    for (const source of included) addCopies(source, [], { ...base, explode: true });
    for (const from of combines ? inputs.keys() : [number])
      for (const path of pathsOf(evaluations[from]![3], 'copy'))
        addCopies(inputs[from]!, path, { ...base, explode: from !== number || used.has('explode') });
    if (used.has('explode'))
      for (const anchor of new Set(input.aliases.map(([, path]) => path)))
        addCopies(input, anchor, { ...base, explode: true });
    return results.map((value, i) => {
      const origin = origins[i] ?? null;
      const style = withEffects(base, effects, origin, used);
      if (used.has('merge') && !used.has('explode') && origin?.length === 0)
        for (const source of [...(combines ? inputs : [input]), ...included])
          for (const what of checkMergedAnchors(value, source, pathsOf(effects, 'write'))) options.uncertain.add(what);
      const header = origin?.length === 0 && !style.stripComments ? input.header : '';
      const document = detached ? 0 : number;
      const isNext = previous !== undefined && (previous !== document || used.has('splitdoc'));
      previous = document;
      const start = isNext && !header.startsWith('---') ? `---\n${header}` : header;
      return (separates ? start : start.replace(/^---\s*\n/gm, '')) + toYaml(value, input, origin, style);
    });
  });
}
