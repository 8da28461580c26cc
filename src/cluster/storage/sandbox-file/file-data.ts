// The learner's data in a sandbox file: imported lessons and, from releases up to 0.7, progress and exam results.

import type { SandboxContent } from '../../sandbox/sandbox-file.ts';
import { addingLearnerData, addLearnerData, type LearnerData, noLearnerData } from '../learner/learner-data.ts';
import { sandboxOfFile, splitContent } from '../legacy/sandbox-file.ts';

export const learnerDataOf = (kept: SandboxContent['kept']): LearnerData => splitContent({ now: 0, kept }).learner;

/** What the learner must be asked about, because it may be someone else's. */
export function countNew(data: LearnerData): { lessons: number; examResults: number } {
  const { lessons, examResults } = addingLearnerData(data, () => undefined);
  return { lessons: lessons.length, examResults: examResults.length };
}

/** Adds the parts of a file's data that the learner wants, once it is stored as `sandbox`. Rejects if storage is full. */
export async function addFileData(wanted: Partial<LearnerData>, sandbox: string): Promise<void> {
  await addLearnerData({ ...noLearnerData, ...wanted }, (id) => (id === sandboxOfFile ? sandbox : undefined));
}
