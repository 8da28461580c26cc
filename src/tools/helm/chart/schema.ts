// Validates values against values.schema.json, with Helm's messages. Patterns run on RE2, as in Go.
// Ajv needs eval, which the CSP forbids. @cfworker/json-schema uses RegExp, so a chart's pattern could freeze the page.
// json-schema-library can use RE2, but adds 31 kB gzipped and needs an adapter nearly as long as this file.

import type { Json } from '../../../base/env/env.ts';
import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { jsonOf, type Value } from '../../../base/lib/go-template/value.ts';
import { compileRegexp } from '../../../kubernetes/api/cel/regexp.ts';
import { at } from '../../kubectl/object.ts';
import type { HelmIo } from '../context.ts';
import { type Chart, textIn } from './load.ts';
import { asDict } from './values.ts';

type Schema = boolean | Keywords;
type Dependents = Record<string, Schema | string[]>;

interface Keywords {
  $ref?: string;
  type?: string | string[];
  enum?: Json[];
  const?: Json;

  allOf?: Schema[];
  anyOf?: Schema[];
  oneOf?: Schema[];
  not?: Schema;
  if?: Schema;
  then?: Schema;
  else?: Schema;

  minimum?: number;
  maximum?: number;
  exclusiveMinimum?: number;
  exclusiveMaximum?: number;
  multipleOf?: number;

  minLength?: number;
  maxLength?: number;
  pattern?: string;

  items?: Schema | Schema[];
  prefixItems?: Schema[];
  additionalItems?: Schema;
  contains?: Schema;
  minItems?: number;
  maxItems?: number;
  uniqueItems?: boolean;

  properties?: Record<string, Schema>;
  patternProperties?: Record<string, Schema>;
  additionalProperties?: Schema;
  propertyNames?: Schema;
  minProperties?: number;
  maxProperties?: number;
  required?: string[];
  dependencies?: Dependents;
  dependentRequired?: Dependents;
  dependentSchemas?: Dependents;
}

const maxChecks = 200_000;
const significantDigits = 15;
const localReference = /^#(\/|$)/;
const unchecked = ['format', 'unevaluatedProperties', 'unevaluatedItems', 'minContains', 'maxContains', '$dynamicRef'];

const listed = (items: Json[]) =>
  items.map((item) => (typeof item === 'string' ? `'${item}'` : JSON.stringify(item))).join(', ');
const matches = (pattern: string, text: string) => compileRegexp(pattern).matcher(text).find();

/** Rounds first, so that a floating-point error does not count as a fraction. */
const hasFraction = (quotient: number) => Boolean(Number(quotient.toPrecision(significantDigits)) % 1);
const unescapePointerKey = (key: string) => key.replaceAll('~1', '/').replaceAll('~0', '~');

function* checkBounds(schema: Keywords, suffix: 'imum' | 'Length' | 'Items' | 'Properties', actual: number) {
  const min = schema[`min${suffix}`];
  const max = schema[`max${suffix}`];
  if (min !== undefined && actual < min) yield `min${suffix}: got ${actual}, want ${min}`;
  if (max !== undefined && actual > max) yield `max${suffix}: got ${actual}, want ${max}`;
}

function jsonTypeOf(value: Json): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

/** The keywords that have no subschemas. */
function* checkValue(schema: Keywords, value: Json): Generator<string> {
  const type = jsonTypeOf(value);
  const types = [schema.type ?? type].flat();
  if (!types.includes(type) && !(types.includes('integer') && Number.isInteger(value)))
    yield `got ${type}, want ${types.join(' or ')}`;
  const allowed = schema.const === undefined ? schema.enum : [schema.const];
  if (allowed?.every((each) => !deepEqual(each, value)))
    yield `value must be ${allowed.length > 1 ? 'one of ' : ''}${listed(allowed)}`;
  if (typeof value === 'number') {
    const { exclusiveMinimum: min, exclusiveMaximum: max, multipleOf } = schema;
    yield* checkBounds(schema, 'imum', value);
    if (typeof min === 'number' && value <= min) yield `exclusiveMinimum: got ${value}, want ${min}`;
    if (typeof max === 'number' && value >= max) yield `exclusiveMaximum: got ${value}, want ${max}`;
    if (multipleOf && hasFraction(value / multipleOf)) yield `multipleOf: got ${value}, want ${multipleOf}`;
  } else if (typeof value === 'string') {
    yield* checkBounds(schema, 'Length', [...value].length);
    if (schema.pattern && !matches(schema.pattern, value))
      yield `'${value}' does not match pattern '${schema.pattern}'`;
  } else if (Array.isArray(value)) {
    yield* checkBounds(schema, 'Items', value.length);
    if (schema.uniqueItems && new Set(value.map((item) => JSON.stringify(item))).size < value.length)
      yield 'items must be unique';
  } else if (value && typeof value === 'object') {
    yield* checkBounds(schema, 'Properties', Object.keys(value).length);
    const missing = schema.required?.filter((key) => !Object.hasOwn(value, key)) ?? [];
    if (missing.length > 0) yield `missing ${missing.length > 1 ? 'properties' : 'property'} ${listed(missing)}`;
  }
}

