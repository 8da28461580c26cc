import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FileTree } from '../../../base/files/file-tree.ts';
import { home, lessonStash, pathOf } from '../../../base/files/path.ts';
import { EditorFiles } from '../../state/files/files.svelte.ts';
import { type Notice, Operations } from './operations.ts';
import { search } from './search.ts';
import { indexFolders, visibleRows } from './tree-rows.ts';

beforeEach(() => void vi.stubGlobal('confirm', () => true));
afterEach(() => void vi.unstubAllGlobals());

/** Each file contains its name. */
function open(names: string[], tree = new FileTree()) {
  for (const name of names) tree.writeFile(pathOf(name), name, { parents: true });
  const files = new EditorFiles({ tree, isNew: false });
  const texts = () => Object.fromEntries(files.list.map(({ name, text }) => [name, text]));
  return { files, tree, texts, operations: new Operations(files) };
}

test('a folder that a command fills takes one tab, which typing keeps', async () => {
  const { files } = open(['a']);
  for (let i = 0; i < 20; i++) await files.forKubectl().write(`chart/${i}.yaml`, '', { parents: true });
  files.typed('chart/19.yaml', 'edited');
  files.show('chart/0.yaml', { preview: true });
  expect(files.tabs.names).toEqual(['a', 'chart/19.yaml', 'chart/0.yaml']);
});

test('the least recently used tabs close, except that of kubectl edit', () => {
  const { files } = open([]);
  files.put('edit', '', true);
  for (let i = 0; i < 20; i++) files.put(`${i}`, '');
  expect([files.tabs.names.slice(0, 2), files.names.length]).toEqual([['edit', '9'], 21]);
});

test('tabs, the applied mark and text that storage refused follow a moved folder', async () => {
  const { files, operations } = open(['a/x', 'a/y', 'ab'], new FileTree({ capacity: 100 }));
  files.markApplied(files.open!);
  files.typed('a/x', 'x'.repeat(200));
  operations.rename(pathOf('a'), pathOf('b/c'));
  await files.forKubectl().rename('b', 'd');
  expect(files.tabs.names).toEqual(['d/c/x', 'd/c/y', 'ab']);
  expect([files.open?.text.length, files.changedSinceApplied('d/c/x')]).toEqual([200, true]);
});

test.each([
  [['y', 'a/x'], 'b', 'b/x already exists'],
  [['a/x', 'b/x'], 'busy', 'Two items are named x'],
  [['y', 'a'], 'a', 'into itself'],
  [['y', 'gone'], 'a', 'no longer exists'],
  [['y', 'busy'], 'a', 'The terminal is waiting'],
])('moving %j into %s moves nothing', (names, folder, message) => {
  const { files, operations, texts } = open(['a/x', 'b/x', 'y', 'busy/a']);
  files.put('busy/edit', '', true);
  const before = texts();
  expect(() => operations.moveInto(names.map(pathOf), pathOf(folder))).toThrow(message);
  expect(texts()).toEqual(before);
});

test('neither copying nor undoing replaces a file', async () => {
  const { files, tree, operations, texts } = open(['a/x', 'y']);
  const moved = operations.moveInto([pathOf('y')], pathOf('a')) as Notice;
  files.put('y', 'new');
  expect(moved.undo).toThrow('y already exists');
  await operations.copyInto([pathOf('a/y')], home);
  tree.mkdir(pathOf('a/empty'));
  tree.symlink('../y', pathOf('a/link'));
  const deleted = (await operations.delete(['a', 'a/x'].map(pathOf))) as Notice;
  files.put('a/x', 'new');
  await deleted.undo!();
  expect(texts()).toEqual({ y: 'new', 'y.copy': 'y', 'a/y': 'y', 'a/x': 'new', 'a/x.restored': 'a/x' });
  expect(tree.readdir(pathOf('a')).slice(0, 2)).toEqual(['empty', 'link']);
});

test('a new name may have folders and any script, but must be free and must not lead upwards', () => {
  const { operations } = open(['a', 'dir/b']);
  const problem = (name: string) => operations.nameProblem(name, home, pathOf('a'));
  for (const name of ['app/web.yaml', 'デプロイ.yaml', '.env']) expect(problem(name)).toBeUndefined();
  for (const name of ['', '../a', 'app/../../a', './b', 'a//b', 'dir', 'dir/b/c', 'a/b'])
    expect(problem(name), name).toBeDefined();
});

test('the tree sorts folders first, and neither shows nor deletes stashed lessons', async () => {
  const { files, tree, operations } = open(['10', '9', 'z/a', '/var/a', `${lessonStash}/one/a`]);
  for (const path of [pathOf('empty'), '/etc', '/var/tmp']) tree.mkdir(path);
  const rows = visibleRows(indexFolders(files), new Set(['/var']));
  expect(rows.map(({ label }) => label)).toEqual(['empty', 'z', '9', '10', '/var', 'a']);
  await expect(operations.delete(['/var'])).rejects.toThrow('system folder');
});

test.each([
  [{ text: 'web' }, 'a.yaml:1:1 a.yaml:2:4 d/web.txt:1:3'],
  [{ text: 'web', matchCase: true, include: '*.yaml' }, 'a.yaml:2:4'],
  [{ text: 'web', wholeWord: true, include: '!d/' }, 'a.yaml:1:1'],
  [{ text: '.' }, 'd/web.txt:1:6'],
  [{ text: '(z+)+$|s$|q*', regex: true }, 'a.yaml:2:7'],
])('search for %j', async (query, expected) => {
  const { files } = open(['d/web.txt']);
  files.put('a.yaml', `\ufeffWeb\r\na: webs\r\n${'z'.repeat(99)}!`);
  files.put('binary', 'web\0');
  const found = (await search(files, query)).files;
  expect(
    found.flatMap(({ name, matches }) => matches.map(({ line, column }) => `${name}:${line}:${column}`)).join(' '),
  ).toBe(expected);
});
