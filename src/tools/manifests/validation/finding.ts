// A problem at a field of an object, and access to fields by path.

import type { Diagnostic } from '../diagnostic.ts';
import type { FieldPath } from '../manifest.ts';

export interface Finding {
  /** If the field is missing, its nearest ancestor is marked. */
  path: FieldPath;
  severity: Diagnostic['severity'];
  message: string;
  /** The field as the server names it. `path` leads to its parent if it is missing. */
  field?: string;
  /** The value that was probably meant. */
  replacement?: string | undefined;
}

export interface Field {
  path: FieldPath;
  value: unknown;
}

export const errorAt = (path: FieldPath, message: string): Finding => ({ path, severity: 'error', message });

export const isCollection = (value: unknown): value is Record<string | number, unknown> =>
  typeof value === 'object' && value !== null;

export function valueAt(root: unknown, path: FieldPath): unknown {
  let value = root;
  for (const step of path) {
    if (!isCollection(value) || !Object.hasOwn(value, step)) return undefined;
    value = value[step];
  }
  return value;
}

export function childrenAt(root: unknown, path: FieldPath): Field[] {
  const parent = valueAt(root, path);
  if (!isCollection(parent)) return [];
  const entries = Array.isArray(parent) ? [...parent.entries()] : Object.entries(parent);
  return entries.map(([step, value]) => ({ path: [...path, step], value }));
}

/** The field itself, and everything below it. */
export const fieldsAt = (root: unknown, path: FieldPath): Field[] => [
  { path, value: valueAt(root, path) },
  ...childrenAt(root, path).flatMap((child) => fieldsAt(root, child.path)),
];

/** The last step that is not a list index. */
export const keyOf = (path: FieldPath): string => path.findLast((step) => typeof step === 'string') ?? '';
