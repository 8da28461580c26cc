// A v86 node's record of a container, and the paths of its logs.

import type { ContainerConfig, ContainerStatus } from '../../../kubernetes/cri/runtime.ts';
import type { StoredImage } from '../../image-store/image-store.ts';
import type { AgentStream } from '../../machine/agent-stream.ts';
import type { V86ContainerClock } from './container-clock.ts';
import type { PodSandboxRecord } from './pod-sandboxes.ts';
import type { ContainerUser } from './spec.ts';

export const idHexDigits = 64;
/** What remains of a 255-byte file name after "-ID.log". */
const maxLogPrefixLength = 255 - idHexDigits - '-.log'.length;

export interface Container {
  status: ContainerStatus;
  config: ContainerConfig;
  podSandbox: PodSandboxRecord;
  image: StoredImage;
  user: ContainerUser;
  bundle: string;
  cgroup: string;
  log: string;
  /** The agent's launch keys, consumed at start. Empty if crun must start the container. */
  launch: string[];
  /** The agent stream of its process, while that runs. */
  stream?: AgentStream;
  /** Resolves when the process is gone. */
  ended?: Promise<void>;
  /** Set once it has started. */
  clock?: V86ContainerClock;
  /** Whether the runtime sent SIGKILL, which tells its exit from an OOM kill. */
  killed: boolean;
  /** Replaces the stop signal for a hosted program. */
  terminate?: () => void;
  /** The code with which a hosted program exited; its placeholder process is killed. */
  programExitCode?: number;
}

/** The directory of a pod's logs, which all its sandboxes share. */
export const logsOf = ({ config: { metadata } }: PodSandboxRecord): string =>
  `/var/log/pods/${metadata.namespace}_${metadata.name}_${metadata.uid}`;

/** The symlink to a container's log, for log collectors. */
export function linkToLog({ podSandbox, status }: Container): string {
  const { name, namespace } = podSandbox.config.metadata;
  const prefix = `${name}_${namespace}_${status.metadata.name}`.slice(0, maxLogPrefixLength);
  return `/var/log/containers/${prefix}-${status.id}.log`;
}
