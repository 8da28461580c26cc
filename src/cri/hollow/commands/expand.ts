// Expands the variables and command substitutions in a word, and splits the result into fields.

import { type CommandContext, type Scope, Unsupported } from './context.ts';
import type { Expansion, Step, Word } from './subset.ts';

/** Runs a command substitution, and returns its output. */
export type Substitute = (steps: Step[]) => string;

/** Variables that get a value from the image, the runtime or the shell if the pod gives them none. */
const implicitVariable =
  /^(PATH|HOME|PWD|SHELL|SHLVL|TERM|IFS|PS[1-4]|OPTIND|PPID|E?UID|S?RANDOM|SECONDS|LINENO|EPOCH\w+|BASH\w*|(OS|HOST|MACH)TYPE|_)$/;
const fieldSeparator = /[ \t\n]+/;
const wildcard = /[*?]|\[.+\]/;

/** Undefined if the variable is not set. */
export function lookUpVariable(name: string, { envs, hostname }: CommandContext): string | undefined {
  if (Object.hasOwn(envs, name)) return envs[name];
  if (name === 'HOSTNAME') return hostname;
  if (implicitVariable.test(name)) throw new Unsupported(`the variable $${name}`);
  return undefined;
}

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
  if (hasWildcard && fields.some((field) => wildcard.test(field) && scope.files.mayMatch(field))) {
    throw new Unsupported('a wildcard in an unquoted expansion');
  }
  return fields;
}

function evaluate(part: Expansion, scope: Scope, substitute: Substitute): string {
  if ('substitution' in part) return substitute(part.substitution).replace(/\n+$/, '');
  const value = lookUpVariable(part.variable, scope);
  if (value === undefined && scope.nounset) throw new Unsupported(`the unset variable $${part.variable} with "sh -u"`);
  return value ?? '';
}
