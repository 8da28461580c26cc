// The hollow runtime's record of a container.

import type { Cancel } from '../../env/clock.ts';
import type { ContainerHost, HostedContainers } from '../hosted-container.ts';
import type * as cri from '../runtime.ts';
import type { ContainerLog } from './log.ts';

export interface Container {
  status: cri.ContainerStatus;
  config: cri.ContainerConfig;
  log: ContainerLog;
  timer: Cancel | undefined;
  ignoresTerm: boolean;
  /** Set for a hosted container. */
  program: HostedContainers[string] | undefined;
  /** Shared by the hosted programs that exec runs in it. */
  execHost?: ContainerHost;
  /** Sends SIGTERM to the running program. */
  terminate?: () => void;
  startOptions?: cri.StartOptions | undefined;
  /** Called once when it has ended. */
  onExit: (() => void)[];
}
