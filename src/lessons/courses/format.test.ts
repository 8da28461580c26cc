import { expect, test } from 'vitest';
import { readOwnLesson } from './contents.ts';
import { lessonsOf, parseCourse } from './format.ts';
import { ownId } from './own-id.ts';
import { publishCourse } from './published.ts';
import { checkReferences } from './references.ts';

const full = `format: 1
id: cloud
title: CS 101: Cloud Computing # autumn
sections:
  - title: 1.10
    lessons:
      - 01-from-yaml-to-process
      - ./week-1/campus-web/
assignments: [replicaset]
exams: [ckad]
examTasks: [add-probes, ./tasks/scale]
files: ./starter
charts: [./charts/shop]
cluster: racks
images:
  campus-web:1.0: ./images/web
packages: {python: [humanize==4.9.0], npm: [dayjs@1.11.10], apt: [git]}
reportUrl: mailto:staff@example.edu
manifests: [./cluster]
imageMap: {shop: nginx:1.27}
`;

const available = {
  lessons: [
    { id: 'first-deployment', after: [] },
    { id: 'probes', after: ['first-deployment'] },
    { id: 'assignment-replicaset', after: [] },
    { id: 'course.web', after: ['17-are-you-well', 'intro'] },
    { id: 'course.probes', after: ['probes'] },
  ],
  examTasks: [{ id: 'add-probes', domains: { ckad: 'observability' } }],
};

function problemsOf(text: string) {
  const { course, errors } = parseCourse(text);
  const found = course && checkReferences(course, available);
  const texts = (list: typeof errors = []) => list.map(({ line, problem }) => `${line}: ${problem}`);
  return { errors: [...texts(errors), ...texts(found?.errors)], warnings: texts(found?.warnings) };
}

const week = (lessons: string) => `sections:\n  - title: Week 1\n    lessons: [${lessons}]`;

test('reads every key, with the line of each entry', () => {
  expect(parseCourse(full)).toEqual({
    errors: [],
    warnings: [],
    course: {
      id: 'cloud',
      title: 'CS 101: Cloud Computing',
      description: '',
      reportUrl: 'mailto:staff@example.edu',
      sections: [
        {
          title: '1.10',
          line: 5,
          lessons: [
            { id: 'first-deployment', line: 7 },
            { id: 'course.campus-web', path: 'week-1/campus-web', line: 8 },
          ],
        },
        { title: 'Programming assignments', line: 9, lessons: [{ id: 'assignment-replicaset', line: 9 }] },
      ],
      exams: [{ name: 'ckad', line: 10 }],
      examTasks: [
        { id: 'add-probes', line: 11 },
        { id: 'course.scale', path: 'tasks/scale', line: 11 },
      ],
      files: { path: 'starter', line: 12 },
      charts: [{ path: 'charts/shop', line: 13 }],
      cluster: 'racks',
      images: [{ name: 'campus-web:1.0', path: 'images/web', line: 16 }],
      imageMap: [{ name: 'shop', replacement: 'nginx:1.27', line: 20 }],
      manifests: [{ path: 'cluster', line: 19 }],
      keptIds: {},
      packages: {
        python: [{ name: 'humanize==4.9.0', line: 17 }],
        npm: [{ name: 'dayjs@1.11.10', line: 17 }],
        apt: [{ name: 'git', line: 17 }],
      },
    },
  });
});

test('reads a file with a byte order mark, CRLF and backslashes', () => {
  expect(parseCourse(`\ufeff${full.replaceAll('\n', '\r\n').replaceAll('/', '\\')}`)).toEqual(parseCourse(full));
});

test('requires only a title', () => {
  expect(parseCourse('---\ntitle: T\nfiles:\n---\n')).toMatchObject({
    errors: [],
    course: { id: 'course', exams: [] },
  });
  expect(problemsOf('').errors).toEqual(['1: title is missing']);
  expect(problemsOf('- probes').errors).toEqual([expect.stringContaining('1: the course must be a map')]);
});

