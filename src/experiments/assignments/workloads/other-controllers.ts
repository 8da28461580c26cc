// What the kubelet and other controllers write to the program's objects, and the check that the program preserves it.

import type { Pod, ReplicaSet } from '../../../kubernetes/api/generated/types.ts';
import {
  ignoreNotFound,
  type KubernetesObject,
  pods,
  type Resource,
  replicaSets,
} from '../../../kubernetes/client/index.ts';
import type { Property } from '../protocol.ts';
import type { ScenarioRun } from '../world.ts';

export const merge = 'application/merge-patch+json';
const domain = 'example.com/';

/** The entries that belong to other controllers, by field. */
function foreignEntries({ metadata, status }: Pod | ReplicaSet): Map<string, string[]> {
  const entries = {
    'metadata.labels': Object.keys(metadata.labels ?? {}),
    'metadata.annotations': Object.keys(metadata.annotations ?? {}),
    'metadata.finalizers': metadata.finalizers,
    'metadata.ownerReferences': metadata.ownerReferences?.map(({ apiVersion, kind }) => `${apiVersion} ${kind}`),
    'status.conditions': status?.conditions?.map(({ type }) => type),
  };
  return new Map(
    Object.entries(entries).map(([field, names = []]) => [field, names.filter((name) => name.startsWith(domain))]),
  );
}

export class OtherControllers {
  readonly #world: ScenarioRun;
  #scans = 0;

  /** Violates `property` if the program removes one of their entries. */
  constructor(world: ScenarioRun, property: Property) {
    this.#world = world;
    world.on<Pod | ReplicaSet>('all', ({ object, old, replica }) => {
      if (!replica || !old || (object.kind !== pods.kind && object.kind !== replicaSets.kind)) return;
      const kept = foreignEntries(object);
      for (const [field, names] of foreignEntries(old)) {
        const lost = names.find((name) => !kept.get(field)?.includes(name));
        const message = `${replica} removed ${lost}, which another controller wrote, from ${field} of ${object.kind} ${object.metadata.name}.`;
        if (lost) world.violate(property, message, { object, field });
      }
    });
  }

  /** Changes an annotation, which causes a reconcile. */
  annotate<T extends KubernetesObject>(of: Resource<T>, object: T | undefined): Promise<void> {
    return this.#patch(of, object, { metadata: { annotations: { [`${domain}scan`]: String(++this.#scans) } } });
  }

  /** Adds a label, an annotation, and an owner reference ahead of the controller's. */
  coOwn<T extends KubernetesObject>(of: Resource<T>, object: T | undefined): Promise<void> {
    const owner = { apiVersion: `${domain}v1`, kind: 'Backup', name: 'nightly', uid: 'nightly' };
    const ownerReferences = [owner, ...(object?.metadata.ownerReferences ?? [])];
    const entry = { [`${domain}backup`]: owner.name };
    return this.#patch(of, object, { metadata: { labels: entry, annotations: entry, ownerReferences } });
  }

  /** Once deleted, the pod stays terminating for the rest of the run. */
  addFinalizer(pod: Pod | undefined): Promise<void> {
    return this.#patch(pods, pod, { metadata: { finalizers: [`${domain}drain`] } });
  }

  addCondition(set: ReplicaSet | undefined): Promise<void> {
    const conditions = [...(set?.status?.conditions ?? []), { type: `${domain}Scanned`, status: 'True' }];
    return this.#patch(replicaSets, set, { status: { conditions } }, 'status');
  }

  /** Reports a pod's status as the kubelet. As in a real pod, Ready is neither the first condition nor the last. */
  async report(pod: Pod | undefined, phase: string, ready: 'True' | 'False' | 'Unknown'): Promise<void> {
    if (!pod) return;
    const conditions = Object.entries({ Initialized: 'True', Ready: ready, PodScheduled: 'True' });
    const status = { phase, conditions: conditions.map(([type, status]) => ({ type, status })) };
    const kubelet = this.#world.clientFor('kubelet');
    await kubelet.patch(pods, pod.metadata, merge, { status }, { subresource: 'status' }).catch(ignoreNotFound);
  }

  async #patch<T extends KubernetesObject>(
    of: Resource<T>,
    object: T | undefined,
    patch: object,
    subresource?: string,
  ) {
    const client = this.#world.clientFor('other');
    if (object) await client.patch(of, object.metadata, merge, patch, { subresource }).catch(ignoreNotFound);
  }
}
