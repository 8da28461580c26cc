import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { checksum } from '../../base/lib/encoding/checksum.ts';
import { notStarted } from '../../cluster/learner/progress.ts';
import { stubBrowser } from '../../cluster/storage/testing/browser.ts';
import type { Features } from '../state/features.ts';

beforeEach(() => {
  vi.resetModules();
  stubBrowser();
});
afterEach(() => {
  vi.useRealTimers().unstubAllGlobals();
  vi.resetModules();
});

const storage = () => import('../../cluster/storage/index.ts');

async function editProgram(): Promise<void> {
  const { updateProgram } = await import('../../cluster/storage/learner/programs.ts');
  await updateProgram('operator', ({ versions }) =>
    versions.push({ lesson: 'assignment-operator', source: 'edited', saved: 1, origin: 'My sandbox' }),
  );
}

test.each<[string, (names: string[], starter: Uint8Array) => unknown]>([
  ['an assignment program', editProgram],
  ['lesson progress', async () => (await storage()).lessonProgress.add('pods', notStarted)],
  ['an exam result', async () => (await storage()).examResults.set('a', {})],
  ['a file', (names) => names.push('notes.txt')],
  ['an edited starter file', (_, starter) => starter.fill(1)],
])('persistent storage is requested only once there is %s, and a refusal is shown', async (_, work) => {
  const persist = vi.fn(async () => false);
  Object.assign(navigator, { storage: { persisted: async () => false, persist } });
  const { protectOwnWork } = await import('./own-work.ts');
  const [names, bytes] = [['starter.txt'], new Uint8Array(1)];
  (await storage()).writeStored('files/course', { 'starter.txt': checksum(bytes) });
  const page = { connection: {}, files: { names, get: () => ({ bytes }) } } as unknown as Features;
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  const protecting = protectOwnWork(page);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(persist).not.toHaveBeenCalled();
  await work(names, bytes);
  await vi.advanceTimersByTimeAsync(2000);
  await protecting;
  expect(persist).toHaveBeenCalledOnce();
  expect(page.connection.persisted).toBe(false);
});
