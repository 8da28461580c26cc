// What happens to a file on its way from a handout to a student's disk.

import type { Choices } from './choices.ts';

export interface Slip {
  name: string;
  file: string;
  /** The damaged line, from 1. */
  line: number;
  /** If the slip makes the file invalid, the error must match this and name the line. */
  cause?: RegExp;
}

interface LineSlip {
  /** The lines that it can happen to. */
  lines: RegExp;
  edit(line: string): string;
  cause?: RegExp;
}

const indentedKey = /^ +\w+:( |$)/;

const lineSlips: Record<string, LineSlip> = {
  'no-break spaces as indentation': {
    lines: indentedKey,
    edit: (line) => line.replace(/^ +/, (spaces) => '\u00a0'.repeat(spaces.length)),
    cause: /no-break space/,
  },
  'a no-break space after a colon': {
    lines: /^ *\w+: \S/,
    edit: (line) => line.replace(': ', ':\u00a0'),
    cause: /no-break space/,
  },
  'a no-break space after a dash': {
    lines: /^ *- \S/,
    edit: (line) => line.replace('- ', '-\u00a0'),
    cause: /no-break space/,
  },
  'a tab as indentation': { lines: indentedKey, edit: (line) => line.replace(/^ +/, '\t'), cause: /\btab/i },
  'a tab after a colon': { lines: /^ *\w+: \S/, edit: (line) => line.replace(': ', ':\t') },
  'smart quotes': { lines: /[:-] "[^"]*"$/, edit: (line) => line.replace(/"([^"]*)"$/, '“$1”') },
  'one space too many': { lines: indentedKey, edit: (line) => ` ${line}` },
  'one space too few': { lines: indentedKey, edit: (line) => line.slice(1) },
  'one level too few': { lines: /^ {4,}\w+:/, edit: (line) => line.slice(2) },
  'no space after a colon': { lines: /^ +\w+: \w/, edit: (line) => line.replace(': ', ':') },
  'no space after a dash': { lines: /^ +- \w/, edit: (line) => line.replace('- ', '-') },
  'a repeated line': { lines: /^ +\w+: \w+$/, edit: (line) => `${line}\n${line}` },
  'a misspelled key': { lines: indentedKey, edit: (line) => line.replace(/\w:/, ':') },
};

/** Damages a file, unless it has no line that the chosen slip can happen to. */
export function withSlip(choose: Choices, file: string, text: string): { text: string; slip?: Slip } {
  if (!file.endsWith('ml') || choose.chance(0.12)) {
    const fenced = `\`\`\`${choose.of('', 'yaml')}\n${text.trimEnd()}\n\`\`\`\n`;
    return { text: fenced, slip: { name: 'a Markdown fence', file, line: 1, cause: /Markdown/ } };
  }
  const [name, { lines: pattern, edit, cause }] = choose.of(...Object.entries(lineSlips));
  const lines = text.split('\n');
  const candidates = [...lines.keys()].filter((index) => pattern.test(lines[index]!));
  if (candidates.length === 0) return { text };
  const index = choose.of(...candidates);
  lines[index] = edit(lines[index]!);
  return { text: lines.join('\n'), slip: { name, file, line: index + 1, ...(cause && { cause }) } };
}

/** The bytes that an editor might save. */
export function saved(choose: Choices, text: string): Uint8Array {
  const lines = choose.chance(0.1) ? text.replaceAll('\n', '\r\n') : text;
  if (choose.makesMistake(0.02)) return Buffer.from(`\ufeff${lines}`, 'utf16le');
  return Buffer.from(choose.chance(0.05) ? `\ufeff${lines}` : lines);
}
