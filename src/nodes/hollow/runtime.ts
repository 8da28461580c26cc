// The runtime of a hollow node: a node with a real kubelet, but no kernel. Its pod sandboxes and containers are only
// records, except for hosted containers (hosted/).
//
// It follows the CRI's states, idempotence, errors and events, so the kubelet needs no special case. It is free while
// idle: a timer exists only while a simulated script sleeps, or a container with simulated timing (timing.ts) starts or
// stops.

import type { Env } from '../../base/env/env.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import { execHosted, execProgramName } from '../../kubernetes/cri/hosted-exec.ts';
import { isWithin } from '../../kubernetes/cri/node-files.ts';
import type * as cri from '../../kubernetes/cri/runtime.ts';
import { RuntimeError } from '../../kubernetes/cri/runtime.ts';
import { CommandRunner } from './commands/runner.ts';
import { type Container, newContainer, notifyProbes, type ProbeListener } from './container.ts';
import type { HollowFiles } from './files.ts';
import { HostedRunner } from './hosted-runner.ts';
import { type Hosting, type HostingOptions, lazyHosting, type Sandbox } from './hosting.ts';
import type { HollowImages } from './images.ts';
import { PodStore } from './pod-store.ts';
import { cannotRun, finishedProcess, noTrafficNotice, noticeAbout } from './process.ts';
import { containerTiming, isServing, TimedRunner, timedOut } from './timing.ts';
import type { UnknownProgramPolicy } from './unknown-programs.ts';

const rebootExitCode = 255;

/** A runtime's pods, as plain data. Only containers with simulated timing continue to run after a restore. */
export interface RuntimeSnapshot {
  podCidr: string;
  images: string[];
  sandboxes: Sandbox[];
  containers: Pick<Container, 'status' | 'config' | 'timing'>[];
}

export class HollowRuntime implements cri.ContainerRuntime {
  readonly pods: PodStore;
  readonly hosting: Hosting | undefined;
  /** Called when the result of `isServing` may have changed. */
  onServingChange: ((podUid: string) => void) | undefined;
  private readonly env: Env;
  private readonly images: HollowImages;
  private readonly commands: CommandRunner;
  private readonly timed: TimedRunner;
  private readonly hosted: HostedRunner | undefined;

  constructor(
    env: Env,
    images: HollowImages,
    files: HollowFiles,
    unknownPrograms: UnknownProgramPolicy,
    hosting?: HostingOptions,
  ) {
    this.pods = new PodStore(env, (podUid) => this.onServingChange?.(podUid));
    this.hosting = hosting && lazyHosting(env, hosting, this.pods, files);
    this.hosted = this.hosting && new HostedRunner(env.clock, this.hosting, this.pods);
    this.env = env;
    this.images = images;
    this.commands = new CommandRunner({
      env,
      images,
      files,
      unknownPrograms,
      hostnameOf: (container) => this.pods.sandboxOf(container)?.config.hostname ?? '',
      end: (container, exitCode) => this.pods.end(container, exitCode),
    });
    this.timed = new TimedRunner({
      clock: env.clock,
      end: (container, exitCode) => this.pods.end(container, exitCode),
      onServingChange: (container) => this.onServingChange?.(this.pods.podUidOf(container)),
    });
    files.onChange = (path) => {
      const overlaps = ({ hostPath }: cri.Mount) => isWithin(path, hostPath) || isWithin(hostPath, path);
      for (const container of this.pods.containers.values())
        if (container.probeListeners.size > 0 && container.config.mounts.some(overlaps))
          notifyProbes(container, 'files');
    };
  }

  /** Whether all containers of a pod serve requests. One without simulated timing does while it runs. */
  isServing(podUid: string): boolean {
    const sandbox = this.pods.readySandboxes().find(({ config }) => config.metadata.uid === podUid);
    return sandbox !== undefined && this.pods.serves(sandbox);
  }

  /** The UIDs of the pods for which `isServing` holds. */
  servingPods(): string[] {
    const serving = this.pods.readySandboxes().filter((sandbox) => this.pods.serves(sandbox));
    return serving.map(({ config }) => config.metadata.uid);
  }

  snapshot(): RuntimeSnapshot {
    return structuredClone({
      podCidr: this.pods.podCidr,
      images: this.images.list().flatMap(({ repoTags, repoDigests }) => repoTags[0] ?? repoDigests[0] ?? []),
      sandboxes: [...this.pods.sandboxes.values()],
      containers: [...this.pods.containers.values()].map(({ status, config, timing }) => ({ status, config, timing })),
    });
  }

