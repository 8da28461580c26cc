// Validates custom resources against their OpenAPI schema, with upstream's messages and error order (kube-openapi's
// pkg/validation/validate, apiextensions-apiserver/pkg/apiserver/validation).
//
// Invariants: unchanged values are not validated again (ratcheting). If every alternative of anyOf or oneOf fails, the
// errors come from the one with the highest match count, computed as upstream does.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { matches } from '../../api/cel/regexp.ts';
import {
  type FieldErrorList,
  type FieldPath,
  invalid,
  notSupported,
  required,
  tooLong,
  tooMany,
  typeInvalid,
} from '../../api/field-error.ts';
import type { JSONSchemaProps } from '../../api/generated/types.ts';
import { isUnchanged, oldItems } from './ratcheting.ts';
import { formatOf } from './string-formats.ts';

type Fields = Record<string, unknown>;

/** The errors, and the match count that ranks failed alternatives. */
interface Result {
  errors: FieldErrorList;
  count: number;
}

const passed: Result = { errors: [], count: 0 };
const typeMatched: Result = { errors: [], count: 1 };
const failed = (...errors: FieldErrorList): Result => ({ errors, count: 0 });

function schemaTypeOf(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'number') return Number.isInteger(value) ? 'integer' : 'number';
  return typeof value;
}

/** The format that upstream infers for a non-string value. */
function inferredFormat(value: unknown): string {
  if (typeof value !== 'number') return '';
  return Number.isInteger(value) ? 'int64' : 'float64';
}

const roundingTolerance = 1e-9;

const numberFormats: Readonly<Record<string, readonly string[]>> = {
  integer: ['int32', 'int64'],
  number: ['float', 'double'],
};

/** The schema's format, or '' if it is not recognized for its type. */
function formatFor({ type, format }: JSONSchemaProps): string {
  if (!format) return '';
  const known = type === undefined || type === 'string' ? formatOf(format) : numberFormats[type]?.includes(format);
  return known ? format : '';
}

function typesOf(schema: JSONSchemaProps): string[] {
  if (schema['x-kubernetes-int-or-string']) return ['integer', 'string'];
  return schema.type ? [schema.type] : [];
}

/** The first result with the highest match count. */
function bestMatch(results: readonly Result[]): Result | undefined {
  let best: Result | undefined;
  for (const result of results) {
    if (!best || result.count > best.count) best = result;
  }
  return best;
}

const join = (name: string, field: string): string => (name === '' ? field : `${name}.${field}`);

class SchemaCheck {
  readonly #base: FieldPath;

  constructor(base: FieldPath) {
    this.#base = base;
  }

