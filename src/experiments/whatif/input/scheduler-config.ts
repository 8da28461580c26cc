// The ConfigMap that configures the scheduler. The simulation uses it, unless it depends on extenders.

import { attempt } from '../../../base/lib/errors.ts';
import type { ConfigMap } from '../../../kubernetes/api/generated/types.ts';
import { configurationText } from '../../../kubernetes/scheduler/config/follow.ts';
import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import { parseDocuments } from '../../../tools/kubectl/resource/documents.ts';
import { objectKey } from './workloads.ts';

export const isSchedulerConfig = (object: KubeObject): boolean =>
  objectKey(object) === 'ConfigMap/kube-system/kube-scheduler';

/** No simulated container could respond to the scheduler, so every pod would stay Pending. */
export function configuresExtenders(object: KubeObject): boolean {
  if (!isSchedulerConfig(object)) return false;
  const text = configurationText(object as unknown as ConfigMap) ?? '';
  const extenders = attempt(() => at(parseDocuments(text, 'config.yaml')[0], 'extenders'));
  return Array.isArray(extenders) && extenders.length > 0;
}
