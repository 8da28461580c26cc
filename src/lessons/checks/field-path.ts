// Follows a condition's field path through an object, or through its schema.

import { closest } from '../../tools/kubectl/advice/finding.ts';
import type { SchemaNode } from '../../tools/kubectl/rest/openapi.ts';

type Step = string | number;

/** Selects a list item by index or by `key=value`. */
function selectItem(items: unknown[], selector: Step): unknown {
  if (typeof selector === 'number') return items[selector];
  const [key = '', wanted] = selector.split('=');
  if (wanted === undefined) return undefined;
  return items.find((item) => String(valueAt(item, [key])) === wanted);
}

/** The value at a path: keys of objects, list indexes, and `[type=Ready]` for the item that has it. */
export function valueAt(object: unknown, steps: readonly Step[]): unknown {
  let value = object;
  for (const step of steps) {
    if (Array.isArray(value)) {
      value = selectItem(value, step);
    } else if (typeof value === 'object' && value !== null && Object.hasOwn(value, step)) {
      value = (value as Record<string, unknown>)[step];
    } else {
      return undefined;
    }
  }
  return value;
}

export type Lookup =
  | { type: 'found'; node: SchemaNode }
  /** The schema allows any field from here on, so it cannot tell a misspelt one. */
  | { type: 'undeclared'; names: string[] }
  | { type: 'unknown'; name: string; problem: string };

export function suggestion(name: string, known: readonly string[]): string {
  const similar = closest(name, [...new Set(known)]);
  return similar ? `: did you mean "${similar}"?` : '';
}

/** The field that a step names. That of `type=Ready` is `type`. */
const nameOf = (step: Step) => String(step).split('=')[0]!;

export const fieldNames = (steps: readonly Step[]): string[] =>
  steps.filter((step) => typeof step === 'string').map(nameOf);

function allowsAnyField({ schema }: SchemaNode): boolean {
  if (schema['x-kubernetes-preserve-unknown-fields'] || schema['x-kubernetes-embedded-resource']) return true;
  if (schema.additionalProperties === true) return true;
  const isScalar = (schema.type ?? 'object') !== 'object' || schema.oneOf || schema['x-kubernetes-int-or-string'];
  return !schema.properties && !isScalar;
}

/** `parent` is the last field that was found, or the kind. */
export function lookUp(node: SchemaNode, steps: readonly Step[], parent: string): Lookup {
  const [step, ...rest] = steps;
  if (step === undefined) return { type: 'found', node };
  const name = nameOf(step);
  const unknown = (problem: string): Lookup => ({ type: 'unknown', name, problem });

  const items = node.items();
  if (items) {
    if (typeof step === 'number') return lookUp(items, rest, parent);
    if (name === step) return unknown(`${parent} is a list: write [0] or [KEY=VALUE] before "${step}"`);
    const key = lookUp(items, [name], parent);
    return key.type === 'unknown' ? key : lookUp(items, rest, parent);
  }

  const child = node.property(String(step));
  if (child && name === String(step)) return lookUp(child, rest, name);
  if (!child && allowsAnyField(node)) return { type: 'undeclared', names: fieldNames(steps) };
  if (name !== step) return unknown(`${parent} is not a list, so it has no [${step}]`);
  const { properties } = node.schema;
  if (!properties) return unknown(`${parent} has no field "${step}". Write a key with dots as ["example.com/key"]`);
  return unknown(`unknown field "${step}" in ${parent}${suggestion(step, Object.keys(properties))}`);
}
