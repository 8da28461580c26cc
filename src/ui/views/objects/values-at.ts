import { isObject } from '../../../base/lib/is-object.ts';

/** The values at a dotted path, through any arrays. A custom resource can have any shape. */
export function valuesAt(root: unknown, path: string): unknown[] {
  let values: unknown[] = [root];
  for (const key of path.split('.')) values = values.flatMap((value) => (isObject(value) ? (value[key] ?? []) : []));
  return values;
}
