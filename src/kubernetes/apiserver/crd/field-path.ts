// Field paths in CEL rules and selectable fields, such as .spec.color or .labels['a.b'] (upstream: cel.ValidFieldPath).

import { attempt } from '../../../base/lib/errors.ts';
import { valuesOf } from '../../api/cel/schema-types.ts';
import type { FieldPath } from '../../api/field-error.ts';
import type { JSONSchemaProps } from '../../api/generated/types.ts';

export interface ResolvedPath {
  /** Path segments. `key` marks a map key. */
  steps: readonly { name: string; key: boolean }[];
  schema: JSONSchemaProps;
  /** Appends this path to `at`. */
  under(at: FieldPath): FieldPath;
}

export class PathError extends Error {}

/** Matches `.name`, `['name']`, or else the malformed text up to the next delimiter. */
const pathStep = /\.(?<dotted>[^.[\]]+)|\['(?<quoted>(?:[^'\\]|\\.)*)'\]|(?<other>.[^.[\]]*)/gy;

/** Follows a path through a schema. Throws a PathError. */
export function resolveFieldPath(path: string, root: JSONSchemaProps, brackets = true): ResolvedPath {
  const steps: { name: string; key: boolean }[] = [];
  let schema = root;
  const descend = (name: string) => {
    const { properties } = schema;
    if (properties) {
      const next = Object.hasOwn(properties, name) ? properties[name] : undefined;
      if (!next) throw new PathError('does not refer to a valid field');
      steps.push({ name, key: false });
      schema = next;
      return;
    }
    if (schema.additionalProperties === undefined) throw new PathError('does not refer to a valid field');
    steps.push({ name, key: true });
    schema = valuesOf(schema) ?? {};
  };
  for (const match of path.matchAll(pathStep)) {
    const [all] = match;
    const { dotted, quoted, other } = match.groups ?? {};
    if (dotted !== undefined) descend(dotted);
    else if (all.startsWith('[') && !brackets) throw new PathError('array notation is not allowed');
    else if (quoted !== undefined) descend(quoted.replace(/\\(.)/g, '$1'));
    else if (all === '.') throw new PathError('unexpected end of JSON path');
    else if (all.startsWith('[')) throw new PathError(`expected single quoted string but got ${all.slice(1)}`);
    else throw new PathError(`expected [ or . but got: ${other}`);
  }
  return {
    steps,
    schema,
    under: (at) => steps.reduce((sum, { name, key }) => (key ? sum.key(name) : sum.child(name)), at),
  };
}

/** Like resolveFieldPath, but returns undefined for an invalid path. */
export function fieldPathOf(path: string, root: JSONSchemaProps): ResolvedPath | undefined {
  return attempt(() => resolveFieldPath(path, root));
}
