import { afterEach, expect, test, vi } from 'vitest';
import { readReport } from '../../../cluster/learner/work-report.ts';
import { createBackup } from '../../../cluster/storage/backup/create.ts';
import { openBackup } from '../../../cluster/storage/backup/file.ts';
import { restoreBackup } from '../../../cluster/storage/backup/restore.ts';
import { examResults } from '../../../cluster/storage/learner/exam-results.ts';
import { stubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { readResult } from '../../../lessons/exams/result.ts';
import { writeProgress } from '../../../lessons/progress/progress-file.ts';
import { readStudent } from '../../../lessons/progress/student.ts';
import { loadResult, paperScores } from './results.ts';

afterEach(() => vi.unstubAllGlobals());

const marks = [{ id: 'a', title: 'A', points: 1, passed: true, found: '' }];
const tasks = [{ title: 'T', domain: 'storage', weight: 100, revisit: '', text: '', solution: '', marks }];
/** As earlier releases stored it. */
const standard = { format: 1, paper: 'exam/cka/a', began: 1, ended: 2, notes: [], tasks };

test('extra time goes from a result through a backup and a progress file to the class table', async () => {
  stubBrowser();
  examResults.set('standard', standard);
  examResults.set('extended', { ...standard, ended: 3, extraTime: 50 });
  examResults.set('untimed', { ...standard, ended: 4, extraTime: 'untimed' });
  examResults.set('practice', { ...standard, paper: 'exam/cka/a/task' });

  const backup = await createBackup();
  stubBrowser();
  await restoreBackup(await openBackup(backup.file));
  expect(loadResult('standard')).toEqual(standard);

  const file = writeProgress('Ada', new Date(0), [], () => readReport({}), 'id', paperScores());
  const { exams, examScores } = readStudent(file, []);
  expect(exams).toEqual(['CKA paper a: 100% (untimed)', 'CKA paper a: 100% (50% extra time)', 'CKA paper a: 100%']);
  const score = { paper: 'exam/cka/a', title: 'CKA paper a', score: 100 };
  expect(examScores).toStrictEqual([{ ...score, extraTime: 'untimed' }, { ...score, extraTime: 50 }, score]);
}, 20_000);

const unknownChoices = ['=1+1', 75, '50', {}, null];

test.each(unknownChoices)('a result with the extra time %j keeps its score', (extraTime) => {
  expect(readResult({ ...standard, extraTime })).toStrictEqual(standard);
});

test.each(unknownChoices)('a progress file with the extra time %j keeps its score', (extraTime) => {
  const file = { drydock: 'progress', lessons: {}, exams: [{ paper: 'exam/cka/a', score: 71, extraTime }] };
  expect(readStudent(JSON.stringify(file), []).exams).toEqual(['CKA paper a: 71%']);
});
