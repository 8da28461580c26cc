// The pod condition of a slow start, as the kubelet reports it.

import type { PodCondition } from '../generated/types.ts';
import { slowStartCondition } from '../slow-start.ts';

/** Without `ended`, the start continues. */
export const slowStart = (began: number, ended?: number): PodCondition => ({
  type: slowStartCondition,
  status: ended === undefined ? 'True' : 'False',
  lastProbeTime: new Date(began).toISOString(),
  lastTransitionTime: new Date(ended ?? began).toISOString(),
});
