// What every bundled lesson must have, beyond working tasks.

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { maxRowLength } from '../../../src/cli/bridge/classroom/board.ts';
import { readReport } from '../../../src/cluster/learner/work-report.ts';
import { matches } from '../../../src/lessons/course.ts';
import { bundledCourse } from '../../../src/lessons/courses/bundled.ts';
import type { PathName } from '../../../src/lessons/format/format.ts';
import { questionsOf } from '../../../src/lessons/format/step-text.ts';
import { tellsOf } from '../../../src/lessons/format/tells.ts';
import { lessonCatalog, loadLesson } from '../../../src/lessons/index.ts';
import { lessonText } from '../../../src/lessons/library.ts';
import { lessonsOn } from '../../../src/lessons/paths.ts';
import { writeProgress } from '../../../src/lessons/progress/progress-file.ts';

const course = await lessonCatalog.list();
const ids = bundledCourse.sections.flatMap(({ lessons }) => lessons);

test('the overview follows course.yaml, whose sections are the parts that the lessons name', () => {
  const listed = course.filter(({ id }) => ids.includes(id));
  expect(listed.map(({ id, part }) => [id, part])).toEqual(ids.map((id) => [id, lessonText(id).part]));
});

test.each(ids)('%s builds on earlier lessons, ends with a recap, and is in the curriculum map', async (id) => {
  const { lesson } = await loadLesson(id);
  expect(ids.slice(0, ids.indexOf(id))).toEqual(expect.arrayContaining(lesson.after));
  const recap = lesson.steps.at(-1);
  expect(recap?.title).toBe('Recap');
  expect(JSON.stringify(recap?.blocks)).toContain('https://kubernetes.io/docs/');
  expect(course.find((each) => each.id === id)?.terms.length).toBeGreaterThan(1);
  expect(readFileSync('docs/teaching/teaching.md', 'utf8')).toContain(`lessons/${id}/lesson.md`);
});

/** The lessons that the manual links to below a heading. */
function assignedUnder(heading: string): string[] {
  const sections = readFileSync('docs/teaching/teaching.md', 'utf8').split(/^#+ /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`));
  return [...new Set(section?.match(/(?<=lessons\/)[\w-]+(?=\/lesson\.md)/g) ?? [`no section ${heading}`])];
}

const idsOn = (path: PathName) => lessonsOn(path, course).map(({ id }) => id);
const minutesOn = (path: PathName) => lessonsOn(path, course).reduce((sum, { minutes }) => sum + minutes, 0);

test('the path systems has the lessons that the manual assigns', () => {
  expect(idsOn('systems')).toEqual(expect.arrayContaining(assignedUnder('A distributed systems lecture')));
});

test.each([
  ['core', 'The core path'],
  ['lab', 'A 100-minute lab'],
  ['ckad', 'CKAD'],
  ['cka', 'CKA'],
] as const)('the path %s has only the lessons that the manual assigns', (path, heading) => {
  expect(idsOn(path).toSorted()).toEqual(assignedUnder(heading).toSorted());
});

test('the short paths stay short', () => {
  expect(minutesOn('core')).toBeLessThanOrEqual(270);
  expect(Math.round(minutesOn('lab') / 5) * 5).toBe(100);
});

test.each(ids)('every wrong choice in %s has feedback', (id) => {
  const choices = questionsOf(lessonText(id).steps).flatMap((question) => question.choices);
  expect(choices.filter(({ right, feedback }) => !right && !feedback)).toEqual([]);
});

test.each(['quiz', 'predict'])('the wording of the choices does not give away the answer to a %s question', (kind) => {
  const questions = questionsOf(course.flatMap(({ id }) => lessonText(id).steps));
  expect(tellsOf(questions.filter((question) => question.kind === kind))).toEqual([]);
});

test.each(ids)('the recap of %s asks two or three questions', (id) => {
  const questions = questionsOf(lessonText(id).steps.slice(-1));
  expect(questions.map(({ kind }) => kind).join(' ')).toMatch(/^quiz( quiz){1,2}$/);
  expect(questions.filter(({ answer }) => !answer)).toEqual([]);
});

test('the progress of the whole course fits in a row of the live board', () => {
  const text = writeProgress('n'.repeat(80), new Date(0), course, (id) => {
    const { tasks = [], questions = [] } = course.find((each) => each.id === id) ?? {};
    const answers = Object.fromEntries(questions.map((question) => [question.id, [0, 1]]));
    return readReport({ passed: tasks.flat(), helped: tasks.flat(), began: 2e12, ended: 2e12, answers });
  });
  expect(text.length).toBeLessThan(maxRowLength);
});

test.each(['core', 'docker', 'systems'] as const)('the path %s includes the prerequisites of its lessons', (path) => {
  const prerequisites = lessonsOn(path, course).flatMap(({ after }) => after);
  expect(idsOn(path)).toEqual(expect.arrayContaining(prerequisites));
});

test.each([
  ['desired state', 'first-deployment'],
  ['declarative', 'first-deployment'],
  ['reconcile', 'reconciliation'],
  ['quorum', 'etcd-and-raft'],
  ['leader election', 'leader-election'],
  ['veth', 'pod-networking'],
  ['liveness', 'probes'],
  ['PVC', 'persistent-volumes'],
  ['HPA', 'autoscaling'],
  ['data plane', 'add-ons'],
  ['HTTPRoute', 'gateway-api'],
  ['cold start', 'scale-to-zero'],
  ['blue-green', 'canary-releases'],
  ['VirtualService', 'service-mesh'],
  ['circuit breaker', 'mesh-resilience'],
  ['mTLS', 'mesh-security'],
  ['span', 'distributed-tracing'],
  ['Borg', 'scheduling'],
])('a search for "%s" finds %s', (term, id) => {
  expect(course.filter((lesson) => matches(lesson, term)).map((lesson) => lesson.id)).toContain(id);
});