  /** Call it on a new runtime. It leaves the snapshot unchanged. */
  restore({ podCidr, images, sandboxes, containers }: RuntimeSnapshot): void {
    if (podCidr) this.pods.usePodCidr(podCidr);
    for (const image of images) this.images.pull(image);
    for (const sandbox of sandboxes) this.pods.restoreSandbox(sandbox);
    for (const { status, config, timing } of containers) {
      const container = { ...newContainer(config, { ...status }), timing: timing && { ...timing } };
      this.pods.restoreContainer(container);
      if (status.state !== 'running') continue;
      if (container.timing) this.timed.run(container, container.timing);
      else this.pods.end(container, rebootExitCode);
    }
  }

  /** Kills the hosted containers, when the node stops. */
  stopHosted(): void {
    for (const container of this.pods.containers.values()) if (container.program) this.pods.kill(container);
  }

  /** Simulates a reboot: all processes exit, but their records remain. */
  reboot(): void {
    for (const container of this.pods.containers.values())
      if (container.status.state === 'running') this.pods.end(container, rebootExitCode);
    for (const sandbox of this.pods.sandboxes.values()) this.pods.stopSandbox(sandbox);
  }

  async version() {
    return { runtimeName: 'hollow', runtimeVersion: '1.0.0' };
  }

  async runPodSandbox(config: cri.PodSandboxConfig): Promise<string> {
    return this.pods.addSandbox(config);
  }

  async stopPodSandbox(podSandboxId: string): Promise<void> {
    const sandbox = this.pods.sandboxes.get(podSandboxId);
    if (!sandbox) return;
    for (const container of this.pods.inSandbox(podSandboxId))
      if (container.status.state === 'running') this.pods.kill(container);
    this.pods.stopSandbox(sandbox);
  }

  async removePodSandbox(podSandboxId: string): Promise<void> {
    await this.stopPodSandbox(podSandboxId);
    for (const container of this.pods.inSandbox(podSandboxId)) await this.removeContainer(container.status.id);
    this.pods.removeSandbox(podSandboxId);
  }

  async listPodSandboxes(): Promise<cri.PodSandboxStatus[]> {
    return [...this.pods.sandboxes.values()].map((sandbox) => ({ ...sandbox.status }));
  }

  async createContainer(podSandboxId: string, config: cri.ContainerConfig): Promise<string> {
    const sandbox = this.pods.sandbox(podSandboxId);
    if (sandbox.status.state !== 'ready')
      throw new RuntimeError('FailedPrecondition', `sandbox container "${podSandboxId}" is not running`);
    const image = this.images.status(config.image);
    if (!image) throw new RuntimeError('NotFound', `image "${config.image}": not found`);
    const container = this.pods.addContainer(podSandboxId, config, image);
    if (!containerTiming(sandbox)) container.program = this.hosting?.programFor(config.image);
    return container.status.id;
  }

  async startContainer(containerId: string, options?: cri.StartOptions): Promise<void> {
    const container = this.pods.container(containerId);
    const { status } = container;
    const sandbox = this.pods.sandboxOf(container);
    const timing = sandbox && containerTiming(sandbox, options?.kind);
    if (timing && timing.kind !== 'init') await this.timed.untilLaunched(timing, options?.signal);
    if (status.state !== 'created')
      throw new RuntimeError('FailedPrecondition', `container "${containerId}" is in ${status.state} state`);
    container.startOptions = options;
    container.timing = timing;
    this.pods.markRunning(container);
    if (container.program) return this.hosted!.start(container, container.program);
    if (timing) this.timed.run(container, timing);
    else this.commands.start(container);
  }

  async simulatedProbe(containerId: string): Promise<boolean | undefined> {
    const container = this.pods.containers.get(containerId);
    return container?.timing && isServing(container);
  }

  onProbeChange(containerId: string, callback: ProbeListener): (() => void) | undefined {
    const container = this.pods.containers.get(containerId);
    if (!container || container.program) return undefined;
    container.probeListeners.add(callback);
    return () => container.probeListeners.delete(callback);
  }

  async stopContainer(containerId: string, timeoutSeconds: number): Promise<void> {
    const container = this.pods.containers.get(containerId);
    if (!container || container.status.state === 'exited') return;
    if (container.status.state === 'created' || timeoutSeconds <= 0) {
      this.pods.kill(container);
      return;
    }
    const exitsAtOnce = !container.ignoresTerm && !container.terminate;
    if (exitsAtOnce) {
      this.pods.end(container, 0);
      return;
    }
    await new Promise<void>((resolve) => {
      const cancel = this.env.clock.after(timeoutSeconds * 1000, () => this.pods.kill(container));
      container.onExit.push(() => {
        cancel();
        resolve();
      });
      container.terminate?.();
    });
  }

