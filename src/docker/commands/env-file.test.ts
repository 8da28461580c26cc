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

test('a line without a name is skipped, with a warning', async () => {
  expect(await envFromFiles({ file: '== database ==\nA=1' })).toEqual({
    env: ['A=1'],
    warnings: "WARNING: file: Docker refuses this file: no variable name on line '== database =='\n",
  });
});

test("a line above Docker's limit is read, with a warning", async () => {
  const lines = [`A=${'x'.repeat(65_533)}`, `B=${'é'.repeat(32_767)}`];
  expect(await envFromFiles({ file: lines.join('\n') })).toEqual({
    env: lines,
    warnings: 'WARNING: file: Docker refuses this file: line 2 is longer than 65535 bytes\n',
  });
});

test('a file above 2 MiB is refused', async () => {
  const { error } = await envFromFiles({ file: 'A=1\n'.repeat(600_000) });
  expect(error).toBe('invalid env file (file): the file is larger than 2 MiB');
});
