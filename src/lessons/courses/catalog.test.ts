// The lesson catalog on a site that publishes a course.

import { afterAll, expect, test, vi } from 'vitest';
import { defaultClusterConfig } from '../../cluster/config/config.ts';
import { readReport } from '../../cluster/learner/work-report.ts';
import { drawPaper } from '../exams/task-sets.ts';
import { writeProgress } from '../progress/progress-file.ts';
import { readStudent } from '../progress/student.ts';
import { readOwnLesson, readOwnTasks } from './contents.ts';
import { parseCourse } from './format.ts';
import { publishCourse } from './published.ts';

// Test files share their modules.
vi.resetModules();
vi.doMock('../../cluster/browser/site.ts', async (original) => ({
  ...(await original<object>()),
  siteCourse: { url: 'https://school.example/course/0.json' },
}));
const { lessonCatalog } = await import('../index.ts');

const folder = (field: string, text = '') => ({
  'lesson.md': `---\ntitle: Own\nsummary: S\nminutes: 5\n${field}\n---\n${text}\n## Step\n- [ ] \`pod\` Run it.\n  - check: Pod/web\n`,
});
const { course } = parseCourse(`title: Cloud
cluster: kubeadm
sections:
  - {title: Week 2, lessons: [probes, ./web, first-deployment]}
  - {title: Week 1, lessons: [./a/probes, connection-refused]}`);
const published = publishCourse(course!, {
  ownLessons: {
    'course.web': folder('after: [probes, 01-from-yaml-to-process]', '[a](#lesson/probes/step) [b](#lesson/helm)'),
    'course.probes': folder('after: [probes]\ncluster: racks'),
  },
  ownTasks: { 'course.scale': folder('domains: {ckad: deployment}\nrevisit: web') },
});
const fetch = vi.fn(async () => Response.json(published));
vi.stubGlobal('fetch', fetch);
afterAll(() => {
  vi.unstubAllGlobals();
  vi.doUnmock('../../cluster/browser/site.ts');
  vi.resetModules();
});

test('reports a failed download, and tries again', async () => {
  // Each download makes two attempts.
  for (const status of [404, 404, 200, 200]) fetch.mockResolvedValueOnce(new Response('<html>', { status }));
  await expect(lessonCatalog.list()).rejects.toThrow('could not be downloaded (HTTP 404)');
  await expect(lessonCatalog.list()).rejects.toThrow('not a course');
  expect(await lessonCatalog.list()).toHaveLength(5);
});

test("keeps the teacher's order, whatever the prerequisites", async () => {
  expect((await lessonCatalog.list()).map(({ part, id }) => `${part} ${id}`)).toEqual([
    'Week 2 probes',
    'Week 2 course.web',
    'Week 2 first-deployment',
    'Week 1 course.probes',
    'Week 1 connection-refused',
  ]);
});

test('an own lesson that names no learning path is on all that the course has', async () => {
  const own = (await lessonCatalog.list()).find(({ id }) => id === 'course.web');
  expect(own?.paths.toSorted()).toEqual(['cka', 'ckad', 'docker', 'exam', 'systems']);
});

test("the bundled course's short paths are not offered", async () => {
  const paths = (await lessonCatalog.list()).flatMap((lesson) => lesson.paths);
  expect(paths.filter((name) => name === 'core' || name === 'lab')).toEqual([]);
});

test("an imported lesson cannot join the bundled course's short paths", () => {
  const { lessons } = lessonCatalog.read({ 'lab/lesson.md': folder('paths: [core, lab, docker]')['lesson.md'] });
  expect(lessons.map(({ paths }) => paths)).toEqual([['docker']]);
});

test("a name means another of the course's folders, or else a bundled lesson", () => {
  expect(readOwnLesson(published, 'course.web')).toMatchObject({
    after: ['course.probes', 'first-deployment'],
    intro: '[a](#lesson/course.probes/step) [b](#lesson/helm)',
  });
  expect(readOwnLesson(published, 'course.probes').after).toEqual(['probes']);
});

test("own lessons run in the course's cluster or their own, and bundled ones in the default cluster", async () => {
  expect((await lessonCatalog.plan('course.web', [])).config).toBeUndefined();
  expect((await lessonCatalog.plan('course.probes', [])).config?.racks).toHaveLength(2);
  expect((await lessonCatalog.plan('node-failure', [])).config).toEqual(defaultClusterConfig);
  await expect(lessonCatalog.plan('course.removed', [])).rejects.toThrow('no lesson course.removed');
});

test('a progress file tells an own lesson from bundled and imported ones of the same name', async () => {
  const imported = lessonCatalog.read({ 'probes/lesson.md': folder('')['lesson.md'] }).lessons;
  const lessons = [...imported, ...(await lessonCatalog.list())];
  const workOf = (id: string) => readReport(id === 'course.probes' ? { passed: ['pod'] } : {});
  const { results } = readStudent(writeProgress('Ada', new Date(0), lessons, workOf), lessons);
  expect(results).toEqual({ 'course.probes': expect.objectContaining({ passed: 1, tasks: 1 }) });
});

test.each(['', 'course.scale'])('a paper with the selection "%s" draws an own task', (selection) => {
  const { tasks } = drawPaper(readOwnTasks(published), [], { exam: 'ckad', seed: 'a', selection });
  expect(tasks).toMatchObject([{ id: 'course.scale', revisit: 'course.web', checks: {} }]);
});
