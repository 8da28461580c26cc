import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { lessonStash } from '../../../base/files/path.ts';
import { defaultClusterConfig, racksConfig } from '../../../cluster/config/config.ts';
import { withSandboxFiles } from '../../../cluster/storage/files/files.ts';
import { requireSandbox } from '../../../cluster/storage/sandboxes/list.ts';
import { readStored, writeStored } from '../../../cluster/storage/sandboxes/settings.ts';
import { stubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { addEntry } from '../../../cluster/storage/testing/entries.ts';
import type { Lesson } from '../../../lessons/format/format.ts';
import { planCluster } from '../../../lessons/runner/cluster-plan.ts';
import { adoptSandbox, copyLessonFiles, findFormerWork } from '../../../lessons/sandboxes/former-work.ts';
import { formerSandboxOf, placeLesson } from '../../../lessons/sandboxes/placement.ts';
import { recordIn } from '../../../lessons/sandboxes/stored.ts';
import { EditorFiles } from '../../state/files/files.svelte.ts';
import { giveLessonFiles, stashedLessons, unstashLesson } from '../../state/files/lesson-files.ts';

let files: EditorFiles;
beforeEach(() => {
  stubBrowser();
  files = new EditorFiles();
});
afterEach(async () => {
  // or a delayed write would reach the storage of the next test file
  await files.flush();
  vi.unstubAllGlobals();
});

const id = 'course.lab';
const planFor = (cluster: object) => planCluster({ id, cluster } as Lesson);
const withImage = (image: string) => ({ ...defaultClusterConfig, imageMap: { shop: image } });
const place = (lesson: string, plan: { owner: string }) => placeLesson({ id: lesson, title: '', tasks: [] }, plan);

function list(owner?: string) {
  addEntry('sandbox-1', { owner, isolated: Boolean(owner), slot: owner && 'lesson' });
  recordIn('sandbox-1', { id }).makeCurrent();
  return requireSandbox('sandbox-1');
}

const give = (owner: string, name: string) =>
  giveLessonFiles(files, {
    owner,
    startFiles: [{ name, text: 'given' }],
    hasProgress: false,
    readOnly: false,
    onStash() {},
  });

test('finds the sandbox of a lesson that gained, changed or lost its own cluster', () => {
  const former = (owner?: string) =>
    formerSandboxOf({ id }, owner ? { owner, config: defaultClusterConfig } : { owner: `${id}@course` })?.id;
  list();
  writeStored(`lesson-state/${id}`, { started: true }, 'sandbox-1');
  expect([former(), former(`${id}@a`)]).toEqual([undefined, 'sandbox-1']);
  list(`${id}@a`);
  expect([former(), former(`${id}@a`), former(`${id}@b`)]).toEqual(['sandbox-1', undefined, 'sandbox-1']);
  list('exam/cka/1');
  expect(former()).toBeUndefined();
});

test('a bundled lesson finds the sandbox that it got under its former ID', () => {
  list('06-the-majority@a');
  expect(place('etcd-and-raft', { owner: 'etcd-and-raft@a' })).toEqual({ kind: 'switch', id: 'sandbox-1' });
});

test('a sandbox continues with other images, but not with other nodes', async () => {
  const sandbox = list((await planFor(withImage('nginx'))).owner);
  writeStored('config', withImage('nginx'), 'sandbox-1');
  const plans = await Promise.all([withImage('httpd'), defaultClusterConfig, racksConfig()].map(planFor));
  const found = await Promise.all(plans.map((plan) => findFormerWork({ id }, plan)));
  expect(found.map((work) => work?.canContinue)).toEqual([true, true, false]);
  expect(place(id, plans[0]!)).toEqual({ kind: 'create' });
  adoptSandbox(sandbox, plans[0]!);
  expect(place(id, plans[0]!)).toEqual({ kind: 'switch', id: 'sandbox-1' });
  expect(readStored('config', {}, 'sandbox-1')).toEqual(withImage('httpd'));
});

test("the course's image map does not count as a change of the lesson's images", async () => {
  list((await planFor(withImage('nginx'))).owner);
  const config = { ...defaultClusterConfig, imageMap: { cart: 'redis', shop: 'nginx' } };
  writeStored('config', config, 'sandbox-1');
  writeStored('course/image-map', { cart: 'redis' }, 'sandbox-1');
  expect(await findFormerWork({ id }, await planFor(withImage('httpd')))).toMatchObject({ canContinue: true });
});

test.each([
  ['in place', '/home/you/web.yaml', { 'web.yaml': id }],
  ['in the stash', `${lessonStash}/${id}/web.yaml`, {}],
])("a lesson's edited file that is %s follows it to another sandbox", async (_, path, owners) => {
  const sandbox = list(`${id}@a`);
  await withSandboxFiles(sandbox, (tree) => tree.writeFile(path, 'edited', { parents: true }));
  writeStored('lesson-files', owners, 'sandbox-1');
  expect(await copyLessonFiles(id, sandbox, files.tree)).toBe(true);
  give(id, 'web.yaml');
  expect(files.get('web.yaml')?.text).toBe('edited');
  expect(await withSandboxFiles(sandbox, (tree) => tree.stat(path)?.size)).toBe('edited'.length);
});

test('the files of a lesson that is gone move into a free folder', () => {
  give(id, 'app/web.yaml');
  files.put('app/web.yaml', 'edited');
  give('course.next', 'lab');
  expect(stashedLessons(files)).toEqual([id]);
  const folder = unstashLesson(files, id, 'lab');
  expect([files.get(`${folder}/app/web.yaml`)?.text, files.get('lab')?.text]).toEqual(['edited', 'given']);
  expect(stashedLessons(files)).toEqual([]);
});
