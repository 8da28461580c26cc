// Parses a file into manifests. Each document is cached by its text, so an edit reparses only its own document.

import { isMap, isSeq, LineCounter } from 'yaml';
import { isObject } from '../../base/lib/is-object.ts';
import { runToEnd } from '../../base/lib/run-to-end.ts';
import { type Expansion, excessiveAliasing, noExpansion } from '../../kubernetes/api/serializer/yaml-aliases.ts';
import { parseAllDocuments } from '../../kubernetes/api/serializer/yaml-parser.ts';
import { goYamlOptions, jsonOfDocument, YamlError } from '../../kubernetes/api/serializer/yaml-text.ts';
import { sizeProblem, splitDocuments } from './limits.ts';
import type { Manifest, ManifestFile } from './manifest.ts';
import { fieldAt, fieldSpan } from './positions.ts';

interface ParsedObject {
  object: Manifest['object'];
  node: unknown;
}

interface ParsedDocument {
  text: string;
  lines: LineCounter;
  objects: ParsedObject[];
  expansion: Expansion;
}

/** The documents of each file's latest version. */
const cache = new Map<string, Map<string, ParsedDocument>>();

function objectsOf(value: unknown, node: unknown): ParsedObject[] {
  if (!isObject(value) || !isMap(node)) return [];
  const { apiVersion, kind, metadata, items } = value;
  if (typeof apiVersion !== 'string' || typeof kind !== 'string' || !apiVersion || !kind) return [];
  const list = node.get('items');
  if (kind.endsWith('List') && Array.isArray(items) && isSeq(list)) {
    return items.flatMap((item, index) => objectsOf(item, list.items[index]));
  }
  const object = { ...value, metadata: isObject(metadata) ? metadata : {} } as unknown as Manifest['object'];
  return [{ object, node }];
}

function parseDocument(text: string): ParsedDocument {
  const lines = new LineCounter();
  lines.addNewLine(0);
  for (const { index } of text.matchAll(/\n/g)) lines.addNewLine(index + 1);
  const expansion = noExpansion();
  if (!text.includes('kind')) return { text, lines, objects: [], expansion };

  const documents = parseAllDocuments(text.endsWith('\n') ? text : `${text}\n`, goYamlOptions, expansion);
  const objects = documents.flatMap((document) => {
    if (document.errors.length > 0) return [];
    try {
      return objectsOf(jsonOfDocument(document), document.contents);
    } catch (error) {
      if (error instanceof YamlError) return [];
      throw error;
    }
  });
  return { text, lines, objects, expansion };
}

function manifestOf(
  { object, node }: ParsedObject,
  { text, lines, objects }: ParsedDocument,
  linesAbove: number,
): Manifest {
  const [start, end] = fieldSpan(node, []);
  const lineEnd = (line: number) => (lines.lineStarts[line] ?? text.length + 1) - 1;
  const first = lines.linePos(start).line;
  const last = lines.linePos(text.slice(0, end).trimEnd().length).line;
  // The next field is typed on the blank lines that end the document.
  const lastEditable = objects.at(-1)?.node === node ? lines.linePos(text.length - 1).line : last;
  return {
    object,
    line: linesAbove + first,
    endLine: linesAbove + last,
    locate(path, part) {
      const [from, to] = fieldSpan(node, path, part);
      const { line, col } = lines.linePos(from);
      const endColumn = col + Math.max(0, Math.min(to, lineEnd(line)) - from);
      return { line: linesAbove + line, column: col, endLine: linesAbove + line, endColumn };
    },
    pathAt(lineInFile, column) {
      const line = lineInFile - linesAbove;
      if (line < first || line > lastEditable) return undefined;
      const lineStart = lines.lineStarts[line - 1] ?? 0;
      const offset = Math.min(lineStart + column - 1, lineEnd(line));
      return fieldAt(node, text, offset);
    },
  };
}

/** Like `parseManifests`, but yields after each document that it had to parse. */
export function* parseInSteps(name: string, text: string): Generator<void, ManifestFile> {
  const cached = cache.get(name) ?? new Map<string, ParsedDocument>();
  cache.set(name, cached);
  const parts = sizeProblem(text) ? [] : splitDocuments(text);
  const current = new Set(parts);
  for (const part of cached.keys()) {
    if (!current.has(part)) cached.delete(part);
  }
  const manifests: Manifest[] = [];
  const expansion = noExpansion();
  let linesAbove = 0;
  for (const part of parts) {
    let document = cached.get(part);
    if (!document) {
      document = parseDocument(part);
      cached.set(part, document);
      yield;
    }
    expansion.nodes += document.expansion.nodes;
    expansion.characters += document.expansion.characters;
    if (excessiveAliasing(expansion)) return { name, text, manifests: [] };
    for (const object of document.objects) manifests.push(manifestOf(object, document, linesAbove));
    linesAbove += document.lines.lineStarts.length - 1;
  }
  return { name, text, manifests };
}

/** The text must have LF line endings. Beyond the limits on size and aliases, it has no manifests. */
export function parseManifests(name: string, text: string): ManifestFile {
  return runToEnd(parseInSteps(name, text));
}

export function evictManifests(keep: (name: string) => boolean): void {
  for (const name of cache.keys()) {
    if (!keep(name)) cache.delete(name);
  }
}
