// Measures what the aliases of a document expand to, without expanding them.

import {
  Alias,
  type Document,
  isAlias,
  isNode,
  isPair,
  isScalar,
  type Scalar,
  type YAMLMap,
  YAMLParseError,
  type YAMLSeq,
} from 'yaml';
import { limitError, maxAliasedCharacters, maxAliasedNodes, maxDepth, tooDeep } from './yaml-limits.ts';

/** What aliases add to a file. The documents of one file share it. */
export interface Expansion {
  nodes: number;
  characters: number;
}

interface Extent extends Expansion {
  depth: number;
  /** The lines that the node takes in block style. Each level above the node indents them all. */
  lines: number;
}

type AnchoredNode = Scalar | YAMLMap | YAMLSeq;

interface Anchor {
  node: AnchoredNode;
  /** Undefined while the node is being measured, so an alias to it is a cycle. */
  extent?: Extent;
}

export const noExpansion = (): Expansion => ({ nodes: 0, characters: 0 });

/** The limit that an expansion exceeds, if any. The message starts with go-yaml's. */
export function excessiveAliasing({ nodes, characters }: Expansion): string | undefined {
  const message = (limit: string) => `document contains excessive aliasing: aliases may add at most ${limit} to a file`;
  if (nodes > maxAliasedNodes) return message(`${maxAliasedNodes} nodes`);
  if (characters > maxAliasedCharacters) return message(`${maxAliasedCharacters} characters`);
  return undefined;
}

function extentOfText(text: string): Extent {
  let lines = 1;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) lines++;
  return { depth: 0, nodes: 1, characters: text.length, lines };
}

/** The library searches the document for each alias's anchor, which takes quadratic time. */
function bindAlias(alias: Alias, target: AnchoredNode): void {
  alias.resolve = (document, context) => {
    if (!context) return target;
    context.aliasResolveCache = [target];
    return Alias.prototype.resolve.call(alias, document, context);
  };
}

/** Adds to `expansion`. Throws if the document is cyclic, too deep or too large once its aliases are expanded. */
export function checkAliases(document: Document, expansion: Expansion): void {
  const anchors = new Map<string, Anchor>();

  function measureAlias(alias: Alias, level: number): Extent {
    const offset = alias.range?.[0] ?? 0;
    const anchor = anchors.get(alias.source);
    if (!anchor) {
      const message = `unknown anchor '${alias.source}' referenced`;
      if (document.errors.length === 0)
        document.errors.push(new YAMLParseError([offset, offset + 1], 'BAD_ALIAS', message));
      return extentOfText('');
    }

    const { node, extent } = anchor;
    if (!extent) throw limitError(offset, `anchor '${alias.source}' value contains itself`);
    bindAlias(alias, node);
    expansion.nodes += extent.nodes;
    expansion.characters += extent.characters + extent.lines * level;
    const problem = excessiveAliasing(expansion);
    if (problem) throw limitError(offset, problem);
    return extent;
  }

  function measureCollection({ items, range }: YAMLMap | YAMLSeq, level: number): Extent {
    const extent = { depth: 1, nodes: 1, characters: 0, lines: 0 };
    for (const child of items.flatMap((item) => (isPair(item) ? [item.key, item.value] : item))) {
      const { depth, nodes, characters, lines } = measure(child, level + 1);
      extent.depth = Math.max(extent.depth, depth + 1);
      extent.nodes += nodes;
      extent.characters += characters + lines;
      extent.lines += lines;
    }
    if (extent.depth > maxDepth) throw tooDeep(range?.[0] ?? 0);
    return { ...extent, lines: Math.max(extent.lines, 1) };
  }

  function measure(node: unknown, level: number): Extent {
    if (!isNode(node)) return extentOfText('');
    if (isAlias(node)) return measureAlias(node, level);
    const anchor: Anchor = { node };
    if (node.anchor) anchors.set(node.anchor, anchor);
    anchor.extent = isScalar(node) ? extentOfText(node.source ?? '') : measureCollection(node, level);
    return anchor.extent;
  }

  measure(document.contents, 0);
}
