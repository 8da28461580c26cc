// The declarations available to an expression: variables with their types, and functions with their overloads.

import { pushTo } from '../../../base/lib/maps.ts';
import { parseSignature, type Signature, type Type } from './types.ts';
import type { Value } from './values.ts';

export interface Overload extends Signature {
  run(...args: never[]): Value;
}

type FunctionTable = ReadonlyMap<string, readonly Overload[]>;

export type Declaration = readonly [name: string, signature: string, run: (...args: never[]) => Value];

export function functionTable(...groups: readonly (readonly Declaration[])[]): Map<string, Overload[]> {
  const out = new Map<string, Overload[]>();
  for (const [name, signature, run] of groups.flat()) pushTo(out, name, { ...parseSignature(signature), run });
  return out;
}

export interface Environment {
  variables: ReadonlyMap<string, Type>;
  functions: FunctionTable;
  /**
   * Rejects lists and maps of mixed types, and wrong format arguments. Set when an expression is validated, and not when
   * it is evaluated, because stored expressions may have them.
   */
  validatesLiterals?: boolean;
  /** The type of a message that an expression builds ("Object.spec"), or undefined if there is none. */
  structs?: (name: string) => Type | undefined;
}
