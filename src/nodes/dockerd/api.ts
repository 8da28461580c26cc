// The interface between the terminal's `docker` and the Docker daemon of a Linux node.
// Each method is POST /docker/NAME on the node's console, encoded as in cri/wire.

import type {
  ConnectionAttempt,
  ContainerInspection,
  ImageFiles,
  SocketAddress,
} from '../../kubernetes/cri/inspection.ts';
import type { ContainerStatus, Credentials, ExecOptions, Process } from '../../kubernetes/cri/runtime.ts';
import type { SolveOptions } from '../image-builder/host.ts';
import type { Descriptor } from '../image-store/bundled-registry.ts';
import type { DockerConfig, HealthConfig, OciImage } from '../image-store/oci-image.ts';
import type { ArchiveFormat } from '../image-store/save-archive.ts';
import type { Invalidation } from '../machine/file-server/stale-names.ts';

export interface ImageRecord extends OciImage {
  /** The digest of the configuration. */
  id: string;
  manifest: Descriptor;
  /** Full names. */
  names: string[];
  /** REPOSITORY@DIGEST for each repository that it was pulled from or pushed to. */
  repoDigests: string[];
  /** The name by which it was found; undefined if it was found by ID. */
  matched?: string | undefined;
  /** Says what was pulled instead of the requested image. */
  note?: string | undefined;
}

/** Credentials, by registry host. */
export type Logins = Record<string, Credentials>;

export interface BuildOptions extends SolveOptions {
  tags: string[];
  quiet?: boolean;
  /** Writes an archive to standard output instead of storing the image. */
  output?: ArchiveFormat | undefined;
}

export interface PublishedPort {
  /** 0 picks a free port. */
  host: number;
  container: number;
  /** Only the node itself and the terminal reach it. */
  isLoopback?: boolean;
}

export const hostIpOf = ({ isLoopback }: PublishedPort): string => (isLoopback ? '127.0.0.1' : '0.0.0.0');

export interface MountOptions {
  type: 'bind' | 'volume' | 'tmpfs';
  /** An absolute path among the terminal's files, or a volume, which is created if missing. None: an anonymous volume. */
  source?: string;
  target: string;
  readOnly?: boolean;
  /** A missing bind source is an error, instead of being created as a directory. */
  mustExist?: boolean;
  /** The bind source is a path of the daemon's node. */
  onNode?: boolean;
  /** The kernel caches this bind mount during each run, which is much faster. */
  cached?: boolean;
  /** Set by the daemon if it chose the volume's name. */
  anonymous?: boolean;
  /** An empty volume is not filled from the image. */
  noCopy?: boolean;
  /** Options of tmpfs(5) and mount flags, as in "size=16m,noexec". */
  tmpfs?: string;
}

export interface CopyOptions {
  /** The container as the user named it, for errors. */
  containerName: string;
  from: string;
  to: string;
  /** Whether the copy goes into the container. */
  inward: boolean;
  follow: boolean;
  /** The key of the mount that serves the terminal's files for this copy. None: the other path is the node's. */
  terminal: string | undefined;
}

export interface ContainerOptions {
  image: string;
  name?: string;
  entrypoint?: string[] | undefined;
  args?: string[];
  env: string[];
  labels?: Record<string, string>;
  user?: string;
  workdir?: string;
  hostname?: string;
  ports?: PublishedPort[];
  /** Also publishes every exposed TCP port on a free port. */
  publishAll?: boolean;
  stdin?: boolean;
  tty?: boolean;
  readOnly?: boolean;
  autoRemove?: boolean;
  /** Bytes. */
  memory?: number;
  /** Bytes of memory and swap together, or -1 for no limit. The node has no swap. */
  memorySwap?: number;
  cpus?: number;
  /** Microseconds. An alternative to `cpus`. */
  cpuQuota?: number;
  cpuPeriod?: number;
  cpuShares?: number;
  cpusetCpus?: string;
  pidsLimit?: number;
  /** Runs the command under an init process, which forwards signals and reaps zombies. */
  init?: boolean;
  /** Capabilities, in any case and with or without CAP_, or ALL. */
  capAdd?: string[];
  capDrop?: string[];
  /** A setuid program gains no privileges. */
  noNewPrivileges?: boolean;
  /** Other containers, which this one reaches by `alias`. */
  links?: { container: string; alias: string }[];
  /** Default: "bridge". "host" and "none" cannot be combined with others. */
  networks?: { name: string; aliases?: string[] }[];
  /** NAME:IP. */
  extraHosts?: string[];
  /** Ports that are exposed besides the image's, as in "80/tcp". */
  expose?: string[];
  restart?: { policy: 'no' | 'always' | 'unless-stopped' | 'on-failure'; maxRetries?: number };
  healthcheck?: HealthConfig;
  stopSignal?: string;
  mounts?: MountOptions[];
}

