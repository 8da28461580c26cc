// Explores the assignments' reference programs. No correct one may fail, and the wrong ones of `found` must.

import { assignments } from '../../../src/experiments/assignments/registry.ts';
import { assignmentScenario, isExplorable } from '../../../src/experiments/explore/assignments.ts';
import { createProgramExplorer } from '../../../src/experiments/explore/simulation/create-explorer.ts';
import { programsOf } from '../../course/assignments/programs.ts';
import { isClean, type Part, summaryOf } from './part.ts';

const found: Record<string, string[]> = {
  replicaset: [
    'deletes-at-random',
    'expectations-expire',
    'fails-its-surplus',
    'records-each-reconcile',
    'releases-its-surplus',
    'remembers-its-pods',
    'sleeps-after-writing',
    'swallows-delete-errors',
    'trusts-the-cache',
  ],
  'rolling-update': [
    'generates-names',
    'ignores-readiness',
    'replaces-annotations',
    'swallows-create-errors',
    'trusts-the-cache',
    'upstream-on-stale-cache',
  ],
  operator: [
    'collects-foreign-instances',
    'create-then-record',
    'finalizer-first',
    'ignores-errors',
    'keeps-duplicates',
    'key-by-name',
  ],
};

export const exploreAssignments: Part = async ({ tally, isSelected, search }) => {
  for (const id of [...assignments.keys()].filter(isExplorable)) {
    for (const { name, source, fails } of [...programsOf(id, 'correct'), ...programsOf(id, 'wrong')]) {
      const title = `${id}/${name}`;
      if (!isSelected(title)) continue;
      const report = await search(assignmentScenario(id, source), createProgramExplorer());
      const description = `${title}: ${summaryOf(report)}`;
      if (!fails) tally.record(isClean(report), description);
      else if (report.failure || found[id]?.some((each) => name === `wrong/${each}.patch`))
        tally.record(report.failure !== undefined, description);
      else tally.skip(title, `missed; grading finds it in the stage ${fails.stage}, by ${fails.reason}`);
    }
  }
};
