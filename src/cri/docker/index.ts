// A Docker host as a node: a container runtime and a node's operating system over one engine. Runs under Node only.

import type { Clock } from '../../env/clock.ts';
import type { NodeOs } from '../node-os.ts';
import type { ContainerRuntime } from '../runtime.ts';
import { type CommandLog, DockerClient } from './client/client.ts';
import { DockerHost } from './host/host.ts';
import { DockerOs } from './host/os.ts';
import type { NodeServices } from './network/node-services.ts';
import { PodRules } from './network/pod-rules.ts';
import { DockerContainers } from './runtime/containers.ts';
import { DockerRuntime } from './runtime/runtime.ts';

export interface DockerNodeOptions {
  /** The engine's unix socket. */
  socketPath: string;
  nodeName: string;
  /** Identifies a persistent cluster, so that no other adopts its resources. By default the cluster is ephemeral. */
  cluster?: string;
  /** Default: no log. */
  log?: CommandLog;
  /** Services that the node provides to its pods. Default: none. */
  services?: NodeServices;
  /** Receives Ethernet frames for other nodes. If omitted, they are unreachable. */
  onFrames?: (frames: Uint8Array[]) => void;
}

export interface DockerNode {
  /** Rejects if the engine cannot be reached, or holds this node for another cluster. */
  claim(): Promise<void>;
  runtime: ContainerRuntime;
  os: NodeOs;
  /** Frames from other nodes. */
  receiveFrames(frames: readonly Uint8Array[]): void;
  /** Disconnects from the host. Pods keep running. */
  close(): void;
  /** Removes everything from the host that is this node's. */
  clear(): Promise<void>;
  /** Whether this process has acted as the node. If not, another process may own it. */
  held(): boolean;
}

export function createDockerNode(clock: Clock, options: DockerNodeOptions): DockerNode {
  const { socketPath, nodeName } = options;
  const docker = new DockerClient(socketPath, options.log);
  const host = new DockerHost(docker, clock, options);
  const containers = new DockerContainers(docker, nodeName);
  const rules = new PodRules(host, containers);
  return {
    runtime: new DockerRuntime(clock, host, containers, rules),
    os: new DockerOs(clock, host, rules),
    receiveFrames: (frames) => host.ethernet?.send(frames),
    claim: () => host.claim(),
    close: () => host.close(),
    clear: () => host.clear(),
    held: () => host.held,
  };
}
