// Completes names, keys, labels and ports. The word at the cursor is replaced with a marker, so that the half-typed
// document parses and the reference rules say what belongs there.

import { basename } from '../../../base/files/path.ts';
import type { Place } from '../../kubectl/advice/locate.ts';
import type { ManifestFile } from '../manifest.ts';
import { parseManifests } from '../parse.ts';
import { containers } from '../rules/pod-rules.ts';
import { yamlScalar } from '../scalar.ts';
import type { Entry } from './entries.ts';
import { fieldsOf, linksIn, type Position } from './navigation.ts';
import type { Resolver } from './resolver.ts';
import { allReferences, podOf } from './rules.ts';

const marker = 'drydock-cursor';
const wordCharacter = /[\w./@:-]/;

export interface Suggestion {
  text: string;
  detail: string;
}

interface Cursor {
  /** The file, with the marker at the cursor. */
  file: ManifestFile;
  /** The word to replace. */
  place: Place;
  isQuoted: boolean;
  /** The word is alone on its line, so a label needs both its key and its value. */
  isBare: boolean;
}

export function markCursor(name: string, text: string, { line, column }: Position): Cursor {
  const lines = text.split('\n');
  const current = lines[line - 1] ?? '';
  let start = column - 1;
  let end = start;
  while (wordCharacter.test(current[start - 1] ?? '')) start--;
  while (wordCharacter.test(current[end] ?? '')) end++;
  // A colon after the cursor that ends the word belongs to the YAML syntax.
  if (end >= column && current[end - 1] === ':') end--;
  const before = current.slice(0, start);
  const after = current.slice(end);
  const isBare = (before + after).trim() === '';
  lines[line - 1] = before + marker + (isBare ? ': x' : after);
  return {
    file: parseManifests(name, lines.join('\n')),
    place: { line, column: start + 1, endLine: line, endColumn: end + 1 },
    isQuoted: /["']$/.test(before),
    isBare,
  };
}

const objectsAt = ({ file, place }: Cursor) =>
  file.manifests.flatMap(({ object, line, endLine }) => (line <= place.line && place.line <= endLine ? object : []));

export const isAtImage = (cursor: Cursor): boolean =>
  objectsAt(cursor)
    .flatMap((object) => podOf(object)?.all(`spec.${containers}.image`) ?? [])
    .some(({ text }) => text === marker);

/** Needs no resolver, so it is cheap enough for every word that is typed. */
export const isAtReference = (cursor: Cursor): boolean =>
  objectsAt(cursor)
    .flatMap(allReferences)
    .flatMap(fieldsOf)
    .some(({ field }) => field.text === marker);

/** `resolver` must contain the cursor's file. */
export function suggestionsAt(resolver: Resolver, { file, isQuoted, isBare }: Cursor): Suggestion[] {
  const link = linksIn(resolver, file).find(({ field }) => field.text === marker);
  if (!link) return [];
  const { part, label } = link;
  const write = isQuoted ? String : yamlScalar;
  const textsOf = ({ content, names: [name], labels }: Entry): string[] => {
    if (part) {
      const definitions = (content && part.definedIn(content)) ?? [];
      return definitions.filter(({ text }) => text).map(({ value }) => write(value));
    }
    if (label === undefined) return name ? [write(name)] : [];
    return labels.flatMap(Object.entries<string>).flatMap(([key, value]) => {
      const isAtValue = label !== marker;
      if (isAtValue) return key === label ? write(value) : [];
      return isBare ? `${write(key)}: ${write(value)}` : write(key);
    });
  };
  const found = new Map<string, Suggestion>();
  const entries = part ? resolver.suppliers(link) : resolver.candidates(link);
  for (const entry of entries) {
    const detail = entry.source ? basename(entry.source.file) : 'cluster';
    for (const text of textsOf(entry))
      if (!found.has(text) && !text.includes(marker)) found.set(text, { text, detail });
  }
  return [...found.values()];
}
