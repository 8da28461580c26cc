// Detects damage from pasting YAML: tabs, no-break spaces, typographic quotes, altered dashes and missing spaces. Works
// line by line, because such text often does not parse. The content of block scalars is preserved.

import { lineAt } from '../../../base/lib/line-at.ts';
import { findType, typeNames } from '../../../kubernetes/api/schema/schema.ts';
import type { Edit, Finding } from './finding.ts';

const blanks = /[\u00a0\u2000-\u200a\u202f\u205f\u3000]/g;
const invisible = /[\u200b-\u200d\u2060\ufeff]/g;
const quotes = '[“”„‟″‘’‚‛′«»]';
const quoted = new RegExp(
  `(?<before>^|[:,[{=-]\\s*)${quotes}(?<value>[^“”„‟″‘’‚‛′«»"]*)${quotes}(?=\\s*($|[,:\\]}]|#))`,
  'g',
);
/** A Markdown code fence. */
const fence = /^\s*(?:`{3,}|~{3,})[\w-]*\s*$/;
const damagedSeparator = /^(?:-{2}|-{4,}|[–—−‐]+-*|-[–—−‐]+-*)\s*$/;
const blockScalarHeader = /(^|[:-]\s+)[|>][-+0-9]*\s*(#.*)?$/;
const tabsAfterDash = /(?<=^\s*-)\t+/g;
const fieldOfAnyWidth = /^(?<before>\s*(?:- +)*)(?<name>[\w\uff01-\uff5e]+)(?<between>\s*[:：]\s*)(?<value>[^#]*)/;
const fullWidthColon = /^\s*(?:- )*[\w./-]+：\s*/;
const colonWithoutSpace = /^\s*(?<dash>- +)*(?<key>[A-Za-z][\w./-]*):(?=[^\s/:])(?<value>.*)$/;
const dashWithoutSpace = /^\s*-(?<key>[A-Za-z][\w-]*)(?=:( |$))/;

let fieldNames: Set<string> | undefined;
const isField = (name: string): boolean => {
  fieldNames ??= new Set(typeNames().flatMap((type) => findType(type)?.fields.map((field) => field.name) ?? []));
  return fieldNames.has(name) || name === 'apiVersion' || name === 'kind';
};

interface Line {
  text: string;
  start: number;
  number: number;
  /** Text of a `|` or `>` block: only its indentation is YAML. */
  inside: boolean;
}

/** All lines but comments. */
function* yamlLines(text: string): Generator<Line> {
  let start = 0;
  let number = 0;
  let blockIndent: number | undefined;
  for (const line of text.split('\n')) {
    number++;
    const indent = /^\s*/.exec(line)![0].length;
    const inside = blockIndent !== undefined && (line.trim() === '' || indent > blockIndent);
    if (!inside) blockIndent = blockScalarHeader.test(line) ? indent : undefined;
    if (inside || !/^\s*#/.test(line)) yield { text: line.replace(/\r$/, ''), start, number, inside };
    start += line.length + 1;
  }
}

/** Fields whose values are never written in full-width letters. */
const fieldWithAsciiValue =
  /^(kind|apiVersion|name|namespace|image|type|protocol|replicas|port|targetPort|containerPort|nodePort)$/;

/** Finds a field name, or the value of one of the fields above, in full-width letters (Ｐｏｄ), and normalizes it. */
function wideWord(line: string): { start: number; end: number; ascii: string } | undefined {
  const { before = '', name = '', between = '', value = '' } = fieldOfAnyWidth.exec(line)?.groups ?? {};
  const ascii = (text: string) => text.normalize('NFKC');
  const fullWidthExceptColon = /[\uff01-\uff19\uff1b-\uff5e]/;
  if (fullWidthExceptColon.test(name) && isField(ascii(name))) {
    const rest = fieldWithAsciiValue.test(ascii(name)) ? value.trimEnd() : '';
    return {
      start: before.length,
      end: before.length + name.length + between.length + rest.length,
      ascii: `${ascii(name)}:${value ? ' ' : ''}${ascii(rest)}`,
    };
  }
  if (!fullWidthExceptColon.test(value) || !fieldWithAsciiValue.test(name)) return undefined;
  const start = before.length + name.length + between.length;
  return { start, end: start + value.trimEnd().length, ascii: ascii(value).trimEnd() };
}

interface Damage {
  label: string;
  message(lineCount: number): string;
  /** Its offsets are relative to the line. */
  edit: Edit;
}

const singularVerbs = { have: 'has', begin: 'begins', contain: 'contains' };

/** A message whose subject is the damaged lines. */
function linesMessage(verb: keyof typeof singularVerbs, rest: string): Damage['message'] {
  return (count) =>
    count === 1 ? `This line ${singularVerbs[verb]} ${rest}` : `This line and ${count - 1} more ${verb} ${rest}`;
}

const replacing = (match: RegExpExecArray, text: string): Edit => ({
  start: match.index,
  end: match.index + match[0].length,
  text,
});

export const plainQuotesLabel = 'Use plain quotes';

function* whitespaceDamage(content: string, isFirstLine: boolean): Generator<Damage> {
  const indent = /^\s*/.exec(content)![0];
  if (indent.includes('\t')) {
    yield {
      label: 'Replace tabs with spaces',
      message: linesMessage('begin', 'with a tab. YAML is indented with spaces only.'),
      edit: { start: 0, end: indent.length, text: indent.replace(/ *\t/g, '  ') },
    };
  }
  for (const match of content.matchAll(tabsAfterDash)) {
    yield {
      label: 'Replace tabs with spaces',
      message: linesMessage('have', 'a tab where YAML allows only spaces.'),
      edit: replacing(match, ' '),
    };
  }
  for (const match of content.matchAll(blanks)) {
    yield {
      label: 'Use plain spaces',
      message: linesMessage('have', 'a no-break space where a plain space belongs.'),
      edit: replacing(match, ' '),
    };
  }
  for (const match of content.matchAll(invisible)) {
    const isByteOrderMark = isFirstLine && match.index === 0 && match[0] === '\ufeff';
    if (isByteOrderMark) continue;
    yield { label: 'Remove it', message: linesMessage('have', 'an invisible character.'), edit: replacing(match, '') };
  }
}

function* typographicDamage(content: string): Generator<Damage> {
  for (const match of content.matchAll(quoted)) {
    const { before = '', value } = match.groups ?? {};
    yield {
      label: plainQuotesLabel,
      message: linesMessage(
        'have',
        `typographic quotes, “ ”, which YAML treats as part of the string. Plain ones are " and '.`,
      ),
      edit: { start: match.index + before.length, end: match.index + match[0].length, text: `"${value}"` },
    };
  }
  const word = wideWord(content);
  if (word) {
    yield {
      label: 'Use ASCII letters',
      message: linesMessage('have', `full-width characters instead of ASCII: \`${word.ascii}\`.`),
      edit: { start: word.start, end: word.end, text: word.ascii },
    };
  }
  const colon = fullWidthColon.exec(content);
  if (colon) {
    yield {
      label: 'Use an ASCII colon',
      message: () => 'This line has a full-width colon, “：”. YAML requires “:”.',
      edit: { start: content.indexOf('：'), end: colon[0].length, text: ': ' },
    };
  }
}

