import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { needsPosix } from '../../base/lib/testing/posix.ts';
import { initCourse } from '../init.ts';
import { exampleCourse } from './example.ts';
import { readCourse } from './read.ts';
import { workspace, writeFiles } from './testing/workspace.ts';

const utf16 = (text: string) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');

test('init writes a valid course, and never overwrites', () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  const { root, site } = workspace();
  const directory = join(root, 'Systèmes répartis (2027)');
  initCourse(directory);
  expect(readCourse(directory, site)).toMatchObject({
    course: { id: 'systemes-repartis-2027' },
    errors: [],
    warnings: [],
  });
  writeFiles(directory, { 'course.yaml': 'mine' });
  expect(() => initCourse(directory)).toThrow('already exists, so nothing was written');
  expect(readFileSync(join(directory, 'course.yaml'), 'utf8')).toBe('mine');
});

test('reports all problems by file and line', () => {
  const { course, site, edit } = workspace();
  edit('course.yaml', 'cluster-architecture', 'cluster-architecure');
  edit('course.yaml', '# files', 'files');
  edit('campus-web/solution/steps.txt', 'wait scaled', 'wiat scaled');
  const { errors, warnings } = readCourse(course, site);
  expect(errors).toEqual([
    expect.stringContaining(join(course, 'campus-web/solution/steps.txt:4: ')),
    join(course, 'course.yaml:16: starter does not exist'),
    expect.stringMatching(/course.yaml:10: .*"cluster-architecture"/),
  ]);
  expect(warnings).toEqual([]);
});

test('reads files that were saved on Windows or macOS', () => {
  const { root, site } = workspace();
  const example = exampleCourse('cloud');
  const lesson = `${example['campus-web/lesson.md']}\n![A pod](img/überblick.svg)\n`;
  const folder = 'Week1/Übung'.normalize('NFD');
  const picture = Buffer.from('\x89PNG\r\n\x1a\n\0\0\0\r', 'latin1');
  writeFiles(root, {
    'Course.yaml': utf16(
      example['course.yaml']!.replace('./campus-web', '.\\week1\\übung\\').replace('# files', 'files'),
    ),
    [`${folder}/Lesson.md`]: utf16(lesson),
    [`${folder}/Files/campus-web.yaml`]: '\ufeffkind: Pod\r\n',
    [`${folder}/Solution/Steps.txt`]: example['campus-web/solution/steps.txt']!,
    [`${folder}/IMG/Überblick.svg`.normalize('NFD')]: '<svg></svg>',
    'Starter/run.sh': utf16('echo hi\n'),
    'Starter/logo.png': picture,
  });
  const { errors, warnings, lessons, starterFiles } = readCourse(root, site);
  expect([...errors, ...warnings]).toEqual([]);
  expect(Object.fromEntries(lessons[0]!.files)).toEqual({
    'lesson.md': lesson,
    'files/campus-web.yaml': 'kind: Pod\n',
    'solution/steps.txt': example['campus-web/solution/steps.txt'],
    'img/überblick.svg': '<svg></svg>',
  });
  expect(Object.fromEntries(starterFiles)).toEqual({ 'run.sh': Buffer.from('echo hi\n'), 'logo.png': picture });
});

for (const [path, target, error] of [
  ['campus-web/files/key', '../../../course-private/key', /files\/key links to .* outside the course folder/],
  ['campus-web/start', '../../course-private', /start links to .* outside the course folder/],
  ['campus-web/files/all', '../..', /all links to a folder that contains it/],
  ['campus-web/files/gone', 'nowhere', /gone is a broken link/],
  ['campus-web/unused', '../../course-private', /^$/],
  ['campus-web/files/shared.yaml', 'campus-web.yaml', /^$/],
] as const)
  needsPosix('symlinks').test(`the link ${path} to ${target}`, () => {
    const { course, site } = workspace();
    writeFiles(`${course}-private`, { key: 'private' });
    symlinkSync(target, join(course, path));
    expect(readCourse(course, site).errors.join()).toMatch(error);
  });

test('a starter file in a code page is converted, with a warning, and a PDF is not', () => {
  const { root, site } = workspace();
  const example = exampleCourse('cloud');
  const pdf = Buffer.from('%PDF-1.4\r\n%âãÏÓ\r\n', 'latin1');
  writeFiles(root, {
    ...example,
    'course.yaml': example['course.yaml']!.replace('# files', 'files'),
    'starter/README.md': Buffer.from('# Grüße aus München\r\n', 'latin1'),
    'starter/notes.pdf': pdf,
  });
  const { warnings, starterFiles } = readCourse(root, site);
  expect(warnings).toEqual([expect.stringContaining('README.md:1: not Unicode, so it was read as windows-1252')]);
  expect(Object.fromEntries(starterFiles)).toEqual({
    'README.md': Buffer.from('# Grüße aus München\n'),
    'notes.pdf': pdf,
  });
});
