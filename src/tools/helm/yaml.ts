// Reads YAML as Helm does: only the first document, and the last of duplicate keys.

import { messageOf } from '../../base/lib/errors.ts';
import { type Dict, fromJson } from '../../base/lib/go-template/value.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { type Expansion, noExpansion } from '../../kubernetes/api/serializer/yaml-aliases.ts';
import { parseAllDocuments } from '../../kubernetes/api/serializer/yaml-parser.ts';
import { goYamlOptions, jsonOfDocument } from '../../kubernetes/api/serializer/yaml-text.ts';
import { pasteHints } from '../kubectl/advice/characters.ts';
import { yamlMessage } from '../kubectl/resource/documents.ts';

const beforeDocumentStart = /^(?=---(?:\s|$))/m;
const endWithoutNewline = /(?<!\n)$/;

export function readYaml(text: string, expansion?: Expansion): unknown {
  const [document] = parseAllDocuments(text, goYamlOptions, expansion);
  const [error] = document?.errors ?? [];
  // Go reports an over-indented key at its colon, not at the value on the line before.
  if (error?.code === 'BLOCK_AS_IMPLICIT_KEY') {
    const distanceToColon = text.slice(error.pos[0]).search(/:(\s|$)/);
    error.pos[0] += Math.max(0, distanceToColon);
  }
  if (error) throw new Error(`error converting YAML to JSON: ${yamlMessage(error, text)}`);
  return document ? jsonOfDocument(document) : null;
}

/** Errors start with `context`. The documents of one file share an `expansion`. */
export function readMapping<T>(text: string, context: string, expansion?: Expansion): T {
  try {
    const value = readYaml(text, expansion) ?? {};
    if (isObject(value)) return value as T;
    const found = Array.isArray(value) ? 'array' : typeof value;
    throw new Error(
      `error unmarshaling JSON: while decoding JSON: json: cannot unmarshal ${found} into Go value of type map[string]interface {}`,
    );
  } catch (error) {
    throw context ? new Error(`${context}: ${messageOf(error)}${pasteHints(text)}`) : error;
  }
}

/** Maps are merged; anything else in `overrides` replaces what is in `base`. */
export function mergeMaps(base: Dict, overrides: Dict): Dict {
  const merged = new Map(base);
  for (const [key, value] of overrides) {
    const before = merged.get(key);
    merged.set(key, before instanceof Map && value instanceof Map ? mergeMaps(before, value) : value);
  }
  return merged;
}

/** A values file may have several documents, which are merged in order. */
export function readValues(text: string, context: string): Dict {
  const expansion = noExpansion();
  return text
    .replace(endWithoutNewline, '\n')
    .split(beforeDocumentStart)
    .filter((document) => !document.startsWith('%'))
    .map((document) => fromJson(readMapping(document, context, expansion)) as Dict)
    .reduce(mergeMaps, new Map());
}
