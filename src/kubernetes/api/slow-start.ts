// The pod condition of a slow start. It is apart from emulation.ts because the page's first paint needs it.

import type { Pod } from './generated/types.ts';

/**
 * The pod condition that is True while emulation makes a container slow to start, and False afterwards. Its
 * `lastProbeTime` is when that start began, less the duration of the pod's earlier ones.
 */
export const slowStartCondition = 'drydock.dev/SlowStart';

export const slowStartOf = ({ status }: Pod) => status?.conditions?.find(({ type }) => type === slowStartCondition);

export const isStartingSlowly = (pod: Pod): boolean => slowStartOf(pod)?.status === 'True';
