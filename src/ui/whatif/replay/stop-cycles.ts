// Keeps the cycles that a replay is not about from filling its sandbox with pods. An experiment holds their pods back.

import { Owners } from '../../../experiments/whatif/experiment/owners.ts';
import type { StartingState } from '../../../experiments/whatif/experiment/simulator.ts';
import { objectKey, type Workload } from '../../../experiments/whatif/experiment/workloads.ts';
import { keyOf } from '../../../experiments/whatif/scenario.ts';
import type { Pod, ReplicaSet } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { getControllerOf, type KubernetesObject } from '../../../kubernetes/client/index.ts';

/** Scales these workloads, given by `keyOf`, down to the pods that are ready. A DaemonSet backs off by itself. */
export function stopCycles(state: StartingState, workloads: ReadonlySet<string>): StartingState {
  if (workloads.size === 0) return state;
  const objects: KubernetesObject[] = state.entries.map(({ value }) => JSON.parse(value));
  const owners = new Owners(objects.filter(({ kind }) => kind === 'ReplicaSet') as ReplicaSet[]);
  const ready = (objects.filter(({ kind }) => kind === 'Pod') as Pod[]).filter(isReady);
  const readyPods = Map.groupBy(ready, (pod) => owners.workloadOf(pod));
  const entries = state.entries.map((entry, index) => {
    const object = objects[index] as Workload;
    if (!object.spec?.replicas) return entry;
    // A Deployment's ReplicaSet would not wait for the Deployment to be reconciled.
    const owner = getControllerOf(object.metadata);
    const key = owner ? keyOf({ ...owner, namespace: object.metadata.namespace }) : objectKey(object.kind!, object);
    if (!workloads.has(key)) return entry;
    const spec = { ...object.spec, replicas: readyPods.get(key)?.length ?? 0 };
    return { ...entry, value: JSON.stringify({ ...object, spec }) };
  });
  return { ...state, entries };
}
