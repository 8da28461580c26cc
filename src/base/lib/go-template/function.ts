// Declares template functions with Go's parameter types, which are checked before each call.

import { type Dict, typeOf, type Value } from './value.ts';

/** A computation that yields a promise to wait for it, or another task to run it without growing the call stack. */
export interface Task<T = Value> extends Generator<Promise<Value> | Task, T, Value> {}

interface Types {
  any: Value;
  string: string;
  int: number;
  bool: boolean;
  map: Dict;
  list: Value[];
}

type Arguments<S> = S extends `${infer First extends keyof Types} ${infer Rest}`
  ? [Types[First], ...Arguments<Rest>]
  : S extends `...${infer Each extends keyof Types}`
    ? Types[Each][]
    : S extends keyof Types
      ? [Types[S]]
      : [];

type Result = Value | Promise<Value> | Task;

export interface TemplateFunction {
  parameters: string[];
  variadic: boolean;
  call(...args: Value[]): Result;
}

export type Functions = Record<string, TemplateFunction>;

/** `signature` lists the parameter types, as in "string ...any". */
export function fn<S extends string>(signature: S, call: (...args: Arguments<S>) => Result): TemplateFunction {
  return {
    parameters: signature.match(/\w+/g) ?? [],
    variadic: signature.includes('...'),
    call: call as unknown as TemplateFunction['call'],
  };
}

export function convertArgument(value: Value, type: string): Value {
  if (type === 'any' || type === typeOf(value)) return value;
  if (type === 'int' && typeof value === 'bigint') return Number(value);
  if (type === 'map' && (value instanceof Map || value === undefined)) return value ?? new Map();
  if (type === 'list' && Array.isArray(value)) return value;
  const expected = type === 'map' ? typeOf(new Map()) : type;
  if (value === undefined) throw new Error(`invalid value; expected ${expected}`);
  throw new Error(`wrong type for value; expected ${expected}; got ${value === null ? 'interface {}' : typeOf(value)}`);
}
