// Variable expansion and quote removal in the arguments of Dockerfile instructions.

import { messageOf } from '../../base/lib/errors.ts';
import { type ExpansionBudget, maxExpandedLength, maxNesting } from './limits.ts';
import { withHint } from './problems.ts';
import { invalidEscape, removeAffix, replaceMatches } from './shell-patterns.ts';

export interface Scope {
  variables: ReadonlyMap<string, string>;
  escapeCharacter: string;
  budget: ExpansionBudget;
}

/** A number, one of the shell's special parameters, or a name. */
const variableName = /\p{Nd}+|[@*#?$!-]|[\p{L}\p{Nd}_]+/uy;
/** One of `-`, `+` and `?` after an optional colon, or one of `#`, `%` and `/`, which may be doubled. */
const substitutionOperator = /:?[-+?]|##?|%%?|\/\/?/y;
const unknownOperator = /:?./suy;
/** The most characters that an error quotes. */
const maxQuotedLength = 200;
/** The cost of compiling a pattern and of each step in matching it, in units of the budget. */
const compilationCost = 200;
const matchingCost = 2;

class Expansion {
  private readonly text: string;
  private readonly scope: Scope;
  private readonly isHeredoc: boolean;
  private at = 0;
  private depth = 0;

  constructor(text: string, scope: Scope, isHeredoc: boolean) {
    this.text = text;
    this.scope = scope;
    this.isHeredoc = isHeredoc;
  }

  /** Expands up to one of the characters in `stops`, which is not consumed, or to the end of the text. */
  readWord(stops = '', { keepsEscapes = false } = {}): string {
    let result = '';
    while (this.at < this.text.length && !stops.includes(this.peek())) {
      result = append(result, this.readPart(keepsEscapes));
    }
    return result;
  }

  private peek(): string {
    return this.text.charAt(this.at);
  }

  private next(): string {
    return this.text.charAt(this.at++);
  }

  private skip(character: string): boolean {
    const isNext = this.peek() === character;
    if (isNext) this.at++;
    return isNext;
  }

  private take(pattern: RegExp): string {
    pattern.lastIndex = this.at;
    const [found = ''] = pattern.exec(this.text) ?? [];
    this.at += found.length;
    return found;
  }

  private readPart(keepsEscapes: boolean): string {
    const character = this.next();
    if (character === '$') return this.readVariable();
    if (character === this.scope.escapeCharacter) return (keepsEscapes ? character : '') + this.next();
    if (this.isHeredoc) return character;
    if (character === "'") return this.readSingleQuoted();
    return character === '"' ? this.readDoubleQuoted(keepsEscapes) : character;
  }

  private readSingleQuoted(): string {
    const start = this.at;
    const end = this.text.indexOf("'", start);
    if (end === -1) throw new Error('unexpected end of statement while looking for matching single-quote');
    this.at = end + 1;
    return this.text.slice(start, end);
  }

  private readDoubleQuoted(keepsEscapes: boolean): string {
    const { escapeCharacter } = this.scope;
    let result = '';
    while (!this.skip('"')) {
      let part = this.next();
      if (!part) throw new Error('unexpected end of statement while looking for matching double-quote');
      if (part === '$') {
        part = this.readVariable();
      } else if (part === escapeCharacter) {
        const precedesSpecial = ['"', '$', escapeCharacter].includes(this.peek());
        part = (keepsEscapes ? part : '') + (precedesSpecial ? this.next() : part);
      }
      result = append(result, part);
    }
    return result;
  }

  private lookUp(name: string): string | undefined {
    const value = this.scope.variables.get(name);
    this.scope.budget.spend(value?.length ?? 0);
    return value;
  }

  /** Reads and expands what follows a dollar sign. */
  private readVariable(): string {
    if (!this.skip('{')) {
      const name = this.take(variableName);
      return name ? (this.lookUp(name) ?? '') : '$';
    }
    if (/[{}:]/.test(this.peek())) throw new Error('syntax error: bad substitution');
    const name = this.take(variableName);
    if (this.skip('}')) return this.lookUp(name) ?? '';

    if (++this.depth > maxNesting) throw new Error(`variables may be nested ${maxNesting} levels deep`);
    const result = this.readSubstitution(name);
    this.depth--;
    return result;
  }

  private readUntilBrace(keepsEscapes: boolean): string {
    const word = this.readWord('}', { keepsEscapes });
    if (!this.skip('}')) throw new Error("syntax error: missing '}'");
    return word;
  }

  private readSubstitution(name: string): string {
    const operator = this.take(substitutionOperator);
    if (!operator && this.peek()) {
      const problem = `unsupported modifier (${this.take(unknownOperator)}) in substitution`;
      throw new Error(/^\d/.test(name) ? withHint(problem, "Start the variable's name with a letter.") : problem);
    }
    const value = this.lookUp(name);
    if (operator.startsWith('/')) return this.readReplacement(value ?? '', operator === '//');

    const isPattern = /^[#%]/.test(operator);
    const word = this.readUntilBrace(isPattern);
    if (isPattern) {
      this.checkPattern(value ?? '', word);
      return removeAffix(value ?? '', operator, word);
    }

    // With a colon, an empty variable counts as unset.
    const isSet = operator.startsWith(':') ? Boolean(value) : value !== undefined;
    if (operator.endsWith('+')) return isSet ? word : '';
    if (operator.endsWith('?') && !isSet) {
      throw new Error(`${name}: ${word || `is not allowed to be ${value === undefined ? 'unset' : 'empty'}`}`);
    }
    return isSet ? (value ?? '') : word;
  }

  private readReplacement(value: string, all: boolean): string {
    const pattern = this.readWord('/', { keepsEscapes: true });
    if (!this.skip('/')) {
      // biome-ignore lint/suspicious/noTemplateCurlyInString: Dockerfile variables
      throw new Error(withHint("syntax error: missing '/' in ${}", 'To remove a pattern, write ${NAME/pattern/}.'));
    }
    const replacement = this.readUntilBrace(true);

    this.checkPattern(value, pattern);
    let result = '';
    for (const piece of replaceMatches(value, pattern, replacement, all)) {
      this.scope.budget.spend(piece.length + replacement.length + matchingCost);
      result = append(result, piece);
    }
    return result;
  }

  /** Checks the pattern's escapes, and takes the cost of matching it from the budget. */
  private checkPattern(value: string, pattern: string): void {
    const sequence = invalidEscape(pattern);
    if (sequence) {
      const problem = `invalid pattern (${pattern}) in substitution: invalid escape '${sequence}'`;
      throw new Error(withHint(problem, 'Remove that backslash.'));
    }
    this.scope.budget.spend(compilationCost + (value.length + 8) * (pattern.length + 2) * matchingCost);
  }
}

function append(text: string, part: string): string {
  if (text.length + part.length > maxExpandedLength) throw new Error('the result is longer than 1 MiB');
  return text + part;
}

/** In a here-document, quotes are ordinary characters. */
export function expand(text: string, scope: Scope, { isHeredoc = false } = {}): string {
  try {
    return new Expansion(text, scope, isHeredoc).readWord();
  } catch (cause) {
    const shown = text.length > maxQuotedLength ? `${text.slice(0, maxQuotedLength)}...` : text;
    throw new Error(`failed to process ${JSON.stringify(shown)}: ${messageOf(cause)}`, { cause });
  }
}
