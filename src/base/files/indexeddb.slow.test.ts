import 'fake-indexeddb/auto';
import { forceCloseDatabase } from 'fake-indexeddb';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { FileTree } from './file-tree.ts';
import { deleteFileTree, openFileTree, sizeOfFileTree } from './indexeddb.ts';
import { apply, operations, snapshot, textOf, textsOf, trashTexts } from './testing/operations.ts';

let name = '';
const opened: { close(): void }[] = [];
const { put } = IDBObjectStore.prototype;

function reset() {
  vi.restoreAllMocks();
  for (const tree of opened.splice(0)) tree.close();
  name = crypto.randomUUID();
}
beforeEach(reset);
afterEach(() => vi.unstubAllGlobals());

async function open(files: Record<string, string> = {}) {
  const tree = await openFileTree(name);
  opened.push(tree);
  for (const [path, text] of Object.entries(files)) tree.writeFile(path, text, { parents: true });
  await tree.sync();
  return tree;
}

/** Fails each `put` for which `refuses` is true of its number of content bytes. */
function failPuts(refuses: (bytes: number) => boolean, error = 'QuotaExceededError') {
  return vi.spyOn(IDBObjectStore.prototype, 'put').mockImplementation(function (this: IDBObjectStore, value, key) {
    if (refuses((value.bytes ?? value).buffer?.byteLength ?? 0)) throw new DOMException('injected', error);
    return put.call(this, value, key);
  });
}

async function expectStored(tree: FileTree) {
  expect(snapshot(await open())).toEqual(snapshot(tree));
  expect(Object.keys(textsOf(tree)), 'files without a parent').toHaveLength(tree.usage().files);
}

/** Checks a property of a stored random tree and two further lists of operations. */
function check(
  property: (tree: FileTree, ...edits: [(tree: FileTree) => void, (tree: FileTree) => void]) => Promise<void>,
) {
  return fc.assert(
    fc.property(fc.tuple(operations, operations, operations), async (lists) => {
      reset();
      const [setup, first, second] = lists.map((list) => (tree: FileTree) => {
        for (const operation of list) apply(tree, operation);
      });
      const tree = await open();
      setup!(tree);
      await tree.sync();
      await property(tree, first!, second!);
    }),
    { numRuns: 60 },
  );
}

describe('commits', () => {
  test('store any sequence of operations, and the trash', () =>
    check(async (tree, first, second) => {
      first(tree);
      await tree.sync();
      second(tree);
      await tree.sync();
      await expectStored(tree);
      expect((await trashTexts(await open())).sort()).toEqual((await trashTexts(tree)).sort());
    }));

  test('are all or nothing whichever write fails, and are retried', async () => {
    for (let failing = 0; ; failing++) {
      reset();
      const tree = await open({ '/d/a': 'a', '/b': 'b' });
      const before = snapshot(tree);
      let count = 0;
      failPuts(() => count++ === failing, 'DataError');
      tree.rename('/d', '/e');
      tree.writeFile('/b', 'new');
      const error = await tree.sync().catch((error) => error);
      if (!error) return expect(failing).toBeGreaterThan(5);
      expect(error.code).toBe('EIO');
      const other = await open();
      expect([snapshot(other), other.trash.list()]).toEqual([before, []]);
      await tree.sync();
      expect(textsOf(await open())).toEqual({ '/e/a': 'a', '/b': 'new' });
    }
  });

  test('write a linear number of bytes for appends, and none for a rename', async () => {
    const tree = await open();
    let written = 0;
    failPuts((bytes) => {
      written += bytes;
      return false;
    });
    for (let line = 0; line < 300; line++) {
      tree.appendFile('/log', String(line).padEnd(10));
      await tree.sync();
    }
    expect(written).toBeLessThan(5 * 3000);
    written = 0;
    tree.rename('/log', '/old');
    await tree.sync();
    expect([written, await sizeOfFileTree(name)]).toEqual([0, 3000]);
    await expectStored(tree);
  });

  test.each([
    ['release', 'new'],
    ['abort', 'old'],
  ] as const)('keep a held file whole until its %s', async (end, text) => {
    const tree = await open();
    tree.writeFile('/f', 'old');
    tree.link('/f', '/link');
    const hold = tree.hold('/f');
    tree.writeFile('/f', '');
    tree.appendFile('/f', 'new');
    await tree.sync();
    expect(textsOf(await open())).toEqual({ '/f': 'old', '/link': 'old' });
    hold[end]();
    await tree.sync();
    expect(textsOf(await open())).toEqual({ '/f': text, '/link': text });
  });
});

