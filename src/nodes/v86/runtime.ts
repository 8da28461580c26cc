// The container runtime of a v86 node: real crun containers in an emulated Linux.

import type { Env } from '../../base/env/env.ts';
import { elapsedSince, instantOf } from '../../base/lib/async/date-steps.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import type { ContainerClock } from '../../kubernetes/cri/container-clock.ts';
import { EventStream } from '../../kubernetes/cri/event-stream.ts';
import type {
  ConnectionAttempt,
  ContainerStorage,
  ImageFiles,
  LocalImage,
  PathAccess,
  PodInspection,
  PodInspector,
} from '../../kubernetes/cri/inspection.ts';
import { baseImageLabel } from '../../kubernetes/cri/official-images.ts';
import * as cri from '../../kubernetes/cri/runtime.ts';
import { describeImage, type ImageStore } from '../image-store/image-store.ts';
import { type Agent, inBackground } from '../machine/agent.ts';
import { readIoStats } from '../machine/io-stats.ts';
import { imageVolumes } from './containers/bundle.ts';
import { logsOf } from './containers/container.ts';
import { V86ContainerClock } from './containers/container-clock.ts';
import type { HostingNode } from './containers/container-host.ts';
import { Containers } from './containers/containers.ts';
import { execError, execRequest, started } from './containers/exec.ts';
import { execHostedProgram, startHostedProgram } from './containers/hosted-containers.ts';
import { inspectPod, latestAttempts, readListeners } from './containers/inspect.ts';
import { inspectAccess } from './containers/inspect-access.ts';
import { inspectFiles } from './containers/inspect-files.ts';
import { inspectStorage } from './containers/inspect-storage.ts';
import { LogReader } from './containers/log-reader.ts';
import type { PackageAccess } from './containers/package-access.ts';
import type { PodSandboxes } from './containers/pod-sandboxes.ts';
import { containerPortabilityWarnings } from './containers/portability.ts';
import { asAttachment, asConnection, asProcess, dialError } from './containers/process.ts';
import { readStats } from './containers/stats.ts';
import { connectionAttempts, nodeConnectionAttempts } from './network/connection-attempts.ts';

const { RuntimeError } = cri;

/** The capacity in bytes for unpacked images, which are held in the page's memory. */
const imageCapacity = 2 * 2 ** 30;
const noGracePeriod = 0;

export class V86Runtime implements cri.ContainerRuntime, PodInspector {
  private readonly env: Env;
  private readonly agent: Agent;
  private readonly images: ImageStore;
  private readonly podSandboxes: PodSandboxes;
  readonly containers: Containers;
  private readonly stream = new EventStream();
  private readonly logReader: LogReader;
  private readonly crunVersion: string;
  private readonly node: HostingNode;

  constructor(
    node: HostingNode,
    images: ImageStore,
    podSandboxes: PodSandboxes,
    crunVersion: string,
    agentSeccomp = false,
    packages?: PackageAccess,
  ) {
    const { env, agent } = node;
    this.env = env;
    this.agent = agent;
    this.images = images;
    this.podSandboxes = podSandboxes;
    this.containers = new Containers(env, agent, images, this.stream, agentSeccomp, packages);
    this.logReader = new LogReader(agent, this.containers, this.stream);
    this.crunVersion = crunVersion;
    this.node = node;
  }

  async version(): Promise<{ runtimeName: string; runtimeVersion: string }> {
    return { runtimeName: 'crun', runtimeVersion: this.crunVersion };
  }

  runPodSandbox(config: cri.PodSandboxConfig): Promise<string> {
    return this.podSandboxes.run(config);
  }

  async stopPodSandbox(podSandboxId: string): Promise<void> {
    const podSandbox = this.podSandboxes.get(podSandboxId);
    if (!podSandbox) return;
    const ready = podSandbox.status.state === 'ready';
    await Promise.all(
      this.containers.of(podSandbox).map((container) => this.containers.stop(container, noGracePeriod)),
    );
    await this.podSandboxes.stop(podSandbox);
    if (ready)
      this.stream.publish({
        type: 'sandbox-stopped',
        podSandboxId,
        containerId: '',
        podUid: podSandbox.config.metadata.uid,
      });
  }

  async removePodSandbox(podSandboxId: string): Promise<void> {
    const podSandbox = this.podSandboxes.get(podSandboxId);
    if (!podSandbox) return;
    await this.stopPodSandbox(podSandboxId);
    await Promise.all(this.containers.of(podSandbox).map((container) => this.containers.remove(container)));
    await this.podSandboxes.remove(podSandbox);
    const logs = logsOf(podSandbox);
    if (!this.podSandboxes.list().some((other) => logsOf(other) === logs)) await this.agent.batch(['remove', logs]);
  }

  async listPodSandboxes(): Promise<cri.PodSandboxStatus[]> {
    return this.podSandboxes.list().map(({ status }) => ({ ...status }));
  }

