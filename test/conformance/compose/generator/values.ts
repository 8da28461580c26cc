// Scalars, variable references and command lines.

import type { Choices } from './choices.ts';
import { type Mapping, Marked, type Node, raw } from './yaml-writer.ts';

/** The shell and the env files set some of these. */
export const variableNames = ['TAG', 'MODE', 'EMPTY', 'DB_HOST', 'lower_1', '_SECRET', 'UNSET'];

const words = [
  'app',
  'a b',
  'café',
  '日本',
  'a=b',
  'a:b',
  'a #b',
  'a#b',
  "it's",
  'say "hi"',
  'C:\\new',
  '100%',
  '*',
  '',
];
const moreWords = [' padded ', 'one\ntwo', 'a\tb', '{"a": [1]}', 'http://db:5432/?a=b&c', 'true', '007', '1e3', '~'];

const plainScalars = {
  integers: ['0', '42', '-7', '+7', '-0', '1_000', '1000000', '9007199254740993', '1234567890123456789'],
  large: ['9223372036854775808', '18446744073709551615', '18446744073709551616', '-9223372036854775809'],
  otherBases: ['0755', '0o17', '089', '00', '0x1F', '0XfF', '-0x1f', '0b101', '0xFFFFFFFFFFFFFFFFF', '0x', '0o8'],
  floats: ['1.0', '1.10', '3.14', '.5', '5.', '-0.0', '1e3', '1E+6', '1.5e-7', '0.0001', '1234567.8', '1e21', '1_0.5'],
  almostNumbers: ['1.2.3', '1e', '1e999', '12e03456', '_1', '1-2', '+', '.', '1f', '0.1.'],
  sexagesimal: ['22:22', '1:30:00', '12:61', '1:30.5'],
  booleans: ['true', 'false', 'True', 'FALSE', 'tRUE', 'yes', 'No', 'on', 'OFF', 'y', 'N'],
  dates: ['2024-01-15', '2024-1-5', '2023-02-29', '2024-01-15T10:30:00Z', '2024-01-15T10:30:00', '2024-01-15 10:30'],
  times: ['2024-01-15 10:30:00', '2024-01-15t10:30:00.250+02:00', '2024-01-15T1:2:3-05:30', '2024-01-15 24:00:00'],
  nulls: ['', '~', 'null', 'Null', 'NULL', 'nULL'],
  tagged: ['!!str 010', '!!str true', '!!int "12"', '!!float 3', '!!bool "true"', '!!binary aGk=', '!other 010'],
};

export function reference(choose: Choices, depth = 0): string {
  const name = choose.of(...variableNames);
  const word = () => {
    if (depth < 5 && choose.chance(0.35)) return choose.of('', 'a-') + reference(choose, depth + 1);
    return choose.of('', 'x', 'a b', 'a:-b', '-1', '$$', '{a}', '{}', '{{.Name}}', '{"a":{"b":1}}', 'a}b', '{a', '?');
  };
  if (choose.makesMistake(0.03)) {
    const bodies = [
      '',
      '1',
      `${name} `,
      `${name}:x`,
      `${name}/a/b`,
      `${name}:=x`,
      'UNSET?',
      'UNSET:?set it',
      'A:-a\nb',
    ];
    return choose.of(`\${${name}`, ...bodies.map((body) => `\${${body}}`));
  }
  return choose.from(
    () => `$${name}`,
    () => `\${${name}}`,
    () => `\${${name}${choose.of(':-', '-')}${word()}}`,
    () => `\${${name}${choose.of(':-', '-', ':+', '+')}${word()}}`,
    () => `\${HOME${choose.of(':?', '?')}${word()}}`,
    () => choose.of(`$$${name}`, `$\${${name}}`, `$$$${name}`, '$ ', '$1', '$(date)', '$COMPOSE_PROJECT_NAME'),
  );
}

export function freeText(choose: Choices): string {
  const part = () => (choose.chance(0.4) ? reference(choose) : choose.of(...words, ...moreWords));
  return choose.several(3, part).join(choose.of('', ' ', '/'));
}

function anyScalar(choose: Choices): Node {
  if (choose.chance(0.5)) return freeText(choose);
  const kind = choose.of(...Object.values(plainScalars));
  return raw(choose.orMistake(choose.of(...kind), '.inf', '.NaN'));
}

