// Generates edits of built-in objects from their schema, and expresses an edit as each type of patch.

import { pick, type Random, randomInt } from '../../../src/base/env/random.ts';
import { isObject } from '../../../src/base/lib/is-object.ts';
import { type FieldSchema, type Scalar, type Shape, typeSchema } from '../../../src/kubernetes/api/schema/schema.ts';
import { isUnedited } from './known-differences.ts';

/** Sets the value at a path, or removes it if `value` is undefined. */
export interface Edit {
  path: { key: string | number; field?: FieldSchema | undefined }[];
  value: unknown;
}

/** Stands for the list at the edit's path in reverse order, since its items can have values that a server assigned. */
const reversed = Symbol('reversed');

/** `Type.field` that each server assigns for itself. */
const assigned =
  /^ObjectMeta\.(?!labels|annotations|finalizers|ownerReferences|generation)|^ServiceSpec\.(clusterIPs?|healthCheckNodePort)$|\.nodePort$/;

const scalars: Record<Scalar, readonly unknown[]> = {
  string: ['a', 'b', 'web', 'web', 'example.com/a', '', 'Not valid'],
  int32: [0, 1, 1, 2, 80, 3600, 70_000, -1],
  int64: [0, 1, 1, 30, 3600, -1],
  double: [0, 0.5],
  bool: [true, false],
  bytes: ['YQ==', 'Yg==', ''],
  time: ['2020-01-02T03:04:05Z', '2021-01-02T03:04:05+02:00'],
  microtime: ['2020-01-02T03:04:05.000006Z'],
  duration: ['90s'],
  quantity: ['1', 2, '0', '100m', 0.5, '1Gi', '1024Mi', '0.1Gi', '1.5G', '1e3', '1e-4', '1073741824', '-1'],
  intOrString: [0, 1, 80, -1, '25%', '0%', '200%', 'http', ''],
};

const stringsByField: [RegExp, string[]][] = [
  [
    /^schedule$/,
    ['0,30, * * * *', '+5 * * * *', '0 0 * * 7', '@every 1d', '@Daily', '*-5 * ? jan-3 SUN', 'TZ=UTC @daily'],
  ],
  [/^timeZone$/, ['PST', 'asia/kolkata', 'Asia/Kolkata', 'Etc/GMT+5', 'Local']],
  [/^ip$|IPs?$|^addresses$|^nameservers$/, ['192.0.2.1', '192.0.2.2', '2001:db8::1']],
  [/cidrs?$|Ranges$|^except$/i, ['192.0.2.0/24', '192.0.2.0/28', '2001:db8::/64']],
  [/path$/i, ['/data', 'data', '../data']],
  [/^status$/, ['True', 'False', 'Unknown']],
  [/^operator$/, ['In', 'Exists']],
];

export const chance = (random: Random, percent: number) => randomInt(random, 100) < percent;
const childOf = (value: unknown, key: string | number): unknown =>
  (value as Record<string, unknown> | undefined)?.[key];
export const fieldsOf = (type: string) =>
  typeSchema(type).fields.filter(({ name }) => !assigned.test(`${type}.${name}`) && !isUnedited(`${type}.${name}`));

function generateKey(random: Random, values: Shape): string {
  const isResourceList = values.kind === 'scalar' && values.scalar === 'quantity';
  return pick(
    random,
    isResourceList ? ['cpu', 'memory', 'memory', 'storage', 'example.com/gpu'] : ['a', 'app', 'example.com/b'],
  );
}

/** Mostly valid, so that a good share of the writes succeeds. */
function generateValue(random: Random, shape: Shape, field?: FieldSchema): unknown {
  switch (shape.kind) {
    case 'any':
      return { a: randomInt(random, 2) };
    case 'list':
      return Array.from({ length: pick(random, [1, 1, 1, 2]) }, () => generateValue(random, shape.items, field));
    case 'map':
      return { [generateKey(random, shape.values)]: generateValue(random, shape.values) };
    case 'object': {
      const fields = fieldsOf(shape.type);
      const chosen = fields.filter(({ required }) => chance(random, required ? 97 : 130 / (fields.length + 1)));
      return Object.fromEntries(chosen.map((each) => [each.name, generateValue(random, each.shape, each)]));
    }
    default: {
      const typical = field?.enum ?? stringsByField.find(([name]) => name.test(field?.name ?? ''))?.[1];
      return pick(random, shape.scalar === 'string' && typical && chance(random, 90) ? typical : scalars[shape.scalar]);
    }
  }
}

