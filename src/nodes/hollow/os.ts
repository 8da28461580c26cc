// The NodeOs of a hollow node. It records volumes, rules and routes, and passes the probes of ordinary containers while
// they run. Hosted containers get real probes.

import type { Env } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { randomHex } from '../../base/env/random.ts';
import { cleanPath } from '../../base/files/path.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import { hollowNotice, hollowOsImage } from '../../kubernetes/api/helpers/emulated-node.ts';
import type { DirectoryListener, FileStore } from '../../kubernetes/cri/file-store.ts';
import type * as node from '../../kubernetes/cri/node-os.ts';
import { type ExecOptions, type ExecResult, type Process, RuntimeError } from '../../kubernetes/cri/runtime.ts';
import type { HollowFiles } from './files.ts';
import { cannotRun, noTrafficNotice } from './process.ts';
import type { HollowRuntime } from './runtime.ts';

export interface HollowCapacity {
  /** Cores. */
  cpu: number;
  memoryBytes: number;
  ephemeralStorageBytes: number;
}

const localAddress = /^(localhost|127(\.\d+){3}|0\.0\.0\.0|::1?)$/;
const idHexDigits = 32;
const cannotExecuteExitCode = 126;

export class HollowOs implements node.NodeOs {
  private readonly env: Env;
  private readonly runtime: HollowRuntime;
  readonly files: FileStore;
  private readonly volumes: HollowFiles;
  private readonly capacity: HollowCapacity;
  private readonly machineId: string;
  private bootId: string;
  private hostname: string;
  /** The latest nftables script and network configuration, for tests and panels. */
  nftables = '';
  network: node.NodeNetworkConfig | undefined;

  constructor(env: Env, runtime: HollowRuntime, files: HollowFiles, capacity: HollowCapacity) {
    this.env = env;
    this.runtime = runtime;
    this.volumes = files;
    this.files = files.host;
    this.capacity = capacity;
    this.hostname = env.name;
    this.machineId = randomHex(env.random, idHexDigits);
    this.bootId = randomHex(env.random, idHexDigits);
  }

  reboot(): void {
    this.bootId = randomHex(this.env.random, idHexDigits);
    this.nftables = '';
  }

  async info(): Promise<node.NodeInfo> {
    return {
      ...this.capacity,
      kernelVersion: 'none',
      osImage: hollowOsImage,
      architecture: '386',
      machineId: this.machineId,
      bootId: this.bootId,
    };
  }

  async configureNetwork(config: node.NodeNetworkConfig): Promise<void> {
    this.hostname = config.nodeName;
    this.network = config;
    this.runtime.pods.usePodCidr(config.podCidr);
  }

  async applyNftables(script: string): Promise<void> {
    this.nftables = script;
  }

  async volumePath(podUid: string, volumeName: string): Promise<string> {
    return `${podDirectory(podUid)}/volumes/${volumeName}`;
  }

  async writeVolume(path: string, files: node.VolumeFile[]): Promise<void> {
    for (const file of files)
      if (file.path.startsWith('/') || file.path.split('/').includes('..'))
        throw new RuntimeError('InvalidArgument', `invalid path: "${file.path}" must be relative and without ".."`);
    this.volumes.replace(path, files);
  }

  async readFile(path: string, limitBytes: number): Promise<Uint8Array | undefined> {
    return this.volumes.read(path)?.slice(0, limitBytes);
  }

  watchFiles(path: string, signal: AbortSignal, changed: DirectoryListener): Promise<void> {
    return this.files.watch(path, signal, changed);
  }

  async removeVolumes(podUid: string): Promise<void> {
    this.volumes.remove(podDirectory(podUid));
  }

  async stageDisk({ name }: node.DiskRequest): Promise<node.StagedDisk> {
    return { path: `/disks/${name}` };
  }

  async unstageDisk(): Promise<void> {}

  async growDisk(): Promise<void> {}

