import { expect, test } from 'vitest';
import { commandsOf, shellSplit, wordsOf } from './shell-commands.ts';

test.each([
  [`get pods -l 'a in (b, c)'`, ['get', 'pods', '-l', 'a in (b, c)']],
  [`patch x -p "{\\"a\\": 1}"`, ['patch', 'x', '-p', '{"a": 1}']],
  [`a\\ b ''`, ['a b', '']],
  [`echo x # comment`, ['echo', 'x']],
  [`-o jsonpath={.items[*].a}`, ['-o', 'jsonpath={.items[*].a}']],
  [`exec web -- sh -c "echo $HOSTNAME"`, ['exec', 'web', '--', 'sh', '-c', 'echo $HOSTNAME']],
  [`-p {"a":[{"b":1,"c":2}]} ""`, ['-p', '{a:[{b:1,c:2}]}', '']],
  ['', []],
])('%s is split', (line, words) => {
  expect(shellSplit(line)).toEqual(words);
});

test('variables are expanded outside single quotes', () => {
  expect(shellSplit(`A="$B"/c get \${B}d '$B' k*$UNSET`, { B: 'b' })).toEqual(['A=b/c', 'get', 'bd', '$B', 'k*']);
});

test.each([`echo 'x`, 'a | b', 'a; b', 'a > b', 'a &'])('%s is refused', (line) => {
  expect(() => shellSplit(line)).toThrow(SyntaxError);
});

test('commands are found in loops and substitutions', () => {
  const commands = commandsOf('while A=1 a "b c" > f; do echo $(d); done');
  expect(commands.map(wordsOf)).toEqual([['a', 'b c'], ['echo', '$(d)'], ['d']]);
});