test('packs replace most reads, never hide a change, and yield to the quota', async () => {
  const tree = await open(Object.fromEntries(Array.from({ length: 400 }, (_, at) => [`/d/${at}`, `text ${at}`])));
  tree.appendFile('/d/7', ' more');
  tree.rename('/d/8', '/d/9');
  await tree.sync();
  const { mock } = vi.spyOn(IDBObjectStore.prototype, 'getAll');
  const chunksRead = () =>
    mock.results.flatMap(({ value }) => (value.source.name === 'chunks' ? value.result : [])).length;
  await expectStored(tree);
  expect(chunksRead()).toBe(1);
  failPuts(() => true);
  tree.remove('/d/0');
  await tree.sync();
  await expectStored(tree);
  expect(chunksRead()).toBe(1 + 398);
});

describe('over the quota', () => {
  const large = 'x'.repeat(2000);

  test('a large write is undone, and a small edit and the trash survive', async () => {
    const tree = await open({ '/large': 'old', '/gone': 'gone' });
    tree.remove('/gone');
    await tree.sync();
    failPuts((bytes) => bytes > 1000);
    const deletions = vi.spyOn(IDBObjectStore.prototype, 'delete').mock;
    tree.writeFile('/large', large);
    tree.writeFile('/new/small', 'edit', { parents: true });
    await tree.sync(['/new/small']);
    await expect(tree.sync()).rejects.toMatchObject({ code: 'ENOSPC', path: '/large' });
    await tree.sync();
    expect(textsOf(tree)).toEqual({ '/large': 'old', '/new/small': 'edit' });
    expect(await trashTexts(await open())).toEqual(['gone']);
    expect(deletions.contexts.map((store) => (store as IDBObjectStore).name)).not.toContain('trash');
    await expectStored(tree);
  });

  test('a large version in the trash makes room before an older small one', async () => {
    const tree = await open({ '/notes': 'precious', '/large': large });
    for (const path of ['/notes', '/large']) tree.remove(path);
    await tree.sync();
    const deletions = vi.spyOn(IDBObjectStore.prototype, 'delete').mock;
    failPuts((bytes) => bytes > 1000 || (bytes > 0 && deletions.calls.length === 0));
    tree.writeFile('/new', 'edit');
    await tree.sync();
    expect(deletions.calls.flat()).not.toContain(tree.trash.list()[0]!.id);
    expect(await trashTexts(await open())).toEqual(['precious']);
  });

  test('deleting works although nothing can be written, and a rename is undone whole', async () => {
    const tree = await open({ '/d/a': 'a', '/e/b': 'b' });
    failPuts(() => true);
    tree.remove('/d', { recursive: true });
    await tree.sync();
    tree.rename('/e', '/f');
    await expect(tree.sync()).rejects.toMatchObject({ code: 'ENOSPC' });
    expect(textsOf(tree)).toEqual({ '/e/b': 'b' });
    await expectStored(tree);
  });

  test('a file whose edit is undone keeps its old path when its directory is renamed', async () => {
    const tree = await open({ '/old/a': 'a', '/old/b': 'b' });
    failPuts((bytes) => bytes > 1000);
    tree.rename('/old', '/new');
    tree.writeFile('/new/a', large);
    tree.writeFile('/new/b', 'edit');
    await expect(tree.sync()).rejects.toMatchObject({ code: 'ENOSPC' });
    expect(textsOf(tree)).toEqual({ '/old/a': 'a', '/new/b': 'edit' });
    await expectStored(tree);
  });

  test('a directory is deleted after its last entry has moved', async () => {
    const tree = await open({ '/old/a': 'a' });
    failPuts((bytes) => bytes > 1000);
    tree.rename('/old/a', '/a');
    tree.remove('/old');
    tree.writeFile('/large', large);
    await expect(tree.sync()).rejects.toMatchObject({ code: 'ENOSPC', path: '/large' });
    expect(tree.readdir('/')).toEqual(['a']);
    await expectStored(tree);
  });

  test("a sync rejects at once if a held file's new directory is refused", async () => {
    const tree = await open();
    failPuts(() => true);
    tree.mkdir('/new');
    tree.hold('/new/a');
    tree.writeFile('/new/a', 'a');
    await expect(tree.sync()).rejects.toMatchObject({ code: 'ENOSPC', path: '/new' });
  });

  test('a failed restore leaves the version in the trash', async () => {
    const tree = await open({ '/a': 'a' });
    tree.remove('/a');
    await tree.sync();
    const spy = failPuts(() => (spy.mock.contexts.at(-1) as IDBObjectStore).name === 'chunks');
    await expect(tree.trash.restore(tree.trash.list()[0]!.id)).rejects.toMatchObject({ code: 'ENOSPC' });
    expect(await trashTexts(await open())).toEqual(['a']);
  });

  test('memory and the store agree after any operations', () =>
    check(async (tree, first, second) => {
      failPuts((bytes) => bytes > 1000);
      first(tree);
      await new Promise(setImmediate);
      second(tree);
      tree.writeFile('/small', 'edit');
      await tree.sync(['/small']);
      expect(textOf(tree, '/small')).toBe('edit');
      await expectStored(tree);
    }));
});

