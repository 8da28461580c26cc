// Up to 0.6, a term's lessons ran in sandboxes that the learner had created.

import {
  assignmentStep,
  beginHomework,
  type Coursework,
  checkPrograms,
  draftTitle,
  importLessons,
  passFirstStage,
  programs,
  type submitProgram,
  writeProgram,
} from './coursework.ts';
import { click, createSandbox, setHash, shows } from './tab.ts';
import { inventory } from './term.ts';
import { passFirstTask } from './work.ts';

const solutionTitle = 'Solution';

/** `solve` adds the solution as a second version of the program. */
export const inLearnerSandboxes = (solve: typeof submitProgram): Coursework => ({
  async write(page, folder, finish) {
    await createSandbox(page, draftTitle);
    await setHash(page, assignmentStep);
    await writeProgram(page, programs.draft);
    await passFirstTask(page);
    await finish(draftTitle);

    await createSandbox(page, solutionTitle);
    await setHash(page, assignmentStep);
    await solve(page, programs.solution, folder);
    await passFirstStage(page);
    await importLessons(page, folder);
    await click(page, 'Week 1 homework');
    await beginHomework(page);
    await finish(solutionTitle);
  },
  sandboxes: {
    [draftTitle]: {
      // Without its state in this sandbox, a half-finished lesson would ask where to continue.
      async check(page) {
        await setHash(page, '#lesson/reconciliation/1');
        await shows(page, /five ready replicas. \(passed\)/);
      },
    },
    [solutionTitle]: {
      async check(page) {
        await setHash(page, '#lesson/~homework');
        await shows(page, /Create the first. \(passed\)/);
        await checkPrograms(page);
      },
    },
  },
  lessonSandboxCount: 0,
  passCount: 1,
  lastTitle: solutionTitle,
  inventory,
});
