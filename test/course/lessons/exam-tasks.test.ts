// Solves one task of each exam domain. `npm run exams:check` runs every script of every task.

import { describe, expect, test } from 'vitest';
import { loadTaskFolder } from '../../../scripts/lib/lesson-folders.ts';
import { curricula, type ExamName, examNames } from '../../../src/lessons/exams/curricula.ts';
import { createPaper } from '../../../src/lessons/exams/paper.ts';
import { simulateExam } from '../../../src/lessons/exams/testing/simulated.ts';
import { verifyScript } from '../../../src/lessons/exams/verify.ts';

const samples: Record<ExamName, string[]> = {
  ckad: ['scheduled-cronjob', 'kustomize-overlay', 'add-probes', 'secret-credentials', 'repair-service'],
  cka: ['etcd-snapshot', 'dedicated-node', 'restrict-traffic', 'storage-class', 'node-not-ready'],
};

describe.each(examNames)('%s', (exam) => {
  test('the samples cover every domain', async () => {
    const templates = await Promise.all(samples[exam].map((id) => loadTaskFolder(id)));
    expect(templates.map(({ domains }) => domains[exam])).toEqual(Object.keys(curricula[exam].domains));
  });

  test.each(samples[exam])(
    '%s earns no marks untouched, and full marks once solved',
    { timeout: 300_000 },
    async (id) => {
      const [task] = createPaper([await loadTaskFolder(id)], exam, '1');
      await simulateExam(exam, 1, (host) => verifyScript(task!, 'solution/steps.txt', host, 20), [task!.template]);
    },
  );
});
