import { expect, test, vi } from 'vitest';
import { FileTree } from '../../../base/files/file-tree.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import type { Invalidation } from './stale-names.ts';
import { TreeVolume } from './tree-volume.ts';
import { fileTypes } from './volume.ts';

const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
const regular = { mode: fileTypes.regular | 0o644, uid: 5, gid: 6 };

function mount(source = '/app', cached = false) {
  const tree = new FileTree({ capacity: 100 });
  tree.writeFile('/app/sub/a', 'inside', { parents: true });
  tree.writeFile('/other/a', 'secret', { parents: true });
  const invalidations: Invalidation[] = [];
  const volume = new TreeVolume(tree, source, {
    owner: { uid: 1000, gid: 1000 },
    now: () => 4e12,
    cached,
    invalidate: (more) => invalidations.push(...more),
  });
  const find = (...names: string[]) =>
    ['source', ...names].reduce((directory, name) => volume.lookup(directory, name)!, volume.root);
  /** Holds the file and its ancestors, as the client does with one that is in use. */
  const open = (...names: string[]) => {
    for (let depth = 0; depth <= names.length; depth++) volume.hold(find(...names.slice(0, depth)));
    return find(...names);
  };
  return { tree, volume, find, open, invalidations };
}

test('neither a name nor a link leads out of the source', async () => {
  const { tree, volume, find } = mount();
  for (const name of ['..', '../other', '.', '']) expect(() => find(name)).toThrow('EINVAL');
  expect(volume.lookup(volume.root, 'other')).toBeUndefined();
  expect(() => volume.unlink(volume.root, 'source')).toThrow('EPERM');

  const [directory, file] = [find('sub'), find('sub', 'a')];
  tree.remove('/app/sub', { recursive: true });
  tree.symlink('/other', '/app/sub');
  await expect(volume.read(file, 0, 9)).rejects.toThrow('ENOENT');
  expect(() => volume.create(directory, 'b', regular)).toThrow('ENOENT');
  expect(() => find('sub', 'a')).toThrow('ENOTDIR');
  expect(text(await volume.read(find('sub'), 0, 9))).toBe('/other');
});

test('a source that a link has replaced is missing', () => {
  const { tree, find } = mount();
  tree.remove('/app', { recursive: true });
  tree.symlink('/other', '/app');
  expect(find()).toBeUndefined();
});

test('a mounted file shows what replaces it', async () => {
  const { tree, volume, find } = mount('/app/sub/a');
  const file = find();
  tree.rename('/other/a', '/app/sub/a');
  expect(text(await volume.read(file, 0, 9))).toBe('secret');
});

test('what is deleted or replaced goes to the trash, and stays usable while it is open', async () => {
  const { tree, volume, find } = mount();
  const old = find('sub', 'a');
  volume.hold(old);
  const next = volume.create(find(), 'next', regular);
  volume.write(next, 0, toBytes('new'));
  volume.rename(find(), 'next', find('sub'), 'a');
  volume.write(old, 0, toBytes('ou'));
  expect([text(await volume.read(old, 0, 9)), text(await volume.read(next, 0, 9))]).toEqual(['ouside', 'new']);
  volume.unlink(find('sub'), 'a');
  expect(
    tree.trash
      .list()
      .map(({ size, reason }) => `${reason} ${size}`)
      .sort(),
  ).toEqual(['deleted 3', 'overwritten 6']);
});

test('a write that does not fit changes nothing', () => {
  const { tree, volume, find } = mount();
  const file = find('sub', 'a');
  for (const offset of [0, 6]) expect(() => volume.write(file, offset, new Uint8Array(99))).toThrow('No space left');
  expect(() => volume.update(file, { size: 2 ** 40 })).toThrow('ENOSPC');
  expect(text(tree.readFile('/app/sub/a'))).toBe('inside');
});

