// The container runtime of a Docker host: pods as containers of a real engine, each with a sandbox that holds its
// namespaces.

import type { Clock } from '../../../base/env/clock.ts';
import { PrioritySemaphore } from '../../../base/lib/async/priority-semaphore.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type { PodInspection, PodInspector } from '../../../kubernetes/cri/inspection.ts';
import * as cri from '../../../kubernetes/cri/runtime.ts';
import { readIoStats } from '../../machine/io-stats.ts';
import { dial } from '../../v86/containers/process.ts';
import { DockerApiError, type DockerClient, ifExists } from '../client/client.ts';
import type { DockerHost } from '../host/host.ts';
import { runOnHost } from '../host/host-tools.ts';
import { ignoreRemoved } from '../host/node-resources.ts';
import { runsAgent, withPlaceholder } from '../hosted/placeholder.ts';
import { HostPorts } from '../network/host-ports.ts';
import type { NodeRules } from '../network/node-rules.ts';
import { PodNetwork } from '../network/pod-network.ts';
import { type AdaptMounts, PinnedMounts } from '../storage/pinned-mounts.ts';
import { containerName, containerRequest, resourceLimits, sandboxRequest } from './container-request.ts';
import { type DockerContainers, type Inspected, sandboxConfigOf, sandboxStatus } from './containers.ts';
import { followEvents } from './events.ts';
import { explainExecError } from './exec-error.ts';
import { checkContainer, checkSandbox } from './host-access.ts';
import { DockerImages } from './images.ts';
import { DockerInspector } from './inspector.ts';
import { followToEnd, logLines, logQuery } from './logs.ts';
import { withSupportedPrivileges } from './no-new-privileges.ts';
import { DockerProcesses } from './processes.ts';
import { SandboxSetup } from './sandbox-setup.ts';

const { RuntimeError } = cri;

const maxConcurrentCalls = 4;
/** A stop timeout that kills the container at once. */
const noGracePeriod = 0;

export class DockerRuntime implements cri.ContainerRuntime, Pick<PodInspector, 'inspectPod'> {
  private readonly host: DockerHost;
  private readonly docker: DockerClient;
  private readonly images: DockerImages;
  private readonly containers: DockerContainers;
  private readonly processes: DockerProcesses;
  private readonly network: PodNetwork;
  private readonly setup: SandboxSetup;
  private readonly inspector: DockerInspector;
  private readonly mounts: PinnedMounts;
  private readonly semaphore = new PrioritySemaphore(maxConcurrentCalls);

  constructor(clock: Clock, host: DockerHost, containers: DockerContainers, rules: NodeRules) {
    this.host = host;
    this.docker = host.docker;
    this.images = new DockerImages(host);
    this.containers = containers;
    this.processes = new DockerProcesses(host, clock);
    this.inspector = new DockerInspector(clock, host, containers);
    this.mounts = new PinnedMounts(host);
    this.network = new PodNetwork(host, containers);
    this.setup = new SandboxSetup(host, rules, this.network, new HostPorts(host, containers, rules));
  }

  async version(): Promise<{ runtimeName: string; runtimeVersion: string }> {
    const { Version } = await this.docker.json<{ Version: string }>('GET', '/version');
    return { runtimeName: 'docker', runtimeVersion: Version };
  }

  async runPodSandbox(config: cri.PodSandboxConfig): Promise<string> {
    checkSandbox(this.host, config);
    const node = await this.host.node();
    const { metadata } = config;
    const network = config.hostNetwork ? { nodeContainer: node.id } : { ip: await this.network.address() };
    const body = sandboxRequest(config, await this.host.image(), this.host.nodeName, network);
    let id = '';
    try {
      return await this.semaphore.run('low', async () => {
        id = (await this.create(containerName('POD', metadata, metadata.attempt), body)).Id;
        await this.docker.json('POST', `/containers/${id}/start`, { timeout: 0 });
        const sandbox = await this.containers.find(id);
        if (!sandbox?.State.Running) throw new Error('it exited immediately');
        await this.setup.ensure(sandbox);
        return id;
      });
    } catch (error) {
      if (!id) throw error;
      await this.removePodSandbox(id)
        .catch(() => this.remove(id))
        .catch(() => {});
      throw new RuntimeError('Internal', `failed to create sandbox: ${messageOf(error)}`);
    }
  }

