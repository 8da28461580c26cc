// Compiles and evaluates the CEL rules in x-kubernetes-validations (apiextensions-apiserver/pkg/apiserver/schema/cel).
//
// Invariants: a transition rule (one that uses oldSelf) runs only if there is an old value or optionalOldSelf is set. A
// failure on an unchanged value is only a warning (ratcheting). An object's rules share one cost budget; exceeding it
// stops evaluation and rejects the object.

import { isObject } from '../../../base/lib/is-object.ts';
import type { Result } from '../../../base/lib/result.ts';
import {
  type Compiled,
  CompileError,
  compile,
  environmentOf,
  perCallLimit,
  runtimeBudget,
} from '../../api/cel/index.ts';
import { itemsOf, type SchemaType, schemaType, schemaValue, valuesOf } from '../../api/cel/schema-types.ts';
import { boolType, optionalOf, stringType, type Type } from '../../api/cel/types.ts';
import { CostExceeded, noneOptional, Optional, type Value } from '../../api/cel/values.ts';
import {
  duplicate,
  type FieldError,
  type FieldErrorList,
  type FieldPath,
  forbidden,
  invalid,
  omitValue,
  renderError,
  required,
} from '../../api/field-error.ts';
import type { JSONSchemaProps, ValidationRule } from '../../api/generated/types.ts';
import { fieldPathOf } from './field-path.ts';
import { isUnchanged, oldItems } from './ratcheting.ts';

export interface CompiledRule {
  rule: ValidationRule;
  /** Undefined when the rule does not compile, or is empty. */
  program: Compiled | undefined;
  error: string | undefined;
  message: Compiled | undefined;
  messageError: string | undefined;
  usesOldSelf: boolean;
}

function tryCompile(text: string, self: Type, oldSelf: Type, validatesLiterals: boolean): Result<Compiled> {
  try {
    const environment = environmentOf(Object.entries({ self, oldSelf }));
    return { ok: true, value: compile(text, { ...environment, validatesLiterals }) };
  } catch (error) {
    if (error instanceof CompileError) return { ok: false, error: `compilation failed: ${error.message}` };
    throw error;
  }
}

/** Compiles a rule against the type of its schema node. The literals of a `stored` rule are not validated. */
export function compileRule(rule: ValidationRule, { type }: SchemaType, stored = false): CompiledRule {
  const out: CompiledRule = {
    rule,
    program: undefined,
    error: undefined,
    message: undefined,
    messageError: undefined,
    usesOldSelf: false,
  };
  if (rule.rule.trim() === '') return out;
  const oldSelf = rule.optionalOldSelf ? optionalOf(type) : type;
  const result = tryCompile(rule.rule, type, oldSelf, !stored);
  if (!result.ok) return { ...out, error: result.error };
  const program = result.value;
  if (program.type.kind !== boolType.kind) return { ...out, error: 'cel expression must evaluate to a bool' };
  out.program = program;
  out.usesOldSelf = program.references.has('oldSelf');
  if (rule.messageExpression) {
    const message = tryCompile(rule.messageExpression, type, oldSelf, !stored);
    if (!message.ok) out.messageError = `messageExpression ${message.error}`;
    else if (message.value.type.kind !== stringType.kind)
      out.messageError = 'messageExpression must evaluate to a string';
    else out.message = message.value;
  }
  return out;
}

/** The compiled rules of a schema node and its descendants. */
interface Node {
  schema: JSONSchemaProps;
  root: boolean;
  rules: readonly CompiledRule[];
  items: Node | undefined;
  values: Node | undefined;
  properties: ReadonlyMap<string, Node>;
}

function nodeOf(schema: JSONSchemaProps, root: boolean): Node | undefined {
  const own = schema['x-kubernetes-validations'] ?? [];
  const type = own.length > 0 ? schemaType(schema, root) : undefined;
  const items = itemsOf(schema);
  const values = valuesOf(schema);
  const properties = new Map<string, Node>();
  for (const [name, property] of Object.entries(schema.properties ?? {})) {
    const node = nodeOf(property, false);
    if (node) properties.set(name, node);
  }
  const node: Node = {
    schema,
    root,
    rules: type ? own.map((rule) => compileRule(rule, type, true)) : [],
    items: items && nodeOf(items, false),
    values: values && nodeOf(values, false),
    properties,
  };
  const hasRules = node.rules.length > 0 || node.items || node.values || properties.size > 0;
  return hasRules ? node : undefined;
}

interface RuleOutcome {
  errors: FieldErrorList;
  /** Ratcheted failures: those on unchanged values. */
  warnings: string[];
}

/** Checks an object; `old` is what it replaces. */
export type RuleCheck = (object: unknown, old: unknown, at: FieldPath) => RuleOutcome;

/** Returns undefined if the schema has no rules. Rules are compiled on first use. */
export function ruleCheck(schema: JSONSchemaProps | undefined, isRoot = true): RuleCheck | undefined {
  if (!schema || !JSON.stringify(schema).includes('"x-kubernetes-validations"')) return undefined;
  let root: Node | undefined;
  return (object, old, at) => {
    root ??= nodeOf(schema, isRoot);
    const run = new RuleEvaluation();
    if (root) run.node(root, object, old, at, old !== undefined, isUnchanged(object, old, schema));
    return { errors: run.errors, warnings: run.warnings };
  };
}

type Fields = Record<string, unknown>;

const maxMessageLength = 5 * 1024;

