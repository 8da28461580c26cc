// YAML as kubectl writes it: sorted keys, list items not indented under their key, plain scalars wherever YAML 1.1
// reads them back as the same string. Follows the decisions of go-yaml v2 (its emitter's scalar analysis, 80 columns
// soft limit) through sigs.k8s.io/yaml.

import { formatGoFloat } from './go-float.ts';

const bestWidth = 80;

/** go-yaml's order of keys: letters after other characters, runs of digits by value. */
function compareKeys(left: string, right: string): number {
  const a = [...left];
  const b = [...right];
  const isLetter = (char: string) => /\p{L}/u.test(char);
  const isDigit = (char: string | undefined) => char !== undefined && /\p{Nd}/u.test(char);
  for (let i = 0; i < a.length && i < b.length; i++) {
    const x = a[i]!;
    const y = b[i]!;
    if (x === y) continue;
    const letterX = isLetter(x);
    const letterY = isLetter(y);
    const byPoint = x.codePointAt(0)! - y.codePointAt(0)!;
    if (letterX && letterY) return byPoint;
    if (letterX || letterY) return letterY ? -1 : 1;
    let numberX = 0;
    let numberY = 0;
    // A zero that follows a non-zero digit is significant, so both numbers get a leading 1.
    if (x === '0' || y === '0') {
      for (let j = i - 1; j >= 0 && isDigit(a[j]); j--) {
        if (a[j] !== '0') {
          numberX = 1;
          numberY = 1;
          break;
        }
      }
    }
    let endX = i;
    let endY = i;
    for (; isDigit(a[endX]); endX++) numberX = numberX * 10 + Number(a[endX]);
    for (; isDigit(b[endY]); endY++) numberY = numberY * 10 + Number(b[endY]);
    if (numberX !== numberY) return numberX - numberY;
    if (endX !== endY) return endX - endY;
    return byPoint;
  }
  return a.length - b.length;
}

