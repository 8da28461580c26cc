// Takes Killercoda scenarios, each in its own cluster, and reports how far each gets. Scripts run only in Drydock's
// shell, without internet access. The results are in docs/contributing/evaluation.md.
//
//   node test/course/killercoda/run.ts FOLDER [NAME...]   or a zip; on simulated hollow nodes
//   --linux, --first=N, --jobs=N, --out=DIR               the nodes, how many scenarios, how many at once, the logs
//   --solutions=DIR                                       DIR/NAME.1.sh replaces the first verified step's solution
//   --list                                                only lists missing commands, images, hosts and installers

import { fork } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../../../src/base/lib/errors.ts';
import type { Lesson } from '../../../src/lessons/format/format.ts';
import { readImported } from '../../../src/lessons/format/imported.ts';
import { loadAvailable } from '../../../src/lessons/killercoda/available.ts';
import { type Available, requirementsOf } from '../../../src/lessons/killercoda/requirements.ts';
import { fetchPublic } from '../../../src/nodes/machine/testing/image.ts';
import { fromFiles } from '../../../src/ui/learn/imports/sources.ts';
import { describeVerdict, notStarted, type Result, summarize, type Verdict } from './verdict.ts';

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
const nodes = values.linux ? 'linux' : 'hollow';
const nameOf = ({ id }: Lesson) => id.slice(1);

async function load(source: string) {
  const paths = statSync(source).isFile() ? [''] : readdirSync(source, { recursive: true, encoding: 'utf8' });
  const files = paths
    .filter((path) => !path.startsWith('.git/') && statSync(join(source, path), { throwIfNoEntry: false })?.isFile())
    .map((path) => ({ name: join(basename(source), path), file: new File([readFileSync(join(source, path))], path) }));
  return readImported(await fromFiles(files));
}

async function take(lesson: Lesson): Promise<Verdict> {
  const { takeScenario } = await import('./take.ts');
  const log = join(values.out, `${nameOf(lesson)}.log`);
  writeFileSync(log, '');
  return takeScenario(lesson, {
    nodes,
    log: (text) => appendFileSync(log, `${text}\n`),
    solution(number) {
      const file = values.solutions && join(values.solutions, `${nameOf(lesson)}.${number}.sh`);
      return file && existsSync(file) ? readFileSync(file, 'utf8') : undefined;
    },
  }).catch((error) => notStarted(messageOf(error)));
}

/** Takes scenarios from the queue in a child process. */
async function work(queue: Lesson[], report: (lesson: Lesson, verdict: Verdict) => void): Promise<void> {
  const start = () => fork(process.argv[1] ?? '', [...process.argv.slice(2), '--worker']);
  let child = start();
  for (let lesson = queue.shift(); lesson; lesson = queue.shift()) {
    if (!child.connected) child = start();
    const started = Date.now();
    const finished = new Promise<Verdict>((done) =>
      child.once('message', done).once('disconnect', () => done(notStarted('The runner crashed.'))),
    );
    child.send(lesson);
    const verdict = await finished;
    child.removeAllListeners('disconnect');
    console.log(`${nameOf(lesson)} (${Math.round((Date.now() - started) / 1000)} s): ${describeVerdict(verdict)}`);
    report(lesson, verdict);
  }
  child.kill();
}

function list(lesson: Lesson, available: Available): void {
  const { missingCommands, missingImages = [], hosts, blockedHosts, installers } = requirementsOf(lesson, available);
  const checks = lesson.killercoda?.steps.filter(({ verify }) => verify).length;
  console.log(`${nameOf(lesson)}: ${lesson.title}, ${lesson.steps.length} steps, ${checks} verify scripts`);
  const rows = {
    'missing commands': missingCommands,
    'images not bundled': missingImages,
    hosts,
    'blocked hosts': blockedHosts,
  };
  for (const [label, names] of Object.entries(rows))
    if (names.length > 0) console.log(`  ${label}: ${names.join(', ')}`);
  for (const installer of installers) console.log(`  installer: ${installer}`);
}

async function main([source, ...names]: string[]): Promise<void> {
  if (!source)
    throw new Error('Usage: node test/course/killercoda/run.ts FOLDER [NAME...]. See docs/contributing/evaluation.md.');
  const { lessons, errors } = await load(resolve(source));
  for (const error of errors) console.error(error);
  const chosen = lessons
    .filter((lesson) => lesson.killercoda && (names.length === 0 || names.includes(nameOf(lesson))))
    .sort((a, b) => names.indexOf(nameOf(a)) - names.indexOf(nameOf(b)) || (a.id < b.id ? -1 : 1))
    .slice(0, Number(values.first));
  if (chosen.length === 0) throw new Error('No scenario was found.');
  const available = await loadAvailable(fetchPublic);
  if (!available.hasImage) throw new Error('The list of bundled images is missing. Run: npm run image');
  if (values.list) {
    for (const lesson of chosen) list(lesson, available);
    return;
  }
  mkdirSync(values.out, { recursive: true });
  const results: Result[] = [];
  const report = (lesson: Lesson, verdict: Verdict) => {
    const { missingImages = [] } = requirementsOf(lesson, available);
    if (missingImages.length > 0) console.log(`  images not bundled: ${missingImages.join(', ')}`);
    results.push({ name: nameOf(lesson), verdict, missingImages });
  };
  await Promise.all(Array.from({ length: Number(values.jobs) }, () => work(chosen, report)));
  console.log(
    `\n${summarize(results, nodes)}\nOn ${values.linux ? 'Linux' : 'hollow'} nodes. Logs are in ${values.out}`,
  );
  if (results.some(({ verdict }) => verdict.problem || verdict.failedCommands.length > 0)) process.exitCode = 1;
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
