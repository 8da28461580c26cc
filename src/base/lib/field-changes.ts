// Field-level diff of two versions of an object: "spec.replicas: 2 → 5". List entries are matched by their identifying
// field (a container's name, a condition's type), so that an insertion does not shift the others.

import { isObject } from './is-object.ts';

export interface FieldChange {
  /** "spec.template.spec.containers[nginx].image" */
  path: string;
  /** Undefined if the field was absent. */
  before?: unknown;
  after?: unknown;
}

type Fields = Readonly<Record<string, unknown>>;

/** Fields that change with every write or heartbeat. */
const ignoredPaths = new Set([
  'metadata.managedFields',
  'metadata.resourceVersion',
  'metadata.generation',
  'status.observedGeneration',
]);
const heartbeatField = /\.(lastHeartbeatTime|lastProbeTime|lastUpdateTime|lastTransitionTime|observedGeneration)$/;
const identifyingFields = ['name', 'type', 'key', 'containerPort', 'port', 'ip', 'uid'];

/** The fields that differ, in the order of the newer version. */
export function fieldChanges(before: unknown, after: unknown, path = ''): FieldChange[] {
  if (ignoredPaths.has(path) || heartbeatField.test(path) || same(before, after)) return [];
  if (isObject(before) && isObject(after))
    return within(before, after, (key) => (path ? `${path}.${label(key)}` : key));
  if (Array.isArray(before) && Array.isArray(after)) {
    const older = byName(before);
    const newer = byName(after);
    if (older && newer) return within(older, newer, (key) => `${path}[${key}]`);
  }
  return [{ path, before, after }];
}

function within(before: Fields, after: Fields, pathOf: (key: string) => string): FieldChange[] {
  const keys = new Set([...Object.keys(after), ...Object.keys(before)]);
  return [...keys].flatMap((key) => fieldChanges(before[key], after[key], pathOf(key)));
}

/** The innermost values, by paths such as "metadata.labels[example.com/tier]". A list without names is one value. */
export function leafFields(value: unknown, path = ''): [path: string, value: unknown][] {
  if (ignoredPaths.has(path) || heartbeatField.test(path)) return [];
  const pathOf = (key: string) => (!path || label(key) !== key ? `${path}${label(key)}` : `${path}.${key}`);
  if (isObject(value)) return Object.entries(value).flatMap(([key, each]) => leafFields(each, pathOf(key)));
  const named = Array.isArray(value) && byName(value);
  if (named) return Object.entries(named).flatMap(([key, each]) => leafFields(each, `${path}[${key}]`));
  return [[path, value]];
}

/** Keys a list by name, if every entry has a unique one. */
function byName(list: readonly unknown[]): Fields | undefined {
  if (list.length === 0) return {};
  for (const name of identifyingFields) {
    const names = list.map((entry) => (isObject(entry) ? entry[name] : undefined));
    if (names.every((each) => each !== undefined) && new Set(names).size === list.length)
      return Object.fromEntries(list.map((entry, i) => [String(names[i]), entry]));
  }
  return undefined;
}

const same = (a: unknown, b: unknown) => a === b || JSON.stringify(a) === JSON.stringify(b);
/** Keys with dots or slashes in them (labels, annotations) in brackets. */
const label = (key: string) => (/[./]/.test(key) ? `[${key}]` : key);

/** A value in one line. */
export function formatValue(value: unknown, maxLength = 60): string {
  if (value === undefined) return '(none)';
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  if (text.length > maxLength) return `${text.slice(0, maxLength - 1)}…`;
  return text || '""';
}