  async updatePodSandboxResources(podSandboxId: string, resources: cri.PodBounds): Promise<void> {
    const podSandbox = this.podSandboxes.get(podSandboxId);
    if (!podSandbox || JSON.stringify(resources) === JSON.stringify(podSandbox.config.resources)) return;
    await this.podSandboxes.resize(podSandbox, resources);
    for (const { clock, stream } of this.containers.of(podSandbox)) if (stream) clock?.applyLimits();
  }

  /** `id` is not part of the CRI. The Docker daemon chooses it, because the sandbox's hostname derives from it. */
  async createContainer(podSandboxId: string, config: cri.ContainerConfig, id?: string): Promise<string> {
    const podSandbox = this.podSandboxes.get(podSandboxId);
    if (!podSandbox) throw new RuntimeError('NotFound', `failed to find sandbox id "${podSandboxId}": not found`);
    return this.containers.create(podSandbox, config, id);
  }

  async startContainer(containerId: string): Promise<void> {
    await this.containers.start(containerId);
    const container = this.containers.find(containerId);
    const { podSandbox } = container;
    const ids = { containerId, podSandboxId: podSandbox.status.id, podUid: podSandbox.config.metadata.uid };
    container.clock = new V86ContainerClock(container, {
      ...this.node,
      siblings: () => this.containers.of(podSandbox),
      onChange: () => this.stream.publish({ type: 'changed', ...ids }),
    });
    await startHostedProgram(this.node, container);
  }

  async containerClock(containerId: string): Promise<ContainerClock | undefined> {
    return this.containers.get(containerId)?.clock;
  }

  async stopContainer(containerId: string, timeoutSeconds: number): Promise<void> {
    const container = this.containers.get(containerId);
    if (!container) return;
    // The agent handles requests in order, so the sockets are read before the signal is sent.
    const listeners = container.stream && readListeners(this.agent, container).catch(() => undefined);
    await this.containers.stop(container, timeoutSeconds);
    const found = await listeners;
    // A container that was stopped before it listened must not overwrite the listeners of an earlier attempt.
    if (found && (found.length > 0 || !container.podSandbox.listenersAtStop))
      container.podSandbox.listenersAtStop = found;
  }

  async removeContainer(containerId: string): Promise<void> {
    const container = this.containers.get(containerId);
    if (container) await this.containers.remove(container);
  }

  async listContainers(): Promise<cri.ContainerStatus[]> {
    return this.containers.list().map(({ status }) => ({ ...status }));
  }

  async containerStatus(containerId: string): Promise<cri.ContainerStatus> {
    return { ...this.containers.find(containerId).status };
  }

  async containerConfig(containerId: string): Promise<cri.ContainerConfig> {
    return this.containers.find(containerId).config;
  }

  async portabilityWarnings(containerId: string, programs: string[]): Promise<string[]> {
    return containerPortabilityWarnings(this.agent, this.containers.find(containerId), programs);
  }

  async updateContainerResources(containerId: string, resources: cri.LinuxContainerResources): Promise<void> {
    const container = this.containers.find(containerId);
    await this.containers.update(container, resources);
    container.clock?.applyLimits();
  }

  async execSync(
    containerId: string,
    command: string[],
    timeoutSeconds: number,
    deadline?: AbortSignal,
  ): Promise<cri.ExecResult> {
    const container = this.containers.findRunning(containerId);
    const tty = false;
    const request = execRequest(container, command, tty);
    try {
      const done = await this.agent.run({ ...request, timeout: timeoutSeconds * 1000, deadline });
      if (done.timedOut)
        throw new RuntimeError(
          'DeadlineExceeded',
          `failed to exec in container: timeout ${timeoutSeconds}s exceeded: context deadline exceeded`,
        );
      return { stdout: done.stdout, stderr: done.stderr, exitCode: done.exitCode };
    } catch (error) {
      throw execError(error, command);
    }
  }

  async exec(containerId: string, options: cri.ExecOptions): Promise<cri.Process> {
    const container = this.containers.findRunning(containerId);
    const hosted = execHostedProgram(this.node, container, options);
    if (hosted) return hosted;
    const stream = this.agent.exec({
      ...execRequest(container, options.command, options.tty),
      stdin: options.stdin,
      ...(options.tty ? { terminal: { columns: 80, rows: 24 } } : {}),
    });
    await started(stream, options.command);
    return asProcess(stream);
  }

  async attach(containerId: string, options: { stdin: boolean; tty: boolean }): Promise<cri.Process> {
    const { config } = this.containers.findRunning(containerId);
    const stream = this.agent.open(['attach', 'id', containerId, 'stdin', options.stdin ? '1' : '0'], inBackground);
    await started(stream, []);
    const stdinStaysOpen = options.stdin && !config.stdinOnce;
    return asAttachment(stream, this.env.clock, stdinStaysOpen);
  }

