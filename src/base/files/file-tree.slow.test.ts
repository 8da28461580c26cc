import fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { skipIf } from '../lib/testing/skip.ts';
import { exportEntries, type FileEntry, importEntries } from './archive.ts';
import { FileTree } from './file-tree.ts';
import { apply, type Operation, operations, snapshot, textsOf, trashTexts } from './testing/operations.ts';
import { trashLimits } from './trash.ts';

function applyToDisk(root: string, { kind, target, text, mode, ...paths }: Operation): string | undefined {
  const [path, other] = [root + paths.path, root + paths.other];
  const isDirectory = () => fs.lstatSync(path).isDirectory();
  const actions = {
    write: () => fs.writeFileSync(path, text),
    append: () => fs.appendFileSync(path, text),
    mkdir: () => fs.mkdirSync(path),
    remove: () => (isDirectory() ? fs.rmdirSync(path) : fs.unlinkSync(path)),
    removeAll: () =>
      isDirectory() ? fs.rmSync(fs.realpathSync.native(path), { recursive: true }) : fs.unlinkSync(path),
    rename: () => fs.renameSync(path, other),
    symlink: () => fs.symlinkSync(target, path),
    link: () => fs.linkSync(path, other),
    chmod: () => fs.chmodSync(path, mode),
  };
  try {
    actions[kind]();
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code;
  }
}

function readDisk(root: string, folder = ''): object[] {
  return fs
    .readdirSync(root + folder)
    .sort()
    .flatMap((name) => {
      const path = `${folder}/${name}`;
      const stats = fs.lstatSync(root + path);
      if (stats.isDirectory()) return [{ path, type: 'directory' }, ...readDisk(root, path)];
      const { size, nlink } = stats;
      if (stats.isSymbolicLink()) return { path, type: 'symlink', size, nlink, text: fs.readlinkSync(root + path) };
      // The initial mode depends on the umask.
      const mode = stats.mode & 0o100 ? stats.mode & 0o777 : 0o644;
      return { path, type: 'file', size, nlink, mode, text: fs.readFileSync(root + path, 'utf8') };
    });
}

function treeOf(files: Record<string, string>, options?: ConstructorParameters<typeof FileTree>[0]) {
  const tree = new FileTree(options);
  for (const [path, text] of Object.entries(files)) tree.writeFile(path, text, { parents: true });
  return tree;
}

const onLinux = skipIf(process.platform !== 'linux' && 'not applicable: compares with Linux');

onLinux.test('gives the results and error codes of node:fs', async () => {
  const property = fc.property(operations, (list) => {
    const root = fs.mkdtempSync(`${tmpdir()}/file-tree-`);
    try {
      const tree = new FileTree();
      for (const operation of list) expect(apply(tree, operation)).toBe(applyToDisk(root, operation));
      expect(snapshot(tree)).toMatchObject(readDisk(root));
    } finally {
      fs.rmSync(root, { recursive: true });
    }
  });
  await fc.assert(property, { numRuns: 200 });
});

test.each(['', '/', '//', '/d/.', '/d/..', '/d/./', '/d/f/', 'd', '/missing/../d'])(
  'does not remove or move %j',
  (path) => {
    const tree = treeOf({ '/d/f': 'text' });
    expect(() => tree.remove(path, { recursive: true })).toThrow();
    expect(() => tree.rename(path, '/e')).toThrow();
    expect(textsOf(tree)).toEqual({ '/d/f': 'text' });
  },
);

test('resolves ".." after a symbolic link physically', () => {
  const tree = treeOf({ '/a/b/f': '' });
  tree.symlink('/a/b', '/link');
  expect(tree.realpath('/link/..')).toBe('/a');
});

test('refuses what exceeds the capacity, and changes nothing', () => {
  const tree = treeOf({ '/f': '12345' }, { capacity: 8, maxEntries: 3 });
  const before = snapshot(tree);
  expect(() => tree.writeFile('/f', '123456789')).toThrow('No space left on device');
  expect(() => tree.appendFile('/f', '6789')).toThrow('No space left on device');
  expect(() => tree.writeFile('/a/b/c', '', { parents: true })).toThrow('No space left on device');
  expect([snapshot(tree), tree.trash.list()]).toEqual([before, []]);
});

