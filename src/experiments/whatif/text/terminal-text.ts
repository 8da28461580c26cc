// Fits text to a terminal. Names and values come from manifests, so they may hold anything.

import { wrap } from '../../../base/lib/word-wrap.ts';

/** Control characters could be escape sequences, and format characters could reorder the line. */
export const printable = (text: string): string => text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, ' ');

/** Breaks a word that is wider than a line, preferably after a dot, slash, comma or hyphen. */
function breakWord(word: string, width: number): string {
  if (word.length <= width) return word;
  const separator = /^.*[./,-]/.exec(word.slice(0, width));
  const end = separator && separator[0].length > width / 3 ? separator[0].length : width;
  return `${word.slice(0, end)}\n${breakWord(word.slice(end), width)}`;
}

/** Printable lines, of which none is wider than `width`. */
export function fitLines(text: string, width: number): string[] {
  // `wrap` never moves a word of the full width to the next line.
  const words = printable(text).replace(/\S+/g, (word) => (word.length < width ? word : `\n${breakWord(word, width)}`));
  const lines = wrap(words, width, '').split('\n');
  return lines.map((line) => line.trim()).filter((line) => line !== '');
}

const styles = {
  bold: [1, 22],
  dim: [2, 22],
  red: [31, 39],
  green: [32, 39],
  yellow: [33, 39],
} as const;
export type Style = keyof typeof styles;

export interface Screen {
  columns: number;
  /** Colour only repeats what the words say. */
  color: boolean;
}

export function paint(text: string, style: Style | undefined, { color }: Screen): string {
  if (!color || !style || text === '') return text;
  const [on, off] = styles[style];
  return `\x1b[${on}m${text}\x1b[${off}m`;
}

export function paragraph(text: string, screen: Screen, format: { indent?: number; style?: Style } = {}): string[] {
  const { indent = 0, style } = format;
  return fitLines(text, screen.columns - indent).map((line) => ' '.repeat(indent) + paint(line, style, screen));
}

/** Nothing, if there are no lines. */
export const section = (heading: string, lines: readonly string[], screen: Screen): string[] =>
  lines.length === 0 ? [] : [...paragraph(heading, screen, { style: 'bold' }), ...lines];

/** A list item, which wraps under itself. */
export const listItem = (text: string, screen: Screen): string[] =>
  fitLines(text, screen.columns - 2).map((line, index) => `${index === 0 ? '-' : ' '} ${line}`);

/** Joins blocks of lines, with an empty line between them. */
export const separated = (blocks: readonly (readonly string[])[]): string[] =>
  blocks.filter((block) => block.length > 0).flatMap((block, index) => (index === 0 ? block : ['', ...block]));
