// From students' files, through the roster and each export, to what the importing system would record.

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { visibilities } from '../../../src/cli/grade-gradescope.ts';
import { noWork, type Work } from '../../../src/cluster/learner/work.ts';
import { createRunner } from '../../../src/experiments/assignments/runner.ts';
import { type Entry, readEntries } from '../../../src/lessons/assignment-grading/entries.ts';
import { grade } from '../../../src/lessons/assignment-grading/grading.ts';
import { writeSubmission } from '../../../src/lessons/assignment-grading/submission-file.ts';
import { lessonCatalog } from '../../../src/lessons/index.ts';
import { classOf } from '../../../src/lessons/progress/class-list.ts';
import { progressCsv } from '../../../src/lessons/progress/gradebook.ts';
import { type GradeSheet, progressSheet, submissionSheet } from '../../../src/lessons/progress/lms/grade-sheet.ts';
import { groupById, lmsCsv } from '../../../src/lessons/progress/lms/lms-csv.ts';
import { matchNames } from '../../../src/lessons/progress/lms/match-names.ts';
import { readRoster, rosterEntries } from '../../../src/lessons/progress/lms/roster.ts';
import { columnOfTarget, defaultTarget, type Target } from '../../../src/lessons/progress/lms/target.ts';
import { type ExamScore, readProgressFile, writeProgress } from '../../../src/lessons/progress/progress-file.ts';
import { programsOf } from '../../course/assignments/programs.ts';
import { openInSpreadsheet } from './csv.ts';
import { importIntoGradescope } from './gradescope.ts';
import { type Enrolled, type Gradebook, importIntoCanvas, importIntoMoodle } from './lms.ts';

const course: Enrolled[] = [
  { first: 'Ada', last: 'Lovelace', userId: '12', number: '00123', login: 'ada@example.edu' },
  { first: 'Zoë', last: "O'Brien; Jr", userId: '13', number: '12', login: 'zoe@example.edu' },
  { first: 'Wei', last: 'Li', userId: '14', number: 's.14', login: 'wei@example.edu' },
  { first: 'Alan', last: 'Turing', userId: '15', number: '00125', login: 'alan@example.edu' },
];

const canvasRoster = [
  'Student,ID,SIS User ID,SIS Login ID,Section,Quiz (7)',
  '    Points Possible,,,,,10.00',
  ...course.map(({ first, last, userId, number, login }) => `"${last}, ${first}",${userId},${number},${login},A,`),
].join('\n');

const moodleRoster = [
  '"First name","Last name","ID number","Email address"',
  ...course.map(({ first, last, number, login }) => `${first},"${last}",${number},${login}`),
  'Total,,4,',
].join('\r\n');

interface Lms {
  title: string;
  target: Target;
  roster: string;
  /** The name of an uploaded file in the download of all submissions. */
  pathOf(student: Enrolled, file: string): string;
  read(file: string): Gradebook;
}

const moodle = (moodleField: Target['moodleField'], field: keyof Enrolled): Lms => ({
  title: `Moodle, by ${moodleField}`,
  target: { ...defaultTarget, moodleField },
  roster: moodleRoster,
  pathOf: ({ first, last }, file) => `${first} ${last}_12_assignsubmission_file/${file}`,
  read: (file) => importIntoMoodle(file, course, field),
});

const canvas = (canvasField: Target['canvasField']): Lms => ({
  title: `Canvas, by ${canvasField}`,
  target: { ...defaultTarget, lms: 'canvas', canvasField },
  roster: canvasRoster,
  pathOf: ({ first, last, userId }, file) =>
    `${(last + first).toLowerCase().replace(/\P{L}/gu, '')}_LATE_${userId}_900_${file}`,
  read: (file) => importIntoCanvas(file, course),
});

const systems = [
  moodle('ID number', 'number'),
  moodle('Email address', 'login'),
  canvas('ID'),
  canvas('SIS User ID'),
  canvas('SIS Login ID'),
];

