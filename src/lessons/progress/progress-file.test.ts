import { expect, test } from 'vitest';
import { version } from '../../base/lib/version.ts';
import { noWork } from '../../cluster/learner/work.ts';
import { readReport } from '../../cluster/learner/work-report.ts';
import type { LessonSummary } from '../render/view.ts';
import { classList, classOf, warningsOf } from './class-list.ts';
import { progressCsv } from './gradebook.ts';
import { parseProgress, readProgressFile, writeProgress } from './progress-file.ts';
import { readStudent } from './student.ts';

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
  const work = { ...noWork, passed: ['x', 'y'], helped: ['y'], began: 60_000, ended: 360_000 };
  const text = writeProgress('Ada', new Date(0), lessons, (id) => (id === '01-a' ? work : noWork));
  const ada = readStudent(text, lessons);
  expect(ada).toEqual({
    name: 'Ada',
    studentId: '',
    startTimes: [60_000],
    saved: '1970-01-01T00:00:00.000Z',
    files: [],
    uncounted: [],
    results: { '01-a': { passed: 2, tasks: 3, helped: 1, minutes: 5 } },
  });
  const students = classList([ada, { ...ada, name: '=1+1, or "a"', saved: '', results: {} }]).reverse();
  const lessonHeaders = (id: string) =>
    `${id}: passed,${id}: tasks,${id}: shown,${id}: minutes,${id}: right answers,${id}: answers`;
  expect(progressCsv(students, lessons).split('\r\n')).toEqual([
    `\ufeffName,Saved,Student ID,Drydock version,Practice exams,${lessonHeaders('01-a')},${lessonHeaders('02-b')},Files,Warnings`,
    `Ada,1970-01-01T00:00:00.000Z,,${version},,2,3,1,5,0,,,,,,,,,`,
    `"'=1+1, or ""a""",,,${version},,,,,,,,,,,,,,,`,
    '',
  ]);
});

test('names the kind of file that was handed in instead, whatever its size', async () => {
  const read = (name: string, size: number) => readProgressFile(name, new Blob([new Uint8Array(size)]));
  await expect(read('ann.sandbox', 100)).rejects.toThrow('is a sandbox file');
  await expect(read('Ann.BACKUP', 2_000_000)).rejects.toThrow('is a backup');
  await expect(read('ann.json', 2_000_000)).rejects.toThrow('at most 1 MB');
  await expect(read('ann.json', 100)).rejects.toThrow('not valid JSON');
  const misnamed = new Blob(['{"drydock":"progress","name":"Ann","lessons":{}}']);
  expect((await readProgressFile('ann.backup', misnamed)).name).toBe('Ann');
});

