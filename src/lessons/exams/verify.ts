// Verifies exam tasks and papers on a cluster. Each function rejects with the first problem that it finds.

import { type Clock, sleep } from '../../base/env/clock.ts';
import { shuffled } from '../../base/env/random.ts';
import { memoryFiles } from '../../base/files/memory-files.ts';
import { scriptMode } from '../../base/files/mode.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { parseActions } from '../format/actions.ts';
import { LessonError, ScriptError } from '../format/lesson-error.ts';
import { warningsOf } from '../format/warnings.ts';
import { play } from '../runner/play.ts';
import { commandsFor, type Terminal, terminalFor } from '../verify/commands.ts';
import { faultOf, isClusterFault } from './faults.ts';
import { type Mark, markTask } from './marking.ts';
import { giveUp, markWithRepairs, type Repair } from './repair.ts';
import { type ExamHost, setUpPaper } from './set-up.ts';
import { type ExamTask, randomFor, variationsOf } from './task.ts';
import type { TaskTemplate } from './template.ts';

/** In seconds: how long a solution may take to earn full marks, and how long a score must then hold. */
const timeout = 180;
const settleTime = 20;
const retrySeconds = 2;
const pollIntervalMs = 500;
/** How long the marks of a paper must stay unchanged. */
const quietPeriodMs = 8000;

export function createHost(cluster: Cluster, clock: Clock, io: Partial<Terminal> = {}): ExamHost {
  const terminal = { ...terminalFor(cluster, clock), ...io };
  return {
    cluster,
    timer: clock,
    home: memoryFiles(),
    commandsIn: (files) => commandsFor(terminal, () => files),
    rest: () => sleep(clock, pollIntervalMs),
    pass: (seconds) => sleep(clock, seconds * 1000),
  };
}

/** The paths of a task's solution, its other method and its mistakes. */
export const scriptsOf = ({ files }: TaskTemplate): string[] => [
  'solution/steps.txt',
  ...[...files.keys()].filter((path) => /^(ways|wrong)\/[^/]+\.txt$/.test(path)).sort(),
];

/** Checks what a bundled task must have, in all its variations. Throws a LessonError. */
export function verifyFiles(template: TaskTemplate, lessonIds: readonly string[]): void {
  const fail = (problem: string) => new LessonError('lesson.md', 1, problem);
  const scripts = scriptsOf(template);
  if (!lessonIds.includes(template.revisit)) throw fail(`revisit must name a lesson, not "${template.revisit}"`);
  if (!template.files.has('solution/steps.txt')) throw fail('solution/steps.txt is missing');
  if (!scripts.some((path) => path.startsWith('ways/'))) throw fail('a second method is missing: add ways/NAME.txt');
  for (const task of variationsOf(template)) {
    if (!task.explanation) throw fail('"### Solution" is missing');
    const [warning] = warningsOf(task.files);
    if (warning) throw warning;
    for (const name of scripts) parseActions({ name, text: task.files.get(name) ?? '' });
  }
}

/** Lists the criteria that did not pass. Empty if all passed. */
const failures = (marks: readonly Mark[]) =>
  marks.flatMap(({ id, passed, found }) => (passed ? [] : [`${id}: ${found}`])).join(' | ');

/** Runs a script in the home directory, with the manifests of its folder and of solution/. */
export async function runScript(task: ExamTask, script: string, host: ExamHost) {
  for (const folder of ['start/', 'solution/', script.replace(/[^/]+$/, '')])
    for (const [path, text] of task.files)
      if (path.startsWith(folder))
        await host.home.write(path.slice(folder.length), text, { parents: true, ...scriptMode(text) });
  const actions = parseActions({ name: script, text: task.files.get(script) ?? '' });
  for (const action of actions) {
    const deadline = monotonic(host.cluster.clock) + timeout * 1000;
    const mark = async (id: string) => {
      const [found] = await markTask({ ...task, criteria: task.criteria.filter((each) => each.id === id) }, host);
      if (!found) throw new Error(`there is no criterion ${id}`);
      return found;
    };
    const passed = async (id: string) => {
      const { passed, found } = await mark(id);
      if (!passed && monotonic(host.cluster.clock) > deadline) throw new Error(`${id} does not pass: ${found}`);
      return passed;
    };
    const run = (): Promise<void> =>
      play([action], { ...host, commands: host.commandsIn(host.home), files: [], passed }).catch(async (error) => {
        // the command of an `until` may fail while the cluster is not ready for it
        if (!('until' in action.operation) || monotonic(host.cluster.clock) > deadline) throw error;
        await host.pass(retrySeconds);
        return run();
      });
    await run();
    if (!('fails' in action.operation)) continue;
    const { fails: id, message } = action.operation;
    await host.pass(settleTime);
    const result = await mark(id);
    if (result.passed) throw new LessonError(script, action.line, `${id} passes, and must not`);
    if (!result.found.includes(message))
      throw new LessonError(script, action.line, `the message does not contain "${message}": ${result.found}`);
  }
}

