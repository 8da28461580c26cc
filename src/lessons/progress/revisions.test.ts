import { expect, test } from 'vitest';
import { oldAttempt, oldProgress } from '../../cluster/storage/testing/old-progress.ts';
import { readFolder } from '../format/folder.ts';
import { viewLesson } from '../render/view.ts';
import { memoryRecords } from '../testing/record-host.ts';
import { LessonRecord } from './record.ts';
import { addedTasks, requiredTasks } from './revisions.ts';

const added = (revision: number) => `<!-- added in revision ${revision} -->`;
const quiz = (question: string) => `### Quiz: ${question}\n- (x) yes\n- ( ) no\n`;
const text = `---\ntitle: T\nsummary: S\nminutes: 1\n---
## Third ${added(3)}
- [ ] \`c\` C
## Second ${added(2)}
${quiz('inner')}
## First
Text.
${quiz(`new ${added(2)}`)}
More text.
${quiz('one')}
${quiz('two')}
- [ ] \`a\` A
- [ ] \`b\` B ${added(2)}
`;
const lesson = readFolder('own', new Map([['lesson.md', text]]));
const open = (stored: object) => viewLesson(lesson, oldAttempt(stored), { block: String, inline: String });

test('steps and answers keep their meaning through two revisions', () => {
  expect([0, 1, 2].map((step) => lesson.steps[open({ step, passed: ['a'] }).step]?.title)).toEqual([
    'First',
    'Second',
    'Third',
  ]);
  expect(open({}).step).toBe(0);
  const blocks = open({ answers: { '1.1': 0, '1.2': 1, '2.0': 1 } }).steps.flatMap((step) => step.blocks);
  const answers = blocks.flatMap((block) =>
    'question' in block ? `${block.question.ask} ${block.question.chosen}` : [],
  );
  expect(answers).toEqual(['inner 1', 'new undefined', 'one 0', 'two 1']);
});

test('a task is required unless it was added after the first one passed', () => {
  const required = (stored: object) =>
    requiredTasks({ tasks: [['c'], ['a', 'b']], added: addedTasks(lesson.steps) }, oldAttempt(stored)).join('');
  const after = (stored: object) => {
    const { progress, hostIn } = memoryRecords();
    progress.add('own', oldProgress(stored));
    const record = new LessonRecord('own', hostIn());
    record.pass(['b'], 3);
    return required(record.progress);
  };
  expect([required({}), required({ passed: ['a'], revision: 2 }), required({ passed: ['a'] })]).toEqual([
    'cab',
    'ab',
    'a',
  ]);
  // An optional task counts once it has passed, and makes no other one required.
  expect([after({ format: 3, passed: ['a'] }), after({ format: 3 })]).toEqual(['ab', 'cab']);
});
