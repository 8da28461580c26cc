import { isObject } from '../../../lib/is-object.ts';

/** The values at a dotted path, through any arrays. A custom resource can have any shape. */
export const valuesAt = (root: unknown, path: string): unknown[] =>
  path
    .split('.')
    .reduce((values, key) => values.flatMap((value) => (isObject(value) ? (value[key] ?? []) : [])), [root]);
