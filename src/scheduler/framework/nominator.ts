// Pods that are to take the place of victims still on their way out, by node. Upstream: backend/queue nominator.go.
//
// Invariant: a pod is nominated to one node at most, and to none once it is bound or gone.

import type { Pod } from '../../api/generated/types.ts';

const none: readonly Pod[] = [];

export class Nominator {
  readonly #nodeOf = new Map<string, string>();
  readonly #byNode = new Map<string, Pod[]>();

  /** The pods nominated to a node. */
  on(nodeName: string): readonly Pod[] {
    // asked about every node for every pod
    return this.#byNode.size === 0 ? none : (this.#byNode.get(nodeName) ?? none);
  }

  set(pod: Pod, nodeName: string): void {
    const uid = pod.metadata.uid ?? '';
    this.delete(uid);
    this.#nodeOf.set(uid, nodeName);
    this.#byNode.set(nodeName, [...this.on(nodeName), pod]);
  }

  delete(uid: string): void {
    const nodeName = this.#nodeOf.get(uid);
    if (nodeName === undefined) return;
    this.#nodeOf.delete(uid);
    const left = this.on(nodeName).filter(({ metadata }) => metadata.uid !== uid);
    if (left.length > 0) this.#byNode.set(nodeName, left);
    else this.#byNode.delete(nodeName);
  }

  /** What the API server says of a pod that is not bound: it counts where it is news, for it may be older than a nomination just made. */
  follow(old: Pod | undefined, pod: Pod): void {
    const [before, now] = [old?.status?.nominatedNodeName, pod.status?.nominatedNodeName];
    if (now === before) return;
    if (now) this.set(pod, now);
    else this.delete(pod.metadata.uid ?? '');
  }
}
