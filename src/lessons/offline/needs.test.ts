import { expect, test } from 'vitest';
import { bundledCourse } from '../courses/bundled.ts';
import { readFolder } from '../format/folder.ts';
import { needsOfCourse, needsOfLesson } from './needs.ts';

function needsOf(text: string, { front = '', files = {}, course = {} } = {}) {
  const source = `---\ntitle: T\nsummary: S\nminutes: 1\n${front}\n---\n## Step\n\n${text}\n`;
  const lesson = readFolder('course.lab', new Map(Object.entries({ 'lesson.md': source, ...files })));
  return needsOfLesson(lesson, { ...bundledCourse, ...course });
}

test.each([
  'Run `kubectl run cache --image=redis`.',
  'Start a pod with the image `redis`.',
  '```\nkubectl set image deployment/db proxy=nginx db=redis\n```',
  '```\ndocker run -d --name cache \\\n  -p 6379:6379 redis\n```',
  '```yaml\ncontainers: [{name: db, image: "redis"}]\n```',
  '- [ ] `db` Start it.\n  - check: Pod/db spec.containers[0].image ~ redis',
  '- [ ] `db` Start it.\n  - hint: Add `--image redis`.',
])('finds the image in %j', async (text) => {
  expect((await needsOf(text)).images).toContain('redis');
});

test("prose and quizzes do not add images, even with an image's name", async () => {
  const quiz = '### Quiz: Which image is `postgres`?\n\n- (x) A database.\n- ( ) A proxy.';
  const { images, usesDocker } = await needsOf(`Docker pulls an image to each node. Label the \`node\`.\n\n${quiz}`);
  expect(images.filter((image) => ['node', 'postgres'].includes(image))).toEqual([]);
  expect(usesDocker).toBe(false);
});

test("a build needs its base image, the daemon's layers and its package manager", async () => {
  const files = { 'files/app/Dockerfile': 'FROM python:3.13-slim\nRUN pip install flask' };
  expect(await needsOf('Build it.', { files })).toMatchObject({
    images: expect.arrayContaining(['python:3.13-slim', 'drydock.dev/pip', 'drydock.dev/python-packages']),
    usesDocker: true,
  });
});

test('add-ons count whether the front matter or the learner enables them', async () => {
  const { images } = await needsOf('Run `addons enable registry`.', { front: 'addons: [amd64-emulation]' });
  expect(images).toEqual(expect.arrayContaining(['registry:2', 'drydock.dev/qemu-x86_64']));
});

test("an image map replaces images, and the lesson's wins over the course's", async () => {
  const { images } = await needsOf('Use the images `acme/db` and `acme/web`.', {
    front: 'images: {acme/db: postgres}',
    course: { imageMap: { 'acme/db': 'mysql', 'acme/web': 'httpd' } },
  });
  expect(images.filter((image) => /^(acme|postgres|mysql|httpd)/.test(image))).toEqual(['postgres', 'httpd']);
});

test('programs and assignments need the interpreter', async () => {
  const all = [
    needsOf('Run it.', { files: { 'files/a.ts': '' } }),
    needsOf('.', { front: 'assignment: operator' }),
    needsOf('.'),
  ];
  expect((await Promise.all(all)).map(({ runsPrograms }) => runsPrograms)).toEqual([true, true, false]);
});

test("a course's objects and starter files count", async () => {
  const object = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'db' },
    spec: { containers: [{ image: 'redis' }] },
  };
  const { images } = await needsOfCourse({
    ...bundledCourse,
    objects: [{ file: 'db.yaml', line: 1, object }],
    files: { 'web.yaml': btoa('- image: httpd') },
  });
  expect(images).toEqual(expect.arrayContaining(['redis', 'httpd']));
});
