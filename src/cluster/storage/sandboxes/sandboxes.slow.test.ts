import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { databaseNames } from '../../../base/env/indexeddb-connection.ts';
import { randomHex, randomInt, seededRandom } from '../../../base/env/random.ts';
import { openIndexedDbDisk } from '../../../base/env/worker/indexeddb-disk.ts';
import type { WorkerCluster } from '../../browser/worker-cluster.ts';
import { type SandboxContent, sizeOfData, unpackSandbox } from '../../sandbox/sandbox-file.ts';
import { openSandboxFiles } from '../files/files.ts';
import { lessonProgress } from '../learner/progress.ts';
import { records } from '../learner/records.ts';
import { PageStorage } from '../page-storage.ts';
import { exportSandbox } from '../sandbox-file/export.ts';
import { addSandbox, createSandbox, duplicateSandbox, importSandbox, writeContent } from '../sandbox-file/import.ts';
import { type Fault, stubBrowser } from '../testing/browser.ts';
import { closePage } from '../testing/close-page.ts';
import { openPage } from '../testing/page.ts';
import { fileWith, linkWith, markerOf, writeOldSandbox, writeSetAside } from '../testing/profile.ts';
import { collectLeftovers, deleteSandbox } from './delete.ts';
import { findSandbox, listSandboxes, requireSandbox } from './list.ts';
import { homeSandbox, selectSandbox } from './navigation.ts';
import { settingsOf, storeSettings } from './settings.ts';
import { NoSpaceError, sizeOfSandbox } from './space.ts';

afterEach(() => void vi.unstubAllGlobals());

const storageOf = (name: string) => new PageStorage({ config: { name } } as WorkerCluster);
const markers = async () => (await Promise.all(listSandboxes().map(markerOf))).sort();
const importFile = async (marker: string) => importSandbox(await fileWith(marker), { title: marker });

async function storedNames(): Promise<string[]> {
  const keys = (['claims', 'sandboxSettings'] as const).flatMap((store) => records.entries(store).map(([key]) => key));
  return [...Object.keys(localStorage), ...keys, ...(await databaseNames())];
}

/** Loads the page, which lists no sandbox of its own, and runs its maintenance. */
async function reload(): Promise<void> {
  await openPage({ enters: false });
  await collectLeftovers();
}

interface Scenario {
  run(): Promise<unknown>;
  /** The markers of the sandboxes besides "main": if the operation has no effect, and if it succeeds. */
  before: string[];
  after: string[];
  /** Runs once the fault is over. */
  check?(): Promise<void>;
}

const scenarios: Record<string, (marker: string) => Promise<Scenario>> = {
  async open(marker) {
    const file = await fileWith(marker);
    return { run: () => storageOf('drydock').open(file), before: [], after: [marker] };
  },
  async save() {
    let file: Blob | undefined;
    return {
      async run() {
        file = await storageOf('drydock').save();
      },
      before: [],
      after: [],
      async check() {
        stubBrowser();
        if (file) expect(await markerOf(await importSandbox(file, { title: '' }))).toBe('main');
      },
    };
  },
  duplicate: async () => ({ run: () => duplicateSandbox('drydock'), before: [], after: ['main'] }),
  async delete(marker) {
    const { id } = await importFile(marker);
    return { run: () => deleteSandbox(id), before: [marker], after: [] };
  },
  async 'delete from format 1'(marker) {
    await writeOldSandbox(marker, 'lesson');
    await reload();
    return { run: () => deleteSandbox(`separate-${marker}`), before: [marker], after: [] };
  },
};

const seed = Number(process.env['SEED'] ?? 1);

describe.each(Object.entries(scenarios))(`%s, seed ${seed}`, (operation, prepare) => {
  test.each<Fault>(['quota', 'crash'])(
    'every sandbox is whole after a %s fault at each write',
    async (fault) => {
      const random = seededRandom(seed);
      for (let at = 0, reached = true; reached; at++) {
        const faults = stubBrowser();
        await writeOldSandbox('main');
        localStorage.setItem('drydock/lesson/own', '{"passed":["task"]}');
        await reload();
        const { run, before, after, check } = await prepare(randomHex(random, 8));
        faults.inject({ fault: fault === 'quota' && randomInt(random, 2) ? 'full' : fault, at });
        const error = await run().then(
          () => undefined,
          (thrown: Error) => thrown,
        );
        reached = faults.count > at;
        if (error && (!reached || error.name === 'AssertionError')) throw error;
        if (operation.startsWith('delete') && fault === 'quota') expect(error, 'needs no space').toBeUndefined();
        else if (!reached && operation !== 'save') expect(at).toBeGreaterThan(0);

        // The next page load crashes too, and the one after it succeeds.
        faults.inject({ fault: 'crash', at: randomInt(random, 8) });
        closePage();
        await reload().catch(() => {});
        faults.inject();
        await reload();

        const allowed = (error ? [before, after] : [after]).map((others) => [...others, 'main']);
        expect(allowed, `operation ${at}`).toContainEqual(await markers());
        expect(lessonProgress.get('own').attempts['']?.passed).toEqual(['task']);
        const ids = (await storedNames()).flatMap((name) => /(sandbox|separate)-\w+/.exec(name)?.[0] ?? []);
        expect(
          ids.filter((id) => !findSandbox(id)),
          `leftovers of operation ${at}`,
        ).toEqual([]);
        await check?.();
      }
    },
    60_000,
  );
});

