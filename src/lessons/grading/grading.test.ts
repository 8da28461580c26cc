import { expect, test } from 'vitest';
import type { Runner, StageInfo } from '../../assignments/protocol.ts';
import { version } from '../../lib/version.ts';
import { grade, gradesCsv, readEntries } from './grading.ts';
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
  ['larger than 500 kB', submission({ sources: { replicaset: 'x'.repeat(500_000) } })],
  ['no such assignment', submission({ sources: { constructor: '' } })],
])('a bad file gets a row that says "%s"', async (problem, content) => {
  expect(await read(content)).toMatchObject([{ file: 'a.json', problem: expect.stringContaining(problem) }]);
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