async function solve(task: ExamTask, script: string, host: ExamHost): Promise<void> {
  await runScript(task, script, host);
  const deadline = monotonic(host.cluster.clock) + timeout * 1000;
  while (true) {
    const left = failures(await markTask(task, host));
    if (!left) return;
    if (monotonic(host.cluster.clock) > deadline) throw new ScriptError(script, `no full marks: ${left}`);
    await host.pass(retrySeconds);
  }
}

/** Waits for each of the `pauses`, in seconds, and then checks that no criterion of the tasks passes. */
async function assertUntouched(tasks: readonly ExamTask[], host: ExamHost, pauses: readonly number[]): Promise<void> {
  for (const seconds of pauses) {
    await host.pass(seconds);
    for (const task of tasks) {
      const mark = (await markTask(task, host)).find(({ passed }) => passed);
      if (!mark) continue;
      const line = task.lesson.steps[0]?.tasks.find(({ id }) => id === mark.id)?.line ?? 1;
      const cause = new LessonError('lesson.md', line, `${mark.id} holds on the untouched task`);
      throw new Error(`${task.template.id}: ${cause.problem}`, { cause });
    }
  }
}

/** Sets the task up and runs one of its scripts. Before the solution, it is left untouched for `idle` seconds. */
export async function verifyScript(task: ExamTask, script: string, host: ExamHost, idle: number): Promise<void> {
  await setUpPaper([task], host);
  const pausesUntilIdleEnds = [0, 3, 12, idle - (3 + 12)];
  await assertUntouched([task], host, script.startsWith('solution/') ? pausesUntilIdleEnds : [10]);
  // A course's task may have no solution.
  if (script === 'solution/steps.txt' && !task.files.has(script)) return;
  if (script.startsWith('wrong/')) {
    await runScript(task, script, host);
    await host.pass(settleTime);
    if (!failures(await markTask(task, host))) throw new ScriptError(script, 'this mistake earns full marks');
    return;
  }
  await solve(task, script, host);
  await host.pass(settleTime);
  const lost = failures(await markTask(task, host));
  if (lost) throw new ScriptError(script, `full marks are lost ${settleTime} s later: ${lost}`);
}

/**
 * Solves the tasks in a seeded order, by either method, starting with a cluster fault. None may change another's score.
 * With `skipFaults`, gives up the cluster fault and ignores the node fault, which must cost only their own marks.
 */
export async function verifyPaper(
  tasks: readonly ExamTask[],
  seed: string,
  host: ExamHost,
  skipFaults = false,
): Promise<void> {
  await setUpPaper(tasks, host);
  await assertUntouched(tasks, host, [0, 30]);
  const random = randomFor(seed, 'solve');
  const blocking = tasks.filter(({ template }) => isClusterFault(template));
  const order = [...new Set([...blocking, ...shuffled(random, tasks)])].filter(
    ({ template }) => !skipFaults || !faultOf(template),
  );
  const repairs = new Map<string, Repair>();
  if (skipFaults) for (const task of blocking) await giveUp(task, host, repairs);
  for (const [index, task] of order.entries()) {
    const { id } = task.template;
    const [script = ''] = shuffled(
      random,
      scriptsOf(task.template).filter((path) => !path.startsWith('wrong/')),
    );
    try {
      await solve(task, script, host);
      await assertUntouched(order.slice(index + 1), host, [2]);
      for (const solved of order.slice(0, index + 1)) {
        // evicted pods need time to be replaced
        if (failures(await markTask(solved, host))) await host.pass(settleTime);
        const lost = failures(await markTask(solved, host));
        if (lost) throw new Error(`${solved.template.id} lost marks: ${lost}`);
      }
    } catch (error) {
      throw new Error(`solving ${id}: ${messageOf(error)}`);
    }
  }
  const result = await markWithRepairs(tasks, host, quietPeriodMs, repairs);
  for (const [index, task] of tasks.entries()) {
    const wasSolved = order.includes(task);
    const unexpected = result[index]?.find(({ passed }) => passed !== wasSolved);
    if (!unexpected) continue;
    const problem = failures([unexpected]) || `${unexpected.id} passes, and must not`;
    throw new Error(`marking ${task.template.id}: ${problem}`);
  }
}