describe('the trash', () => {
  test('keeps deleted, overwritten and renamed-over files until they expire', async () => {
    let now = 0;
    const tree = treeOf({ '/d/a': 'a', '/b': 'b', '/c': 'c' }, { now: () => now });
    tree.remove('/d', { recursive: true });
    tree.writeFile('/b', 'new');
    tree.rename('/b', '/c');
    expect(await trashTexts(tree)).toEqual(['c', 'b', 'a']);
    now += trashLimits.age + 1;
    expect(tree.trash.list()).toEqual([]);
  });

  test.each([10, 10e6, 25e6])('keeps other files and the original when a loop rewrites %i bytes', (size) => {
    const tree = treeOf({ '/f': 'original' });
    tree.writeFile('/other', new Uint8Array(45e6));
    tree.remove('/other');
    for (let round = 0; round < 13; round++) tree.writeFile('/f', new Uint8Array(size + round));
    const sizes = tree.trash.list().map((item) => item.size);
    expect(sizes.slice(-2)).toEqual(['original'.length, 45e6]);
    expect(sizes.length).toBeLessThanOrEqual(trashLimits.versions + 1);
    expect(sizes.reduce((a, b) => a + b)).toBeLessThanOrEqual(trashLimits.bytes);
  });

  test('evicts large versions before small ones, and of similar sizes the oldest', () => {
    const tree = treeOf({ '/notes': 'precious', '/c': 'old' });
    tree.remove('/notes');
    for (const [at, path] of ['/a', '/b', '/c'].entries()) {
      tree.writeFile(path, new Uint8Array(25e6 + at));
      tree.remove(path);
    }
    expect(tree.trash.list().map(({ path }) => path)).toEqual(['/c', '/c', '/b', '/notes']);
  });

  test('keeps the text before typing and before a large deletion', async () => {
    const tree = treeOf({ '/f': 'kind' });
    for (const text of ['kind:', 'kind: P', 'kind: Pod', 'x', 'xy']) tree.writeFile('/f', text, { typing: true });
    expect(await trashTexts(tree)).toEqual(['kind: Pod', 'kind']);
  });

  test('restores beside whatever is in the way', async () => {
    const tree = treeOf({ '/a.yaml': 'old', '/d/f': 'inner' });
    tree.writeFile('/a.yaml', 'new');
    tree.remove('/d', { recursive: true });
    tree.writeFile('/d', 'file');
    for (const { id } of tree.trash.list()) await tree.trash.restore(id);
    expect(textsOf(tree)).toEqual({
      '/a.yaml': 'new',
      '/a.restored.yaml': 'old',
      '/d': 'file',
      '/d.restored/f': 'inner',
    });
    expect(tree.trash.list()).toEqual([]);
  });
});

describe('archives', () => {
  test('reproduce any tree, in any order', async () => {
    await fc.assert(
      fc.property(operations, (list) => {
        const [tree, copy] = [new FileTree({ now: () => 5 }), new FileTree()];
        for (const operation of list) apply(tree, operation);
        importEntries(copy, exportEntries(tree).reverse());
        expect(exportEntries(copy)).toEqual(exportEntries(tree));
      }),
    );
  });

  const file: FileEntry = { path: '/new', type: 'file', mode: 0o644, mtime: 0, content: new Uint8Array(1) };
  test.each([
    ...['', '/', 'a', '/a/../b', '/a\0', '/f', '/f/a', '/link/a', 5].map((path) => ({ path })),
    { type: 'fifo' },
    { type: 'symlink' },
    { content: 'text' },
    { mtime: 1e99 },
    { mode: '644' },
  ])('are refused whole for an entry with %j', (fault) => {
    const tree = treeOf({ '/f': 'old' });
    tree.symlink('/', '/link');
    expect(() => importEntries(tree, [{ ...file, path: '/f' }, { ...file, ...fault } as FileEntry])).toThrow();
    expect([textsOf(tree), tree.trash.list()]).toEqual([{ '/f': 'old' }, []]);
  });
});