/** Walks down `value` at random, preferring fields that are set, and changes what it stops at. */
export function generateEdit(random: Random, shape: Shape, value: unknown, field?: FieldSchema): Edit {
  const descend = (key: string | number, inner: Shape, innerField?: FieldSchema): Edit => {
    const edit = generateEdit(random, inner, childOf(value, key), innerField);
    return { ...edit, path: [{ key, field: innerField }, ...edit.path] };
  };
  if (shape.kind === 'object' && isObject(value) && chance(random, 95)) {
    const fields = fieldsOf(shape.type);
    const set = fields.filter(({ name }) => name in value);
    const nested = set.filter(({ name }) => typeof value[name] === 'object');
    const candidates = pick(random, [fields, fields, set, nested, nested]);
    const next = pick(random, candidates.length > 0 ? candidates : fields);
    return descend(next.name, next.shape, next);
  }
  if (shape.kind === 'list' && Array.isArray(value) && chance(random, 90)) {
    if (value.length > 1 && chance(random, 15)) return { path: [], value: reversed };
    return descend(randomInt(random, value.length + 1), shape.items, field);
  }
  if (shape.kind === 'map' && isObject(value) && chance(random, 80))
    return descend(
      pick(random, [...Object.keys(value).filter((key) => !isUnedited(key)), generateKey(random, shape.values)]),
      shape.values,
    );
  if (field?.listType === 'map' && shape.kind === 'list' && chance(random, 15)) return { path: [], value: [] };
  return {
    path: [],
    value: value !== undefined && chance(random, 30) ? undefined : generateValue(random, shape, field),
  };
}

const valueAt = (current: unknown, path: Edit['path']) => path.reduce((at, { key }) => childOf(at, key), current);

/** A generated edit, completed for one server's copy of the object. */
export const resolve = (current: unknown, { path, value }: Edit): Edit => ({
  path,
  value: value === reversed ? (valueAt(current, path) as unknown[]).toReversed() : value,
});

/** A copy of `current` with the edit made. */
export function edited(current: unknown, { path: [step, ...path], value }: Edit): unknown {
  if (!step) return value;
  const child = edited(childOf(current, step.key), { path, value });
  if (typeof step.key === 'string') return { ...(current as object), [step.key]: child };
  return ((current ?? []) as unknown[]).toSpliced(step.key, 1, ...(child === undefined ? [] : [child]));
}

export function jsonPatch(current: unknown, { path, value }: Edit): unknown {
  const exists = valueAt(current, path) !== undefined;
  const pointer = path.map(({ key }) => `/${String(key).replaceAll('/', '~1')}`).join('');
  return [{ op: value === undefined ? 'remove' : exists ? 'replace' : 'add', path: pointer, value }];
}

/** The smallest document that names the edited field. Lists that the patch type does not merge are sent whole. */
export function sparsePatch(current: unknown, edit: Edit, type: 'merge' | 'strategic' | 'apply'): unknown {
  const [step, ...path] = edit.path;
  if (!step) return edit.value ?? null;
  const item = childOf(current, step.key);
  const child = sparsePatch(item, { ...edit, path }, type);
  if (typeof step.key === 'string') return { [step.key]: child };
  const { patchMergeKey, mapKeys = [] } = step.field ?? {};
  const keys = { merge: [], strategic: patchMergeKey ? [patchMergeKey] : [], apply: mapKeys }[type];
  if (keys.length === 0) return edited(current, edit);
  const identity = Object.fromEntries(keys.map((key) => [key, childOf(item, key)]));
  return [{ ...identity, ...((child as object | null) ?? (type === 'strategic' && { $patch: 'delete' })) }];
}
