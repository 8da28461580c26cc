// A PodDisruptionBudget's expected pod count: the total desired replicas of its pods' controllers. Upstream:
// getExpectedScale and the finders of pkg/controller/disruption.

import type { OwnerReference, Pod, Scale } from '../../api/generated/types.ts';
import {
  deployments,
  discoverResources,
  getControllerOf,
  groupResource,
  type InformerFactory,
  ignoreNotFound,
  isNotFound,
  type KubernetesObject,
  type ReconcileContext,
  type Resource,
  type RestClient,
  replicaSets,
  replicationControllers,
  resourceForKind,
  statefulSets,
} from '../../client/index.ts';

interface Sized extends KubernetesObject {
  spec?: { replicas?: number };
}

/** A controller and its desired replica count. */
interface Share {
  uid: string;
  replicas: number;
}

export interface ExpectedScale {
  expected: number;
  /** Names of pods without a controller, which are excluded from the count. */
  unmanaged: string[];
}

export class ExpectedPods {
  readonly #client: RestClient;
  readonly #informers: InformerFactory;

  constructor(client: RestClient, informers: InformerFactory) {
    this.#client = client;
    this.#informers = informers;
    for (const resource of [deployments, replicaSets, replicationControllers, statefulSets])
      informers.of<KubernetesObject>(resource);
  }

  /** Rejects if the scale of a pod's controller cannot be determined. */
  async of(pods: readonly Pod[], context: ReconcileContext): Promise<ExpectedScale> {
    const shares = new Map<string, number>();
    const unmanaged: string[] = [];
    const known = new Set<string>();
    for (const pod of pods) {
      const controller = getControllerOf(pod.metadata);
      if (!controller) {
        unmanaged.push(pod.metadata.name);
        continue;
      }
      if (known.has(controller.uid)) continue;
      const share = await this.#shareOf(controller, pod.metadata.namespace ?? '', context);
      if (!share) throw new Error(`found no controllers for pod "${pod.metadata.name}"`);
      known.add(controller.uid);
      shares.set(share.uid, share.replicas);
    }
    return { expected: [...shares.values()].reduce((sum, replicas) => sum + replicas, 0), unmanaged };
  }

  async #shareOf(reference: OwnerReference, namespace: string, context: ReconcileContext): Promise<Share | undefined> {
    const group = reference.apiVersion.includes('/') ? reference.apiVersion.split('/')[0] : '';
    const isA = (of: Resource) => of.kind === reference.kind && of.group === group;
    if (isA(replicaSets)) {
      const replicaSet = this.#find(replicaSets, namespace, reference);
      const parent = replicaSet && getControllerOf(replicaSet.metadata);
      const deployment = parent?.kind === 'Deployment' ? this.#find(deployments, namespace, parent) : undefined;
      return sizeOf(deployment ?? replicaSet);
    }
    if (isA(replicationControllers)) return sizeOf(this.#find(replicationControllers, namespace, reference));
    if (isA(statefulSets)) return sizeOf(this.#find(statefulSets, namespace, reference));
    return this.#scaleOf(reference, namespace, context);
  }

  #find<T extends KubernetesObject>(of: Resource<T>, namespace: string, { name, uid }: OwnerReference): T | undefined {
    const found = this.#informers.of(of).lister.get(namespace, name);
    return found?.metadata.uid === uid ? found : undefined;
  }

  /** Reads the scale subresource, for any other kind of controller. */
  async #scaleOf(
    { apiVersion, kind, name, uid }: OwnerReference,
    namespace: string,
    { trace }: ReconcileContext,
  ): Promise<Share | undefined> {
    const { resources } = await discoverResources(this.#client);
    const of = resourceForKind(resources, apiVersion, kind);
    if (!of) return undefined;
    try {
      const scale = await this.#client.request<Scale>('GET', this.#client.path(of, namespace, name, 'scale'), {
        trace,
      });
      return scale.metadata.uid === uid ? { uid, replicas: scale.spec?.replicas ?? 0 } : undefined;
    } catch (error) {
      if (!isNotFound(error)) throw error;
      const existing = await this.#client.get(of, { namespace, name }, { trace }).catch(ignoreNotFound);
      if (existing) throw new Error(`${groupResource(of)} does not implement the scale subresource`);
      return undefined;
    }
  }
}

const sizeOf = (owner: Sized | undefined): Share | undefined =>
  owner && { uid: owner.metadata.uid ?? '', replicas: owner.spec?.replicas ?? 1 };
