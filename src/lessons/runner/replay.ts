// Rebuilds a half-finished lesson in a cluster that lacks the results of its passed tasks.

import { monotonic } from '../../base/lib/async/date-steps.ts';
import { type Check, lookAt, newestEvent } from '../check.ts';
import { runChecks } from '../checks/evaluate.ts';
import type { Lesson } from '../format/format.ts';
import type { Player } from './play.ts';
import { solveStep } from './solve.ts';

const taskTimeoutMs = 180_000;

/**
 * Replays the solution of the tasks that have passed, because later tasks build on their objects. Skips those `present`
 * in the cluster.
 */
export async function replayPassed(
  { lesson, checks }: { lesson: Lesson; checks: Record<string, Check> },
  passedBefore: readonly string[],
  player: Player,
  present: readonly string[],
  optional: readonly string[],
): Promise<void> {
  const { clock, trace } = player.cluster;
  const context = lookAt(player.cluster, newestEvent(trace), player.program?.explore);
  const answers: Record<string, string> = {};
  let deadline = monotonic(clock) + taskTimeoutMs;
  const replaying: Player = {
    ...player,
    submit: (task, answer) => {
      answers[task] = answer;
    },
    pass: async (seconds) => {
      await player.pass(seconds);
      deadline = monotonic(clock) + taskTimeoutMs;
    },
    passed: async (task) => {
      const check = checks[task];
      const verdict = check ? (await runChecks({ [task]: check }, context, answers))[task] : true;
      if (verdict === true) deadline = monotonic(clock) + taskTimeoutMs;
      else if (monotonic(clock) > deadline) throw new Error(verdict);
      return verdict === true;
    },
  };
  for (const [at, { tasks }] of lesson.steps.entries()) {
    const skip = tasks.map(({ id }) => id).filter((id) => !passedBefore.includes(id));
    await solveStep(lesson, at, replaying, { skip: [...skip, ...present], since: 0 });
    if (skip.some((id) => !optional.includes(id))) return;
  }
}