test('rejects other files and lists the entries that it cannot use', () => {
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
    files: [],
    uncounted: ['unknown lesson 99-z (0 tasks passed)', '1 unknown task of A', '1 damaged entry'],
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
  classOf(
    files.map((each) => parseProgress(each)),
    lessons,
  ).map(({ name, saved }) => `${name} ${saved.at(-1)}`);

test('each student has one row, with the date of their newest file', () => {
  expect(rows(file(2, 9, 'b'), file(1, 5, 'b'), file(3, 9, 'c'))).toEqual(['Alex (b) 2', 'Alex (c) 3']);
  // a shared computer
  expect(rows(file(1, 5, 'b', 'Bo'), file(2, 5, 'b'))).toEqual(['Alex 2', 'Bo 1']);
});

test('files without a student ID are matched by when their lessons were begun', () => {
  expect(rows(file(1, 5), file(2, 5), file(3, 6))).toEqual(['Alex (1) 2', 'Alex (2) 3']);
  expect(rows(file(1, 5), file(2, 5, 'b'))).toEqual(['Alex 2']);
  expect(rows(file(1, 0), file(1, 0), file(2, 0))).toHaveLength(2);
  // Two learners restored one backup.
  expect(rows(file(3, 5), file(1, 5, 'b'), file(2, 5, 'c'))).toHaveLength(2);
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
    const cells = progressCsv(classList([student]), [lesson('01-a', text, [])]).split(/[,;\t\r\n]/);
    expect(cells.filter((cell) => /^[\s"]*[=+\-@]/.test(cell))).toEqual([]);
  },
);

test('a lesson that was completed before a task was added is complete in the table', () => {
  const revised = [{ ...lesson('a', 'A', [['x', 'y']]), added: { y: 2 } }];
  const progress = readReport({ passed: ['x'] });
  const student = readStudent(
    writeProgress('Ada', new Date(0), revised, () => progress),
    revised,
  );
  expect(student.results['a']).toMatchObject({ passed: 1, tasks: 1 });
  expect(progressCsv(classList([student]), revised)).toMatch(/,a: passed,a: tasks,.*\r\n.*,,1,1,0,0,0,,,\r\n/);
});

const choices = [true, false].map((right) => ({ right, text: '' }));
const question = { id: '1.1', isOnly: true, kind: 'quiz' as const, ask: '', choices, step: 0 };
const course = [{ ...lessons[0]!, questions: [question] }, lessons[1]!];

function handIn(path: string, day: number, fields: object) {
  const content = { drydock: 'progress', name: 'Ada', student: 'x7', saved: `2026-01-0${day}`, lessons: {}, ...fields };
  return parseProgress(JSON.stringify(content), path);
}

test('a later, emptier file takes nothing away, in either order', () => {
  const exam = (score: number) => ({ paper: 'exam/cka/a', score });
  const full = handIn('full.json', 1, {
    lessons: {
      '01-a': { passed: ['x', 'y'], helped: ['x', 'y'], began: 1, answers: { '1.1': 1 } },
      '02-b': { passed: ['x'] },
    },
    exams: [exam(70), exam(70), exam(40)],
  });
  const afterReset = handIn('reset.json', 2, {
    name: 'ada',
    lessons: { '01-a': { passed: ['x'], began: 9, answers: { '1.0': 0 }, answered: { '1.0': 10 } } },
    exams: [exam(10), exam(70)],
  });
  const students = classOf([full, afterReset, full], course);
  expect(students).toEqual(classOf([afterReset, full], course));
  expect(students).toMatchObject([
    {
      files: [{ path: 'reset.json' }, { path: 'full.json' }],
      results: { '01-a': { passed: 2, helped: 1, answers: { '1.1': 1 } }, '02-b': { passed: 1 } },
      examScores: [10, 70, 70, 40].map(exam),
      uncounted: [],
    },
  ]);
});

test('two names with one ID keep their own grades, and both rows say so', () => {
  const ada = handIn('a.json', 1, { lessons: { '02-b': { passed: ['x'] } } });
  const students = classOf([ada, handIn('b.json', 2, { name: 'Bo' })], course);
  expect(students.map((each) => [each.name, Object.keys(each.results), ...warningsOf(each)])).toEqual([
    ['Ada', ['02-b'], expect.stringContaining('Same Drydock ID as Bo')],
    ['Bo', [], expect.stringContaining('Same Drydock ID as Ada')],
  ]);
});

test('what the course has no place for is listed, and every paper is read', () => {
  const papers = Array.from({ length: 30 }, (_, seed) => ({ paper: `exam/cka/${seed}`, score: 50 }));
  const file = handIn('a.json', 1, {
    lessons: {
      '01-a': { passed: ['x', 'new'], answers: { '1.1': 5, '7.1': 0 } },
      'course.cloud': { passed: ['a', 'b'] },
      '~lab': { passed: ['a'], title: 'Lab 1', source: 'abc' },
    },
    exams: [...papers, { paper: 'exam/other/a', score: 80 }, { paper: 'exam/cka/a' }],
  });
  const [ada] = classOf([file], course);
  expect(ada?.examScores).toMatchObject(papers);
  expect(ada?.uncounted).toEqual([
    'unknown lesson course.cloud (2 tasks passed)',
    'unknown lesson Lab 1 (1 task passed)',
    '1 unknown task and 2 unknown answers of A',
    'unknown paper exam/other/a (80%)',
    '1 damaged entry',
  ]);
});

test('a lesson that was imported twice counts with both copies, and another of its name does not', () => {
  const imported = [{ ...lesson('~lab', 'Pods', [['x', 'y', 'z']]), source: 'lab.zip' }];
  const file = handIn('a.json', 1, {
    lessons: {
      '~lab': { passed: ['z'], title: 'Jobs', source: 'a' },
      '~lab~b': { passed: ['x'], title: 'Pods', source: 'b' },
      '~lab~c': { passed: ['y'], title: 'Pods', source: 'c' },
    },
  });
  expect(classOf([file], imported)).toMatchObject([
    { results: { '~lab': { passed: 2 } }, uncounted: ['unknown lesson Jobs (1 task passed)'] },
  ]);
});
