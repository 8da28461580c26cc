import { expect, test } from 'vitest';
import type { LessonView } from './catalog.ts';
import { isStepDone } from './step-progress.ts';
import { isSpoiler, needsOf, viewOf } from './steps.ts';

const link = (to: string) => `<button data-go="${to}">link</button>`;
const command = (line: string) => `<pre><code>${line}<button data-run="${line}"></button></code></pre>`;

test.each([
  ['Only text.', [], undefined],
  [command('kubectl apply -f db.yaml'), ['terminal'], 'db.yaml'],
  ['Edit <code>db.yaml</code>, then <code>api.yaml</code>.', ['editor'], 'db.yaml'],
  [link('db.yaml') + command('ls') + link('db.yaml#spec'), ['editor', 'terminal'], 'db.yaml#spec'],
  [link('db.yaml') + link('api.yaml#spec'), ['editor'], 'db.yaml'],
  [link('timeline:db') + link('show:etcd-1'), ['timeline', 'picture'], undefined],
])('the panes and file needed by %s', (html, panes, file) => {
  const step = { title: '', notes: '', tasks: [], blocks: [{ html }] };
  expect(needsOf(step, ['api.yaml', 'db.yaml'])).toEqual({ panes, file });
});

test('links to views are distinguished from links to objects and processes', () => {
  expect(viewOf('show:raft')?.id).toBe('raft');
  expect(viewOf('show:mesh/traces')).toEqual({ id: 'mesh', detail: 'traces' });
  for (const to of ['show:etcd-1', 'show:Pod/raft', 'timeline:raft', undefined]) expect(viewOf(to)).toBeUndefined();
});

test('an optional task does not hide the recap of a completed exercise', () => {
  const steps = [{ tasks: [{ state: 'open' }] }, { tasks: [], blocks: [] }];
  const recap = (state: string) => {
    const view = { isPractice: true, state, step: 1, steps } as unknown as LessonView;
    return { isHidden: isSpoiler(view, 1), isDone: isStepDone(view, 1) };
  };
  expect(recap('running')).toEqual({ isHidden: true, isDone: false });
  expect(recap('done')).toEqual({ isHidden: false, isDone: true });
});

test('in a completed lesson, a later step is done unless it has an unanswered question', () => {
  const steps = [[], [{ html: '' }], [{ question: { chosen: 0 } }], [{ question: {} }]].map((blocks) => ({
    blocks,
    tasks: [],
  }));
  const done = (state: string) =>
    steps.map((_, i) => isStepDone({ state, step: 0, steps } as unknown as LessonView, i));
  expect(done('running')).toEqual([true, false, false, false]);
  expect(done('done')).toEqual([true, true, true, false]);
});

test.each([[[]], [[{ state: 'passed' }]]])(
  'a step with the tasks %j is not done while a quiz answer is wrong',
  (tasks) => {
    const isDone = (kind: string, chosen: number) => {
      const blocks = [{ question: { kind, chosen, choices: [{ right: false }, { right: true }] } }];
      return isStepDone({ state: 'done', step: 0, steps: [{ blocks, tasks }] } as unknown as LessonView, 0);
    };
    expect([isDone('quiz', 0), isDone('quiz', 1), isDone('predict', 0)]).toEqual([false, true, true]);
  },
);