  async stopPodSandbox(podSandboxId: string): Promise<void> {
    const sandbox = await this.containers.find(podSandboxId);
    if (!sandbox) return;
    await Promise.all((await this.containers.of(podSandboxId)).map((id) => this.stopContainer(id, noGracePeriod)));
    await this.end(sandbox, noGracePeriod);
    await this.setup.release(sandbox);
  }

  async removePodSandbox(podSandboxId: string): Promise<void> {
    const sandbox = await this.containers.find(podSandboxId);
    if (!sandbox) return;
    await Promise.all((await this.containers.of(podSandboxId)).map((id) => this.remove(id)));
    // Files first: the kubelet does not retry once the sandbox is gone.
    await this.mounts.removeAllOf(sandboxStatus(sandbox));
    await this.setup.remove(podSandboxId);
    await this.remove(podSandboxId);
    this.inspector.forget(podSandboxId);
    await this.setup.release(sandbox);
  }

  async listPodSandboxes(): Promise<cri.PodSandboxStatus[]> {
    return (await this.containers.list('sandbox')).map(sandboxStatus);
  }

  async createContainer(podSandboxId: string, config: cri.ContainerConfig): Promise<string> {
    const sandbox = await this.containers.find(podSandboxId);
    if (!sandbox) throw new RuntimeError('NotFound', `failed to find sandbox id "${podSandboxId}": not found`);
    if (!sandbox.State.Running)
      throw new RuntimeError('FailedPrecondition', `sandbox container "${podSandboxId}" is not running`);
    if (config.mounts.some(({ image }) => image))
      throw new RuntimeError(
        'InvalidArgument',
        'ImageVolumeMountFailed: a Docker host does not mount images as volumes',
      );
    // An earlier run with host access may have started the sandbox.
    const pod = sandboxConfigOf(sandbox);
    const { namespace } = pod.metadata;
    checkSandbox(this.host, pod);
    checkContainer(this.host, namespace, config);
    await this.setup.ensure(sandbox);
    return this.mounts.withPinned(sandboxStatus(sandbox), config.mounts, (mounts, adapt) =>
      this.createIn(sandbox, { ...config, mounts }, adapt),
    );
  }

  private async createIn(sandbox: Inspected, config: cri.ContainerConfig, adapt: AdaptMounts): Promise<string> {
    const pod = sandboxConfigOf(sandbox);
    const image = await this.images.forContainer(config.image, config.command);
    const supported = await withSupportedPrivileges(this.host, config, runsAgent(config.command, image.config));
    const request = containerRequest(await withPlaceholder(this.host, supported, image.config), {
      image,
      nodeName: this.host.nodeName,
      sandboxId: sandbox.Id,
      sandbox: pod,
      files: await this.host.podFiles(sandbox.Id),
      ...(await this.seccomp(config)),
    });
    const body = { ...request, HostConfig: { ...request.HostConfig, Mounts: await adapt(request.HostConfig.Mounts) } };
    const { name, attempt } = config.metadata;
    const created = this.semaphore.run('high', () =>
      this.create(containerName(name, pod.metadata, attempt), body, image.platform),
    );
    return (await created).Id;
  }

  /** A Localhost profile is sent inline. Otherwise the engine's default profile applies, unlike on other nodes. */
  private async seccomp({ securityContext: { seccomp } }: cri.ContainerConfig): Promise<{ seccomp?: string }> {
    if (seccomp?.type !== 'Localhost') return {};
    return { seccomp: await runOnHost(await this.host.node(), ['cat', seccomp.path]) };
  }