  async removeContainer(containerId: string): Promise<void> {
    const container = this.pods.containers.get(containerId);
    if (container) this.pods.removeContainer(container);
  }

  async listContainers(): Promise<cri.ContainerStatus[]> {
    return [...this.pods.containers.values()].map((container) => ({ ...container.status }));
  }

  async containerStatus(containerId: string): Promise<cri.ContainerStatus> {
    return { ...this.pods.container(containerId).status };
  }

  async containerConfig(containerId: string): Promise<cri.ContainerConfig> {
    return this.pods.container(containerId).config;
  }

  async updateContainerResources(containerId: string, resources: cri.LinuxContainerResources): Promise<void> {
    const container = this.pods.container(containerId);
    container.config = { ...container.config, resources: { ...container.config.resources, ...resources } };
  }

  async execSync(containerId: string, command: string[], timeoutSeconds: number): Promise<cri.ExecResult> {
    const container = this.pods.running(containerId);
    if (container.timing) return this.timed.runHook(container, command, timeoutSeconds);
    const result = this.commands.exec(container, command);
    if (result.sleeps && timeoutSeconds > 0 && result.sleeps > timeoutSeconds * 1000) throw timedOut(timeoutSeconds);
    const encode = (text: string) => new TextEncoder().encode(text);
    // An unsupported command succeeds: probes and hooks must not fail merely because the node is hollow.
    if (!result.ok)
      return { stdout: new Uint8Array(), stderr: encode(`${noticeAbout(result.construct)}\n`), exitCode: 0 };
    return { stdout: encode(result.stdout), stderr: encode(result.stderr), exitCode: result.exitCode };
  }

  async exec(containerId: string, options: cri.ExecOptions): Promise<cri.Process> {
    const container = this.pods.running(containerId);
    const program = this.hosting?.commandFor?.(container.config.image, execProgramName(options.command));
    if (program) return execHosted(program, await this.hosted!.execHost(containerId), options);
    const result = this.commands.exec(container, options.command);
    if (!result.ok) return cannotRun(options.command, result.construct);
    if (result.sleeps > 0) return cannotRun(options.command, '"sleep" in an exec session');
    const interactive = options.command.length === 1 && result.exitCode === 0 && result.stdout === '';
    if (interactive && (options.stdin || options.tty)) return cannotRun(options.command);
    return finishedProcess(result.stdout, result.stderr, result.exitCode);
  }

  async attach(containerId: string): Promise<cri.Process> {
    this.pods.running(containerId);
    return cannotRun(['attach']);
  }

  async portForward(podSandboxId: string, port: number): Promise<Duplex> {
    const sandbox = this.pods.sandbox(podSandboxId);
    const network = this.hosting?.loaded?.network;
    if (network) return network.dial(network.namespaceOf(sandbox), '127.0.0.1', port);
    throw new RuntimeError('Unavailable', `cannot connect to port ${port}: ${noTrafficNotice}`);
  }

  logs(containerId: string, options: cri.LogOptions): AsyncIterable<cri.LogLine> {
    return this.pods.container(containerId).log.read(options);
  }

  events(signal: AbortSignal): AsyncIterable<cri.ContainerEvent> {
    return this.pods.events.subscribe(signal);
  }

  async pullImage(image: string): Promise<string> {
    return this.images.pull(image).id;
  }

  async imageStatus(image: string): Promise<cri.Image | undefined> {
    return this.images.status(image);
  }

  async listImages(): Promise<cri.Image[]> {
    return this.images.list();
  }

  async removeImage(image: string): Promise<void> {
    this.images.remove(image);
  }

  /** Hollow images use no disk space. */
  async imageFsInfo(): Promise<{ usedBytes: number; capacityBytes: number }> {
    return { usedBytes: 0, capacityBytes: 0 };
  }

  async ioStats(): Promise<cri.ContainerIoStats[]> {
    return [];
  }

  /** Hollow containers use nothing. */
  async stats(): Promise<cri.ContainerStats[]> {
    return [...this.pods.containers.values()]
      .filter((container) => container.status.state === 'running')
      .map((container) => ({
        containerId: container.status.id,
        podUid: this.pods.podUidOf(container),
        cpuUsageNanos: 0,
        memoryWorkingSetBytes: 0,
      }));
  }
}
