// How a process of the cluster is started, wherever it is hosted. A process is a part of the cluster that starts and
// fails on its own: an etcd member, an API server, a controller manager, a scheduler or a whole node. It is not a
// process of the operating system: in the page it is a Web Worker, and elsewhere several share a thread.

import type { Env, Json, Running } from '../../base/env/env.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { EgressPolicy } from '../../base/lib/http/restricted-egress.ts';
import type { RequestFaultPolicy } from '../../kubernetes/apiserver/faults/request-faults.ts';
import type { EtcdClient } from '../../kubernetes/etcd/client/types.ts';
import type { Damage } from '../../kubernetes/etcd/server/damage.ts';
import type { Membership } from '../../kubernetes/etcd/server/inspect.ts';
import type { RaftRequest, RaftStatus } from '../../kubernetes/etcd/server/raft-debugger.ts';
import type { Underlay } from '../../nodes/network/underlay.ts';
import type { MachineKind } from '../config/config.ts';
import type { ClusterPlan } from '../config/plan.ts';
import type { NodeSupervisor } from '../static-control-plane/supervisor.ts';

export interface ClusterProcess extends Running {
  /** Internal state, for the inspector. */
  inspect?(): Json | Promise<Json>;
  /** For a built-in etcd member. */
  debugRaft?(request: RaftRequest): Promise<RaftStatus | undefined>;
  /** Resolves with the error if it ends unexpectedly. */
  failed?: Promise<unknown>;
  /** For a node: the kind of machine. */
  runtime?: MachineKind;
  /** Pauses or resumes parts that do not follow env.clock, such as an emulator. */
  setPaused?(paused: boolean): void;
  /** For a Linux node in a rack: updates its end of the router. */
  setUnderlay?(underlay: Underlay): void;
  /** For a Docker node. */
  setDockerFaults?(faults: DockerFaults): void;
}

/** The effect of pauses and injected faults on a Docker node's machine. See DockerControl. */
export interface DockerFaults {
  frozen: boolean;
  impaired: boolean;
  cutFromApiServer: boolean;
}

/** Starts an emulator thread that ends with the process, and returns its port. */
export type OpenEmulator = () => Promise<MessagePort>;

/** Reports what a process is doing while it starts. */
export type Progress = (message: string, damage?: Damage, report?: MemberReport) => void;

/** The membership that an etcd member has applied, or that it is not a member and has exited. */
export type MemberReport = { membership: Membership; index: number; isLeader: boolean } | 'removed';

/** Returns an API server's etcd client, which is faster than the one that crosses the network. */
export type ConnectEtcd = (env: Env, openNetworkClient: () => EtcdClient) => EtcdClient;

/** Facilities that only some hosts provide. */
export interface ProcessHost {
  openEmulator?: OpenEmulator;
  /** For an API server whose etcd is in the same thread. */
  connectEtcd?: ConnectEtcd | undefined;
  /** For an API server: the current policy for injected faults, if there is one. */
  requestFaults?: (() => RequestFaultPolicy | undefined) | undefined;
  /** For a control-plane node. */
  supervisor?: NodeSupervisor | undefined;
  /** For a static pod's process: writes to the container's log, or to the audit log. */
  log?: ((kind: 'error' | 'audit', message: string) => void) | undefined;
  /** For a node in a sandbox of other people's content. */
  egress?: EgressPolicy | undefined;
  /** Aborted when the process is killed, on hosts where that does not release its files and sockets. */
  killed?: AbortSignal | undefined;
  /** Registers how to power off a machine that would outlive the process. A kill does so, but a shutdown does not. */
  onPowerOff?(powerOff: () => Promise<void>): void;
}

/** Runs `release` when the process is killed, or now if it already was. */
export function onKill({ killed }: ProcessHost, release: () => void): void {
  if (killed?.aborted) release();
  else killed?.addEventListener('abort', release);
}

/** A component's `onError` option. */
export const errorLogging = ({ log }: ProcessHost = {}) =>
  log && { onError: (where: string, error: unknown) => log('error', `${where}: ${messageOf(error)}`) };

export const staticPodOnly = (component: string) =>
  new Error(
    `Drydock runs this ${component} image only as a static pod on a control-plane node of a kubeadm-style cluster`,
  );

export type StartProcess = (
  env: Env,
  plan: ClusterPlan,
  progress: Progress,
  host?: ProcessHost,
) => Promise<ClusterProcess>;