test.each([
  ['section: []', '2: unknown key "section": did you mean "sections"?'],
  ['__proto__: 1', '2: unknown key "__proto__": choose from'],
  ['title: U', '2: duplicate key "title": it is already on line 1'],
  ['teachers: []\nformat: 2', '3: format 2 needs a newer release of Drydock'],
  ['format: one', '2: format must be 1'],
  ['id: My Course', '2: id must be'],
  ['description: [a]', '2: description must be a string, not a list'],
  ['reportUrl: javascript:alert(1)', '2: reportUrl must be an https://HOST/PATH or mailto:NAME@HOST address'],
  ['reportUrl:', 'address, but is empty'],
  ['reportUrl: ""', 'address, but is empty'],
  ['reportUrl: true', 'address, but is "true"'],
  ['reportUrl: {mailto: a@example.edu}', '2: reportUrl must be a string, not a map'],
  ['reportUrl: https://ann:secret@example.edu', '2: reportUrl is published, so it must not contain a user name'],
  ['exams: ckad', '2: exams must be a list'],
  ['exams: [CKAD]', '2: unknown exam "CKAD": did you mean "ckad"?'],
  ['exams: [cka, cka]', '2: duplicate "cka" in exams'],
  ['exams: [ckad', '2: invalid YAML'],
  ['---\nid: b', '3: expected one YAML document'],
  ['cluster: rack', '2: unknown cluster "rack": did you mean "racks"?'],
  ['sections: [probes]', '2: a section must be a map'],
  ['sections:\n- lessons: []', '3: title is missing'],
  ['sections:\n- title: A\n- title: A', '4: duplicate section "A"'],
  [week('frist-deployment'), '4: unknown lesson "frist-deployment": did you mean "first-deployment"?'],
  [week('campus'), '4: unknown lesson "campus": for a folder of your own, write ./campus'],
  [week('probes, 17-are-you-well'), '4: duplicate lesson "probes"'],
  [week('./a/lab, ./b/Lab'), '4: duplicate lesson "course.lab"'],
  [week('./a/../../b'), "4: ./a/../../b is outside the course's folder"],
  ['assignments: [raft]', '2: unknown assignment "raft": choose from replicaset'],
  ['files: C:\\starter', '2: C:\\starter is outside'],
  ['files: /starter', '2: /starter is outside'],
  ['files: ./', '2: ./ is the whole course'],
  ['files: ".\\tasks"', 'write paths with "/"'],
  ['images: {Web: ./web}', '2: invalid image name "Web"'],
  ['images:\n  web:', '3: the path of web is missing'],
  ['packages: {pip: [a]}', '2: unknown key "pip": choose from python, npm, apt'],
  ['exams: [ckad]\nexamTasks: [add-probe]', '3: unknown exam task "add-probe": did you mean "add-probes"?'],
  ['examTasks: [add-probes]', `2: add-probes is in none of the course's exams: add ckad to "exams"`],
  ['exams: [ckad, cka]\nexamTasks: [add-probes]', '2: "examTasks" has no task for cka'],
])('refuses %j', (text, error) => {
  expect(problemsOf(`title: T\n${text}`).errors).toEqual([expect.stringContaining(error)]);
});

test('reports all errors at once, and keeps the valid entries', () => {
  const { course, errors } = parseCourse(`exams: 1\n${week('probes, ../a')}\ntitle: []`);
  expect(errors.map(({ line }) => line)).toEqual([1, 4, 5]);
  expect(lessonsOf(course!)).toEqual([{ id: 'probes', line: 4 }]);
});

test.each([
  ['first-deployment, probes, ./a/intro, ./web', []],
  ['probes', ['4: probes builds on first-deployment, which is not in the course']],
  ['./probes', ['4: ./probes builds on probes, which is not in the course']],
  ['first-deployment, probes, ./web, ./intro', ['4: ./web builds on ./intro, which comes later (line 4)']],
  ['first-deployment, probes, ./web', ['4: ./web builds on an unknown lesson "intro": check "after" in its lesson.md']],
])('checks the prerequisites of [%s]', (lessons, warnings) => {
  expect(problemsOf(`title: T\n${week(lessons)}`)).toEqual({ errors: [], warnings });
});

