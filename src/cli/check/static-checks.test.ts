import { join } from 'node:path';
import { expect, test } from 'vitest';
import { workspace, writeFiles } from '../course/testing/workspace.ts';
import { checkFiles } from './static-checks.ts';
import { readTarget } from './target.ts';

/** `field` is on line 5. */
const lesson = (field: string) =>
  `---\ntitle: T\nsummary: S\nminutes: 1\n${field}\n---\n## Step\n- [ ] \`a\` A\n  - check: Pod/a\n`;

async function warnings(folder: string, { revisit = '', after = '' }) {
  const { root, site } = workspace();
  const task = lesson(`revisit: ${revisit}\ndomains: {ckad: design}`);
  writeFiles(root, {
    'ops/course.yaml': `title: C
sections: [{title: W, lessons: [./settings, ./next]}]
exams: [ckad]
examTasks: [./task]
renamed: {config-lab: ./settings}`,
    'ops/settings/lesson.md': lesson(''),
    'ops/next/lesson.md': lesson(`after: [${after}]`),
    'ops/task/lesson.md': task,
    'alone/lesson.md': task,
  });
  const target = readTarget(join(root, folder), site);
  await checkFiles(target);
  expect(target.problems.errors).toEqual([]);
  return target.problems.warnings.map((message) => message.slice(root.length + 1).replaceAll('\\', '/'));
}

test.each(['ops', 'ops/task'])('check %s warns about an unknown lesson to revisit', async (folder) => {
  expect(await warnings(folder, { revisit: 'config-lba' })).toEqual([
    'ops/task/lesson.md:5: "revisit" names an unknown lesson "config-lba": did you mean "config-lab"?',
  ]);
});

test.each(['', 'config-lab', 'settings', 'course.next', 'first-deployment'])('accepts revisit: %s', async (revisit) => {
  expect(await warnings('ops', { revisit })).toEqual([]);
});

test('a task without a course may revisit another lesson of its import', async () => {
  expect(await warnings('alone', { revisit: 'config-lab' })).toEqual([]);
});

test('an unknown prerequisite is reported once, for the course or for its lesson', async () => {
  const after = 'settings, config-lba';
  expect(await warnings('ops', { after })).toEqual([expect.stringMatching(/^ops\/course.yaml:2: .*"config-lba"/)]);
  expect(await warnings('ops/next', { after })).toEqual([
    'ops/next/lesson.md:5: "after" names an unknown lesson "config-lba": did you mean "config-lab"?',
  ]);
});

test("a lesson that is checked alone fails for the course's manifests, but not for a lesson with a similar path", () => {
  const { root, site } = workspace();
  writeFiles(root, {
    'ops/course.yaml': 'title: C\nmanifests: [./cluster]\nsections: [{title: W, lessons: [./cluster-basics, ./next]}]',
    'ops/cluster/a.yaml': 'just text',
    'ops/cluster-basics/lesson.md': 'No front matter.',
    'ops/next/lesson.md': lesson(''),
  });
  const { errors } = readTarget(join(root, 'ops/next'), site).problems;
  expect(errors).toEqual([expect.stringContaining('a.yaml:1: not a Kubernetes object')]);
});

test.for([
  ['', 'no Deploymnt/old', 'unknown kind "Deploymnt": did you mean "Deployment"?'],
  ['domains: {ckad: design}', 'Deployment/a in @{ns} spec.replica != 1', 'did you mean "replicas"?'],
  ['', 'no HTTPRoute/a spec.hostname', 'did you mean "hostnames"?'],
  ['', 'no ~/answer.txt', 'only an exam task'],
])('with %j, the check %s is an error', async ([field, check, problem]) => {
  const { root, site } = workspace();
  writeFiles(root, { 'lab/lesson.md': lesson(field!).replace('Pod/a', check!) });
  const target = readTarget(join(root, 'lab'), site);
  await checkFiles(target);
  expect(target.problems.errors).toEqual([expect.stringContaining('lesson.md:9: ')]);
  expect(target.problems.errors[0]).toContain(problem);
});
