import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { stubBrowser } from '../../../cluster/storage/testing/browser.ts';

// Only the list of files is tested, so the assignment has no stages.
vi.mock('./worker-runner.ts', () => ({
  WorkerRunner: class {
    stages = async () => [];
    cancel() {}
  },
}));
vi.mock('../../common/announce.ts');

beforeEach(() => {
  vi.resetModules();
  stubBrowser();
});
afterEach(() => void vi.unstubAllGlobals());

const upload = (name: string, lastModified: number) => ({ name, file: new File(['code'], name, { lastModified }) });

test('a second file with the same name and text gets a row, or waits for the teacher', async () => {
  const { classRun: run } = await import('./class-run.svelte.ts');
  await run.add([upload('operator.ts', 1), upload('operator.ts', 1), upload('notes.md', 1)], ['operator']);
  await run.add([upload('operator.ts', 2)], ['operator']);
  expect([run.entries.length, run.repeated, run.skipped]).toEqual([3, [], ['notes.md']]);

  await run.add([upload('operator.ts', 2)], ['operator']);
  expect([run.entries.length, run.repeated.length]).toEqual([3, 1]);
  await run.addRepeated();
  expect([run.entries.length, run.repeated.length, run.waiting]).toEqual([4, 0, 0]);
});
