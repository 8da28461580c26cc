// Decides in which sandbox a lesson opens.

import { baseId } from '../../cluster/storage/learner/imported-id.ts';
import { upgradeProgress } from '../../cluster/storage/learner/progress.ts';
import { lessonStateKey } from '../../cluster/storage/learner/progress-record.ts';
import {
  currentSandbox,
  keysUnder,
  lessonSlot,
  listSandboxes,
  type Sandbox,
  scopedKey,
} from '../../cluster/storage/sandboxes/list.ts';
import { currentId } from '../progress/former-ids.ts';
import { LessonRecord, type RecordHost } from '../progress/record.ts';
import { requiredTasks } from '../progress/revisions.ts';
import type { LessonSummary } from '../render/view.ts';
import type { ClusterPlan } from '../runner/cluster-plan.ts';

/** A half-finished lesson whose results are not in this sandbox. */
export interface Resumption {
  title: string;
  passed: number;
  tasks: number;
  /** Where they are, if that sandbox exists. */
  sandbox: Sandbox | undefined;
}

type Placement =
  /** `isCurrent`: it was the last lesson here, so opening it changes nothing in the cluster. */
  | { kind: 'here'; isCurrent: boolean; hasPassedHere: boolean }
  /** Without an ID, to the home sandbox. */
  | { kind: 'switch'; id: string | undefined }
  | { kind: 'create' }
  | { kind: 'ask'; resumption: Resumption };

/** An owner does not name a source, but the lesson's state in the sandbox does. */
function belongsToOtherSource(sandbox: Sandbox, id: string, source: string | undefined): boolean {
  if (!source) return false;
  const prefix = scopedKey(`drydock/${lessonStateKey(id)}`, sandbox.id);
  const keys = keysUnder(prefix).filter((key) => key !== prefix);
  return keys.length > 0 && !keys.includes(prefix + source);
}

type Plan = Pick<ClusterPlan, 'owner'> | undefined;

/** A bundled lesson's sandbox may name it by a former ID. */
const ownerOf = ({ owner = '' }: Sandbox) => owner.replace(/^[^@]+/, currentId);

const hasClusterOf = (plan: Plan, sandbox: Sandbox) => (plan ? ownerOf(sandbox) === plan.owner : !sandbox.isolated);

/** Where the lesson was last taken, if it has needed another cluster since. `isNewHere`: it has not started here. */
export function formerSandboxOf(id: string, plan: Plan, host: RecordHost) {
  const { progress, state } = new LessonRecord(id, host);
  const sandbox = listSandboxes().find((each) => each.id === progress.sandbox);
  if (!sandbox || hasClusterOf(plan, sandbox)) return undefined;
  const wasForLesson = !sandbox.isolated || ownerOf(sandbox).startsWith(`${baseId(id)}@`);
  return wasForLesson ? { sandbox, isNewHere: !state.started } : undefined;
}

export function placeLesson(
  lesson: Pick<LessonSummary, 'id' | 'title' | 'tasks' | 'added'>,
  plan: Plan,
  host: RecordHost,
): Placement {
  const { id, title } = lesson;
  upgradeProgress();
  const record = new LessonRecord(id, host);
  const isOwn = (each: Sandbox) => each.id === record.progress.sandbox || !belongsToOtherSource(each, id, host.source);
  const fits = (each: Sandbox) => hasClusterOf(plan, each) && (!plan || isOwn(each));
  const others = listSandboxes().filter((each) => each.id !== currentSandbox.id && fits(each));
  const sandbox = others.find((each) => each.id === record.progress.sandbox);
  const all = requiredTasks(lesson, record.progress);
  const passed = all.filter((task) => record.progress.passed.includes(task)).length;
  const isHalfFinished = passed > 0 && passed < all.length;
  if (!fits(currentSandbox)) {
    if (!plan) return { kind: 'switch', id: isHalfFinished ? sandbox?.id : undefined };
    const own = sandbox ?? others[0];
    return own ? { kind: 'switch', id: own.id } : { kind: 'create' };
  }
  // the learner has just agreed to continue in a new sandbox
  const isNew = plan !== undefined && !record.state.started;
  if (isHalfFinished && record.missing.length > 0 && !isNew)
    return { kind: 'ask', resumption: { title, passed, tasks: all.length, sandbox } };
  return {
    kind: 'here',
    isCurrent: record.isSetUp && currentId(String(host.recall('lesson-last'))) === id,
    hasPassedHere: record.state.passed.length > 0,
  };
}

/** Creates a sandbox for a lesson with its own cluster, and returns its ID. */
export async function createLessonSandbox({
  title,
  config,
  owner,
  scenario,
}: Omit<ClusterPlan, 'summary' | 'nodes'>): Promise<string> {
  const { createSandbox } = await import('../../cluster/storage/index.ts');
  return (await createSandbox({ title, config, owner, slot: lessonSlot, loginNode: scenario?.loginNode })).id;
}
