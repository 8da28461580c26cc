import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { stubBrowser } from '../testing/browser.ts';

beforeEach(() => {
  stubBrowser();
  vi.stubGlobal('addEventListener', () => {});
});
afterEach(() => {
  vi.unstubAllGlobals();
  vi.resetModules();
});

/** Loads the page in the same tab: a course with this ID, or a plain site. */
async function visit(url: string, id?: string) {
  vi.resetModules();
  vi.stubGlobal('location', new URL(url, 'https://drydock.test/'));
  const querySelector = () => id && { content: 'course/0.json', dataset: { id } };
  vi.stubGlobal(
    'document',
    Object.assign(new EventTarget(), { baseURI: location.href, title: `Title of ${id}`, querySelector }),
  );
  await (await import('../sandboxes/enter.ts')).enterSandbox();
  return {
    ...(await import('../backup/create.ts')),
    ...(await import('../backup/file.ts')),
    ...(await import('../backup/learner.ts')),
    ...(await import('../backup/origin.ts')),
    ...(await import('../backup/restore.ts')),
    ...(await import('./course.ts')),
    ...(await import('../sandboxes/delete.ts')),
    ...(await import('../index.ts')),
    ...(await import('../learner/programs.ts')),
    ...(await import('../learner/progress.ts')),
    ...(await import('../sandboxes/list.ts')),
    ...(await import('./other-sites.ts')),
    ...(await import('../sandboxes/settings.ts')),
    ...(await import('./site-storage.ts')),
    ...(await import('../testing/profile.ts')),
  };
}
type Site = Awaited<ReturnType<typeof visit>>;

/** Stores every kind of learner data, and returns a new sandbox. */
async function work(site: Site, marker: string) {
  const settings = {
    'lesson/course.lab': { format: 4, passed: [marker] },
    'review/course.lab': { format: 1, items: { [marker]: { reviews: 1, recalls: 1, time: 1 } } },
    'exam-results/1': { paper: marker },
    'lessons-brought': { name: marker, texts: { 'a/lesson.md': marker } },
    class: { code: marker },
  };
  for (const [key, value] of Object.entries(settings)) site.writeSetting(`drydock/${key}`, JSON.stringify(value));
  await site.updateProgram('replicaset', ({ versions }) =>
    versions.push({ lesson: 'assignment-replicaset', source: marker, saved: 1, origin: '' }),
  );
  return site.importSandbox(await site.fileWith(marker), { title: marker });
}

async function kindsWith(site: Site, marker: string): Promise<string[]> {
  const kinds: string[] = [];
  for (const [kind, { data }] of Object.entries(site.learnerData))
    if (JSON.stringify(await data.export()).includes(marker)) kinds.push(kind);
  return kinds;
}
const allKinds = ['importedLessons', 'progress', 'review', 'programs', 'examResults', 'class'];
const titles = (site: Site) =>
  site
    .listSandboxes()
    .map(({ title }) => title)
    .sort();

test.each([
  ['/a/', 'x', '/b/', 'x'],
  ['/a/', 'x', '/a/', 'y'],
  ['/a/b/', 'x', '/a/', 'b'],
  ['/', undefined, '/drydock/', 'drydock'],
  ['/drydock/', 'drydock', '/', undefined],
])('the work at %s (%s) is out of reach of %s (%s)', async (path, id, otherPath, otherId) => {
  const own = await visit(path, id);
  const sandbox = await work(own, 'mine');
  own.writeSetting('drydock/zoom', '2');
  expect(await kindsWith(own, 'mine')).toEqual(allKinds);

  const other = await visit(otherPath, otherId);
  await other.collectLeftovers(0);
  expect(titles(other)).toEqual(['My sandbox']);
  expect(other.currentSandbox.id).not.toBe(own.currentSandbox.id);
  expect(await kindsWith(other, 'mine')).toEqual([]);
  expect(await other.learnerData.preferences.data.export()).toEqual({ 'drydock/zoom': 2 });

  await other.deleteSandbox((await work(other, 'theirs')).id);
  await other.erase(other.currentSandbox.id);
  other.removeProgress({ id: 'course.lab', source: '' });
  expect(await own.markerOf(sandbox)).toBe('mine');
  expect(own.readSetting('drydock/lesson/course.lab')).toContain('mine');
  expect([await kindsWith(own, 'mine'), await kindsWith(own, 'theirs')]).toEqual([allKinds, []]);
});

