// Finds conditions that parse, but compare with another value than the author meant.

const operatorFixes: Record<string, string> = {
  '==': '=',
  '===': '=',
  '!==': '!=',
  '<>': '!=',
  '=>': '>=',
  '=<': '<=',
  '=~': '~',
  '~=': '~',
};

/** The last " | MESSAGE". */
const trailingMessage = / \|(?: (?!.* \| ).*)?$/;
/** A URL or "~/", whose characters could be mistaken for operators. */
const leadingUrlOrHome = /^https?:\S+|^(?:no\s+)?~\//;
/** The subject ends at the first operator outside brackets. */
const comparison = /^(?<subject>(?:\[[^\]]*\]|[^[=!<>~])*)(?<operator>[=!<>~]*)(?<value>.*)$/;
/** "[KEY==" or "[KEY!=". */
const wrongBracketOperator = /\[[^\]"]*[=!]=/;
const leadingSpaceOrDigit = /^[\s\d]/;
const quotedValue = /^\s*(["']).*\1\s*$/;
const curlyQuote = /[“”„‘’‚«»]/;
const barWithOneSpace = /\S\|\s|\s\|\S/;

/** `check` is the text after "check:". Straight quotes around a value make it literal, and silence these warnings. */
export function conditionNearMiss(check: string): string | undefined {
  const text = check.replace(trailingMessage, '').replace(leadingUrlOrHome, '');
  const { subject = '', operator = '', value = '' } = comparison.exec(text)?.groups ?? {};
  if (wrongBracketOperator.test(subject)) return 'only "=" works in brackets: write [KEY=VALUE]';

  const fix = operatorFixes[operator];
  // In "=<none>" and "=~/work", the second character starts the value.
  const isMeantAsOperator = operator.endsWith('=') || leadingSpaceOrDigit.test(value);
  if (fix && isMeantAsOperator) {
    return `"${operator}" is not an operator, so its end becomes part of the value: write "${fix}"`;
  }

  const unquoted = quotedValue.test(value) ? '' : value;
  if (curlyQuote.test(subject + unquoted)) {
    return 'curly quotes are compared as text: write straight ones ("). To match curly quotes, put the value in straight ones';
  }
  if (barWithOneSpace.test(unquoted)) return 'the message becomes part of the value: put a space on each side of "|"';
  return undefined;
}
