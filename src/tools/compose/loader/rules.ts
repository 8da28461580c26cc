// The building blocks of the schema. A rule checks a value and returns it in the long syntax.

import { closest } from '../../kubectl/advice/finding.ts';
import { isMapping, printScalar, Timestamp } from './scalars.ts';

export type Path = (string | number)[];

export interface Place {
  file: string;
  line: number;
}

export interface Scope {
  /** Where the value is in its file. */
  path: Path;
  /** The value that earlier files gave it, if any. */
  base: unknown;
  /** The directory that relative paths start from. */
  folder: string;
  /** Whether only `extends` reads the file. Compose checks such a service as a part of the one that extends it. */
  isExtendedFile: boolean;
  /** A variable of the project, which differs in an included one. */
  variable(name: string): string | undefined;
  warn(message: string, path: Path): void;
  /** Counts characters towards the limit on the project's expanded size. */
  countSize(characters: number): void;
}

export type Rule<T = unknown> = (value: unknown, scope: Scope) => T;

/** An error in the value at `path`. */
export function errorAt(path: Path, message: string): Error {
  return Object.assign(new Error(message), { path });
}

export function errorIn(at: Place, message: string): Error {
  return Object.assign(new Error(message), { at });
}

export function fail({ path }: Pick<Scope, 'path'>, problem: string): never {
  const subject = path.join('.') || 'the top level';
  throw errorAt(path, `${subject} ${problem}`);
}

/**
 * A key or value that is unsupported here, or that Compose checks only after it has merged all files. `fields` stores
 * the error in place of the value, so that an override can still remove it. deferred-errors.ts refuses those that remain.
 */
export class DeferredError extends Error {
  readonly path: Path;

  constructor(path: Path, problem: string) {
    super(`${path.join('.')} ${problem}`);
    this.path = path;
  }
}

/** An error in an extended file, which only the extending service can still remove. */
export class InheritedError extends DeferredError {}

/** For what Compose's JSON schema refuses, which it applies after each document. */
export function failSchema(scope: Scope, problem: string): never {
  if (scope.isExtendedFile) throw new InheritedError(scope.path, problem);
  return fail(scope, problem);
}

/** A key may have any name, even "constructor". */
export function ownValue(mapping: unknown, key: string | number): unknown {
  return isMapping(mapping) && Object.hasOwn(mapping, key) ? mapping[key] : undefined;
}

export function mapValues<T, U>(table: Record<string, T>, convert: (value: T, key: string) => U): Record<string, U> {
  const entries = Object.entries(table).map(([key, value]) => [key, convert(value, key)]);
  return Object.fromEntries(entries);
}

export function childScope(scope: Scope, step: string | number): Scope {
  return { ...scope, path: [...scope.path, step], base: ownValue(scope.base, step) };
}

/** For a key that has no effect, whatever it holds. */
export const asWritten: Rule = (value) => value;

/** Any scalar but null, as text. */
export const scalar: Rule<string> = (value, scope) => {
  if (value === null || Array.isArray(value) || isMapping(value)) fail(scope, 'must be a string');
  return printScalar(value);
};

export const text: Rule<string> = (value, scope) => {
  if (typeof value === 'string') return value;
  if (value instanceof DeferredError) throw value;
  scalar(value, scope);
  const problem = 'must be a string: put it in quotes';
  // The schema sees a date as JSON, where it is a string.
  if (value instanceof Timestamp) throw new DeferredError(scope.path, problem);
  return failSchema(scope, problem);
};

export const textOrInteger: Rule<string> = (value, scope) =>
  typeof value === 'bigint' ? String(value) : text(value, scope);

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
    if (choice === undefined) failSchema(scope, `must be ${expected}`);
    return choice;
  };
}

/** Any other value of the rule is unsupported. */
export function limitedTo<T>(rule: Rule<T>, ...supported: T[]): Rule<T> {
  return (value, scope) => {
    const given = rule(value, scope);
    if (supported.includes(given)) return given;
    throw new DeferredError(scope.path, `"${given}" is not supported here: use ${supported.join(' or ')}`);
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

/** When Compose appends it to the list of an earlier file, it skips a string that is repeated. */
export function appendedList<T>(rule: Rule<T | T[]>): Rule<T[]> {
  return (value, scope) => {
    const seen = new Set<unknown>();
    const checkList = list<T>((item, itemScope) => {
      const isSkipped = scope.base !== undefined && seen.has(item);
      seen.add(item);
      return isSkipped ? [] : rule(item, itemScope);
    });
    return checkList(value, scope);
  };
}

export const texts = list(text);

/** A list, or a single item that stands for a list of one. */
export function oneOrList<T>(rule: Rule<T>): Rule<T[]> {
  const checkList = list(rule);
  return (value, scope) => checkList(Array.isArray(value) ? value : [value], scope);
}

/** A mapping with any keys. With `parseEntry`, it may also be written as a list of strings. */
export function table<T>(
  rule: Rule<T>,
  parseEntry?: (item: string, scope: Scope) => [string, unknown],
): Rule<Record<string, T>> {
  return (value, scope) => {
    let mapping = value;
    if (parseEntry && Array.isArray(value)) {
      mapping = Object.fromEntries(texts(value, scope).map((item) => parseEntry(item, scope)));
    }
    if (!isMapping(mapping)) fail(scope, 'must be a mapping');
    return mapValues(mapping, (item, key) => rule(item, childScope(scope, key)));
  };
}

/** The lists that an override replaces instead of extending, even by null. */
export const replacedLists = ['command', 'entrypoint', 'test'];

/** Whether null stands for the value of the earlier files. */
function isOptionalInOverride(path: Path): boolean {
  const key = String(path.at(-1));
  const isReference = path.length > 1 && (key === 'networks' || key === 'depends_on');
  return !isReference && !replacedLists.includes(key);
}

type Checked<Rules extends Record<string, Rule>> = {
  [Key in keyof Rules]?: Exclude<ReturnType<Rules[Key]>, undefined>;
};

function unknownKey(path: Path, known: string[]): DeferredError {
  const key = String(path.at(-1));
  if (key.includes('\u00a0')) return new DeferredError(path, 'has a no-break space in its name');
  const similar = closest(key, known);
  return new DeferredError(path, `is unknown or not supported here${similar ? `: did you mean "${similar}"?` : ''}`);
}

/** A mapping with a rule for each key. Any other key is unsupported, unless it is an extension. */
export function fields<Rules extends Record<string, Rule>>(
  rules: Rules,
  expandShortSyntax?: (value: string, scope: Scope) => object,
): Rule<Checked<Rules>> {
  const checkMapping = table((value, scope) => {
    const { path, base } = scope;
    const key = String(path.at(-1));
    if (key.startsWith('x-')) return value;
    if (!Object.hasOwn(rules, key)) return unknownKey(path, Object.keys(rules));
    if (value === null && base !== undefined && isOptionalInOverride(path)) return null;
    try {
      return rules[key]!(value, scope);
    } catch (error) {
      if (error instanceof DeferredError) return error;
      throw error;
    }
  });

  return (value, scope) => {
    if (value === null && scope.base !== undefined) return {};
    const isShort = expandShortSyntax !== undefined && typeof value === 'string';
    const mapping = isShort ? expandShortSyntax(value, scope) : value;
    return checkMapping(mapping, scope) as Checked<Rules>;
  };
}
