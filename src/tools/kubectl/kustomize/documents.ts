// kustomize reads its configuration with go-yaml v2, and resources with v3, in which `yes` and `off` are strings.

import { type Document, isMap, isScalar, visit } from 'yaml';
import { messageOf } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { parseAllDocuments } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { goYamlOptions, jsonOfDocument } from '../../../kubernetes/api/serializer/yaml-text.ts';
import { pasteHints } from '../advice/characters.ts';
import type { KubeObject } from '../object.ts';
import { yamlMessage } from '../resource/documents.ts';
import { recordStyles } from './styles.ts';

const dateOnly = /^\d{4}-\d\d-\d\d$/;

function readEach(
  text: string,
  source: string,
  { uniqueKeys }: { uniqueKeys: boolean },
  read: (document: Document) => unknown,
): unknown[] {
  try {
    return parseAllDocuments(text, { ...goYamlOptions, uniqueKeys })
      .map((document) => {
        if (document.errors[0]) throw new Error(yamlMessage(document.errors[0], text));
        return read(document);
      })
      .filter((value) => value !== null);
  } catch (error) {
    throw new Error(`MalformedYAMLError: ${messageOf(error)} in File: ${source}${pasteHints(text)}`);
  }
}

/** The first document. */
export const readConfig = (text: string, source: string): unknown =>
  readEach(text, source, { uniqueKeys: false }, (document) => jsonOfDocument(document))[0];

/** Annotations are read as text, except for the null with which a patch deletes one. */
export const readValues = (text: string, source: string, { isPatch = false } = {}): unknown[] =>
  readEach(text, source, { uniqueKeys: true }, (document) => {
    visit(document, {
      Scalar(_, node) {
        const { type, tag, value, source = '' } = node;
        if (type !== 'PLAIN' || tag) return;
        if (typeof value === 'boolean' && !/^(true|false)$/i.test(source)) node.value = source;
        else if (dateOnly.test(source) && !Number.isNaN(Date.parse(source))) node.value = `${source}T00:00:00Z`;
      },
    });
    const annotations = document.getIn(['metadata', 'annotations']);
    if (isMap(annotations)) {
      for (const { value } of annotations.items) {
        if (!isScalar(value)) continue;
        const isDeletion = isPatch && value.value === null;
        if (!isDeletion) value.value = value.source;
      }
    }
    const json = jsonOfDocument(document, { ownKeysWin: true });
    recordStyles(document, json);
    return json;
  });

/** The start of yes, no, on or off, which are strings in a resource. */
const legacyBoolean = /^[yno]/i;

/** The text of a number or boolean in `text`, such as "1.20" for 1.2. */
export function spellingIn(text: string, value: unknown): string {
  const found = new Set<string | undefined>();
  for (const document of parseAllDocuments(text, goYamlOptions)) {
    visit(document, {
      Scalar(role, node) {
        if (role !== 'key' && node.value === value) found.add(node.source);
      },
    });
  }
  const [first = String(value), second] = [...found].filter((source) => !legacyBoolean.test(source ?? ''));
  if (second) throw new Error(`${first} or ${second} replaces a string: put it in quotes`);
  return first;
}

/** The items of a List, or else the value itself. */
export function flattenList(value: unknown): unknown[] {
  const isList = isObject(value) && String(value['kind']).endsWith('List') && 'items' in value;
  if (!isList) return [value];
  const items = value['items'] ?? [];
  return Array.isArray(items) ? items.flatMap(flattenList) : flattenList(items);
}

export function readResources(text: string, source: string): KubeObject[] {
  const objects: KubeObject[] = [];
  for (const value of readValues(text, source).flatMap(flattenList)) {
    if (isObject(value) && Object.keys(value).length === 0) continue;
    const object = value as KubeObject;
    if (typeof object?.kind !== 'string') throw new Error('missing kind in object');
    if (!object.metadata?.name) throw new Error(`missing metadata.name in object of kind ${object.kind}`);
    objects.push(object);
  }
  return objects;
}
