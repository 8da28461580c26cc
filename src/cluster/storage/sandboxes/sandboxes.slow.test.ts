import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { randomHex, randomInt, seededRandom } from '../../../env/random.ts';
import type { WorkerCluster } from '../../browser/worker-cluster.ts';
import type { SandboxContent } from '../sandbox-file/sandbox-file.ts';
import { type Fault, stubBrowser } from '../testing/browser.ts';

vi.resetModules();
afterAll(() => void vi.resetModules());
const { openIndexedDbDisk } = await import('../../../env/worker/indexeddb-disk.ts');
const { PageStorage } = await import('../page-storage.ts');
const { sizeOfData, unpackSandbox } = await import('../sandbox-file/sandbox-file.ts');
const { collectLeftovers, erase } = await import('./delete.ts');
const { withSandboxFiles } = await import('../files/files.ts');
const { addSandbox, writeContent } = await import('../sandbox-file/import.ts');
const {
  createSandbox,
  deleteSandbox,
  duplicateSandbox,
  exportSandbox,
  importSandbox,
  migrateSetAside,
  NoSpaceError,
  sizeOfSandbox,
} = await import('../index.ts');
const {
  adoptSandboxes,
  findSandbox,
  homeSandbox,
  keysUnder,
  listSandboxes,
  markOpened,
  requireSandbox,
  selectSandbox,
} = await import('./list.ts');
const { maintainSandboxes } = await import('./maintenance.ts');
const { settingsOf } = await import('./settings.ts');
const { fileWith, linkWith, markerOf, writeOldSandbox, writeSetAside } = await import('../testing/profile.ts');

afterEach(() => void vi.unstubAllGlobals());

const storageOf = (name: string) => new PageStorage({ config: { name } } as WorkerCluster);
const markers = async () => (await Promise.all(listSandboxes().map(markerOf))).sort();
const storedNames = async () => [...keysUnder(''), ...(await indexedDB.databases()).map(({ name = '' }) => name)];
const importFile = async (marker: string) => importSandbox(await fileWith(marker), { title: marker });

