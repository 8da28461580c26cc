// Maps the field paths in API server errors to positions in YAML text.

import { isMap, isSeq, type Pair, type Scalar, type Node as YamlNode } from 'yaml';
import { parseAllDocuments } from '../../../kubernetes/api/serializer/yaml-parser.ts';

export interface Place {
  /** One-based. */
  line: number;
  column: number;
  endLine: number;
  endColumn: number;
}

export interface Problem extends Place {
  message: string;
}

export interface SourceObject {
  apiVersion: string;
  kind: string;
  name: string;
  /** The zero-based document index. */
  index: number;
}

/** The objects a file describes. */
export function objectsIn(text: string): SourceObject[] {
  return parseAllDocuments(text).flatMap((document, index) => {
    if (!('contents' in document) || !isMap(document.contents)) return [];
    const kind = document.get('kind');
    const name = document.getIn(['metadata', 'name']) ?? document.getIn(['metadata', 'generateName']);
    if (typeof kind !== 'string') return [];
    return [{ apiVersion: String(document.get('apiVersion') ?? ''), kind, name: String(name ?? ''), index }];
  });
}

/**
 * Steps of a field path: `spec.containers[0].resources.requests[cpu]` is spec, containers, 0, resources, requests, cpu.
 */
export function pathSteps(path: string): (string | number)[] {
  const steps: (string | number)[] = [];
  for (const match of path.matchAll(/(?<name>[^.[\]]+)|\[(?<subscript>[^\]]*)\]/g)) {
    const { name, subscript = '' } = match.groups ?? {};
    const step = name ?? subscript;
    const isIndex = /^\d+$/.test(subscript);
    steps.push(isIndex ? Number(step) : step.replace(/^"(.*)"$/, '$1'));
  }
  return steps;
}

/** The position of a field in a document or, if it is missing, of its nearest ancestor. */
export function locate(text: string, index: number, path: string): Place {
  const document = parseAllDocuments(text)[index];
  let node: unknown = document && 'contents' in document ? document.contents : undefined;
  const [start, end] = rangeOf(node) ?? [0, 0];
  let range: [number, number] = [start, Math.min(end, lineEnd(text, start))];
  for (const step of pathSteps(path)) {
    if (isMap(node)) {
      const pair = node.items.find((item) => String((item.key as Scalar)?.value ?? item.key) === String(step)) as
        | Pair<YamlNode, YamlNode>
        | undefined;
      if (!pair) break;
      const keyRange = rangeOf(pair.key) ?? range;
      const valueRange = rangeOf(pair.value);
      range = [keyRange[0], Math.min(valueRange?.[1] ?? keyRange[1], lineEnd(text, keyRange[0]))];
      node = pair.value;
    } else if (isSeq(node) && typeof step === 'number') {
      const item = node.items[step];
      const at = rangeOf(item);
      if (!at) break;
      range = [at[0], Math.min(at[1], lineEnd(text, at[0]))];
      node = item;
    } else break;
  }
  return placeOf(text, range[0], range[1]);
}

/** The position of a field in the first document that has it, if any. */
export function locateAnywhere(text: string, path: string): Place | undefined {
  const steps = pathSteps(path);
  const index = parseAllDocuments(text).findIndex((document) => 'hasIn' in document && document.hasIn(steps));
  return index < 0 ? undefined : locate(text, index, path);
}

const fieldPath = /[A-Za-z][\w-]*(?:\.[\w-]+|\[[^\]]*\])*/.source;
const errorTypes =
  'Required value|Invalid value|Unsupported value|Forbidden|Duplicate value|Too long|Too many|Internal error|Not found';
const nextErrorOrEnd = `, ${fieldPath}: (?:Required|Invalid|Unsupported|Forbidden|Duplicate|Too)|\\]?$`;
const fieldError = new RegExp(`(?<path>${fieldPath}): (?<error>(?:${errorTypes}).*?)(?=${nextErrorOrEnd})`, 'gs');
const strictDecodingError = /(?:unknown|duplicate) field "(?<path>[^"]+)"/g;
const fieldMention = /(?:into Go struct field [\w]+\.|at field |field "?)(?<path>[\w.[\]]+)/;

/** The field paths in an API server message, each with its error. */
export function fieldsIn(message: string): { path: string; message: string }[] {
  const found: { path: string; message: string }[] = [];
  for (const match of message.matchAll(strictDecodingError))
    found.push({ path: match.groups?.path ?? '', message: match[0] });
  if (found.length > 0) return found;
  const list = /is invalid: (?<list>.*)$/s.exec(message)?.groups?.list ?? '';
  for (const match of list.matchAll(fieldError)) {
    const { path = '', error = '' } = match.groups ?? {};
    found.push({ path, message: error });
  }
  if (found.length > 0) return found;
  const mentioned = fieldMention.exec(message)?.groups?.path;
  return mentioned ? [{ path: mentioned, message }] : [];
}

function rangeOf(node: unknown): [number, number] | undefined {
  const range = (node as { range?: [number, number, number] | null } | null | undefined)?.range;
  return range ? [range[0], range[1]] : undefined;
}

function lineEnd(text: string, offset: number): number {
  const end = text.indexOf('\n', offset);
  return end < 0 ? text.length : end;
}

/** Offsets as lines and columns. */
export function placeOf(text: string, start: number, end: number): Place {
  const at = (offset: number) => {
    const before = text.slice(0, offset);
    const line = before.split('\n').length;
    return { line, column: offset - before.lastIndexOf('\n') };
  };
  const from = at(start);
  const to = at(Math.max(end, start + 1));
  return { line: from.line, column: from.column, endLine: to.line, endColumn: to.column };
}
