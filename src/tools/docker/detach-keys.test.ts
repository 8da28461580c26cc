import { expect, test } from 'vitest';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { DetachFilter, defaultDetachKeys, parseDetachKeys } from './detach-keys.ts';

test('keys are characters, or control characters', () => {
  expect(parseDetachKeys('ctrl-a,x,ctrl-@,ctrl-_,DEL')).toEqual([1, 120, 0, 31, 127]);
  expect(() => parseDetachKeys('ctrl-a,foo')).toThrow("Unknown character: 'foo'");
});

test.each([
  [['ls\x10\x11rest'], 'ls', true],
  [['\x10', '\x11'], '', true],
  [['\x10', '\x10', '\x11'], '\x10', true],
  [['\x10', 'a', '\x11'], '\x10a\x11', false],
])('of %j, the container gets %j', (chunks, passed, isDetached) => {
  const filter = new DetachFilter(parseDetachKeys(defaultDetachKeys));
  expect(chunks.map((chunk) => new TextDecoder().decode(filter.push(toBytes(chunk)))).join('')).toBe(passed);
  expect(filter.isDetached).toBe(isDetached);
});
