// The hollow runtime's record of a container.

import type { Cancel } from '../../base/env/clock.ts';
import type { ContainerHost, HostedContainers } from '../../kubernetes/cri/hosted-container.ts';
import type * as cri from '../../kubernetes/cri/runtime.ts';
import { ContainerLog } from './log.ts';

export const SIGKILL = 9;
export const killedExitCode = 128 + SIGKILL;

export type ProbeListener = (changed: 'files' | 'process') => void;

/** The simulated timing of a container, and how far it has come. */
export interface ContainerTiming {
  kind: NonNullable<cri.StartOptions['kind']>;
  /** When the pod's launch time is over. */
  launchedAt: number;
  startupMs: number;
  shutdownMs: number;
  /** Set if it runs to completion. */
  runMs?: number;
  phase: 'starting' | 'serving' | 'stopping';
}

export interface Container {
  status: cri.ContainerStatus;
  config: cri.ContainerConfig;
  log: ContainerLog;
  timer: Cancel | undefined;
  ignoresTerm: boolean;
  /** Set for a hosted container. */
  program: HostedContainers[string] | undefined;
  /** Set when it starts, if its pod has timing annotations. */
  timing?: ContainerTiming | undefined;
  /** Shared by the hosted programs that exec runs in it. */
  execHost?: ContainerHost;
  /** Called whenever a probe may get another result than before. */
  probeListeners: Set<ProbeListener>;
  /** Sends SIGTERM to the running program. */
  terminate?: () => void;
  startOptions?: cri.StartOptions | undefined;
  /** Called once when it has ended. */
  onExit: (() => void)[];
}

export function newContainer(config: cri.ContainerConfig, status: cri.ContainerStatus): Container {
  return {
    config,
    status,
    log: new ContainerLog(),
    timer: undefined,
    ignoresTerm: false,
    program: undefined,
    probeListeners: new Set(),
    onExit: [],
  };
}

export function notifyProbes({ probeListeners }: Container, changed: 'files' | 'process' = 'process'): void {
  for (const listener of probeListeners) listener(changed);
}
