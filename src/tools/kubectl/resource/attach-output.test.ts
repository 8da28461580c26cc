import { expect, test } from 'vitest';
import { AttachOutput } from './attach-output.ts';

const bytes = (text: string) => new TextEncoder().encode(text);

test.each([
  ['printed before attaching', 'one\n', [], 'one\n'],
  ['overlapping output', 'one\ntwo\n', ['two\n', 'three\n'], 'one\ntwo\nthree\n'],
  ['overlap within a chunk', 'one\ntw', ['two\n'], 'one\ntwo\n'],
  ['nothing in the log yet', '', ['a\n'], 'a\n'],
])('%s', (_name, log, live, whole) => {
  const output = new AttachOutput();
  let shown = '';
  const print = (data: Uint8Array) => {
    shown += new TextDecoder().decode(data);
  };
  const write = output.through(print);
  for (const each of live) write(bytes(each));
  expect(shown).toBe('');
  output.release(bytes(log), print);
  write(bytes('later'));
  expect(shown).toBe(`${whole}later`);
});
