// The container runtime as the kubelet sees it: the calls of the Kubernetes CRI (runtime.v1), trimmed to what crosses a
// function call instead of gRPC.
// Implementations: hollow/ (no processes, for scale and simulation), v86/ (crun in an emulated Linux), docker/ (a real
// Docker Engine). One conformance suite (testing/conformance.ts) runs on all of them.
//
// Invariants: ids are opaque; stop and remove of something unknown succeed (idempotent, as CRI demands); everything
// else unknown rejects with a RuntimeError of reason NotFound. Log files stay with the runtime: `logs` reads them.

import type { OnApprovalWait } from '../../base/lib/http/restricted-egress.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import type { ContainerClock } from './container-clock.ts';

export interface ContainerRuntime {
  /** Runtime name and version as Node.status.nodeInfo.containerRuntimeVersion shows them: "crun://1.8.1". */
  version(): Promise<{ runtimeName: string; runtimeVersion: string }>;

  runPodSandbox(config: PodSandboxConfig): Promise<string>;
  /** Stops its containers and releases its network. */
  stopPodSandbox(podSandboxId: string): Promise<void>;
  removePodSandbox(podSandboxId: string): Promise<void>;
  listPodSandboxes(): Promise<PodSandboxStatus[]>;
  /** Updates the pod-level limits; a no-op if they are unchanged. Absent if the runtime has none. */
  updatePodSandboxResources?(podSandboxId: string, resources: PodBounds): Promise<void>;

  createContainer(podSandboxId: string, config: ContainerConfig): Promise<string>;
  startContainer(containerId: string, options?: StartOptions): Promise<void>;
  /** SIGTERM (or the image's StopSignal), then SIGKILL after `timeoutSeconds`. Resolves when the process is gone. */
  stopContainer(containerId: string, timeoutSeconds: number): Promise<void>;
  removeContainer(containerId: string): Promise<void>;
  listContainers(): Promise<ContainerStatus[]>;
  containerStatus(containerId: string): Promise<ContainerStatus>;
  /** What the container was created with, for `crictl inspect`. */
  containerConfig?(containerId: string): Promise<ContainerConfig>;
  /** Not part of CRI: warnings for what a created container, or `programs` in it, would fail at on a real node. */
  portabilityWarnings?(containerId: string, programs: string[]): Promise<string[]>;
  /** Not part of CRI: present if containers are slower than on real hardware. Undefined until one has started. */
  containerClock?(containerId: string): Promise<ContainerClock | undefined>;
  /** Not part of CRI: whether a container with simulated timing passes its probes. Undefined for any other. */
  simulatedProbe?(containerId: string): Promise<boolean | undefined>;
  /**
   * Not part of CRI: calls back whenever a probe of the container may get another result than before. Returns a function
   * that unsubscribes, or undefined if the runtime cannot tell.
   */
  onProbeChange?(containerId: string, callback: (changed: 'files' | 'process') => void): (() => void) | undefined;
  /** Changes resource limits of a running container. */
  updateContainerResources(containerId: string, resources: LinuxContainerResources): Promise<void>;

  /**
   * Runs a command to completion. After `timeoutSeconds` on the runtime's clock, kills it and rejects with
   * DeadlineExceeded. A runtime with a `containerClock` waits for `deadline` instead, if it is given.
   */
  execSync(containerId: string, command: string[], timeoutSeconds: number, deadline?: AbortSignal): Promise<ExecResult>;
  exec(containerId: string, options: ExecOptions): Promise<Process>;
  /** Joins the running main process's streams. */
  attach(containerId: string, options: { stdin: boolean; tty: boolean }): Promise<Process>;
  /** A TCP connection to a port inside the pod's network namespace (127.0.0.1 there). */
  portForward(podSandboxId: string, port: number): Promise<Duplex>;

  /** A container's log lines, oldest first. With `follow`, continues until it exits or the signal aborts. */
  logs(containerId: string, options: LogOptions): AsyncIterable<LogLine>;