export interface Health {
  status: 'starting' | 'healthy' | 'unhealthy';
  failingStreak: number;
  /** In this run: when the check first passed, and when the container last became unhealthy. */
  firstHealthyAt?: number;
  unhealthyAt?: number;
  log: { start: number; end: number; exitCode: number; output: string }[];
}

/** A link on the default bridge. The other fields describe the container that `alias` names. */
export interface BridgeLink {
  alias: string;
  id: string;
  name: string;
  hostname: string;
  ip: string;
}

export type ContainerExit = Pick<ContainerStatus, 'exitCode' | 'reason' | 'message' | 'startedAt' | 'finishedAt'>;

export interface ContainerRecord {
  name: string;
  hostname: string;
  imageId: string;
  options: ContainerOptions;
  config: DockerConfig;
  status: ContainerStatus;
  /** The address at which published ports reach it. */
  ip: string;
  /** By network name. The addresses are empty until the container starts. */
  networks: Record<string, { ip: string; aliases: string[] }>;
  bridgeLinks: BridgeLink[];
  user: { uid: number; gid: number };
  restartCount: number;
  /** It has exited, and its restart policy is about to start it again. */
  restarting: boolean;
  health?: Health;
  /** The exit after which its restart policy last started it. */
  previousExit?: ContainerExit | undefined;
  /** Why its last start failed before the runtime was asked to start the process. */
  startError?: string | undefined;
  /** `docker stop`, `kill` or `rm` ended its last run. */
  wasStopped?: boolean;
  /** Cluster ms. */
  removedAt?: number;
}

/** The CPU time and the I/O are cumulative. */
export interface ContainerUsage {
  cpuNanos: number;
  /** Without the inactive file cache. */
  memoryBytes: number;
  /** The node's memory if the container has no limit. */
  memoryLimitBytes: number;
  receivedBytes: number;
  sentBytes: number;
  readBytes: number;
  writtenBytes: number;
  pids: number;
}

export interface UsageSample {
  /** By the node's clock, which also measures the CPU time. */
  uptimeSeconds: number;
  /** Of the running containers, by ID. */
  usage: Record<string, ContainerUsage>;
}

export interface ProcessTable {
  titles: string[];
  processes: string[][];
}

export interface LogOptions {
  follow: boolean;
  timestamps: boolean;
  tailLines?: number;
  /** Inclusive, and in the format of the log's timestamps: RFC 3339 in UTC, with nine decimals. */
  since?: string | undefined;
  until?: string | undefined;
}

export interface Activity {
  /** Empty unless the container is running. */
  listeners: SocketAddress[];
  /** It is computing, or waiting for the CPU or a disk. */
  isBusy: boolean;
}

/** What a container tried to reach in the last minutes, newest first. Loopback traffic is not recorded. */
export interface Connections {
  attempts: ConnectionAttempt[];
  /** The names that the embedded DNS server did not know. */
  failedLookups: { name: string; time: number }[];
}

export interface TimedLine {
  text: string;
  /** Cluster ms. */
  time: number;
}

export interface NetworkRecord {
  name: string;
  id: string;
  driver: 'bridge' | 'host' | 'null';
  /** Empty unless the driver is "bridge". */
  subnet: string;
  gateway: string;
  labels: Record<string, string>;
  createdAt: number;
}

export interface VolumeRecord {
  name: string;
  labels: Record<string, string>;
  anonymous: boolean;
  createdAt: number;
}

