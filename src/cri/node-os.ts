// What kubelet and kube-proxy do to the machine they run on, beside containers: volumes, probes from the host, packet rules, routes, a shell.
// Each runtime brings one: a pretend one (hollow), a v86 guest, a Docker host.

import type { Clock } from '../env/clock.ts';
import type { Duplex } from '../lib/socket.ts';
import type { DatagramPort } from './hosted-container.ts';
import type { NodeFiles } from './node-files.ts';
import type { ExecOptions, ExecResult, Process } from './runtime.ts';

export interface NodeOs {
  /**
   * Time as programs on this machine feel it, for the waits between probes: a fast-forwarded cluster clock must not make a slow machine look dead.
   * Left out: the cluster's clock.
   */
  readonly clock?: Clock;

  /** Missing on Docker hosts. */
  readonly files?: NodeFiles;

  info(): Promise<NodeInfo>;

  /** What the machine has used: CPU time of all pods since it started, and memory now. Left out: no more than its containers. */
  usage?(): Promise<{ cpuUsageNanos: number; memoryWorkingSetBytes: number }>;
  /** Of the file systems that pods write to the one with the least room. Left out: they cannot fill any. */
  disk?(): Promise<{ capacityBytes: number; availableBytes: number }>;
  /** How many processes and threads there may be, and how many more. Left out: pods cannot use them up. */
  pids?(): Promise<{ capacity: number; available: number }>;

  /** Gives the node its name, address and the pod range it owns; called once before the first sandbox and again when they change. */
  configureNetwork(config: NodeNetworkConfig): Promise<void>;

  /** Replaces the node's kube-proxy rules atomically with an nftables script (`nft -f`). Rejects with nft's words if it does not parse. */
  applyNftables(script: string): Promise<void>;
  /** Left out: the machine has none. */
  readonly iptables?: Iptables;
  /** Left out: nothing can listen on the machine but containers. */
  readonly ports?: NodePorts;

  /** The directory of a pod's volume, made if need be; mount it through ContainerConfig.mounts. Memory-backed ones get their size limit in bytes. */
  volumePath(podUid: string, volumeName: string, options?: VolumeDirectory): Promise<string>;
  /** Writes files into such a directory so that a reader sees all old or all new ones (upstream's AtomicWriter with its ..data link). */
  writeVolume(path: string, files: VolumeFile[]): Promise<void>;
  /** Reads one file on the node (termination messages). Undefined if it is not there. */
  readFile(path: string, limitBytes: number): Promise<Uint8Array | undefined>;
  /**
   * Tells the files of a directory now and whenever they change; it is made if need be, and outlives the machine. Left out: nobody can put files on this node.
   */
  watchFiles?(
    path: string,
    signal: AbortSignal,
    changed: (files: ReadonlyMap<string, Uint8Array>) => void,
  ): Promise<void>;
  /** Removes all volumes of a pod. */
  removeVolumes(podUid: string): Promise<void>;
  /** Makes sure a hostPath exists as its type demands; rejects with kubelet's words. Resolves with the path to mount. */
  hostPath(path: string, type: string): Promise<string>;
  /** Makes sure that a volume has a path below it: what is missing becomes a directory. Rejects if a link leads out of the volume. */
  prepareSubPath(path: string, subPath: string): Promise<void>;

  /** Makes a disk of the cluster usable here, once for all pods of this node; asked again it answers the same. Rejects with what mount or mkfs said. */
  stageDisk(disk: DiskRequest): Promise<StagedDisk>;
  /** No pod here uses it any more: all that was written is on the disk when this resolves. */
  unstageDisk(name: string): Promise<void>;
  /** The disk has become larger, and so does what is on it. */
  growDisk(name: string, bytes: number): Promise<void>;
  /** Gives a volume's files to a group (fsGroup); with `onlyIfNeeded` only if its root directory is not the group's yet. */
  setVolumeGroup(path: string, gid: number, onlyIfNeeded: boolean): Promise<void>;

