// Validates a CRD's schema and its CEL rules (apiextensions-apiserver/pkg/apis/apiextensions/validation:
// ValidateCustomResourceDefinitionOpenAPISchema).
//
// Invariant: rules are checked only if the surrounding schema is valid, so that their errors are actionable.

import { product } from '../../api/cel/cost.ts';
import { itemsOf, type SchemaType, schemaType, unboundedCardinality, valuesOf } from '../../api/cel/schema-types.ts';
import {
  type FieldErrorList,
  type FieldPath,
  forbidden,
  internalError,
  invalid,
  notSupported,
  required,
} from '../../api/field-error.ts';
import type { JSONSchemaProps, ValidationRule } from '../../api/generated/types.ts';
import { fieldPathOf } from './field-path.ts';
import { compileRule } from './rules.ts';
import { defaultErrors, structuralErrors } from './structural-rules.ts';

const perExpressionLimit = 10_000_000;
const totalLimit = 100_000_000;
const maxReportedRules = 4;
const openApiTypes = ['array', 'boolean', 'integer', 'number', 'object', 'string'];
const metaFields = ['metadata', 'kind', 'apiVersion'];
const rootFields =
  'Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength MinLength Pattern MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example XPreserveUnknownFields XValidations';

/** Errors of one version's schema. */
export function schemaErrors(schema: JSONSchemaProps, at: FieldPath, hasStatus: boolean): FieldErrorList {
  const errors: FieldErrorList = [];
  if (hasStatus) errors.push(...rootErrors(schema, at));
  if (schema.nullable) errors.push(forbidden(at.child('nullable'), 'nullable cannot be true at the root'));
  const structural = structuralErrors(schema, at);
  if (structural.length === 0) structural.push(...defaultErrors(schema, at));
  errors.push(...structural);
  const validator = new SchemaValidator(structural.length === 0);
  errors.push(...validator.schema(schema, at, { root: true, meta: false, uncorrelated: undefined, cardinality: 1 }));
  errors.push(...validator.ruleErrors);
  if (validator.totalCost > totalLimit) {
    for (const where of validator.mostExpensiveRules()) {
      errors.push(
        forbidden(where, 'contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema'),
      );
    }
    errors.push(
      forbidden(
        at,
        costMessage(
          'x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema',
          validator.totalCost,
          totalLimit,
        ),
      ),
    );
  }
  return errors;
}

const capitalize = (word: string) => word.charAt(0).toUpperCase() + word.slice(1);

/** "maxItems" is "MaxItems" in Go, and "x-kubernetes-list-type" is "XListType". */
function goFieldName(key: string): string {
  const extensionPrefix = 'x-kubernetes-';
  if (!key.startsWith(extensionPrefix)) return capitalize(key);
  const words = key.slice(extensionPrefix.length).split('-');
  return `X${words.map(capitalize).join('')}`;
}

/** The status subresource is validated on its own, so the root may not use keywords that could constrain it. */
function rootErrors(schema: JSONSchemaProps, at: FieldPath): FieldErrorList {
  if (schema.type !== undefined && schema.type !== 'object') {
    return [
      invalid(
        at.child('type'),
        schema.type,
        'only "object" is allowed as the type at the root of the schema if the status subresource is enabled',
      ),
    ];
  }
  const allowed = new Set(rootFields.split(' '));
  const hasOtherFields = Object.entries(schema).some(
    ([key, value]) => value !== undefined && !allowed.has(goFieldName(key)),
  );
  if (!hasOtherFields) return [];
  const detail = `only [${rootFields}] fields are allowed at the root of the schema if the status subresource is enabled`;
  return [invalid(at, schema, detail)];
}

function costMessage(name: string, cost: number, limit: number): string {
  const factor = cost / limit;
  const decimals = factor < 1.5 ? 6 : 1;
  const text = factor > 100 ? 'more than 100x' : `${factor.toFixed(decimals)}x`;
  return `${name} exceeds budget by factor of ${text} (try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)`;
}

interface Place {
  root: boolean;
  /** Inside the metadata of an object. */
  meta: boolean;
  /** Why defaults are not allowed here, if they are not. */
  noDefault?: string;
  /** The ancestor within which old and new values cannot be correlated. */
  uncorrelated: FieldPath | undefined;
  /** The maximum number of values for this node. Undefined if unbounded. */
  cardinality: number | undefined;
}

