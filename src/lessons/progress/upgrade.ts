// Continues a bundled lesson from progress format 1. The lesson then had the same tasks, but its objects had other
// names.

import type { LessonState } from '../../cluster/storage/learner/progress-record.ts';
import { monotonic } from '../../lib/async/date-steps.ts';
import { type Check, lookAt, newestEvent } from '../check.ts';
import { parseActions } from '../format/actions.ts';
import type { Lesson } from '../format/format.ts';
import { runChecks } from '../runner/evaluate.ts';
import { clearFaults } from '../runner/lifecycle.ts';
import { type Player, play } from '../runner/play.ts';
import { solveStep } from '../runner/show-me.ts';
import { storageId } from './former-ids.ts';

export const needsUpgrade = (id: string, { started, format }: LessonState): boolean =>
  started && format === 1 && storageId(id) !== id;

/** Removes former objects that would obstruct a lesson. All others stay, because they may hold data. */
const formerLeaveScripts: Record<string, string> = {
  scheduling: 'kubectl taint nodes node-2 for-\nkubectl delete deployment crowd',
  'requests-and-limits': 'kubectl scale deployment guest --replicas=0\nkubectl delete pod glutton doctor --wait=false',
  'pods-stay-pending': 'sh for node in $(kubectl get nodes -o name); do kubectl taint $node storm-; done',
  'pod-creation-fails': 'kubectl delete validatingwebhookconfiguration doorman',
  'drain-hangs': 'kubectl uncordon node-1\nkubectl delete pdb passengers',
};

/** Undoes whatever the former lesson did that would break any other. */
export async function leaveFormerLesson(id: string, player: Player): Promise<void> {
  await clearFaults(player);
  for (const action of parseActions({ name: 'leave.txt', text: formerLeaveScripts[id] ?? '' }))
    await play([action], player).catch(() => {}); // there may be nothing to undo
}

const taskTimeout = 180_000;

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
  const context = lookAt(player.cluster, newestEvent(trace));
  const answers: Record<string, string> = {};
  let deadline = monotonic(clock) + taskTimeout;
  const replaying: Player = {
    ...player,
    submit: (task, answer) => {
      answers[task] = answer;
    },
    pass: async (seconds) => {
      await player.pass(seconds);
      deadline = monotonic(clock) + taskTimeout;
    },
    passed: async (task) => {
      const check = checks[task];
      const verdict = !check || (await runChecks({ [task]: check }, context, answers))[task];
      if (verdict === true) deadline = monotonic(clock) + taskTimeout;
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
