// The objects of a settled cluster in a form that two runs can be compared by.

import { compareStrings } from '../../../base/lib/compare-strings.ts';
import { leafFields } from '../../../base/lib/field-changes.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { pushTo } from '../../../base/lib/maps.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import type { Difference } from '../report.ts';
import type { Exclusions } from './exclusions.ts';
import { Names, noRandomNames } from './names.ts';

/** JSON values by path. */
type Fields = ReadonlyMap<string, string>;

/** By identity. Objects with generated names share theirs. */
export type State = ReadonlyMap<string, readonly Fields[]>;

/** By identity, the paths whose values differ between two runs without faults. */
export type VaryingFields = ReadonlyMap<string, ReadonlySet<string>>;

/** The objects that every run starts with. Their fields are computed only once, because a definition can be large. */
export type InitialObjects = ReadonlyMap<KubernetesObject, Fields>;

const byJson = (a: unknown, b: unknown) => compareStrings(JSON.stringify(a), JSON.stringify(b));

/** The order of a list often records only the order of events, so it does not count. Neither does an empty value. */
function masked(value: unknown, names: Names): unknown {
  if (typeof value === 'string') return names.maskValue(value);
  if (Array.isArray(value)) return value.map((each) => masked(each, names)).sort(byJson);
  if (!isObject(value)) return value;
  const keys = Object.keys(value).filter((key) => value[key] !== null && key !== 'managedFields');
  return Object.fromEntries(keys.sort().map((key) => [names.maskName(key), masked(value[key], names)]));
}

function fieldsOf(object: KubernetesObject, names: Names, exclusions: Exclusions): Fields {
  const isExcluded = exclusions.fieldsOf(object);
  const kept = leafFields(masked(object, names)).filter(([path]) => !isExcluded(path));
  return new Map(kept.map(([path, value]) => [path, JSON.stringify(value)]));
}

export function initialObjects(objects: readonly KubernetesObject[], exclusions: Exclusions): InitialObjects {
  const names = new Names(noRandomNames);
  for (const object of objects) names.observe(object, false);
  return new Map(objects.map((object) => [object, fieldsOf(object, names, exclusions)]));
}

export function stateOf(
  objects: Iterable<KubernetesObject>,
  names: Names,
  exclusions: Exclusions,
  initial: InitialObjects,
): State {
  const state = new Map<string, Fields[]>();
  for (const object of objects) {
    if (!exclusions.isCompared(object)) continue;
    pushTo(state, names.identityOf(object), initial.get(object) ?? fieldsOf(object, names, exclusions));
  }
  return state;
}

/** A value that varies must still be present in both. */
function differingPaths(expected: Fields, actual: Fields, varying: ReadonlySet<string> | undefined): string[] {
  if (expected === actual) return [];
  const differs = (path: string) =>
    varying?.has(path) ? expected.has(path) !== actual.has(path) : expected.get(path) !== actual.get(path);
  return [...new Set([...expected.keys(), ...actual.keys()])].filter(differs);
}

const parse = (json: string | undefined): unknown => (json === undefined ? undefined : JSON.parse(json));

/** Pairs off the equal objects of one identity, and compares the others. */
function compareGroup(
  object: string,
  expected: readonly Fields[],
  actual: readonly Fields[],
  varying?: ReadonlySet<string>,
): Difference[] {
  if (expected.length !== actual.length)
    return [{ type: 'count', object, expected: expected.length, actual: actual.length }];
  const left = [...actual];
  const unmatched = expected.filter((fields) => {
    const index = left.findIndex((other) => differingPaths(fields, other, varying).length === 0);
    if (index !== -1) left.splice(index, 1);
    return index === -1;
  });
  return unmatched.flatMap((fields, i) =>
    differingPaths(fields, left[i]!, varying).map((field) => ({
      type: 'field' as const,
      object,
      field,
      expected: parse(fields.get(field)),
      actual: parse(left[i]!.get(field)),
    })),
  );
}

export function compareStates(expected: State, actual: State, varying: VaryingFields = new Map()): Difference[] {
  return [...new Set([...expected.keys(), ...actual.keys()])].flatMap((object) =>
    compareGroup(object, expected.get(object) ?? [], actual.get(object) ?? [], varying.get(object)),
  );
}

/** A random text, such as a password. A number may be a time or a resourceVersion, which change for many reasons. */
const isToken = (value: unknown) => typeof value === 'string' && /[a-z]{2}|[a-z]\d+[a-z]/i.test(value);

/**
 * A random value cannot be compared with that of another run. But if the run without faults kept it from one state to
 * a later one, this run must have kept its own.
 */
export function findRegenerated(
  expected: readonly [State, State],
  actual: readonly [State, State],
  varying: VaryingFields,
): Difference[] {
  return [...varying].flatMap(([object, paths]) =>
    [...paths].flatMap((field): Difference[] => {
      const valueIn = (state: State) => {
        const [only, ...others] = state.get(object) ?? [];
        return others.length === 0 ? parse(only?.get(field)) : undefined;
      };
      const [reference, laterReference] = expected.map(valueIn);
      const [before, after] = actual.map(valueIn);
      const isRegenerated = isToken(reference) && reference === laterReference && before !== after;
      return isRegenerated ? [{ type: 'regenerated', object, field }] : [];
    }),
  );
}
