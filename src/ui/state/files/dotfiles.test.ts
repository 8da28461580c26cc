import { afterEach, beforeEach, expect, test } from 'vitest';
import { FileTree } from '../../../base/files/file-tree.ts';
import { pathOf } from '../../../base/files/path.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Sandbox } from '../../../cluster/sandbox/kinds.ts';
import { redirectTo } from '../../../cluster/storage/sandboxes/navigation.ts';
import { stubBrowser, unstubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { addEntry } from '../../../cluster/storage/testing/entries.ts';
import { openPage } from '../../../cluster/storage/testing/page.ts';
import { syncDotfiles } from './dotfiles.ts';
import { EditorFiles } from './files.svelte.ts';
import { giveLessonFiles } from './lesson-files.ts';

const trees = new Map<string, FileTree>();
const opened: EditorFiles[] = [];

beforeEach(() => {
  stubBrowser();
  trees.clear();
});
afterEach(async () => {
  for (const files of opened.splice(0)) await files.flush();
  unstubBrowser();
});

/** Loads the page with a sandbox. `bashrc`: the file that it already has. */
function open(id: string, given: Pick<Sandbox, 'foreign'> & { bashrc?: string } = {}) {
  addEntry(id, { foreign: given.foreign });
  redirectTo(id);
  const tree = getOrInsert(trees, id, () => new FileTree());
  const files = new EditorFiles({ tree, isNew: false });
  opened.push(files);
  if (given.bashrc) tree.writeFile(pathOf('.bashrc'), given.bashrc);
  syncDotfiles(files);
  return {
    files,
    text: files.get('.bashrc')?.text,
    async write(text?: string) {
      if (text === undefined) files.remove('.bashrc');
      else files.put('.bashrc', text);
      await files.flush();
    },
  };
}

test('an existing file and its edits, but not its removal, reach the other sandboxes', async () => {
  open('home', { bashrc: 'one' });
  const lesson = open('lesson');
  expect(lesson.text).toBe('one');
  await lesson.write('two');
  const home = open('home');
  expect(home.text).toBe('two');
  await home.write();
  expect([open('home').text, open('lesson').text]).toEqual([undefined, 'two']);
});

test("the learner's dotfiles, as 0.7 stores them, reach a new sandbox", async () => {
  localStorage.setItem('drydock/dotfile/.bashrc', '"alias k=kubectl\\n"');
  localStorage.setItem('drydock/dotfile/.vimrc', '"set number\\n"');
  await openPage();
  const { files, text } = open('lesson');
  expect([text, files.get('.vimrc')?.text]).toEqual(['alias k=kubectl\n', 'set number\n']);
});

test('a sandbox that has a different file keeps it to itself', async () => {
  open('home', { bashrc: 'mine' });
  const other = open('other', { bashrc: 'different' });
  await other.write('edited');
  expect([open('home').text, open('other').text]).toEqual(['mine', 'edited']);
});

test("a foreign sandbox neither gets the learner's file nor changes it", async () => {
  open('first', { bashrc: 'theirs', foreign: true });
  expect(open('lesson').text).toBeUndefined();
  open('home', { bashrc: 'mine' });
  const received = open('received', { foreign: true });
  expect(received.text).toBeUndefined();
  await received.write('theirs');
  expect([open('home').text, open('lesson').text]).toEqual(['mine', 'mine']);
});

test("a lesson's file does not become the learner's", async () => {
  open('home', { bashrc: 'mine' });
  const { files } = open('lesson');
  const startFiles = [{ name: '.bashrc', text: 'theirs' }];
  giveLessonFiles(files, { owner: '~lab', startFiles, hasProgress: false, readOnly: false, onStash() {} });
  await files.flush();
  expect([open('lesson').text, open('home').text]).toEqual(['theirs', 'mine']);
});
