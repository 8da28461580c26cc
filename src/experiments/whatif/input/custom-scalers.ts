// The replicas of a workload that leaves them to a custom resource, such as KEDA's ScaledObject.

import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import type { Assumption } from '../scenario.ts';
import { hasKind, isBuiltIn, nameOf } from './workloads.ts';

const targetFields = ['scaleTargetRef', 'targetRef'];
const minimumFields = ['minReplicaCount', 'minReplicas'];

function scales(scaler: KubeObject, { kind, metadata }: KubeObject): boolean {
  const namesIt = (field: string) =>
    at(scaler, 'spec', field, 'name') === metadata.name && (at(scaler, 'spec', field, 'kind') ?? kind) === kind;
  return !isBuiltIn(scaler) && scaler.metadata.namespace === metadata.namespace && targetFields.some(namesIt);
}

/** Gives each workload without replicas its scaler's minimum, in place. With a minimum of 0, it is tested while active. */
export function applyCustomMinimums(workloads: readonly KubeObject[], objects: readonly KubeObject[]): Assumption[] {
  const assumptions: Assumption[] = [];
  for (const workload of workloads) {
    if (hasKind(workload, 'DaemonSet', 'Pod') || workload.spec?.['replicas'] !== undefined) continue;
    const scaler = objects.find((each) => scales(each, workload));
    const field = minimumFields.find((each) => Number.isInteger(at(scaler, 'spec', each)));
    if (!scaler || !field) continue;
    const minimum = Number(at(scaler, 'spec', field));
    const replicas = Math.max(minimum, 1);
    workload.spec!['replicas'] = replicas;
    const source = { scaler: nameOf(scaler), field: `spec.${field}`, minimum };
    assumptions.push({ object: nameOf(workload), type: 'customScaler', replicas, ...source });
  }
  return assumptions;
}
