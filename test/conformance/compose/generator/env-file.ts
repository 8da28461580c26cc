// Env files, in every syntax that Compose documents.

import type { Choices } from './choices.ts';
import { reference, variableNames } from './values.ts';

const names = [...variableNames.filter((name) => name !== 'UNSET'), 'PORT', 'a.b', 'a-b', 'LIST[0]', '1ST', 'CAFÉ'];
const unquotedParts = ['1.37', 'a b', 'a#b', 'a=b', 'a:b', "it's", 'a"b"', 'a\\nb', 'a\\', 'é', '007', '“a”', 'a\t#b'];
const singleQuotedParts = ['a b', ' ', '#', '"', '\\n', '\\\\', "\\'", 'one\ntwo', '$TAG', `\${TAG`];
const escapes = ['\\n', '\\t', '\\r', '\\\\', '\\"', '\\$TAG', '\\\\n', '\\d', '\\a', '\\f', '\\0101', '\\0', "\\'"];
const doubleQuotedParts = ['a b', ' ', ' # a', "'", 'one\ntwo', 'a\\\nb', ...escapes];

const mistakes = [
  ...['A="open', "A='open", 'A B=1', 'A!=1', '$A=1', '=1', 'set A=1', '// a comment', '[section', '- A=1'],
  ...['A="a"b c', 'A="a";', "A='it''s'", "A='C:\\dir\\'", 'A # a comment', '“A”=1'],
];

function value(choose: Choices): string {
  const text = (parts: string[]) => {
    const part = () => (choose.chance(0.25) ? reference(choose).replaceAll('"', '') : choose.of(...parts));
    return choose.several(3, part).join('');
  };
  return choose.from(
    () => text(unquotedParts),
    () => choose.of('', '1.37', 'dev', '""', "''", '#a'),
    () => `'${text(singleQuotedParts)}'`,
    () => `"${text(doubleQuotedParts)}"`,
  );
}

function line(choose: Choices): string {
  if (choose.makesMistake(0.03)) return choose.of(...mistakes);
  if (choose.chance(0.15)) return choose.of('', '  ', '# a comment', '  # A="open', '#', '\u00a0');
  const name = choose.of(...names);
  const prefix = choose.chance(0.2) ? choose.of('export ', 'export\t', '  ', '\t', '\u00a0') : '';
  if (choose.chance(0.1)) return prefix + name;
  const separator = choose.chance(0.2) ? choose.of(' = ', '= ', ': ', ':', '\t=\t', '=\u00a0') : '=';
  const suffix = choose.chance(0.2) ? choose.of(' ', '\t', ' # a comment', ' #', '\u00a0') : '';
  return prefix + name + separator + value(choose) + suffix;
}

export function envFile(choose: Choices): string {
  return choose.several(6, () => line(choose)).join('\n') + choose.of('\n', '\n', '');
}
