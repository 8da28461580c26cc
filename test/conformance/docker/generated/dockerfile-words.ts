// Generates the words of Dockerfile instructions: quoting, escapes, variables and their modifiers.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfile variables

import type { Choices } from './choices.ts';

const literals = ['a', 'app', 'v1.2.3', '/usr/local/bin', 'a.tar.gz', 'x=y', 'é日本', '#1', 'a,b:c', '*', '{x}', '50%'];
const patterns = ['a', '*.', '.*', '*/', '/*', '?', 'v', '*', '', '[a]', '\\*', 'a*z', '.', '$B'];
const oddVariables = ['$', '$$', '$1a', '$@', '$?', '$é', '$(pwd)', '${1}', '${#}', '${A:-}', '$-'];
const badVariables = ['${', '${}', '${A', '${A:x}', '${A:1:2}', '${#A}', '${A^^}', '${A:=x}', '${A/x}', '${ A }'];

export const variableName = (choose: Choices): string => choose.oneOf('A', 'B', 'VERSION', 'my_var');

function variable(choose: Choices, escapeCharacter: string, depth: number): string {
  if (choose.chance(0.06)) return choose.mostly(oddVariables, badVariables, 0.2);
  const name = choose.mostly(
    [variableName(choose)],
    ['UNSET', 'PATH', 'TARGETOS', 'TARGETSTAGE', 'TARGETOSVERSION'],
    0.15,
  );
  const inner = () => (depth < 2 ? word(choose, escapeCharacter, depth + 1) : 'x');
  const pattern = choose.oneOf(...patterns);
  return choose.oneOf(
    () => `$${name}`,
    () => `\${${name}}`,
    () => `\${${name}${choose.mostly([':-', '-', ':+', '+'], [':?', '?'], 0.08)}${inner()}}`,
    () => `\${${name}${choose.oneOf('#', '##', '%', '%%')}${pattern}}`,
    () =>
      `\${${name}${choose.oneOf('/', '//')}${pattern.replace('/', `${escapeCharacter}/`)}/${choose.oneOf('', '-', 'x/y', '$B')}}`,
  )();
}

/** A word without white space outside quotes. */
export function word(choose: Choices, escapeCharacter: string, depth = 0): string {
  const literal = () => choose.oneOf(...literals);
  const expansion = () => variable(choose, escapeCharacter, depth);
  const escaped = () => escapeCharacter + choose.oneOf('$A', '"', ' ', 'n', escapeCharacter, '${A}');
  const inQuotes = () => choose.oneOf(literal, literal, expansion, escaped, () => choose.oneOf(' ', '  ', '\t'))();
  const doubleQuoted = () => `"${choose.some(3, inQuotes).join('')}${choose.mostly([''], ["'"], 0.1)}"`;
  const singleQuoted = () => `'${choose.some(2, inQuotes).join('')}'`;
  const empty = () => choose.mostly(['""', "''"], ['"', "it's"], 0.1);
  const part = () =>
    choose.mostly([literal, literal, expansion, expansion, doubleQuoted], [singleQuoted, escaped, empty], 0.2)();
  return choose.some(2, part).join('');
}
