// A learner opens, edits, leaves, resets and finishes random lessons, starting from a sandbox that an earlier release
// shared between two of them. Each visit must find its own work, and must leave every other sandbox unchanged.
//
// The list, settings and files are the page's, on an imitated browser. Each sandbox's cluster is simulated on disks
// of its own, and is stopped when the learner leaves, as a page load does.

import { afterEach, beforeEach, expect, test } from 'vitest';
import { lessonFolders, loadFolder } from '../../scripts/lib/lesson-folders.ts';
import { pick, type Random, seededRandom, shuffled } from '../../src/base/env/random.ts';
import { createMemoryDisks, type MemoryDisks } from '../../src/base/env/simulated/memory-disk.ts';
import { exportEntries } from '../../src/base/files/archive.ts';
import { getOrInsert } from '../../src/base/lib/maps.ts';
import { startSimulatedCluster } from '../../src/cluster/in-process/in-process-cluster.ts';
import { withSandboxFiles } from '../../src/cluster/storage/files/files.ts';
import { deleteSandbox } from '../../src/cluster/storage/sandboxes/delete.ts';
import { currentSandbox, listSandboxes } from '../../src/cluster/storage/sandboxes/list.ts';
import { redirectTo } from '../../src/cluster/storage/sandboxes/navigation.ts';
import { settingsOf } from '../../src/cluster/storage/sandboxes/settings.ts';
import { stubBrowser, unstubBrowser } from '../../src/cluster/storage/testing/browser.ts';
import { openPage } from '../../src/cluster/storage/testing/page.ts';
import { storageId } from '../../src/lessons/progress/former-ids.ts';
import { planCluster } from '../../src/lessons/runner/cluster-plan.ts';
import { waitForNodes } from '../../src/lessons/runner/lifecycle.ts';
import { LessonRun } from '../../src/lessons/runner/run.ts';
import { ensureLessonSandbox, placeLesson } from '../../src/lessons/sandboxes/placement.ts';
import { bringBackAttempt, earlierAttempts, resetLesson } from '../../src/lessons/sandboxes/reset.ts';
import { hostIn, recordIn } from '../../src/lessons/sandboxes/stored.ts';
import { applySolution } from '../../src/lessons/testing/apply-solution.ts';
import { smallConfig } from '../../src/lessons/testing/simulated.ts';
import { commandsFor, terminalFor } from '../../src/lessons/verify/commands.ts';
import { EditorFiles } from '../../src/ui/state/files/files.svelte.ts';
import { giveLessonFiles } from '../../src/ui/state/files/lesson-files.ts';
import { seedCount } from './seed-count.ts';

const home = 'drydock';
const hour = 3_600_000;
const visitsPerSeed = 14;
const plain = { block: (text: string) => text, inline: (text: string) => text };

/** Their cleanup, or their common object names, used to cost the learner work. */
const notorious = ['checkpoint-storage', 'checkpoint-workloads', 'namespaces-and-quotas', 'admission-control'];
const begunAtHome = ['labels-and-selectors', 'rbac'];

const ownObjects = `kubectl create namespace team-c
kubectl create configmap notes -n team-c
kubectl create deployment storefront --image=nginx
echo '{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "data-shopping-cart-0"},
  "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}' | kubectl create -f -`;
const listOwnObjects = `kubectl get namespace/team-c deployment/storefront pvc/data-shopping-cart-0 -o jsonpath='{..uid}'
kubectl get configmap notes -n team-c -o jsonpath='{..uid}'`;

async function load(id: string) {
  const loaded = await loadFolder(id);
  const tasks = loaded.lesson.steps.map((step) => step.tasks.map((task) => task.id));
  return { loaded, lesson: { id, title: id, tasks }, plan: await planCluster(loaded.lesson) };
}
type Subject = Awaited<ReturnType<typeof load>>;

/** Lessons whose solution works on the small cluster, and that start quickly. */
async function randomLessons(random: Random, count: number): Promise<string[]> {
  const chosen: string[] = [];
  for (const id of shuffled(random, lessonFolders())) {
    const { cluster, addons, assignment, solution } = (await loadFolder(id)).lesson;
    const stopsProcesses = solution.some(({ text }) => /^(kill|cut) /m.test(text));
    const runsProgram = solution.some(({ text }) => /^run /m.test(text));
    if (!cluster && !addons && !assignment && !stopsProcesses && !runsProgram) chosen.push(id);
    if (chosen.length === count) break;
  }
  return chosen;
}