  /** Whether a driver of this name makes devices of resource claims usable here. Left out: there is none. */
  hasDeviceDriver?(name: string): boolean;

  /** One HTTP GET from the node, in the node's own time (so that a fast-forwarded cluster clock does not fail probes). */
  probeHttp(request: HttpProbe): Promise<ProbeOutcome>;
  /** One TCP connection attempt. */
  probeTcp(host: string, port: number, timeoutSeconds: number): Promise<ProbeOutcome>;

  /** One question to a gRPC server for its health. */
  probeGrpc(probe: GrpcProbe): Promise<ProbeOutcome>;

  /** A TCP connection from the node's network: to pods, to Service addresses. */
  dial(host: string, port: number): Promise<Duplex>;

  /** Runs a command on the node itself. */
  run(command: string[]): Promise<ExecResult>;
  /** A shell or any other command on the node itself, with streams. */
  shell(options: ExecOptions): Promise<Process>;
}

export interface Iptables {
  /** What iptables-save prints. */
  save(): Promise<string>;
  /** Gives rules to `iptables-restore --noflush`; rejects with its words. */
  restore(rules: string): Promise<void>;
}

/** Ports at all addresses of the node, open until `signal` aborts. Both reject if the port is taken. */
export interface NodePorts {
  /** TCP. `client`: its address. */
  accept(port: number, signal: AbortSignal, take: (connection: Duplex, client: string) => void): Promise<void>;
  /** UDP; 0 is any free port. */
  listen(port: number, signal: AbortSignal): Promise<DatagramPort>;
}

export interface DiskRequest {
  /** Unique in the cluster. */
  name: string;
  bytes: number;
  /** As a bare device; otherwise with a file system, which is made if there is none. */
  block: boolean;
  /** A shared volume, which is mounted from the file server and may be in use on other nodes. */
  shared?: boolean;
  mountOptions?: readonly string[];
  /** Where to mount it. Left out: the node knows. */
  path?: string;
}

export interface StagedDisk {
  /** The directory it is mounted at, or the device. */
  path: string;
  device?: DeviceNumber;
}

export interface DeviceNumber {
  major: number;
  minor: number;
}

export interface NodeInfo {
  /** Cores. */
  cpu: number;
  memoryBytes: number;
  ephemeralStorageBytes: number;
  kernelVersion: string;
  osImage: string;
  architecture: string;
  machineId: string;
  bootId: string;
  /** How many of the cluster's disks can be attached. Left out: as many as to any node. */
  disks?: number;
}

export interface NodeNetworkConfig {
  nodeName: string;
  nodeIp: string;
  /** "10.244.1.0/24". */
  podCidr: string;
  /** The cluster's whole pod range: traffic within it is not masqueraded. */
  clusterCidr: string;
  /** How to reach the other nodes' pods. */
  routes: { podCidr: string; via: string }[];
}

export interface VolumeDirectory {
  medium?: 'Memory';
  /** Bytes; of memory-backed ones. */
  sizeLimit?: number;
  /** Its group, which everything made in it then belongs to (fsGroup). */
  gid?: number;
}

export interface VolumeFile {
  /** Relative, no "..". */
  path: string;
  content: Uint8Array;
  /** Permission bits, e.g. 0o644. */
  mode: number;
  /** Whose they are. Default: root's. */
  uid?: number;
  /** The group they belong to. Default: root's. */
  gid?: number;
}

export interface HttpProbe {
  scheme: 'http' | 'https';
  host: string;
  port: number;
  path: string;
  headers: { name: string; value: string }[];
  timeoutSeconds: number;
}

export interface GrpcProbe {
  host: string;
  port: number;
  /** What the health of is asked for; empty: the server's. */
  service: string;
  timeoutSeconds: number;
}

export interface ProbeOutcome {
  success: boolean;
  /** As kubelet's events word it: "HTTP probe failed with statuscode: 500", "dial tcp 10.244.1.5:80: connect: connection refused". */
  message: string;
}