/** Two page loads, more than a minute apart. */
async function migrate() {
  adoptSandboxes();
  for (const sandbox of listSandboxes()) await withSandboxFiles(sandbox, () => {});
  await migrateSetAside();
  localStorage.setItem('drydock-migrated', localStorage.getItem('drydock-migrated')?.replace(/ .*/, ' 0') ?? '');
  await migrateSetAside();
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
  async switch(marker) {
    const { id } = await importFile(marker);
    localStorage.setItem(`${id}/drydock/history`, JSON.stringify([marker, 'y'.repeat(2000)]));
    return {
      async run() {
        expect(new URL(selectSandbox(id)).searchParams.get('cluster') ?? homeSandbox()?.id).toBe(id);
        markOpened();
        await maintainSandboxes();
      },
      before: [marker],
      after: [marker],
      check: async () => expect((await settingsOf(id))['drydock/history']).toContain('yyy'),
    };
  },
  duplicate: async () => ({ run: () => duplicateSandbox('drydock'), before: [], after: ['main'] }),
  async delete(marker) {
    const { id } = await importFile(marker);
    return { run: () => deleteSandbox(id), before: [marker], after: [] };
  },
  async 'delete from format 1'(marker) {
    await writeOldSandbox(marker, 'lesson');
    await withSandboxFiles({ id: `separate-${marker}` }, () => {});
    return { run: () => deleteSandbox(`separate-${marker}`), before: [marker], after: [] };
  },
  async migrate(marker) {
    await writeOldSandbox('lesson', 'lesson');
    await writeSetAside(marker);
    return {
      run: migrate,
      before: ['lesson'],
      after: [marker, 'lesson'],
      async check() {
        await migrate();
        expect(await markers()).toEqual([marker, 'lesson', 'main']);
        expect(localStorage.getItem(`drydock/lesson/${marker}`)).toContain('task');
        expect((await storedNames()).filter((name) => /disks-|drydock\/file\//.test(name))).toEqual([]);
      },
    };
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
        const { run, before, after, check } = await prepare(randomHex(random, 8));
        faults.inject({ fault: fault === 'quota' && randomInt(random, 2) ? 'full' : fault, at });
        const error = await run().then(
          () => undefined,
          (thrown: Error) => thrown,
        );
        reached = faults.count > at;
        if (error && (!reached || error.name === 'AssertionError')) throw error;
        if (operation === 'delete' && fault === 'quota') expect(error, 'needs no space').toBeUndefined();
        else if (!reached) expect(at).toBeGreaterThan(0);

        // The next page load crashes too, and the one after it succeeds.
        faults.inject({ fault: 'crash', at: randomInt(random, 8) });
        await collectLeftovers(0).catch(() => {});
        faults.inject();
        await collectLeftovers(0);

        const allowed = (error ? [before, after] : [after]).map((others) => [...others, 'main']);
        expect(allowed, `operation ${at}`).toContainEqual(await markers());
        expect(localStorage.getItem('drydock/lesson/own')).toContain('task');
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
  });

  test('a file includes files in localStorage that are not migrated for lack of space', async () => {
    await exportSandbox('drydock');
    localStorage.setItem('drydock/file/late.txt', '"late"');
    const put = vi.spyOn(IDBObjectStore.prototype, 'put').mockImplementation(() => {
      throw new DOMException('', 'QuotaExceededError');
    });
    const { entries = [] } = await unpackSandbox(await exportSandbox('drydock').finally(() => put.mockRestore()));
    expect(entries.filter(({ content }) => content).map(({ path }) => path)).toEqual([
      '/home/you/a.txt',
      '/home/you/late.txt',
    ]);
  });

  test('saving warns if the page could not load its stored files', async () => {
    await exportSandbox('drydock');
    vi.resetModules();
    const open = vi.spyOn(indexedDB, 'open').mockImplementation(() => {
      throw new Error('connection lost');
    });
    await (await import('../files/files.ts')).openSandboxFiles();
    open.mockRestore();
    const onWarning = vi.fn();
    await (await import('../sandbox-file/export.ts')).exportSandbox('drydock', { onWarning });
    expect(onWarning).toHaveBeenCalledWith(expect.stringContaining('may be missing'));
  });

  test.each([
    ['/manifests', '/manifests on node-1 is not in the file'],
    ['drydock/applied', 'The setting drydock/applied is not in the file'],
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

  test('30 large links leave localStorage nearly empty', async () => {
    const link = await linkWith('#'.repeat(200_000));
    for (let i = 0; i < 29; i++) await importSandbox(link, { title: 'Link' });
    const { id, title } = await importSandbox(link, { title: 'Link' });
    expect(title).toBe('Link 30');
    expect(
      keysUnder('')
        .map((key) => key + localStorage.getItem(key))
        .join('').length,
    ).toBeLessThan(50_000);
    expect(await sizeOfSandbox(id)).toBeGreaterThan(200_000);
    expect((await settingsOf((await duplicateSandbox(id)).id))['drydock/arriving']).toContain('###');
  });

  test('copies and forks of a scenario stay isolated, and its slot moves without deleting it', async () => {
    await writeOldSandbox('a', 'lesson');
    adoptSandboxes();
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

  test('neither a copy, a fork, their originals nor a recovered sandbox is disposable', async () => {
    const content = await unpackSandbox(await fileWith('a'));
    const add = () =>
      addSandbox({ title: 'Task', disposable: true, foreign: false }, (each) => writeContent(each, content));
    const untouched = await add();
    await duplicateSandbox((await add()).id);
    await importSandbox(await fileWith('b'), { title: 'Fork', forkOf: await add() });
    localStorage.removeItem(`drydock-clusters/${(await add()).id}`);
    await collectLeftovers(0);
    expect(listSandboxes()).toHaveLength(7);
    expect(listSandboxes().filter(({ disposable }) => disposable)).toEqual([untouched]);
  });

  test('what format 1 stores after a migration is converted by the next, and replaces nothing', async () => {
    await writeOldSandbox('a', 'lesson');
    await writeSetAside('b');
    await migrate();
    await writeOldSandbox('c', 'lesson');
    await writeSetAside('d');
    await migrate();
    expect(await markers()).toEqual(['a', 'b', 'c', 'd', 'main']);
  });

  test('deleting the first sandbox spares progress and a set-aside sandbox that awaits migration', async () => {
    await writeSetAside('a');
    localStorage.setItem('drydock/lesson/own', '{}');
    await deleteSandbox('drydock');
    await erase('drydock');
    await migrateSetAside();
    expect(await markers()).toEqual(['a']);
    expect(localStorage.getItem('drydock/lesson/own')).not.toBeNull();
    for (const { id } of listSandboxes()) await deleteSandbox(id);
    await migrateSetAside();
    expect(listSandboxes()).toEqual([]);
  });

  test('an unreadable set-aside file keeps its volumes, and does not prevent erasing the first sandbox', async () => {
    await writeSetAside('a');
    await openIndexedDbDisk('drydock-aside').put('sandbox', new Uint8Array([1, 2, 3]));
    await deleteSandbox('drydock');
    await erase('drydock');
    expect((await storedNames()).sort()).toEqual([
      'drydock-aside',
      'drydock-clusters/drydock',
      expect.stringContaining('drydock/drydock/disks-a/'),
    ]);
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
      localStorage.setItem(`${id}/drydock/namespace`, '"a"');
      await collectLeftovers(0);
      expect(await settingsOf(id)).toEqual({ 'drydock/namespace': '"a"' });
    });
  });

  test('a complete sandbox is listed again, wherever a browser crash cuts off its localStorage writes', async () => {
    const setItem = vi.spyOn(localStorage, 'setItem');
    const sandbox = await importFile('a');
    const writes = [...setItem.mock.calls];
    setItem.mockRestore();
    const settings = await settingsOf(sandbox.id);
    for (let flushed = 0; flushed <= writes.length; flushed++) {
      for (const [key] of writes) localStorage.removeItem(key);
      for (const [key, value] of writes.slice(0, flushed)) localStorage.setItem(key, value);
      await collectLeftovers(0);
      expect([findSandbox(sandbox.id), await settingsOf(sandbox.id)]).toEqual([sandbox, settings]);
    }
    expect(await markers()).toEqual(['a', 'main']);
  });

  test('saving an idle sandbox works on full storage, even if it never ran', async () => {
    await writeOldSandbox('old', 'lesson');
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
    expect(await settingsOf(id)).toMatchObject({ 'drydock/file-open': '"web.yaml"' });
  });

  test.each(['first', 'last'])('a copy that is cancelled after its %s bytes leaves nothing', async (when) => {
    const controller = new AbortController();
    const onProgress = (done: number, total: number) => (when === 'first' || done === total) && controller.abort();
    await expect(duplicateSandbox('drydock', { signal: controller.signal, onProgress })).rejects.toThrow('aborted');
    await collectLeftovers(0);
    expect((await storedNames()).join()).not.toContain('sandbox-');
  });

  test('deleting refuses an unknown sandbox, and one that another tab runs', async () => {
    for (const id of ['', '.', '..', 'sandbox-']) await expect(deleteSandbox(id)).rejects.toThrow('does not exist');
    await navigator.locks.request('drydock/drydock', () =>
      expect(deleteSandbox('drydock')).rejects.toThrow('"My sandbox" is open in another tab'),
    );
    expect(await markers()).toEqual(['main']);
  });

  test('a full localStorage is told apart from a full disk', async () => {
    const file = await fileWith('a');
    // The first write reserves the ID in localStorage, and the second creates a database.
    const fullAt = (at: number) => {
      faults.inject({ fault: 'full', at });
      return importSandbox(file, { title: 'a' });
    };
    await expect(fullAt(0)).rejects.toMatchObject({ isLocalStorage: true, message: expect.stringMatching(/5 MB/) });
    await expect(fullAt(1)).rejects.toMatchObject({ name: 'NoSpaceError', isLocalStorage: false });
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