  async setVolumeGroup(): Promise<void> {}

  async prepareSubPath(): Promise<void> {}

  /** No device is really used, so any driver is accepted. */
  hasDeviceDriver(): boolean {
    return true;
  }

  async hostPath(path: string, type: string): Promise<string> {
    const found = await this.files.stat(cleanPath(path));
    // As on Linux, a path with a trailing slash cannot refer to a file.
    const isFileWithSlash = type === 'File' && path.endsWith('/');
    if (found?.type === type.toLowerCase() && !isFileWithSlash) return path;
    if (!found && type === 'DirectoryOrCreate') await this.files.mkdir(cleanPath(path));
    if (type === '' || type === 'DirectoryOrCreate' || type === 'FileOrCreate') return path;
    throw new RuntimeError('FailedPrecondition', `hostPath type check failed: ${path} is not a ${hostPathNoun(type)}`);
  }

  async probeHttp(request: node.HttpProbe): Promise<node.ProbeOutcome> {
    return (
      this.hostedAt(request.host, request.port)?.probeHttp(request) ??
      this.probe(
        request.host,
        request.port,
        `Get "${request.scheme}://${request.host}:${request.port}${request.path}": `,
      )
    );
  }

  async probeTcp(host: string, port: number): Promise<node.ProbeOutcome> {
    return this.hostedAt(host, port)?.probeTcp(host, port) ?? this.probe(host, port, '');
  }

  async probeGrpc({ host, port }: node.GrpcProbe): Promise<node.ProbeOutcome> {
    return this.probeTcp(host, port);
  }

  async dial(host: string, port: number): Promise<Duplex> {
    const servesWebhook = this.runtime.pods.servesWebhookAt(host, this.isNodeAddress(host));
    if (servesWebhook) return (await loadModule(() => import('./timed-webhook.ts'))).connectToWebhook(this.env.clock);
    if (servesWebhook === false)
      throw new RuntimeError('Unavailable', `dial tcp ${host}:${port}: connect: connection refused`);

    const { hosting } = this.runtime;
    const isNodeAddress = false;
    if (!hosting || (!hosting.loaded && this.runtime.pods.simulatesAt(host, isNodeAddress)))
      throw new RuntimeError('Unavailable', `dial tcp ${host}:${port}: ${noTrafficNotice}`);
    const { network } = await hosting.load();
    return network.dial(network.node, host, port);
  }

  async run(command: string[]): Promise<ExecResult> {
    return {
      stdout: new Uint8Array(),
      stderr: new TextEncoder().encode(`cannot run "${command.join(' ')}" on ${this.hostname}: ${hollowNotice}\n`),
      exitCode: cannotExecuteExitCode,
    };
  }

  async shell(options: ExecOptions): Promise<Process> {
    return cannotRun(options.command);
  }

  /** The runtime of hosted containers, unless a probe of this port is simulated. */
  private hostedAt(host: string, port: number) {
    const hosted = this.runtime.hosting?.loaded;
    const ip = this.isNodeAddress(host) ? '127.0.0.1' : host;
    return hosted?.network.isSimulated({ ip, port }) ? undefined : hosted;
  }

  private isNodeAddress(host: string): boolean {
    return host === this.network?.nodeIp || host === this.hostname || localAddress.test(host);
  }

  private probe(host: string, port: number, context: string): node.ProbeOutcome {
    if (this.runtime.pods.simulatesAt(host, this.isNodeAddress(host))) return { success: true, message: '' };
    return { success: false, message: `${context}dial tcp ${host}:${port}: connect: connection refused` };
  }
}

function podDirectory(podUid: string): string {
  return `/var/lib/kubelet/pods/${podUid}`;
}

function hostPathNoun(type: string): string {
  return (
    { Directory: 'directory', File: 'file', Socket: 'socket file', CharDevice: 'character device' }[type] ??
    'block device'
  );
}