const nullPattern = /^(~|null|Null|NULL)$/;
const booleanPattern = /^(y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON|n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/;
const nonFinitePattern = /^[-+]?\.(inf|Inf|INF)$|^\.(nan|NaN|NAN)$/;
const base60Pattern = /^[-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?$/;
const numericStart = /^[-+.0-9]/;
const timestampPattern = /^\d{4}-\d{1,2}-\d{1,2}([Tt ]\d{1,2}:\d{1,2}:\d{1,2}(\.\d+)?(Z|[-+]\d{2}:\d{2})?)?$/;
const integerPattern = /^[-+]?(0[xX][0-9a-fA-F]+|0[oO]?[0-7]+|0[bB][01]+|0|[1-9][0-9]*)$/;
const floatPattern = /^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$/;

/** True when YAML 1.1, as go-yaml reads it, takes the plain text for something other than a string. */
export function readsAsOther(value: string): boolean {
  if (value === '' || nullPattern.test(value) || booleanPattern.test(value)) return true;
  if (!numericStart.test(value)) return false;
  if (nonFinitePattern.test(value) || base60Pattern.test(value) || timestampPattern.test(value)) return true;
  const number = value.replaceAll('_', '');
  return integerPattern.test(number) || floatPattern.test(number);
}

interface AllowedStyles {
  plain: boolean;
  single: boolean;
  block: boolean;
}

/** The code points that go-yaml writes without an escape. */
const isPrintable = (point: number): boolean =>
  point === 0x0a ||
  (point >= 0x20 && point <= 0x7e) ||
  (point >= 0xa0 && point <= 0xd7ff) ||
  (point >= 0xe000 && point <= 0xfffd && point !== 0xfeff);

function allowedStyles(value: string): AllowedStyles {
  if (value === '') return { plain: false, single: true, block: false };
  let hasIndicator = value.startsWith('---') || value.startsWith('...');
  let lineBreaks = false;
  let hasUnprintable = false;
  let breakSpace = false;
  let spaceBreak = false;
  let before = '';
  const isBreak = (char: string | undefined) =>
    char === '\n' || char === '\r' || char === '\u0085' || char === '\u2028' || char === '\u2029';
  const isBlank = (char: string | undefined) => char === undefined || char === ' ' || char === '\t' || isBreak(char);
  const chars = [...value];
  chars.forEach((char, i) => {
    if (i === 0) {
      if (/[#,[\]{}&*!|>'"%@`]/.test(char)) hasIndicator = true;
      if ((char === '?' || char === '-') && isBlank(chars[1])) hasIndicator = true;
    }
    if (i > 0 && char === '#' && isBlank(before)) hasIndicator = true;
    if (char === ':' && isBlank(chars[i + 1])) hasIndicator = true;
    if (!isPrintable(char.codePointAt(0)!)) hasUnprintable = true;
    if (char === ' ' && isBreak(before)) breakSpace = true;
    if (isBreak(char)) {
      lineBreaks = true;
      if (before === ' ') spaceBreak = true;
    }
    before = char;
  });
  const isSpaceOrBreak = (char: string | undefined) => char === ' ' || isBreak(char);
  const trailingSpace = chars.at(-1) === ' ';
  const needsEscapes = spaceBreak || hasUnprintable;
  const isPadded = isSpaceOrBreak(chars[0]) || isSpaceOrBreak(chars.at(-1));
  return {
    plain: !(isPadded || breakSpace || needsEscapes || lineBreaks || hasIndicator),
    single: !(breakSpace || needsEscapes),
    block: !(trailingSpace || needsEscapes),
  };
}

/** Folds `value` at single spaces once a line has passed the soft limit. */
function fold(value: string, column: number, indent: number, quoting: 'plain' | 'quoted'): string {
  let out = '';
  let at = column;
  let afterSpace = false;
  for (let i = 0; i < value.length; i++) {
    const char = value[i]!;
    if (char === ' ') {
      const inside = quoting === 'plain' || (i > 0 && i < value.length - 1);
      if (!afterSpace && at > bestWidth && inside && value[i + 1] !== ' ') {
        out += `\n${' '.repeat(indent)}`;
        at = indent;
      } else {
        out += char;
        at++;
      }
      afterSpace = true;
    } else {
      out += char;
      at++;
      afterSpace = false;
    }
  }
  return out;
}

const escapes: Record<string, string> = {
  '\0': '\\0',
  '\x07': '\\a',
  '\b': '\\b',
  '\t': '\\t',
  '\n': '\\n',
  '\v': '\\v',
  '\f': '\\f',
  '\r': '\\r',
  '\x1b': '\\e',
  '"': '\\"',
  '\\': '\\\\',
  '\u0085': '\\N',
  '\u00a0': '\\_',
  '\u2028': '\\L',
  '\u2029': '\\P',
};

function hexEscape(point: number): string {
  const hex = point.toString(16).toUpperCase();
  if (point <= 0xff) return `\\x${hex.padStart(2, '0')}`;
  if (point <= 0xffff) return `\\u${hex.padStart(4, '0')}`;
  return `\\U${hex.padStart(8, '0')}`;
}

function doubleQuoted(value: string, column: number, indent: number, canFold: boolean): string {
  let out = '"';
  let at = column + 1;
  let afterSpace = false;
  const chars = [...value];
  chars.forEach((char, i) => {
    const point = char.codePointAt(0)!;
    if (char === '"' || char === '\\' || !isPrintable(point) || char === '\n') {
      const escaped = escapes[char] ?? hexEscape(point);
      out += escaped;
      at += escaped.length;
      afterSpace = false;
    } else if (char === ' ') {
      if (canFold && !afterSpace && at > bestWidth && i > 0 && i < chars.length - 1) {
        out += `\n${' '.repeat(indent)}`;
        at = indent;
        if (chars[i + 1] === ' ') {
          out += '\\';
          at++;
        }
      } else {
        out += ' ';
        at++;
      }
      afterSpace = true;
    } else {
      out += char;
      at++;
      afterSpace = false;
    }
  });
  return `${out}"`;
}

function chompingIndicator(value: string): string {
  if (!value.endsWith('\n')) return '-';
  return value === '\n' || value.endsWith('\n\n') ? '+' : '';
}

function literal(value: string, indent: number): string {
  const indentationIndicator = value[0] === ' ' || value[0] === '\n' ? '2' : '';
  const chomp = chompingIndicator(value);
  const body = value.endsWith('\n') ? value.slice(0, -1) : value;
  const lines = body.split('\n').map((line) => (line === '' ? '' : ' '.repeat(indent) + line));
  return `|${indentationIndicator}${chomp}\n${lines.join('\n')}`;
}

/** One scalar; `column` is where it starts, `indent` where its further lines start. */
function scalar(value: string, column: number, indent: number, role: 'key' | 'value'): string {
  const isKey = role === 'key';
  const allowed = allowedStyles(value);
  if (value.includes('\n') && !isKey && allowed.block) return literal(value, indent);
  if (!value.includes('\n') && !readsAsOther(value)) {
    if (allowed.plain) return isKey ? value : fold(value, column, indent, 'plain');
    if (allowed.single) {
      const quoted = value.replaceAll("'", "''");
      return isKey ? `'${quoted}'` : `'${fold(quoted, column + 1, indent, 'quoted')}'`;
    }
  }
  return doubleQuoted(value, column, indent, !isKey);
}

const isEmpty = (value: unknown): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (Array.isArray(value) ? value.length === 0 : Object.values(value).every((item) => item === undefined));

function formatLeaf(value: unknown, column: number, indent: number): string {
  if (value === null || value === undefined) return 'null';
  if (Array.isArray(value)) return '[]';
  if (typeof value === 'object') return '{}';
  if (typeof value === 'string') return scalar(value, column, indent, 'value');
  if (typeof value === 'number') return formatGoFloat(value);
  return String(value);
}

const isBlock = (value: unknown): value is object => typeof value === 'object' && value !== null && !isEmpty(value);

function write(value: object, indent: number, lines: string[]): void {
  const pad = ' '.repeat(indent);
  if (Array.isArray(value)) {
    for (const item of value) {
      if (isBlock(item)) {
        const inner: string[] = [];
        write(item, indent + 2, inner);
        inner[0] = `${pad}- ${inner[0]!.slice(indent + 2)}`;
        lines.push(...inner);
      } else {
        lines.push(`${pad}- ${formatLeaf(item, indent + 2, indent + 2)}`);
      }
    }
    return;
  }
  const entries = Object.entries(value).filter((entry) => entry[1] !== undefined);
  entries.sort((a, b) => compareKeys(a[0], b[0]));
  for (const [key, item] of entries) {
    const head = `${pad}${scalar(key, indent, indent, 'key')}:`;
    if (isBlock(item)) {
      lines.push(head);
      write(item, Array.isArray(item) ? indent : indent + 2, lines);
    } else {
      lines.push(`${head} ${formatLeaf(item, head.length + 1, indent + 2)}`);
    }
  }
}

/** `value` as a YAML document, newline at the end. */
export function toYaml(value: unknown): string {
  if (!isBlock(value)) return `${formatLeaf(value, 0, 2)}\n`;
  const lines: string[] = [];
  write(value, 0, lines);
  return `${lines.join('\n')}\n`;
}
