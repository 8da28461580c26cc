import { expect, test } from 'vitest';
import { processTable, psColumns } from './ps-format.ts';
import { parseProcess } from './top.ts';

const node = {
  now: Date.parse('2030-01-02T12:02:00Z'),
  uptimeSeconds: 140,
  memoryBytes: 2 ** 30,
  userNames: new Map([[0, 'root']]),
};
const stat = '42 (a) b) S 7 42 42 34817 42 0 0 0 0 0 6000 500 0 0 20 0 2 0 1000 4194304 2621 0';
const files = [stat, 'Name:\ta\nUid:\t5\t0\t0\t0\n', 'sh\0-c\0a\nb\x1b\0'];

test.each([
  ['', 'UID|PID|PPID|C|STIME|TTY|TIME|CMD', 'root|42|7|50|11:59|pts/1|00:01:05|sh -c a b?'],
  [
    'aux',
    'USER|PID|%CPU|%MEM|VSZ|RSS|TTY|STAT|START|TIME|COMMAND',
    'root|42|50.0|1.0|4096|10484|pts/1|Ssl+|11:59|1:05|sh -c a b?',
  ],
  ['-e', 'PID|TTY|TIME|CMD', '42|pts/1|00:01:05|a) b'],
  ['-x', 'PID|TTY|STAT|TIME|COMMAND', '42|pts/1|Ssl+|1:05|sh -c a b?'],
  ['-eo pid,etime -ouid=ID', 'PID|ELAPSED|ID', '42|02:10|0'],
])('ps %j', (args, titles, row) => {
  const processes = [parseProcess(files, node)].filter((process) => process !== undefined);
  expect(processTable(psColumns([args]), processes)).toEqual({
    titles: titles.split('|'),
    processes: [row.split('|')],
  });
});

test('a process that has exited is left out', () => {
  expect(parseProcess(['', '', ''], node)).toBeUndefined();
});

test.each([
  ['-o comm', "Couldn't find PID field"],
  ['-o pid,wchan', 'the column "wchan" is not supported here'],
  ['--forest', 'the option "--forest" is not supported here'],
])('ps %j is refused', (args, message) => {
  expect(() => psColumns([args])).toThrow(message);
});
