// Finds the field at a position in YAML that may be half typed. Only the surrounding document is parsed.

import { isMap, isScalar, isSeq, type Scalar } from 'yaml';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { parseAllDocuments } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { goYamlOptions } from '../../../kubernetes/api/serializer/yaml-text.ts';
import { limits } from '../limits.ts';
import type { FieldPath } from '../manifest.ts';

/** In characters. Parsing a longer document would delay typing. */
const maxDocumentLength = 64 * 1024;

export interface Field {
  /** The apiVersion of the document or List item that `path` starts from. */
  apiVersion: unknown;
  kind: unknown;
  path: FieldPath;
  scalar: Scalar;
  /** Set if the position is on a key: the other keys of its mapping. */
  siblings?: string[];
}

/** The document around an offset, and the offset within it. Undefined if it is too long. */
export function documentAt(
  text: string,
  offset: number,
  maxLength = maxDocumentLength,
): { source: string; at: number } | undefined {
  let start = 0;
  let end = text.length;
  for (const { index } of text.matchAll(/^---(?=\s|$)/gm)) {
    if (index > offset) {
      end = index;
      break;
    }
    start = index;
  }
  return end - start > maxLength ? undefined : { source: text.slice(start, end), at: offset - start };
}

/** Returns a test of whether kubectl's parser fails on the document around an offset. It parses each one once. */
export function parserFailures(text: string): (offset: number) => boolean {
  const fails = new Map<string, boolean>();
  return (offset) => {
    const source = documentAt(text, offset, limits.document)?.source ?? '';
    return getOrInsert(fails, source, () => {
      const documents = parseAllDocuments(source, goYamlOptions);
      return documents.some(({ errors }) => errors.length > 0);
    });
  };
}

export function fieldAt(source: string, at: number): Field | undefined {
  const isAt = (node: unknown): node is Scalar =>
    isScalar(node) && !!node.range && node.range[0] <= at && at < node.range[1];
  const nameOf = (key: unknown) => (isScalar(key) ? String(key.value) : '');

  function search(node: unknown, outer: Omit<Field, 'scalar'>): Field | undefined {
    if (isAt(node)) return { ...outer, scalar: node };
    if (isSeq(node)) {
      for (const [index, item] of node.items.entries()) {
        const found = search(item, { ...outer, path: [...outer.path, index] });
        if (found) return found;
      }
    }
    if (!isMap(node)) return undefined;
    const isItem = outer.path.length === 2 && outer.path[0] === 'items' && String(outer.kind).endsWith('List');
    const owner =
      isItem || outer.path.length === 0
        ? { apiVersion: node.get('apiVersion'), kind: node.get('kind'), path: [] }
        : outer;
    for (const { key, value } of node.items) {
      const inner = { ...owner, path: [...owner.path, nameOf(key)] };
      if (isAt(key)) {
        const siblings = node.items.filter((pair) => pair.key !== key).map((pair) => nameOf(pair.key));
        return { ...inner, scalar: key, siblings };
      }
      const found = search(value, inner);
      if (found) return found;
    }
    return undefined;
  }

  const [document] = parseAllDocuments(source, goYamlOptions);
  return search(document?.contents, { apiVersion: undefined, kind: undefined, path: [] });
}