class Browser {
  readonly #disks = new Map<string, MemoryDisks>();
  #time: number | undefined;

  /** Starts the current sandbox's cluster, runs `work` and stops the cluster. */
  async inCluster<T>(work: (page: ReturnType<typeof pageOf>) => Promise<T>): Promise<T> {
    const disks = getOrInsert(this.#disks, currentSandbox.id, createMemoryDisks);
    const cluster = startSimulatedCluster(
      { openDisk: disks.open },
      { config: smallConfig, state: { time: this.#time } },
    );
    const page = pageOf(cluster);
    try {
      await cluster.simulation.finish(waitForNodes(page, 60_000), hour);
      return await cluster.simulation.finish(work(page), hour);
    } finally {
      this.#time = cluster.simulation.now() + 60_000;
      await cluster.stop();
    }
  }
}

function pageOf(cluster: ReturnType<typeof startSimulatedCluster>) {
  const { simulation } = cluster;
  const commands = commandsFor(terminalFor(cluster, simulation));
  const rest = () => new Promise<void>((resolve) => simulation.after(500, resolve));
  return {
    cluster,
    rest,
    async sh(script: string): Promise<string> {
      const { stdout, stderr, exitCode } = await commands.shell(`set -e\n${script}`, []);
      expect(exitCode, stderr).toBe(0);
      return stdout;
    },
    async open({ loaded }: Subject): Promise<LessonRun> {
      const later = (milliseconds: number, callback: () => void) => simulation.after(milliseconds, callback);
      const host = { ...hostIn(currentSandbox.id), cluster, commands, later, put() {}, now: () => simulation.now() };
      const run = new LessonRun(loaded, host, plain);
      await run.begin();
      expect(run.view.error).toBe('');
      return run;
    },
  };
}

/** The settings and files of every sandbox. */
async function snapshot(): Promise<Map<string, unknown>> {
  const all = new Map<string, unknown>();
  for (const sandbox of listSandboxes()) {
    const files = await withSandboxFiles(sandbox, (tree) => exportEntries(tree));
    all.set(sandbox.id, { sandbox, settings: settingsOf(sandbox.id), files });
  }
  return all;
}

/** Gives the lesson its files, and appends to the first. Returns what that file held. */
function appendToFile({ loaded: { lesson } }: Subject, text: string): Promise<string | undefined> {
  return withSandboxFiles(currentSandbox, async (tree) => {
    const files = new EditorFiles({ tree, isNew: false });
    const startFiles = lesson.files;
    giveLessonFiles(files, {
      owner: storageId(lesson.id),
      startFiles,
      hasProgress: true,
      readOnly: false,
      onStash() {},
    });
    const name = startFiles[0]?.name;
    const before = name && files.get(name)?.text;
    if (name) files.put(name, before + text);
    await files.flush();
    return before;
  });
}

/** What the learner has done in one attempt at a lesson. */
interface Work {
  sandbox: string;
  edits: string[];
  passed: string[];
}

beforeEach(async () => {
  stubBrowser();
  await openPage();
});
afterEach(unstubBrowser);

const seeds = Array.from({ length: seedCount(2) }, (_, index) => index + 1);

test.each(seeds)(
  'lessons keep their work and change no other sandbox, with seed %i',
  { timeout: 900_000 },
  async (seed) => {
    const random = seededRandom(seed);
    const ids = new Set([...notorious, ...begunAtHome, ...(await randomLessons(random, 2))]);
    const subjects = await Promise.all([...ids].map(load));
    const browser = new Browser();
    /** By lesson. */
    const current = new Map<string, Work>();
    const replaced = new Map<string, Work[]>();
    let edits = 0;

    /** Takes a lesson in the current sandbox: checks the earlier work, adds to it, and may solve steps. */
    async function visit(subject: Subject, solvedSteps: number): Promise<void> {
      const { id } = subject.lesson;
      const work = getOrInsert(current, id, () => ({ sandbox: currentSandbox.id, edits: [], passed: [] }));
      expect(currentSandbox.id, `the sandbox of ${id}`).toBe(work.sandbox);
      expect(recordIn(work.sandbox, subject.lesson).progress.passed).toEqual(work.passed);
      const edit = `edit-${String(++edits).padStart(3, '0')}`;
      const text = await appendToFile(subject, `# ${edit}\n`);
      if (text !== undefined) expect(text.match(/edit-\d+/g) ?? []).toEqual(work.edits);
      await browser.inCluster(async ({ open, sh }) => {
        const run = await open(subject);
        const selector = work.sandbox === home ? `lesson=${id}` : 'lesson';
        const found = await sh(`kubectl get configmaps -n kube-public -l ${selector} -o name`);
        expect(found.match(/edit-\d+/g) ?? []).toEqual(work.edits);
        await sh(
          `kubectl create configmap ${edit} -n kube-public; kubectl label cm ${edit} -n kube-public lesson=${id}`,
        );
        if (solvedSteps > 0) {
          run.goTo(Math.min(solvedSteps, run.view.steps.length) - 1);
          await applySolution(run);
          expect(run.view.solution?.error, id).toBe('');
        }
        if (solvedSteps === Number.POSITIVE_INFINITY) expect(run.view.state, id).toBe('done');
        run.close();
      });
      work.edits.push(edit);
      work.passed = recordIn(work.sandbox, subject.lesson).progress.passed;
    }

    async function open({ lesson, plan }: Subject): Promise<void> {
      redirectTo(await ensureLessonSandbox(lesson, plan));
      expect(placeLesson(lesson, plan).kind).toBe('here');
    }

    /** Makes `next` the lesson's attempt, or none yet. */
    function replaceAttempt(id: string, next?: Work): void {
      const earlier = (replaced.get(id) ?? []).filter((work) => work !== next);
      replaced.set(id, [current.get(id)!, ...earlier]);
      if (next) current.set(id, next);
      else current.delete(id);
    }

    const ownUids = await browser.inCluster(async ({ sh }) => sh(ownObjects).then(() => sh(listOwnObjects)));
    for (const subject of subjects.filter(({ lesson }) => begunAtHome.includes(lesson.id))) await visit(subject, 1);

    for (let turn = 0; turn < visitsPerSeed; turn++) {
      const subject = pick(random, subjects);
      const { lesson, plan } = subject;
      const before = await snapshot();
      await open(subject);
      const visited = [currentSandbox.id];
      const action = pick(random, ['edit', 'solve', 'finish', 'reset', 'reset', 'bring back', 'delete'] as const);
      const solvedSteps = { solve: 2, finish: Number.POSITIVE_INFINITY }[action as string] ?? 0;
      await visit(subject, solvedSteps);

      const [earlier] = replaced.get(lesson.id) ?? [];
      if (action === 'reset') {
        await resetLesson(lesson, plan);
        replaceAttempt(lesson.id);
      } else if (earlier && (action === 'bring back' || action === 'edit')) {
        expect(earlierAttempts(lesson, plan).map(({ sandbox }) => sandbox.id)).toContain(earlier.sandbox);
        bringBackAttempt(lesson, earlier.sandbox);
        replaceAttempt(lesson.id, earlier);
      } else if (action === 'delete' && currentSandbox.id !== home) {
        const work = current.get(lesson.id)!;
        redirectTo(home);
        await deleteSandbox(work.sandbox);
        await open(subject);
        current.set(lesson.id, { sandbox: currentSandbox.id, edits: [], passed: work.passed });
      }
      if (!visited.includes(current.get(lesson.id)?.sandbox ?? '')) {
        await open(subject);
        visited.push(currentSandbox.id);
        await visit(subject, 0);
      }

      const after = await snapshot();
      for (const [id, state] of before)
        if (!visited.includes(id)) expect(after.get(id), `${id} after "${action}" in ${lesson.id}`).toEqual(state);
    }

    for (const subject of subjects.filter(({ lesson }) => current.has(lesson.id))) {
      await open(subject);
      await visit(subject, 0);
    }
    redirectTo(home);
    expect(await browser.inCluster(({ sh }) => sh(listOwnObjects))).toBe(ownUids);
  },
);
