import { expect, test } from 'vitest';
import type { LessonSummary } from '../../render/view.ts';
import type { ClassStudent } from '../class-list.ts';
import { type GradeSheet, isTemporaryKey, progressSheet, submissionSheet } from './grade-sheet.ts';

const lessons = ['pods', 'probes'].map((id) => ({ id, title: `About ${id}` }) as LessonSummary);
const ada: ClassStudent = {
  name: 'Ada',
  typedName: 'Ada',
  studentId: 'x7',
  startTimes: [5],
  saved: '',
  files: [],
  uncounted: [],
  idWarning: '',
  results: { pods: { passed: 2, helped: 1, tasks: 3, minutes: 0 } },
};
const gradesOf = ({ rows }: GradeSheet) => rows.map(({ grades }) => Object.fromEntries(grades));

test('a lesson that was begun gets a percentage, with or without Show me', () => {
  expect(progressSheet([ada], lessons, true).columns).toEqual([{ id: 'pods', title: 'About pods' }]);
  expect(gradesOf(progressSheet([ada], lessons, true))).toEqual([{ pods: 67 }]);
  expect(gradesOf(progressSheet([ada], lessons, false))).toEqual([{ pods: 33 }]);
});

test('a paper has one column, whatever the time limit, and its best score stays within 0 to 100', () => {
  const examScores: ClassStudent['examScores'] = [
    { paper: 'exam/cka/a', title: 'CKA paper a', score: 40 },
    { paper: 'exam/cka/a', title: 'CKA paper a', score: 71, extraTime: 50 },
    { paper: 'exam/cka/b', title: 'CKA paper b', score: 900 },
  ];
  const sheet = progressSheet([{ ...ada, results: {}, examScores }], lessons, true);
  expect(sheet.columns.map(({ title }) => title)).toEqual(['CKA paper a', 'CKA paper b']);
  expect(gradesOf(sheet)).toEqual([{ 'exam/cka/a': 71, 'exam/cka/b': 100 }]);
});

test('a key survives the arrival of a namesake, and differs for everyone else', () => {
  const others = [
    { ...ada, typedName: 'Alan' },
    { ...ada, studentId: 'y8' },
    { ...ada, studentId: '' },
    { ...ada, studentId: '', startTimes: [6] },
  ];
  const { rows } = progressSheet([{ ...ada, name: 'Ada (x7)' }, ...others], lessons, true);
  expect(rows).toHaveLength(5);
  // Teachers' browsers have stored IDs under this text.
  expect(rows[0]?.key).toBe('["Ada","x7"]');
});

test('submissions have the keys of progress files, and a damaged file keeps its row', () => {
  const entry = { file: 'a.json', name: 'Ada', studentId: 'x7', assignment: 'operator', source: '', problem: '' };
  const grades = ['', 'failed'].map((failure, index) => ({ stage: `s${index}`, failure, scores: [] }));
  const damaged = { ...entry, file: 'b.json', name: '', studentId: '', problem: 'Damaged.' };
  const sheet = submissionSheet([{ ...entry, grades }, damaged]);
  expect(sheet.rows.map(({ label }) => label)).toEqual(['Ada (x7)', 'b.json']);
  expect(sheet.rows[0]?.key).toBe('["Ada","x7"]');
  expect(gradesOf(sheet)).toEqual([{ operator: 50 }, {}]);
});

const program = { file: 'operator.ts', name: '', studentId: '', assignment: 'operator', source: '', problem: '' };
const stage = (failure: string) => [{ stage: 's', failure, scores: [] }];

test('two programs with the same path are two students, whose IDs are temporary', () => {
  const sheet = submissionSheet(['', 'failed'].map((failure) => ({ ...program, grades: stage(failure) })));
  expect(gradesOf(sheet)).toEqual([{ operator: 100 }, { operator: 0 }]);
  expect(sheet.rows.map(({ label }) => label)).toEqual(['operator.ts', 'operator.ts (2)']);
  expect(sheet.rows.map(({ key }) => isTemporaryKey(key))).toEqual([true, true]);
});

test('a file with another student’s name and browser ID is listed, and cannot lower their grade', () => {
  const own = { ...program, file: 'ada/a.json', name: 'Ada', studentId: 'x7', grades: stage('') };
  const sheet = submissionSheet([own, { ...own, file: 'alan/a.json', grades: stage('failed') }]);
  expect(gradesOf(sheet)).toEqual([{ operator: 100 }]);
  expect(sheet.rows[0]?.files).toEqual(['ada/a.json', 'alan/a.json']);
});