class SchemaValidator {
  readonly ruleErrors: FieldErrorList = [];
  totalCost = 0;
  readonly #costs: { at: FieldPath; cost: number }[] = [];
  readonly #valid: boolean;

  constructor(valid: boolean) {
    this.#valid = valid;
  }

  mostExpensiveRules(): FieldPath[] {
    return [...this.#costs]
      .sort((a, b) => b.cost - a.cost)
      .slice(0, maxReportedRules)
      .filter(({ cost }) => cost >= totalLimit / 100)
      .map(({ at }) => at);
  }

  schema(schema: JSONSchemaProps | undefined, at: FieldPath, place: Place, checksRules = true): FieldErrorList {
    if (!schema || typeof schema !== 'object') return [];
    const errors: FieldErrorList = [];
    this.#forbidden(errors, schema, at, place);
    const inner = { ...place, root: false };
    const values = valuesOf(schema);
    const additional = schema.additionalProperties as JSONSchemaProps | boolean | undefined;
    if (additional !== undefined && additional !== true && Object.keys(schema.properties ?? {}).length > 0) {
      errors.push(
        forbidden(at.child('additionalProperties'), 'additionalProperties and properties are mutual exclusive'),
      );
    }

    const visit = (child: JSONSchemaProps | undefined, where: FieldPath, overrides: Partial<Place>) =>
      errors.push(...this.schema(child, where, { ...inner, ...overrides }, checksRules));
    const visitWithoutRules = (child: JSONSchemaProps | undefined, where: FieldPath) =>
      errors.push(...this.schema(child, where, inner, false));
    visit(values, at.child('additionalProperties'), {
      noDefault: place.meta ? 'inside additionalProperties applying to object metadata' : place.noDefault,
      cardinality: times(place.cardinality, schema.maxProperties),
    });
    const isResource = place.root || Boolean(schema['x-kubernetes-embedded-resource']);
    for (const [name, property] of Object.entries(schema.properties ?? {})) {
      const isMeta = isResource && metaFields.includes(name);
      visit(property, at.child('properties').key(name), {
        meta: place.meta || isMeta,
        noDefault: isMeta && place.root ? `in top-level ${name}` : place.noDefault,
      });
    }
    visitWithoutRules(schema.not, at.child('not'));
    for (const kind of ['allOf', 'oneOf', 'anyOf'] as const) {
      for (const [i, part] of (schema[kind] ?? []).entries()) visitWithoutRules(part, at.child(kind).index(i));
    }
    const isMapList = schema['x-kubernetes-list-type'] === 'map';
    visit(itemsOf(schema), at.child('items'), {
      uncorrelated: place.uncorrelated ?? (isMapList ? undefined : at),
      cardinality: times(place.cardinality, schema.maxItems),
    });

    listErrors(errors, schema, at);
    const rules = schema['x-kubernetes-validations'] ?? [];
    for (const [i, rule] of rules.entries())
      validateRuleFields(errors, schema, rule, at.child('x-kubernetes-validations').index(i));
    if (rules.length > 0 && errors.length === 0 && checksRules && this.#valid) this.#rules(schema, rules, at, place);
    return errors;
  }

  #forbidden(errors: FieldErrorList, schema: JSONSchemaProps, at: FieldPath, { noDefault, meta }: Place): void {
    if (schema.type && !openApiTypes.includes(schema.type))
      errors.push(notSupported(at.child('type'), schema.type, openApiTypes));
    if (schema.default !== undefined && noDefault)
      errors.push(forbidden(at.child('default'), `must not be set ${noDefault}`));
    for (const name of ['id', 'additionalItems', 'patternProperties', 'definitions', 'dependencies', '$ref'] as const) {
      if (schema[name] !== undefined && schema[name] !== '')
        errors.push(forbidden(at.child(name), `${name} is not supported`));
    }
    if (schema.type === 'null')
      errors.push(forbidden(at.child('type'), 'type cannot be set to null, use nullable as an alternative'));
    if (Array.isArray(schema.items))
      errors.push(forbidden(at.child('items'), 'items must be a schema object and not an array'));
    if (meta && schema['x-kubernetes-embedded-resource'])
      errors.push(forbidden(at.child('x-kubernetes-embedded-resource'), 'must not be used inside of resource meta'));
    if (schema.uniqueItems) {
      errors.push(
        forbidden(
          at.child('uniqueItems'),
          'uniqueItems cannot be set to true since the runtime complexity becomes quadratic',
        ),
      );
    }
    if (schema['x-kubernetes-preserve-unknown-fields'] === false)
      errors.push(invalid(at.child('x-kubernetes-preserve-unknown-fields'), false, 'must be true or undefined'));
  }

  #rules(schema: JSONSchemaProps, rules: readonly ValidationRule[], at: FieldPath, place: Place): void {
    const type = schemaType(schema, place.root);
    if (!type) {
      const detail =
        'internal error: failed to construct type information for x-kubernetes-validations rules: unable to convert structural schema to CEL declarations';
      this.ruleErrors.push(internalError(at.child('x-kubernetes-validations'), detail));
      return;
    }
    for (const [i, rule] of rules.entries())
      this.#rule(rule, type, at.child('x-kubernetes-validations').index(i), place);
  }

