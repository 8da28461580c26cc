// The pods whose logs an object shows: those that it is, contains, selects or owns. Unlike `podsOf`, this includes
// terminating pods, whose last lines matter, and follows owner references through custom resources.

import { SvelteMap } from 'svelte/reactivity';
import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
import type { OwnerReference, Pod, Service } from '../../kubernetes/api/generated/types.ts';
import type { Features } from '../state/features.ts';
import type { KubeObject, ObjectKey } from '../state/kube.ts';
import { objectPath } from '../state/object-path.ts';

const workloads = ['Deployment', 'ReplicaSet', 'ReplicationController', 'StatefulSet', 'DaemonSet', 'Job', 'CronJob'];
/** Owner references can form a cycle. */
const maxDepth = 8;

export class LogScope {
  readonly key: ObjectKey;
  readonly #page: Pick<Features, 'connection' | 'lists'>;
  readonly #object: () => KubeObject | undefined;
  /** Owners of kinds that the page does not watch, by UID. */
  readonly #owners = new SvelteMap<string, KubeObject>();
  readonly #requested = new Set<string>();

  constructor(page: Pick<Features, 'connection' | 'lists'>, key: ObjectKey, object: () => KubeObject | undefined) {
    this.#page = page;
    this.key = key;
    this.#object = object;
  }

  get object(): KubeObject | undefined {
    return this.#object();
  }

  get hasLogs(): boolean {
    const { kind } = this.key;
    return kind.includes('.') ? this.pods.length > 0 : ['Pod', 'Service', 'Namespace', ...workloads].includes(kind);
  }

  get pods(): Pod[] {
    const { kind, namespace, name } = this.key;
    const { all } = this.#page.lists.pods;
    if (kind === 'Namespace') return all.filter(({ metadata }) => metadata.namespace === name);
    const pods = all.filter(({ metadata }) => !namespace || metadata.namespace === namespace);
    if (kind === 'Pod') return pods.filter(({ metadata }) => metadata.name === name);
    if (kind !== 'Service') return pods.filter((pod) => this.owns(pod));
    const selector = Object.entries((this.object as Service | undefined)?.spec?.selector ?? {});
    return pods.filter((pod) => selector.length > 0 && selector.every(([k, v]) => pod.metadata.labels?.[k] === v));
  }

  /** Whether the object owns `dependent`, directly or not. */
  owns({ metadata }: KubeObject, depth = 0): boolean {
    return (metadata.ownerReferences ?? []).some((reference) => {
      if (reference.uid === this.object?.metadata.uid) return true;
      const owner = depth < maxDepth ? this.#owner(reference, metadata.namespace) : undefined;
      return owner !== undefined && this.owns(owner, depth + 1);
    });
  }

  #owner(reference: OwnerReference, namespace: string | undefined): KubeObject | undefined {
    const { connection, lists } = this.#page;
    const { uid, name } = reference;
    const kind = qualifiedKind(reference);
    if (!kind.includes('.')) return lists.ofKind(kind)?.get(namespace, name);
    if (this.key.kind.includes('.') && !this.#requested.has(uid)) {
      this.#requested.add(uid);
      void objectPath(connection, { kind, namespace, name })
        .then(async (path) => {
          const response = path ? await connection.read(path) : undefined;
          if (response?.ok) this.#owners.set(uid, (await response.json()) as KubeObject);
        })
        .catch(() => this.#requested.delete(uid));
    }
    return this.#owners.get(uid);
  }
}
