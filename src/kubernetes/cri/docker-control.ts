// What a node's process can do on a Docker node besides the CRI and NodeOs: faults, published ports, hosted
// containers and Docker volumes. src/nodes/docker/ implements it, and src/kubernetes/cri/wire/docker-control.ts carries it to the
// page.

import type { Duplex } from '../../base/lib/socket.ts';
import type { ContainerHost } from './hosted-container.ts';
import type { RedirectRules } from './redirect-rules.ts';

export interface DockerControl {
  /** Freezes or thaws the containers of the node's pods. A call or connection that needs them thaws them while it lasts. */
  setFrozen(frozen: boolean): Promise<void>;
  /**
   * Nodes of one engine are linked directly. While a node is impaired, its traffic crosses the cluster's switch
   * instead, where network faults apply.
   */
  setImpaired(impaired: boolean): Promise<void>;
  /** While it is cut, the node's pods cannot reach the API server. */
  setCutFromApiServer(cut: boolean): Promise<void>;
  /** Kills the node's containers, including its own. Nothing else works afterwards. */
  powerOff(): Promise<void>;
  /**
   * Publishes exactly these ports on the computer's loopback, and resolves with their results in order. hostPorts come
   * first. One node of each engine publishes the ports of Services: the others have no results for those. Resolves with
   * undefined if this cluster publishes no ports.
   */
  publishPorts(ports: readonly ServicePortRequest[]): Promise<PublishedPort[] | undefined>;
  /** The running hosted containers, or only the one with this ID. Rejects until the node's network is configured. */
  hostedContainers(id?: string): Promise<HostedContainerInfo[]>;
  /** A session with the node's agent, for hosted programs. Each chunk that is written must be one of an `AgentPort`. */
  openAgent(): Promise<Duplex>;
  /** `ContainerHost.redirect` for a running container. */
  redirect(containerId: string, rules: RedirectRules): Promise<void>;
  listDataVolumes(): Promise<DataVolumeList>;
  /** Creates the Docker volume of a disk or a shared volume, unless it exists. Resolves with its name. */
  createDisk(name: string): Promise<string>;
  /** Deletes a disk's or a shared volume's data. Does nothing if the engine does not have it. */
  removeDisk(name: string): Promise<void>;
}

/** The cluster's Docker volumes on the node's engine. */
export interface DataVolumeList {
  names: string[];
  /** The volume with this node's hostPath files. `instance` changes if it is created again, and is unset without it. */
  nodeFolder: { name: string; instance: string | undefined };
}

export const lostVolumeMessage = (name: string): string =>
  `the Docker volume ${name} with its data no longer exists: to start with an empty volume, delete and recreate the PVC`;

export interface HostedContainerInfo
  extends Required<Pick<ContainerHost, 'namespace' | 'pod' | 'container' | 'image' | 'command'>> {
  id: string;
  /** Its main process. */
  pid: number;
  /** A process in the engine's mount namespace, which has the cgroups. */
  hostPid: number;
  /** The value of the image's label. */
  program: string;
  /** The image's entrypoint is the placeholder. */
  hasPlaceholder: boolean;
  /** "NAME=value". Later names win. */
  variables: string[];
  user: { uid: number; gid: number };
}

export interface ServicePortRequest {
  protocol: 'TCP' | 'UDP';
  /** A load balancer's address, the node's for a node port, or the pod's for a hostPort. */
  ip: string;
  port: number;
  /** Set for a hostPort. */
  containerPort?: number;
  /** Image names with localhost and this port refer to it, so the engine itself must reach it. */
  isRegistry?: boolean;
  /** Any other port of the cluster takes its place on the loopback, whichever node publishes that. */
  isPreemptible?: boolean;
}

export interface PublishedPort extends ServicePortRequest {
  /** The port on the loopback. */
  localPort: number;
  /** Why it could not be published. */
  error?: string;
  /** Why it is published elsewhere or only in part, and how to change that. */
  note?: string;
}
