import { expect, test } from 'vitest';
import { envFromFiles } from '../testing/env-from-files.ts';

test('values are literal, a bare name comes from the shell, and the last value wins', async () => {
  const first = '\ufeff# comment\r\n  A="a b" # c \r\n\r\nB=1\r\nHOME\r\nUNSET\r\n';
  expect(await envFromFiles({ first, second: '\u0085B=$A=\\n' }, { HOME: '/root' })).toEqual({
    env: ['A="a b" # c ', 'B=$A=\\n', 'HOME=/root'],
    warnings: '',
  });
});

test.each([
  ['B\u00a0=1', 'no-break space'],
  ['B=1\rC=2', 'carriage return'],
  ['\ufeffB=1', 'byte order mark'],
])('%j gives a warning', async (line, warning) => {
  const { env, warnings } = await envFromFiles({ file: `A=1\n${line}` });
  expect(env).toContain('A=1');
  expect(warnings).toContain(warning);
});

test.each([
  ['export B=1', "variable 'export B' contains whitespaces: write NAME=value"],
  ['B = 1', "variable 'B ' contains whitespaces"],
  ['== database ==', "no variable name on line '== database ==': start a comment with #"],
  [Buffer.from('\ufeffA=é\r\n', 'utf16le'), 'invalid utf8 bytes at line 1: save the file as UTF-8'],
  [Buffer.from('A=a\nB=é', 'latin1'), 'invalid utf8 bytes at line 2'],
  [`A=${'x'.repeat(65_533)}\nB=${'é'.repeat(32_767)}`, 'bufio.Scanner: token too long: shorten line 2'],
  ['A=1\n'.repeat(600_000), 'the file is larger than 2 MiB'],
])('an invalid file is refused (%#)', async (file, problem) => {
  expect((await envFromFiles({ file })).error).toContain(`invalid env file (file): ${problem}`);
});
