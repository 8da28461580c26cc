// A World is the simulated cluster of one experiment. That of `whatif` runs a scenario on the real control plane and
// kubelets, in virtual time. Assignments have a smaller one (assignments/simulation/world.ts).

import type { Simulation } from '../../../base/env/simulated/simulation.ts';
import type { CycleRecord } from '../../../base/env/trace-payloads/scheduling.ts';
import type { Faults } from '../../../cluster/cluster.ts';
import type { KubernetesObject, Resource } from '../../../kubernetes/client/index.ts';
import type { CycleDetector } from './cycles.ts';
import type { RefusedRequest } from './refusals.ts';
import type { Overrun } from './write-budget.ts';

export type WorldChange =
  /** `object` is the last state of one that was deleted. */
  | { type: 'object'; kind: string; object: KubernetesObject; deleted: boolean }
  /** The result of `isServing` may have changed. */
  | { type: 'serving'; podUid: string };

export interface World {
  /** Time passes only while it is run. */
  readonly simulation: Simulation;
  /** The API server, as the administrator. */
  fetch(path: string, init?: RequestInit): Promise<Response>;
  /** Takes the names of `processes`. A node's process has the node's name. */
  readonly faults: Pick<Faults, 'kill' | 'start'>;
  processes(): readonly { name: string; role: string }[];
  /** The objects in etcd. It needs no API server, and takes no virtual time. Callers must not change them. */
  all<T extends KubernetesObject>(resource: Resource<T>): readonly T[];
  /** Whether all of a pod's containers really serve requests now, whatever its status says. */
  isServing(podUid: string): boolean;
  /** Calls back at the virtual time of each change. */
  onChange(listener: (change: WorldChange) => void): () => void;
  /** The scheduler's last attempt for a pod, if no node fitted. */
  failedScheduling(podUid: string): CycleRecord | undefined;
  /** The requests that policies and webhooks have refused since it started. */
  refusals(): RefusedRequest[];
  /** The controllers that replace their pods without end. The next pods of a running cycle are held back. */
  readonly cycles: Pick<CycleDetector, 'running' | 'turns'>;
  /** Set once this world, or the one that it is a copy of, has spent its budget of writes. It must then not be run. */
  readonly overrun: Overrun | undefined;
  stop(): Promise<void>;
}
