// Runs a scenario (scenarios.ts). No task may pass when its step starts, a mistake must fail with the expected hint,
// and a solution must pass all tasks. In a "Show me" scenario, the solution is typed as that button lists it.

import { monotonic } from '../../base/lib/async/date-steps.ts';
import { awaitsInit } from '../../cluster/availability.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { CoreV1Event, ObjectMeta } from '../../kubernetes/api/generated/types.ts';
import { portabilityReason } from '../../kubernetes/api/portability.ts';
import { type Check, lookAt, newestEvent } from '../check.ts';
import { runChecks } from '../checks/evaluate.ts';
import type { Action } from '../format/actions.ts';
import type { Lesson, Step } from '../format/format.ts';
import { LessonError, ScriptError } from '../format/lesson-error.ts';
import { configureProxyWait, enableLessonAddons, startLesson } from '../runner/lifecycle.ts';
import { commandLine, filesReadBy } from '../runner/listing.ts';
import { type Commands, filesOf, type Player, play } from '../runner/play.ts';
import type { LessonProgram } from '../runner/programs.ts';
import { solveStep } from '../runner/solve.ts';
import type { Scenario } from './scenarios.ts';

export interface VerifyOptions {
  commands: Commands;
  /** Lets half a second of cluster time pass; in a simulation, advances it. */
  wait: () => Promise<void>;
  /** Set on Linux nodes. `settle` waits for starting pods, which could still make a task pass. */
  realTime?: { settle(): Promise<void> };
  program?: LessonProgram;
  onAction?(action: Action): void;
  /** Called when all tasks have passed. What follows tests portability. */
  onSolved?(): void;
}

/** A task must pass within this many waits. */
const taskWaits = 240;
/** A task must keep failing for this many waits at the start of its step, and after a mistake. */
const startWaits = 6;
const wrongWaits = 16;
/** The number of waits for a task in real time, which lasts as long as "Show me" waits. */
const realTimeTaskWaits = 480;

/** A solution must not teach what fails on a real cluster. Events about objects that it has replaced do not count. */
async function assertPortable(commands: Commands): Promise<void> {
  const list = async <T>(...args: string[]) =>
    (JSON.parse((await commands.kubectl(['get', ...args, '-A', '-o', 'json'], [])).stdout) as { items: T[] }).items;
  const warnings = await list<CoreV1Event>('events', `--field-selector=reason=${portabilityReason}`);
  for (const { involvedObject, message } of warnings) {
    const { kind = '', name, uid } = involvedObject;
    const objects = await list<{ metadata: ObjectMeta }>(kind);
    if (objects.some(({ metadata }) => metadata.uid === uid && !metadata.deletionTimestamp))
      throw new ScriptError('solution/steps.txt', `${kind} ${name} would fail on a real cluster: ${message}`);
  }
}

/**
 * A learner who follows the listing: each command is typed in the shell, and finds only the lesson's starter files and
 * those that are listed with it.
 */
function typingListing(lesson: Lesson, player: Player): Player {
  let files = lesson.files;
  const type = (line: string) => player.commands.shell(line, files);
  return {
    ...player,
    commands: { kubectl: (run) => type(commandLine({ run })), shell: type },
    onAction: (action) => {
      files = [...lesson.files, ...filesReadBy(lesson, action)];
      return player.onAction?.(action);
    },
  };
}

