// Applies a Compose file on top of the files before it. The merged model is changed in place, to keep time linear.

import { valueOverhead } from './reporter.ts';
import { DeferredError, errorAt, mapValues, ownValue, type Path, replacedLists, type Scope } from './rules.ts';
import { isMapping } from './scalars.ts';
import { entriesOf } from './yaml-values.ts';

type Context = Pick<Scope, 'path' | 'warn'>;

const childOf = ({ path, warn }: Context, key: string | number): Context => ({ path: [...path, key], warn });

/** The names and values of a field such as `environment`, and whether Compose would hold them as a list. */
const isHeldAsList = new WeakMap<object, boolean>();

/** Marks names and values, among which null is a value like any other. */
export function asAssignments<T extends object>(checked: T, wasList: boolean): T {
  isHeldAsList.set(checked, wasList);
  return checked;
}

export const isAssignmentList = (checked: object): boolean => isHeldAsList.get(checked) === true;

/** A deep copy of a checked value, which `merge` may change. */
export function copyOf(value: unknown, scope: Pick<Scope, 'countSize'>): unknown {
  scope.countSize(valueOverhead + (typeof value === 'string' ? value.length : 0));
  if (!Array.isArray(value) && !isMapping(value)) return value;
  const copyChild = (child: unknown) => copyOf(child, scope);
  const copy = Array.isArray(value) ? value.map(copyChild) : mapValues(value, copyChild);
  return isHeldAsList.has(value) ? asAssignments(copy, isAssignmentList(value)) : copy;
}

function warnAboutIgnoredTag({ path, warn }: Context): void {
  const condition = 'when an earlier file has a list there, or several have the parent key';
  warn(`${path.join('.')} is reset here, but Docker Compose keeps it ${condition}`, path);
}

/** `hosts` has the lines of `extra_hosts`, which were written as a mapping. */
function withoutTaggedHosts(hosts: string[], written: unknown): string[] {
  const entries = entriesOf(written);
  const kept = hosts.filter((line) => !entries.get(line.slice(0, line.indexOf('=')))?.tag);
  return asAssignments(kept, false);
}

/** Deletes from `base` what `written`, a value of a source, tags with !reset or !override. */
export function removeTagged(base: unknown, written: unknown, context: Context): void {
  if (!isMapping(base) || !isMapping(written)) return;
  for (const [key, { value, tag }] of entriesOf(written)) {
    if (!Object.hasOwn(base, key)) continue;
    const child = childOf(context, key);
    if (tag === '!reset' && isHeldAsList.get(base)) warnAboutIgnoredTag(child);
    const earlier = base[key];
    if (tag) Reflect.deleteProperty(base, key);
    else if (Array.isArray(earlier) && isHeldAsList.get(earlier) === false)
      base[key] = withoutTaggedHosts(earlier, value);
    else removeTagged(earlier, value, child);
  }
}

/** The second step is the name of a service or a resource, which may also start with x-. */
const isInExtension = (path: Path) => path.some((step, depth) => depth !== 1 && String(step).startsWith('x-'));

const isReplacedList = (path: Path) => replacedLists.includes(String(path.at(-1))) && !isInExtension(path);

const jsonOf = (item: unknown) =>
  JSON.stringify(item, (_, value) => (typeof value === 'bigint' ? { integer: String(value) } : value));

/** The JSON of the items of a list, which need not be computed again for the next file. */
const knownItems = new WeakMap<unknown[], Set<string>>();

function appendMissing(base: unknown[], override: unknown[]): void {
  const known = knownItems.get(base) ?? new Set(base.map(jsonOf));
  knownItems.set(base, known);
  for (const item of override) {
    const json = jsonOf(item);
    if (!known.has(json)) base.push(item);
    known.add(json);
  }
}

/** normalize.ts later removes the items of a service that others replace. */
function mergeLists(base: unknown[], override: unknown[], path: Path): unknown[] {
  if (isInExtension(path)) appendMissing(base, override);
  else for (const item of override) base.push(item);
  return base;
}

function mergeMappings(base: Record<string, unknown>, override: Record<string, unknown>, context: Context): void {
  const areAssignments = isHeldAsList.has(base);
  for (const [key, value] of Object.entries(override)) {
    const merged = areAssignments ? value : merge(ownValue(base, key), value, childOf(context, key));
    // An assignment would treat __proto__ specially.
    Object.defineProperty(base, key, { value: merged, enumerable: true, writable: true, configurable: true });
  }
}

/** Null in `override` keeps the earlier value, and undefined erases it. */
export function merge(base: unknown, override: unknown, context: Context): unknown {
  if (base === undefined || override === undefined) return override;
  if (isHeldAsList.has(Object(base))) asAssignments(Object(base), true);
  if (override === null) return base;
  if (override instanceof DeferredError) return override;
  if (Array.isArray(override) && isReplacedList(context.path)) return override;
  // Unlike a scalar, a list or a mapping would only add to the invalid value.
  if (base instanceof DeferredError && typeof override === 'object') return base;

  if (isMapping(base) && isMapping(override)) {
    mergeMappings(base, override, context);
    return base;
  }
  if (Array.isArray(base) && Array.isArray(override)) return mergeLists(base, override, context.path);
  if (Array.isArray(base) || isMapping(base)) {
    const hint = 'keep the type of the earlier value, or tag this one with !override';
    throw errorAt(context.path, `cannot override ${context.path.join('.')}: ${hint}`);
  }
  return override;
}