/** One of the values, sometimes as the default of a variable. */
export function oneOf(choose: Choices, ...values: string[]): string {
  const value = choose.of(...values);
  return choose.chance(0.15) ? `\${UNSET:-${value}}` : value;
}

export function flag(choose: Choices): Node {
  const usual = choose.from<Node>(
    () => raw(choose.of('true', 'false')),
    () => raw(choose.of('true', 'false', 'True', 'FALSE', 'yes', 'no', 'On', 'off', 'y', 'N')),
    () => oneOf(choose, 'true', 'false'),
  );
  return choose.orMistake<Node, Node>(usual, raw(1), 'maybe');
}

export function count(choose: Choices, ...values: number[]): Node {
  const value = choose.of(...values);
  const usual = choose.of<Node>(raw(value), raw(value), oneOf(choose, `${value}`), `0${value}`, raw(`0x${value}`));
  return choose.orMistake<Node, Node>(usual, raw(-1), raw('1.5'), raw(`${value}.0`), 'two');
}

export function duration(choose: Choices): Node {
  const usual = oneOf(choose, '10s', '90s', '1m30s', '1.5h', '500ms', '0s', '0', '100us', '1h0m5s', '2d', '1w1d12h');
  return choose.orMistake<Node, Node>(usual, raw(30), raw(0), '30', '5 s', '1min');
}

/** Names and values, as a mapping or as a list of NAME=VALUE. */
export function assignments(choose: Choices, names: string[]): Node {
  const chosen = choose.some(names, 4);
  if (choose.chance(0.4)) {
    const items = chosen.map((name) => (choose.chance(0.2) ? name : `${name}=${freeText(choose)}`));
    if (choose.chance(0.1)) items.push(`${chosen[0]}=again`);
    return choose.makesMistake() ? [...items, choose.of<Node>('A = b', raw(5), { A: 'b' })] : items;
  }
  const mapping: Mapping = Object.fromEntries(chosen.map((name) => [name, anyScalar(choose)]));
  if (choose.makesMistake()) return { ...mapping, ...choose.of<Mapping>({ 80: 'a' }, { true: 'a' }, { A: ['b'] }) };
  return mapping;
}

const commandWords = [
  ...['echo', '-c', '--port=80', 'é', '#a', '*', '~', '""', "''", 'a""b', 'a\u00a0b', '\n', '\t', '\\\n'],
  ...['"a b"', "'a b'", '"it\'s"', '\'"a"\'', 'a\\ b', '\\"', '"a\\"b"', '"a;b"', "'a|b'", 'a\\;', '"(a)"'],
  ...['"printf \'a\\nb\'"', 'a\\tb', "'a\\nb'", '"a\\\\n"', '"\\d+"', '"\\r"', "'\\'"],
  ...['$$HOME', '"$$(date +%s)"', '$$(echo "a b"; id)', '`echo a | wc`', '`echo "a b"`', '$TAG', '"$MODE"'],
];
const shellOperators = ['&&', ';', '|', '> log', '2>&1', '2> log', 'a>b', '< in', '&', "; it's"];

export function command(choose: Choices): Node {
  if (choose.chance(0.1)) return choose.of<Node>([], '', raw('null'), raw(''));
  if (choose.chance(0.3)) {
    const items = choose.several(3, () => freeText(choose));
    return choose.makesMistake() ? [...items, raw(choose.of('3600', 'true', '1.50'))] : items;
  }
  const parts = ['run', ...choose.several(4, () => choose.of(...commandWords))];
  if (choose.chance(0.15)) parts.push(choose.of(...shellOperators), 'next');
  if (choose.makesMistake()) parts.push(choose.of('"open', "'open", '(a)', 'a)', '`open', '$$(open', '\\'));
  return parts.join(' ');
}

/** Any data, as an x- key may have. */
export function extension(choose: Choices): Node {
  return {
    value: anyScalar(choose),
    list: choose.several(2, () => choose.of<Node>('same', anyScalar(choose))),
    [choose.of('nested', '$TAG')]: { empty: choose.of<Node>([], raw('null')), text: new Marked('!!str', raw(1)) },
  };
}