  /** Streams container lifecycle events. */
  events(signal: AbortSignal): AsyncIterable<ContainerEvent>;

  /**
   * Resolves the name again and fetches what is missing; resolves with its id. Rejects with reason NotFound,
   * InvalidArgument or Unavailable and containerd's wording.
   */
  pullImage(image: string, options?: PullOptions): Promise<string>;
  imageStatus(image: string): Promise<Image | undefined>;
  listImages(): Promise<Image[]>;
  removeImage(image: string): Promise<void>;
  /** Disk usage and capacity for unpacked images. */
  imageFsInfo(): Promise<{ usedBytes: number; capacityBytes: number }>;

  stats(): Promise<ContainerStats[]>;
  /** Measures a container's writable layer, if that is not among its stats' `directories`. It can be slow. */
  writableLayerBytes?(containerId: string): Promise<number>;
  /** Separate from `stats`, which is polled and does not need these. */
  ioStats(): Promise<ContainerIoStats[]>;
}

export type RuntimeErrorReason =
  | 'NotFound'
  | 'InvalidArgument'
  | 'AlreadyExists'
  | 'DeadlineExceeded'
  | 'Unavailable'
  | 'FailedPrecondition'
  | 'PermissionDenied'
  | 'Internal';

/** The error of a runtime call. The kubelet shows `message` to users, so it uses containerd's and crun's wording. */
export class RuntimeError extends Error {
  readonly reason: RuntimeErrorReason;

  constructor(reason: RuntimeErrorReason, message: string) {
    super(message);
    this.name = 'RuntimeError';
    this.reason = reason;
  }
}

export interface PodSandboxConfig {
  metadata: { name: string; namespace: string; uid: string; attempt: number };
  hostname: string;
  /** The DNS name of a pod with a subdomain, which `hostname -f` finds in /etc/hosts. */
  fqdn?: string;
  labels: Record<string, string>;
  annotations: Record<string, string>;
  dns: { servers: string[]; searches: string[]; options: string[] };
  /** Lines added to /etc/hosts by hostAliases. */
  hostAliases: { ip: string; hostnames: string[] }[];
  hostNetwork: boolean;
  /** The MTU of the pod's interface. Default: 1500. */
  mtu?: number;
  shareProcessNamespace: boolean;
  /** The node's IPC namespace instead of one of its own. */
  hostIpc?: boolean;
  /** The pod's hostPorts. */
  portMappings?: readonly PortMapping[];
  sysctls: Record<string, string>;
  /** Parent cgroup under kubepods by QoS class, e.g. "/kubepods/burstable/pod<uid>". */
  cgroupParent: string;
  /** Pod-level limits, shared by its containers. */
  resources?: PodBounds;
}

export type PodBounds = Pick<LinuxContainerResources, 'cpuQuota' | 'cpuPeriod' | 'memoryLimitInBytes'> & {
  pids?: number;
};

export interface PortMapping {
  protocol: 'TCP' | 'UDP' | 'SCTP';
  containerPort: number;
  hostPort: number;
  /** Binds only this IP address of the node. */
  hostIp?: string;
}

export interface PodSandboxStatus {
  id: string;
  metadata: PodSandboxConfig['metadata'];
  state: 'ready' | 'notready';
  /** Cluster ms. */
  createdAt: number;
  /** Pod IP, first family. Empty for hostNetwork. */
  ip: string;
  labels: Record<string, string>;
  annotations: Record<string, string>;
}

export interface LinuxContainerResources {
  /** cpu.weight in CRI's terms: shares (2-262144). */
  cpuShares?: number;
  /** Microseconds per cpuPeriod; 0 or absent: unlimited. */
  cpuQuota?: number;
  cpuPeriod?: number;
  memoryLimitInBytes?: number;
  oomScoreAdj?: number;
}

