// Decodes a component's configuration file, whose types are not in the API's schema, with the errors of Go's decoder.

import { type FieldPath, path } from '../field-error.ts';
import { jsonType } from './decode.ts';

/** The Go types of each struct's fields, such as "[]v1.Key". A field of type "any" decodes to ''. */
export type GoStructs = Record<string, Record<string, string>>;

/** Checks types, and drops null and unknown fields. The latter are reported in `unknown`. */
export function decodeGoStruct(structs: GoStructs, root: string, document: unknown, unknown: string[]): unknown {
  function decode(value: unknown, type: string, at: FieldPath, owner: string): unknown {
    const fields = structs[type];
    if (value === null || type === 'any') return fields ? {} : '';
    const target = owner ? `struct field ${owner.slice(3)}.${at.text.replace(/\[\d+]/g, '')}` : 'value';
    if (jsonType(value) !== (fields ? 'object' : type.startsWith('[]') ? 'array' : type === 'bool' ? type : 'string'))
      throw new Error(`json: cannot unmarshal ${jsonType(value)} into Go ${target} of type ${type}`);
    if (Array.isArray(value)) return value.map((item, i) => decode(item, type.slice(2), at.index(i), owner));
    if (!fields) return value;
    const decoded: Record<string, unknown> = {};
    // Converting YAML to JSON sorts the keys.
    for (const [name, inner] of Object.entries(value as object).sort(([a], [b]) => (a < b ? -1 : 1)))
      if (!Object.hasOwn(fields, name)) unknown.push(`unknown field ${JSON.stringify(at.child(name).text)}`);
      else if (inner !== null) decoded[name] = decode(inner, fields[name]!, at.child(name), type);
    return decoded;
  }
  return decode(document, root, path(), '');
}
