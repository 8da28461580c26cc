import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { splitLessons } from '../../learner/imported-lesson.ts';
import { stubBrowser } from '../testing/browser.ts';

/** Stores the changes of the page that was loaded last. */
let flush = async () => true;

beforeEach(() => {
  stubBrowser();
  vi.stubGlobal('addEventListener', () => {});
});
afterEach(async () => {
  await flush();
  vi.unstubAllGlobals();
  vi.resetModules();
});

/** Loads the page in the same tab: a course with this ID, or a plain site. */
async function visit(url: string, id?: string) {
  await flush();
  vi.resetModules();
  vi.stubGlobal('location', new URL(url, 'https://drydock.test/'));
  const querySelector = () => id && { content: 'course/0.json', dataset: { id } };
  vi.stubGlobal(
    'document',
    Object.assign(new EventTarget(), { baseURI: location.href, title: `Title of ${id}`, querySelector }),
  );
  await (await import('../testing/page.ts')).openPage();
  const storage = await import('../index.ts');
  flush = storage.unsaved.flush;
  return {
    ...storage,
    ...(await import('../operations.ts')),
    ...(await import('../../browser/site.ts')),
    ...(await import('../backup/file.ts')),
    ...(await import('../learner/learner-data.ts')),
    ...(await import('../learner/programs.ts')),
    ...(await import('../sandboxes/delete.ts')),
    ...(await import('../testing/old-progress.ts')),
    ...(await import('../testing/profile.ts')),
  };
}
type Site = Awaited<ReturnType<typeof visit>>;

/** Stores every kind of learner data, and returns a new sandbox. */
async function work(site: Site, marker: string) {
  site.lessonProgress.add('course.lab', site.oldProgress({ passed: [marker] }));
  site.lessonProgress.addReviews('course.lab', { [marker]: { reviews: 1, recalls: 1, time: 1 } });
  site.examResults.set('1', { paper: marker });
  await site.importedLessons.change(() => splitLessons({ 'a/lesson.md': marker }, marker));
  site.learnerSettings.set('class', { code: marker, key: 'k' });
  await site.updateProgram('replicaset', ({ versions }) =>
    versions.push({ lesson: 'assignment-replicaset', source: marker, saved: 1, origin: '' }),
  );
  return site.importSandbox(await site.fileWith(marker), { title: marker });
}

async function kindsWith(site: Site, marker: string): Promise<string[]> {
  const data = Object.entries(site.exportLearnerData(await site.allPrograms()));
  return data.filter(([, value]) => JSON.stringify(value).includes(marker)).map(([kind]) => kind);
}
const allKinds = ['settings', 'lessons', 'reviews', 'examResults', 'programs', 'importedLessons'];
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
  expect(await kindsWith(own, 'mine')).toEqual(allKinds);

  const other = await visit(otherPath, otherId);
  await other.collectLeftovers();
  expect(titles(other)).toEqual(['My sandbox']);
  expect(other.currentSandbox.id).not.toBe(own.currentSandbox.id);
  expect(await kindsWith(other, 'mine')).toEqual([]);

  await other.deleteSandbox((await work(other, 'theirs')).id);
  await other.eraseData(other.currentSandbox.id);
  other.lessonProgress.remove({ id: 'course.lab', source: '' });
  const reloaded = await visit(path, id);
  expect(await reloaded.markerOf(sandbox)).toBe('mine');
  expect([await kindsWith(reloaded, 'mine'), await kindsWith(reloaded, 'theirs')]).toEqual([allKinds, []]);
});

test('a course keeps its sandboxes after losing Web Storage, and the first has the ID of earlier releases', async () => {
  await work(await visit('/a/', 'x'), 'mine');
  localStorage.clear();
  sessionStorage.clear();
  const site = await visit('/a/index.html', 'x');
  expect(site.currentSandbox.id).toBe('sandbox-363e429cb38f0cfa');
  await site.collectLeftovers();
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
  localStorage.setItem('drydock/zoom', '2');
  localStorage.setItem('drydock-journal/1/database/tab', '[]');
  expect(await course.otherSiteKeys()).toEqual([]);
  await course.writeOldSandbox('main');
  await course.writeOldSandbox('exam', 'lesson');
  await course.writeSetAside('aside');
  const reloaded = await visit('/', 'x');
  expect([titles(reloaded), await reloaded.otherSiteKeys()]).toEqual([['My sandbox'], ['']]);
  const newCourse = await visit('/', 'y');
  expect([titles(newCourse), newCourse.learnerSettings.get('zoom')]).toEqual([['My sandbox'], 2]);
  const plain = await visit('/');
  expect((await Promise.all(plain.listSandboxes().map(plain.markerOf))).sort()).toEqual(['aside', 'exam', 'main']);
});

