import { expect, test } from 'vitest';
import { version } from '../../lib/version.ts';
import { type LessonSummary, readProgress } from '../render/view.ts';
import { progressCsv } from './gradebook.ts';
import { newestOf, readStudent, readStudentFile, withDistinctNames, writeProgress } from './progress-file.ts';

const lesson = (id: string, title: string, tasks: string[][]): LessonSummary => ({
  id,
  title,
  tasks,
  summary: '',
  minutes: 5,
  part: '',
  after: [],
  goals: [],
  paths: [],
  terms: [],
});
const lessons = [lesson('01-a', 'A', [['x'], ['y', 'z']]), lesson('02-b', 'B', [['x']])];

test("a student's file round-trips to the teacher", () => {
  const progress = { ...readProgress(undefined), started: true, passed: ['x', 'y'], helped: ['y'], began: 60_000 };
  const text = writeProgress('Ada', new Date(0), lessons, (id) =>
    id === '01-a' ? { ...progress, ended: 360_000 } : readProgress(undefined),
  );
  const ada = readStudent(text, lessons);
  expect(ada).toEqual({
    name: 'Ada',
    studentId: '',
    startTimes: [60_000],
    saved: '1970-01-01T00:00:00.000Z',
    results: { '01-a': { passed: 2, tasks: 3, helped: 1, minutes: 5 } },
  });
  const lessonHeaders = (id: string) =>
    `${id}: passed,${id}: tasks,${id}: shown,${id}: minutes,${id}: right answers,${id}: answers`;
  expect(progressCsv([ada, { ...ada, name: '=1+1, or "a"', saved: '', results: {} }], lessons).split('\r\n')).toEqual([
    `\ufeffName,Saved,Student ID,Drydock version,Practice exams,${lessonHeaders('01-a')},${lessonHeaders('02-b')}`,
    `Ada,1970-01-01T00:00:00.000Z,,${version},,2,3,1,5,0,,,,,,,`,
    `"'=1+1, or ""a""",,,${version},,,,,,,,,,,,,`,
    '',
  ]);
});

test('names the kind of file that was handed in instead, whatever its size', async () => {
  const read = (name: string, size: number) => readStudentFile(name, new Blob([new Uint8Array(size)]), lessons);
  await expect(read('ann.sandbox', 100)).rejects.toThrow('is a sandbox file');
  await expect(read('Ann.BACKUP', 300_000)).rejects.toThrow('is a backup');
  await expect(read('ann.json', 100)).rejects.toThrow('not valid JSON');
  const misnamed = new Blob(['{"drydock":"progress","name":"Ann","lessons":{}}']);
  expect((await readStudentFile('ann.backup', misnamed, lessons)).name).toBe('Ann');
});

test('rejects other files and ignores invalid entries', () => {
  for (const text of ['', '[]', '{"drydock":"sandbox"}', '{"drydock":"progress","lessons":[]}'])
    expect(() => readStudent(text, lessons)).toThrow('is not a progress file');
  const strange = {
    '01-a': { passed: ['x', 'x', 'none', 7], helped: 'y', began: 'now', ended: 360_000 },
    '99-z': {},
    '02-b': null,
  };
  expect(readStudent(JSON.stringify({ drydock: 'progress', lessons: strange }), lessons)).toEqual({
    name: 'Unnamed',
    studentId: '',
    startTimes: [],
    saved: '',
    results: { '01-a': { passed: 1, tasks: 3, helped: 0, minutes: 0 } },
  });
});

const file = (day: number, began: number, student?: string, name = 'Alex') =>
  JSON.stringify({
    drydock: 'progress',
    name,
    student,
    saved: `2026-01-0${day}`,
    lessons: { '01-a': { passed: ['x'], began } },
  });
const rows = (...files: (string | Uint8Array)[]) =>
  withDistinctNames(newestOf(files.map((each) => readStudent(each, lessons)))).map(
    ({ name, saved }) => `${name} ${saved.at(-1)}`,
  );

test('each student has one row, from their newest file', () => {
  expect(rows(file(2, 9, 'b'), file(1, 5, 'b'), file(3, 9, 'c'))).toEqual(['Alex (b) 2', 'Alex (c) 3']);
  // a shared computer
  expect(rows(file(1, 5, 'b', 'Bo'), file(2, 5, 'b'))).toEqual(['Alex 2', 'Bo 1']);
});

test('files without a student ID are matched by when their lessons were begun', () => {
  expect(rows(file(1, 5), file(2, 5), file(3, 6))).toEqual(['Alex (1) 2', 'Alex (2) 3']);
  expect(rows(file(1, 5), file(2, 5, 'b'))).toEqual(['Alex 2']);
  expect(rows(file(1, 0), file(1, 0), file(2, 0))).toHaveLength(2);
});

test('a file that was saved again with a byte order mark is the same file', () => {
  const text = file(1, 5, 'b', 'Zoë');
  const marked = `\ufeff${text}`;
  expect(rows(Buffer.from(marked), Buffer.from(marked, 'utf16le'))).toEqual(['Zoë 1']);
  expect(() => rows(Buffer.from(text, 'latin1'))).toThrow('not UTF-8');
});

test.each(['A;=1+1;', 'A\t=1+1', 'A\n@SUM(1)', 'A; +1', 'A;"=1"', 'A,-1', ' =1', ';;=1;=2'])(
  'no separator makes a formula of %j',
  (text) => {
    const student = { ...readStudent(file(1, 5), lessons), name: text, saved: text };
    const cells = progressCsv([student], [lesson('01-a', text, [])]).split(/[,;\t\r\n]/);
    expect(cells.filter((cell) => /^[\s"]*[=+\-@]/.test(cell))).toEqual([]);
  },
);

test('a lesson that was completed before a task was added is complete in the table', () => {
  const revised = [{ ...lesson('a', 'A', [['x', 'y']]), added: { y: 2 } }];
  const progress = readProgress({ passed: ['x'] });
  const student = readStudent(
    writeProgress('Ada', new Date(0), revised, () => progress),
    revised,
  );
  expect(student.results['a']).toMatchObject({ passed: 1, tasks: 1 });
  expect(progressCsv([student], revised)).toMatch(/,a: passed,a: tasks,.*\r\n.*,,1,1,0,0,0,\r\n/);
});
