// A component's only access to its environment. A component (etcd member, API server, controller, scheduler, kubelet,
// proxy) uses no Worker, window, Node API or wall clock. Its Env is backed by a Web Worker (the page), a simulation
// with virtual time (tests) or a Node process (headless cluster, benchmarks).
//
// Invariant: only src/base/env/ uses ambient time, timers or randomness (lint/ambient.grit), and no component uses a
// global or a module of its host (biome.json, whose rules can tell a global from a variable of the same name).

import type { BlockStore } from './block-store.ts';
import type { Clock } from './clock.ts';
import type { Disk } from './disk.ts';
import type { Network } from './network.ts';
import type { Random } from './random.ts';
import type { Trace } from './trace.ts';

export interface Env {
  /**
   * The process's name, unique in the cluster: "etcd-1", "kube-scheduler-2", "node-1". Also its host name on the
   * network.
   */
  readonly name: string;
  readonly clock: Clock;
  readonly random: Random;
  readonly network: Network;
  /** Private to this process. */
  readonly disk: Disk;
  /** Block devices for pods, shared by all nodes. */
  readonly blocks: BlockStore;
  readonly trace: Trace;
}

/** A started component. */
export interface Running {
  /** Stops gracefully: finishes or abandons work in progress, closes servers and watches. Idempotent. */
  stop(): Promise<void>;
}

/** Any JSON value. */
export type Json = null | boolean | number | string | Json[] | { [key: string]: Json };
