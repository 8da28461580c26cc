// The building blocks of the schema. A rule checks a value and returns it in the long syntax.

import { formatDuration, parseDuration } from '../../api/time.ts';
import { absolute, home } from '../../files/path.ts';
import { isObject } from '../../lib/is-object.ts';

export type Path = (string | number)[];
/** `folder` is the project directory. `spend` counts characters towards the limit on its expanded size. */
type Scope = { path: Path; folder: string; warn(message: string, path: Path): void; spend(size: number): void };
export type Rule<T = unknown> = (value: unknown, scope: Scope) => T;

/** An error in the value at `path`. */
export const errorAt = (path: Path, message: string): Error => Object.assign(new Error(message), { path });

export function fail({ path }: Scope, problem: string): never {
  throw errorAt(path, `${path.join('.') || 'the top level'} ${problem}`);
}

export const mapValues = <T, U>(table: Record<string, T>, convert: (value: T, key: string) => U): Record<string, U> =>
  Object.fromEntries(Object.entries(table).map(([key, value]) => [key, convert(value, key)]));

const below = (scope: Scope, step: string | number): Scope => ({ ...scope, path: [...scope.path, step] });

export const text: Rule<string> = (value, at) =>
  typeof value === 'object' ? fail(at, 'must be a string') : `${value}`;

export function matching<T = string>(pattern: RegExp, expected: string, convert = (value: string) => value as T) {
  return (value: unknown, at: Scope): NoInfer<T> =>
    pattern.test(text(value, at)) ? convert(`${value}`) : fail(at, `must be ${expected}`);
}

export const number = matching(/^\d+$/, 'a whole number', Number);
export const flag = matching(/^(true|false|yes|no|on|off)$/i, 'a boolean', (value) => /^(t|y|on)/i.test(value));
export const hostPath: Rule<string> = (value, at) => absolute(text(value, at).replace(/^~(?=\/|$)/, home), at.folder);
export const duration: Rule<string> = (value, at) =>
  formatDuration(parseDuration(text(value, at)) ?? fail(at, 'must be a duration, such as 30s or 1m30s'));

/** Any other value is valid, but has no effect. */
export function limitedTo(supported: RegExp): Rule<string> {
  return (value, at) => {
    if (!supported.test(text(value, at))) at.warn(`${at.path.join('.')}: "${value}" is not supported here`, at.path);
    return `${value}`;
  };
}

/** A rule may expand an item to several. */
export function list<T>(rule: Rule<T | T[]>): Rule<T[]> {
  return (value, at) =>
    Array.isArray(value) ? value.flatMap((item, index) => rule(item, below(at, index))) : fail(at, 'must be a list');
}

/** With `entry`, it may also be written as a list of strings. */
export function table<T>(rule: Rule<T>, entry?: (item: string) => [string, unknown]): Rule<Record<string, T>> {
  return (given, at) => {
    const value = entry && Array.isArray(given) ? Object.fromEntries(list(text)(given, at).map(entry)) : given;
    if (!isObject(value)) fail(at, 'must be a mapping');
    return mapValues(value, (item, key) => rule(item, below(at, key)));
  };
}

/** Other keys are kept, with a warning. `short` expands the short syntax. */
export function fields<Rules extends Record<string, Rule>>(rules: Rules, short?: (value: string, at: Scope) => object) {
  const check = table((value, at) => {
    const key = String(at.path.at(-1));
    if (Object.hasOwn(rules, key)) return rules[key]!(value, at);
    if (!key.startsWith('x-')) {
      at.warn(`${at.path.join('.')} is unknown or not supported here, and is ignored`, at.path);
    }
    return value;
  });
  type Checked = { [Key in keyof Rules]?: ReturnType<Rules[Key]> };
  return (value: unknown, at: Scope) =>
    check(short && typeof value === 'string' ? short(value, at) : value, at) as Checked;
}
