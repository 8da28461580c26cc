// Explores the example controllers. Each buggy one must fail, and no corrected one may.

import { createProgramExplorer } from '../../../src/experiments/explore/simulation/create-explorer.ts';
import { caseNames, caseScenario } from '../../../src/experiments/explore/testing/cases.ts';
import { isClean, type Part, summaryOf } from './part.ts';
import { reportedNames, reportedScenario } from './reported.ts';

const forms = ['buggy', 'corrected'] as const;

export const exploreControllers: Part = async ({ tally, isSelected, search }) => {
  for (const form of forms) {
    const cases = [
      ...caseNames.map((name) => ({ title: `patterns/${name}`, scenario: caseScenario(name, form) })),
      ...reportedNames.map((name) => ({ title: `reported/${name}`, scenario: reportedScenario(name, form) })),
    ];
    for (const { title, scenario } of cases) {
      if (!isSelected(`${title}/${form}`)) continue;
      const report = await search(scenario, createProgramExplorer());
      const isRight = form === 'buggy' ? report.failure !== undefined : isClean(report);
      tally.record(isRight, `${title}/${form}: ${summaryOf(report)}`);
    }
  }
};
