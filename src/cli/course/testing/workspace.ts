// A temporary directory with the example course and a small built page.

import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { exampleCourse } from '../example.ts';
import type { LessonIndex } from '../lesson-index.ts';

const index: LessonIndex = {
  lessons: [
    { id: 'cluster-architecture', after: [] },
    { id: 'first-deployment', after: ['cluster-architecture'] },
  ],
  examTasks: [],
};

export function writeFiles(directory: string, files: Record<string, string | Uint8Array>): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), content);
  }
}

export function workspace() {
  const root = realpathSync.native(mkdtempSync(join(tmpdir(), 'drydock-course-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [site, course] = [join(root, 'package', 'dist'), join(root, 'teaching', 'course')];
  writeFiles(site, {
    'index.html': readFileSync('index.html'),
    'manifest.webmanifest': readFileSync('public/manifest.webmanifest'),
    'service-worker.js': 'const release = {"name":"built","files":["assets/page.js"]};\n`drydock page `',
    'lessons.json': JSON.stringify(index),
    'assets/page.js': 'page',
  });
  writeFiles(course, exampleCourse('cloud'));
  const printed: string[] = [];
  return {
    root,
    site,
    course,
    printed,
    options: { site, offline: true, print: (line: string) => void printed.push(line) },
    /** Replaces text in a file of the course. */
    edit: (path: string, from: string | RegExp, to: string) =>
      writeFiles(course, { [path]: readFileSync(join(course, path), 'utf8').replace(from, () => to) }),
  };
}