/** Rejects with a LessonError if the lesson does not behave as required. */
export async function runScenario(
  { lesson, checks }: { lesson: Lesson; checks: Record<string, Check> },
  scenario: Scenario,
  cluster: Cluster,
  { commands, wait, realTime, program, onAction, onSolved }: VerifyOptions,
): Promise<void> {
  let context = lookAt(cluster, 0, program?.explore);
  const answers: Record<string, string> = {};
  // In whole seconds, like a creationTimestamp.
  const since = Math.floor(cluster.clock.now() / 1000) * 1000;
  const verdictOf = async (task: string) => {
    const check = checks[task];
    if (!check) return 'it has no check';
    const verdicts = await runChecks({ [task]: check }, context, answers);
    return verdicts[task] ?? '';
  };
  // as in the page, a task that has passed stays passed
  const done = new Set<string>();
  let waited = { task: '', times: 0 };
  const passed = async (task: string) => {
    if (done.has(task)) return true;
    const verdict = await verdictOf(task);
    waited = { task, times: waited.task === task ? waited.times + 1 : 1 };
    if (verdict === true) done.add(task);
    else if (waited.times > (realTime ? realTimeTaskWaits : taskWaits))
      throw new Error(`${task} does not pass: ${verdict}`);
    return verdict === true;
  };
  const player: Player = {
    cluster,
    commands,
    files: filesOf(lesson),
    passed,
    rest: wait,
    program,
    onAction,
    submit: (task, answer) => {
      answers[task] = answer;
    },
    pass: async (seconds) => {
      if (realTime) return cluster.clock.fastForward(seconds * 1000);
      const end = monotonic(cluster.clock) + seconds * 1000;
      while (monotonic(cluster.clock) < end) await wait();
    },
  };
  const learner = scenario.kind === 'show me' ? typingListing(lesson, player) : player;
  const ownFiles = { solution: lesson.solution, ways: lesson.ways, wrong: lesson.wrong };
  const playOwn = (actions: readonly Action[]) => {
    const folder = actions[0]?.file.split('/')[0] as keyof typeof ownFiles | undefined;
    return play(actions, { ...learner, files: filesOf(lesson, folder ? ownFiles[folder] : []) });
  };

  const assertFailsAtStart = async (step: Step) => {
    if (step.tasks.length > 0) await realTime?.settle();
    for (let i = 0; i < startWaits; i++) {
      for (const { id, line } of step.tasks)
        if ((await verdictOf(id)) === true)
          throw new LessonError('lesson.md', line, `${id} passes before anything was done for it`);
      if (step.tasks.length > 0) await wait();
    }
  };
  const assertMistakeFails = async (actions: readonly Action[]) => {
    const at = actions.findIndex(({ operation }) => 'fails' in operation);
    const expected = actions[at];
    if (!expected || !('fails' in expected.operation)) return;
    const { fails: task, message } = expected.operation;
    const fail = (problem: string) => new LessonError(expected.file, expected.line, problem);
    await playOwn(actions.slice(0, at));
    await realTime?.settle();
    let hint = '';
    for (let i = 0; i < wrongWaits; i++) {
      const verdict = await verdictOf(task);
      if (verdict === true) throw fail(`${task} passes, and must not`);
      hint = verdict;
      await wait();
    }
    if (!hint.includes(message)) throw fail(`the hint does not contain "${message}": ${hint}`);
    await playOwn(actions.slice(at + 1));
  };

  const showMe = async (at: number, before: readonly Action[]) => {
    await wait();
    for (const { id } of lesson.steps[at]?.tasks ?? []) await passed(id);
    try {
      await solveStep(lesson, at, learner, { skip: [...done], since });
    } catch (error) {
      if (!(error instanceof LessonError)) throw error;
      const lines = before.map(({ line }) => line).join(', ') || 'none';
      throw new LessonError(error.file, error.line, `Show me (lines already run: ${lines}): ${error.problem}`);
    }
  };

  await enableLessonAddons(lesson, player);
  await realTime?.settle();
  await startLesson(lesson, player);
  if (realTime) await configureProxyWait(lesson, player);
  const first = lesson.steps.find(({ tasks }) => tasks.length > 0);
  if (scenario.kind === 'start') return first && assertFailsAtStart(first);

  context = lookAt(cluster, newestEvent(cluster.trace), program?.explore);
  for (const [at, { wrong, early = [], right }] of scenario.steps.entries()) {
    const step = lesson.steps[at];
    if (!step) continue;
    await assertFailsAtStart(step);
    if (wrong) await assertMistakeFails(wrong);
    for (const action of early) await playOwn([action]).catch(() => {});
    await playOwn(right);
    if (scenario.kind === 'show me') await showMe(at, [...early, ...right]);
    for (const { id, line } of step.tasks)
      try {
        while (!(await passed(id))) await wait();
      } catch (error) {
        throw new LessonError('lesson.md', line, (error as Error).message);
      }
  }
  onSolved?.();
  if (scenario.kind !== 'variation' && !awaitsInit(cluster.processes())) await assertPortable(commands);
}