  #charge(at: FieldPath, cost: number, name: string): void {
    if (cost > perExpressionLimit) this.ruleErrors.push(forbidden(at, costMessage(name, cost, perExpressionLimit)));
    this.totalCost += cost;
    this.#costs.push({ at, cost });
  }

  #rule(rule: ValidationRule, type: SchemaType, at: FieldPath, { cardinality, uncorrelated }: Place): void {
    const { program, error, message, messageError, usesOldSelf } = compileRule(rule, type);
    const maxEvaluations = cardinality ?? unboundedCardinality(type);
    if (program)
      this.#charge(at.child('rule'), product(program.maxCost(type.type), maxEvaluations), 'estimated rule cost');
    if (error !== undefined) this.ruleErrors.push(invalid(at.child('rule'), internalRule(rule), error));
    if (messageError !== undefined)
      this.ruleErrors.push(invalid(at.child('messageExpression'), internalRule(rule), messageError));
    if (message)
      this.#charge(at.child('messageExpression'), message.maxCost(type.type), 'estimated messageExpression cost');
    if (usesOldSelf && uncorrelated) {
      this.ruleErrors.push(
        invalid(
          at.child('rule'),
          rule.rule,
          `oldSelf cannot be used on the uncorrelatable portion of the schema within ${uncorrelated}`,
        ),
      );
    }
    if (!usesOldSelf && rule.optionalOldSelf !== undefined) {
      this.ruleErrors.push(
        invalid(at.child('optionalOldSelf'), rule.optionalOldSelf, 'may not be set if oldSelf is not used in rule'),
      );
    }
  }
}

const times = (cardinality: number | undefined, max: number | undefined): number | undefined =>
  cardinality === undefined || max === undefined ? undefined : cardinality * max;

/** A rule as upstream's errors show it: its internal type. */
const internalRule = (rule: ValidationRule) => ({
  Rule: rule.rule,
  Message: rule.message ?? '',
  MessageExpression: rule.messageExpression ?? '',
  Reason: rule.reason ?? null,
  FieldPath: rule.fieldPath ?? '',
  OptionalOldSelf: rule.optionalOldSelf ?? null,
});

const lineBreak = /[\n\r]/;
const reasons = ['FieldValueDuplicate', 'FieldValueForbidden', 'FieldValueInvalid', 'FieldValueRequired'];

function validateRuleFields(
  errors: FieldErrorList,
  schema: JSONSchemaProps,
  rule: ValidationRule,
  at: FieldPath,
): void {
  const text = (rule.rule ?? '').trim();
  const message = rule.message ?? '';
  if (text === '') errors.push(required(at.child('rule'), 'rule is not specified'));
  else if (message !== '' && message.trim() === '')
    errors.push(invalid(at.child('message'), message, 'must be non-empty if specified'));
  else if (lineBreak.test(message.trim()))
    errors.push(invalid(at.child('message'), message, 'must not contain line breaks'));
  else if (lineBreak.test(text) && message.trim() === '')
    errors.push(required(at.child('message'), 'message must be specified if rule contains line breaks'));
  if (rule.messageExpression && rule.messageExpression.trim() === '')
    errors.push(required(at.child('messageExpression'), 'messageExpression must be non-empty if specified'));
  if (rule.reason !== undefined && !reasons.includes(rule.reason))
    errors.push(notSupported(at.child('reason'), rule.reason, reasons));
  if (!rule.fieldPath) return;
  const { fieldPath } = rule;
  if (fieldPath.trim() === '') errors.push(invalid(at.child('fieldPath'), fieldPath, 'must be non-empty if specified'));
  if (lineBreak.test(fieldPath)) errors.push(invalid(at.child('fieldPath'), fieldPath, 'must not contain line breaks'));
  if (!fieldPathOf(fieldPath, schema)) errors.push(invalid(at.child('fieldPath'), fieldPath, 'must be a valid path'));
}

