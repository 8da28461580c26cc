import { expect, test } from 'vitest';
import { runs } from '../../../../lessons/_helpers/criteria.ts';
import { sameFields } from '../../../../lessons/_helpers/unchanged.ts';

test.each([
  ['sleep 1d', ['/bin/sleep', '1d']],
  ['sleep 1d', ['busybox', 'sleep', '1d']],
  ['sleep 1d', ['/bin/sh', '-ec', '--', 'echo started\nexec sleep "1d"\n']],
  ['sleep 1d', ['sh', '-c', 'sleep 1d 2>/dev/null & wait']],
  ['date', ['date', '-u']],
  ['date', ['sh', '-c', 'while true; do date; sleep 1; done']],
  ['echo batch done', ['echo', 'batch done']],
  ['echo a > /b', ['sh', '-c', "mkdir -p / && echo 'a'>/b;"]],
])('%s is run by %j', (wanted, command) => {
  expect(() => runs({ name: 'app', command }, wanted)).not.toThrow();
});

test.each([
  ['date', []],
  ['date', ['echo', 'date']],
  ['date', ['-c', 'date']],
  ['date', ['sh', '-c', '# date']],
  ['date', ['sh', '-c', 'date > /dev/null']],
  ['date', ['sh', '-c', 'date "']],
  ['date', ['sh', '-c', 'true || date']],
  ['date', ['sh', '-c', 'date | wc']],
  ['sleep 1d', ['sleep 1d']],
  ['sleep 1d', ['sh', '-c', 'sleep', '1d']],
  ['echo a > /b', ['echo', 'a', '>', '/b']],
  ['echo a > /b', ['sh', '-c', 'echo "a > /b"']],
  ['echo a > /b', ['sh', '-c', 'echo a > /b.txt']],
])('%s is not run by %j', (wanted, command) => {
  expect(() => runs({ name: 'app', command }, wanted)).toThrow('does not run');
});

test('sameFields ignores empty members and the order of named items, and names a difference', () => {
  const env = [{ name: 'A', value: '1' }, { name: 'B' }];
  expect(() => sameFields('Changed', { env: env.toReversed(), resources: {}, args: [] }, { env })).not.toThrow();
  expect(() => sameFields('Changed', { env }, { env: [{ name: 'A' }] })).toThrow('env[A].value is "1"; expected none');
  expect(() => sameFields('Changed', { args: ['a', 'b'] }, { args: ['b', 'a'] })).toThrow('args is ["a","b"]');
});
