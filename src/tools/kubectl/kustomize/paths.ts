// Paths to fields as `replacements` write them: `spec.containers.[name=web].image`, `spec.ports.0.port`,
// `spec.containers.*.image`, `metadata.annotations.[a.b/c]`.

import { CliError } from '../../../base/command/errors.ts';
import type { Json } from '../../../base/env/env.ts';
import { matches } from '../../../kubernetes/api/cel/regexp.ts';

const regExpMetacharacter = /[\\^$.*+?()[\]{}|]/g;

/** An object or a list, by its keys. */
export type Container = { [key: string | number]: Json | undefined };

/** The location of a field, which may not exist. */
export interface Place {
  holder: Container;
  key: string | number;
}

const pathPart = /(?:\[[^\]]*\]|\\.|[^.\\])+/g;
const bracketedKey = /^\[[^=]*\]$/;
/** `[name=web]` selects list items by a field, and `[=web]` by their own value. */
const itemSelector = /^\[(?<field>.*?)=(?<pattern>.*)\]$/;
const patternOfSelector = /(?<=^\[[^=]*=).*(?=\]$)/;

/** Splits a path at dots, except those in brackets or after a backslash. */
export function splitPath(path: string): string[] {
  const parts = path.match(pathPart) ?? [];
  return parts.map((part) => {
    const unescaped = part.replace(/\\(.)/g, '$1');
    return bracketedKey.test(unescaped) ? unescaped.slice(1, -1) : unescaped;
  });
}

const isContainer = (value: unknown): value is Container => typeof value === 'object' && value !== null;
const isListIndex = (part: string): boolean => /^(\d+|\*|-)$/.test(part) || itemSelector.test(part);

/** The initial value of a created field, which the next part of the path must be able to index. */
function emptyValueFor(nextPart: string | undefined): Json | undefined {
  if (nextPart === undefined) return undefined;
  return isListIndex(nextPart) ? [] : {};
}

function itemMatches(item: unknown, field: string, pattern: string): boolean {
  let value = item;
  if (field !== '') value = isContainer(item) ? item[field] : undefined;
  return value !== undefined && matches(pattern, String(value));
}

/** The fields that a path selects. With `create`, adds missing parents. Throws for a missing list element. */
export function placesAt(value: Container, path: readonly string[], create = false, errorPrefix = ''): Place[] {
  const [part = '', ...rest] = path;
  const at = (key: string | number): Place[] => {
    if (!Object.hasOwn(value, key)) {
      if (!create) return [];
      const empty = emptyValueFor(rest[0]);
      // An assignment would follow "__proto__".
      Object.defineProperty(value, key, { value: empty, writable: true, enumerable: true, configurable: true });
    }
    if (rest.length === 0) return [{ holder: value, key }];
    const next = value[key];
    return isContainer(next) ? placesAt(next as Container, rest, create, errorPrefix) : [];
  };

  if (!Array.isArray(value) && create && itemSelector.test(part))
    throw new CliError(`${errorPrefix}: wrong node kind: expected SequenceNode but got MappingNode`);
  if (!Array.isArray(value)) return part === '*' ? Object.keys(value).flatMap(at) : at(part);
  if (part === '*') return value.flatMap((_, i) => at(i));
  if (part === '-') return at(create ? value.length : value.length - 1);
  if (/^\d+$/.test(part)) {
    const index = Number(part);
    if (index > value.length || (index === value.length && !create))
      throw new CliError(`${errorPrefix}: index ${index} specified but only ${value.length} elements found`);
    return at(index);
  }

  const wanted = itemSelector.exec(part)?.groups;
  if (!wanted) throw new CliError(`${errorPrefix}: wrong node kind: expected MappingNode but got SequenceNode`);
  const { field = '', pattern = '' } = wanted;
  const found = [...value.keys()].filter((index) => itemMatches(value[index], field, pattern));
  if (found.length === 0 && create) {
    value.push(field === '' ? pattern : { [field]: pattern });
    return at(value.length - 1);
  }
  return found.flatMap(at);
}

/** The value at a source path, in which `[name=web]` is an exact match and not a pattern. */
export function valueAt(object: object, path: string): Json | undefined {
  const literal = (text: string) => `^${text.replace(regExpMetacharacter, '\\$&')}$`;
  const parts = splitPath(path).map((part) => part.replace(patternOfSelector, literal));
  const errorPrefix = 'error looking up replacement source';
  const [place, other] = placesAt(object as Container, parts, false, errorPrefix);
  if (other && parts.includes('*')) throw new CliError(`${errorPrefix}: wildcard is not supported in PathGetter`);
  return place?.holder[place.key];
}
