import { expect, test } from 'vitest';
import { version } from '../../base/lib/version.ts';
import type { Runner, StageInfo } from '../../experiments/assignments/protocol.ts';
import { isIgnored, readEntries } from './entries.ts';
import { grade, gradesCsv } from './grading.ts';
import { writeSubmission } from './submission-file.ts';

const read = (content: string) => readEntries('a.json', new Blob([content]), ['replicaset']);
const submission = (fields: object) =>
  JSON.stringify({ drydock: 'submission', format: 1, name: 'Ada', sources: { replicaset: 'code' }, ...fields });

test('a saved submission opens, and so does format 1 with claimed results', async () => {
  const entry = { file: 'a.json', name: 'Ada', studentId: 'x7', assignment: 'replicaset', source: 'code', problem: '' };
  const saved = writeSubmission({ name: 'Ada', studentId: 'x7', sources: { replicaset: 'code' } }, new Date(0));
  expect(await read(saved)).toEqual([entry]);
  expect(await read(`\ufeff${submission({ student: 'x7', grades: [{ failure: '' }] })}`)).toEqual([entry]);
});

test.each([
  ['not valid JSON', submission({}).slice(0, -5)],
  ['not a submission', 'null'],
  ['not a submission', submission({ drydock: 'progress' })],
  ['format 1', submission({ format: 2 })],
  ['damaged', submission({ sources: { replicaset: 7 } })],
  ['damaged', submission({ sources: [] })],
  ['21 programs, but the limit is 20', submission({ sources: { ...Array(21).fill('code') } })],
  ['larger than 500 kB', submission({ sources: { replicaset: 'x'.repeat(500_000) } })],
  ['no such assignment', submission({ sources: { constructor: '' } })],
])('a bad file gets a row that says "%s"', async (problem, content) => {
  expect(await read(content)).toMatchObject([{ file: 'a.json', problem: expect.stringContaining(problem) }]);
});

const ids = ['replicaset', 'rolling-update'];

test.each([
  ['lovelaceada_LATE_12_345_replicaset-1.ts', 'replicaset'],
  ['replicaset/Ada Lovelace_12_assignsubmission_file_/RollingUpdate (2).TS', 'rolling-update'],
  ['rolling_update.ts.txt', 'rolling-update'],
  ['main.ts', ''],
  ['replicaset-rolling-update.ts', ''],
])('the assignment of %s is "%s"', async (path, assignment) => {
  const entries = await readEntries(path, new Blob([Buffer.from('\ufeffa;\r\nb;', 'utf16le')]), ids);
  const problem = expect.stringContaining('assignment is unknown');
  expect(entries).toMatchObject([assignment ? { assignment, source: 'a;\nb;' } : { problem }]);
  expect(isIgnored(path)).toBe(false);
});

test('the files of tools and operating systems are ignored', () => {
  const paths = ['a/._operator.ts', 'a/node_modules/b.ts', 'Thumbs.db', 'a_1_drydock.d-1.ts', 'a_1_tsconfig (1).json'];
  expect(paths.filter(isIgnored)).toEqual(paths);
});

test('a file cannot choose another assignment than the required one', async () => {
  const assignment = 'rolling-update';
  const open = (path: string, text: string) => readEntries(path, new Blob([text]), ids, assignment);
  const problem = 'It is for another assignment: replicaset.';
  expect(await open('a.json', submission({}))).toMatchObject([{ name: 'Ada', assignment, problem }]);
  const sources = { replicaset: 'a', [assignment]: 'b' };
  expect(await open('a.json', submission({ sources }))).toMatchObject([{ assignment, source: 'b' }]);
  expect(await open('replicaset.ts', 'a')).toMatchObject([{ assignment }]);
});

test('names lose their control characters', async () => {
  const text = 'a\x1b[2J\x9b\n\u202eb';
  const content = new Blob([submission({ name: text, student: text, sources: { [text]: '' } })]);
  const shown = 'a [2J   b';
  const entry = { file: shown, name: shown, studentId: shown, assignment: shown };
  expect(await readEntries(text, content, ids)).toMatchObject([entry]);
});

test('a stage that crashes the runner fails alone, and the CSV escapes what the student wrote', async () => {
  const stage = (id: string): StageInfo => ({ id, title: id, properties: [], faults: [], seeds: 2 });
  const seen: unknown[] = [];
  const runner: Runner = {
    stages: async () => [stage('hangs'), stage('throws'), stage('packs')],
    replay: () => Promise.reject(),
    async test({ stage }, seeds) {
      seen.push(seeds);
      if (stage === 'hangs') throw new Error('no progress');
      if (stage === 'packs') return { seedsPassed: 2, scores: [{ name: 'Used', value: 2 / 3, unit: '%', target: 1 }] };
      const reason = { kind: 'exception', line: 3 } as const;
      return { seedsPassed: 0, failure: { seed: 50, reason, message: 'a;=1', time: 0, faults: [], originalFaults: 0 } };
    },
  };
  const [entry] = await read(submission({ name: '=cmd' }));
  const grades = await grade(entry!, { runner, firstSeed: 50, signal: new AbortController().signal, onProgress() {} });
  expect(seen).toEqual(Array(3).fill([50, 51]));
  expect(gradesCsv([{ ...entry!, grades }, entry!], 50).split('\r\n')).toEqual([
    '\ufeffName,Student ID,File,Assignment,First seed,Stages passed,Stages,Problem,replicaset/hangs,replicaset/throws,replicaset/packs,replicaset/packs: Used (%),Drydock version',
    `'=cmd,,a.json,replicaset,50,1,3,,Not completed: no progress,"Uncaught exception (line 3, seed 50): a;'=1",passed,0.67,${version}`,
    `'=cmd,,a.json,replicaset,50,,,Not tested.,,,,,${version}`,
    '',
  ]);
});
