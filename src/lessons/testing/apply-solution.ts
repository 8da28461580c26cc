import type { LessonRun } from '../runner/run.ts';

/** Presses "Show me", agrees to see the solution, and applies it. */
export async function applySolution({ showMe }: LessonRun): Promise<void> {
  await showMe.open();
  await showMe.reveal();
  await showMe.apply();
}
