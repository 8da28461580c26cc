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
  ['export B=1', "Docker refuses this file: variable 'export B' contains whitespaces"],
  ['B = 1', "variable 'B ' contains whitespaces"],
  ['B\u00a0=1', 'no-break space'],
  ['B=1\rC=2', 'carriage return'],
  ['\ufeffB=1', 'byte order mark'],
])('%j gives a warning', async (line, warning) => {
  const { env, warnings } = await envFromFiles({ file: `A=1\n${line}` });
  expect(env).toContain('A=1');
  expect(warnings).toContain(warning);
});

test('UTF-16 is read, with a warning', async () => {
  expect(await envFromFiles({ file: Buffer.from('\ufeffA=é\r\n', 'utf16le') })).toEqual({
    env: ['A=é'],
    warnings: 'WARNING: file: Docker refuses this file: save it as UTF-8, not utf-16le\n',
  });
});

test.each([
  ["no variable name on line '=x'", '=x'],
  ['line 2 is longer than 65535 bytes', `A=${'x'.repeat(65_533)}\nB=${'é'.repeat(32_767)}`],
  ['the file is larger than 2 MiB', 'A=1\n'.repeat(600_000)],
])('refuses a file: %s', async (message, file) => {
  expect((await envFromFiles({ file })).error).toBe(`invalid env file (file): ${message}`);
});