/** Opens the roster, fills in the matching IDs and downloads the file. No row may need the teacher's help. */
async function exportFor({ target, roster: text }: Lms, { rows, columns }: GradeSheet): Promise<string> {
  const roster = await readRoster(new Blob([text]));
  const entries = rosterEntries(roster, { name: -1, ...roster.suggested, id: columnOfTarget(roster.headers, target)! });
  expect(entries).toHaveLength(course.length);
  const matches = [...matchNames(rows, new Map(), entries)];
  const ids = new Map(matches.flatMap(([key, match]) => (match.kind === 'certain' ? [[key, match.id]] : [])));
  const { recipients, unidentified } = groupById(rows, ids, target);
  expect(unidentified).toEqual([]);
  return lmsCsv(recipients, columns, target);
}

const [ada, zoe, wei] = course as [Enrolled, Enrolled, Enrolled];

const bundled = await lessonCatalog.list();

describe('progress files', () => {
  const probes = bundled.find(({ id }) => id === 'probes')!;
  const own = { ...probes, id: 'course.final', title: 'Final Score (2)', tasks: [['a', 'b', 'c', 'd']], added: {} };
  const lessons = [...bundled, own];
  const finished: Work = { ...noWork, passed: probes.tasks.flat(), revision: 99, began: 1, ended: 2 };

  function handIn(name: string, id: string, day: number, work: Record<string, Work>, exams: ExamScore[] = []) {
    const saved = new Date(Date.UTC(2026, 0, day));
    return new Blob([writeProgress(name, saved, lessons, (lesson) => work[lesson] ?? noWork, id, exams)]);
  }

  const exams = Array.from({ length: 25 }, (_, at) => ({ paper: 'exam/cka/final', score: at === 24 ? 90 : 10 }));
  const uploads: [Enrolled, string, Blob][] = [
    [ada, 'progress.json', handIn('Ada Lovelace', 'x7', 1, { probes: finished }, exams)],
    [ada, 'progress-1.json', handIn('Ada Lovelace', 'x7', 2, { probes: { ...noWork, began: 5 } })],
    // She used Ada's browser, before an ID was a learner's.
    [zoe, 'progress.json', handIn('=Zoë "Z", Points Possible', 'x7', 3, { [own.id]: { ...noWork, passed: ['a'] } })],
    [wei, 'progress.json', handIn('li wei', 'y8', 3, { probes: { ...noWork, began: 5 } })],
  ];

  async function classFrom({ pathOf }: Lms) {
    const files = uploads.map(([student, name, file]) => readProgressFile(pathOf(student, name), file));
    return classOf(await Promise.all(files), lessons);
  }

  test.each(systems)('reach $title', async (lms) => {
    const file = await exportFor(lms, progressSheet(await classFrom(lms), lessons, true));
    const ownTitle = lms.target.lms === 'canvas' ? 'final score [2]' : own.title;
    expect(lms.read(file)).toEqual({
      [ada.login]: { [`Drydock: ${probes.title}`]: 100, 'Drydock: CKA paper final': 90 },
      [zoe.login]: { [`Drydock: ${ownTitle}`]: 25 },
      [wei.login]: { [`Drydock: ${probes.title}`]: 0 },
    });
  });

  test('reach a spreadsheet as progress.csv', async () => {
    const rows = openInSpreadsheet(progressCsv(await classFrom(canvas('ID')), lessons));
    const tasks = String(finished.passed.length);
    expect(rows).toMatchObject([
      { Name: `'=Zoë "Z", Points Possible`, 'probes: passed': '', 'course.final: passed': '1' },
      {
        Name: 'Ada Lovelace',
        'probes: passed': tasks,
        'probes: tasks': tasks,
        Files: 'lovelaceada_LATE_12_900_progress-1.json | lovelaceada_LATE_12_900_progress.json',
        Warnings: expect.stringContaining('Same Drydock ID as =Zoë'),
      },
      { Name: 'li wei', 'probes: passed': '0', Warnings: '' },
    ]);
    expect(rows[1]?.['Practice exams']?.split('; ')).toHaveLength(exams.length);
  });
});

