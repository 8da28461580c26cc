// Template functions for YAML, JSON, TOML, base64 and base32.

import { stringify } from 'yaml';
import { loadModule } from '../../../base/env/load-module.ts';
import { base64OfBytes, bytesOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { attempt, messageOf } from '../../../base/lib/errors.ts';
import { type Functions, fn } from '../../../base/lib/go-template/function.ts';
import { bytesOf, dict, fromJson, jsonOf, stringOf, typeOf, type Value } from '../../../base/lib/go-template/value.ts';
import { escapeHtml } from '../../kubectl/print/json.ts';
import { readMapping, readYaml } from '../yaml.ts';

const exactJson = (value: Value) => jsonOf(value, { exact: true });

/** Go's encoding: 64-bit integers keep their digits, and numeric keys sort as text. */
function jsonText(value: unknown, indent = ''): string {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const colon = indent ? ': ' : ':';
  const items = Array.isArray(value)
    ? value.map((item) => jsonText(item, indent))
    : Object.entries(value)
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([key, item]) => JSON.stringify(key) + colon + jsonText(item, indent));
  let body = items.join(indent ? ',\n' : ',');
  if (indent && items.length > 0) {
    const indented = indent + body.replaceAll('\n', `\n${indent}`);
    body = `\n${indented}\n`;
  }
  return Array.isArray(value) ? `[${body}]` : `{${body}}`;
}

export const yamlOf = (value: Value): string => toYaml(exactJson(value)).slice(0, -1);

/** Helm's decoders return an error as data: under the key "Error", or as the only item. */
function decode(empty: Value, read: () => unknown, { integers = false } = {}): Value {
  try {
    const value = fromJson(read(), integers) ?? empty;
    if (typeOf(value) === typeOf(empty)) return value;
    throw new Error(`json: cannot unmarshal ${typeOf(value)} into Go value of type ${typeOf(empty)}`);
  } catch (error) {
    return Array.isArray(empty) ? [messageOf(error)] : dict({ Error: messageOf(error) });
  }
}

const toml = () => loadModule(() => import('smol-toml'));
const base32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';
const bitsPerByte = 8;
const bitsPerDigit = 5;
const digitsPerBlock = 8;

/** Regroups digits of `from` bits into digits of `to` bits, padding the last with zeros. */
function regroup(digits: Iterable<number>, from: number, to: number): number[] {
  const bits = Array.from(digits, (digit) => digit.toString(2).padStart(from, '0')).join('');
  const groups = bits.match(new RegExp(`.{1,${to}}`, 'g')) ?? [];
  return groups.map((group) => Number.parseInt(group.padEnd(to, '0'), 2));
}

export const encodingFunctions: Functions = {
  toYaml: fn('any', yamlOf),
  toYamlPretty: fn('any', (value) => stringify(exactJson(value), { version: '1.1', lineWidth: 0 }).slice(0, -1)),
  fromYaml: fn('string', (text) => decode(new Map(), () => readMapping(text, ''))),
  fromYamlArray: fn('string', (text) => decode([], () => readYaml(text))),
  toJson: fn('any', (value) => escapeHtml(jsonText(exactJson(value)))),
  toPrettyJson: fn('any', (value) => escapeHtml(jsonText(exactJson(value), '  '))),
  toRawJson: fn('any', (value) => jsonText(exactJson(value))),
  fromJson: fn('string', (text) => decode(new Map(), () => JSON.parse(text))),
  fromJsonArray: fn('string', (text) => decode([], () => JSON.parse(text))),
  mustFromJson: fn('string', (text) => fromJson(JSON.parse(text))),
  toToml: fn('any', async (value) => (await toml()).stringify(exactJson(value))),
  fromToml: fn('string', (text) =>
    toml().then(({ parse }) => decode(new Map(), () => parse(text), { integers: true })),
  ),
  b64enc: fn('string', (text) => base64OfBytes(bytesOf(text))),
  b64dec: fn('string', (text) => {
    const decoded = attempt(() => stringOf(bytesOfBase64(text)));
    if (decoded !== undefined) return decoded;
    const firstInvalidOrLast = text.search(/[^A-Za-z\d+/]|.$/);
    return `illegal base64 data at input byte ${firstInvalidOrLast}`;
  }),
  b32enc: fn('string', (text) => {
    const digits = regroup(bytesOf(text), bitsPerByte, bitsPerDigit).map((digit) => base32[digit]);
    return digits.join('').padEnd(Math.ceil(digits.length / digitsPerBlock) * digitsPerBlock, '=');
  }),
  b32dec: fn('string', (text) => {
    const digits = Array.from(text.replaceAll('=', ''), (char) => base32.indexOf(char));
    if (digits.includes(-1)) return `illegal base32 data at input byte ${digits.indexOf(-1)}`;
    const wholeBytes = Math.floor((digits.length * bitsPerDigit) / bitsPerByte);
    return stringOf(Uint8Array.from(regroup(digits, bitsPerDigit, bitsPerByte).slice(0, wholeBytes)));
  }),
};