test("files belong to the container's user or their creator, and a new entry changes its directory's time", () => {
  const { tree, volume, find } = mount();
  expect([find('sub').uid, volume.create(find(), 'b', regular).uid]).toEqual([1000, 5]);
  expect(find('sub').mtime).toBeLessThan(4e12);
  tree.writeFile('/app/sub/c', '');
  expect(find('sub').mtime).toBe(4e12);
});

test("only the terminal's changes to held files are reported", () => {
  const { tree, volume, find, open, invalidations } = mount();
  tree.chmod(find('sub', 'a').path, 0o600);
  const file = open('sub', 'a');
  volume.update(file, { mode: 0o640, size: 1 });
  volume.write(file, 1, toBytes('x'));
  tree.writeFile('/app/sub/b', '');
  expect(invalidations).toEqual([]);

  tree.chmod('/app', 0o700);
  tree.appendFile('/app/sub/a', 'y');
  expect(invalidations).toEqual([{ path: 'source' }, { path: 'source/sub/a' }]);
});

test('a held file survives its deletion by the terminal, and the node frees its name without changing any file', async () => {
  const { tree, volume, find, open, invalidations } = mount();
  const file = open('sub', 'a');
  volume.write(file, 6, toBytes('!'));
  tree.remove('/app/sub/a');
  tree.mkdir('/app/sub/a');
  const [{ path, moveTo = '' } = { path: '' }] = invalidations;
  expect([path, invalidations.length]).toEqual(['source/sub/a', 1]);
  expect(find('sub', 'a')).toBe(file);

  volume.rename(find('sub'), 'a', volume.root, moveTo);
  expect([find('sub', 'a').type, tree.stat('/app/sub/a')?.type]).toEqual(['directory', 'directory']);
  expect(text(await volume.read(file, 0, 9))).toBe('inside!');
  expect(volume.lookup(volume.root, moveTo)).toBe(file);
  volume.release(file);
  expect(volume.lookup(volume.root, moveTo)).toBeUndefined();
});

test('a held file follows the renaming of its directory, whose name alone is freed', () => {
  const { tree, volume, open, invalidations } = mount();
  const file = open('sub', 'a');
  tree.rename('/app/sub', '/app/moved');
  volume.write(file, 6, toBytes('!'));
  expect(text(tree.readFile('/app/moved/a'))).toBe('inside!');
  expect(invalidations.map(({ path }) => path)).toEqual(['source/sub']);
});

test('a held file follows its remaining hard link', () => {
  const { tree, volume, open } = mount();
  const file = open('sub', 'a');
  tree.link('/app/sub/a', '/app/b');
  tree.remove('/app/sub/a');
  volume.write(file, 6, toBytes('!'));
  expect(text(tree.readFile('/app/b'))).toBe('inside!');
});

test('a caching client gets a new inode for an edited file, and its old handle still follows a rename', () => {
  const { tree, volume, find, open, invalidations } = mount('/app', true);
  const file = open('sub', 'a');
  const { ino } = file;
  tree.writeFile('/app/sub/a', 'edited');
  volume.rename(find('sub'), 'a', volume.root, invalidations[0]?.moveTo ?? '');
  expect(find('sub', 'a').ino).not.toBe(ino);

  tree.rename('/app/sub/a', '/app/old');
  tree.writeFile('/app/sub/a', 'notes');
  volume.write(file, 0, toBytes('XX'));
  expect(['/app/old', '/app/sub/a'].map((path) => text(tree.readFile(path)))).toEqual(['XXited', 'notes']);
});

test('writes to a new file fail once the store has refused it', async () => {
  const { tree, volume, open } = mount();
  const file = open('sub', 'a');
  vi.spyOn(tree, 'wasRefused').mockReturnValue(true);
  tree.remove('/app/sub/a');
  expect(() => volume.write(file, 6, toBytes('!'))).toThrow('ENOSPC');
  await expect(volume.sync(file)).rejects.toThrow('ENOSPC');
});
