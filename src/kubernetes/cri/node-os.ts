// Host operations that the kubelet and kube-proxy need beyond the CRI: volumes, probes, packet rules, routes and a
// shell. Hollow nodes, v86 guests and Docker hosts each implement it.

import type { Clock } from '../../base/env/clock.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import type { DatagramPort } from './hosted-container.ts';
import type { NodeFiles } from './node-files.ts';
import type { ExecOptions, ExecResult, Process } from './runtime.ts';

export interface NodeOs {
  /**
   * The machine's own clock, for probe intervals: fast-forwarding the cluster must not make a slow machine look dead.
   * Default: the cluster's clock.
   */
  readonly clock?: Clock;

  /** Missing on Docker hosts. */
  readonly files?: NodeFiles;

  info(): Promise<NodeInfo>;

  /** Cumulative CPU time of all pods since boot, and current memory. If absent, the containers' sum is used. */
  usage?(): Promise<{ cpuUsageNanos: number; memoryWorkingSetBytes: number }>;
  /** The pod-writable file system with the least free space. Absent if pods cannot fill any. */
  disk?(): Promise<{ capacityBytes: number; availableBytes: number }>;
  /** The limit on processes and threads, and how many remain. Absent if pods cannot exhaust them. */
  pids?(): Promise<{ capacity: number; available: number }>;

  /** Sets the node's name, IP and pod CIDR. Called before the first sandbox and whenever they change. */
  configureNetwork(config: NodeNetworkConfig): Promise<void>;

  /** Applies kube-proxy's nftables script atomically (`nft -f`). Rejects with nft's error message. */
  applyNftables(script: string): Promise<void>;
  /** Absent if the machine has no iptables. */
  readonly iptables?: Iptables;
  /** Absent if only containers can listen on the machine. */
  readonly ports?: NodePorts;

  /** Ensures that a volume's directory exists, and returns its path for ContainerConfig.mounts. */
  volumePath(podUid: string, volumeName: string, options?: VolumeDirectory): Promise<string>;
  /** Replaces a volume's files atomically, like upstream's AtomicWriter with its ..data link. */
  writeVolume(path: string, files: VolumeFile[]): Promise<void>;
  /** Reads one file on the node (termination messages). Undefined if it is not there. */
  readFile(path: string, limitBytes: number): Promise<Uint8Array | undefined>;
  /**
   * Reports a directory's files now and on each change. The directory is created if missing, and survives reboots.
   * Absent if users cannot write files on this node.
   */
  watchFiles?(
    path: string,
    signal: AbortSignal,
    changed: (files: ReadonlyMap<string, Uint8Array>) => void,
  ): Promise<void>;
  /** Removes all volumes of a pod. */
  removeVolumes(podUid: string): Promise<void>;
  /**
   * Checks or creates a hostPath according to its type. Resolves with the path to mount, or rejects with the kubelet's
   * error. A node may grant its host's files only to pods of some namespaces.
   */
  hostPath(path: string, type: string, namespace?: string): Promise<string>;
  /** Creates a missing subPath as a directory. Rejects if a symlink escapes the volume. */
  prepareSubPath(path: string, subPath: string, namespace?: string): Promise<void>;

  /** Stages a disk for all pods of this node. Idempotent. Rejects with the error from mount or mkfs. */
  stageDisk(disk: DiskRequest): Promise<StagedDisk>;
  /** Called when no pod uses the disk. All writes have been flushed when it resolves. */
  unstageDisk(name: string): Promise<void>;
  /** Expands the device and its file system after a resize. */
  growDisk(name: string, bytes: number): Promise<void>;
  /** Applies fsGroup to a volume. With `onlyIfNeeded`, skips it if the root directory already matches. */
  setVolumeGroup(path: string, gid: number, onlyIfNeeded: boolean): Promise<void>;

  /** Whether the node has this DRA driver. If absent, it has none. */
  hasDeviceDriver?(name: string): boolean;

  /**
   * One HTTP GET from the node, in the node's own time (so that a fast-forwarded cluster clock does not fail probes).
   */
  probeHttp(request: HttpProbe): Promise<ProbeOutcome>;
  /** One TCP connection attempt. */
  probeTcp(host: string, port: number, timeoutSeconds: number, deadline?: AbortSignal): Promise<ProbeOutcome>;

  /** One gRPC health check. */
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
  /** Runs `iptables-restore --noflush`, and rejects with its error message. */
  restore(rules: string): Promise<void>;
}

/** Ports at all addresses of the node, open until `signal` aborts. Both reject if the port is taken. */
export interface NodePorts {
  /** TCP, on every address unless `host` is given. `client`: its address. */
  accept(
    port: number,
    signal: AbortSignal,
    take: (connection: Duplex, client: string) => void,
    host?: string,
  ): Promise<void>;
  /** UDP; 0 is any free port. */
  listen(port: number, signal: AbortSignal): Promise<DatagramPort>;
}

export interface DiskRequest {
  /** Unique in the cluster. */
  name: string;
  bytes: number;
  /** Exposes a raw block device. Otherwise the disk is mounted, and formatted first if necessary. */
  block: boolean;
  /** A shared volume, which is mounted from the file server and may be in use on other nodes. */
  shared?: boolean;
  mountOptions?: readonly string[];
  /** The mount point. By default the node chooses. */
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
  /** In bytes, for memory-backed volumes. */
  sizeLimit?: number;
  /** The fsGroup, which new files inherit. */
  gid?: number;
}

export interface VolumeFile {
  /** Relative, no "..". */
  path: string;
  content: Uint8Array;
  /** Permission bits, e.g. 0o644. */
  mode: number;
  /** Default: root. */
  uid?: number;
  /** Default: root. */
  gid?: number;
}

export interface ProbeTimeout {
  timeoutSeconds: number;
  /** Replaces the timeout. Given only on a node whose runtime has a `containerClock`. */
  deadline?: AbortSignal | undefined;
}

export interface HttpProbe extends ProbeTimeout {
  scheme: 'http' | 'https';
  host: string;
  port: number;
  path: string;
  headers: { name: string; value: string }[];
}

export interface GrpcProbe extends ProbeTimeout {
  host: string;
  port: number;
  /** The service to check; empty for the whole server. */
  service: string;
}

export interface ProbeOutcome {
  success: boolean;
  /**
   * As kubelet's events word it: "HTTP probe failed with statuscode: 500", "dial tcp 10.244.1.5:80: connect: connection
   * refused".
   */
  message: string;
  /** The HTTP status code that failed the probe. */
  status?: number;
  /** An HTTPS request got a plain HTTP response. */
  notTls?: true;
}
