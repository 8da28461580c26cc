import { afterEach, expect, test, vi } from 'vitest';
import { openIndexedDbDisk } from '../../../base/env/worker/indexeddb-disk.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { stubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { addOldEntry } from '../../../cluster/storage/testing/entries.ts';
import type { TaskTemplate } from '../../../lessons/exams/template.ts';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.resetModules();
});

test('the next practice task deletes only disposable practice sandboxes that no tab has open', async () => {
  vi.resetModules();
  stubBrowser();
  const { lockNameOf } = await import('../../../cluster/browser/page-lock.ts');
  const { keepSandbox, listSandboxes, renameSandbox } = await import('../../../cluster/storage/sandboxes/list.ts');
  const { createExamSandbox, disposeOfOtherPracticeSandboxes } = await import('./papers.ts');
  const start = (selection = 'task') => createExamSandbox({ exam: 'ckad', seed: 'a', selection });
  await start();
  const [renamed, kept, open, paper] = [await start(), await start(), await start(), await start('')];
  renameSandbox(renamed, 'CKAD practice task - KEEP');
  keepSandbox(kept);
  void navigator.locks.request(lockNameOf(open), () => new Promise(() => {}));
  await disposeOfOtherPracticeSandboxes();
  expect(new Set(listSandboxes().map(({ id }) => id))).toEqual(new Set([renamed, kept, open, paper]));
}, 20_000);

test.each([
  ['add-probes', 'CKAD practice task: Add health probes'],
  ['', 'CKAD paper a'],
])(
  'only a practice sandbox is named after its task: "%s"',
  async (selection, title) => {
    stubBrowser();
    const { findSandbox } = await import('../../../cluster/storage/sandboxes/list.ts');
    const { createExamSandbox } = await import('./papers.ts');
    const id = await createExamSandbox({ exam: 'ckad', seed: 'a', selection }, [
      { title: 'Add health probes' } as TaskTemplate,
    ]);
    expect(findSandbox(id)?.title).toBe(title);
  },
  20_000,
);

test.each([
  ['', 50, 50],
  ['~', 'untimed', 'untimed'],
  ['add-probes', 50, undefined],
] as const)(
  'only the sandbox of a paper stores the extra time: "%s"',
  async (selection, chosen, stored) => {
    stubBrowser();
    const { requireSandbox } = await import('../../../cluster/storage/sandboxes/list.ts');
    const { createExamSandbox, storedSitting } = await import('./papers.ts');
    const id = await createExamSandbox({ exam: 'ckad', seed: 'a', selection }, [], chosen);
    expect(storedSitting(requireSandbox(id)).extraTime).toBe(stored);
  },
  20_000,
);

test.each([
  ['', false],
  ['add-probes', false],
  ['~', true],
  ['~~a.b', true],
  ['~task', true],
])(
  'only a paper with imported tasks is foreign: "%s"',
  async (selection, foreign) => {
    stubBrowser();
    const { requireSandbox } = await import('../../../cluster/storage/sandboxes/list.ts');
    const { createExamSandbox } = await import('./papers.ts');
    expect(requireSandbox(await createExamSandbox({ exam: 'ckad', seed: 'a', selection })).foreign).toBe(foreign);
  },
  20_000,
);

test('a marked paper with a long sitting is still finished if an earlier release archived its settings', async () => {
  stubBrowser();
  const { openPage } = await import('../../../cluster/storage/testing/page.ts');
  const { unfinishedPapers } = await import('./papers.ts');
  const start = async (isMarked: boolean) => {
    const id = `sandbox-${isMarked}`;
    addOldEntry(id, { slot: 'lesson', isolated: true, owner: 'exam/ckad/a/~' });
    const tasks = Array.from({ length: 16 }, (_, i) => `~task-${i}`);
    const origins = Object.fromEntries(tasks.map((title) => [title, { source: 'tasks.zip', title, digest: 'abc' }]));
    const archive = openIndexedDbDisk(`drydock-data/${id}/settings`);
    await archive.put('drydock/exam-sitting', toBytes(JSON.stringify({ tasks, origins, isMarked })));
    localStorage.setItem(`${id}/drydock/exam-sitting`, '@');
    return id;
  };
  const [, running] = [await start(true), await start(false)];
  await openPage();
  expect(unfinishedPapers().map(({ sandbox }) => sandbox.id)).toEqual([running]);
}, 20_000);
