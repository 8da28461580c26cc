// Where a cluster's processes run: in Web Workers (browser/worker-host.ts), in this thread (in-process/node-host.ts) or
// in a simulation (in-process/simulated-host.ts). A `Program` is what that host can run: a worker's script, or a function.

import type { Clock } from '../../base/env/clock.ts';
import type { Json } from '../../base/env/env.ts';
import type { Network } from '../../base/env/network.ts';
import type { ProcessFaults } from '../../base/env/process-faults.ts';
import type { Random } from '../../base/env/random.ts';
import type { Conductor } from '../../base/trace/conductor.ts';
import type { TraceLog } from '../../base/trace/log.ts';
import type { RaftRequest, RaftStatus } from '../../kubernetes/etcd/server/raft-debugger.ts';
import type { Underlay } from '../../nodes/network/underlay.ts';
import type { ClusterClock } from '../cluster.ts';
import type { MachineKind, ProcessRole } from '../config/config.ts';
import type { ClusterPlan } from '../config/plan.ts';
import type { DockerFaults, ProcessHost, Progress } from '../processes/process.ts';
import type { SetRequestRules } from '../processes/request-faults.ts';

export interface Host<Program> {
  readonly clock: ClusterClock & { setPaused(paused: boolean): void };
  /** Timers that belong to no process. */
  readonly timers: Clock;
  /** For what belongs to no process, such as tokens. */
  readonly random: Random;
  /** The network of clients outside the cluster, and their host name. */
  readonly outside: Pick<Network, 'fetch'> & { name: string };
  spawn(process: ProcessSpec<Program>): HostedProcess;
  setCut(a: string, b: string, cut: boolean): void;
  setFaults(name: string, faults: ProcessFaults): void;
  pendingWork(): Promise<number[]>;
  /** Called after every process has been killed. */
  close(): void;
}

export type OpenHost<H> = (context: HostContext) => H;

/** What a host reports to. */
export interface HostContext {
  trace: TraceLog;
  conductor: Conductor;
  /** Sends a request that reaches etcd. Its latency limits the speed of a fast-forward. */
  roundTrip(): Promise<unknown>;
  /** The time of the starting state, in ms since the epoch. */
  startTime: number | undefined;
}

export interface ProcessSpec<Program> {
  name: string;
  role: ProcessRole;
  program: Program;
  faults: ProcessFaults;
  /** Whether a process of this name ran before. */
  isRestart: boolean;
  /** Seeds its generated names and tie-breaks (`withSeed`). */
  seed: string | undefined;
  /** Call if it ends unexpectedly. */
  fail(error: unknown): void;
}

/** One run of a process. */
export interface HostedProcess {
  /** Resolves when it is running. */
  start(plan: ClusterPlan, progress: Progress, services: ProcessServices): Promise<{ runtime?: MachineKind }>;
  inspect(): Promise<Json | undefined>;
  debugRaft(request: RaftRequest): Promise<RaftStatus | undefined>;
  setUnderlay(underlay: Underlay): void;
  setDockerFaults(faults: DockerFaults): void;
  /** For an API server, which has them from its first request if this precedes `start`. */
  setRequestRules: SetRequestRules;
  /** Kills a Docker node's containers. `kill` is called before this resolves. */
  powerOff(): Promise<void>;
  /** Stops it gracefully. */
  stop(): Promise<void>;
  /** Ends it at once. */
  kill(): void;
}

export type ProcessServices = Pick<ProcessHost, 'supervisor' | 'log' | 'connectEtcd'>;