  private async create(name: string, body: unknown, platform?: string): Promise<{ Id: string }> {
    // Rejects if the host was closed while this call was queued.
    await this.host.node();
    try {
      return await this.docker.json<{ Id: string }>('POST', '/containers/create', {
        query: { name, platform },
        body,
        timeout: 0,
      });
    } catch (error) {
      if (!(error instanceof DockerApiError)) throw error;
      const reason = ({ 400: 'InvalidArgument', 404: 'NotFound', 409: 'AlreadyExists' } as const)[error.status];
      throw new RuntimeError(reason ?? 'Internal', `failed to create container: ${error.message}`);
    }
  }

  async startContainer(containerId: string): Promise<void> {
    const { State } = await this.containers.get(containerId);
    if (State.Status !== 'created')
      throw new RuntimeError('FailedPrecondition', `container is already in ${State.Status} state`);
    try {
      await this.semaphore.run('high', () =>
        this.docker.json('POST', `/containers/${containerId}/start`, { timeout: 0 }),
      );
    } catch (error) {
      if (!(error instanceof DockerApiError)) throw error;
      throw new RuntimeError('Internal', `failed to create task: ${error.message}`);
    } finally {
      this.containers.forget(containerId);
    }
  }

  async stopContainer(containerId: string, timeoutSeconds: number): Promise<void> {
    const container = await this.containers.find(containerId);
    if (!container) return;
    await this.inspector.beforeStop(container);
    await this.end(container, timeoutSeconds);
  }

  private async end({ Id, State }: Inspected, timeoutSeconds: number): Promise<void> {
    if (!State.Running) return;
    const kill = () => this.docker.json('POST', `/containers/${Id}/kill`, { query: { signal: 'KILL' }, timeout: 0 });
    try {
      if (timeoutSeconds > 0)
        await this.docker.json('POST', `/containers/${Id}/stop`, { query: { t: timeoutSeconds }, timeout: 0 });
      else await this.semaphore.run('high', kill);
      await this.docker.json('POST', `/containers/${Id}/wait`, { timeout: 0 });
    } catch (error) {
      // Already removed or exited.
      if (!(error instanceof DockerApiError) || (error.status !== 404 && error.status !== 409)) throw error;
    }
  }

  async removeContainer(containerId: string): Promise<void> {
    const container = await this.containers.find(containerId);
    if (!container) return;
    await this.remove(containerId);
    await this.mounts.removeSources(container.Mounts);
  }

  /** Also removes its anonymous volumes. */
  private async remove(id: string): Promise<void> {
    const removal = () =>
      this.docker.json('DELETE', `/containers/${id}`, { query: { force: true, v: true }, timeout: 0 });
    await ignoreRemoved(this.semaphore.run('high', removal));
    this.containers.forget(id);
  }

  async listContainers(): Promise<cri.ContainerStatus[]> {
    const found = await this.containers.list('container');
    return Promise.all(found.map((container) => this.containers.status(container)));
  }

  async containerStatus(containerId: string): Promise<cri.ContainerStatus> {
    return this.containers.status(await this.containers.get(containerId));
  }

  async updateContainerResources(containerId: string, resources: cri.LinuxContainerResources): Promise<void> {
    await this.containers.get(containerId);
    const { OomScoreAdj: _, ...body } = resourceLimits(resources);
    await this.docker.json('POST', `/containers/${containerId}/update`, { body });
  }

  async execSync(containerId: string, command: string[], timeoutSeconds: number): Promise<cri.ExecResult> {
    const container = await this.containers.getRunning(containerId);
    return this.processes
      .run(containerId, command, timeoutSeconds)
      .catch((error) => explainExecError(this.host, container, error));
  }

  async exec(containerId: string, options: cri.ExecOptions): Promise<cri.Process> {
    const container = await this.containers.getRunning(containerId);
    return this.processes.exec(containerId, options).catch((error) => explainExecError(this.host, container, error));
  }

  async attach(containerId: string, { stdin }: { stdin: boolean; tty: boolean }): Promise<cri.Process> {
    const { Config, State } = await this.containers.getRunning(containerId);
    return this.processes.attach(containerId, { stdin, tty: Config.Tty, pid: State.Pid });
  }

