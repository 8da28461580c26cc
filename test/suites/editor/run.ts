// Measures the editor's checks on directories of manifests, such as course repositories.
// See docs/contributing/evaluation.md.
//
//   node test/suites/editor/run.ts DIRECTORY... [--mistakes=100] [--seed=1] [--files=N] [--dist=dist] [--port=4791]

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { chromium, type Page } from '@playwright/test';
import { chromiumArgs, chromiumPath } from '../../../scripts/lib/browsers.ts';
import { seededRandom, shuffled } from '../../../src/base/env/random.ts';
import { plainLines } from '../../../src/base/lib/encoding/text.ts';
import { mutations, seedMistake } from './mistakes.ts';
import { type File, isAccepted, openProject, type Problem, problemsIn, write } from './page.ts';
import { serve } from './serve.ts';

const option = (value: string) => ({ type: 'string', default: value }) as const;
const { values, positionals: directories } = parseArgs({
  allowPositionals: true,
  options: {
    mistakes: option('100'),
    seed: option('1'),
    files: option('Infinity'),
    dist: option('dist'),
    port: option('4791'),
  },
});
if (directories.length === 0) throw new Error('name at least one directory of manifests');

const totals = new Map<string, number>();
const count = (what: string) => totals.set(what, (totals.get(what) ?? 0) + 1);
const format = ({ severity, line, source, message }: Problem) => `${line}: ${severity} [${source}] ${message}`;

const filesIn = (directory: string): File[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.ya?ml$/.test(name) && statSync(join(directory, name)).isFile())
    .sort()
    .map((name) => [name.replaceAll('\\', '/'), plainLines(readFileSync(join(directory, name), 'utf8'))]);

/** Lists every mark on the files that the server accepts. */
async function survey(page: Page, files: File[]): Promise<void> {
  for (const file of files) {
    const accepted = await isAccepted(page, file[0], true);
    count(`files ${accepted ? 'accepted' : 'rejected, or not manifests'}`);
    for (const problem of accepted ? await problemsIn(page, file, 300) : []) {
      count(`${problem.severity}s on accepted files`);
      console.log(`${file[0]}:${format(problem)}`);
    }
  }
}

/** A mistake is marked if its line has an error or a warning that it did not have before. */
async function score(page: Page, files: File[], index: number): Promise<void> {
  const random = seededRandom(Number(values.seed) * 100_000 + index);
  const kinds = Object.entries(mutations);
  const [kind, mutate] = kinds[index % kinds.length]!;
  for (const [name, text] of shuffled(random, files)) {
    const mistake = (await isAccepted(page, name, true)) && seedMistake(text, mutate, random);
    if (!mistake) continue;
    const before = await problemsIn(page, [name, text], 300);
    // Syntax errors appear 500 ms after an edit, and indentation advice takes several trials.
    const added = (await problemsIn(page, [name, mistake.text], 1000)).filter(
      ({ severity, message }) => severity !== 'note' && !before.some((each) => each.message === message),
    );
    const result = added.some(({ line }) => line === mistake.line)
      ? 'on the line'
      : added.length > 0
        ? 'elsewhere'
        : 'unmarked';
    const server = `the server ${(await isAccepted(page, name)) ? 'accepts' : 'rejects'}`;
    for (const group of ['in all', `of kind ${kind}`, `that ${server}`]) count(`mistakes ${group}, ${result}`);
    console.log(`${result} (${kind}, ${server}) ${name}:${mistake.line} ${mistake.description}`);
    if (result === 'elsewhere') for (const problem of added.slice(0, 3)) console.log(`    ${format(problem)}`);
    return write(page, [[name, text]]);
  }
}

const browser = await chromium.launch({ executablePath: chromiumPath, args: chromiumArgs });
const { url, server } = await serve(values.dist, Number(values.port));
try {
  for (const [position, directory] of directories.entries()) {
    console.log(`# ${directory}`);
    const files = filesIn(directory);
    const page = await openProject(browser, url, files);
    for (let index = position; index < Number(values.mistakes); index += directories.length)
      await score(page, files, index);
    await survey(page, shuffled(seededRandom(Number(values.seed)), files).slice(0, Number(values.files)));
    await page.close();
  }
} finally {
  server.kill();
  await browser.close();
  for (const [what, total] of [...totals].sort()) console.log(`${what}: ${total}`);
}
