import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { changesOf, Database } from './database.ts';
import { stubBrowser } from './testing/browser.ts';

type Schema = { lists: string[] };
const { put, update } = changesOf<Schema>();
const adding = (item: string, key = 'a') => update('lists', key, (list = []) => [...list, item].sort());

let faults: ReturnType<typeof stubBrowser>;
const tabs: Database<Schema>[] = [];

async function openTab(): Promise<Database<Schema>> {
  const tab = new Database<Schema>(['lists']);
  tabs.push(tab);
  await tab.open('test');
  return tab;
}

const stored = async () => Object.fromEntries((await openTab()).entries('lists'));

beforeEach(() => {
  faults = stubBrowser();
});

afterEach(() => {
  for (const tab of tabs.splice(0)) tab.close();
  vi.unstubAllGlobals();
});

test('opening creates no database', async () => {
  await openTab();
  expect(await indexedDB.databases()).toEqual([]);
});

test('a write before the records have been read replaces nothing', async () => {
  await (await openTab()).commit([adding('x')]);
  const opening = openTab();
  tabs.at(-1)!.write(put('lists', 'a', []));
  await (await opening).flush();
  expect(await stored()).toEqual({ a: ['x'] });
});

test('a write shows at once, and two tabs that update one record lose nothing', async () => {
  const [one, other] = [await openTab(), await openTab()];
  const onChange = vi.fn();
  one.subscribe(onChange);
  one.write(adding('x'));
  other.write(adding('y'));
  expect(one.get('lists', 'a')).toEqual(['x']);
  await expect.poll(() => [one, other].map((tab) => tab.get('lists', 'a')?.join())).toEqual(['x,y', 'x,y']);
  expect(onChange).toHaveBeenCalledWith(['lists', 'a'], false);
});

test('on a full disk, writes wait in memory, and are stored once when there is room', async () => {
  const tab = await openTab();
  await tab.commit([adding('x')]);
  faults.inject({ fault: 'full', at: 0 });
  tab.write(adding('y'));
  tab.write(adding('z'));
  expect(await tab.flush()).toBe(false);
  await tab.refresh();
  expect([tab.get('lists', 'a'), await stored()]).toEqual([['x', 'y', 'z'], { a: ['x'] }]);
  expect(tab.failure).toMatchObject({ name: 'QuotaExceededError' });
  faults.inject();
  expect(await tab.flush()).toBe(true);
  expect([tab.failure, await stored()]).toEqual([undefined, { a: ['x', 'y', 'z'] }]);
});

test('a commit that fails changes nothing, and one that only deletes works on a full disk', async () => {
  const tab = await openTab();
  await tab.commit([adding('x'), adding('x', 'b')]);
  faults.inject({ fault: 'full', at: 0 });
  await expect(tab.commit([put('lists', 'a', undefined), adding('y', 'b')])).rejects.toThrow();
  expect(Object.fromEntries(tab.entries('lists'))).toEqual({ a: ['x'], b: ['x'] });
  tab.write(adding('waits'), adding('waits', 'b'));
  await tab.commit([put('lists', 'a', undefined)]);
  faults.inject();
  await tab.flush();
  expect(await stored()).toEqual({ b: ['waits', 'x'] });
});

test('work under the lock sees what the previous holder stored', async () => {
  const increment = async (tab: Database<Schema>) =>
    tab.exclusively(() => tab.commit([put('lists', 'a', [...(tab.get('lists', 'a') ?? []), 'x'])]));
  await Promise.all([await openTab(), await openTab(), await openTab()].map(increment));
  expect(await stored()).toEqual({ a: ['x', 'x', 'x'] });
});