  async portForward(podSandboxId: string, port: number): Promise<Duplex> {
    const podSandbox = this.podSandboxes.get(podSandboxId);
    if (!podSandbox) throw new RuntimeError('NotFound', `failed to find sandbox "${podSandboxId}": not found`);
    if (podSandbox.status.state !== 'ready')
      throw new RuntimeError('FailedPrecondition', `sandbox container "${podSandboxId}" is not running`);
    const netns = podSandbox.config.hostNetwork ? '' : `${podSandbox.directory}/net`;
    const stream = this.agent.open(['tcp', 'host', '127.0.0.1', 'port', String(port), 'netns', netns]);
    try {
      await stream.started;
    } catch (error) {
      throw new RuntimeError(
        'Unavailable',
        `failed to connect to localhost:${port} inside namespace "${podSandboxId}": ${dialError(error, '127.0.0.1', port)}`,
      );
    }
    return asConnection(stream);
  }

  inspectPod(podSandboxId: string): Promise<PodInspection> {
    const podSandbox = this.podSandboxes.get(podSandboxId);
    return inspectPod(this.agent, podSandbox ? this.containers.of(podSandbox) : [], this.env.clock.now());
  }

  inspectFiles(podSandboxId: string): Promise<ImageFiles[]> {
    const podSandbox = this.podSandboxes.get(podSandboxId);
    const unbundled = latestAttempts(podSandbox ? this.containers.of(podSandbox) : []).filter(
      ({ image }) => !image.bundled,
    );
    return Promise.all(unbundled.map((container) => inspectFiles(this.agent, container)));
  }

  async inspectAccess(podSandboxId: string, name: string, path: string): Promise<PathAccess | undefined> {
    const podSandbox = this.podSandboxes.get(podSandboxId);
    const attempts = podSandbox ? this.containers.of(podSandbox) : [];
    const container = attempts.findLast(({ config }) => config.metadata.name === name);
    return container && inspectAccess(this.agent, container, path);
  }

  localImages(): Promise<LocalImage[]> {
    return this.images.locator.localImages();
  }

  inspectStorage(podSandboxId: string): Promise<ContainerStorage[]> {
    const running = this.containers
      .list()
      .filter(({ status, stream }) => stream && status.podSandboxId === podSandboxId);
    return Promise.all(running.map((container) => inspectStorage(this.agent, container)));
  }

  async connectionAttempts(podSandboxId: string): Promise<ConnectionAttempt[]> {
    const status = this.podSandboxes.get(podSandboxId)?.status;
    if (!status?.ip) return [];
    // A stopped sandbox still reports its IP address, which a newer pod may have by now.
    const reused = this.podSandboxes
      .list()
      .some(({ status: other }) => other.ip === status.ip && other.createdAt > status.createdAt);
    return reused
      ? []
      : connectionAttempts(this.agent, status.ip, elapsedSince(status.createdAt, instantOf(this.env.clock)));
  }

  nodeConnectionAttempts() {
    return nodeConnectionAttempts(this.agent);
  }

  logs(containerId: string, options: cri.LogOptions): AsyncGenerator<cri.LogLine> {
    return this.logReader.read(containerId, options);
  }

  events(signal: AbortSignal): AsyncIterable<cri.ContainerEvent> {
    return this.stream.subscribe(signal);
  }

  async pullImage(image: string, options?: cri.PullOptions): Promise<string> {
    return (await this.images.pull(image, options)).id;
  }

  async imageStatus(image: string): Promise<cri.Image | undefined> {
    const found = await this.images.get(image);
    if (!found) return undefined;
    const insteadOf = this.images.insteadOf(found, image);
    const volumes = imageVolumes(found.config);
    const base = found.config.Labels?.[baseImageLabel];
    return {
      ...describeImage(found),
      ...(insteadOf && { insteadOf }),
      ...(volumes.length > 0 && { volumes }),
      ...(base && { base: { name: base, env: found.config.Env ?? [] } }),
      ...((await this.images.isLocal(image)) && { local: true }),
    };
  }

  async listImages(): Promise<cri.Image[]> {
    return (await this.images.list()).map(describeImage);
  }

  async removeImage(image: string): Promise<void> {
    const found = await this.images.get(image);
    const user = found && this.containers.list().find((container) => container.image === found);
    if (user) throw new RuntimeError('FailedPrecondition', `image ${image} is in use by container ${user.status.id}`);
    await this.images.remove(image);
  }

  async imageFsInfo(): Promise<{ usedBytes: number; capacityBytes: number }> {
    return { usedBytes: this.images.usedBytes(), capacityBytes: imageCapacity };
  }

  async ioStats(): Promise<cri.ContainerIoStats[]> {
    const running = this.containers.list().flatMap(({ status }) => (status.pid ? [status] : []));
    return readIoStats(this.agent, '', running);
  }

  stats(): Promise<cri.ContainerStats[]> {
    const running = this.containers.list().filter((container) => container.stream);
    return readStats(this.agent, running);
  }
}