function* missingSpaces(content: string): Generator<Damage> {
  const { dash, key, value = '' } = colonWithoutSpace.exec(content)?.groups ?? {};
  if (key && !/:\s/.test(value) && (isField(key) || !dash)) {
    const colon = content.indexOf(':');
    const corrected = `${key}: ${value.trim()}`;
    yield {
      label: `Write ${corrected}`,
      message: () => `YAML requires a space after a colon: \`${corrected}\`.`,
      edit: { start: colon, end: colon + 1, text: ': ' },
    };
  }
  const itemKey = dashWithoutSpace.exec(content)?.groups?.key;
  if (itemKey) {
    const afterDash = content.indexOf('-') + 1;
    yield {
      label: `Write - ${itemKey}`,
      message: () => `YAML requires a space after the dash of a list item: \`- ${itemKey}\`.`,
      edit: { start: afterDash, end: afterDash, text: ' ' },
    };
  }
}

function* damageIn(line: Line): Generator<Damage> {
  const content = line.inside ? /^[\t\u00a0]*/.exec(line.text)![0] : line.text;
  if (damagedSeparator.test(content)) {
    yield {
      label: 'Write ---',
      message: () => `Documents are separated by exactly three dashes, \`---\`, not \`${content.trim()}\`.`,
      edit: { start: 0, end: content.length, text: '---' },
    };
  } else if (fence.test(content)) {
    yield {
      label: 'Remove the code fence',
      message: linesMessage('contain', 'a Markdown code fence, which is not YAML.'),
      edit: { start: 0, end: content.length, text: '' },
    };
  } else {
    yield* whitespaceDamage(content, line.number === 1);
    yield* typographicDamage(content);
    yield* missingSpaces(content);
  }
}

/** One finding per kind of damage, at its first line. Its fix covers all lines. */
export function characterFindings(text: string): Finding[] {
  const byLabel = new Map<string, { first: Line; lines: Set<Line>; edits: Edit[]; message: Damage['message'] }>();
  for (const line of yamlLines(text)) {
    for (const { label, message, edit } of damageIn(line)) {
      const entry = byLabel.get(label) ?? { first: line, lines: new Set(), edits: [], message };
      entry.lines.add(line);
      entry.edits.push({ start: line.start + edit.start, end: line.start + edit.end, text: edit.text });
      byLabel.set(label, entry);
    }
  }
  return [...byLabel].map(([label, { first, lines, edits, message }]) => {
    const end = first.start + first.text.length;
    const start = end - first.text.trimStart().length;
    return { start, end, message: message(lines.size), label, edits };
  });
}

/**
 * Lines to append to a parser's message, which does not reveal what pasting from a web page or a chat did to a text.
 */
export const pasteHints = (text: string): string =>
  characterFindings(text)
    .map(({ start, message }) => `\nLine ${lineAt(text, start)}: ${message}`)
    .join('');
