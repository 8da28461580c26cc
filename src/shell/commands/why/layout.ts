// Lays out the text of a diagnosis: plainly for a pipe, and wrapped and emphasized for a terminal.

import { wrap } from '../../../base/lib/word-wrap.ts';

export interface Line {
  /** Starts the line. In a terminal, the text wraps under itself. */
  prefix?: string;
  text: string;
  /** A command is never wrapped, so that it can be copied. */
  role?: 'title' | 'headline' | 'command';
}

export interface TerminalSize {
  columns: number;
  rows: number;
}

const minTextWidth = 20;

const bold = (text: string) => `\x1b[1m${text}\x1b[22m`;

/** A line may quote a log or a response, whose escape sequences must not reach the terminal. */
const printable = (text: string) => text.replace(/\p{Cc}/gu, ' ');

function rowsOf({ prefix = '', text, role }: Line, columns: number): string[] {
  const width = Math.max(columns - prefix.length, minTextWidth);
  const wrapped = role === 'command' ? [printable(text)] : wrap(printable(text), width, '').split('\n');
  const rows = wrapped.map((row, i) => (i === 0 ? prefix : ' '.repeat(prefix.length)) + row);
  return role === 'title' || role === 'headline' ? rows.map(bold) : rows;
}

/** `ending` is the advice. If the headline would scroll off the screen, it is repeated before that. */
export function layOut(body: readonly Line[], ending: readonly Line[], terminal?: TerminalSize): string {
  const lines = [...body.filter(({ text }) => text), ...ending];
  if (!terminal) return lines.map(({ prefix = '', text }) => `${prefix}${printable(text)}\n`).join('');

  const rows = (some: readonly Line[]) => some.flatMap((line) => rowsOf(line, terminal.columns));
  const headlineAt = lines.findIndex(({ role }) => role === 'headline');
  const bodyLength = lines.length - ending.length;
  const isLast = headlineAt === bodyLength - 1;
  // The prompt takes a row too.
  const scrollsOff = headlineAt >= 0 && !isLast && rows(lines.slice(headlineAt)).length >= terminal.rows;
  if (scrollsOff) lines.splice(bodyLength, 0, { text: '' }, lines[headlineAt]!);
  return `${rows(lines).join('\n')}\n`;
}
