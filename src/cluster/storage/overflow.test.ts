import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { stubBrowser } from './testing/browser.ts';

let faults: ReturnType<typeof stubBrowser>;
beforeEach(() => {
  faults = stubBrowser();
  vi.stubGlobal('addEventListener', () => {});
});
afterEach(() => {
  vi.unstubAllGlobals();
  vi.resetModules();
});

async function openTab() {
  vi.resetModules();
  await (await import('./enter.ts')).enterSandbox();
  return {
    ...(await import('./backup/learner.ts')),
    ...(await import('./overflow.ts')),
    ...(await import('./settings.ts')),
    ...(await import('./site-storage.ts')),
  };
}

/** Leaves IndexedDB working. */
const fillLocalStorage = () =>
  vi.spyOn(localStorage, 'setItem').mockImplementation(() => {
    throw new DOMException('full', 'QuotaExceededError');
  });

const key = 'drydock/lesson/probes';
const record = (...passed: string[]) => JSON.stringify({ format: 4, passed });

test.each([key, 'drydock/lesson-state/probes', 'drydock/exam-sitting', 'drydock/exam-results/a', 'drydock/class'])(
  '%s survives a reload while localStorage is full, and moves there once it has room',
  async (name) => {
    localStorage.setItem(name, '"old"');
    const full = fillLocalStorage();
    const first = await openTab();
    expect([first.writeSetting(name, '"new"'), first.writeSetting('drydock/rewind', '1')]).toEqual([true, false]);
    await first.syncOverflow();
    const second = await openTab();
    expect([second.readSetting(name), second.overflowState()]).toEqual(['"new"', 'stored']);
    full.mockRestore();
    await second.drainOverflow();
    await second.syncOverflow();
    expect([localStorage.getItem(name), second.overflowState()]).toEqual(['"new"', 'empty']);
  },
);

test('if IndexedDB is full too, the work is reported as unsaved, and a backup has it', async () => {
  const tab = await openTab();
  faults.inject({ fault: 'full', at: 0 });
  tab.writeSetting(key, record('x'));
  tab.writeSetting('drydock/exam-results/a', '{"paper":"p"}');
  await tab.syncOverflow();
  expect(tab.overflowState()).toBe('unsaved');
  expect(await tab.learnerData.progress.data.export()).toMatchObject({ settings: { [key]: record('x') } });
  expect(await tab.learnerData.examResults.data.export()).toEqual({ a: { paper: 'p' } });
  faults.inject();
  await tab.drainOverflow();
  await tab.syncOverflow();
  expect([localStorage.getItem(key), tab.overflowState()]).toEqual([record('x'), 'empty']);
});

test('a held value neither replaces a newer one nor returns after it is deleted', async () => {
  const tab = await openTab();
  const full = fillLocalStorage();
  for (const name of [key, 'drydock/class']) tab.writeSetting(name, record('x'));
  await tab.syncOverflow();
  full.mockRestore();
  localStorage.setItem(key, record('x', 'y'));
  tab.siteStorage.removeItem('drydock/class');
  await tab.syncOverflow();
  const next = await openTab();
  await next.syncOverflow();
  expect([key, 'drydock/class'].map(next.readSetting)).toEqual([record('x', 'y'), null]);
});