describe('two tabs', () => {
  test('see changes without a sync', async () => {
    const [a, b] = [await open(), await open()];
    const changed = new Promise((resolve) => b.subscribe(resolve));
    a.writeFile('/f', 'a');
    expect([await changed, textsOf(b)]).toEqual([['/f'], { '/f': 'a' }]);
  });

  const edits = {
    edit: (tree: FileTree) => tree.writeFile('/d/f', 'new'),
    create: (tree: FileTree) => tree.writeFile('/d/g', 'new'),
    chmod: (tree: FileTree) => tree.chmod('/d/f', 0o600),
    rename: (tree: FileTree) => tree.rename('/d', '/e'),
    remove: (tree: FileTree) => tree.remove('/d', { recursive: true }),
    replace(tree: FileTree) {
      edits.remove(tree);
      tree.writeFile('/d', 'file');
    },
  };
  test.each([
    ['edit', 'create', { '/d/f': 'new', '/d/g': 'new' }],
    ['edit', 'chmod', { '/d/f': 'new' }],
    ['edit', 'rename', { '/e/f': 'new' }],
    ['edit', 'remove', { '/d/f': 'new' }],
    ['create', 'rename', { '/e/f': 'old', '/d/g': 'new' }],
    ['create', 'remove', { '/d/g': 'new' }],
    ['create', 'replace', { '/d/g': 'new', '/d.conflict': 'file' }],
  ] as const)('merge %s and %s in either order', async (one, other, expected) => {
    for (const [first, second] of [
      [one, other],
      [other, one],
    ] as const) {
      reset();
      const [a, b] = [await open({ '/d/f': 'old' }), await open()];
      edits[first](a);
      edits[second](b);
      await Promise.all([a.sync(), b.sync()]);
      expect(textsOf(await open())).toEqual(expected);
    }
  });

  test('converge after any operations, with all new content in a file or the trash', () =>
    check(async (a, first, second) => {
      const b = await open();
      const old = new Set(['', ...Object.values(textsOf(a))]);
      first(a);
      second(b);
      const written = [a, b].flatMap((tree) => Object.values(textsOf(tree))).filter((text) => !old.has(text));
      await Promise.all([a.sync(), b.sync()]);
      await a.sync();
      await expectStored(a);
      await expectStored(b);
      expect([...Object.values(textsOf(a)), ...(await trashTexts(a))]).toEqual(expect.arrayContaining(written));
    }));
});

