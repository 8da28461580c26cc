// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfile variables

import { expect, test } from 'vitest';
import { expand } from './expand.ts';
import { ExpansionBudget } from './limits.ts';

const variables = new Map(Object.entries({ A: 'a.b.c', EMPTY: '', DIR: '/usr/*', LONG: 'x'.repeat(100_000) }));
const scope = (escapeCharacter = '\\') => ({ variables, escapeCharacter, budget: new ExpansionBudget() });

test.each([
  ['$A ${A}x $B.', 'a.b.c a.b.cx .'],
  ['\'$A\' "$A" \\$A', '$A a.b.c $A'],
  ['"\\n\\"\\\\" \\n', '\\n"\\ n'],
  ['${B:-${A}} ${A:+set} ${EMPTY-x}${EMPTY:-y}', 'a.b.c set y'],
  ['${A#*.} ${A##*.} ${A%.*} ${A%%.*} ${A/./-} ${A//./-}', 'b.c c a.b a a-b.c a-b-c'],
  ['${DIR//\\//-} ${DIR%\\*} ${A//*/-} ${A///-}', '-usr-* /usr/ - -a-.-b-.-c-'],
  ['[$$] [$@] [$1a] [$é] [$(a)] [$]', '[] [] [a] [] [$(a)] [$]'],
])('%s expands to %s', (text, expected) => {
  expect(expand(text, scope())).toBe(expected);
});

test('the escape character may be a backtick', () => {
  expect(expand('c:\\dir `$A', scope('`'))).toBe('c:\\dir $A');
});

test('a here-document keeps its quotes, but not its backslashes', () => {
  expect(expand('\'$A\' "a\\nb" \\\\ \\$A', scope(), { isHeredoc: true })).toBe('\'a.b.c\' "anb" \\ $A');
});

test.each([
  ['bad substitution', '${}'],
  ["missing '}'", '${A:-x'],
  ['unsupported modifier (:=) in substitution', '${A:=x}'],
  ['B: is not allowed to be unset', '${B?}'],
  ['EMPTY: is not allowed to be empty', '${EMPTY:?}'],
  ['matching single-quote', "it's"],
  ['nested 100 levels deep', '${B:-'.repeat(10_000)],
  ['longer than 1 MiB', '${LONG//x/$LONG}'],
  ['16 MiB in one build', '${LONG:+}'.repeat(200)],
  ['16 MiB in one build', `\${LONG#${'*x'.repeat(100)}}`],
])('fails with %s (%#)', (message, text) => {
  expect(() => expand(text, scope())).toThrow(message);
});
