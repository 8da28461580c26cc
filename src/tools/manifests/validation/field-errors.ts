// Finds the fields that a validation error is about. Upstream's paths follow its internal types: they omit list indexes
// and map keys, rename fields, and name a whole struct when one of its fields is immutable.

import { tryParseQuantity } from '../../../kubernetes/api/quantity.ts';
import { pathSteps } from '../../kubectl/advice/locate.ts';
import type { FieldPath } from '../manifest.ts';
import { childrenAt, type Field, fieldsAt, isCollection, keyOf, valueAt } from './finding.ts';

/** Levels of the manifest that some paths skip, as in `spec.template.labels`. */
const skippedLevels = ['metadata', 'spec', 'requests'];
const quantityLengthLimit = 32;
const maxChangedFields = 5;
/** The length of `spec.selector.matchLabels.KEY`. The values of `matchExpressions` are deeper. */
const labelPathLength = 4;
const lastPathSegments = /\w+(?![\w.[])/g;
const quotedValue = /^(?:\w+ value|Not found): (?:\[?"(?<text>[^"\\]+)"\]?|(?<number>-?\d+))(?::|$)/;

/** The existing fields that `steps` can mean below `at`. */
function resolve(object: unknown, steps: FieldPath, at: FieldPath = []): FieldPath[] {
  if (steps.length === 0) return [at];
  const children = childrenAt(object, at);
  const direct = children.flatMap(({ path }) => {
    const key = String(path.at(-1)).toLowerCase();
    // A key with dots may have been split into several steps.
    const length = [1, key.split('.').length].find((count) => steps.slice(0, count).join('.').toLowerCase() === key);
    return length ? resolve(object, steps.slice(length), path) : [];
  });
  if (direct.length > 0 || typeof steps[0] === 'number') return direct;
  return children
    .filter(({ path }) => typeof path.at(-1) === 'number' || skippedLevels.includes(keyOf(path)))
    .flatMap(({ path }) => resolve(object, steps, path));
}

function nearest(object: unknown, steps: FieldPath): FieldPath {
  return resolve(object, steps)[0] ?? nearest(object, steps.slice(0, -1));
}

function quantityOf(value: unknown) {
  const text = String(value);
  return text.length < quantityLengthLimit ? tryParseQuantity(text) : undefined;
}

function isSame(a: unknown, b: unknown): boolean {
  if (isCollection(a) || isCollection(b)) return false;
  if (String(a) === String(b)) return true;
  const first = quantityOf(a);
  const second = quantityOf(b);
  return first !== undefined && first.nanos === second?.nanos;
}

/** The scalars below `path` that differ from the live object, without those that the message lists as mutable. */
function changedFields(object: unknown, live: unknown, path: FieldPath, message: string): Field[] {
  const exceptions = /(?:other than|except) (.*)/.exec(message)?.[1];
  const mutable: string[] = exceptions?.match(lastPathSegments) ?? [];
  const changed = fieldsAt(object, path).filter(({ path, value }) => {
    const stored = valueAt(live, path);
    return !isCollection(value) && (value || stored) && !isSame(value, stored);
  });
  const immutable = changed.filter((field) => !field.path.some((step) => mutable.includes(String(step))));
  return (immutable.length > 0 ? immutable : changed).slice(0, maxChangedFields);
}

/** Each unmatched label of the selector, and its counterpart in the pod template, since either may be the mistake. */
function mismatchedLabels(object: unknown): FieldPath[] {
  const labels = ['spec', 'template', 'metadata', 'labels'];
  const selector = fieldsAt(object, ['spec', 'selector']).filter(
    ({ path, value }) => path.length <= labelPathLength && typeof value === 'string',
  );
  const unmatched = selector.filter(({ path, value }) => valueAt(object, [...labels, keyOf(path)]) !== value);
  return unmatched.flatMap(({ path, value }) => {
    const own = childrenAt(object, labels);
    const label = own.find((each) => keyOf(each.path) === keyOf(path)) ?? own.find((each) => each.value === value);
    return [path, label?.path ?? labels];
  });
}

/** The field whose key or value the message quotes. */
function quotedField(object: unknown, steps: FieldPath, exact: FieldPath[], message: string): Field | undefined {
  const { text, number } = quotedValue.exec(message)?.groups ?? {};
  const quoted = text ?? number;
  if (quoted === undefined) return undefined;
  const matches = ({ path, value }: Field) => path.at(-1) === quoted || isSame(value, quoted);
  const inside = exact.flatMap((path) => fieldsAt(object, path)).find(matches);
  if (inside) return inside;
  // The value was copied by defaulting, as from `clusterIP` to `clusterIPs`, or a patch reordered its list.
  const name = keyOf(steps).toLowerCase();
  const isRelated = ({ path }: Field) => name.includes(keyOf(path).toLowerCase()) || path.join('.') === 'metadata.name';
  const around = nearest(object, steps);
  for (let depth = around.length; depth >= 0; depth--) {
    const found = fieldsAt(object, around.slice(0, depth)).find((field) => isRelated(field) && matches(field));
    if (found) return found;
  }
  return undefined;
}

export function locateFieldError(object: unknown, field: string, message: string, live?: unknown): FieldPath[] {
  const steps = pathSteps(field);
  const exact = resolve(object, steps);
  if (steps[0] === 'data') exact.push(...resolve(object, ['stringData', ...steps.slice(1)]));
  const fallback = exact[0] ?? nearest(object, steps);

  const isImmutable = /immutable|updates (to|may)|cannot change/.test(message);
  const quotesScalar = /value: ["\d]/.test(message);
  let paths: FieldPath[] = [];
  if (message.includes('`selector` does not match')) {
    paths = mismatchedLabels(object);
  } else if (live && isImmutable && !quotesScalar) {
    paths = changedFields(object, live, fallback, message).map(({ path }) => path);
  }
  if (paths.length > 0) return paths;

  const quoted = quotedField(object, steps, exact, message);
  if (quoted) return [quoted.path];

  // The server drops a key without a value, and then finds its parent empty.
  const children = exact[0] ? childrenAt(object, exact[0]) : [];
  if (children.length === 1 && children[0]?.value === null) return [children[0].path];
  return [fallback];
}
