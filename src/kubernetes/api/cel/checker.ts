// Type-checks an expression, with the error messages of cel-go's checker.

import { type Expr, type Fold, qualifiedName } from './ast.ts';
import type { Environment, Overload } from './environment.ts';
import { CompileError, type Issue } from './lexer.ts';
import {
  type Bindings,
  boolType,
  bytesType,
  doubleType,
  dynType,
  errorType,
  formatType,
  intType,
  isAssignable,
  isMoreGeneral,
  isOptional,
  listOf,
  mapOf,
  nullType,
  optionalOf,
  stringType,
  substitute,
  type Type,
  uintType,
} from './types.ts';
import { literalIssues } from './validators.ts';

/** Names of types that are values: type(x) == string. */
export const typeNames: ReadonlySet<string> = new Set([
  'int',
  'uint',
  'double',
  'bool',
  'string',
  'bytes',
  'list',
  'map',
  'null_type',
  'type',
  'optional_type',
  'google.protobuf.Timestamp',
  'google.protobuf.Duration',
  'net.IP',
  'net.CIDR',
  'kubernetes.Quantity',
  'kubernetes.URL',
  'kubernetes.Semver',
]);

export interface ResolvedCall {
  /** The function's name, with its namespace: "sets.contains". */
  name: string;
  /** The receiver first. */
  args: readonly Expr[];
  /** More than one where an argument is dyn. */
  overloads: readonly Overload[];
}

export interface Checked {
  source: string;
  expr: Expr;
  type: Type;
  types: ReadonlyMap<Expr, Type>;
  calls: ReadonlyMap<Expr, ResolvedCall>;
  /** The declared variables that the expression references. */
  references: ReadonlySet<string>;
}

/** Substitutes the bound type parameters, and dyn for those that are still free. */
function finalType(type: Type, bindings: Bindings): Type {
  const freeAsDyn = true;
  return substitute(type, bindings, freeAsDyn);
}

/** Throws a CompileError with every issue found. */
export function check(source: string, expr: Expr, environment: Environment): Checked {
  const checker = new Checker(environment);
  const type = checker.type(expr);
  const { bindings, calls, references } = checker;
  const types = new Map([...checker.types].map(([part, partType]) => [part, finalType(partType, bindings)]));
  const issues =
    checker.issues.length > 0 ? checker.issues : literalIssues(expr, types, environment.validatesLiterals ?? false);
  if (issues.length > 0)
    throw new CompileError(
      source,
      issues.sort((a, b) => a.at - b.at),
    );
  return { source, expr, type: finalType(type, bindings), types, calls, references };
}

