// Objects that are not simulated because of what they are. Kinds that are neither simulated nor listed here, such as
// Roles and CustomResourceDefinitions, do not affect placement, readiness or endpoints.

import { at, type KubeObject } from '../../kubectl/object.ts';
import type { NotModelled, NotModelledReason } from '../scenario.ts';
import { configuresExtenders } from './scheduler-config.ts';
import { hasKind, isBuiltIn, isWorkload, nameOf } from './workloads.ts';

const reasonsByKind: Record<string, NotModelledReason> = {
  Job: { type: 'runsToCompletion' },
  CronJob: { type: 'runsToCompletion' },
  Ingress: { type: 'ingress' },
  NetworkPolicy: { type: 'networkPolicy' },
  HorizontalPodAutoscaler: { type: 'autoscaler' },
  APIService: { type: 'apiExtension' },
  MutatingWebhookConfiguration: { type: 'apiExtension' },
  ValidatingWebhookConfiguration: { type: 'apiExtension' },
  MutatingAdmissionPolicy: { type: 'apiExtension' },
  ValidatingAdmissionPolicy: { type: 'apiExtension' },
};

/** A custom resource with a pod template or replicas stands for a workload. */
const describesPods = (object: KubeObject): boolean =>
  Array.isArray(at(object, 'spec', 'template', 'spec', 'containers')) || at(object, 'spec', 'replicas') !== undefined;

export function unmodelledKind(object: KubeObject): NotModelled | undefined {
  const name = nameOf(object);
  if (!isBuiltIn(object)) {
    return { object: name, reason: { type: 'customResource' }, blocksVerdict: describesPods(object) };
  }
  if (configuresExtenders(object)) return { object: name, reason: { type: 'schedulerExtenders' }, blocksVerdict: true };
  // Helm deletes or ignores a hook's pods. A hook's ConfigMap or Secret may stay in use.
  const hook = object.metadata.annotations?.['helm.sh/hook'];
  if (hook && (isWorkload(object) || hasKind(object, 'Job'))) {
    const keepsRunning = !hasKind(object, 'Job', 'Pod') && !hook.includes('test');
    return { object: name, reason: { type: 'helmHook', hook }, blocksVerdict: keepsRunning };
  }
  const reason = reasonsByKind[object.kind];
  return reason && { object: name, reason, blocksVerdict: false };
}
