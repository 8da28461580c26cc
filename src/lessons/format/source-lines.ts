// Annotates the lines of lesson.md with marked's block tokens, which carry no positions themselves.

import { Lexer, type MarkedToken, type Token, Tokenizer, type Tokens } from 'marked';

export interface SourceLine {
  /** The line number, starting at 1. */
  number: number;
  text: string;
  /** The line is in a fenced code block or an HTML comment. */
  literal?: 'code' | 'comment';
  /** The line opens a code block that is not closed properly. */
  isUnclosed?: boolean;
  /** Set on the first line of a top-level heading. Only a setext (underlined) heading has several lines. */
  heading?: { depth: number; text: string; lines: number; name?: string };
  /** The text after the marker of a list item. */
  item?: string;
}

/** Lessons may omit the blank line after an HTML tag or a quote, so neither may absorb the lines that follow. */
class LessonTokenizer extends Tokenizer {
  override html(source: string) {
    return /^ {0,3}<!--/.test(source) && source.includes('-->') ? super.html(source) : undefined;
  }

  override blockquote(source: string): Tokens.Blockquote | undefined {
    const [raw] = /^(?: {0,3}>.*\n?)+/.exec(source) ?? [];
    return raw ? { type: 'blockquote', raw, text: '', tokens: [] } : undefined;
  }

  /** The lexer drops duplicate definitions, which would shift the line numbers. */
  override def() {
    return undefined;
  }
}

const fence = /^\s*(`{3,}(?!.*`)|~{3,})/;
const listItem = /^\s*(?:[-*+]|\d+[.)])\s+(\S.*)/;
/** "<!-- name: NAME -->" at the end of a heading, or before one more comment. */
const nameMarker = /<!--\s*name:([^<>]*)-->(?=\s*(?:<!--[^<>]*-->\s*)?$)/i;
/** The marker of a heading, list item or quote, or a line that is blank, a fence or an underline. */
const blockMarker = /^\s*(?:#+|[-*+>]|\d+[.)])\s+|^\s*(?:`{3,}|~{3,}|-+|=+)?\s*$/;
/** Does not match after the operator "=" or "~". */
const trailingComment = /(?<![=~\s])\s*<!--(?:(?!-->).)*-->\s*$/;
const nonBlank = (text: string) => text.split('\n').filter((line) => line.trim());

/** Keyboards and word processors produce no-break spaces, which Markdown does not accept around a marker. */
const withPlainSpaces = (line: string) => line.replace(blockMarker, (marker) => marker.replace(/[^\S\t]/g, ' '));

/** Whether the first line that repeats the opening fence is the last line of the block. */
function isClosed(raw: string, opening: string): boolean {
  const rest = nonBlank(raw).slice(1);
  const end = rest.findIndex((line) => line.replace(/^ {0,3}/, '').startsWith(opening));
  return end >= 0 && end === rest.length - 1;
}

/** `lines` are the non-blank lines that the tokens were read from. */
function annotate(tokens: readonly Token[], lines: readonly SourceLine[], { isTopLevel = false } = {}): void {
  let next = 0;
  for (const token of tokens as MarkedToken[]) {
    const own = lines.slice(next, next + nonBlank(token.raw).length);
    next += own.length;
    const [first] = own;
    if (!first) continue;
    const [, opening] = fence.exec(token.raw) ?? [];
    if (token.type === 'list') annotate(token.items, own);
    else if (token.type === 'list_item') annotate(token.tokens, own.slice(-nonBlank(token.text).length));
    else if (token.type === 'html') for (const line of own) line.literal = 'comment';
    else if (token.type === 'heading' && isTopLevel) {
      const text = withoutComment(token.text.replace(nameMarker, '')).replaceAll('\n', ' ');
      const name = nameMarker.exec(token.text)?.[1]?.trim();
      first.heading = { depth: token.depth, text, lines: own.length, ...(name && { name }) };
    } else if (token.type === 'code' && opening) {
      // an over-indented fence is read as indented code, which continues past the closing fence
      const end = own.findLastIndex(({ text }) => fence.test(text));
      for (const line of own.slice(0, end + 1)) line.literal = 'code';
      if (!token.codeBlockStyle && !isClosed(token.raw, opening)) first.isUnclosed = true;
    }
  }
}

/** Removes a trailing HTML comment, unless it is the value of a comparison. */
export const withoutComment = (text: string): string => text.replace(trailingComment, '').trim();

function lex(lines: SourceLine[]): SourceLine[] {
  const source = lines.map(({ text, literal }) => (literal ? '' : withPlainSpaces(text))).join('\n');
  const tokens = new Lexer({ gfm: false, tokenizer: new LessonTokenizer() }).blockTokens(source);
  const lexedLines = lines.filter(({ text, literal }) => !literal && text.trim());
  annotate(tokens, lexedLines, { isTopLevel: true });
  for (const line of lines.filter(({ literal }) => !literal)) {
    line.text = withPlainSpaces(line.text);
    // not taken from the tokens: a task's fields may be indented further than Markdown allows for a nested list
    const [, item] = listItem.exec(line.text) ?? [];
    if (item) line.item = item;
  }
  return lines;
}

export function sourceLines(markdown: string, firstLine: number): SourceLine[] {
  const split = () => markdown.split('\n').map((text, index): SourceLine => ({ number: firstLine + index, text }));
  const lines = lex(split());
  const unclosed = lines.findIndex(({ isUnclosed }) => isUnclosed);
  if (unclosed < 0) return lines;

  // A misindented or mismatched fence would swallow the remaining steps, so pair the fences in order instead.
  const paired = split();
  let isCode = false;
  for (const [index, line] of paired.entries()) {
    const isFence = fence.test(line.text);
    if (isCode || isFence) line.literal = 'code';
    if (isFence) isCode = !isCode;
    if (index === unclosed) line.isUnclosed = true;
  }
  return lex(paired);
}
