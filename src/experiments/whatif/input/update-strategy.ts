// Update strategies under which a rollout replaces no pod, or only some.

import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import type { Assumption } from '../scenario.ts';
import { nameOf, podCountOf } from './workloads.ts';

export function limitedRollout(workload: KubeObject): Assumption | undefined {
  const object = nameOf(workload);
  if (at(workload, 'spec', 'updateStrategy', 'type') === 'OnDelete') return { object, type: 'onDelete' };
  const partition = Number(at(workload, 'spec', 'updateStrategy', 'rollingUpdate', 'partition') ?? 0);
  if (partition === 0) return undefined;
  const replaced = Math.max(0, podCountOf(workload, 0) - partition);
  return { object, type: 'partition', partition, replaced };
}

/** A row for such a rollout would be unaffected, and so look safe. */
export function rolloutReplacesNoPod(workload: KubeObject): boolean {
  const limit = limitedRollout(workload);
  return limit?.type === 'onDelete' || (limit?.type === 'partition' && limit.replaced === 0);
}
