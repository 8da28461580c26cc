// Which pods a NetworkPolicy applies to. It is separate from isolation.ts, because the first paint needs it.

import type { NetworkPolicy, Pod } from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';

export const selects = ({ metadata, spec }: NetworkPolicy, pod: Pod): boolean =>
  metadata.namespace === pod.metadata.namespace &&
  !pod.spec.hostNetwork &&
  matches(spec.podSelector, pod.metadata.labels);
