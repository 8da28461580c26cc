// Finds the workload of a pod by owner references, because the selectors of two workloads may overlap.

import type { Pod, ReplicaSet } from '../../../kubernetes/api/generated/types.ts';
import { getControllerOf } from '../../../kubernetes/client/index.ts';
import { keyOf } from '../scenario.ts';

export class Owners {
  /** The name of each ReplicaSet's Deployment, by the ReplicaSet's UID. */
  readonly #deployments = new Map<string | undefined, string>();

  constructor(replicaSets: Iterable<ReplicaSet> = []) {
    for (const replicaSet of replicaSets) this.add(replicaSet);
  }

  add({ metadata }: ReplicaSet): void {
    const owner = getControllerOf(metadata);
    if (owner?.kind === 'Deployment') this.#deployments.set(metadata.uid, owner.name);
  }

  /** `keyOf` the pod's workload. A bare pod is its own workload. */
  workloadOf({ metadata }: Pod): string {
    const { namespace } = metadata;
    const owner = getControllerOf(metadata);
    if (!owner) return keyOf({ kind: 'Pod', namespace, name: metadata.name });
    const deployment = this.#deployments.get(owner.uid);
    if (deployment !== undefined) return keyOf({ kind: 'Deployment', namespace, name: deployment });
    return keyOf({ kind: owner.kind, namespace, name: owner.name });
  }
}
