// The building blocks of the schema. A rule checks a value and returns it in the long syntax.

import { formatDuration, parseDuration } from '../../api/time.ts';
import { absolute, home } from '../../files/path.ts';
import { isObject } from '../../lib/is-object.ts';

export type Path = (string | number)[];

export interface Scope {
  /** Where the value is in its file. */
  path: Path;
  /** The project directory. */
  folder: string;
  warn(message: string, path: Path): void;
  /** Counts characters towards the limit on the project's expanded size. */
  countSize(characters: number): void;
}

export type Rule<T = unknown> = (value: unknown, scope: Scope) => T;

/** An error in the value at `path`. */
export function errorAt(path: Path, message: string): Error {
  return Object.assign(new Error(message), { path });
}

export function fail({ path }: Pick<Scope, 'path'>, problem: string): never {
  const subject = path.join('.') || 'the top level';
  throw errorAt(path, `${subject} ${problem}`);
}

export function mapValues<T, U>(table: Record<string, T>, convert: (value: T, key: string) => U): Record<string, U> {
  const entries = Object.entries(table).map(([key, value]) => [key, convert(value, key)]);
  return Object.fromEntries(entries);
}

function childScope(scope: Scope, step: string | number): Scope {
  return { ...scope, path: [...scope.path, step] };
}

export const text: Rule<string> = (value, scope) => {
  if (typeof value === 'object') fail(scope, 'must be a string');
  return String(value);
};

export function matching(pattern: RegExp, expected: string): Rule<string> {
  return (value, scope) => {
    const given = text(value, scope);
    if (!pattern.test(given)) fail(scope, `must be ${expected}`);
    return given;
  };
}

export function oneOf<const T extends string>(choices: T[], expected: string): Rule<T> {
  return (value, scope) => {
    const given = text(value, scope);
    const choice = choices.find((each) => each === given);
    if (choice === undefined) fail(scope, `must be ${expected}`);
    return choice;
  };
}

export const number: Rule<number> = (value, scope) => {
  if (!/^\d+$/.test(text(value, scope))) fail(scope, 'must be a whole number');
  return Number(String(value));
};

const decimalNumber = /^[-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?$/i;

export const decimal: Rule<number> = (value, scope) => {
  const given = text(value, scope);
  if (!decimalNumber.test(given)) fail(scope, 'must be a number, such as 0.5');
  return Number(given);
};

const sizeParts = /^(?<amount>[-+]?[\d.]+) ?(?:(?<prefix>[kmgtp])(?:i?b)?|b)?$/i;

/** Returns the number of bytes, in decimal digits. Every prefix is a power of 1024. */
export const byteSize: Rule<string> = (value, scope) => {
  const { amount, prefix } = sizeParts.exec(text(value, scope))?.groups ?? {};
  const power = prefix ? 'kmgtp'.indexOf(prefix.toLowerCase()) + 1 : 0;
  const bytes = Math.trunc(Number(amount) * 1024 ** power);
  if (!Number.isSafeInteger(bytes)) fail(scope, 'must be a size, such as 512m or 1g');
  return String(bytes);
};

export const flag: Rule<boolean> = (value, scope) => {
  const word = text(value, scope).toLowerCase();
  if (['true', 'yes', 'on'].includes(word)) return true;
  if (['false', 'no', 'off'].includes(word)) return false;
  return fail(scope, 'must be a boolean');
};

const leadingTilde = /^~(?=\/|$)/;

export const hostPath: Rule<string> = (value, scope) => {
  const path = text(value, scope).replace(leadingTilde, home);
  return absolute(path, scope.folder);
};

export const duration: Rule<string> = (value, scope) => {
  const milliseconds = parseDuration(text(value, scope));
  if (milliseconds === undefined) fail(scope, 'must be a duration, such as 30s or 1m30s');
  return formatDuration(milliseconds);
};

/** Any other value is valid, but has no effect and causes a warning. */
export function limitedTo(...supported: string[]): Rule<string> {
  return (value, scope) => {
    const given = text(value, scope);
    if (!supported.includes(given)) {
      scope.warn(`${scope.path.join('.')}: "${given}" is not supported here`, scope.path);
    }
    return given;
  };
}

export function nullable<T>(rule: Rule<T>): Rule<T | null> {
  return (value, scope) => (value === null ? null : rule(value, scope));
}

/** The rule may expand an item to several. */
export function list<T>(rule: Rule<T | T[]>): Rule<T[]> {
  return (value, scope) => {
    if (!Array.isArray(value)) fail(scope, 'must be a list');
    return value.flatMap((item, index) => rule(item, childScope(scope, index)));
  };
}

export const texts = list(text);

/** A list, or a single item that stands for a list of one. */
export function oneOrList<T>(rule: Rule<T>): Rule<T[]> {
  const checkList = list(rule);
  return (value, scope) => checkList(Array.isArray(value) ? value : [value], scope);
}

/** A mapping with any keys. With `parseEntry`, it may also be written as a list of strings. */
export function table<T>(rule: Rule<T>, parseEntry?: (item: string) => [string, unknown]): Rule<Record<string, T>> {
  return (value, scope) => {
    let mapping = value;
    if (parseEntry && Array.isArray(value)) {
      mapping = Object.fromEntries(texts(value, scope).map(parseEntry));
    }
    if (!isObject(mapping)) fail(scope, 'must be a mapping');
    return mapValues(mapping, (item, key) => rule(item, childScope(scope, key)));
  };
}

type Checked<Rules extends Record<string, Rule>> = { [Key in keyof Rules]?: ReturnType<Rules[Key]> };

/** A mapping with a rule for each key. Other keys are kept, with a warning. */
export function fields<Rules extends Record<string, Rule>>(
  rules: Rules,
  expandShortSyntax?: (value: string, scope: Scope) => object,
): Rule<Checked<Rules>> {
  const checkMapping = table((value, scope) => {
    const { path } = scope;
    const key = String(path.at(-1));
    if (Object.hasOwn(rules, key)) return rules[key]!(value, scope);

    const isExtension = key.startsWith('x-');
    if (!isExtension) {
      scope.warn(`${path.join('.')} is unknown or not supported here, and is ignored`, path);
    }
    return value;
  });

  return (value, scope) => {
    const isShort = expandShortSyntax !== undefined && typeof value === 'string';
    const mapping = isShort ? expandShortSyntax(value, scope) : value;
    return checkMapping(mapping, scope) as Checked<Rules>;
  };
}