test("an own ID depends only on the folder's name", () => {
  for (const path of ['Übung 1', 'week-2/übung 1'.normalize('NFD')]) expect(ownId(path)).toBe('course.ubung-1');
  expect(ownId('容器')).toMatch(/^course\.\w+$/);
  expect(ownId('容器')).not.toBe(ownId('网络'));
});

test('names the code fence of a pasted course', () => {
  expect(parseCourse('```yaml\ntitle: T\n```\n').errors).toMatchObject([
    { line: 1, problem: expect.stringContaining('code fence') },
  ]);
});

test('a renamed folder keeps its ID, and others name it by its new or its former name', () => {
  const text = (renamed: string) =>
    `title: T\nsections: [{title: A, lessons: [./a/intro, ./web]}]\nrenamed: ${renamed}`;
  const { course } = parseCourse(text('{Welcome: ./a/intro}'));
  expect(lessonsOf(course!).map(({ id }) => id)).toEqual(['course.welcome', 'course.web']);
  const published = publishCourse(course!, {
    ownLessons: {
      'course.welcome': {},
      'course.web': { 'lesson.md': '---\ntitle: T\nsummary: S\nminutes: 5\nafter: [intro, welcome]\n---\n## Step\n' },
    },
  });
  expect(readOwnLesson(published, 'course.web').after).toEqual(['course.welcome', 'course.welcome']);
  expect(problemsOf(text('{welcome: ./a/intro}')).warnings.join()).not.toContain('intro');
  expect(problemsOf(text('{intro: ./welcome}')).errors).toEqual([expect.stringContaining('3: ./welcome is not among')]);
  expect(problemsOf(text('{web: ./a/intro}')).errors).toEqual([expect.stringContaining('duplicate lesson')]);
});

test('a renamed folder does not take the name of another with the same name', () => {
  const { course } = parseCourse(
    'title: T\nsections: [{title: A, lessons: [./a/intro, ./b/intro, ./web]}]\nrenamed: {old: ./a/intro}',
  );
  const web = { 'lesson.md': '---\ntitle: T\nsummary: S\nminutes: 5\nafter: [intro, old]\n---\n## Step\n' };
  const published = publishCourse(course!, { ownLessons: { 'course.old': {}, 'course.intro': {}, 'course.web': web } });
  expect(readOwnLesson(published, 'course.web').after).toEqual(['course.intro', 'course.old']);
});

const withRenamed = (renamed: string) =>
  `title: T\nsections: [{title: A, lessons: [./a, ./b]}]\nexamTasks: [./tasks/a]\nrenamed: {${renamed}}`;

test.each([
  ['a: ./b, b: ./a', 'b a a'],
  ['old: ./a', 'old b a'],
  ['old: ./tasks/a', 'a b old'],
  ['01: ./a, 1.10: ./b', '01 1.10 a'],
  ['course.Old Name: ./a, ./week/old/: ./b/', 'old-name old a'],
])('renamed: {%s} gives two lessons and a task the IDs %s', (renamed, names) => {
  const { course, errors } = parseCourse(withRenamed(renamed));
  expect(errors).toEqual([]);
  const ids = [...lessonsOf(course!), ...course!.examTasks!].map(({ id }) => id);
  expect(ids).toEqual(names.split(' ').map((name) => `course.${name}`));
});

test.each([
  ['x: ./a, y: ./a', 'duplicate former name of ./a'],
  ['b: ./a', 'duplicate lesson "course.b" (the ID comes from the folder\'s name, or from renamed)'],
  ['x: ./a, y: ./other/a', './other/a is not among'],
  ['x: ./y, y: ./a', './y is not among'],
  ['"": ./a', 'the former name of ./a is missing'],
])('rejects renamed: {%s}', (renamed, problem) => {
  expect(parseCourse(withRenamed(renamed)).errors).toMatchObject([{ problem: expect.stringContaining(problem) }]);
});

test('accepts a stored strictAsOf, and does not suggest it', () => {
  expect(parseCourse('title: A\nstrictAsOf: 0.7').errors).toEqual([]);
  const [error] = parseCourse('title: A\nstrict: true').errors;
  expect(error?.problem).toMatch(/^unknown key "strict": choose from .*, packages$/);
});
