import { expect, test } from 'vitest';
import { checksOf } from '../checks/evaluate.ts';
import { readFolder } from '../format/folder.ts';
import { simulateScenario } from '../testing/simulated.ts';
import { planScenarios } from '../verify/scenarios.ts';
import { markPaper } from './marking.ts';
import { createPaper, drawTasks } from './paper.ts';
import { setUpPaper } from './set-up.ts';
import { readTemplate } from './template.ts';
import { simulateExam } from './testing/simulated.ts';

const header = '---\ntitle: T\nsummary: S\nminutes: 3\ncluster: kubeadm-bare\n';

test('a lesson runs without an API server', async () => {
  const lesson = readFolder(
    'bare',
    new Map([
      ['lesson.md', `${header}---\n\n## Step\n\n- [ ] \`a\` A\n  - check: node01:/root/a\n`],
      ['solution/steps.txt', 'ssh node01 touch /root/a\nwait a\n'],
    ]),
  );
  const checks = checksOf(lesson);
  const solution = planScenarios(lesson, checks, false).scenarios.find(({ kind }) => kind === 'solution');
  await expect(simulateScenario({ lesson, checks }, solution!, 1)).resolves.toBeUndefined();
}, 60_000);

test('a task on bare machines is in no paper, and is marked without an API server', async () => {
  const text = `${header}domains: {cka: architecture}\n---\n\n## Task\n\n- [ ] \`a\` A\n  - check: Node/controlplane\n`;
  const templates = [readTemplate('bare', new Map([['lesson.md', text]]))];
  expect(drawTasks(templates, 'cka', '1')).toEqual([]);
  const tasks = createPaper(templates, 'cka', '1');
  await simulateExam(
    'cka',
    1,
    async (host) => {
      await setUpPaper(tasks, host);
      expect(await markPaper(tasks, host, 1000)).toMatchObject([[{ found: 'There is no API server yet.' }]]);
    },
    templates,
  );
}, 60_000);
