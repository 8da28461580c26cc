// Splits a yq expression into tokens, and ranks its binary operators.

const maxTokens = 5000;

/** The first form that matches wins. */
const tokenForms = {
  stringOrQuotedField: /\.?"(?:\\\([^)]*\)|\\.|[^"\\])*"/,
  recursiveDescent: /\.\.\.?/,
  field: /\.[^\s;{}:[\],|.()=!?"]*/,
  hexadecimal: /0x[\da-fA-F]+/,
  octal: /0o[0-7]+/,
  decimal: /-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?/,
  name: /[$@]?\w+/,
  mergeWithFlags: /\*=?[+?dn]*(?!\w)/,
  twoCharacterOperator: /[=!<>|+*-]=|\/\//,
  anyCharacter: /\S/,
};
const anyForm = Object.values(tokenForms)
  .map((form) => form.source)
  .join('|');
const spaceCommentOrToken = new RegExp(String.raw`\s+|#.*|(${anyForm})`, 'g');

export function tokenize(source: string): string[] {
  const tokens: string[] = [];
  for (const [, token] of source.matchAll(spaceCommentOrToken)) {
    if (token) tokens.push(token);
  }
  if (tokens.length > maxTokens) throw new Error('the expression is too long');
  return tokens;
}

/** Comparisons and `as` rank with assignments. */
export const Precedence = { None: 0, Comma: 10, Logical: 20, Pipe: 30, Assignment: 40, Arithmetic: 42 };

const assignmentOrComparison = /^(as|[=!<>|+-]?=|[<>]|\*=.*)$/;
const arithmeticOrAlternative = /^(\/\/|[-+/%]|\*.*)$/;

export function precedenceOf(token: string): number {
  if (token === ',') return Precedence.Comma;
  if (token === 'and' || token === 'or') return Precedence.Logical;
  if (token === '|') return Precedence.Pipe;
  if (assignmentOrComparison.test(token)) return Precedence.Assignment;
  if (arithmeticOrAlternative.test(token)) return Precedence.Arithmetic;
  return Precedence.None;
}
