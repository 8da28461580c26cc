// npm run bench -- course [COUNT...]: the time and peak memory of `drydock export` for 10 and 100 lessons of a
// course's own, into a new directory and again after an edit. Each lesson has eight steps. Needs a built page.

import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { copyTree } from '../../scripts/lib/copy.mjs';
import { measureCommand } from './measure-command.ts';

const counts = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [10, 100];
if (!counts.every((count) => Number.isInteger(count) && count > 0)) throw new Error('counts must be positive integers');

/** Appends three copies of a file's text from `start`, with other task IDs. */
function lengthen(file: string, start: string): void {
  const text = readFileSync(file, 'utf8');
  for (const copy of [2, 3, 4])
    appendFileSync(file, `\n${text.slice(text.indexOf(start)).replace(/deployed|scaled/g, `$&-${copy}`)}`);
}

for (const count of counts) {
  const folder = mkdtempSync(join(tmpdir(), 'drydock-bench-'));
  try {
    measureCommand('init', folder);
    const example = join(folder, 'campus-web');
    lengthen(join(example, 'lesson.md'), '## ');
    lengthen(join(example, 'solution/steps.txt'), '');
    const paths = Array.from({ length: count }, (_, i) => `./lesson-${i}`);
    for (const path of paths) copyTree(example, join(folder, path));
    const sections = [{ title: 'All', lessons: ['cluster-architecture', 'first-deployment', ...paths] }];
    writeFileSync(join(folder, 'course.yaml'), JSON.stringify({ title: 'Benchmark', sections }));
    for (const kind of ['new site', 'update']) {
      console.log(`${count} lessons, ${kind}: ${measureCommand('export', join(folder, 'site'), `--course=${folder}`)}`);
      appendFileSync(join(folder, 'lesson-0/lesson.md'), '\nAn edit.\n');
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}