describe('sandboxes', () => {
  let faults: ReturnType<typeof stubBrowser>;
  beforeEach(async () => {
    faults = stubBrowser();
    await writeOldSandbox('main');
    await reload();
  });

  test('a file includes files in localStorage that are not migrated for lack of space', async () => {
    localStorage.setItem('drydock/file/late.txt', '"late"');
    const put = vi.spyOn(IDBObjectStore.prototype, 'put').mockImplementation(() => {
      throw new DOMException('', 'QuotaExceededError');
    });
    await reload().finally(() => put.mockRestore());
    const { entries = [] } = await unpackSandbox(await exportSandbox('drydock'));
    expect(entries.filter(({ content }) => content).map(({ path }) => path)).toEqual([
      '/home/you/a.txt',
      '/home/you/late.txt',
    ]);
  });

  test('saving warns if the page could not load its stored files', async () => {
    const open = vi.spyOn(indexedDB, 'open').mockImplementation(() => {
      throw new Error('connection lost');
    });
    await openSandboxFiles();
    open.mockRestore();
    const onWarning = vi.fn();
    await exportSandbox('drydock', { onWarning });
    expect(onWarning).toHaveBeenCalledWith(expect.stringContaining('may be missing'));
  });

  test.each([
    ['/manifests', '/manifests on node-1 is not in the file'],
    ['images.json', 'No images are in the file: the browser has lost images.json'],
  ])('saving warns if the browser has lost %s', async (lost, warning) => {
    const { id } = await importFile('a');
    const { get } = IDBObjectStore.prototype;
    const spy = vi.spyOn(IDBObjectStore.prototype, 'get').mockImplementation(function (this: IDBObjectStore, key) {
      const request = get.call(this, key);
      if (key === lost)
        request.addEventListener('success', (event) => {
          event.stopImmediatePropagation();
          Object.defineProperty(request, 'error', { value: new DOMException('', 'NotReadableError') });
          request.dispatchEvent(new (event.constructor as typeof Event)('error'));
        });
      return request;
    });
    const onWarning = vi.fn();
    await exportSandbox(id, { onWarning }).finally(() => spy.mockRestore());
    expect(onWarning.mock.calls).toEqual([[expect.stringContaining(warning)]]);
  });

  test('30 large links leave nothing in localStorage', async () => {
    const link = await linkWith('#'.repeat(200_000));
    for (let i = 0; i < 29; i++) await importSandbox(link, { title: 'Link' });
    const { id, title } = await importSandbox(link, { title: 'Link' });
    expect(title).toBe('Link 30');
    expect(Object.keys(localStorage)).toEqual(['drydock-learner']);
    expect(await sizeOfSandbox(id)).toBeGreaterThan(200_000);
    expect(settingsOf((await duplicateSandbox(id)).id)['drydock/arriving']).toContain('###');
  });

  test('copies and forks of a scenario stay isolated, and its slot moves without deleting it', async () => {
    await writeOldSandbox('a', 'lesson');
    await reload();
    const forkOf = requireSandbox('separate-a');
    for (const copy of [
      await duplicateSandbox(forkOf.id),
      await importSandbox(await fileWith('b'), { title: '', forkOf }),
    ]) {
      expect(findSandbox(copy.id)).toMatchObject({ isolated: true, loginNode: 'node-1' });
      expect(selectSandbox(copy.id)).toContain(`?cluster=${copy.id}`);
    }
    expect(homeSandbox()?.id).toBe('drydock');
    const { id } = await createSandbox({ title: 'Next', slot: 'lesson' });
    expect(findSandbox('lesson')?.id).toBe(id);
    expect(await markerOf(requireSandbox(forkOf.id))).toBe('a');
  });

  test('neither a copy, a fork nor their originals are disposable', async () => {
    const content = await unpackSandbox(await fileWith('a'));
    const add = () =>
      addSandbox({ title: 'Task', disposable: true, foreign: false }, (each) => writeContent(each, content));
    const untouched = await add();
    await duplicateSandbox((await add()).id);
    await importSandbox(await fileWith('b'), { title: 'Fork', forkOf: await add() });
    expect(listSandboxes()).toHaveLength(6);
    expect(listSandboxes().filter(({ disposable }) => disposable)).toEqual([untouched]);
  });

  test('what format 1 stores after a migration is converted by the next, and replaces nothing', async () => {
    await writeOldSandbox('a', 'lesson');
    await writeSetAside('b');
    await reload();
    await writeOldSandbox('c', 'lesson');
    await writeSetAside('d');
    await reload();
    expect(await markers()).toEqual(['a', 'b', 'c', 'd', 'main']);
  });

  test('deleting the first sandbox spares progress and a set-aside sandbox that awaits migration', async () => {
    await writeSetAside('a');
    localStorage.setItem('drydock/lesson/own', '{"passed":["task"]}');
    await deleteSandbox('drydock');
    await collectLeftovers();
    await reload();
    expect(await markers()).toEqual(['a']);
    expect(lessonProgress.get('own').attempts['']?.passed).toEqual(['task']);
    for (const { id } of listSandboxes()) await deleteSandbox(id);
    await reload();
    expect(listSandboxes()).toEqual([]);
  });

  test('an unreadable set-aside file keeps its volumes, and does not prevent erasing the first sandbox', async () => {
    await writeSetAside('a');
    await openIndexedDbDisk('drydock-aside').put('sandbox', new Uint8Array([1, 2, 3]));
    await deleteSandbox('drydock');
    await reload();
    const names = (await storedNames()).filter((name) => !name.startsWith('drydock-learner'));
    expect(names.filter((name) => !name.startsWith('drydock/drydock/disks'))).toEqual(['drydock-aside']);
    expect(names).toContainEqual(expect.stringContaining('drydock/drydock/disks-a/'));
  });

  test('opening what setAside returns goes back instead of copying', async () => {
    await storageOf('drydock').open(await fileWith('a'));
    const storage = storageOf(homeSandbox()?.id ?? '');
    const file = (await storage.setAside()) as Blob;
    await storage.open(file);
    expect([homeSandbox()?.id, await markers()]).toEqual(['drydock', ['a', 'main']]);
  });

  test('an import in progress is not collected', async () => {
    await addSandbox({ title: 'Slow', foreign: false }, async ({ id }) => {
      await storeSettings(id, { 'drydock/namespace': '"a"' });
      await collectLeftovers();
      expect(settingsOf(id)).toEqual({ 'drydock/namespace': '"a"' });
    });
  });

  test('saving an idle sandbox works on full storage, even if it never ran', async () => {
    await writeOldSandbox('old', 'lesson');
    await reload();
    const idle = [await importFile('a'), requireSandbox('separate-old'), await createSandbox({ title: 'Empty' })];
    faults.inject({ fault: 'full', at: 0 });
    const files = await Promise.all(idle.map(({ id }) => exportSandbox(id)));
    stubBrowser();
    for (const file of files.slice(0, 2)) await importSandbox(file, { title: '' });
    expect(await markers()).toEqual(['a', 'old']);
  });

  test('the space check counts the images that a fork inherits, except those that the file replaces', async () => {
    Object.assign(navigator, { storage: { estimate: async () => ({ usage: 0, quota: 1 }) } });
    const file = await fileWith('mine', false);
    const needed = sizeOfData(((await unpackSandbox(file)) as SandboxContent).data ?? {});
    for (const each of [file, await linkWith('')])
      await expect(importSandbox(each, { title: '', forkOf: requireSandbox('drydock') })).rejects.toMatchObject({
        name: 'NoSpaceError',
        needed,
      });
  });

  test('a link opens on a manifest', async () => {
    const files = { '.bashrc': '', 'a/b.yaml': 'kind: Pod', 'values.yaml': '', 'web.yaml': 'kind: Pod' };
    const { id } = await importSandbox(await linkWith('', files), { title: '' });
    expect(settingsOf(id)).toMatchObject({ 'drydock/file-open': '"web.yaml"' });
  });

  test.each(['first', 'last'])('a copy that is cancelled after its %s bytes leaves nothing', async (when) => {
    const controller = new AbortController();
    const onProgress = (done: number, total: number) => (when === 'first' || done === total) && controller.abort();
    await expect(duplicateSandbox('drydock', { signal: controller.signal, onProgress })).rejects.toThrow('aborted');
    await collectLeftovers();
    expect((await storedNames()).join()).not.toContain('sandbox-');
  });

  test('deleting refuses an unknown sandbox, and one that another tab runs', async () => {
    for (const id of ['', '.', '..', 'sandbox-']) await expect(deleteSandbox(id)).rejects.toThrow('does not exist');
    await navigator.locks.request('drydock/drydock', () =>
      expect(deleteSandbox('drydock')).rejects.toThrow('"My sandbox" is open in another tab'),
    );
    expect(await markers()).toEqual(['main']);
  });

  test('when storage is full, importing says so and deleting works', async () => {
    const { id } = await importFile('a');
    for (let at = 0; at < 20; at++) {
      faults.inject({ fault: 'full', at });
      await expect(importFile('b'), `operation ${at}`).rejects.toThrow(NoSpaceError);
    }
    await deleteSandbox(id);
    expect((await storedNames()).join()).not.toContain(id);
  });
});
