// KYAML, the flow-style subset of YAML that `-o kyaml` prints.

import type { Json } from '../../../base/env/env.ts';
import { readsAsOther } from '../../../base/lib/encoding/yaml.ts';

const escapes: Record<string, string> = {
  '"': '\\"',
  '\\': '\\\\',
  '\t': '\t',
  '\n': '\\n',
  '\r': '\\r',
  '\x1b': '\\e',
};

const needsEscape = /["\\\p{Cc}\u2028\u2029\ufeff]/gu;
const plainKey = /^[\p{L}\p{N}_]([\p{L}\p{N}_./-]*[\p{L}\p{N}_])?$/u;

function escapeCharacter(char: string): string {
  const code = char.charCodeAt(0).toString(16).padStart(4, '0');
  return escapes[char] ?? `\\u${code}`;
}

const escapeText = (text: string): string => text.replace(needsEscape, escapeCharacter);

function formatString(text: string, indent: string): string {
  if (!text.includes('\n')) return `"${escapeText(text)}"`;
  const lines = text.split(/(?<=\n)/).map((line) => {
    // A parser drops the leading whitespace of a continued line unless it is escaped.
    const prefix = /^[ \t]/.test(line) ? '\\' : ' ';
    return prefix + escapeText(line);
  });
  return ['"', ...lines, '"'].join(`\\\n${indent}`);
}

const formatKey = (key: string): string => (plainKey.test(key) && !readsAsOther(key) ? key : `"${escapeText(key)}"`);

function format(value: Json, indent: string): string {
  const inner = `${indent}  `;
  const block = (lines: string[]) => {
    const body = lines.map((line) => `${inner}${line},\n`).join('');
    return `\n${body}${indent}`;
  };
  if (typeof value === 'string') return formatString(value, inner);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) {
    const onlyCollections = value.every((item) => typeof item === 'object' && item !== null);
    const items = value.map((item) => format(item, onlyCollections ? indent : inner));
    return onlyCollections ? `[${items.join(', ')}]` : `[${block(items)}]`;
  }
  const keys = Object.keys(value).filter((key) => value[key] !== undefined);
  const fields = keys.sort().map((key) => `${formatKey(key)}: ${format(value[key]!, inner)}`);
  return fields.length > 0 ? `{${block(fields)}}` : '{}';
}

export const toKyaml = (value: Json): string => `---\n${format(value, '')}\n`;