/** Validates x-kubernetes-list-type, -map-type and -list-map-keys. */
function listErrors(errors: FieldErrorList, schema: JSONSchemaProps, at: FieldPath): void {
  const { type } = schema;
  const mapType = schema['x-kubernetes-map-type'];
  const listType = schema['x-kubernetes-list-type'];
  const keys = schema['x-kubernetes-list-map-keys'] ?? [];
  const items = itemsOf(schema);
  const wantType = (wanted: string, because: string) => {
    const detail = `must be ${wanted} if ${because} is specified`;
    if (type !== wanted)
      errors.push(type ? invalid(at.child('type'), type, detail) : required(at.child('type'), detail));
  };
  if (mapType !== undefined) {
    wantType('object', 'x-kubernetes-map-type');
    if (mapType !== 'atomic' && mapType !== 'granular')
      errors.push(notSupported(at.child('x-kubernetes-map-type'), mapType, ['atomic', 'granular']));
  }
  if (listType !== undefined) {
    wantType('array', 'x-kubernetes-list-type');
    if (!['atomic', 'set', 'map'].includes(listType))
      errors.push(notSupported(at.child('x-kubernetes-list-type'), listType, ['atomic', 'set', 'map']));
  }
  const itemListType = items?.['x-kubernetes-list-type'];
  if (listType === 'set' && items?.type === 'array' && itemListType !== undefined && itemListType !== 'atomic') {
    errors.push(
      invalid(
        at.child('items', 'x-kubernetes-list-type'),
        itemListType,
        'must be atomic as item of a list with x-kubernetes-list-type=set',
      ),
    );
  }
  if (listType === 'set' && items?.type === 'object' && items['x-kubernetes-map-type'] !== 'atomic') {
    errors.push(
      invalid(
        at.child('items', 'x-kubernetes-map-type'),
        items['x-kubernetes-list-type'] ?? null,
        'must be atomic as item of a list with x-kubernetes-list-type=set',
      ),
    );
  }
  const where = at.child('x-kubernetes-list-type');
  if (keys.length > 0 && listType === undefined)
    errors.push(required(where, 'must be map if x-kubernetes-list-map-keys is non-empty'));
  else if (keys.length > 0 && listType !== 'map')
    errors.push(invalid(where, listType, 'must be map if x-kubernetes-list-map-keys is non-empty'));
  if ((listType === 'set' || listType === 'map') && items?.nullable) {
    errors.push(
      forbidden(at.child('items', 'nullable'), `cannot be nullable when x-kubernetes-list-type is ${listType}`),
    );
  }
  if (listType === 'map') mapListErrors(errors, keys, items, at);
}

function mapListErrors(
  errors: FieldErrorList,
  keys: readonly string[],
  items: JSONSchemaProps | undefined,
  at: FieldPath,
): void {
  const where = at.child('x-kubernetes-list-map-keys');
  if (keys.length === 0) errors.push(required(where, 'must not be empty if x-kubernetes-list-type is map'));
  if (!items) {
    errors.push(required(at.child('items'), 'must have a schema if x-kubernetes-list-type is map'));
    return;
  }
  if (items.type !== 'object') {
    errors.push(
      invalid(
        at.child('items', 'type'),
        items.type ?? '',
        "must be object if parent array's x-kubernetes-list-type is map",
      ),
    );
    return;
  }
  for (const [i, key] of keys.entries()) {
    const property = items.properties?.[key];
    const place = at.child('items', 'properties').key(key);
    if (!property) {
      errors.push(invalid(where, keys, 'entries must all be names of item properties'));
    } else if (property.type === 'array' || property.type === 'object') {
      errors.push(
        invalid(
          place.child('type'),
          items.type,
          "must be a scalar type if parent array's x-kubernetes-list-type is map",
        ),
      );
    }
    if (keys.indexOf(key) < i) errors.push(invalid(where, keys, 'must not contain duplicate entries'));
    if (property && !items.required?.includes(key) && property.default === undefined) {
      errors.push(
        required(
          place.child('default'),
          'this property is in x-kubernetes-list-map-keys, so it must have a default or be a required property',
        ),
      );
    }
    if (property?.nullable) {
      errors.push(
        forbidden(place.child('nullable'), 'this property is in x-kubernetes-list-map-keys, so it cannot be nullable'),
      );
    }
  }
}
