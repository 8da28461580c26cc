import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { expectPrivateFile } from '../../../base/lib/testing/posix.ts';
import { Board } from './board.ts';
import { eraseBoards, openClass } from './storage.ts';

let state = '';
let now = 0;
beforeEach(() => {
  state = mkdtempSync(join(tmpdir(), 'drydock-board-'));
});
afterEach(() => rmSync(state, { recursive: true }));

function start(isNew = false) {
  const warnings: string[] = [];
  const { store, directory, ...secrets } = openClass(state, { isNew, warn: (text) => warnings.push(text) });
  const board = new Board({ now: () => now, after: () => () => {} }, store);
  const reports = () => board.ids().map((id) => JSON.parse(board.row(id)?.text ?? ''));
  return {
    board,
    secrets,
    directory,
    warnings,
    reports,
    names: () =>
      reports()
        .map(({ name }) => name)
        .sort(),
    firstFile: () => join(directory, `${board.ids()[0]}.json`),
    send(name: string, lessons = {}, elapsed = 1000, key = name) {
      now += elapsed;
      return board.put(key, JSON.stringify({ drydock: 'progress', name, lessons }), '192.0.2.1');
    },
  };
}

test('links of an earlier release, rows and removals survive a restart, in private files', () => {
  const secrets = { code: 'abcdefgh', board: 'secret' };
  writeFileSync(join(state, 'class.json'), JSON.stringify(secrets));
  const first = start();
  for (const name of ['Ada', 'Bo']) first.send(name);
  first.board.ban(first.board.ids()[0] ?? '');
  const second = start();
  expect([second.secrets, second.names(), second.send('Ada')]).toEqual([secrets, ['Bo'], 'banned']);
  // the clock was set back
  expect(second.send('Bo', {}, -3_600_000)).toBe('accepted');
  expectPrivateFile(second.firstFile());
});

test('an emptier report takes nothing away from a row that an earlier release stored', () => {
  const lessons = {
    a: { passed: ['x'] },
    b: { passed: ['x', 'y'], helped: ['y'], began: 5, ended: 6, answers: { '1.1': 2 } },
  };
  const id = createHash('sha256').update('Ada').digest('base64url').slice(0, 16);
  const row = { format: 1, updatedAt: 0, progress: { drydock: 'progress', name: 'Ada', student: 'x7', lessons } };
  writeFileSync(join(start().directory, `${id}.json`), JSON.stringify(row));
  start().send('Ada', { b: { passed: [], began: 9, answers: { '1.1': 0 }, answered: { '1.1': 10 } } });
  expect(start().reports()).toMatchObject([row.progress]);
  start().send('Ada', { b: { passed: ['y'], began: 9, ended: 11 } });
  expect(start().reports()[0].lessons.b).toMatchObject({ passed: ['x', 'y'], helped: [], began: 5, ended: 11 });
});

test('another name under the same key gets its own row, which outlasts the removal of the first', () => {
  const send = (name: string, task: string) => start().send(name, { a: { passed: [task] } }, 1000, 'key');
  const passed = () =>
    Object.fromEntries(
      start()
        .reports()
        .map(({ name, lessons }) => [name, lessons.a.passed]),
    );
  send('Ada', 'x');
  const [first = ''] = start().board.ids();
  send('Bo', 'y');
  send('ada', 'z');
  expect(passed()).toEqual({ ada: ['x', 'z'], Bo: ['y'] });
  start().board.ban(first);
  expect([send('Ada', 'w'), send('Bo', 'w')]).toEqual(['banned', 'accepted']);
  expect(passed()).toEqual({ Bo: ['w', 'y'] });
});

test('two imported lessons that had the same ID in turn stay apart', () => {
  const pods = { passed: ['x'], title: 'Pods', source: 'a' };
  const jobs = { passed: ['y'], title: 'Jobs', source: 'b' };
  for (const lesson of [pods, jobs, jobs]) start().send('Ada', { '~lab': lesson });
  expect(start().reports()[0].lessons).toMatchObject({ '~lab': jobs, '~lab~a': pods });
});

test('a report that would overfill its row is refused, and the row is kept', () => {
  const { send, reports } = start();
  const results = ['a', 'b', 'c'].map((id) => send('Ada', { [id]: { passed: ['x'.repeat(60_000)] } }));
  expect(results).toEqual(['accepted', 'accepted', 'too large']);
  expect(Object.keys(reports()[0].lessons)).toEqual(['a', 'b']);
});

test.each(['', 'null', '{"format":1,"prog', '{"code":"../x","board":"y"}'])('damaged files are kept: %j', (damage) => {
  const first = start();
  for (const name of ['Ada', 'Bo']) first.send(name);
  for (const file of [first.firstFile(), join(state, 'class.json')]) writeFileSync(file, damage);
  const second = start();
  expect([second.secrets, second.names(), second.warnings.length]).toEqual([first.secrets, ['Bo'], 2]);
  second.send('Ada');
  expect(start().names()).toEqual(['Ada', 'Bo']);
  const backups = readdirSync(first.directory).filter((name) => name.includes('damaged'));
  expect(backups.map((name) => readFileSync(join(first.directory, name), 'utf8'))).toEqual([damage]);
});

test('a newer format is refused', () => {
  const first = start();
  first.send('Ada');
  writeFileSync(first.firstFile(), '{"format":2}');
  expect(start).toThrow('has format 2');
});

test('a new class keeps the previous board until it is erased', () => {
  const first = start();
  first.send('Ada');
  const second = start(true);
  expect(second.names()).toEqual([]);
  expect(readFileSync(first.firstFile(), 'utf8')).toContain('Ada');
  eraseBoards(state);
  expect(readdirSync(state)).toEqual(['class.json']);
  expect(start().secrets).toEqual(second.secrets);
});

test('a class that cannot be stored continues, with one warning', () => {
  const { directory, send, names, warnings } = start();
  rmSync(directory, { recursive: true });
  writeFileSync(directory, '');
  for (const name of ['Ada', 'Bo']) send(name);
  expect([names(), warnings]).toEqual([['Ada', 'Bo'], [expect.stringContaining('could not be stored')]]);
});
