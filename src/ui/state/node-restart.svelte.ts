// The period after a reload in which the nodes reboot and their containers start again.
//
// Invariant: it begins when this tab starts to run a cluster, and ends once. Later restarts are not part of it.

import { dilatedClock } from '../../base/env/dilation/clock.ts';
import { canServe } from '../../cluster/availability.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ContainerStatus, Pod } from '../../kubernetes/api/generated/types.ts';
import { isStartingSlowly } from '../../kubernetes/api/slow-start.ts';
import { type KubeObject, viewNode } from './kube.ts';
import type { ObjectLists } from './object-lists.ts';

/** In dilated ms. A pod may never start again, as when its ConfigMap was deleted. */
const timeout = 120_000;

export class NodeRestart {
  /** Also true for a new cluster, until the list of nodes shows that it is new. */
  inProgress = $state(false);
  readonly #lists: ObjectLists;

  constructor(lists: ObjectLists) {
    this.#lists = lists;
  }

  /** Whether a restart is in progress in a cluster that existed before. */
  get isConfirmed(): boolean {
    return this.inProgress && this.#lists.nodes.loaded;
  }

  /** Returns a function that ends it. */
  follow(cluster: Cluster): () => void {
    if (cluster.readOnly || cluster.real || cluster.dockerLink) return () => {};
    // API timestamps are in whole seconds.
    const since = Math.floor(cluster.clock.now() / 1000) * 1000;
    const disposers: (() => void)[] = [];
    const end = () => {
      this.inProgress = false;
      for (const dispose of disposers.splice(0)) dispose();
    };
    const check = () => {
      if (!this.#isRestarting(cluster, since)) end();
    };
    this.inProgress = true;
    const { nodes, pods } = this.#lists;
    disposers.push(dilatedClock.after(timeout, end), nodes.subscribe(check), pods.subscribe(check));
    // Last, because it may call back at once.
    disposers.push(
      cluster.onProcesses(() => {
        if (this.inProgress) check();
      }),
    );
    return end;
  }

  #isRestarting(cluster: Cluster, since: number): boolean {
    const { nodes, pods } = this.#lists;
    if (!canServe(cluster)) return false;
    if (!nodes.loaded) return true;
    return cluster.processes().some(({ name, state, runtime }) => {
      const node = nodes.now.get(name);
      if (!node || !isOlder(node, since)) return false;
      if (state === 'starting') return true;
      // A Docker host's containers outlive the page, and a stopped kubelet updates no pods.
      if (state !== 'running' || runtime === 'docker' || viewNode(node).word === 'Unknown') return false;
      return !pods.loaded || [...pods.now.values()].some((pod) => pod.spec.nodeName === name && isPending(pod, since));
    });
  }
}

const isOlder = ({ metadata }: KubeObject, time: number) => Date.parse(metadata.creationTimestamp ?? '') < time;

/** Whether a pod has yet to start again. One that fails for its own reasons is not awaited. */
function isPending(pod: Pod, since: number): boolean {
  const { phase, containerStatuses = [] } = pod.status ?? {};
  if (!isOlder(pod, since) || phase === 'Failed' || pod.metadata.deletionTimestamp) return false;
  const isLost = ({ state = {}, lastState }: ContainerStatus) => {
    // The kubelet has not reported since the reload.
    if (state.running) return Date.parse(state.running.startedAt ?? '') < since;
    const isCreating = ['ContainerCreating', 'PodInitializing'].includes(state.waiting?.reason ?? '');
    return (isCreating ? lastState : state)?.terminated?.reason === 'ContainerStatusUnknown';
  };
  return containerStatuses.some(isLost) || isStartingSlowly(pod);
}
