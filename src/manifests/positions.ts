// Maps between field paths and offsets in a YAML syntax tree.

import { isCollection, isMap, isNode, isScalar, isSeq } from 'yaml';
import type { FieldPath } from './manifest.ts';

interface Field {
  step: string | number;
  key?: unknown;
  value: unknown;
}

function fieldsOf(node: unknown): Field[] {
  if (isMap(node)) return node.items.map(({ key, value }) => ({ step: String(key), key, value }));
  return isSeq(node) ? node.items.map((value, step) => ({ step, value })) : [];
}

function spanOf(node: unknown): [start: number, end: number] | undefined {
  return isNode(node) && node.range ? [node.range[0], node.range[1]] : undefined;
}

/** The offsets of a field, or of its nearest ancestor. The last of duplicate keys counts. */
export function fieldSpan(root: unknown, path: FieldPath, part?: 'key' | 'value'): [start: number, end: number] {
  let field: Omit<Field, 'step'> = { value: root };
  const exists = path.every((step) => {
    const child = fieldsOf(field.value).findLast((each) => String(each.step) === String(step));
    field = child ?? field;
    return child !== undefined;
  });
  const value = spanOf(field.value) ?? spanOf(field.key) ?? [0, 0];
  const key = spanOf(field.key) ?? value;
  return exists && part ? { key, value }[part] : [key[0], value[1]];
}

/** The innermost field at an offset. Below a field's last line, indentation decides. */
export function fieldAt(node: unknown, text: string, offset: number): FieldPath {
  const startOf = ({ key, value }: Field) => (spanOf(key) ?? spanOf(value))?.[0] ?? Number.POSITIVE_INFINITY;
  const lineStart = (at: number) => text.lastIndexOf('\n', at - 1) + 1;
  const field = fieldsOf(node).findLast((each) => startOf(each) <= offset);
  if (!field) return [];
  const start = startOf(field);
  const depth = offset - lineStart(offset) - (start - lineStart(start));
  const isInValue =
    (isScalar(field.value) || (isCollection(node) && node.flow)) && offset < (spanOf(field.value)?.[1] ?? 0);
  // An item starts after its dash, in the same column as its fields.
  const isInside = lineStart(start) === lineStart(offset) || isInValue || depth >= (isSeq(node) ? 0 : 1);
  return isInside ? [field.step, ...fieldAt(field.value, text, offset)] : [];
}
