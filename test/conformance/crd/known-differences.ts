// The responses in which our API server may differ from the real one.
// docs/reference/differences.md states each of them.

import { isDeepStrictEqual } from 'node:util';
import { itemsOf, propertyOf, valuesOf } from '../../../src/kubernetes/api/cel/schema-types.ts';
import type { JSONSchemaProps as Schema } from '../../../src/kubernetes/api/generated/types.ts';
import { patchTypes } from '../../../src/kubernetes/api/patch/index.ts';
import type { KubeObject } from '../../../src/kubernetes/apiserver/object.ts';
import type { Call } from '../apiserver/pair.ts';

export interface Outcome {
  status: number;
  /** Sorted: upstream reports them in the order of Go maps. */
  errors: string[];
  warnings: string[];
  object?: Record<string, unknown>;
}

export interface Difference {
  call: Call;
  /** Reported with the difference. `versions` has the schemas of v1 and v2, `old` the object before a write. */
  context: {
    versions?: readonly Schema[];
    old?: unknown;
    rule?: string;
    rules?: readonly { rule: string }[];
    [more: string]: unknown;
  };
  ours: Outcome;
  real: Outcome;
}

const fieldOf = (error: string) => error.slice(0, error.indexOf(':'));

const stepsTo = (error: string): string[] => fieldOf(error).match(/\w+/g) ?? [];
const childSchema = (schema: Schema | undefined, step: string) =>
  schema && (itemsOf(schema) ?? propertyOf(schema, step) ?? valuesOf(schema));

/** The schema of an error's field, such as `spec.a[0]`, in the request's version. */
const schemaOfField = (error: string, { call, context }: Difference) =>
  stepsTo(error).reduce(childSchema, context.versions?.[call.path.includes('/v2/') ? 1 : 0]);

const onlyOurs = ({ ours, real }: Difference) => ours.errors.filter((error) => !real.errors.includes(error));

/** Whether, at any depth, an object of unchanged size has a new field that the schema does not declare. */
function replacesUndeclared(schema: Schema | undefined, old: unknown, now: unknown): boolean {
  if (!schema || !old || !now || typeof old !== 'object' || typeof now !== 'object') return false;
  return Object.entries(now).some(([key, value]) =>
    key in old
      ? replacesUndeclared(childSchema(schema, key), Reflect.get(old, key), value)
      : !childSchema(schema, key) && Object.keys(old).length === Object.keys(now).length,
  );
}

const schemasDiffer = ({ context: { versions = [] } }: Difference) => !isDeepStrictEqual(versions[0], versions[1]);

const knownDifferences: Record<string, (difference: Difference) => boolean> = {
  // An upstream fault: it skips the type check. It then also runs the CEL rules, so it may report more errors.
  'a list passes for a string that has a format'(difference) {
    const extra = onlyOurs(difference).filter((error) => !error.includes('rules were not checked'));
    return (
      extra.length > 0 &&
      extra.every((error) => error.endsWith('of type string: "array"') && schemaOfField(error, difference)?.format)
    );
  },

  // An upstream fault: the schema that validates defaults has no type for such a field.
  'the default of an int-or-string may have any type': ({ ours, real }) =>
    real.status === 201 &&
    ours.errors.length > 0 &&
    ours.errors.every((error) =>
      /\.default\b.* must be of type integer,string: "(array|object|boolean|number)"/.test(error),
    ),

  // The order is random upstream. Only a map made from the list `weights` has more than one key.
  'a comprehension visits the keys of a map in another order'({ context, ours, real }) {
    const unordered = (error: string) => {
      const rule = context.rules?.[Number(/^spec: (\d+): </.exec(error)?.[1])]?.rule;
      const iterates = /self\.weights\.transformMap.*\.map\(k, k\)/.test(rule ?? '');
      return iterates ? error.replace(/(?<=<\[).*(?=\]>$)/, (items) => items.split(', ').sort().join(', ')) : error;
    };
    const comparable = (outcome: Outcome) => ({ ...outcome, errors: outcome.errors.map(unordered).sort() });
    return isDeepStrictEqual(comparable(ours), comparable(real));
  },

  // An upstream fault: the format allows the letter, but a rule that reads the value fails.
  'a rule cannot read a date-time with a lowercase t'({ ours, real }) {
    const unreadable = real.errors.filter((error) => /Invalid date-time formatted string [\d-]+t/.test(error));
    const fields = unreadable.map(fieldOf);
    const elsewhere = ({ errors }: Outcome) => errors.filter((error) => !fields.includes(fieldOf(error)));
    return fields.length > 0 && isDeepStrictEqual(elsewhere(ours), elsewhere(real));
  },

  // An upstream fault: of undeclared fields, it compares only the number and those that both objects have.
  'self == oldSelf holds when one undeclared field replaces another'(difference) {
    const { call, context, ours, real } = difference;
    const extra = onlyOurs(difference);
    const isMissed = (error: string) => {
      const valueIn = (object: unknown) => stepsTo(error).reduce((value, step) => Object(value)[step], object);
      return (
        error.endsWith('failed rule: self == oldSelf') &&
        replacesUndeclared(schemaOfField(error, difference), valueIn(context.old), valueIn(real.object ?? call.body))
      );
    };
    return extra.length > 0 && extra.every(isMissed) && real.errors.every((error) => ours.errors.includes(error));
  },

  // Its macros copy their target, which is then checked twice.
  'a compile error in the target of optMap or optFlatMap is printed twice'({ context, ours, real }) {
    const once = (error: string) => [...new Set(error.split(/\n?(?=ERROR: <input>)/))];
    const distinct = (outcome: Outcome) => ({ ...outcome, errors: outcome.errors.map(once) });
    return /\.opt(Flat)?Map\(/.test(context.rule ?? '') && isDeepStrictEqual(distinct(ours), distinct(real));
  },

  // An upstream fault: it converts the object to each owner's version without pruning it, and fails if it does not fit.
  'an apply fails on a field that another version lacks': (difference) =>
    schemasDiffer(difference) &&
    difference.call.headers?.['content-type'] === patchTypes.apply &&
    difference.real.status === 500 &&
    difference.real.errors.some((error) => error.includes('field not declared in schema')),

  // The same fault in any other write, where upstream only logs the error.
  'an update erases all owners on a field that another version lacks'(difference) {
    const { ours, real } = difference;
    const { managedFields: _, ...metadata } = (ours.object?.['metadata'] ?? {}) as KubeObject['metadata'];
    return schemasDiffer(difference) && isDeepStrictEqual({ ...ours, object: { ...ours.object, metadata } }, real);
  },
};

/** The name of the known difference, if it is one. An internal error of our server never is. */
export const knownAs = (difference: Difference): string | undefined =>
  Object.keys(knownDifferences).find((name) => difference.ours.status < 500 && knownDifferences[name]?.(difference));
