// Parses request bodies that may be YAML. Separate from decode.ts, so that JSON-only callers need no YAML parser.

import { newBadRequest } from '../status.ts';
import { parseJsonDocument, type RawDocument } from './decode.ts';
import { tryFastParse } from './json-fast-path.ts';
import { parseYaml, YamlError } from './yaml-text.ts';

export { toYaml } from '../../../base/lib/encoding/yaml.ts';

/** The first document of a YAML text. Throws a YamlError. */
export function parseYamlDocument(text: string): RawDocument {
  const [document] = parseYaml(text);
  const { duplicates = [], value = null } = document ?? {};
  return {
    value,
    strictErrors: duplicates.length > 0 ? [`yaml: unmarshal errors:\n  ${duplicates.join('\n  ')}`] : [],
  };
}

/**
 * Reads the body of a request. Throws BadRequest with upstream's text when the syntax is bad.
 * JSON is tried first under either type, because it is much faster to read.
 */
export function parseDocument(text: string, format: 'json' | 'yaml'): RawDocument {
  if (format === 'json') return parseJsonDocument(text);
  const value = tryFastParse(text);
  if (value !== undefined) return { value, strictErrors: [] };
  try {
    return parseYamlDocument(text);
  } catch (error) {
    if (error instanceof YamlError) throw newBadRequest(`error converting YAML to JSON: ${error.message}`);
    throw error;
  }
}
