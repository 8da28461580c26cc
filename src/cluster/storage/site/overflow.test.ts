import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { stubBrowser } from '../testing/browser.ts';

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
  await (await import('../sandboxes/enter.ts')).enterSandbox();
  return {
    ...(await import('../backup/learner.ts')),
    ...(await import('./overflow.ts')),
    ...(await import('../sandboxes/settings.ts')),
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

test('a value in the overflow store does not overwrite a newer one or reappear after deletion', async () => {
  const names = ['drydock/exam-sitting', 'drydock/class'] as const;
  const tab = await openTab();
  const full = fillLocalStorage();
  for (const name of names) tab.writeSetting(name, '"held"');
  await tab.syncOverflow();
  full.mockRestore();
  localStorage.setItem(names[0], '"newer"');
  tab.siteStorage.removeItem(names[1]);
  await tab.syncOverflow();
  const next = await openTab();
  await next.syncOverflow();
  expect(names.map((name) => next.readSetting(name))).toEqual(['"newer"', null]);
});

test('progress in the overflow store is merged with progress that another tab writes to localStorage', async () => {
  localStorage.setItem(key, record('x'));
  const tab = await openTab();
  const full = fillLocalStorage();
  tab.writeSetting(key, record('x', 'y'));
  await tab.syncOverflow();
  full.mockRestore();
  localStorage.setItem(key, record('x', 'z'));
  const passedIn = (text: string | null) => JSON.parse(text ?? '').passed;
  expect(passedIn(tab.readSetting(key))).toEqual(['x', 'y', 'z']);
  await (await openTab()).syncOverflow();
  expect(passedIn(localStorage.getItem(key))).toEqual(['x', 'y', 'z']);
});

test('a tab gets storage events for overflow writes and deletions by other tabs, but not for its own', async () => {
  const [writer, reader] = [await openTab(), await openTab()];
  fillLocalStorage();
  const seen: string[] = [];
  for (const [role, tab] of Object.entries({ writer, reader }))
    tab.overflowEvents.addEventListener('storage', (event) => {
      const { key: name } = event as StorageEvent;
      seen.push(`${role} ${name} ${tab.readSetting(name ?? '')}`);
    });
  const sync = () => writer.syncOverflow().then(reader.syncOverflow).then(reader.syncOverflow);
  writer.writeSetting('drydock/class', '1');
  await sync();
  writer.siteStorage.removeItem('drydock/class');
  await sync();
  expect(seen).toEqual(['reader drydock/class 1', 'reader drydock/class null']);
});
