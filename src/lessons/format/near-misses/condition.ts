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

/** `check` is the text after "check:". Straight quotes around a value make it literal, and silence these warnings. */
export function conditionNearMiss(check: string): string | undefined {
  const text = check.replace(/ \|(?: (?!.* \| ).*)?$/, '').replace(/^https?:\S+|^(?:no\s+)?~\//, '');
  const [, subject = '', operator = '', value = ''] = /^((?:\[[^\]]*\]|[^[=!<>~])*)([=!<>~]*)(.*)$/.exec(text) ?? [];
  if (/\[[^\]"]*[=!]=/.test(subject)) return 'only "=" works in brackets: write [KEY=VALUE]';
  const fix = operatorFixes[operator];
  // "=<none>" and "=~/work" are a value without a space before it
  if (fix && (operator.endsWith('=') || /^[\s\d]/.test(value)))
    return `"${operator}" is not an operator, so its end becomes part of the value: write "${fix}"`;
  const unquoted = /^\s*(["']).*\1\s*$/.test(value) ? '' : value;
  if (/[“”„‘’‚«»]/.test(subject + unquoted))
    return 'curly quotes are compared as text: write straight ones ("). To match curly quotes, put the value in straight ones';
  if (/\S\|\s|\s\|\S/.test(unquoted)) return 'the message becomes part of the value: put a space on each side of "|"';
  return undefined;
}
