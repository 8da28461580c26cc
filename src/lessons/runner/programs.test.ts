import { expect, test, vi } from 'vitest';
import type { Cluster } from '../../cluster/cluster.ts';
import { readFolder } from '../format/folder.ts';
import { applySolution } from '../testing/apply-solution.ts';
import { memoryRecords } from '../testing/record-host.ts';
import { LessonRun, type RunHost } from './run.ts';

const files = new Map([
  [
    'lesson.md',
    '---\ntitle: Code\nsummary: Run it.\nminutes: 1\n---\n## One\n\n- [ ] `ran` Run it.\n- [ ] `next` Go on.\n',
  ],
  ['files/mine.ts', ''],
  ['solution/done.ts', 'const answer: number = 42;'],
  ['solution/steps.txt', 'run done.ts\nstop program\n'],
]);

function setUp(id: string, records = memoryRecords()) {
  const programs = { run: vi.fn(), stop: vi.fn() };
  const put = vi.fn();
  const trace = { subscribe: () => () => {}, events: () => [] };
  const cluster = {
    programs,
    trace,
    conductor: { state: { waiting: [] } },
    clock: { now: () => 0 },
  } as unknown as Cluster;
  const later = () => () => {};
  const host = { ...records.hostIn(), cluster, put, later } as unknown as RunHost;
  const same = (words: string) => words;
  const run = new LessonRun({ lesson: readFolder(id, files), checks: {} }, host, { block: same, inline: same });
  return { run, programs, put, cluster };
}

async function showMe(id: string) {
  const { run, programs, put } = setUp(id);
  await applySolution(run);
  return { programs, put, error: run.view.solution?.error };
}

test("a bundled lesson's script replaces, runs and stops its program", async () => {
  const { programs, put, error } = await showMe('code');
  const text = files.get('solution/done.ts');
  expect(error).toBe('');
  expect(put).toHaveBeenCalledWith({ name: 'mine.ts', text });
  expect(programs.run).toHaveBeenCalledWith('mine.ts', text);
  expect(programs.stop).toHaveBeenCalledWith('mine.ts');
});

test("a replay of passed tasks runs the solution, and keeps the learner's text", async () => {
  const records = memoryRecords();
  records.begin('code', { passed: ['ran'] });
  records.hostIn().keep('lesson-state/code', { started: true, passed: [] });
  const { run, programs, put } = setUp('code', records);
  await run.begin();
  run.close();
  expect(run.view.error).toBe('');
  expect(programs.run).toHaveBeenCalledOnce();
  expect(put).not.toHaveBeenCalled();
});

test.each(['~code', 'course.code'])('the lesson %s cannot run code', async (id) => {
  const { programs, error } = await showMe(id);
  expect(error).toBe('only a bundled lesson can run or stop a program');
  expect(programs.run).not.toHaveBeenCalled();
});

test('no program runs if its file cannot be written', async () => {
  const { run, programs, put } = setUp('code');
  put.mockRejectedValue(new Error('mine.ts: No space left on device'));
  await applySolution(run);
  expect(run.view.solution).toMatchObject({ stage: 'stopped', error: 'mine.ts: No space left on device' });
  expect(programs.run).not.toHaveBeenCalled();
});

test('a read-only tab, which records nothing, does not reveal the program', async () => {
  const { run, put, cluster } = setUp('code');
  Object.assign(cluster, { readOnly: true });
  await applySolution(run);
  expect(run.view.solution).toMatchObject({
    stage: 'asking',
    steps: [{ parts: [] }],
    error: expect.stringContaining('only follows'),
  });
  expect(put).not.toHaveBeenCalled();
});
