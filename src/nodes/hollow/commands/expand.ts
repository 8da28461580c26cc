// Expands the variables and command substitutions in a word, and splits the result into fields.

import { type Scope, Unsupported } from './context.ts';
import type { Expansion, Step, Word } from './subset.ts';
import { expandVariable } from './variables.ts';

/** Runs a command substitution, and returns its output. */
export type Substitute = (steps: Step[]) => string;

const fieldSeparator = /[ \t\n]+/;
const wildcard = /[*?]|\[.+\]/;

export function expandWord(word: Word, scope: Scope, substitute: Substitute): string[] {
  const fields: string[] = [];
  let isFieldOpen = false;
  let hasWildcard = false;
  const append = (text: string) => {
    if (isFieldOpen) fields[fields.length - 1] += text;
    else fields.push(text);
    isFieldOpen = true;
  };

  for (const part of word) {
    if ('text' in part) {
      append(part.text);
    } else if (part.quoted) {
      append(evaluate(part, scope, substitute));
    } else {
      const pieces = evaluate(part, scope, substitute).split(fieldSeparator);
      for (const [index, piece] of pieces.entries()) {
        if (wildcard.test(piece)) hasWildcard = true;
        if (index > 0) isFieldOpen = false;
        if (piece !== '') append(piece);
      }
    }
  }

  // A pattern that matches no file stays as it is, as in a question or a URL.
  if (hasWildcard && !scope.noglob && fields.some((field) => wildcard.test(field) && scope.files.mayMatch(field))) {
    throw new Unsupported('a wildcard in an unquoted expansion');
  }
  return fields;
}

function evaluate(part: Expansion, scope: Scope, substitute: Substitute): string {
  if ('substitution' in part) return substitute(part.substitution).replace(/\n+$/, '');
  return expandVariable(part.variable, scope);
}