test.each([
  [undefined, 'new', ''],
  ['old', 'new', '/a/old'],
  ['old', undefined, '/a/old'],
])('after the ID changes from %s to %s, a backup or file carries the earlier work over', async (before, after, key) => {
  const { id } = await work(await visit('/a/', before), 'mine');
  const site = await visit('/a/', after);
  expect(await site.otherSiteKeys()).toEqual([key]);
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
  expect(await (await visit('/a/', 'new')).hasEarlierWork()).toBe(false);
  await visit('/a/', before);
  const site = await visit('/a/', 'new');
  expect(await site.hasEarlierWork()).toBe(true);
  await site.acknowledgeEarlierWork();
  expect(await (await visit('/a/?cluster=racks', 'new')).hasEarlierWork()).toBe(false);
  expect(await (await visit('/a/', 'newer')).hasEarlierWork()).toBe(true);
});

test("a backup names the lessons that another course's may be mistaken for, and can leave them out", async () => {
  const cloud = await visit('/cloud/', 'course');
  await work(cloud, 'cloud');
  cloud.lessonProgress.add('probes', cloud.oldProgress({ passed: ['bundled'] }));
  const backup = await cloud.openBackup((await cloud.createBackup()).file);
  const { site: _, ...early } = backup;
  expect([backup, early].map((each) => cloud.originOfBackup(each).foreignLessons)).toEqual([[], ['lab']]);
  const { origin: _origin, ...withoutOrigin } = backup;
  expect(cloud.originOfBackup(withoutOrigin).foreignLessons).toEqual([]);
  // Two teachers may both keep the default ID, and publish at the same path.
  vi.stubGlobal('location', new URL('https://elsewhere.test/cloud/'));
  expect(cloud.originOfBackup(backup)).toMatchObject({ foreignLessons: ['lab'], isOtherCourse: false });

  const other = await visit('/networks/', 'course');
  expect(other.originOfBackup(backup)).toMatchObject({ foreignLessons: ['lab'], isOtherCourse: true });
  const namesakes = [['course.lab', 'course.web'], ['course.web'], undefined].map(
    (ids) => other.originOfBackup(backup, ids).namesakes,
  );
  expect(namesakes).toEqual([['lab'], [], ['lab']]);
  expect(other.siteTitle(backup.site!, backup.courseTitle)).toBe('Course “Title of course” at /cloud/');
  await other.restoreBackup(backup, { takesLesson: (lesson) => !lesson.startsWith(other.ownIdPrefix) });
  const { lessons, reviews } = other.exportLearnerData([]);
  expect([Object.keys(lessons), reviews]).toEqual([['probes'], {}]);
  await other.restoreBackup(await other.openBackup(await other.packBackup(early)));
  expect(await kindsWith(other, 'cloud')).toEqual(allKinds);
});

test("a classmate's backup is recognised by its name, and can be restored without their work", async () => {
  const theirs = await visit('/');
  await work(theirs, 'theirs');
  theirs.learnerSettings.set('name', 'Zoë');
  theirs.learnerSettings.set('exam-extra-time', 50);
  const backup = await theirs.openBackup((await theirs.createBackup()).file);
  stubBrowser();
  const site = await visit('/');
  const verdicts = ['', 'zoe', 'Ada'].map((name) => {
    site.learnerSettings.set('name', name);
    return site.originOfBackup(backup).isSomeoneElses;
  });
  expect(verdicts).toEqual([false, false, true]);
  const { merged } = await site.restoreBackup(backup, { isOthersWork: true });
  expect(merged).toEqual(['imported lessons']);
});

test("someone else's sitting stays theirs in a file, a backup and later copies", async () => {
  const theirs = await visit('/');
  const { id, title } = await work(theirs, 'theirs');
  theirs.writeStored('exam-sitting', { began: 1, tasks: [], flagged: [] }, id);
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
  const marks = copies.map((each) => site.readStored('exam-foreign', false, each.id));
  expect(marks).toEqual([true, true, true, false]);
  expect((await site.restoreBackup(backup, { isOthersWork: true })).added).toEqual([]);
});
