// npm run exams:check: verifies the exam tasks, or whole papers. See docs/contributing/course-maintenance.md.
//
//   --seeds=N, --seed=N  how many variations to run, and the first seed
//   --quick              uses one exam's cluster, and runs the scripts side by side
//   --linux              uses Linux nodes in real time, and includes the tasks that need them
//   --papers=N           instead solves N papers of each exam, or of --exam=NAME
//   --skip-faults        with --papers, gives up the cluster fault and leaves the node broken

import { memoryFiles } from '../src/base/files/memory-files.ts';
import { messageOf } from '../src/base/lib/errors.ts';
import { type ExamName, examNames } from '../src/lessons/exams/curricula.ts';
import { clusterFor, createPaper, drawTasks, forHollowNodes } from '../src/lessons/exams/paper.ts';
import type { ExamHost } from '../src/lessons/exams/set-up.ts';
import type { TaskTemplate } from '../src/lessons/exams/template.ts';
import { simulateExam } from '../src/lessons/exams/testing/simulated.ts';
import { createHost, scriptsOf, verifyFiles, verifyPaper, verifyScript } from '../src/lessons/exams/verify.ts';
import { fetchPublic } from '../src/nodes/machine/testing/image.ts';
import { lessonFolders, loadTaskFolder, taskFolders } from './lib/lesson-folders.ts';
import { Tally } from './lib/tally.ts';
import { wholeOption } from './lib/whole-option.ts';

const options = process.argv.slice(2);
const linux = options.includes('--linux');
const quick = options.includes('--quick');
const skipFaults = options.includes('--skip-faults');
const onlyExam = options.find((each) => each.startsWith('--exam='))?.slice('--exam='.length);
const paperExams = examNames.filter((exam) => (onlyExam ?? exam) === exam);
const tally = new Tally();

async function onCluster(
  exam: ExamName,
  seed: number,
  work: (host: ExamHost) => Promise<void>,
  templates: readonly TaskTemplate[] = [],
): Promise<void> {
  if (!linux) return simulateExam(exam, seed, work, templates);
  const { startLinuxCluster } = await import('../src/cli/course/linux-cluster.ts');
  const { realTime } = await import('../test/integration/support/time.ts');
  const cluster = await startLinuxCluster(clusterFor(exam, templates), fetchPublic);
  await work(createHost(cluster, realTime.clock)).finally(() => cluster.stop());
}

/** Prints the error, if there is one. */
async function report(label: string, work: () => Promise<void>): Promise<void> {
  await work().catch((error) => tally.record(false, `${label}: ${messageOf(error)}`));
}

async function timed(label: string, work: () => Promise<void>): Promise<void> {
  const [began, before] = [Date.now(), tally.failed];
  await work();
  if (tally.failed === before) tally.record(true, `${label} (${((Date.now() - began) / 1000).toFixed(1)} s)`);
}

async function checkTask(template: TaskTemplate, seeds: readonly number[]): Promise<void> {
  const exams = examNames.filter((exam) => template.domains[exam]).slice(0, quick ? 1 : undefined);
  const scripts = scriptsOf(template);
  // Scripts that share a cluster run at the same time, each in its own namespace.
  const groups = (quick || linux) && template.reserves.length === 0 ? [scripts] : scripts.map((script) => [script]);
  for (const seed of seeds)
    for (const exam of exams)
      for (const group of groups) {
        const tasks = createPaper(Array(group.length).fill(template), exam, `${seed}`);
        const label = (script: string) => `${template.id} (${exam}, seed ${seed}, ${script})`;
        const verify = async (host: ExamHost) => {
          await Promise.all(
            tasks.map((task, i) => {
              const script = group[i] ?? '';
              const own = { ...host, home: memoryFiles() };
              return report(label(script), () => verifyScript(task, script, own, quick || linux ? 20 : 90));
            }),
          );
        };
        await report(label(group.join(' ')), () => onCluster(exam, seed, verify, [template]));
      }
}

async function checkPaper(bank: readonly TaskTemplate[], exam: ExamName, seed: number): Promise<void> {
  const drawn = drawTasks(bank, exam, `${seed}`);
  const templates = linux ? drawn : forHollowNodes(drawn, bank);
  for (const template of drawn)
    if (!templates.includes(template)) tally.skip(template.id, 'not applicable: needs --linux');
  const label = `${exam} paper ${seed}, ${templates.length} tasks`;
  const verify = (host: ExamHost) => verifyPaper(createPaper(templates, exam, `${seed}`), `${seed}`, host, skipFaults);
  await timed(label, () => report(label, () => onCluster(exam, seed, verify, templates)));
}

async function main(): Promise<void> {
  const unknown = options.find((each) => /^--(?!(seeds?|papers|exam)=|(linux|quick|skip-faults)$)/.test(each));
  if (unknown)
    throw new Error(
      `unknown option ${unknown}: use --seeds=N, --seed=N, --papers=N, --exam=NAME, --skip-faults, --quick or --linux`,
    );
  const prefixes = options.filter((each) => !each.startsWith('--'));
  const missing = prefixes.find((prefix) => !taskFolders().some((id) => id.startsWith(prefix)));
  if (missing) throw new Error(`no task's ID begins with ${missing}`);
  const papers = wholeOption(options, 'papers', 0);
  if (paperExams.length === 0) throw new Error(`--exam must be ${examNames.join(' or ')}`);
  if (onlyExam && papers === 0) throw new Error('--exam needs --papers');
  if (skipFaults && papers === 0) throw new Error('--skip-faults needs --papers');
  const first = wholeOption(options, 'seed', 1, 0);
  const seeds = Array.from({ length: papers || wholeOption(options, 'seeds', 1) }, (_, i) => first + i);

  const bank: TaskTemplate[] = [];
  for (const id of taskFolders())
    if (prefixes.length === 0 || prefixes.some((prefix) => id.startsWith(prefix)))
      await report(id, async () => {
        const template = await loadTaskFolder(id);
        verifyFiles(template, lessonFolders());
        bank.push(template);
      });
  if (papers > 0) for (const seed of seeds) for (const exam of paperExams) await checkPaper(bank, exam, seed);
  else
    for (const template of bank)
      if (template.linux && !linux) tally.skip(template.id, 'needs --linux');
      else await timed(template.id, () => checkTask(template, seeds));
  console.log(`${bank.length} tasks: ${tally.failed || 'no'} errors`);
}

await main().catch((error: unknown) => {
  console.error(messageOf(error));
  process.exit(2);
});
process.exit(tally.finish());
