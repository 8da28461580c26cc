// The NodeOs of a Docker host. Pod files are in the node's volume, and probes originate in its network namespace.

import type { Clock } from '../../../base/env/clock.ts';
import { collect } from '../../../base/lib/encoding/bytes.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type {
  DiskRequest,
  GrpcProbe,
  HttpProbe,
  NodeInfo,
  NodeNetworkConfig,
  NodeOs,
  ProbeOutcome,
  StagedDisk,
  VolumeDirectory,
  VolumeFile,
} from '../../../kubernetes/cri/node-os.ts';
import { type ExecOptions, type ExecResult, type Process, RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { exitCodeOf } from '../../machine/agent.ts';
import { asProcess, dial, tcpProbe } from '../../v86/containers/process.ts';
import { grpcProbe } from '../../v86/network/grpc-probe.ts';
import { httpProbe } from '../network/http-probe.ts';
import type { NodeRules } from '../network/node-rules.ts';
import type { DataVolumes } from '../storage/data-volumes.ts';
import { prepareHostPath } from '../storage/host-paths.ts';
import { unpin } from '../storage/pinned-mounts.ts';
import { PodVolumes } from '../storage/pod-volumes.ts';
import type { DockerHost } from './host.ts';
import { runOnHost, startOnHost } from './host-tools.ts';

interface DockerInfo {
  ID: string;
  NCPU: number;
  MemTotal: number;
  KernelVersion: string;
  OperatingSystem: string;
  Architecture: string;
}

const architectures: Readonly<Record<string, string>> = { x86_64: 'amd64', aarch64: 'arm64' };
const dfSizeColumn = /\n\S+\s+(?<kibibytes>\d+)/;

export class DockerOs implements NodeOs {
  readonly clock: Clock;
  private readonly host: DockerHost;
  private readonly rules: NodeRules;
  private readonly volumes: DataVolumes;
  private readonly podVolumes: PodVolumes;

  constructor(clock: Clock, host: DockerHost, rules: NodeRules, volumes: DataVolumes) {
    this.clock = clock;
    this.host = host;
    this.rules = rules;
    this.volumes = volumes;
    this.podVolumes = new PodVolumes(host);
  }

  async info(): Promise<NodeInfo> {
    const info = await this.host.docker.json<DockerInfo>('GET', '/info');
    return {
      cpu: info.NCPU,
      memoryBytes: info.MemTotal,
      ephemeralStorageBytes: await this.storageCapacity(),
      kernelVersion: info.KernelVersion,
      osImage: info.OperatingSystem,
      architecture: architectures[info.Architecture] ?? info.Architecture,
      machineId: info.ID,
      bootId: info.ID,
    };
  }

  /** Bytes of the file system that pods write to; 0 until the node's container runs. */
  private async storageCapacity(): Promise<number> {
    const node = this.host.current;
    if (!node) return 0;
    const output = await runOnHost(node, ['df', '-Pk', await this.host.directory()]);
    return Number(dfSizeColumn.exec(output)?.groups?.['kibibytes'] ?? 0) * 1024;
  }

  configureNetwork(config: NodeNetworkConfig): Promise<void> {
    return this.host.configure(config);
  }

  applyNftables(script: string): Promise<void> {
    return this.rules.apply(script);
  }

  volumePath(podUid: string, volume: string, options?: VolumeDirectory): Promise<string> {
    return this.podVolumes.create(podUid, volume, options);
  }

  writeVolume(path: string, files: VolumeFile[]): Promise<void> {
    return this.podVolumes.write(path, files, this.clock.now());
  }

  readFile(path: string, limitBytes: number): Promise<Uint8Array | undefined> {
    return this.podVolumes.read(path, limitBytes);
  }

  async removeVolumes(podUid: string): Promise<void> {
    await this.podVolumes.remove(podUid);
    // Those of containers that a prune has removed.
    await unpin(this.host, `${podUid}.`);
  }

  setVolumeGroup(path: string, gid: number, onlyIfNeeded: boolean): Promise<void> {
    return this.podVolumes.setGroup(path, gid, onlyIfNeeded);
  }

  prepareSubPath(path: string, subPath: string, namespace?: string): Promise<void> {
    return this.podVolumes.prepareSubPath(path, subPath, namespace);
  }

  hostPath(path: string, type: string, namespace?: string): Promise<string> {
    return prepareHostPath(this.host, this.volumes, path, type, namespace);
  }

  async stageDisk({ name, block }: DiskRequest): Promise<StagedDisk> {
    if (block)
      throw new RuntimeError('FailedPrecondition', 'a Docker node has no block devices: use volumeMode Filesystem');
    return { path: await this.volumes.disk(name) };
  }

  /** A disk is a directory of the host, so there is nothing to unmount. */
  async unstageDisk(): Promise<void> {}

  /** A disk's size is not enforced, so there is nothing to grow. */
  async growDisk(): Promise<void> {}

  async probeHttp(request: HttpProbe): Promise<ProbeOutcome> {
    return httpProbe((await this.host.node()).agent, request);
  }

  async probeTcp(host: string, port: number, timeoutSeconds: number): Promise<ProbeOutcome> {
    return tcpProbe((await this.host.node()).agent, { host, port, timeoutSeconds });
  }

  async probeGrpc(probe: GrpcProbe): Promise<ProbeOutcome> {
    return grpcProbe((await this.host.node()).agent, probe);
  }

  async dial(host: string, port: number): Promise<Duplex> {
    return dial((await this.host.node()).agent, host, port);
  }

  async run(command: string[]): Promise<ExecResult> {
    const stream = startOnHost(await this.host.node(), { command, tty: false, stdin: false });
    const [stdout, stderr, result] = await Promise.all([collect(stream.stdout), collect(stream.stderr), stream.result]);
    return { stdout, stderr, exitCode: exitCodeOf(result) };
  }

  async shell(options: ExecOptions): Promise<Process> {
    const stream = startOnHost(await this.host.node(), options);
    await stream.started;
    return asProcess(stream);
  }
}