/** Binds `self` and `oldSelf`. */
function ruleVariables(rule: ValidationRule, self: Value | undefined, old: Value | undefined) {
  let oldSelf = old;
  if (rule.optionalOldSelf) oldSelf = old === undefined ? noneOptional : new Optional(old);
  return (name: string): Value | undefined => {
    if (name === 'self') return self;
    return name === 'oldSelf' ? oldSelf : undefined;
  };
}

class RuleEvaluation {
  readonly errors: FieldErrorList = [];
  readonly warnings: string[] = [];
  #budget = runtimeBudget;
  #stopped = false;

  /** `correlated`: `old` is this node's old value. `unchanged`: this node or a correlated ancestor is unchanged. */
  node(node: Node, value: unknown, old: unknown, at: FieldPath, correlated: boolean, unchanged: boolean): void {
    if (this.#stopped || value === null || value === undefined) return;
    this.#rules(node, value, correlated ? old : undefined, at, unchanged);
    if (Array.isArray(value) && node.items) this.#list(node, node.items, value, old, at, unchanged);
    if (isObject(value)) this.#object(node, value, old, at, unchanged);
  }

  #list(node: Node, items: Node, value: unknown[], old: unknown, at: FieldPath, unchanged: boolean): void {
    const before = oldItems(node.schema, old);
    for (const [i, item] of value.entries()) {
      const oldItem = before(item);
      const correlated = oldItem !== undefined;
      const itemUnchanged = correlated ? isUnchanged(item, oldItem, items.schema) : unchanged;
      this.node(items, item, oldItem, at.index(i), correlated, itemUnchanged);
    }
  }

  #object(node: Node, value: Fields, old: unknown, at: FieldPath, unchanged: boolean): void {
    const before = isObject(old) ? old : undefined;
    for (const [key, item] of Object.entries(value)) {
      const child = node.properties.get(key) ?? (node.schema.properties ? undefined : node.values);
      if (!child) continue;
      const oldItem = before && Object.hasOwn(before, key) ? before[key] : undefined;
      const correlated = oldItem !== undefined;
      const path = node.properties.has(key) ? at.child(key) : at.key(key);
      const itemUnchanged = correlated ? isUnchanged(item, oldItem, child.schema) : unchanged;
      this.node(child, item, oldItem, path, correlated, itemUnchanged);
    }
  }

  #rules({ schema, root, rules }: Node, value: unknown, old: unknown, at: FieldPath, unchanged: boolean): void {
    if (rules.length === 0) return;
    const type = schema.type ?? '';
    const self = schemaValue(value, schema, root);
    const before = old === undefined || old === null ? undefined : schemaValue(old, schema, root);
    for (const compiled of rules) {
      if (this.#stopped) return;
      const { rule, program, usesOldSelf } = compiled;
      if (compiled.error !== undefined) {
        this.errors.push(invalid(at, type, `rule compile error: ${compiled.error}`));
        continue;
      }
      if (!program) continue;
      if (usesOldSelf && before === undefined && !rule.optionalOldSelf) continue;

      const variables = ruleVariables(rule, self, before);
      const outcome = program.run(variables, perCallLimit);
      this.#budget -= outcome.cost;
      const staticMessage = (rule.message ?? '').trim();
      const shown = staticMessage || rule.rule.trim();
      if (outcome.error instanceof CostExceeded) {
        const detail = `'${outcome.error.message}': no further validation rules will be run due to call cost exceeds limit for rule: ${shown}`;
        this.#stop(invalid(at, type, detail));
        return;
      }
      if (this.#budget < 0) {
        const detail = 'validation failed due to running out of cost budget, no further validation rules will be run';
        this.#stop(invalid(at, type, detail));
        return;
      }
      if (outcome.error) {
        const { message } = outcome.error;
        const detail = message.startsWith('no such overload')
          ? `'${message}': call arguments did not match a supported operator, function or macro signature for rule: ${shown}`
          : `${message} evaluating rule: ${shown}`;
        this.errors.push(invalid(at, type, detail));
        continue;
      }
      if (outcome.value === true) continue;

      const detail = this.#message(compiled, variables) || staticMessage || `failed rule: ${shown}`;
      const fieldPath = rule.fieldPath ? fieldPathOf(rule.fieldPath, schema) : undefined;
      const shownValue = type === 'object' || type === 'array' ? omitValue : value;
      const error = failure(fieldPath?.under(at) ?? at, shownValue, detail, rule.reason);
      if (unchanged && !usesOldSelf) this.warnings.push(renderError(error));
      else this.errors.push(error);
    }
  }

  #stop(error: FieldError): void {
    this.errors.push(error);
    this.#stopped = true;
  }

  /** The result of messageExpression, if it is a non-empty single line within the length limit. */
  #message({ message }: CompiledRule, variables: (name: string) => Value | undefined): string | undefined {
    if (!message) return undefined;
    const { value, cost } = message.run(variables, perCallLimit);
    this.#budget -= cost;
    const text = typeof value === 'string' ? value.trim() : '';
    if (text === '' || text.includes('\n') || text.length > maxMessageLength) return undefined;
    return text;
  }
}

function failure(at: FieldPath, value: unknown, detail: string, reason: string | undefined): FieldError {
  switch (reason) {
    case 'FieldValueForbidden':
      return forbidden(at, detail);
    case 'FieldValueRequired':
      return required(at, detail);
    case 'FieldValueDuplicate':
      return duplicate(at, value);
    default:
      return invalid(at, value, detail);
  }
}
