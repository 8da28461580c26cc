import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FileTree } from '../../../base/files/file-tree.ts';
import { pathOf } from '../../../base/files/path.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { withSandboxFiles } from '../../../cluster/storage/files/files.ts';
import { readStored, storedKeys, writeStored } from '../../../cluster/storage/sandboxes/settings.ts';
import { stubBrowser, unstubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { openPage } from '../../../cluster/storage/testing/page.ts';
import { EditSession } from '../editor/edit-session.svelte.ts';
import { EditorFiles } from './files.svelte.ts';
import { giveLessonFiles } from './lesson-files.ts';
import { giveStarterFiles } from './starter-files.ts';

const binary = Uint8Array.of(0x1f, 0x8b, 0xff, 0);

beforeEach(() => {
  vi.useFakeTimers();
  stubBrowser();
});

afterEach(() => {
  vi.useRealTimers();
  unstubBrowser();
});

function open(contents: Record<string, string | Uint8Array> = {}, tree = new FileTree()) {
  for (const [name, content] of Object.entries(contents)) tree.writeFile(pathOf(name), content, { parents: true });
  return new EditorFiles({ tree, isNew: false });
}

const textsOf = (files: EditorFiles) => Object.fromEntries(files.list.map(({ name, text }) => [name, text]));

function give(files: EditorFiles, owner: string, name: string, options = {}) {
  const defaults = { hasProgress: false, readOnly: false, onStash() {} };
  giveLessonFiles(files, { ...defaults, owner, startFiles: [{ name, text: owner }], ...options });
}

test('a script that is provided is executable, and one that is typed is not', async () => {
  const files = open({ typed: '' });
  files.put('provided', '#!/bin/sh');
  files.typed('typed', '#!/bin/sh');
  await files.flush();
  expect(['provided', 'typed'].map((name) => files.tree.stat(`/home/you/${name}`)?.mode)).toEqual([0o755, 0o644]);
});

test('text that does not fit stays in the editor, reaches kubectl and is saved once there is space', async () => {
  const files = open({ big: 'x'.repeat(900), a: 'old' }, new FileTree({ capacity: 1000 }));
  const text = 'a'.repeat(500);
  files.typed('a', text);
  await files.flush();
  expect(files.unsaved).toEqual([{ name: 'a', error: 'No space left on device' }]);
  expect(await files.forKubectl().read('./a')).toEqual(toBytes(text));
  files.move('a', 'b');
  files.remove('big');
  await files.flush();
  expect(files.storageFailed).toBe(false);
  expect(textsOf(open({}, files.tree))).toEqual({ b: text });
});

test.each(['a command', 'another tab'])(
  'text that did not fit does not replace what %s wrote later',
  async (writer) => {
    const files = open({ big: 'x'.repeat(900), a: 'old' }, new FileTree({ capacity: 1000 }));
    const text = 'a'.repeat(500);
    files.typed('a', text);
    await vi.advanceTimersByTimeAsync(1000);
    if (writer === 'another tab') files.tree.writeFile(pathOf('a'), 'newer');
    else {
      await files.forKubectl().write('a', 'newer');
      expect(await files.forKubectl().read('a')).toEqual(toBytes('newer'));
    }
    files.remove('big');
    await files.flush();
    expect(textsOf(open({}, files.tree))).toEqual({ a: 'newer', 'a.recovered': text });
  },
);

test('a renamed file keeps its place', () => {
  const files = open({ a: '', b: '', c: '' });
  files.move('b', 'z');
  expect(files.names).toEqual(['a', 'z', 'c']);
});

test('refused text follows a command that moves or removes its file', async () => {
  const files = open({ big: 'x'.repeat(900), a: '', 'd/b': '', 'e/c': '' }, new FileTree({ capacity: 1000 }));
  const text = 'a'.repeat(200);
  for (const name of ['a', 'd/b', 'e/c', 'new']) files.put(name, text);
  const shell = files.forKubectl();
  await shell.rename('e', 'f');
  for (const name of ['a', 'd', 'new', 'big']) await shell.remove(name, { recursive: true });
  await files.flush();
  expect(textsOf(open({}, files.tree))).toEqual({ 'f/c': text });
});

test('commands change the file of kubectl edit, which leaves nothing behind', async () => {
  const files = open();
  const session = new EditSession(files, 'object', 'web.yaml');
  const saved = session.result;
  await files.forKubectl().write(session.name, 'one');
  await files.forKubectl().appendFile(session.name, ' two');
  await session.save();
  expect([await saved, files.names, files.tree.trash.list()]).toEqual(['one two', [], []]);
});

test('the order, open file and applied texts of earlier releases keep their meaning', async () => {
  writeStored('files', ['c', 'gone', 'a']);
  writeStored('file-open', 'a');
  writeStored('applied', { a: 'same', c: 'earlier' });
  const first = open({ a: 'same', b: '', c: 'later' });
  await first.flush();
  expect(JSON.stringify(readStored('applied', 'same'))).not.toContain('same');
  const files = open({}, first.tree);
  expect([files.names, files.openName]).toEqual([['c', 'a', 'b'], 'a']);
  expect(files.names.filter((name) => files.changedSinceApplied(name))).toEqual(['c']);
});

test('a large project of an earlier release opens with few tabs, and closed tabs stay closed', async () => {
  const names = ['web.yaml', ...Array.from({ length: 40 }, (_, i) => `chart/${i}.yaml`)];
  writeStored('files', names);
  writeStored('file-open', 'chart/30.yaml');
  const files = open(Object.fromEntries(names.map((name) => [name, name])));
  expect([files.tabs.names, files.openName]).toEqual([['web.yaml', 'chart/30.yaml'], 'chart/30.yaml']);
  for (const name of files.tabs.names) files.tabs.close(name);
  await files.flush();
  const reloaded = open({}, files.tree);
  expect([reloaded.tabs.names, reloaded.open, reloaded.names]).toEqual([[], undefined, names]);
});

test('files in memory leave the settings of stored files alone', async () => {
  const files = new EditorFiles({ tree: new FileTree(), isNew: true, error: 'blocked' });
  give(files, 'one', 'web.yaml');
  await files.flush();
  expect(storedKeys('')).toEqual([]);
});

test('the list follows folders that are moved and removed', () => {
  const files = open({ 'app/a': '', 'app/b/c': '' });
  files.move('app', 'web');
  files.tree.remove(pathOf('web/b'), { recursive: true });
  expect([files.names, files.openName]).toEqual([['web/a'], 'web/a']);
});

test('a keystroke changes neither a binary nor a large file', () => {
  const files = open({ binary, large: 'x'.repeat(3e6) });
  for (const name of files.names) files.typed(name, 'y');
  expect(files.list.map(({ bytes }) => bytes.length)).toEqual([4, 3e6]);
});

test.each([
  ['\ufeffa\r\nb\r\n', 'a\nx\nb\n', '\ufeffa\r\nx\r\nb\r\n'],
  ['a\nb\r\nc\rd', 'ax\nb\nc\nd', 'ax\nb\r\nc\rd'],
  ['a\r\na\r\n', 'a\n', 'a\r\n'],
  ['', 'a\r\nb', 'a\nb'],
])('typing in %j keeps its byte order mark and line endings', (before, typed, after) => {
  const files = open({ a: before });
  files.typed('a', typed);
  expect(files.tree.readFile(pathOf('a'))).toEqual(toBytes(after));
});

test('kubectl edit leaves a file with the name of its temporary file alone', async () => {
  const files = open({ 'edit-web.yaml': 'mine' });
  const session = new EditSession(files, 'object', 'web.yaml');
  const saved = session.result;
  files.typed(session.name, 'edited');
  await session.save();
  expect(await saved).toBe('edited');
  expect(textsOf(files)).toEqual({ 'edit-web.yaml': 'mine' });
});

test.each(['web.yaml', 'my web.yaml'])('a lesson renames the learner’s own %s, unless it has progress here', (name) => {
  const files = open({ [name]: 'mine' });
  give(files, 'one', name, { hasProgress: true });
  expect(textsOf(files)).toEqual({ [name]: 'mine' });
  give(files, 'one', name);
  expect(textsOf(files)).toEqual({ [name]: 'one', [name.replace('.', '-2.')]: 'mine' });
});

test('a stashed lesson file keeps its bytes across a reload', async () => {
  const first = open();
  give(first, 'one', 'app/data');
  await first.forKubectl().write('app/data', binary, { parents: true });
  give(first, 'two', 'app');
  const files = open({}, first.tree);
  expect(files.names).toEqual(['app']);
  give(files, 'one', 'app/data');
  expect(files.list.map(({ name, bytes }) => [name, bytes])).toEqual([['app/data', binary]]);
});

test('lesson files stashed by an earlier release return', async () => {
  vi.useRealTimers();
  localStorage.setItem('drydock/lesson-files-away', '{"one/a":"edited","one/former":"too"}');
  await openPage();
  expect(localStorage.getItem('drydock/lesson-files-away')).toBeNull();
  await withSandboxFiles({ id: 'drydock' }, async (tree) => {
    const files = open({}, tree);
    give(files, 'one', 'a');
    expect(textsOf(files)).toEqual({ a: 'edited', former: 'too' });
    await files.flush();
  });
});

test("the handle of a file on the user's computer follows the file, not its name", async () => {
  const files = open({ 'web.yaml': 'mine' });
  files.handles.set('web.yaml', {} as FileSystemFileHandle);
  give(files, 'lesson', 'web.yaml');
  expect([...files.handles.keys()]).toEqual(['web-2.yaml']);
  await files.forKubectl().rename('web-2.yaml', 'a');
  expect([...files.handles.keys()]).toEqual(['a']);
  await files.forKubectl().remove('a');
  expect(files.handles.size).toBe(0);
});

test('the order in which tabs were used survives a reload', async () => {
  const files = open({ a: '', b: '', c: '' });
  for (const name of ['c', 'b']) files.show(name);
  await files.flush();
  expect(open({}, files.tree).tabs.recent).toEqual(['b', 'c', 'a']);
  writeStored('file-tabs', { names: ['a', 'b', 'c'], preview: '' });
  expect(open({}, files.tree).tabs.recent).toEqual(['b', 'a', 'c']);
});

const publish = (files: EditorFiles, texts: Record<string, string | Uint8Array>) =>
  giveStarterFiles(
    files,
    Object.entries(texts).map(([name, text]) => [name, toBytes(text)]),
  );

test("a later publication adds and updates starter files, and neither overwrites nor restores the learner's", async () => {
  const files = new EditorFiles({ tree: new FileTree(), isNew: false });
  await publish(files, { edited: '1', deleted: '1', untouched: '1', withdrawn: '1' });
  for (const name of ['edited', 'taken.txt', 'lab']) files.put(name, 'mine');
  files.remove('deleted');
  const week2 = { edited: '2', deleted: '2', untouched: '2', 'taken.txt': '2', 'lab/a': '2', 'app/new': '2' };
  await publish(files, week2);
  await publish(files, week2);
  expect(Object.fromEntries(files.list.map(({ name, text }) => [name, text]))).toEqual({
    edited: 'mine',
    untouched: '2',
    withdrawn: '1',
    'taken.txt': 'mine',
    'taken-2.txt': '2',
    lab: 'mine',
    'lab.recovered/a': '2',
    'app/new': '2',
  });
});

test('starter files that could not be stored arrive at the next attempt, with their bytes and modes', async () => {
  const files = new EditorFiles({ tree: new FileTree({ capacity: 100_000 }), isNew: false });
  const starter = { 'data.gz': binary, 'run.sh': '#!/bin/sh\n' };
  await expect(publish(files, { ...starter, large: new Uint8Array(200_000) })).rejects.toThrow(/space/i);
  await publish(files, starter);
  expect(files.get('data.gz')?.bytes).toEqual(binary);
  expect(files.tree.stat(pathOf('run.sh'))?.mode).toBe(0o755);
});
