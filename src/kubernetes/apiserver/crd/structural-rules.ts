// Checks that a schema is structural (each value's type is declared outside allOf, anyOf, oneOf and not) and that its
// defaults are valid (apiextensions-apiserver/pkg/apiserver/schema: ValidateStructural, defaulting.ValidateDefaults).

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { regexpProblem } from '../../api/cel/regexp.ts';
import { itemsOf, valuesOf } from '../../api/cel/schema-types.ts';
import {
  type FieldErrorList,
  type FieldPath,
  forbidden,
  invalid,
  renderError,
  required,
} from '../../api/field-error.ts';
import type { JSONSchemaProps } from '../../api/generated/types.ts';
import { deepCopy } from '../object.ts';
import { ruleCheck } from './rules.ts';
import { schemaErrors } from './schema-check.ts';
import { embeddedErrors, prune } from './structural.ts';

type Level = 'root' | 'item' | 'field';

/** Errors are sorted by message, as upstream. */
export function structuralErrors(schema: JSONSchemaProps, at: FieldPath): FieldErrorList {
  const errors: FieldErrorList = [];
  checkInvariants(errors, schema, 'root', at);
  // Upstream checks completeness only at the root.
  forEachPart(schema, at, (part, where) => checkCompleteness(errors, schema, part, at, where));
  return errors.sort((a, b) => (renderError(a) < renderError(b) ? -1 : 1));
}

const intOrString = [{ type: 'integer' }, { type: 'string' }];
const empty: Record<Level, string> = {
  root: 'must not be empty at the root',
  item: 'must not be empty for specified array items',
  field: 'must not be empty for specified object fields',
};

function checkInvariants(errors: FieldErrorList, schema: JSONSchemaProps, level: Level, at: FieldPath): void {
  const { type, properties } = schema;
  const embedded = schema['x-kubernetes-embedded-resource'] === true;
  const preserve = schema['x-kubernetes-preserve-unknown-fields'] === true;
  const isIntOrString = schema['x-kubernetes-int-or-string'] === true;
  const items = itemsOf(schema);
  if (type === 'array' && !items) errors.push(required(at.child('items'), 'must be specified'));
  if (items) checkInvariants(errors, items, 'item', at.child('items'));
  for (const [name, property] of Object.entries(properties ?? {}))
    checkInvariants(errors, property, 'field', at.child('properties').key(name));
  if (schema.additionalProperties !== undefined) {
    if (level === 'root') errors.push(forbidden(at.child('additionalProperties'), 'must not be used at the root'));
    const values = valuesOf(schema);
    if (values) checkInvariants(errors, values, 'field', at.child('additionalProperties'));
    if (embedded)
      errors.push(
        forbidden(at.child('additionalProperties'), 'must not be used if x-kubernetes-embedded-resource is set'),
      );
  }
  if (isIntOrString && preserve)
    errors.push(
      invalid(
        at.child('x-kubernetes-preserve-unknown-fields'),
        true,
        'must be false if x-kubernetes-int-or-string is true',
      ),
    );
  if (isIntOrString && embedded)
    errors.push(
      invalid(at.child('x-kubernetes-embedded-resource'), true, 'must be false if x-kubernetes-int-or-string is true'),
    );
  // The int-or-string pattern is the only place where anyOf may declare types.
  const anyOfIsIntOrString = deepEqual(schema.anyOf, intOrString);
  const firstAllOfIsIntOrString = deepEqual(schema.allOf?.[0]?.anyOf, intOrString);
  checkValueRules(errors, schema, at, anyOfIsIntOrString, firstAllOfIsIntOrString);
  if (embedded && type !== 'object') {
    const detail = 'must be object if x-kubernetes-embedded-resource is true';
    errors.push(type ? invalid(at.child('type'), type, detail) : required(at.child('type'), detail));
  } else if (!type && !isIntOrString && !preserve) errors.push(required(at.child('type'), empty[level]));
  if (level === 'root' && type && type !== 'object')
    errors.push(invalid(at.child('type'), type, 'must be object at the root'));
  if (level === 'root' || embedded) metaErrors(errors, schema, level, at);
  if (embedded && !preserve && Object.keys(properties ?? {}).length === 0)
    errors.push(
      required(
        at.child('properties'),
        'must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields',
      ),
    );
}

function metaErrors(errors: FieldErrorList, { properties = {} }: JSONSchemaProps, level: Level, at: FieldPath): void {
  for (const name of ['kind', 'apiVersion']) {
    const type = properties[name] && (properties[name].type ?? '');
    if (type !== undefined && type !== 'string')
      errors.push(invalid(at.child('properties').key(name).child('type'), type, 'must be string'));
  }
  const { metadata } = properties;
  if (!metadata) return;
  const where = at.child('properties').key('metadata');
  if (metadata.type !== 'object') errors.push(invalid(where.child('type'), metadata.type ?? '', 'must be object'));
  if (level !== 'root') return;
  const { type: _type, properties: inner = {}, default: _default, description: _text, ...rest } = metadata;
  const others = Object.keys(inner).filter((name) => name !== 'name' && name !== 'generateName');
  if (others.length > 0 || Object.keys(rest).length > 0)
    errors.push(
      forbidden(
        where,
        'must not specify anything other than name and generateName, but metadata is implicitly specified',
      ),
    );
}