function validate(root: Schema, values: Json, skipped: Set<string>): string[] {
  let checks = 0;
  const accepts = (schema: Schema, value: Json) => check(schema, value, '').next().done;

  function* checkProperties(schema: Keywords, value: object, path: string): Generator<string> {
    const extra: string[] = [];
    const dependents = new Map(
      Object.entries({ ...schema.dependencies, ...schema.dependentRequired, ...schema.dependentSchemas }),
    );
    for (const [key, item] of Object.entries(value)) {
      const schemas = Object.entries(schema.patternProperties ?? {})
        .filter(([pattern]) => matches(pattern, key))
        .flatMap(([, each]) => each);
      if (schema.properties && Object.hasOwn(schema.properties, key)) schemas.push(schema.properties[key]!);
      if (schemas.length > 0) {
        for (const each of schemas) yield* check(each, item, `${path}/${key}`);
      } else if (schema.additionalProperties === false) {
        extra.push(key);
      } else {
        yield* check(schema.additionalProperties, item, `${path}/${key}`);
      }
      yield* check(schema.propertyNames, key, path);
      const dependent = dependents.get(key);
      yield* check(Array.isArray(dependent) ? { required: dependent } : dependent, value as Json, path);
    }
    if (extra.length > 0) yield `- at '${path}': additional properties ${listed(extra)} not allowed`;
  }

  function* check(schema: Schema | undefined, value: Json, path: string): Generator<string> {
    const here = `- at '${path}': `;
    if (schema === false) yield `${here}false schema`;
    if (typeof schema !== 'object') return;
    checks++;
    if (checks > maxChecks) throw new Error(`validation takes more than ${maxChecks} steps`);

    const { $ref, items, prefixItems, additionalItems, contains } = schema;
    for (const keyword of unchecked) if (keyword in schema) skipped.add(keyword);
    if ($ref && localReference.test($ref)) {
      const keys = decodeURIComponent($ref).split('/').slice(1);
      const target = at(root, ...keys.map(unescapePointerKey));
      if (target === undefined) throw new Error(`json-pointer in "${$ref}" not found`);
      yield* check(target as Schema, value, path);
    } else if ($ref) skipped.add(`$ref ${$ref}`);
    for (const problem of checkValue(schema, value)) yield here + problem;
    for (const each of schema.allOf ?? []) yield* check(each, value, path);
    if (schema.anyOf?.every((each) => !accepts(each, value))) yield `${here}'anyOf' failed`;
    if (schema.oneOf && schema.oneOf.filter((each) => accepts(each, value)).length !== 1) yield `${here}'oneOf' failed`;
    if (schema.not && accepts(schema.not, value)) yield `${here}'not' failed`;
    if (schema.if !== undefined) yield* check(accepts(schema.if, value) ? schema.then : schema.else, value, path);
    if (Array.isArray(value)) {
      const first = Array.isArray(items) ? items : prefixItems;
      const others = Array.isArray(items) ? additionalItems : items;
      for (const [i, item] of value.entries()) yield* check(first?.[i] ?? others, item, `${path}/${i}`);
      if (contains && !value.some((item) => accepts(contains, item))) yield `${here}no items match contains schema`;
    } else if (value && typeof value === 'object') yield* checkProperties(schema, value, path);
  }
  return [...check(root, values, '')];
}

function problemsOf(io: HelmIo, { metadata: { name }, files, subcharts }: Chart, values: Value): string[] {
  const text = textIn(files, 'values.schema.json');
  const skipped = new Set<string>();
  let own: string[];
  try {
    own = text ? validate(JSON.parse(text), jsonOf(values), skipped) : [];
  } catch (error) {
    const cause = error instanceof RangeError ? '$ref forms a cycle' : messageOf(error);
    own = [`invalid values.schema.json: ${cause}`];
  }
  if (skipped.size > 0) io.stderr(`Warning: not checked in the schema of ${name}: ${[...skipped].join(', ')}\n`);
  const nested = subcharts.flatMap((each) => problemsOf(io, each, asDict(values).get(each.metadata.name)));
  return own.length > 0 ? [`${name}:`, ...own, ...nested] : nested;
}

export function validateValues(io: HelmIo, chart: Chart, values: Value): void {
  const problems = problemsOf(io, chart, values).join('\n');
  if (problems)
    throw new Error(`values don't meet the specifications of the schema(s) in the following chart(s):\n${problems}\n`);
}
