import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { redirectTo, type Sandbox, writeEntry } from '../../../cluster/storage/sandboxes/list.ts';
import { stubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { FileTree } from '../../../files/file-tree.ts';
import { pathOf } from '../../../files/path.ts';
import { toBytes } from '../../../lib/encoding/bytes.ts';
import { getOrInsert } from '../../../lib/maps.ts';
import { syncDotfiles } from './dotfiles.ts';
import { EditorFiles } from './files.svelte.ts';
import { giveStarterFiles } from './starter-files.ts';

const trees = new Map<string, FileTree>();
const opened: EditorFiles[] = [];

beforeEach(() => {
  stubBrowser();
  trees.clear();
});
afterEach(async () => {
  for (const files of opened.splice(0)) await files.flush();
  vi.unstubAllGlobals();
});

/** Loads the page with a sandbox. `bashrc`: the file that it already has. `starter`: the one that its course gives. */
async function open(id: string, given: Pick<Sandbox, 'previous'> & { bashrc?: string; starter?: string } = {}) {
  writeEntry({ id, title: id, created: 0, opened: 0, previous: given.previous });
  redirectTo(id);
  const tree = getOrInsert(trees, id, () => new FileTree());
  const files = new EditorFiles({ tree, isNew: false });
  opened.push(files);
  if (given.bashrc) tree.writeFile(pathOf('.bashrc'), given.bashrc);
  if (given.starter) await giveStarterFiles(files, [['.bashrc', toBytes(given.starter)]]);
  syncDotfiles(files);
  return {
    text: files.get('.bashrc')?.text,
    async write(text?: string) {
      if (text === undefined) files.remove('.bashrc');
      else files.put('.bashrc', text);
      await files.flush();
    },
  };
}

test('an existing file, its edits and its removal reach the other sandboxes', async () => {
  await open('home', { bashrc: 'one' });
  const lesson = await open('lesson');
  expect(lesson.text).toBe('one');
  await lesson.write('two');
  const home = await open('home');
  expect(home.text).toBe('two');
  await home.write();
  expect((await open('lesson')).text).toBeUndefined();
});

test('a sandbox that has a different file keeps it to itself', async () => {
  await open('home', { bashrc: 'mine' });
  const other = await open('other', { bashrc: 'different' });
  await other.write('edited');
  expect([(await open('home')).text, (await open('other')).text]).toEqual(['mine', 'edited']);
});

test("a file from someone else's sandbox does not become the learner's", async () => {
  await open('received', { bashrc: 'theirs', previous: 'home' });
  expect((await open('lesson')).text).toBeUndefined();
});

test("the learner's edit of a course's file replaces the one that a new sandbox is given", async () => {
  await (await open('home', { starter: 'course' })).write('course, edited');
  expect((await open('lesson', { starter: 'course' })).text).toBe('course, edited');
});