export interface Mount {
  containerPath: string;
  /** A path on the node, as NodeOs.volumePath gave it. */
  hostPath: string;
  /** For a subPath, the start of `hostPath` that is the volume. No symlink may lead out of it. */
  volumePath?: string;
  readonly: boolean;
  /** Further flags of mount(8), such as noexec. Only the Docker daemon of a Linux node sets them. */
  flags?: string[];
  /** Mount propagation. Default: None. */
  propagation?: 'HostToContainer' | 'Bidirectional';
  /** The path is a block device of this number, which the container may open. */
  device?: { major: number; minor: number };
  /** Instead of a path on the node: the files of a present image, or those below `subPath` in it. */
  image?: { reference: string; subPath: string };
}

export interface ContainerConfig {
  metadata: { name: string; attempt: number };
  image: string;
  /** Overrides the image's entrypoint if not empty. */
  command: string[];
  /** Overrides the image's cmd if not empty. */
  args: string[];
  workingDir: string;
  envs: { key: string; value: string }[];
  mounts: Mount[];
  labels: Record<string, string>;
  annotations: Record<string, string>;
  stdin: boolean;
  stdinOnce: boolean;
  tty: boolean;
  resources: LinuxContainerResources;
  /** "SIGUSR1"; overrides the image's. */
  stopSignal?: string;
  /** Linux nodes only: runs the command under an init process, as `docker run --init` does. */
  init?: boolean;
  /** Linux nodes only: an OOM kill ends only the largest process, instead of the whole container. */
  singleProcessOomKill?: boolean;
  /** The PID namespace to join: the node's, or that of a running container in the same pod. */
  processesOf?: 'node' | { containerId: string };
  securityContext: {
    runAsUser?: number;
    runAsGroup?: number;
    supplementalGroups: number[];
    privileged: boolean;
    readonlyRootfs: boolean;
    noNewPrivs: boolean;
    addCapabilities: string[];
    dropCapabilities: string[];
    /** Default: unconfined. */
    seccomp?: { type: 'RuntimeDefault' } | { type: 'Localhost'; path: string };
  };
}

export interface ContainerStatus {
  id: string;
  podSandboxId: string;
  metadata: ContainerConfig['metadata'];
  state: 'created' | 'running' | 'exited' | 'unknown';
  /** Cluster ms; 0 until it happened. */
  createdAt: number;
  startedAt: number;
  finishedAt: number;
  exitCode: number;
  /** The signal that ended it, if one did. */
  signal?: number;
  /** "Completed", "Error", "OOMKilled", "ContainerCannotRun", "StartError". Empty while it runs. */
  reason: string;
  message: string;
  image: string;
  /** Resolved image id ("docker.io/library/busybox@sha256:..."). */
  imageRef: string;
  /** The resolved IDs of its image volumes. */
  mountedImageRefs?: readonly string[];
  /** Not part of CRI: its programs are amd64 ones, which QEMU runs. */
  emulated?: boolean;
  /** Not part of CRI: while emulation makes it slow to start, the cluster time at which that began. */
  slowSince?: number | undefined;
  labels: Record<string, string>;
  annotations: Record<string, string>;
  /** PID in the node's own namespace; 0 unless running. Hollow containers have made-up ones. */
  pid: number;
}

export interface ExecOptions {
  command: string[];
  tty: boolean;
  stdin: boolean;
}

export interface ExecResult {
  stdout: Uint8Array;
  stderr: Uint8Array;
  exitCode: number;
}

/** A process with attached streams. */
export interface Process {
  stdin: WritableStream<Uint8Array>;
  stdout: ReadableStream<Uint8Array>;
  /** Empty when there is a tty. */
  stderr: ReadableStream<Uint8Array>;
  resize(columns: number, rows: number): void;
  /** Kills the process when the client disconnects. */
  kill(): void;
  /** Exit code; 128 + signal if a signal ended it. */
  exited: Promise<number>;
}

