// The expected values are those of Compose 5.5.1.

import { describe, expect, test } from 'vitest';
import { loadFiles } from '../testing/load-files.ts';

async function load(content: string | Uint8Array, reference = 'web.env') {
  const composeFile = `services: {web: {image: nginx, env_file: [${reference}], environment: {OWN: own}}}`;
  const { services, warnings } = await loadFiles({ 'compose.yaml': composeFile, 'web.env': content });
  return { environment: services['web']?.environment, warnings: warnings.map(({ message }) => message) };
}

test.for([
  ['A=a#b # comment', 'a#b'],
  ['export\tA : a b\u00a0', 'a b'],
  [String.raw`A='it\'s $OWN \n'`, String.raw`it's $OWN \n`],
  [String.raw`A="\0101\a\$OWN \"\d"`, 'A\x07$OWN "\\d'],
  ['A="one\r\ntwo"\r\n', 'one\r\ntwo'],
  ['É=1\nOWN=file\nB="b"A=$B-$OWN', 'b-own'],
])('reads %j', async ([text, value]) => {
  expect(await load(text!)).toMatchObject({ environment: { A: value, OWN: 'own' }, warnings: [] });
});

describe('format: raw', () => {
  const loadRaw = (content: string) => load(content, '{path: web.env, format: raw}');

  test('takes values literally', async () => {
    expect(await loadRaw(' # comment\r\n  A="$OWN" # b \r\nHOME\nUNSET\n')).toEqual({
      environment: { A: '"$OWN" # b ', HOME: '/home/you', OWN: 'own' },
      warnings: [],
    });
  });

  test.for([
    ['export A="a"', "variable 'export A' contains whitespaces"],
    ['=a', "no variable name on line '=a'"],
  ])('refuses %s', async ([line, message]) => {
    await expect(loadRaw(`B=b\n${line}`)).rejects.toMatchObject({ message, at: { line: 2 } });
  });
});

test('reads a quoted value of 1 MB', async () => {
  const value = 'a'.repeat(1_000_000);
  expect((await load(`A="${value}"`)).environment?.['A']).toBe(value);
});

test('refuses UTF-16', async () => {
  await expect(load(Buffer.from('\ufeffA=é', 'utf16le'))).rejects.toThrow('save the file as UTF-8');
});

test('warns that a carriage return does not end a line', async () => {
  expect(await load(Buffer.from('A=a\rB=b\r'))).toMatchObject({
    environment: { A: 'a\rB=b' },
    warnings: [expect.stringContaining('use LF or CRLF')],
  });
});

test.for([
  ['A!=1', 'unexpected character "!" in variable name "A!=1"'],
  ['set A=1', 'key cannot contain a space'],
  ['A="open', 'unterminated quoted value "open'],
  ['A="a";', 'unexpected character ";"'],
  ["A='C:\\dir\\'", 'unterminated quoted value'],
  ['A=${', 'invalid interpolation format'],
  ['```', 'Markdown code fence'],
])('refuses %s, and names its line', async ([line, message]) => {
  await expect(load(`B='one\ntwo'\n${line}\n`)).rejects.toMatchObject({
    message: expect.stringContaining(message!),
    at: { file: '/app/web.env', line: 3 },
  });
});
