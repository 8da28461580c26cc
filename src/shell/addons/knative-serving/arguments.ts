// Parsers for the arguments and flag values that several commands share.

import type { CommandContext } from '../../../tools/kubectl/cli/command.ts';

export function singleName({ args, path }: CommandContext): string {
  if (args.length === 1 && args[0]) return args[0];
  const [, noun, verb] = path.split(' ');
  const subject = noun === 'service' || noun === 'domain' ? `the ${noun} name given` : `name of the ${noun}`;
  const command = noun === 'service' ? `service ${verb}` : path;
  throw new Error(`'${command}' requires ${subject} as single argument`);
}

/** Splits at the first separator. */
export function cut(text: string, separator: string): [before: string, after: string | undefined] {
  const at = text.indexOf(separator);
  return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + separator.length)];
}

/** An undefined value removes the key. */
export type Change = [key: string, value: string | undefined];

/** Parses the KEY=VALUE and KEY- values of a repeatable flag. */
export function parseChanges(values: string[], flag: string): Change[] {
  const changes = new Map<string, string>();
  for (const each of values) {
    const [key, value = ''] = cut(each, '=');
    if (!key) throw new Error(`Invalid --${flag}: The key is empty`);
    if (changes.has(key))
      throw new Error(`Invalid --${flag}: The key "${key}" has been duplicate in [${values.join(' ')}]`);
    changes.set(key, value);
  }
  return [...changes].map(([key, value]) => (key.endsWith('-') ? [key.slice(0, -1), undefined] : [key, value]));
}

export function changeMap(map: Record<string, string> | undefined, changes: Change[]) {
  const result = new Map(Object.entries(map ?? {}));
  for (const [key, value] of changes) {
    if (value === undefined) result.delete(key);
    else result.set(key, value);
  }
  return result.size > 0 ? Object.fromEntries(result) : undefined;
}

/** Replaces, appends or removes the items that `keyField` identifies. */
export function changeList<T>(
  list: T[] | undefined,
  keyField: keyof T,
  changes: Change[],
  make: (key: string, value: string) => T,
) {
  const result = new Map<unknown, T>(list?.map((item) => [item[keyField], item]));
  for (const [key, value] of changes) {
    if (value === undefined) result.delete(key);
    else result.set(key, make(key, value));
  }
  return result.size > 0 ? [...result.values()] : undefined;
}
