// Applications with one weakness each, and the causes that an experiment must find.

import { budgetCases } from './cause-cases/budgets.ts';
import { placementCases } from './cause-cases/placement.ts';
import { probeCases } from './cause-cases/probes.ts';
import { recoveryCases } from './cause-cases/recovery.ts';
import { rolloutCases } from './cause-cases/rollouts.ts';
import { schedulingCases } from './cause-cases/scheduling.ts';
import { serviceCases } from './cause-cases/services.ts';

export const causeCases = [
  ...placementCases,
  ...rolloutCases,
  ...probeCases,
  ...budgetCases,
  ...recoveryCases,
  ...schedulingCases,
  ...serviceCases,
];