describe('the journal', () => {
  /** Opens a tree in a page whose `unload` returns the resulting localStorage. */
  async function openInPage() {
    const page = new EventTarget();
    const storage = Object.create({
      getItem: (key: string) => storage[key] ?? null,
      setItem: (key: string, value: string) => Object.assign(storage, { [key]: value }),
      removeItem: (key: string) => delete storage[key],
    });
    vi.stubGlobal('localStorage', storage);
    vi.stubGlobal('addEventListener', page.addEventListener.bind(page));
    const unload = () => page.dispatchEvent(new Event('pagehide')) && { ...storage };
    return { tree: await open(), unload };
  }
  const withoutIno = (tree: FileTree) => snapshot(tree).map((entry) => ({ ...entry, ino: 0 }));

  test.each(['/edited', '/created'])('does not replace a newer %s from a tab that stayed open', async (path) => {
    const other = await open({ '/edited': 'first' });
    const { tree, unload } = await openInPage();
    tree.writeFile(path, 'older');
    tree.utimes(path, 1);
    const journal = unload();
    await tree.sync();
    await other.sync();
    other.writeFile('/tmp', 'newer');
    other.rename('/tmp', path);
    await other.sync();
    Object.assign(localStorage, journal);
    const next = await open();
    expect(textOf(next, path)).toBe('newer');
    expect(await trashTexts(next)).toContain('older');
  });

  test.each([0, 1, 2])('restores the last state if %i of two transactions commit after the unload', (commits) =>
    check(async (_, first, second) => {
      const { tree, unload } = await openInPage();
      let journal = {};
      let count = 0;
      vi.spyOn(IDBObjectStore.prototype, 'put').mockImplementation(function (this: IDBObjectStore, value, key) {
        if (key === 'revision' && ++count === 1) {
          second(tree);
          tree.writeFile('/marker', 'second');
          journal = unload();
        }
        if (count > commits) throw new DOMException('unloaded', 'DataError');
        return put.call(this, value, key);
      });
      first(tree);
      tree.writeFile('/marker', 'first');
      await tree.sync().catch(() => {});
      tree.close();
      await tree.sync().catch(() => {});
      vi.restoreAllMocks();
      Object.assign(localStorage, journal);
      expect(withoutIno(await open())).toEqual(withoutIno(tree));
      expect(Object.keys(localStorage)).toEqual([]);
    }),
  );
});

describe('a lost database', () => {
  test('is reopened if the browser closed it', async () => {
    const transactions = vi.spyOn(IDBDatabase.prototype, 'transaction');
    const tree = await open();
    forceCloseDatabase(transactions.mock.contexts.at(-1) as never);
    tree.writeFile('/f', 'text');
    await tree.sync();
    await expectStored(tree);
  });

  test('is an error if it was deleted, and the files stay readable', async () => {
    const tree = await open({ '/a': 'a' });
    const reported = new Promise((resolve) => tree.onError(resolve));
    await deleteFileTree(name);
    tree.writeFile('/b', 'b');
    expect(await reported).toMatchObject({ code: 'EIO' });
    await expect(tree.sync()).rejects.toMatchObject({ code: 'EIO' });
    expect(textsOf(tree)).toEqual({ '/a': 'a', '/b': 'b' });
    expect((await indexedDB.databases()).map((each) => each.name)).not.toContain(name);
  });
});
