// A node on a Docker Engine: its container runtime, its NodeOs and its DockerControl. Runs under Node only.

import type { Clock } from '../../base/env/clock.ts';
import type { DockerControl } from '../../kubernetes/cri/docker-control.ts';
import type { PodInspector } from '../../kubernetes/cri/inspection.ts';
import type { NodeOs } from '../../kubernetes/cri/node-os.ts';
import type { ContainerRuntime } from '../../kubernetes/cri/runtime.ts';
import { type CommandLog, DockerClient } from './client/client.ts';
import { Freezer, thawForCalls } from './host/freezer.ts';
import { DockerHost } from './host/host.ts';
import { DockerOs } from './host/os.ts';
import { relayAgent } from './hosted/agent-relay.ts';
import { DockerHostedContainers } from './hosted/hosted-containers.ts';
import { ApiAccess } from './network/api-access.ts';
import { NodeRules } from './network/node-rules.ts';
import type { NodeServices } from './network/node-services.ts';
import { PublishedPorts } from './network/published-ports.ts';
import { DockerContainers } from './runtime/containers.ts';
import { DockerRuntime } from './runtime/runtime.ts';
import type { DockerSettings } from './settings.ts';
import { DataVolumes } from './storage/data-volumes.ts';

export interface DockerNodeOptions {
  /** The engine's unix socket. */
  socketPath: string;
  nodeName: string;
  /** Identifies a persistent cluster, so that no other adopts its resources. By default the cluster is ephemeral. */
  cluster?: string;
  settings?: DockerSettings | undefined;
  /** Default: no log. */
  log?: CommandLog;
  /** Services that the node provides to its pods. Default: none. */
  services?: NodeServices;
  /** Receives Ethernet frames for other nodes. If omitted, only the nodes of the same engine are reachable. */
  onFrames?: (frames: Uint8Array[]) => void;
}

export interface DockerNode {
  /** Rejects if the engine cannot be reached, or holds this node for another cluster. */
  claim(): Promise<void>;
  runtime: ContainerRuntime & Pick<PodInspector, 'inspectPod'>;
  os: NodeOs;
  control: DockerControl;
  /** Frames from other nodes. */
  receiveFrames(frames: readonly Uint8Array[]): void;
  /** Undoes `setFrozen` and `setImpaired`, for a node whose process has gone. Never rejects. */
  clearFaults(): Promise<void>;
  /** Disconnects from the host. Pods keep running. */
  close(): void;
  /** Removes everything from the host that is this node's, except the data of a persistent cluster. */
  clear(): Promise<void>;
  /** Resolves when the engine has responded to the requests so far that create something. */
  creationsSettled(): Promise<void>;
}

export function createDockerNode(clock: Clock, options: DockerNodeOptions): DockerNode {
  const { socketPath, nodeName } = options;
  const docker = new DockerClient(socketPath, options.log);
  const apiAccess = new ApiAccess();
  const services = options.services && { services: apiAccess.guard(options.services) };
  const host = new DockerHost(docker, clock, { ...options, ...services });
  const containers = new DockerContainers(docker, nodeName);
  const rules = new NodeRules(host);
  const volumes = new DataVolumes(host);
  const freezer = new Freezer(host);
  const published = new PublishedPorts(host, rules);
  const runtime = new DockerRuntime(clock, host, containers, rules);
  const os = new DockerOs(clock, host, rules, volumes);
  const hosted = new DockerHostedContainers(host, containers, rules);
  thawForCalls(freezer, runtime, os);
  const clearFaults = async () => {
    await Promise.allSettled([freezer.thaw(), host.impaired && host.setImpaired(false)]);
  };
  return {
    runtime,
    os,
    control: {
      setFrozen: (frozen) => freezer.set(frozen),
      setImpaired: (impaired) => host.setImpaired(impaired),
      setCutFromApiServer: async (cut) => apiAccess.setCut(cut),
      powerOff() {
        freezer.close();
        return host.powerOff();
      },
      publishPorts: (ports) => published.set(ports),
      hostedContainers: (id) => hosted.list(id),
      openAgent: () => relayAgent(host),
      redirect: (id, redirects) => hosted.redirect(id, redirects),
      listDataVolumes: () => volumes.list(),
      createDisk: (name) => volumes.createDisk(name),
      removeDisk: (name) => volumes.removeDisk(name),
    },
    receiveFrames: (frames) => host.ethernet?.send(frames),
    claim: () => host.claim(),
    clearFaults,
    close() {
      host.close();
      void clearFaults();
    },
    clear: () => host.clear(),
    creationsSettled: () => docker.creationsSettled(),
  };
}
