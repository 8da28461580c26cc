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
  let exists = true;
  for (const step of path) {
    const child = fieldsOf(field.value).findLast((each) => String(each.step) === String(step));
    if (!child) {
      exists = false;
      break;
    }
    field = child;
  }

  const value = spanOf(field.value) ?? spanOf(field.key) ?? [0, 0];
  const key = spanOf(field.key) ?? value;
  if (!exists || !part) return [key[0], value[1]];
  return part === 'key' ? key : value;
}

/** The innermost field at an offset. Below a field's last line, indentation decides. */
export function fieldAt(node: unknown, text: string, offset: number): FieldPath {
  const startOf = ({ key, value }: Field) => (spanOf(key) ?? spanOf(value))?.[0] ?? Number.POSITIVE_INFINITY;
  const lineStart = (at: number) => text.lastIndexOf('\n', at - 1) + 1;
  const field = fieldsOf(node).findLast((each) => startOf(each) <= offset);
  if (!field) return [];
  const start = startOf(field);
  const columnOf = (at: number) => at - lineStart(at);
  const ignoresIndentation = isScalar(field.value) || (isCollection(node) && node.flow);
  const valueEnd = spanOf(field.value)?.[1] ?? 0;
  const isInValue = ignoresIndentation && offset < valueEnd;
  // An item starts after its dash, in the same column as its fields.
  const minIndent = isSeq(node) ? 0 : 1;
  const isIndented = columnOf(offset) - columnOf(start) >= minIndent;
  const isInside = lineStart(start) === lineStart(offset) || isInValue || isIndented;
  return isInside ? [field.step, ...fieldAt(field.value, text, offset)] : [];
}