function checkValueRules(
  errors: FieldErrorList,
  schema: JSONSchemaProps,
  at: FieldPath,
  skipAnyOf = false,
  skipAnyOfInFirstAllOf = false,
): void {
  if (!skipAnyOf)
    for (const [i, part] of (schema.anyOf ?? []).entries()) checkNested(errors, part, at.child('anyOf').index(i));
  for (const [i, part] of (schema.allOf ?? []).entries())
    checkNested(errors, part, at.child('allOf').index(i), skipAnyOfInFirstAllOf && i === 0);
  for (const [i, part] of (schema.oneOf ?? []).entries()) checkNested(errors, part, at.child('oneOf').index(i));
  if (schema.not) checkNested(errors, schema.not, at.child('not'));
  const problem = schema.pattern ? regexpProblem(schema.pattern) : undefined;
  if (problem !== undefined)
    errors.push(
      invalid(at.child('pattern'), schema.pattern, `must be a valid regular expression, but isn't: ${problem}`),
    );
}

const forbiddenInside: [keyof JSONSchemaProps, string][] = [
  ['default', 'must be undefined to be structural'],
  ['title', 'must be empty to be structural'],
  ['description', 'must be empty to be structural'],
  ['nullable', 'must be false to be structural'],
  ['x-kubernetes-preserve-unknown-fields', 'must be false to be structural'],
  ['x-kubernetes-embedded-resource', 'must be false to be structural'],
  ['x-kubernetes-int-or-string', 'must be false to be structural'],
  ['x-kubernetes-list-map-keys', 'must be empty to be structural'],
  ['x-kubernetes-list-type', 'must be undefined to be structural'],
  ['x-kubernetes-map-type', 'must be undefined to be structural'],
  ['x-kubernetes-validations', 'must be empty to be structural'],
];

function checkNested(errors: FieldErrorList, schema: JSONSchemaProps, at: FieldPath, skipAnyOf = false): void {
  checkValueRules(errors, schema, at, skipAnyOf);
  const items = itemsOf(schema);
  if (items) checkNested(errors, items, at.child('items'));
  for (const [name, property] of Object.entries(schema.properties ?? {}))
    checkNested(errors, property, at.child('properties').key(name));
  if (schema.type) errors.push(forbidden(at.child('type'), 'must be empty to be structural'));
  if (schema.additionalProperties !== undefined)
    errors.push(forbidden(at.child('additionalProperties'), 'must be undefined to be structural'));
  for (const [field, detail] of forbiddenInside) {
    const isSet = field === 'default' ? schema.default !== undefined : Boolean(schema[field]);
    if (isSet) errors.push(forbidden(at.child(field), detail));
  }
  if (schema.properties?.['metadata'])
    errors.push(forbidden(at.child('properties').key('metadata'), 'must not be specified in a nested context'));
}

function forEachPart(
  schema: JSONSchemaProps,
  at: FieldPath,
  each: (part: JSONSchemaProps, at: FieldPath) => void,
): void {
  for (const kind of ['allOf', 'anyOf', 'oneOf'] as const)
    for (const [i, part] of (schema[kind] ?? []).entries()) each(part, at.child(kind).index(i));
  if (schema.not) each(schema.not, at.child('not'));
}

/** Fields used in allOf, anyOf, oneOf or not (`part`, at `where`) must also be declared in `schema` (at `at`). */
function checkCompleteness(
  errors: FieldErrorList,
  schema: JSONSchemaProps,
  part: JSONSchemaProps,
  at: FieldPath,
  where: FieldPath,
): void {
  const missing = (place: FieldPath, by: FieldPath) => errors.push(required(place, `because it is defined in ${by}`));
  const items = itemsOf(part);
  const declaredItems = itemsOf(schema);
  if (items && !declaredItems) missing(at.child('items'), where.child('items'));
  else if (items && declaredItems)
    checkCompleteness(errors, declaredItems, items, at.child('items'), where.child('items'));
  for (const [name, property] of Object.entries(part.properties ?? {})) {
    const declared = schema.properties?.[name];
    const place = at.child('properties').key(name);
    const by = where.child('properties').key(name);
    if (declared) checkCompleteness(errors, declared, property, place, by);
    else if (!valuesOf(schema)) missing(place, by);
  }
  forEachPart(part, where, (inner, by) => checkCompleteness(errors, schema, inner, at, by));
}

/** Defaults must be valid and survive pruning. Upstream does not check those under additionalProperties. */
export function defaultErrors(schema: JSONSchemaProps, at: FieldPath): FieldErrorList {
  const errors: FieldErrorList = [];
  const value = schema.default;
  if (value !== undefined) {
    const where = at.child('default');
    if (prune(deepCopy(value), schema, { partial: true }).length > 0)
      errors.push(invalid(where, value, 'must not have unknown fields'));
    errors.push(...invalidDefault(value, schema, where));
  }
  const items = itemsOf(schema);
  if (items) errors.push(...defaultErrors(items, at.child('items')));
  for (const [name, property] of Object.entries(schema.properties ?? {}))
    errors.push(...defaultErrors(property, at.child('properties').key(name)));
  return errors;
}

/** The errors of the first check that fails. */
function invalidDefault(value: unknown, schema: JSONSchemaProps, at: FieldPath): FieldErrorList {
  const embedded = embeddedErrors(value, schema, at);
  const errors = embedded.length > 0 ? embedded : schemaErrors(value, schema, at);
  const rules = ruleCheck(schema, false);
  if (errors.length > 0 || !rules) return errors;
  const onCreate = rules(value, undefined, at).errors;
  return onCreate.length > 0 ? onCreate : rules(value, value, at).errors;
}
