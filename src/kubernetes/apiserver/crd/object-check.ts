// Validates a custom resource's schema, CEL rules and the replica counts of its scale subresource
// (apiextensions-apiserver/pkg/registry/customresource).

import { maxInt32 } from '../../../base/lib/integer-limits.ts';
import { type FieldErrorList, FieldPath, invalid, path } from '../../api/field-error.ts';
import type { CustomResourceDefinitionVersion, JSONSchemaProps } from '../../api/generated/types.ts';
import { isQualifiedName } from '../../api/names.ts';
import type { KubeObject } from '../object.ts';
import { ruleCheck } from './rules.ts';
import { schemaErrors } from './schema-check.ts';
import { listTypeErrors, validateSchema } from './structural.ts';

/** Adds to `warnings` the failed rules on unchanged values, even if the object is invalid. */
type Check = (object: KubeObject, old?: KubeObject, warnings?: Set<string>) => FieldErrorList;

/** Schema errors that skip the CEL rules, which assume a well-formed object. */
const blocking = new Set([
  'FieldValueNotSupported',
  'FieldValueRequired',
  'FieldValueTooLong',
  'FieldValueTooMany',
  'FieldValueTypeInvalid',
]);
const unchecked =
  'some validation rules were not checked because the object was invalid; correct the existing errors to complete validation';
const root = new FieldPath();

/** The checks of a whole object, and of a status update, which leaves the other fields unchanged. */
export function objectChecks(
  version: CustomResourceDefinitionVersion,
  schema: JSONSchemaProps | undefined,
): { whole: Check; status: Check } {
  const rules = ruleCheck(schema);
  const { scale } = version.subresources ?? {};
  const withRules =
    (check: Check): Check =>
    (object, old, warnings) => {
      const errors = check(object, old);
      if (!rules) return errors;
      if (errors.some(({ type }) => blocking.has(type))) return [...errors, invalid(root, null, unchecked)];
      const outcome = rules(object, old, root);
      for (const warning of outcome.warnings) warnings?.add(warning);
      return [...errors, ...outcome.errors];
    };
  return {
    whole: withRules((object, old) => [
      ...validateSchema(object, schema, root, old),
      ...scaleErrors(object, scale ? [scale.specReplicasPath, scale.statusReplicasPath] : []),
    ]),
    status: withRules((object, old) => [
      // An applied `status: null` is unchanged if there was no status.
      ...(object['status'] === undefined
        ? []
        : schemaErrors(object['status'], schema?.properties?.['status'], path('status'), old?.['status'] ?? null)),
      ...listTypeErrors(object, schema, root, old),
      ...scaleErrors(object, scale ? [scale.statusReplicasPath] : []),
    ]),
  };
}

/** Validates the replica counts that the scale subresource exposes. */
function scaleErrors(object: KubeObject, paths: readonly string[]): FieldErrorList {
  return paths.flatMap((where) => {
    const value = where
      .split('.')
      .filter((part) => part !== '')
      .reduce<unknown>((at, part) => (at as Record<string, unknown> | undefined)?.[part], object);
    if (typeof value !== 'number') return [];
    if (value < 0) return [invalid(path(where), value, 'should be a non-negative integer')];
    return value > maxInt32 ? [invalid(path(where), value, `should be less than or equal to ${maxInt32}`)] : [];
  });
}

const standardFinalizers = ['orphan', 'foregroundDeletion', 'kubernetes'];

export function finalizerWarnings({ metadata }: KubeObject, old: KubeObject | undefined): string[] {
  const added = (metadata.finalizers ?? []).filter((name) => !old?.metadata.finalizers?.includes(name));
  return added.sort().flatMap((name) => {
    const start = `metadata.finalizers: ${JSON.stringify(name)}: `;
    const out = isQualifiedName(name).map((message) => start + message);
    if (name.includes('/') || standardFinalizers.includes(name)) return out;
    const how = name.includes('.') ? ' including a path (/)' : '';
    return [
      ...out,
      `${start}prefer a domain-qualified finalizer name${how} to avoid accidental conflicts with other finalizer writers`,
    ];
  });
}
