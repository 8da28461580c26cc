// Validates a custom resource's schema, CEL rules and the replica counts of its scale subresource
// (apiextensions-apiserver/pkg/registry/customresource).

import { type FieldErrorList, FieldPath, invalid, path } from '../../api/field-error.ts';
import type { CustomResourceDefinitionVersion, JSONSchemaProps } from '../../api/generated/types.ts';
import { isQualifiedName } from '../../api/names.ts';
import type { KubeObject } from '../object.ts';
import { type RuleOutcome, ruleCheck } from './rules.ts';
import { schemaErrors } from './schema-check.ts';
import { listTypeErrors, validateSchema } from './structural.ts';

export interface ObjectCheck {
  (object: KubeObject, old: KubeObject | undefined): FieldErrorList;
  /** Validates a status update, which leaves the other fields unchanged. */
  status(object: KubeObject, old: KubeObject): FieldErrorList;
  warnings(object: KubeObject, old: KubeObject | undefined): string[];
  statusWarnings(object: KubeObject): string[];
}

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

export function objectCheck(
  version: CustomResourceDefinitionVersion,
  schema: JSONSchemaProps | undefined,
): ObjectCheck {
  const rules = ruleCheck(schema);
  const warned = new WeakMap<KubeObject, RuleOutcome>();
  const statusSchema = schema?.properties?.['status'];
  const complete = (errors: FieldErrorList, object: KubeObject, old: KubeObject | undefined): FieldErrorList => {
    if (!rules) return errors;
    if (errors.some(({ type }) => blocking.has(type))) return [...errors, invalid(root, null, unchecked)];
    const outcome = rules(object, old, root);
    warned.set(object, outcome);
    return [...errors, ...outcome.errors];
  };
  const check = (object: KubeObject, old: KubeObject | undefined): FieldErrorList => {
    const { scale } = version.subresources ?? {};
    const paths = scale ? [scale.specReplicasPath, scale.statusReplicasPath] : [];
    return complete([...validateSchema(object, schema, root, old), ...scaleErrors(object, paths)], object, old);
  };
  return Object.assign(check, {
    status(object: KubeObject, old: KubeObject): FieldErrorList {
      const { scale } = version.subresources ?? {};
      const found = schemaErrors(object['status'], statusSchema, path('status'), old['status']);
      const errors = [...(object['status'] === undefined ? [] : found), ...listTypeErrors(object, schema, root, old)];
      return complete([...errors, ...scaleErrors(object, scale ? [scale.statusReplicasPath] : [])], object, old);
    },
    statusWarnings: (object: KubeObject) => warned.get(object)?.warnings ?? [],
    warnings: (object: KubeObject, old: KubeObject | undefined) => [
      ...finalizerWarnings(object, old),
      ...(warned.get(object)?.warnings ?? []),
    ],
  });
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
    return value > 2 ** 31 - 1 ? [invalid(path(where), value, `should be less than or equal to ${2 ** 31 - 1}`)] : [];
  });
}

const standardFinalizers = ['orphan', 'foregroundDeletion', 'kubernetes'];

function finalizerWarnings({ metadata }: KubeObject, old: KubeObject | undefined): string[] {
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
