import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FileTree } from '../../../base/files/file-tree.ts';
import { lessonStash, pathOf } from '../../../base/files/path.ts';
import { withSandboxFiles } from '../../../cluster/storage/files/files.ts';
import { addLearnerData, readLearnerData } from '../../../cluster/storage/learner/learner-data.ts';
import { allPrograms } from '../../../cluster/storage/learner/programs.ts';
import { importSandbox } from '../../../cluster/storage/sandbox-file/import.ts';
import { deleteSandbox } from '../../../cluster/storage/sandboxes/delete.ts';
import { currentSandbox, findSandbox, updateSandbox } from '../../../cluster/storage/sandboxes/list.ts';
import { writeStored } from '../../../cluster/storage/sandboxes/settings.ts';
import { stubBrowser, unstubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { addEntry } from '../../../cluster/storage/testing/entries.ts';
import { openPage } from '../../../cluster/storage/testing/page.ts';
import { linkWith } from '../../../cluster/storage/testing/profile.ts';
import { programChosenKey } from '../../../lessons/sandboxes/reset.ts';
import { EditorFiles } from '../../state/files/files.svelte.ts';
import { giveLessonFiles } from '../../state/files/lesson-files.ts';
import { Program } from './program.svelte.ts';

const file = 'replicaset.ts';
const bundled = 'assignment-replicaset';
const stashed = `${lessonStash}/${bundled}/${file}`;
const closers: (() => Promise<void>)[] = [];
const closeTabs = () => Promise.all(closers.splice(0).map((close) => close()));
let faults: ReturnType<typeof stubBrowser>;

beforeEach(async () => {
  faults = stubBrowser();
  await openPage({ enters: false });
});
afterEach(async () => {
  await closeTabs();
  unstubBrowser();
});

/** Writes files as a release without the program store does. */
async function writeSandbox(id: string, texts: Record<string, string>) {
  addEntry(id);
  if (file in texts) writeStored('lesson-files', { [file]: bundled }, id);
  await withSandboxFiles({ id }, (tree) => {
    for (const [name, text] of Object.entries(texts)) tree.writeFile(pathOf(name), text, { parents: true });
  });
}

const restorePrograms = async (programs: unknown) => addLearnerData(readLearnerData({ programs }), (id) => id);

async function open(id: string, { tree = new FileTree(), lesson = bundled } = {}) {
  currentSandbox.id = id;
  const files = new EditorFiles({ tree, isNew: false });
  const startFiles = [{ name: file, text: 'starter' }];
  giveLessonFiles(files, {
    owner: lesson,
    startFiles,
    hasProgress: false,
    readOnly: false,
    onStash() {},
  });
  const program = new Program({ assignment: 'replicaset', lesson, starter: 'starter' }, files);
  const close = program.connect();
  closers.push(() => {
    close();
    return program.sync();
  });
  await program.sync();
  const type = (text: string) => {
    files.typed(file, text);
    return program.sync();
  };
  /** The program, then its other versions. */
  const texts = async () => [await program.read(), ...program.others.map(({ source }) => source).sort()];
  return { tree, files, program, type, texts };
}

test('edits reach other sandboxes, and only concurrent ones become versions', async () => {
  const [a, b] = [await open('a'), await open('b')];
  await a.type('one');
  await a.type('two');
  await vi.waitUntil(() => b.program.source === 'two');
  await b.type('three');
  expect(await a.texts()).toEqual(['three']);
  await Promise.all([a.type('left'), b.type('right')]);
  expect((await a.texts()).sort()).toEqual(['left', 'right']);
  expect(await b.texts()).toEqual(await a.texts());
});

test('versions in idle and deleted sandboxes, stashes and numbered copies are kept', async () => {
  await writeSandbox('x', { [file]: 'open', 'replicaset-2.ts': 'before a reset' });
  await writeSandbox('y', { [stashed]: 'stashed', 'app/replicaset.ts': 'unrelated' });
  await writeSandbox('z', { [file]: 'starter' });
  await deleteSandbox('x');
  expect((await (await open('a')).texts()).sort()).toEqual(['before a reset', 'open', 'stashed']);
});

test("someone else's sandbox neither gives its program to the learner nor gets theirs", async () => {
  await writeSandbox('received', { [file]: 'theirs' });
  updateSandbox('received', { foreign: true });
  writeStored('foreign', true, 'received');
  const own = await open('a');
  expect(await own.texts()).toEqual(['starter']);
  await own.type('mine');
  await closeTabs();

  currentSandbox.foreign = true;
  const received = await open('received');
  expect(await received.texts()).toEqual(['starter']);
  await received.type('edited');
  await received.type('edited there');
  expect(await received.texts()).toEqual(['edited there']);
  await closeTabs();

  Object.assign(currentSandbox, { id: 'a', foreign: false });
  await deleteSandbox('received');
  expect(await (await open('a')).texts()).toEqual(['mine', 'edited there']);
});

test("a link's program does not become the learner's", async () => {
  await importSandbox(await linkWith('', { [stashed]: 'theirs' }), { title: 'Link', isOthersWork: true });
  expect(await (await open('a')).texts()).toEqual(['starter']);
});

test('the program of every bundled assignment is collected', async () => {
  const paths = Object.keys(import.meta.glob('../../../../lessons/assignment-*/files/*.ts', { query: '?raw' }));
  const inStash = (path: string) => path.replace('../../../../lessons', lessonStash).replace('/files/', '/');
  await writeSandbox('x', Object.fromEntries(paths.map((path) => [inStash(path), path])));
  expect((await allPrograms()).map(({ versions }) => versions[0]?.source).sort()).toEqual(paths.sort());
});

test("an edit in the program's former sandbox continues it, another sandbox's copy does not, and a deleted version stays deleted", async () => {
  await writeSandbox('x', { [file]: 'first' });
  await open('a');
  await writeSandbox('x', { [file]: 'second' });
  await writeSandbox('y', { [file]: 'foreign' });
  const { program, texts } = await open('b');
  expect(await texts()).toEqual(['second', 'first', 'foreign']);
  for (const version of program.others) await program.delete(version);
  expect(await (await open('c')).texts()).toEqual(['second']);
});

test('a deleted file returns, and Reset and Use keep the program as a version', async () => {
  const { tree, files, type } = await open('a');
  await type('mine');
  files.remove(file);
  await closeTabs();
  expect(await (await open('a', { tree })).texts()).toEqual(['mine']);
  await closeTabs();
  writeStored(programChosenKey, bundled, 'sandbox-reset');
  await open('sandbox-reset');
  const b = await open('b');
  expect(await b.texts()).toEqual(['starter', 'mine']);
  await b.program.use({ source: 'submitted', saved: 0, origin: 'a.json' });
  await b.type('improved');
  expect(await b.texts()).toEqual(['improved', 'mine', 'submitted']);
});

test("a teacher's lesson for the same assignment has its own program", async () => {
  const { tree, type } = await open('a');
  await type('mine');
  const other = await open('a', { tree, lesson: '~week-1' });
  expect(await other.texts()).toEqual(['starter', 'mine']);
  await other.type('theirs');
  await closeTabs();
  expect(await (await open('b')).texts()).toEqual(['mine', 'theirs']);
});

test('full storage loses no text, and the program can still be read and exported', async () => {
  await (await open('a')).type('mine');
  await writeSandbox('x', { [file]: 'only here' });
  faults.inject({ fault: 'full', at: 0 });
  const { program, type } = await open('b');
  expect(await program.read()).toBe('mine');
  await type('unsaved');
  await program.use({ source: 'other', saved: 0, origin: '' });
  expect([program.source, program.problem]).toEqual(['unsaved', "the browser's storage is full"]);
  await expect(deleteSandbox('x')).rejects.toThrow('assignment program');
  expect(findSandbox('x')).toBeDefined();
  expect(JSON.stringify(await allPrograms())).toContain('only here');
});

test('a backup restores the program once, never replaces one, and is validated', async () => {
  await (await open('a')).type('backed up');
  await closeTabs();
  const backup = JSON.parse(JSON.stringify(await allPrograms()));
  const restore = (programs = backup) => restorePrograms(programs);
  stubBrowser();
  await openPage({ enters: false });
  const { type, texts } = await open('b');
  expect([await restore(), await restore()]).toEqual([['programs'], []]);
  expect(await texts()).toEqual(['backed up']);
  await type('later');
  await expect(restore([...backup, { ...backup[0], versions: [{}] }])).rejects.toThrow('damaged');
  await expect(restore([{ format: 2 }])).rejects.toThrow('update Drydock');
  expect(await texts()).toEqual(['later']);
  await restore();
  expect(await texts()).toEqual(['later', 'backed up']);
});

test('later work from a backup is pointed out until it is used', async () => {
  const { program, type } = await open('a');
  await type('mine');
  const restore = async (source: string, saved: number) => {
    const versions = [{ lesson: bundled, source, saved, origin: 'laptop', current: 'edited' }];
    await restorePrograms([{ format: 1, assignment: 'replicaset', versions, copies: {} }]);
    return [await program.read(), program.hasNewer];
  };
  expect(await restore('earlier', 0)).toEqual(['mine', false]);
  expect(await restore('later', Date.UTC(2200, 0))).toEqual(['mine', true]);
  await program.use(program.others[0]!);
  expect([program.source, program.hasNewer]).toEqual(['later', false]);
});

test('a duplicate of a stored program can be deleted when storage is full', async () => {
  await (await open('a')).type('mine');
  await writeSandbox('copy', { [file]: 'mine' });
  faults.inject({ fault: 'full', at: 0 });
  await deleteSandbox('copy');
  expect(findSandbox('copy')).toBeUndefined();
});
