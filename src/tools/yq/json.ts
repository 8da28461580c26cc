// Converts values to and from JSON. Objects are Maps, so that keys such as "80" keep their order.

import { type Notations, Numeral } from './notation.ts';

/** With an `indent`, even 0, this is output for the user. Without one, it is input for jq. */
export function toJson(value: unknown, indent?: number, margin = '\n'): string {
  if (value instanceof Numeral) return indent === undefined ? value.literal : value.json;
  if (value?.constructor === Object) return toJson(new Map(Object.entries(value)), indent, margin);
  if (!Array.isArray(value) && !(value instanceof Map)) return JSON.stringify(value ?? null);

  const inner = indent ? margin + ' '.repeat(indent) : '';
  function join(items: string[]): string {
    if (!indent || items.length === 0) return items.join(',');
    return inner + items.join(`,${inner}`) + margin;
  }

  if (Array.isArray(value)) {
    const items = value.map((item) => toJson(item, indent, inner));
    return `[${join(items)}]`;
  }
  const colon = indent ? ': ' : ':';
  const entries = [...value].map(([key, item]) => JSON.stringify(String(key)) + colon + toJson(item, indent, inner));
  return `{${join(entries)}}`;
}

const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|(-?\d[\w.+-]*)/g;

/**
 * Parses compact JSON. Strings get the prefix "_", which keeps JSON.parse from sorting keys. Numbers become strings
 * with the prefix "#", which keeps it from rounding them.
 */
export function fromJson(text: string, notations: Notations): unknown {
  const prefixed = text.replace(stringOrNumber, (token, number) => (number ? `"#${number}"` : `"_${token.slice(1)}`));
  return JSON.parse(prefixed, (_, value) => {
    if (typeof value === 'string') {
      const content = value.slice(1);
      return value.startsWith('#') ? notations.decode(content) : content;
    }
    if (value?.constructor !== Object) return value;
    return new Map(Object.entries(value).map(([key, item]) => [key.slice(1), item]));
  });
}

export function childOf(value: unknown, key: string | number) {
  if (value instanceof Map) return value.get(key);
  return Array.isArray(value) ? value.at(Number(key)) : undefined;
}
