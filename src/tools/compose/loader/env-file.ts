// Parses Compose's dialect of env files.

import { markdownFence } from './pasted-text.ts';
import { valueOverhead } from './reporter.ts';
import { errorIn, type Place } from './rules.ts';
import { InterpolationError, interpolate, UnsetVariableError, type Variables } from './variables.ts';

const blankCharacters = String.raw` \t\v\f\r\x85\xa0`;
const blanks = new RegExp(`[${blankCharacters}]*`, 'y');
const whitespace = /\p{White_Space}*/uy;
const restOfLine = /[^\n]*/y;
const exportKeyword = new RegExp(`export[ \\t][${blankCharacters}]*`, 'y');
const nameOrBlanks = new RegExp(String.raw`[\p{L}\p{N}_.\[\]\-${blankCharacters}]*`, 'uy');

const escapeSequence = /\\(?:0(?<octal>\d{0,3})|[abfnrtv$\\])/g;
/** A dollar sign stays escaped, because interpolation follows. */
const escapes: Record<string, string> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v', $: '$$' };

function unescapeSequence(sequence: string, octal?: string): string {
  const letter = sequence.slice(1);
  if (octal === undefined) return escapes[letter] ?? letter;
  // Compose drops the zero even if the digits are not a byte.
  return /^[0-3][0-7]{2}$/.test(octal) ? String.fromCharCode(Number.parseInt(octal, 8)) : `\\${octal}`;
}

class EnvFileParser {
  private readonly file: string;
  private readonly text: string;
  private readonly context: Variables;
  private position = 0;
  private line = 1;

  constructor(file: string, text: string, context: Variables) {
    this.file = file;
    this.text = text;
    this.context = context;
  }

  /** Yields each variable before it reads the next, which may refer to it. */
  *assignments(): Generator<[string, string]> {
    for (this.take(whitespace); this.position < this.text.length; this.take(whitespace)) {
      if (this.text[this.position] === '#') {
        this.take(restOfLine);
        continue;
      }
      const start = this.position;
      this.take(exportKeyword);
      const name = this.take(nameOrBlanks).trimEnd();
      const problem = this.problemWithName(name, start);
      if (problem) throw errorIn(this.place(), problem);

      if (this.isAtEndOfLine()) {
        const inherited = this.context.get(name);
        this.context.countSize(inherited?.length ?? 0);
        if (inherited !== undefined) yield [name, inherited];
        continue;
      }
      this.advance(this.position + 1);
      this.take(blanks);
      const quote = this.text[this.position];
      const isQuoted = quote === '"' || quote === "'";
      yield [name, isQuoted ? this.quotedValue(quote) : this.unquotedValue()];
    }
  }

  private place(): Place {
    return { file: this.file, line: this.line };
  }

  private advance(end: number): void {
    for (; this.position < end; this.position++) {
      if (this.text[this.position] === '\n') this.line++;
    }
  }

  /** Consumes the match of a sticky pattern, if there is one. */
  private take(pattern: RegExp): string {
    pattern.lastIndex = this.position;
    const [match = ''] = pattern.exec(this.text) ?? [];
    this.advance(this.position + match.length);
    return match;
  }

  private isAtEndOfLine(): boolean {
    return this.position === this.text.length || this.text[this.position] === '\n';
  }

  private lineFrom(start: number): string {
    const end = this.text.indexOf('\n', start);
    return this.text.slice(start, end === -1 ? undefined : end).trimEnd();
  }

  private problemWithName(name: string, start: number): string | undefined {
    if (this.text.startsWith('```', start)) return `found ${markdownFence}`;
    const next = this.text[this.position];
    if (!this.isAtEndOfLine() && next !== '=' && next !== ':') {
      return `unexpected character ${JSON.stringify(next)} in variable name ${JSON.stringify(this.lineFrom(start))}`;
    }
    if (name.includes(' ')) return `key cannot contain a space: ${name}`;
    return name === '' && !this.isAtEndOfLine() ? `a value has no name: ${this.lineFrom(start)}` : undefined;
  }

  private unquotedValue(): string {
    const [beforeComment = ''] = this.take(restOfLine).split(' #', 1);
    return this.interpolate(beforeComment.trimEnd());
  }

  private closingQuote(quote: string): number {
    const { text, position } = this;
    for (let index = position + 1; index < text.length; index++) {
      if (text[index] === quote) return index;
      if (text[index] === '\\') index++;
    }
    throw errorIn(this.place(), `unterminated quoted value ${this.lineFrom(position)}`);
  }

  /** It may span lines. In single quotes, only the quote can be escaped. */
  private quotedValue(quote: string): string {
    const end = this.closingQuote(quote);
    const content = this.text.slice(this.position + 1, end);
    const literal = content.replace(/\\./gs, (pair) => (pair.endsWith(quote) ? quote : pair));
    const value = quote === '"' ? this.interpolate(literal.replace(escapeSequence, unescapeSequence)) : literal;
    this.advance(end + 1);
    return value;
  }

  private interpolate(text: string): string {
    try {
      return interpolate(text, this.context);
    } catch (cause) {
      if (!(cause instanceof InterpolationError)) throw cause;
      throw Object.assign(errorIn(this.place(), cause.message), { isUnset: cause instanceof UnsetVariableError });
    }
  }
}

/** Adds the file's variables to `values`. In references, those of `context` take precedence. */
export function parseEnvFile(file: string, text: string, context: Variables, values: Map<string, string>): void {
  const get = (name: string) => context.get(name) ?? values.get(name);
  for (const [name, value] of new EnvFileParser(file, text, { ...context, get }).assignments()) {
    context.countSize(valueOverhead);
    values.set(name, value);
  }
}
