// KYAML, the flow-style subset of YAML that `-o kyaml` prints.

import type { Json } from '../../env/env.ts';
import { readsAsOther } from '../../lib/encoding/yaml.ts';

const escapes: Record<string, string> = {
  '"': '\\"',
  '\\': '\\\\',
  '\t': '\t',
  '\n': '\\n',
  '\r': '\\r',
  '\x1b': '\\e',
};

const escapeText = (text: string): string =>
  text.replace(
    /["\\\p{Cc}\u2028\u2029\ufeff]/gu,
    (char) => escapes[char] ?? `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

function formatString(text: string, indent: string): string {
  if (!text.includes('\n')) return `"${escapeText(text)}"`;
  // A parser drops the leading whitespace of a continued line unless it is escaped.
  const lines = text.split(/(?<=\n)/).map((line) => (/^[ \t]/.test(line) ? '\\' : ' ') + escapeText(line));
  return ['"', ...lines, '"'].join(`\\\n${indent}`);
}

const formatKey = (key: string): string =>
  /^[\p{L}\p{N}_]([\p{L}\p{N}_./-]*[\p{L}\p{N}_])?$/u.test(key) && !readsAsOther(key) ? key : `"${escapeText(key)}"`;

function format(value: Json, indent: string): string {
  const inner = `${indent}  `;
  const block = (lines: string[]) => `\n${lines.map((line) => `${inner}${line},\n`).join('')}${indent}`;
  if (typeof value === 'string') return formatString(value, inner);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value))
    return value.every((item) => typeof item === 'object' && item !== null)
      ? `[${value.map((item) => format(item, indent)).join(', ')}]`
      : `[${block(value.map((item) => format(item, inner)))}]`;
  const keys = Object.keys(value).filter((key) => value[key] !== undefined);
  const fields = keys.sort().map((key) => `${formatKey(key)}: ${format(value[key]!, inner)}`);
  return fields.length > 0 ? `{${block(fields)}}` : '{}';
}

export const toKyaml = (value: Json): string => `---\n${format(value, '')}\n`;