class Checker {
  readonly issues: Issue[] = [];
  readonly types = new Map<Expr, Type>();
  readonly calls = new Map<Expr, ResolvedCall>();
  readonly references = new Set<string>();
  bindings: Bindings = new Map();
  readonly #environment: Environment;
  readonly #scopes: [string, Type][] = [];
  #fresh = 0;

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  #issue(at: number, message: string): Type {
    this.issues.push({ at, message });
    return errorType;
  }

  #undeclared(at: number, name: string): Type {
    this.issues.push({ at, message: `undeclared reference to '${name}'`, suffix: " (in container '')" });
    return errorType;
  }

  type(expr: Expr): Type {
    const type = this.#typeOf(expr);
    this.types.set(expr, type);
    return type;
  }

  #show(type: Type): string {
    return formatType(finalType(type, this.bindings));
  }

  #variable(name: string): Type | undefined {
    for (let i = this.#scopes.length - 1; i >= 0; i--) {
      const [known, type] = this.#scopes[i] as [string, Type];
      if (known === name) return type;
    }
    const type = this.#environment.variables.get(name);
    if (type) this.references.add(name);
    return type;
  }

  #typeOf(expr: Expr): Type {
    switch (expr.kind) {
      case 'literal':
        return literalType(expr);
      case 'ident': {
        const type = this.#variable(expr.name);
        if (type) return type;
        if (typeNames.has(expr.name)) return { kind: 'type', of: dynType };
        return this.#undeclared(expr.at, expr.name);
      }
      case 'select':
        return this.#select(expr);
      case 'call':
        return this.#call(expr);
      case 'list':
        return this.#list(expr);
      case 'map':
        return this.#map(expr);
      case 'struct':
        return this.#struct(expr);
      case 'bind': {
        this.#scopes.push([expr.name, this.type(expr.value)]);
        const type = this.type(expr.body);
        this.#scopes.pop();
        return type;
      }
      case 'fold':
        return this.#fold(expr);
    }
  }

  /** A qualified name that does not start with a variable may be a type name. */
  #typeConstant(expr: Expr): boolean {
    const name = qualifiedName(expr);
    return name !== undefined && typeNames.has(name) && !this.#variable(name.split('.')[0] as string);
  }

  #select(expr: Extract<Expr, { kind: 'select' }>): Type {
    if (this.#typeConstant(expr)) return { kind: 'type', of: dynType };
    const whole = qualifiedName(expr);
    const dotted = whole === undefined ? undefined : this.#environment.variables.get(whole);
    if (dotted) {
      this.references.add(whole as string);
      return dotted;
    }
    const operand = substitute(this.type(expr.operand), this.bindings);
    const inner = isOptional(operand) ? substitute(operand.params[0] as Type, this.bindings) : operand;
    const field = this.#field(inner, expr);
    if (expr.test) return boolType;
    return (expr.optional || isOptional(operand)) && !isOptional(field) ? optionalOf(field) : field;
  }

  #field(operand: Type, { at, field }: Extract<Expr, { kind: 'select' }>): Type {
    switch (operand.kind) {
      case 'dyn':
        return dynType;
      case 'map':
        return operand.value;
      case 'object':
        return (
          operand.fields.get(field) ??
          operand.fields.get(`__${field}__`) ??
          this.#issue(at, `undefined field '${field}'`)
        );
      case 'param':
        this.bindings.set(operand.name, dynType);
        return dynType;
      default:
        this.#issue(at, `type '${this.#show(operand)}' does not support field selection`);
        return dynType;
    }
  }

  #call(expr: Extract<Expr, { kind: 'call' }>): Type {
    const { name, target, args } = expr;
    if (!target) return this.#resolve(expr, name, args, { member: false });
    const namespace = qualifiedName(target);
    const fullName = `${namespace}.${name}`;
    const isNamespaced =
      namespace !== undefined &&
      this.#environment.functions.has(fullName) &&
      !this.#variable(namespace.split('.')[0] as string);
    if (isNamespaced) return this.#resolve(expr, fullName, args, { member: false });
    return this.#resolve(expr, name, [target, ...args], { member: true });
  }

  /** An operand of && or ||. */
  #expectBool({ at }: Expr, type: Type): Type {
    if (isAssignable(boolType, type, this.bindings)) return boolType;
    return this.#issue(at, `expected type 'bool' but found '${this.#show(type)}'`);
  }

  #instantiate({ args, result }: Overload): { args: Type[]; result: Type } {
    const names: Bindings = new Map();
    const collect = (type: Type): void => {
      if (type.kind === 'param' && !names.has(type.name))
        names.set(type.name, { kind: 'param', name: `_var${this.#fresh++}` });
      else if (type.kind === 'list') collect(type.elem);
      else if (type.kind === 'map') [type.key, type.value].forEach(collect);
      else if (type.kind === 'opaque') type.params.forEach(collect);
      else if (type.kind === 'type') collect(type.of);
    };
    [...args, result].forEach(collect);
    if (names.size === 0) return { args, result };
    return { args: args.map((each) => substitute(each, names)), result: substitute(result, names) };
  }

  #resolve(call: Expr, name: string, args: readonly Expr[], { member }: { member: boolean }): Type {
    const { at } = call;
    const types = args.map((arg) => this.type(arg));
    const matching: Overload[] = [];
    this.calls.set(call, { name, args, overloads: matching });
    if (name === '_&&_' || name === '_||_')
      return args.map((arg, i) => this.#expectBool(arg, types[i] as Type)).includes(errorType) ? errorType : boolType;
    const overloads = this.#environment.functions.get(name);
    if (!overloads) return this.#undeclared(at, name);
    let result: Type | undefined;
    let bound: Bindings | undefined;
    for (const overload of overloads) {
      if (overload.member !== member || overload.args.length !== types.length) continue;
      const candidate = this.#instantiate(overload);
      const bindings = new Map(this.bindings);
      if (!types.every((type, i) => isAssignable(candidate.args[i] as Type, type, bindings))) continue;
      matching.push(overload);
      const candidateResult = substitute(candidate.result, bindings);
      if (!result) {
        result = candidateResult;
        bound = bindings;
      } else if (this.#show(result) !== formatType(candidateResult)) {
        result = dynType;
      }
    }
    if (result && bound) {
      this.bindings = bound;
      return result;
    }
    const shown = types.map((type) => this.#show(type));
    const signature = member ? `${shown[0]}.(${shown.slice(1).join(', ')})` : `(${shown.join(', ')})`;
    return this.#issue(at, `found no matching overload for '${name}' applied to '${signature}'`);
  }

  #join(joined: Type | undefined, type: Type): Type {
    if (!joined) return type;
    if (!isAssignable(joined, type, this.bindings)) return dynType;
    return isMoreGeneral(type, joined) ? type : joined;
  }

  #newTypeParameter(): Type {
    return { kind: 'param', name: `_var${this.#fresh++}` };
  }

  /** The type of an element that may be optional: [?a]. */
  #element(value: Expr, optional: boolean): Type {
    const type = substitute(this.type(value), this.bindings);
    if (!optional) return type;
    if (isOptional(type)) return type.params[0] as Type;
    if (type.kind !== 'dyn' || type === errorType)
      this.#issue(value.at, `expected type 'optional_type(${this.#show(type)})' but found '${this.#show(type)}'`);
    return type;
  }

  #list({ items }: Extract<Expr, { kind: 'list' }>): Type {
    let elem: Type | undefined;
    for (const { value, optional } of items) elem = this.#join(elem, this.#element(value, optional));
    return listOf(elem ?? this.#newTypeParameter());
  }

  #map({ entries }: Extract<Expr, { kind: 'map' }>): Type {
    let key: Type | undefined;
    let value: Type | undefined;
    for (const entry of entries) {
      key = this.#join(key, this.type(entry.key));
      value = this.#join(value, this.#element(entry.value, entry.optional));
    }
    return mapOf(key ?? this.#newTypeParameter(), value ?? this.#newTypeParameter());
  }

  #struct({ at, type: name, fields }: Extract<Expr, { kind: 'struct' }>): Type {
    const type = this.#environment.structs?.(name);
    if (!type) return this.#undeclared(at, name);
    for (const { at: colon, name: field, value, optional } of fields) {
      const given = this.#element(value, optional);
      if (type.kind !== 'object') continue;
      const wanted = type.fields.get(field);
      if (!wanted) this.#issue(colon, `undefined field '${field}'`);
      else if (!isAssignable(wanted, given, this.bindings))
        this.#issue(
          colon,
          `expected type of field '${field}' is '${this.#show(wanted)}' but provided type is '${this.#show(given)}'`,
        );
    }
    return type;
  }

  #fold(fold: Fold): Type {
    const range = substitute(this.type(fold.range), this.bindings);
    const { vars, body, filter, at } = fold;
    const hasTwoVariables = vars.length === 2;
    let first: Type = dynType;
    let second: Type = dynType;
    if (range.kind === 'list') [first, second] = hasTwoVariables ? [intType, range.elem] : [range.elem, dynType];
    else if (range.kind === 'map') [first, second] = [range.key, range.value];
    else if (range.kind !== 'dyn' && range.kind !== 'param')
      this.#issue(
        fold.range.at,
        `expression of type '${this.#show(range)}' cannot be range of a comprehension (must be list, map, or dynamic)`,
      );
    this.#scopes.push([vars[0], first]);
    if (vars[1] !== undefined) this.#scopes.push([vars[1], second]);
    const filterType = filter && this.type(filter);
    const type = this.type(body);
    this.#scopes.splice(-vars.length);
    const expectCondition = (given: Type, result: Type) => {
      const signature = [given, result, result].map((each) => this.#show(each)).join(', ');
      if (!isAssignable(boolType, given, this.bindings))
        this.#issue(at, `found no matching overload for '_?_:_' applied to '(${signature})'`);
    };
    switch (fold.fold) {
      case 'all':
      case 'exists':
        this.#expectBool(body, type);
        return boolType;
      case 'existsOne':
        expectCondition(type, intType);
        return boolType;
      case 'filter': {
        const result = listOf(first);
        expectCondition(type, result);
        return result;
      }
      case 'transformMap':
        if (filterType) expectCondition(filterType, mapOf(first, type));
        return mapOf(first, type);
      case 'transformMapEntry':
        if (filterType) expectCondition(filterType, type);
        return type.kind === 'map' ? mapOf(type.key, type.value) : type;
      default: {
        const result = listOf(type);
        if (filterType) expectCondition(filterType, result);
        return result;
      }
    }
  }
}

function literalType({ value, unsigned }: Extract<Expr, { kind: 'literal' }>): Type {
  if (value === null) return nullType;
  if (typeof value === 'string') return stringType;
  if (typeof value === 'boolean') return boolType;
  if (typeof value === 'bigint') return unsigned ? uintType : intType;
  if (typeof value === 'number') return doubleType;
  return bytesType;
}