export interface DockerdCalls {
  version(): Promise<{ node: string; runtimeVersion: string }>;
  images(): Promise<ImageRecord[]>;
  findImage(reference: string, podman: boolean): Promise<ImageRecord | undefined>;
  /** Whether a pull would get a bundled image or the image map's replacement, instead of the image itself. */
  hasStandIn(reference: string): Promise<boolean>;
  tag(reference: string, name: string): Promise<void>;
  /** Rejects unless the registry accepts the credentials. */
  login(host: string, credentials: Credentials): Promise<void>;
  /** Resolves with the lines to print, as the next two methods do. */
  removeImage(reference: string, force: boolean): Promise<string[]>;
  /** No lines unless the name is that of a damaged or incomplete image. */
  removeUnusableImage(reference: string, podman: boolean): Promise<string[]>;
  pruneImages(all: boolean): Promise<string[]>;
  /** Resolves with the bytes freed. */
  pruneCache(): Promise<number>;
  containers(): Promise<ContainerRecord[]>;
  container(reference: string): Promise<ContainerRecord>;
  create(imageId: string, options: ContainerOptions): Promise<ContainerRecord>;
  start(reference: string): Promise<void>;
  stop(reference: string, seconds: number): Promise<void>;
  kill(reference: string, signal: string): Promise<void>;
  rename(reference: string, name: string): Promise<void>;
  stats(): Promise<UsageSample>;
  top(reference: string, psArgs: string[]): Promise<ProcessTable>;
  /** Resolves at the next exit, or with `final` at the first one that no restart follows. */
  wait(reference: string, final?: boolean): Promise<number>;
  remove(reference: string, force: boolean, anonymousVolumes?: boolean): Promise<void>;
  activity(reference: string): Promise<Activity>;
  /** The most recently removed containers, newest first. The next three methods accept their IDs too. */
  removedContainers(): Promise<ContainerRecord[]>;
  /** The last non-empty lines of all its runs. Undefined if they were not saved. */
  logTail(id: string): Promise<TimedLine[] | undefined>;
  inspection(id: string): Promise<ContainerInspection | undefined>;
  /** Includes the files that a mount hides. */
  imageFiles(id: string): Promise<ImageFiles | undefined>;
  connections(id: string): Promise<Connections>;
  /** Relative paths, without the contents of packages. Undefined if there are too many. */
  volumeFiles(name: string): Promise<string[] | undefined>;
  /** Whether it tried to reach the internet since its last start or exec. It may have been removed. */
  attemptedEgress(id: string): Promise<boolean>;
  /** Reports the terminal's changes to files that are in use in the bind mount `key`. */
  invalidate(reference: string, key: string, invalidations: Invalidation[]): Promise<void>;
  networks(): Promise<NetworkRecord[]>;
  network(reference: string): Promise<NetworkRecord>;
  createNetwork(name: string, options: { labels?: Record<string, string> }): Promise<NetworkRecord>;
  removeNetwork(name: string): Promise<void>;
  connectNetwork(network: string, container: string, aliases: string[]): Promise<void>;
  disconnectNetwork(network: string, container: string): Promise<void>;
  volumes(): Promise<VolumeRecord[]>;
  /** An empty name creates an anonymous volume. */
  createVolume(name: string, options: { labels?: Record<string, string> }): Promise<VolumeRecord>;
  removeVolume(name: string): Promise<void>;
}

/** Operations with streams. Killing the process cancels the operation. */
export interface DockerdProcesses {
  /** Reads `BuildOptions` as one line of JSON, then the context as a tar archive. Prints the image ID. */
  build(): Promise<Process>;
  pull(name: string, logins: Logins): Promise<Process>;
  push(id: string, name: string, logins: Logins): Promise<Process>;
  save(references: string[], format: ArchiveFormat): Promise<Process>;
  load(): Promise<Process>;
  export(reference: string): Promise<Process>;
  copy(reference: string, options: CopyOptions): Promise<Process>;
  startAttached(reference: string): Promise<Process>;
  /** Killing the process only detaches it. */
  attach(reference: string, stdin: boolean): Promise<Process>;
  exec(reference: string, options: ExecOptions & Pick<ContainerOptions, 'env' | 'user' | 'workdir'>): Promise<Process>;
  logs(reference: string, options: LogOptions): Promise<Process>;
}

/** The node's address on the default bridge. */
export const defaultGateway = '172.17.0.1';

const tagAndDigest = /(:[\w.-]+)?(@.*)?$/;
const shortIdLength = 12;

export const familiarName = (name: string): string => name.replace(/^docker\.io\/(library\/)?/, '');

export const repositoryOf = (name: string): string => name.replace(tagAndDigest, '');

/** The registry host of a full name. */
export const hostOf = (name: string): string => name.replace(/\/.*/, '');

export function credentialsFor(logins: Logins, name: string): Credentials[] {
  const credentials = new Map(Object.entries(logins)).get(hostOf(name));
  return credentials ? [credentials] : [];
}

export const hasRestartPolicy = ({ restart }: ContainerOptions): boolean => (restart?.policy ?? 'no') !== 'no';

/** Running, or about to be restarted. */
export const isActive = ({ status, restarting }: ContainerRecord): boolean => status.state === 'running' || restarting;

export const stateOf = ({ status, restarting }: ContainerRecord): string => (restarting ? 'restarting' : status.state);

export const commandOf = ({ config }: ContainerRecord): string[] => [
  ...(config.Entrypoint ?? []),
  ...(config.Cmd ?? []),
];

export const isPredefined = (network: string): boolean => ['bridge', 'host', 'none'].includes(network);

export const endpointOf = ({ networks }: ContainerRecord, network: string) =>
  Object.hasOwn(networks, network) ? networks[network] : undefined;

export const isTerminalMount = ({ type, onNode }: MountOptions): boolean => type === 'bind' && !onNode;

export const usesVolume = ({ options: { mounts = [] } }: ContainerRecord, name: string): boolean =>
  mounts.some(({ type, source }) => type === 'volume' && source === name);

/** Where the node mounts a volume's disk. */
export const volumeDirectory = (name: string): string => `/var/lib/docker/volumes/${name}`;

export const shortId = (id: string): string => id.replace('sha256:', '').slice(0, shortIdLength);
