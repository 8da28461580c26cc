// What differs between a cluster in real time and one in virtual time.

import type { Clock } from '../../../base/env/clock.ts';
import type { InProcessCluster } from '../../../cluster/in-process/in-process-cluster.ts';
import type { KubectlIo } from '../../../tools/kubectl/io.ts';

export interface TimeMode {
  cluster: Omit<InProcessCluster, 'addNode' | 'removeNode'>;
  /** Cluster time, which stands still during a pause. */
  clock: Clock;
  /** Its timers run during a pause too. */
  kubectlClock: KubectlIo['clock'];
  /** Set if the cluster serves HTTPS. */
  served?: { url: string; caBundle: string };
  /** Lets time pass for as long as `work` takes. The signal aborts if the wait is given up. */
  during<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T>;
  /** Precedes each call of `fetch`, so that time passes for a test that polls. */
  latency?(): Promise<void>;
  /** A pause holds it up. */
  fastForward(milliseconds: number): Promise<void>;
  /** Resolves with whether the cluster became idle within `timeout`. */
  settle(horizon: number, timeout: number): Promise<boolean>;
}
