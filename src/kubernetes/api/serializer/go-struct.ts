// Decodes a component's configuration file, whose types are not in the API's schema, with the errors of Go's decoder.

import { type FieldPath, path } from '../field-error.ts';
import { jsonType } from './decode.ts';

/** The Go types of each struct's fields, such as "[]v1.Key". A field of type "any" decodes to ''. */
export type GoStructs = Record<string, Record<string, string>>;

const listIndexes = /\[\d+]/g;

function expectedJsonType(structs: GoStructs, type: string): string {
  if (structs[type]) return 'object';
  if (type.startsWith('[]')) return 'array';
  return type === 'bool' ? 'bool' : 'string';
}

/** How Go's errors name the destination. `owner` is the type of the enclosing struct, if there is one. */
function describeTarget(at: FieldPath, owner?: string): string {
  if (!owner) return 'value';
  const structName = owner.slice('v1.'.length);
  const fieldPath = at.text.replace(listIndexes, '');
  return `struct field ${structName}.${fieldPath}`;
}

/** Checks types, and drops null and unknown fields. The latter are reported in `unknown`. */
export function decodeGoStruct(structs: GoStructs, root: string, document: unknown, unknown: string[]): unknown {
  function decode(value: unknown, type: string, at: FieldPath, owner?: string): unknown {
    const fields = structs[type];
    if (value === null || type === 'any') return fields ? {} : '';
    if (jsonType(value) !== expectedJsonType(structs, type))
      throw new Error(`json: cannot unmarshal ${jsonType(value)} into Go ${describeTarget(at, owner)} of type ${type}`);
    if (Array.isArray(value)) {
      const itemType = type.slice('[]'.length);
      return value.map((item, i) => decode(item, itemType, at.index(i), owner));
    }
    if (!fields) return value;
    const decoded: Record<string, unknown> = {};
    // Converting YAML to JSON sorts the keys.
    const entries = Object.entries(value as object).sort(([a], [b]) => (a < b ? -1 : 1));
    for (const [name, inner] of entries) {
      if (!Object.hasOwn(fields, name)) unknown.push(`unknown field ${JSON.stringify(at.child(name).text)}`);
      else if (inner !== null) decoded[name] = decode(inner, fields[name]!, at.child(name), type);
    }
    return decoded;
  }
  return decode(document, root, path());
}
