// `drydock init`: writes a small course to start from. It never overwrites a file.

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { withErrorContext } from '../base/lib/errors.ts';
import { exampleCourse } from './course/example.ts';
import { quotePath } from './quote.ts';

/** Starts with a letter, so that YAML reads it as a string, and has at most 63 characters. */
const courseId = /[a-z].{0,61}[a-z\d]/;
const combiningMark = /\p{M}/gu;

function idFor(directory: string): string {
  const name = basename(resolve(directory)).normalize('NFKD').toLowerCase().replace(combiningMark, '');
  const slug = name.replace(/[^a-z\d]+/g, '-');
  return courseId.exec(slug)?.[0] ?? 'course';
}

export function initCourse(directory: string): void {
  const files = Object.entries(exampleCourse(idFor(directory)));
  withErrorContext(`cannot create the directory ${directory}`, () => mkdirSync(directory, { recursive: true }));
  const taken = readdirSync(directory).find((name) =>
    files.some(([path]) => path.split('/')[0] === name.toLowerCase()),
  );
  if (taken)
    throw new Error(`${join(directory, taken)} already exists, so nothing was written: choose another directory`);
  for (const [path, text] of files) {
    const file = join(directory, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text, { flag: 'wx' });
    console.log(`Created ${file}`);
  }
  const quoted = quotePath(directory);
  console.log(`
Preview it, and reload after each edit:  drydock --course=${quoted} --open
Test its lessons:                        drydock check ${quoted}
Write a site for a static host:          drydock export ${basename(directory) === 'site' ? 'public' : 'site'} --course=${quoted}

While the preview runs, the manual is at http://127.0.0.1:4173/docs/#/teaching/courses`);
}