export interface LogOptions {
  follow?: boolean;
  tailLines?: number;
  /** Cluster ms. */
  sinceTime?: number;
  signal?: AbortSignal;
}

export interface LogLine {
  /** RFC 3339 with nanoseconds, as CRI log files carry it. */
  timestamp: string;
  stream: 'stdout' | 'stderr';
  /** Lacks a newline if it is a 16 KiB part of a longer line, or the unfinished last line of its stream. */
  content: Uint8Array;
}

/** Not part of CRI: for a runtime that simulates processes. */
export interface StartOptions {
  /** The pod waits for this container to exit: an init container, or a container of a Job. */
  runsToCompletion: boolean;
  /** Default: regular. */
  kind?: 'init' | 'sidecar' | 'regular' | 'ephemeral';
  /** Aborted when the pod begins to terminate. */
  signal?: AbortSignal;
  /** Records an Event about the container. */
  recordEvent(reason: string, message: string): void;
}

export interface ContainerEvent {
  type: 'started' | 'changed' | 'stopped' | 'deleted' | 'sandbox-stopped';
  podSandboxId: string;
  /** Empty for sandbox events. */
  containerId: string;
  podUid: string;
  pid?: number;
  exitCode?: number;
}

export interface Credentials {
  username: string;
  password: string;
}

export interface PullOptions {
  /** Registry credentials, tried in order before anonymous access. */
  credentials?: readonly Credentials[];
  /** Receives progress messages such as "12 MB of 40 MB". */
  progress?(message: string): void;
  /** Called when the pull starts to wait for the user's approval of a host. */
  onWait?: OnApprovalWait | undefined;
}

export interface Image {
  id: string;
  repoTags: string[];
  repoDigests: string[];
  /** Bytes. */
  size: number;
  /** The image's default UID. Absent if it is unknown or given as `username`. */
  uid?: number;
  username?: string;
  /** The substitute that runs if the requested image has no exact build: "nginx 1.22.1". */
  insteadOf?: string;
  /** Why the registry's image is not used, if the node would prefer it to the bundled substitute. */
  notPulled?: string;
  /** It is no bundled image and runs on a real engine, so its entrypoint behaves as on a real cluster. */
  native?: boolean;
  /** The paths of its VOLUME instructions, if it has any. */
  volumes?: string[];
  /** It was built or loaded here, not pulled. */
  local?: boolean;
  /** The official image with a VOLUME that it was built from here, and the environment that the build left. */
  base?: { name: string; env: string[] };
}

export type TrafficStats = Record<'bytes' | 'packets' | 'errors' | 'dropped', number>;

export interface InterfaceStats {
  name: string;
  receive: TrafficStats;
  transmit: TrafficStats;
}

export interface DiskStats extends Record<'reads' | 'readBytes' | 'writes' | 'writtenBytes', number> {
  /** Such as "/dev/sda". */
  device: string;
}

/** Cumulative counters of a running container. The interfaces are those of its pod. */
export interface ContainerIoStats {
  containerId: string;
  cgroup?: string | undefined;
  interfaces: InterfaceStats[];
  disks: DiskStats[];
}

export interface ContainerStats {
  containerId: string;
  podUid: string;
  /** Cumulative CPU time in nanoseconds. */
  cpuUsageNanos: number;
  memoryWorkingSetBytes: number;
  /** Memory with all of the page cache, anonymous memory, and the page cache, if the runtime reports them. */
  memory?: { usageBytes: number; rssBytes: number; cacheBytes: number };
  /** Cumulative CFS statistics, if the runtime reports them. */
  throttling?: { periods: number; throttledPeriods: number; throttledNanos: number };
  /** The path of its cgroup, if known. */
  cgroup?: string;
  /** Includes threads. Absent if unknown. */
  processCount?: number;
  /** The node paths of its writable layer and its logs. */
  directories?: readonly string[];
}
