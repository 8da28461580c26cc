// The worst-case cost of a validation rule, from the sizes that its schema allows (cel-go's checker/cost.go with
// apiextensions-apiserver's size estimator).
//
// Invariant: the figures are upstream's even where they are no true bound, since published CRDs are written to fit
// them. Objects, numbers and map keys have size 0, and the first step of any path stands for `self`: an item of a
// computed list is assumed to be as large as `self`.

import type { Expr, Fold } from './ast.ts';
import type { Checked, ResolvedCall } from './checker.ts';
import { callCost, listCost, mapCost, product, scan, structCost } from './cost.ts';
import type { Overload } from './environment.ts';
import { dynType, isOptional, type Type } from './types.ts';

/** The bounds of a value's size, in characters, bytes or elements. */
interface Size {
  min: number;
  max: number;
}

interface Estimate {
  cost: number;
  size?: Size | undefined;
  /** Where the value is in the schema. */
  path?: readonly string[] | undefined;
  /** The key and value sizes of a list or map that the expression builds itself. */
  entries?: { list: boolean; key: Size; value: Size } | undefined;
}

interface Operand extends Estimate {
  expr: Expr;
  type: Type;
  size: Size;
}

type Scope = ReadonlyMap<string, Omit<Estimate, 'cost'>>;

const maxBytesPerCharacter = 4;
const namedFormatSize = 64;
/** What validating against a named format costs for each unit of scanning the text. */
const formatPatternCost = 32;

const exactly = (size: number): Size => ({ min: size, max: size });
const upTo = (max: number): Size => ({ min: 0, max });
const unknown = upTo(Infinity);
const union = (sizes: readonly Size[]): Size =>
  sizes.reduce((a, b) => ({ min: Math.min(a.min, b.min), max: Math.max(a.max, b.max) }), sizes[0] ?? exactly(0));
const total = (parts: readonly Estimate[]) => parts.reduce((sum, { cost }) => sum + cost, 0);
const below = ({ path = [] }: Estimate, step: string) => [...path, step];
const sizeOf = (parts: readonly Operand[]) => union(parts.map(({ size }) => size));
const listEntries = (value: Size) => ({ list: true, key: exactly(1), value });

function mergedEntries({ entries: a }: Estimate, { entries: b }: Estimate): Estimate['entries'] {
  if (!a || !b) return undefined;
  return { list: a.list, key: union([a.key, b.key]), value: union([a.value, b.value]) };
}

function childType(parent: Type | undefined, step: string): Type | undefined {
  if (parent?.kind === 'object') return parent.fields.get(step);
  if (parent?.kind === 'map' && step === '@keys') return parent.key;
  if (step !== '@items' && step !== '@values') return undefined;
  if (parent?.kind === 'map') return parent.value;
  return parent?.kind === 'list' ? parent.elem : undefined;
}

const isText = (type: Type) => type.kind === 'string' || type.kind === 'bytes';
const holdsText = (type: Type) => type.kind === 'list' && isText(type.elem);
const isScalar = (type: Type): boolean =>
  ['int', 'uint', 'double', 'bool', 'timestamp', 'duration'].includes(type.kind) ||
  (isOptional(type) && type.params.every(isScalar));
const integerOf = (operand: Operand | undefined) =>
  operand?.expr.kind === 'literal' && typeof operand.expr.value === 'bigint' ? Number(operand.expr.value) : undefined;

/** Infinity where nothing bounds the cost. `self` carries the sizes of the schema. */
export const estimateCost = (checked: Checked, self: Type): number =>
  new Estimator(checked, self).operand(checked.expr, new Map()).cost;

class Estimator {
  readonly #checked: Checked;
  readonly #self: Type;

  constructor(checked: Checked, self: Type) {
    this.#checked = checked;
    this.#self = self;
  }

  operand(expr: Expr, scope: Scope): Operand {
    const type = this.#checked.types.get(expr) ?? dynType;
    const estimate = this.#estimate(expr, scope);
    const declared = this.#schemaSize(estimate.path) ?? (isScalar(type) ? exactly(1) : undefined);
    const size = expr.kind === 'ident' ? (declared ?? estimate.size) : (estimate.size ?? declared);
    return { ...estimate, expr, type, size: size ?? unknown };
  }

