// The types of cause that experiments find. Their words state facts and recommend no edit: advice/ tests those first.

import { defineCauses, wordsOf } from '../../../../explain/causes/cause.ts';
import type { Cause } from '../cause.ts';
import { cycleTypes } from './cycles.ts';
import { lifecycleTypes } from './lifecycle.ts';
import { placementTypes } from './placement.ts';
import { policyTypes } from './policies.ts';
import { replicaTypes } from './replicas.ts';
import { trafficTypes } from './traffic.ts';

export const experimentCauses = defineCauses({
  ...cycleTypes,
  ...replicaTypes,
  ...placementTypes,
  ...lifecycleTypes,
  ...policyTypes,
  ...trafficTypes,
  unknown: () => "The experiment did not show which field decided this. A replay in the page shows the pods' Events.",
});

export const causeText = (cause: Cause): string => wordsOf(cause).text;