  #at(name: string): FieldPath {
    return name === '' ? this.#base : this.#base.child(name.replace(/^\./, ''));
  }

  /** `name` is the value's path relative to the base, as printed in messages. */
  check(value: unknown, schema: JSONSchemaProps, name: string, old?: unknown): Result {
    if (isUnchanged(value, old, schema)) return passed;
    const parts = [this.#type(value, schema, name)];
    if (value !== null) parts.push(this.#combined(value, schema, name));
    if (typeof value === 'string') parts.push(this.#string(value, schema, name), this.#format(value, schema, name));
    if (typeof value === 'number') parts.push(this.#number(value, schema, name));
    if (Array.isArray(value)) parts.push(this.#list(value, schema, name, old));
    parts.push(this.#enum(value, schema, name));
    if (isObject(value)) parts.push(this.#object(value, schema, name, old));
    return {
      errors: parts.flatMap(({ errors }) => errors),
      // The value counts as one match, and each part as one more than its own count.
      count: parts.reduce((sum, { count }) => sum + count + 1, 1),
    };
  }

  #type(value: unknown, schema: JSONSchemaProps, name: string): Result {
    const types = typesOf(schema);
    const format = formatFor(schema);
    if (types.length === 0 && format === '') return passed;
    const typeError = (wanted: string, actual: string) =>
      failed(
        typeInvalid(this.#at(name), actual, `${name} in body must be of type ${wanted}: ${JSON.stringify(actual)}`),
      );
    if (value === null) return types.length > 0 && !schema.nullable ? typeError(types.join(','), 'null') : typeMatched;
    const type = schemaTypeOf(value);
    const fits = types.includes(type) || (type === 'integer' && types.includes('number'));
    const actualFormat = inferredFormat(value);
    const checksFormat = format !== '' && typeof value !== 'string' && !Array.isArray(value);
    if (checksFormat && !fits && actualFormat !== format) return typeError(format, actualFormat);
    return fits || types.length === 0 ? typeMatched : typeError(types.join(','), type);
  }

  /** anyOf, oneOf, allOf, not. */
  #combined(value: unknown, schema: JSONSchemaProps, name: string): Result {
    const errors: FieldErrorList = [];
    let count = 1;
    const shown = JSON.stringify(name);
    const addError = (why: string) => errors.push(invalid(this.#base, '', `${shown} must ${why}`));
    const merge = (result: Result | undefined) => {
      errors.push(...(result?.errors ?? []));
      count += result?.count ?? 0;
    };
    const results = (list: readonly JSONSchemaProps[] | undefined) =>
      (list ?? []).map((part) => this.check(value, part, name));
    const isValid = ({ errors }: Result) => errors.length === 0;
    if (schema.anyOf?.length) {
      const all = results(schema.anyOf);
      const first = all.find(isValid);
      if (!first) addError('validate at least one schema (anyOf)');
      merge(first ?? bestMatch(all));
    }
    if (schema.oneOf?.length) {
      const all = results(schema.oneOf);
      const valid = all.filter(isValid);
      if (valid.length === 1) {
        merge(valid[0]);
      } else {
        const found = valid.length === 0 ? 'Found none valid' : `Found ${valid.length} valid alternatives`;
        addError(`validate one and only one schema (oneOf). ${found}`);
        if (valid.length === 0) merge(bestMatch(all));
      }
    }
    if (schema.allOf?.length) {
      const all = results(schema.allOf);
      for (const result of all) merge(result);
      const valid = all.filter(isValid).length;
      if (valid === 0) addError('validate all the schemas (allOf). None validated');
      else if (valid < all.length) addError('validate all the schemas (allOf)');
    }
    if (schema.not && isValid(this.check(value, schema.not, name))) addError('not validate the schema (not)');
    return { errors, count };
  }

  /** Reports only the first failure of maxLength, minLength and pattern. */
  #string(value: string, { maxLength, minLength, pattern }: JSONSchemaProps, name: string): Result {
    const length = [...value].length;
    if (maxLength !== undefined && length > maxLength) return failed(tooLong(this.#at(name), maxLength));
    if (minLength !== undefined && length < minLength)
      return failed(invalid(this.#at(name), value, `${name} in body should be at least ${minLength} chars long`));
    if (pattern === undefined || matchesPattern(pattern, value)) return passed;
    return failed(invalid(this.#at(name), value, `${name} in body should match '${pattern}'`));
  }

  #format(value: string, schema: JSONSchemaProps, name: string): Result {
    const format = formatFor(schema);
    const isValid = formatOf(format);
    if (!isValid || isValid(value)) return passed;
    const detail = `${name} in body must be of type ${format}: ${JSON.stringify(value)}`;
    return failed(typeInvalid(this.#at(name), value, detail));
  }

  #number(value: number, schema: JSONSchemaProps, name: string): Result {
    const { minimum, maximum, exclusiveMinimum, exclusiveMaximum, multipleOf } = schema;
    const errors: FieldErrorList = [];
    const addError = (why: string) => errors.push(invalid(this.#at(name), value, `${name} in body should be ${why}`));
    const format = formatFor(schema);
    const limit = format === 'int32' ? 2 ** 31 : 2 ** 63;
    if (schema.type === 'integer' && (!Number.isInteger(value) || value < -limit || value > limit - 1)) {
      const type = format === '' ? 'integer (default format)' : `integer with format ${format}`;
      errors.push(invalid(this.#base, '', `Checked value must be of type ${type} in ${name}`));
    }
    const quotient = multipleOf ? value / multipleOf : 0;
    if (Math.abs(quotient - Math.round(quotient)) > roundingTolerance) addError(`a multiple of ${multipleOf}`);
    if (minimum !== undefined) {
      if (exclusiveMinimum && value <= minimum) addError(`greater than ${minimum}`);
      else if (value < minimum) addError(`greater than or equal to ${minimum}`);
    }
    if (maximum !== undefined) {
      if (exclusiveMaximum && value >= maximum) addError(`less than ${maximum}`);
      else if (value > maximum) addError(`less than or equal to ${maximum}`);
    }
    return { errors, count: 1 };
  }

  #list(value: unknown[], schema: JSONSchemaProps, name: string, old: unknown): Result {
    const items = schema.items as JSONSchemaProps | undefined;
    const before = oldItems(schema, old);
    const results = items ? value.map((item, i) => this.check(item, items, `${name}[${i}]`, before(item))) : [];
    const errors = results.flatMap(({ errors }) => errors);
    const { minItems, maxItems } = schema;
    if (minItems !== undefined && value.length < minItems)
      errors.push(invalid(this.#at(name), value.length, `${name} in body should have at least ${minItems} items`));
    if (maxItems !== undefined && value.length > maxItems) errors.push(tooMany(this.#at(name), value.length, maxItems));
    // Only for the defaults of a CRD, which is rejected for setting uniqueItems.
    if (schema.uniqueItems && new Set(value.map((item) => JSON.stringify(item))).size < value.length)
      errors.push(invalid(this.#at(name), '', `${name} in body shouldn't contain duplicates`));
    return { errors, count: results.reduce((sum, { count }) => sum + count, 1) };
  }

  #enum(value: unknown, { enum: values }: JSONSchemaProps, name: string): Result {
    if (!values?.length || values.some((each) => each !== null && deepEqual(each, value))) return passed;
    const shown = values.map((each) => (typeof each === 'string' ? each : JSON.stringify(each)));
    return failed(notSupported(this.#at(name), value, shown));
  }

  #object(value: Fields, schema: JSONSchemaProps, name: string, old: unknown): Result {
    const { minProperties, maxProperties, properties = {} } = schema;
    const size = Object.keys(value).length;
    const errors: FieldErrorList = [];
    if (minProperties !== undefined && size < minProperties)
      errors.push(invalid(this.#at(name), size, `${name} in body should have at least ${minProperties} properties`));
    if (maxProperties !== undefined && size > maxProperties) errors.push(tooMany(this.#at(name), size, maxProperties));
    const before = (key: string) => (isObject(old) && Object.hasOwn(old, key) ? old[key] : undefined);
    const values = isObject(schema.additionalProperties) ? (schema.additionalProperties as JSONSchemaProps) : undefined;
    let count = 0;
    for (const [key, item] of Object.entries(value)) {
      const itemSchema = Object.hasOwn(properties, key) ? properties[key] : values;
      if (!itemSchema && schema.additionalProperties === false)
        errors.push(invalid(this.#at(name), key, `${name}.${key} in body is a forbidden property`));
      if (!itemSchema) continue;
      const itemName = itemSchema === values ? `${name}.${key}` : join(name, key);
      const result = this.check(item, itemSchema, itemName, before(key));
      errors.push(...result.errors);
      count += result.count;
    }
    for (const key of schema.required ?? []) {
      if (!Object.hasOwn(value, key)) errors.push(required(this.#at(join(name, key))));
    }
    return { errors, count };
  }
}

function matchesPattern(pattern: string, value: string): boolean {
  return attempt(() => matches(pattern, value)) ?? true;
}

/** Validates the value at path `base`. `old` enables ratcheting. */
export function schemaErrors(
  value: unknown,
  schema: JSONSchemaProps | undefined,
  base: FieldPath,
  old?: unknown,
): FieldErrorList {
  return schema ? new SchemaCheck(base).check(value, schema, '', old).errors : [];
}
