// Tracks nominated pods, which wait for preemption victims to terminate. Upstream: backend/queue/nominator.go.
//
// Invariant: a pod is nominated to at most one node, and to none once it is bound or deleted.

import type { Pod } from '../../api/generated/types.ts';

const none: readonly Pod[] = [];

export class Nominator {
  readonly #nodeOf = new Map<string, string>();
  readonly #byNode = new Map<string, Pod[]>();

  /** The pods nominated to a node. */
  on(nodeName: string): readonly Pod[] {
    // Hot path: called for every node and pod.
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

  /** Applies only changes of status.nominatedNodeName, since the informer may lag behind a local nomination. */
  follow(old: Pod | undefined, pod: Pod): void {
    const nodeName = pod.status?.nominatedNodeName;
    if (nodeName === old?.status?.nominatedNodeName) return;
    if (nodeName) this.set(pod, nodeName);
    else this.delete(pod.metadata.uid ?? '');
  }
}
