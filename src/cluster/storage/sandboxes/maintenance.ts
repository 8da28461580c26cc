// Background work on what this tab does not show. What fails is retried at the next page load.

import { removeOldSpools } from '../backup/spool.ts';
import { learnerId, storedLearnerIds } from '../learner/identity.ts';
import { records } from '../learner/records.ts';
import { findSandbox } from './list.ts';

async function collectSandboxes(): Promise<void> {
  if (records.entries('claims').some(([id]) => !findSandbox(id)))
    await (await import('./delete.ts')).collectLeftovers();
}

async function collectLearners(): Promise<void> {
  const hasOthers = (await storedLearnerIds()).some((id) => id !== learnerId);
  if (hasOthers) await (await import('../learner/learners.ts')).collectLearners();
}

export async function maintainStorage(): Promise<void> {
  await Promise.allSettled([removeOldSpools(), collectSandboxes(), collectLearners()]);
}
