import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { whatIfDiskOf } from '../../cluster/storage/names.ts';
import { databasesOf } from '../../cluster/storage/stores.ts';
import { stubBrowser } from '../../cluster/storage/testing/browser.ts';
import { openIndexedDbDisk } from '../../env/worker/indexeddb-disk.ts';
import { readStoredRun, storeRun } from './stored-run.ts';
import { down, runOf, webService } from './testing/runs.ts';

let faults: ReturnType<typeof stubBrowser>;
beforeEach(() => {
  faults = stubBrowser();
});
afterEach(() => void vi.unstubAllGlobals());

const run = runOf({ 'Lose node-1': { [webService]: down } });

test('a run is stored in a database that is deleted with its sandbox', async () => {
  expect(await storeRun('sandbox-1', run)).toBe(true);
  expect(await readStoredRun('sandbox-1')).toEqual(run);
  expect(await readStoredRun('sandbox-2')).toBeUndefined();
  const databases = await indexedDB.databases();
  expect(databases).toHaveLength(1);
  expect(databasesOf('sandbox-1')).toContain(databases[0]?.name);
});

test.each(['{', 'null', JSON.stringify({ format: 2, run })])('the record %.14s reads as no run', async (text) => {
  await openIndexedDbDisk(whatIfDiskOf('sandbox-1')).put('last-run', new TextEncoder().encode(text));
  expect(await readStoredRun('sandbox-1')).toBeUndefined();
});

test('when storage is full, no older run comes back', async () => {
  await storeRun('sandbox-1', runOf({}));
  faults.inject({ fault: 'full', at: 0 });
  expect(await storeRun('sandbox-1', run)).toBe(false);
  expect(await readStoredRun('sandbox-1')).toBeUndefined();
});
