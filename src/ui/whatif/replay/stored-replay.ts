// The settings that make a sandbox a replay. docs/contributing/storage-formats.md describes them.
//
// They travel in sandbox files, so they are untrusted.

import { attempt } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { readStored, removeStored, writeStored } from '../../../cluster/storage/index.ts';
import { describeReplay } from './describe.ts';
import type { ReplayPlan } from './plan.ts';

const format = 1;
/** Small, because the page reads it at every start. */
const progressKey = 'whatif-replay';
/** Large and never rewritten, so it stays in IndexedDB. */
const planKey = 'whatif-replay/plan';

export interface ReplayProgress {
  /** The disruption was injected. Faults end on reload, so the replay cannot continue after one. */
  isInjected: boolean;
  /** The user has changed an object, so the cluster is no longer that of the experiment. */
  isChanged: boolean;
}

/** For a new sandbox, by name without the prefix. */
export const replaySettings = (plan: ReplayPlan): Record<string, unknown> => ({
  [progressKey]: { format, isInjected: false, isChanged: false },
  [planKey]: plan,
});

function isUsable(plan: ReplayPlan): boolean {
  const hasCluster = isObject(plan.config) && Array.isArray(plan.nodes) && Array.isArray(plan.state?.entries);
  return hasCluster && attempt(() => describeReplay(plan)) !== undefined;
}

/** Undefined if the current sandbox is not a replay, or one of another format. */
export function readProgress(): ReplayProgress | undefined {
  const stored = readStored<Record<string, unknown> | null>(progressKey, null);
  if (stored?.['format'] !== format) return undefined;
  return { isInjected: stored['isInjected'] === true, isChanged: stored['isChanged'] === true };
}

/** The current sandbox's replay. Undefined if it is damaged or has another format. */
export function readReplay(): { plan: ReplayPlan; progress: ReplayProgress } | undefined {
  const progress = readProgress();
  const plan = readStored<ReplayPlan | null>(planKey, null);
  return progress && plan && isUsable(plan) ? { plan, progress } : undefined;
}

export function storeProgress(progress: ReplayProgress): void {
  writeStored(progressKey, { format, ...progress });
}

/** Makes the current sandbox an ordinary one. */
export function removeReplay(): void {
  removeStored(progressKey);
  removeStored(planKey);
}