  async portForward(podSandboxId: string, port: number): Promise<Duplex> {
    const sandbox = await this.containers.find(podSandboxId);
    if (!sandbox) throw new RuntimeError('NotFound', `failed to find sandbox "${podSandboxId}": not found`);
    if (!sandbox.State.Running)
      throw new RuntimeError('FailedPrecondition', `sandbox container "${podSandboxId}" is not running`);
    const { agent } = await this.host.node();
    try {
      return await dial(agent, '127.0.0.1', port, { netns: `/proc/${sandbox.State.Pid}/ns/net`, isBulk: true });
    } catch (error) {
      const what = `failed to connect to localhost:${port} inside namespace "${podSandboxId}"`;
      throw new RuntimeError('Unavailable', `${what}: ${messageOf(error)}`);
    }
  }

  inspectPod(podSandboxId: string): Promise<PodInspection> {
    return this.inspector.inspectPod(podSandboxId);
  }

  async *logs(containerId: string, options: cri.LogOptions): AsyncGenerator<cri.LogLine> {
    const { signal } = options;
    if (signal?.aborted) return;
    const { Config } = await (options.follow ? this.started(containerId, signal) : this.containers.get(containerId));
    const { docker } = this;
    async function* read(part: cri.LogOptions) {
      const call = { query: logQuery(part), timeout: 0, ...(signal ? { signal } : {}) };
      yield* logLines(await docker.open('GET', `/containers/${containerId}/logs`, call), Config.Tty);
    }
    try {
      yield* options.follow ? followToEnd(read, options) : read(options);
    } catch (error) {
      if (!signal?.aborted) throw error;
    }
  }

  /** The container once it has been started: before that the engine has no log to follow. */
  private async started(containerId: string, signal: AbortSignal | undefined): Promise<Inspected> {
    const waiting = new AbortController();
    const abort = () => waiting.abort();
    signal?.addEventListener('abort', abort, { once: true });
    try {
      const events = this.events(waiting.signal);
      const container = await this.containers.get(containerId);
      if (container.State.Status !== 'created') return container;
      for await (const event of events) if (event.containerId === containerId) break;
      return container;
    } finally {
      signal?.removeEventListener('abort', abort);
      waiting.abort();
    }
  }

  events(signal: AbortSignal): AsyncIterable<cri.ContainerEvent> {
    return followEvents(this.docker, this.containers, this.host.nodeName, signal);
  }

  pullImage(image: string, options?: cri.PullOptions): Promise<string> {
    return this.images.pull(image, options);
  }

  imageStatus(image: string): Promise<cri.Image | undefined> {
    return this.images.status(image);
  }

  listImages(): Promise<cri.Image[]> {
    return this.images.list();
  }

  removeImage(image: string): Promise<void> {
    return this.images.remove(image);
  }

  /** Reports unlimited space, so that the kubelet never garbage-collects the host's images. */
  async imageFsInfo(): Promise<{ usedBytes: number; capacityBytes: number }> {
    return { usedBytes: 0, capacityBytes: Number.MAX_SAFE_INTEGER };
  }

  async writableLayerBytes(containerId: string): Promise<number> {
    const container = await this.containers.find(containerId);
    if (!container) return 0;
    const sized = this.docker.json<{ SizeRw?: number }>('GET', `/containers/${containerId}/json`, {
      query: { size: true },
    });
    return (await ifExists(sized))?.SizeRw ?? 0;
  }

  async ioStats(): Promise<cri.ContainerIoStats[]> {
    const running = (await this.containers.list('container')).filter(({ State }) => State.Running);
    if (running.length === 0) return [];
    const node = await this.host.node();
    const processes = running.map(({ Id, State }) => ({ id: Id, pid: State.Pid }));
    return readIoStats(node.agent, this.host.pathInNode(node, ''), processes);
  }

  async stats(): Promise<cri.ContainerStats[]> {
    const running = (await this.containers.list('container')).filter(({ State }) => State.Running);
    const stats = await Promise.all(running.map((container) => this.containers.stats(container)));
    return stats.filter((each) => each !== undefined);
  }
}