describe('submissions', { timeout: 240_000 }, () => {
  const correct = programsOf('replicaset', 'correct')[0]!.source;
  const failing = `throw new TypeError('a,"b";=1\\n' + '😀'.repeat(600));`;
  const submission = { name: 'W. Li', studentId: 'y8', sources: { replicaset: failing } };
  const uploads: [Enrolled, string, string][] = [
    [ada, 'replicaset.ts', correct],
    [ada, 'replicaset-1.ts', failing],
    [zoe, 'replicaset.ts', correct],
    [wei, 'submission.json', writeSubmission(submission, new Date(0))],
  ];
  const options = { runner: createRunner({ reduceFaults: false }), firstSeed: 7, stages: ['reconcile'] };
  const gradesBySource = new Map<string, ReturnType<typeof grade>>();

  async function gradedEntry(path: string, text: string): Promise<Entry> {
    const [entry] = (await readEntries(path, new Blob([text]), ['replicaset'])) as [Entry];
    if (!gradesBySource.has(entry.source)) gradesBySource.set(entry.source, grade(entry, options));
    return { ...entry, grades: await gradesBySource.get(entry.source)! };
  }

  test.each(systems)('reach $title', async (lms) => {
    const entries: Entry[] = [];
    for (const [student, name, text] of uploads) entries.push(await gradedEntry(lms.pathOf(student, name), text));
    const title = 'Drydock: assignment replicaset';
    expect(lms.read(await exportFor(lms, submissionSheet(entries)))).toEqual({
      [ada.login]: { [title]: 100 },
      [zoe.login]: { [title]: 100 },
      [wei.login]: { [title]: 0 },
    });
  });

  let cwd = '';
  beforeAll(() => {
    cwd = mkdtempSync(join(tmpdir(), 'drydock-exports-'));
    for (const [{ userId }, name, text] of uploads) {
      const path = join(cwd, userId, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
  });
  afterAll(() => rmSync(cwd, { recursive: true }));

  function drydockGrade(...args: string[]): string {
    const flags = ['--assignment=replicaset', '--stage=reconcile', '--first-seed=7'];
    const command = [resolve('scripts/drydock.mjs'), 'grade', ...flags, ...args];
    return spawnSync(process.execPath, command, { cwd, encoding: 'utf8' }).stdout;
  }

  test('reach a spreadsheet as the grades of drydock grade', () => {
    const rows = openInSpreadsheet(drydockGrade('--output=csv', '.'));
    expect(rows.map((row) => [row['File'], row['Name'], row['Stages passed']])).toEqual([
      [join('12', 'replicaset-1.ts'), '', '0'],
      [join('12', 'replicaset.ts'), '', '1'],
      [join('13', 'replicaset.ts'), '', '1'],
      [join('14', 'submission.json'), 'W. Li', '0'],
    ]);
  });

  test.each(visibilities)('reach Gradescope, which reveals the score only if it is visible: %s', (visibility) => {
    const results = drydockGrade('--output=gradescope', '--points=5', `--visibility=${visibility}`, zoe.userId);
    expect(importIntoGradescope(results)).toEqual(
      visibility === 'visible'
        ? { score: 5, shownScore: 5, shownTests: ['Submission', expect.stringMatching(/^reconcile/)] }
        : { score: 5, shownScore: undefined, shownTests: ['Submission'] },
    );
  });

  test('reach Gradescope with a failure’s message', () => {
    expect(importIntoGradescope(drydockGrade('--output=gradescope', wei.userId)).score).toBe(0);
  });
});

test('the checkers refuse what the importers would misread', () => {
  const canvasFile = (title: string, row: string) =>
    `Student,ID,SIS User ID,SIS Login ID,Section,${title}\r\nPoints Possible,,,,,100\r\n${row}\r\n`;
  expect(() => importIntoCanvas(canvasFile('Final Score', 'A,12,,,,1'), course)).toThrow('is ignored');
  expect(() => importIntoCanvas(canvasFile('Lab', 'A,,123,,,1'), course)).toThrow('unknown student');
  expect(() => importIntoMoodle('ID,Name,Lab\r\n12,A,\r\n', course, 'userId')).toThrow('not a grade');
  expect(() => importIntoMoodle('ID,Name,Lab\r\n0,A,1\r\n', course, 'userId')).toThrow('previous student');
  expect(() => openInSpreadsheet('\ufeffName\r\n=1\r\n')).toThrow('formula');
  expect(() => openInSpreadsheet('\ufeffName\r\na"b\r\n')).toThrow('malformed');
  expect(() => importIntoGradescope('{"tests":[{"score":1,"visibility":"hidden"}]}')).toThrow('no points');
});
