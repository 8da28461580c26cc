// Takes Killercoda scenarios, each in its own cluster: set-up must succeed, and each verify script must fail before the
// step's solution and pass after it. Scripts run only in Drydock's shell, without internet access.
// Usage is in docs/killercoda.md.

import { fork } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { Lesson } from '../../src/lessons/format/format.ts';
import { readImported } from '../../src/lessons/format/imported.ts';
import { messageOf } from '../../src/lib/errors.ts';
import { fromFiles } from '../../src/ui/lesson/sources.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    linux: { type: 'boolean' },
    list: { type: 'boolean' },
    first: { type: 'string', default: 'Infinity' },
    jobs: { type: 'string', default: '1' },
    solutions: { type: 'string' },
    out: { type: 'string', default: 'test-results/killercoda' },
    worker: { type: 'boolean' },
  },
});
const nameOf = ({ id }: Lesson) => id.slice(1);

async function load(source: string) {
  const paths = statSync(source).isFile() ? [''] : readdirSync(source, { recursive: true, encoding: 'utf8' });
  const files = paths
    .filter((path) => !path.startsWith('.git/') && statSync(join(source, path), { throwIfNoEntry: false })?.isFile())
    .map((path) => ({ name: join(basename(source), path), file: new File([readFileSync(join(source, path))], path) }));
  return readImported(await fromFiles(files));
}

async function take(lesson: Lesson): Promise<string> {
  const { takeScenario } = await import('./take.ts');
  const log = join(values.out, `${nameOf(lesson)}.log`);
  writeFileSync(log, '');
  return takeScenario(lesson, {
    nodes: values.linux ? 'linux' : 'hollow',
    log: (text) => appendFileSync(log, `${text}\n`),
    solution(number) {
      const file = values.solutions && join(values.solutions, `${nameOf(lesson)}.${number}.sh`);
      return file && existsSync(file) ? readFileSync(file, 'utf8') : undefined;
    },
  }).catch((error) => `MISS ${messageOf(error)}`);
}

/** Takes scenarios from the queue in a child process. Returns how many passed. */
async function work(queue: Lesson[]): Promise<number> {
  const start = () => fork(process.argv[1] ?? '', [...process.argv.slice(2), '--worker']);
  let child = start();
  let passed = 0;
  for (let lesson = queue.shift(); lesson; lesson = queue.shift()) {
    if (!child.connected) child = start();
    const started = Date.now();
    const finished = new Promise((done) => child.once('message', done).once('disconnect', () => done('MISS crashed')));
    child.send(lesson);
    const result = String(await finished);
    child.removeAllListeners('disconnect');
    if (result.startsWith('ok')) passed++;
    console.log(`${nameOf(lesson)} (${Math.round((Date.now() - started) / 1000)} s): ${result}`);
  }
  child.kill();
  return passed;
}

async function main([source, ...names]: string[]): Promise<void> {
  if (!source) throw new Error('Usage: npm run test:killercoda -- FOLDER [NAME...]. See docs/killercoda.md.');
  const { lessons, errors } = await load(resolve(source));
  for (const error of errors) console.error(error);
  const chosen = lessons
    .filter((lesson) => lesson.killercoda && (names.length === 0 || names.includes(nameOf(lesson))))
    .sort((a, b) => names.indexOf(nameOf(a)) - names.indexOf(nameOf(b)) || (a.id < b.id ? -1 : 1))
    .slice(0, Number(values.first));
  const total = chosen.length;
  if (total === 0) throw new Error('No scenario was found.');
  if (values.list) {
    for (const { id, title, steps } of chosen) console.log(`${id.slice(1)}: ${title}, ${steps.length} steps`);
    return;
  }
  mkdirSync(values.out, { recursive: true });
  const counts = await Promise.all(Array.from({ length: Number(values.jobs) }, () => work(chosen)));
  const passed = counts.reduce((sum, count) => sum + count, 0);
  console.log(`${passed} of ${total} on ${values.linux ? 'Linux' : 'hollow'} nodes; logs are in ${values.out}`);
  if (passed < total) process.exitCode = 1;
}

if (values.worker) {
  const { fetch } = globalThis;
  // Linux nodes load WebAssembly from data URLs.
  globalThis.fetch = (url) =>
    String(url).startsWith('data:')
      ? fetch(url)
      : Promise.reject(new TypeError('the scenario runner has no network access'));
  process.on('message', async (lesson: Lesson) => process.send?.(await take(lesson)));
  process.on('disconnect', () => process.exit());
} else
  await main(positionals).catch((error) => {
    console.error(messageOf(error));
    process.exitCode = 2;
  });
