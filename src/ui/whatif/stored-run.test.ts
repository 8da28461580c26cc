import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { openIndexedDbDisk } from '../../base/env/worker/indexeddb-disk.ts';
import { whatIfDiskOf } from '../../cluster/storage/names.ts';
import { deleteSandbox } from '../../cluster/storage/sandboxes/delete.ts';
import { stubBrowser } from '../../cluster/storage/testing/browser.ts';
import { addEntry } from '../../cluster/storage/testing/entries.ts';
import { notModelledLists } from '../../experiments/whatif/text/notes.ts';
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
  expect(await indexedDB.databases()).toHaveLength(1);
  addEntry('sandbox-1');
  await deleteSandbox('sandbox-1');
  expect(await indexedDB.databases()).toEqual([]);
});

test.each(['{', 'null', JSON.stringify({ format: 3, run })])('the record %.14s reads as no run', async (text) => {
  await openIndexedDbDisk(whatIfDiskOf('sandbox-1')).put('last-run', new TextEncoder().encode(text));
  expect(await readStoredRun('sandbox-1')).toBeUndefined();
});

test('a run of format 1 does not claim that what it left out has no effect, even if it is stored again', async () => {
  const bytes = new TextEncoder().encode(JSON.stringify({ format: 1, run }));
  await openIndexedDbDisk(whatIfDiskOf('sandbox-1')).put('last-run', bytes);
  await storeRun('replay', (await readStoredRun('sandbox-1'))!);
  const { report } = (await readStoredRun('replay'))!;
  expect(report).toMatchObject(run.report);
  expect(notModelledLists(report).at(-1)?.heading).toBe('Not modelled, and not checked by this earlier run');
});

test('when storage is full, no older run comes back', async () => {
  await storeRun('sandbox-1', runOf({}));
  faults.inject({ fault: 'full', at: 0 });
  expect(await storeRun('sandbox-1', run)).toBe(false);
  expect(await readStoredRun('sandbox-1')).toBeUndefined();
});