  #schemaSize(path: readonly string[] | undefined): Size | undefined {
    if (!path) return undefined;
    let type: Type | undefined = this.#self;
    for (const step of path.slice(1)) type = childType(type, step);
    return type ? upTo(type.max ?? 0) : undefined;
  }

  #estimate(expr: Expr, scope: Scope): Estimate {
    const valuesOf = (parts: readonly { value: Expr }[]) => parts.map(({ value }) => this.operand(value, scope));
    switch (expr.kind) {
      case 'literal': {
        const { value } = expr;
        return {
          cost: 0,
          size: exactly(typeof value === 'string' || value instanceof Uint8Array ? [...value].length : 1),
        };
      }
      case 'ident':
        return { ...(scope.get(expr.name) ?? { path: [expr.name] }), cost: 1 };
      case 'select': {
        // A dotted name such as google.protobuf.Duration is one identifier.
        if (!this.#checked.types.has(expr.operand)) return { cost: 1, path: [expr.field] };
        const operand = this.operand(expr.operand, scope);
        if (expr.test) return { cost: operand.cost };
        if (expr.optional) return { cost: operand.cost + 1 };
        const { kind } = operand.type;
        const selectCost = kind === 'map' || kind === 'object' ? 1 : 0;
        return { cost: operand.cost + selectCost, path: below(operand, expr.field) };
      }
      case 'list': {
        const items = valuesOf(expr.items);
        return { cost: listCost + total(items), size: exactly(items.length), entries: listEntries(sizeOf(items)) };
      }
      case 'map': {
        const keys = expr.entries.map(({ key }) => this.operand(key, scope));
        const values = valuesOf(expr.entries);
        const entries = { list: false, key: sizeOf(keys), value: sizeOf(values) };
        return { cost: mapCost + total(keys) + total(values), size: exactly(keys.length), entries };
      }
      case 'struct':
        return { cost: structCost + total(valuesOf(expr.fields)) };
      case 'bind': {
        const value = this.operand(expr.value, scope);
        const { cost, size, entries } = this.operand(expr.body, new Map(scope).set(expr.name, value));
        // Upstream's optMap evaluates its target twice, where ours binds it once and reads it twice.
        const bindCost = expr.name === '@target' ? 2 * (value.cost - 1) : listCost + value.cost;
        return { cost: cost + bindCost, size, entries };
      }
      case 'call':
        return this.#call(this.#checked.calls.get(expr) as ResolvedCall, scope);
      case 'fold':
        return this.#fold(expr, scope);
    }
  }

  #call({ name, args, overloads }: ResolvedCall, scope: Scope): Estimate {
    const operands = args.map((arg) => this.operand(arg, scope));
    const [a, b, c] = operands as [Operand, Operand, Operand];
    const cost = total(operands);
    if (name === '_&&_' || name === '_||_') return { cost };
    if (name === '_?_:_') {
      return { cost: a.cost + Math.max(b.cost, c.cost), size: sizeOf([b, c]), entries: mergedEntries(b, c) };
    }
    if (name === 'dyn') return { cost: cost + 1, size: a.size, entries: a.entries };
    if (name === '_[_]' && !isOptional(a.type)) {
      return { cost: cost + 1, size: a.entries?.value, path: below(a, '@items') };
    }
    const candidates = overloads.map((overload) => this.#overload(name, overload, operands));
    const sizes = candidates.flatMap(({ size }) => size ?? []);
    return {
      cost: cost + Math.max(...candidates.map((each) => each.cost)),
      size: sizes.length > 0 ? union(sizes) : undefined,
      entries: name === '_+_' ? mergedEntries(a, b) : undefined,
    };
  }

  /** The call itself, without its operands. */
  #overload(name: string, { args, member }: Overload, operands: readonly Operand[]): Estimate {
    const [a, b, c] = operands as [Operand, Operand, Operand];
    const kind = args[0]?.kind;
    const cost = callCost(
      name,
      operands.map(({ size }) => size.max),
      args.map((type) => type.kind),
      args.some(holdsText),
    );
    const itemSize = () => {
      if (!a.path) return Infinity;
      return this.#schemaSize(below(a, '@items'))?.max ?? Infinity;
    };
    const bound = (operand: Operand, fallback: number) => Math.max(0, integerOf(operand) ?? fallback);
    const newList = (length: number) => ({ cost: listCost + 1 + length, size: exactly(length) });
    switch (name) {
      case '_+_':
        return kind === 'list' || args.some(isText)
          ? { cost, size: { min: a.size.min + b.size.min, max: a.size.max + b.size.max } }
          : { cost };
      case '_==_':
        return { cost: libraryEquality(a, b) ?? cost };
      case 'lowerAscii':
      case 'upperAscii':
      case 'substring':
      case 'trim':
      case 'url':
      case 'reverse':
        return { cost, size: a.size };
      case 'find':
      case 'findAll':
        return { cost, size: upTo(a.size.max) };
      case 'string':
        return {
          cost,
          size: kind === 'bytes' ? { ...a.size, min: Math.floor(a.size.min / maxBytesPerCharacter) } : undefined,
        };
      case 'bytes':
        return { cost, size: kind === 'string' ? { ...a.size, max: a.size.max * maxBytesPerCharacter } : undefined };
      case 'strings.quote':
        return { cost, size: { min: a.size.min + 2, max: a.size.max * 2 + 2 } };
      case 'split': {
        const limit = integerOf(c) ?? a.size.max;
        return { cost, size: limit < 0 ? unknown : upTo(limit) };
      }
      case 'replace':
        return { cost, size: replacedSize(a.size, b.size, c.size) };
      case 'join': {
        const separators = operands.length > 1 ? product(b.size.max, Math.max(0, a.size.max - 1)) : 0;
        const length = separators + (a.type.kind === 'list' ? product(a.size.max, itemSize()) : 0);
        return { cost: scan(length), size: upTo(length) };
      }
      case 'isSorted':
      case 'sum':
      case 'max':
      case 'min':
      case 'indexOf':
      case 'lastIndexOf':
        if (a.type.kind !== 'list') return { cost: scan(a.size.max) };
        return { cost: product(a.size.max, holdsText(a.type) ? 1 + scan(itemSize()) : 1) };
      case 'matches':
        return { cost: member ? cost : 1 };
      case 'validate':
        return { cost: scan(b.size.max) * formatPatternCost };
      case 'lists.range':
        return newList(bound(a, Infinity));
      case 'slice': {
        const length = bound(c, a.size.max) - bound(b, 0);
        return newList(length < 0 ? Infinity : length);
      }
      case 'flatten': {
        const depth = operands.length > 1 ? bound(b, Infinity) : 1;
        return { ...newList(product(a.size.max, depth)), size: a.size };
      }
      case 'distinct':
      case 'sort':
      case '@sortByAssociatedKeys':
        return { cost, size: upTo(a.size.max ** 2) };
      default:
        return { cost };
    }
  }

  /** The constants are the costs of the accumulator expressions that cel-go expands each macro to. */
  #fold(expr: Fold, outer: Scope): Estimate {
    const range = this.operand(expr.range, outer);
    const isList = range.entries?.list ?? range.type.kind === 'list';
    const key = { path: below(range, isList ? '@indices' : '@keys'), size: range.entries?.key };
    const value = { path: below(range, '@items'), size: range.entries?.value };
    const [first, second] = expr.vars;
    const element = isList && second === undefined ? value : key;
    const scope = new Map(outer).set(first, element);
    if (second !== undefined) scope.set(second, value);
    const body = this.operand(expr.body, scope);
    const step = body.cost + (expr.filter ? this.operand(expr.filter, scope).cost : 0);
    const { size } = range;
    const loop = (fixedCost: number, costPerElement: number) =>
      range.cost + fixedCost + product(size.max, costPerElement + step);
    switch (expr.fold) {
      case 'all':
        return { cost: loop(1, 3) };
      case 'exists':
        return { cost: loop(1, 4) };
      case 'existsOne':
        return { cost: loop(2, 2) };
      case 'transformMap':
        return { cost: loop(mapCost + 1, 3), size };
      case 'transformMapEntry':
        return { cost: loop(mapCost + 1, 2), size };
      case 'filter': {
        const scalar = range.type.kind === 'list' && isScalar(range.type.elem);
        const item = this.#schemaSize(element.path) ?? (scalar ? exactly(1) : element.size) ?? unknown;
        return { cost: loop(listCost + 1, listCost + 3), size, entries: listEntries(upTo(item.max)) };
      }
      default:
        return { cost: loop(listCost + 1, listCost + 2), size, entries: listEntries(upTo(body.size.max)) };
    }
  }
}

/** The cost of == on the types of Kubernetes' libraries; undefined for other types. */
function libraryEquality({ type }: Operand, other: Operand): number | undefined {
  if (type.kind !== 'opaque' || other.type.kind !== 'opaque' || type.params.length > 0) return undefined;
  if (type.name === 'kubernetes.URL' && other.size !== unknown) return scan(other.size.max);
  return type.name === 'kubernetes.NamedFormat' ? scan(namedFormatSize) : 1;
}

function replacedSize(text: Size, from: Size, to: Size): Size {
  const replaced = (length: number, old: number, added: number, unchanged: boolean) => {
    if (old === 0) return length + product(length + 1, added);
    return unchanged ? length : product(Math.ceil(length / old), added);
  };
  return {
    min: replaced(text.min, from.max, to.min, from.max <= to.min),
    max: replaced(text.max, from.min, to.max, to.max <= from.min),
  };
}