test('a course recovers its sandboxes after losing localStorage, under the names of format 1', async () => {
  await work(await visit('/a/', 'x'), 'mine');
  localStorage.clear();
  const site = await visit('/a/index.html', 'x');
  expect(site.allNames()).toEqual(['drydock-course/%2Fa%2Fx/drydock-clusters/sandbox-363e429cb38f0cfa']);
  await site.collectLeftovers(0);
  expect(titles(site)).toEqual(['My sandbox', 'mine']);
});

test("a preset's or lesson's slot names a sandbox of this site", async () => {
  const first = await visit('/a/?cluster=racks', 'x');
  await first.createSandbox({ title: 'Paper', slot: 'lesson', owner: 'exam/cka/a' });
  expect((await visit('/b/?cluster=racks', 'x')).currentSandbox.id).not.toBe(first.currentSandbox.id);
  expect((await visit('/b/?cluster=lesson#exam/cka/a', 'x')).currentSandbox.title).toBe('My sandbox');
  expect((await visit('/a/?cluster=lesson#exam/cka/a', 'x')).currentSandbox.title).toBe('Paper');
});

test("a course does not migrate a plain site's sandboxes of format 1", async () => {
  const course = await visit('/', 'x');
  course.writeSetting('drydock/zoom', '2');
  localStorage.setItem('drydock-journal/1/database/tab', '[]');
  expect(course.otherSiteKeys()).toEqual([]);
  await course.writeOldSandbox('main');
  await course.writeOldSandbox('exam', 'lesson');
  await course.writeSetAside('aside');
  await course.migrateSetAside();
  expect([titles(course), course.otherSiteKeys()]).toEqual([['My sandbox'], ['']]);
  const plain = await visit('/');
  await plain.migrateSetAside();
  expect((await Promise.all(plain.listSandboxes().map(plain.markerOf))).sort()).toEqual(['aside', 'exam', 'main']);
});

test.each([
  [undefined, 'new', ''],
  ['old', 'new', '/a/old'],
  ['old', undefined, '/a/old'],
])('after the ID changes from %s to %s, a backup or file carries the earlier work over', async (before, after, key) => {
  const { id } = await work(await visit('/a/', before), 'mine');
  const site = await visit('/a/', after);
  expect(site.otherSiteKeys()).toEqual([key]);
  site.selectSite(key);
  const earlier = await visit('/a/', after);
  expect(earlier.siteCourse).toBeUndefined();
  const [{ file }, saved] = [await earlier.createBackup(), await earlier.exportSandbox(id)];

  const { added } = await site.restoreBackup(await site.openBackup(file), { onWarning: expect.unreachable });
  const copies = [added.find(({ title }) => title === 'mine')!, await site.importSandbox(saved, { title: 'File' })];
  for (const copy of copies) expect(await site.markerOf(copy)).toBe('mine');
  expect(await kindsWith(site, 'mine')).toEqual(allKinds);
  expect(titles(earlier)).toEqual(['My sandbox', 'mine']);
});

test.each([undefined, 'old'])('a course points to the work of the site that it replaced (%s) once', async (before) => {
  await visit('/a/b/', 'neighbour');
  expect((await visit('/a/', 'new')).hasEarlierWork()).toBe(false);
  await visit('/a/', before);
  const site = await visit('/a/', 'new');
  expect(site.hasEarlierWork()).toBe(true);
  site.acknowledgeEarlierWork();
  expect((await visit('/a/?cluster=racks', 'new')).hasEarlierWork()).toBe(false);
  expect((await visit('/a/', 'newer')).hasEarlierWork()).toBe(true);
});

