import { expect, test } from 'vitest';
import { parseFlags } from './dispatch.ts';
import { readDownFlags, readUpFlags } from './up-flags.ts';

test("opens a browser, finds the engine and leaves the user's kubeconfig alone by default", () => {
  const defaults = { nodes: undefined, open: true, socketPath: undefined, port: undefined, updateKubeconfig: false };
  expect(readUpFlags(parseFlags(['up']))).toMatchObject(defaults);
  expect(readDownFlags(parseFlags(['down']))).toEqual({ volumes: false, socketPath: undefined });
});

test('keeps the flags for the command that continues', () => {
  const { args } = readUpFlags(parseFlags(['up', '--no-open', '--nodes', '3']));
  expect(args).toEqual(['--no-open', '--nodes=3']);
});

test.each([
  ['--host=0.0.0.0', 'unknown flag: --host'],
  ['--docker=/a.sock,/b.sock', '--docker must name one engine'],
  ['--docker=tcp://engine.example:2375', '--docker must be a unix socket'],
  ['--directory=/missing', 'does not contain a built page'],
  ['--port=65536', '--port must be a whole number'],
])('rejects %s', (flag, message) => {
  expect(() => readUpFlags(parseFlags(['up', flag]))).toThrow(message);
});