test("a backup names the lessons that another course's may be mistaken for, and can leave them out", async () => {
  const cloud = await visit('/cloud/', 'course');
  await work(cloud, 'cloud');
  cloud.writeSetting('drydock/lesson/probes', '{"format":4,"passed":["bundled"]}');
  const backup = await cloud.openBackup((await cloud.createBackup()).file);
  const { site: _, ...early } = backup;
  expect([backup, early].map((each) => cloud.originOf(each).foreignLessons)).toEqual([[], ['lab']]);
  const { origin: _origin, ...withoutOrigin } = backup;
  expect(cloud.originOf(withoutOrigin).foreignLessons).toEqual([]);
  // Two teachers may both keep the default ID, and publish at the same path.
  vi.stubGlobal('location', new URL('https://elsewhere.test/cloud/'));
  expect(cloud.originOf(backup)).toMatchObject({ foreignLessons: ['lab'], isOtherCourse: false });

  const other = await visit('/networks/', 'course');
  expect(other.originOf(backup)).toMatchObject({ foreignLessons: ['lab'], isOtherCourse: true });
  const namesakes = [['course.lab', 'course.web'], ['course.web'], undefined].map(
    (ids) => other.originOf(backup, ids).namesakes,
  );
  expect(namesakes).toEqual([['lab'], [], ['lab']]);
  expect(other.siteTitle(backup.site!, backup.courseTitle)).toBe('Course “Title of course” at /cloud/');
  await other.restoreBackup(other.selectData(backup, { personal: true, courseLessons: false }));
  expect(other.keysUnder('drydock/lesson/').filter((key) => !key.includes('~'))).toEqual(['drydock/lesson/probes']);
  expect(other.keysUnder('drydock/review/')).toEqual([]);
  await other.restoreBackup(await other.openBackup(await other.packBackup(early)));
  expect(await kindsWith(other, 'cloud')).toEqual(allKinds);
});

test("a classmate's backup is recognised by its name, and can be restored without their work", async () => {
  const theirs = await visit('/');
  await work(theirs, 'theirs');
  theirs.writeSetting('drydock/student-name', '"Zoë"');
  theirs.writeSetting('drydock/exam-extra-time', '50');
  const backup = await theirs.openBackup((await theirs.createBackup()).file);
  stubBrowser();
  const site = await visit('/');
  const verdicts = ['', 'zoe ', 'Ada'].map((name) => {
    site.writeSetting('drydock/student-name', JSON.stringify(name));
    return site.originOf(backup).isSomeoneElses;
  });
  expect(verdicts).toEqual([false, false, true]);
  const { merged } = await site.restoreBackup(site.selectData(backup, { personal: false, courseLessons: true }));
  expect(merged).toEqual(['imported lessons']);
});

test("someone else's sitting stays theirs in a file, a backup and later copies", async () => {
  const theirs = await visit('/');
  const { id, title } = await work(theirs, 'theirs');
  theirs.siteStorage.setItem(theirs.scopedKey('drydock/exam-sitting', id), '{"began":1,"tasks":[],"flagged":[]}');
  const [file, backup] = [await theirs.exportSandbox(id), await theirs.openBackup((await theirs.createBackup()).file)];
  stubBrowser();
  const site = await visit('/');
  const { added } = await site.restoreBackup(backup, { isOthersWork: true });
  const opened = await site.importSandbox(file, { title: 'Theirs', isOthersWork: true });
  const copies = [
    added.find((each) => each.title === title)!,
    opened,
    await site.duplicateSandbox(opened.id),
    await site.importSandbox(file, { title: 'Mine' }),
  ];
  const marks = copies.map((each) => site.inlineSettings(each.id)['drydock/exam-foreign']);
  expect(marks).toEqual(['true', 'true', 'true', undefined]);
  expect((await site.restoreBackup(backup, { isOthersWork: true })).added).toEqual([]);
});
