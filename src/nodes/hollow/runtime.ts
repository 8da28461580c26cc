// The hollow runtime: sandboxes and containers are only records, except for hosted containers (hosted/). It follows the
// CRI's states, idempotence, errors and events, so the kubelet needs no special case. It is free while idle: a timer
// exists only while a simulated script sleeps, or a container with simulated timing (timing.ts) starts or stops.
// Invariants: a stopped sandbox has no running container and no IP; a container's state only moves forward, from
// created to running to exited.

import { sleep } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import { randomHex } from '../../base/env/random.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import { webhookAnnotation } from '../../kubernetes/api/helpers/simulated-timing.ts';
import { EventStream } from '../../kubernetes/cri/event-stream.ts';
import type { ContainerHost, HostedContainers } from '../../kubernetes/cri/hosted-container.ts';
import { execHosted, execProgramName } from '../../kubernetes/cri/hosted-exec.ts';
import { isWithin } from '../../kubernetes/cri/node-files.ts';
import type * as cri from '../../kubernetes/cri/runtime.ts';
import { RuntimeError } from '../../kubernetes/cri/runtime.ts';
import { AddressPool } from './addresses.ts';
import { CommandRunner } from './commands/runner.ts';
import { type Container, type ContainerTiming, newContainer, notifyProbes, type ProbeListener } from './container.ts';
import type { HollowFiles } from './files.ts';
import { type Hosting, type HostingOptions, lazyHosting, type Sandbox, type Sandboxes } from './hosting.ts';
import type { HollowImages } from './images.ts';
import { cannotRun, finishedProcess, noTrafficNotice, noticeAbout } from './process.ts';
import { areAllServing, containerTiming, isServing, sleepTimeOf, TimedRunner } from './timing.ts';
import type { UnknownProgramPolicy } from './unknown-programs.ts';

const SIGKILL = 9;
const SIGTERM = 15;
const killedExitCode = 128 + SIGKILL;
const rebootExitCode = 255;
const idHexDigits = 64;

const timedOut = (seconds: number) =>
  new RuntimeError('DeadlineExceeded', `timeout ${seconds}s exceeded: context deadline exceeded`);

/** A runtime's pods, as plain data. Only containers with simulated timing continue to run after a restore. */
export interface RuntimeSnapshot {
  podCidr: string;
  images: string[];
  sandboxes: Sandbox[];
  containers: Pick<Container, 'status' | 'config' | 'timing'>[];
}

export class HollowRuntime implements cri.ContainerRuntime, Sandboxes {
  readonly hosting: Hosting | undefined;
  /** Called when the result of `isServing` may have changed. */
  onServingChange: ((podUid: string) => void) | undefined;
  private readonly env: Env;
  private readonly images: HollowImages;
  private readonly commands: CommandRunner;
  private readonly timed: TimedRunner;
  private readonly sandboxes = new Map<string, Sandbox>();
  private readonly containers = new Map<string, Container>();
  private readonly stream = new EventStream();
  private pool: AddressPool | undefined;
  private poolCidr = '';
  private nextPid = 1000;

  constructor(
    env: Env,
    images: HollowImages,
    files: HollowFiles,
    unknownPrograms: UnknownProgramPolicy,
    hosting?: HostingOptions,
  ) {
    this.hosting = hosting && lazyHosting(env, hosting, this, files);
    this.env = env;
    this.images = images;
    this.commands = new CommandRunner({
      env,
      images,
      files,
      unknownPrograms,
      hostnameOf: ({ status }) => this.sandboxes.get(status.podSandboxId)?.config.hostname ?? '',
      end: (container, exitCode) => this.end(container, exitCode),
    });
    this.timed = new TimedRunner({
      clock: env.clock,
      end: (container, exitCode) => this.end(container, exitCode),
      onServingChange: (container) => this.onServingChange?.(this.podUidOf(container)),
    });
    files.onChange = (path) => {
      const overlaps = ({ hostPath }: cri.Mount) => isWithin(path, hostPath) || isWithin(hostPath, path);
      for (const container of this.containers.values())
        if (container.probeListeners.size > 0 && container.config.mounts.some(overlaps))
          notifyProbes(container, 'files');
    };
  }

  /** Whether all containers of a pod serve requests. One without simulated timing does while it runs. */
  isServing(podUid: string): boolean {
    for (const { config, status } of this.sandboxes.values())
      if (config.metadata.uid === podUid && status.state === 'ready') return areAllServing(this.inSandbox(status.id));
    return false;
  }

  /** The UIDs of the pods for which `isServing` holds. */
  servingPods(): string[] {
    const serving = this.readySandboxes().filter(({ status }) => areAllServing(this.inSandbox(status.id)));
    return serving.map(({ config }) => config.metadata.uid);
  }

  snapshot(): RuntimeSnapshot {
    return structuredClone({
      podCidr: this.poolCidr,
      images: this.images.list().flatMap(({ repoTags, repoDigests }) => repoTags[0] ?? repoDigests[0] ?? []),
      sandboxes: [...this.sandboxes.values()],
      containers: [...this.containers.values()].map(({ status, config, timing }) => ({ status, config, timing })),
    });
  }

  /** Call it on a new runtime. It leaves the snapshot unchanged. */
  restore({ podCidr, images, sandboxes, containers }: RuntimeSnapshot): void {
    if (podCidr) this.usePodCidr(podCidr);
    for (const image of images) this.images.pull(image);
    for (const { config, status } of sandboxes) {
      this.sandboxes.set(status.id, { config, status: { ...status } });
      if (status.ip) this.pool?.reserve(status.ip);
    }
    for (const { status, config, timing } of containers) {
      const container = { ...newContainer(config, { ...status }), timing: timing && { ...timing } };
      this.containers.set(status.id, container);
      this.nextPid = Math.max(this.nextPid, status.pid + 1);
      if (status.state !== 'running') continue;
      if (container.timing) this.timed.run(container, container.timing);
      else this.end(container, rebootExitCode);
    }
  }

  /** Sets the pod CIDR. Existing sandboxes keep their IPs. */
  usePodCidr(cidr: string): void {
    if (cidr === this.poolCidr) return;
    this.pool = new AddressPool(cidr);
    this.poolCidr = cidr;
  }

  readySandboxes(): Sandbox[] {
    return [...this.sandboxes.values()].filter(({ status }) => status.state === 'ready');
  }

  /** Kills the hosted containers, when the node stops. */
  stopHosted(): void {
    for (const container of this.containers.values()) if (container.program) this.kill(container);
  }

  simulatesAt(ip: string, isNodeAddress: boolean): boolean {
    for (const { config, status } of this.sandboxes.values()) {
      const matches = config.hostNetwork ? isNodeAddress : status.ip === ip;
      if (matches && this.inSandbox(status.id).some((c) => c.status.state === 'running' && !c.program)) return true;
    }
    return false;
  }

  /** Whether the pod with this address stands in for a webhook's server and serves. Undefined if there is no such pod. */
  servesWebhookAt(ip: string, isNodeAddress: boolean): boolean | undefined {
    const servers = this.readySandboxes().filter(
      ({ config, status }) =>
        config.annotations[webhookAnnotation] === 'true' && (config.hostNetwork ? isNodeAddress : status.ip === ip),
    );
    return servers.length === 0 ? undefined : servers.some(({ status }) => areAllServing(this.inSandbox(status.id)));
  }

  /** Simulates a reboot: all processes exit, but their records remain. */
  reboot(): void {
    for (const container of this.containers.values())
      if (container.status.state === 'running') this.end(container, rebootExitCode);
    for (const sandbox of this.sandboxes.values()) this.stopSandboxRecord(sandbox);
  }

  async version() {
    return { runtimeName: 'hollow', runtimeVersion: '1.0.0' };
  }

  async runPodSandbox(config: cri.PodSandboxConfig): Promise<string> {
    if (!this.pool && !config.hostNetwork)
      throw new RuntimeError('Unavailable', 'container runtime network not ready: cni plugin not initialized');
    const id = randomHex(this.env.random, idHexDigits);
    this.sandboxes.set(id, {
      config,
      status: {
        id,
        metadata: config.metadata,
        state: 'ready',
        createdAt: this.env.clock.now(),
        ip: config.hostNetwork ? '' : (this.pool as AddressPool).allocate(),
        labels: config.labels,
        annotations: config.annotations,
      },
    });
    return id;
  }

  async stopPodSandbox(podSandboxId: string): Promise<void> {
    const sandbox = this.sandboxes.get(podSandboxId);
    if (!sandbox) return;
    for (const container of this.inSandbox(podSandboxId))
      if (container.status.state === 'running') this.kill(container);
    this.stopSandboxRecord(sandbox);
  }

  async removePodSandbox(podSandboxId: string): Promise<void> {
    await this.stopPodSandbox(podSandboxId);
    for (const container of this.inSandbox(podSandboxId)) await this.removeContainer(container.status.id);
    this.sandboxes.delete(podSandboxId);
  }

  async listPodSandboxes(): Promise<cri.PodSandboxStatus[]> {
    return [...this.sandboxes.values()].map((sandbox) => ({ ...sandbox.status }));
  }

  async createContainer(podSandboxId: string, config: cri.ContainerConfig): Promise<string> {
    const sandbox = this.sandboxes.get(podSandboxId);
    if (!sandbox) throw new RuntimeError('NotFound', `failed to find sandbox id "${podSandboxId}": not found`);
    if (sandbox.status.state !== 'ready')
      throw new RuntimeError('FailedPrecondition', `sandbox container "${podSandboxId}" is not running`);
    const image = this.images.status(config.image);
    if (!image) throw new RuntimeError('NotFound', `image "${config.image}": not found`);
    for (const other of this.inSandbox(podSandboxId)) {
      const { name, attempt } = other.config.metadata;
      if (name === config.metadata.name && attempt === config.metadata.attempt)
        throw new RuntimeError(
          'AlreadyExists',
          `failed to reserve container name "${name}_${attempt}": name is reserved for "${other.status.id}"`,
        );
    }
    const id = randomHex(this.env.random, idHexDigits);
    const status: cri.ContainerStatus = {
      id,
      podSandboxId,
      metadata: config.metadata,
      state: 'created',
      createdAt: this.env.clock.now(),
      startedAt: 0,
      finishedAt: 0,
      exitCode: 0,
      reason: '',
      message: '',
      image: image.repoTags[0] ?? config.image,
      imageRef: image.repoDigests[0] ?? image.id,
      labels: config.labels,
      annotations: config.annotations,
      pid: 0,
    };
    const program = containerTiming(sandbox) ? undefined : this.hosting?.programFor(config.image);
    this.containers.set(id, { ...newContainer(config, status), program });
    return id;
  }

  async startContainer(containerId: string, options?: cri.StartOptions): Promise<void> {
    const container = this.container(containerId);
    const { status } = container;
    const sandbox = this.sandboxes.get(status.podSandboxId);
    const timing = sandbox && containerTiming(sandbox, options?.kind);
    if (timing && timing.kind !== 'init') await this.untilLaunched(timing, options?.signal);
    if (status.state !== 'created')
      throw new RuntimeError('FailedPrecondition', `container "${containerId}" is in ${status.state} state`);
    container.startOptions = options;
    container.timing = timing;
    status.state = 'running';
    status.startedAt = this.env.clock.now();
    status.pid = this.nextPid++;
    this.publish('started', container);
    if (container.program) return this.startHosted(container, container.program);
    if (timing) this.timed.run(container, timing);
    else this.commands.start(container);
  }

  async simulatedProbe(containerId: string): Promise<boolean | undefined> {
    const container = this.containers.get(containerId);
    return container?.timing && isServing(container);
  }

  onProbeChange(containerId: string, callback: ProbeListener): (() => void) | undefined {
    const container = this.containers.get(containerId);
    if (!container || container.program) return undefined;
    container.probeListeners.add(callback);
    return () => container.probeListeners.delete(callback);
  }

  async stopContainer(containerId: string, timeoutSeconds: number): Promise<void> {
    const container = this.containers.get(containerId);
    if (!container || container.status.state === 'exited') return;
    if (container.status.state === 'created') {
      this.kill(container);
      return;
    }
    if (timeoutSeconds <= 0) {
      this.kill(container);
      return;
    }
    const exitsAtOnce = !container.ignoresTerm && !container.terminate;
    if (exitsAtOnce) {
      this.end(container, 0);
      return;
    }
    await new Promise<void>((resolve) => {
      const cancel = this.env.clock.after(timeoutSeconds * 1000, () => this.kill(container));
      container.onExit.push(() => {
        cancel();
        resolve();
      });
      container.terminate?.();
    });
  }

  async removeContainer(containerId: string): Promise<void> {
    const container = this.containers.get(containerId);
    if (!container) return;
    if (container.status.state === 'running') this.kill(container);
    container.log.close(this.env.clock.now());
    this.containers.delete(containerId);
    this.publish('deleted', container);
  }

  async listContainers(): Promise<cri.ContainerStatus[]> {
    return [...this.containers.values()].map((container) => ({ ...container.status }));
  }

  async containerStatus(containerId: string): Promise<cri.ContainerStatus> {
    return { ...this.container(containerId).status };
  }

  async containerConfig(containerId: string): Promise<cri.ContainerConfig> {
    return this.container(containerId).config;
  }

  async updateContainerResources(containerId: string, resources: cri.LinuxContainerResources): Promise<void> {
    const container = this.container(containerId);
    container.config = { ...container.config, resources: { ...container.config.resources, ...resources } };
  }

  async execSync(containerId: string, command: string[], timeoutSeconds: number): Promise<cri.ExecResult> {
    const container = this.running(containerId);
    if (container.timing) return this.runTimedHook(container, command, timeoutSeconds);
    const result = this.commands.exec(container, command);
    if (result.sleeps && timeoutSeconds > 0 && result.sleeps > timeoutSeconds * 1000) throw timedOut(timeoutSeconds);
    const encode = (text: string) => new TextEncoder().encode(text);
    // An unsupported command succeeds: probes and hooks must not fail merely because the node is hollow.
    if (!result.ok)
      return { stdout: new Uint8Array(), stderr: encode(`${noticeAbout(result.construct)}\n`), exitCode: 0 };
    return { stdout: encode(result.stdout), stderr: encode(result.stderr), exitCode: result.exitCode };
  }

  async exec(containerId: string, options: cri.ExecOptions): Promise<cri.Process> {
    const container = this.running(containerId);
    const program = this.hosting?.commandFor?.(container.config.image, execProgramName(options.command));
    if (program) return execHosted(program, await this.execHost(containerId), options);
    const result = this.commands.exec(container, options.command);
    if (!result.ok) return cannotRun(options.command, result.construct);
    if (result.sleeps > 0) return cannotRun(options.command, '"sleep" in an exec session');
    const interactive = options.command.length === 1 && result.exitCode === 0 && result.stdout === '';
    if (interactive && (options.stdin || options.tty)) return cannotRun(options.command);
    return finishedProcess(result.stdout, result.stderr, result.exitCode);
  }

  async attach(containerId: string): Promise<cri.Process> {
    this.running(containerId);
    return cannotRun(['attach']);
  }

  async portForward(podSandboxId: string, port: number): Promise<Duplex> {
    const sandbox = this.sandboxes.get(podSandboxId);
    if (!sandbox) throw new RuntimeError('NotFound', `failed to find sandbox id "${podSandboxId}": not found`);
    const network = this.hosting?.loaded?.network;
    if (network) return network.dial(network.namespaceOf(sandbox), '127.0.0.1', port);
    throw new RuntimeError('Unavailable', `cannot connect to port ${port}: ${noTrafficNotice}`);
  }

  logs(containerId: string, options: cri.LogOptions): AsyncIterable<cri.LogLine> {
    return this.container(containerId).log.read(options);
  }

  events(signal: AbortSignal): AsyncIterable<cri.ContainerEvent> {
    return this.stream.subscribe(signal);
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
    return [...this.containers.values()]
      .filter((container) => container.status.state === 'running')
      .map((container) => ({
        containerId: container.status.id,
        podUid: this.podUidOf(container),
        cpuUsageNanos: 0,
        memoryWorkingSetBytes: 0,
      }));
  }

  private async untilLaunched({ launchedAt }: ContainerTiming, signal: AbortSignal | undefined): Promise<void> {
    const remaining = launchedAt - this.env.clock.now();
    if (remaining > 0) await sleep(this.env.clock, remaining, signal);
  }

  /** Takes as long as the command sleeps, unless the timeout or the container's exit comes first. */
  private async runTimedHook(container: Container, command: string[], timeoutSeconds: number): Promise<cri.ExecResult> {
    const sleepMs = sleepTimeOf(command, container.config.envs);
    const limitMs = timeoutSeconds > 0 ? timeoutSeconds * 1000 : Number.MAX_SAFE_INTEGER;
    const exitCode = await new Promise<number>((resolve, reject) => {
      const cancel = this.env.clock.after(Math.min(sleepMs, limitMs), () => {
        if (sleepMs > limitMs) reject(timedOut(timeoutSeconds));
        else resolve(0);
      });
      container.onExit.push(cancel, () => resolve(killedExitCode));
    });
    return { stdout: new Uint8Array(), stderr: new Uint8Array(), exitCode };
  }

  /** Resolves when the program has started or the container has exited. */
  private startHosted(container: Container, program: HostedContainers[string]): Promise<void> {
    const exited = new AbortController();
    const { signal } = exited;
    const exit = (code: number, signalNumber?: number) => this.end(container, code, signalNumber);
    const log = (line: string) => {
      if (!signal.aborted) container.log.append(this.env.clock.now(), 'stdout', `${line}\n`);
    };
    const fail = (error: unknown) => {
      log(messageOf(error));
      exit(1);
    };
    const start = async () => {
      const hosted = await this.hosting?.load();
      const sandbox = this.sandboxes.get(container.status.podSandboxId);
      if (!hosted || !sandbox || signal.aborted) return;
      const host = hosted.containerHost({ sandbox, config: container.config, signal, log, exit, fail });
      container.terminate = () => host.kill(SIGTERM);
      await program(host);
    };
    return new Promise((resolve) => {
      container.onExit.push(() => exited.abort(), resolve);
      start().then(resolve, fail);
    });
  }

  private async execHost(containerId: string): Promise<ContainerHost> {
    const hosted = await this.hosting!.load();
    const container = this.running(containerId);
    if (container.execHost) return container.execHost;
    const exited = new AbortController();
    container.onExit.push(() => exited.abort());
    const sandbox = this.sandboxes.get(container.status.podSandboxId)!;
    // A command has its own output and exit code.
    const unused = { log() {}, exit() {}, fail() {} };
    container.execHost = hosted.containerHost({ sandbox, config: container.config, signal: exited.signal, ...unused });
    return container.execHost;
  }

  private kill(container: Container): void {
    this.end(container, killedExitCode, SIGKILL);
  }

  private end(container: Container, exitCode: number, signal?: number): void {
    if (container.status.state === 'exited') return;
    container.timer?.();
    container.timer = undefined;
    const { status } = container;
    status.state = 'exited';
    status.exitCode = exitCode;
    if (signal !== undefined) status.signal = signal;
    status.reason = exitCode === 0 ? 'Completed' : 'Error';
    status.finishedAt = this.env.clock.now();
    status.pid = 0;
    container.log.close(status.finishedAt);
    for (const done of container.onExit.splice(0)) done();
    this.publish('stopped', container);
  }

  private stopSandboxRecord(sandbox: Sandbox): void {
    if (sandbox.status.state === 'notready') return;
    sandbox.status.state = 'notready';
    if (sandbox.status.ip) this.pool?.release(sandbox.status.ip);
    sandbox.status.ip = '';
    this.stream.publish({
      type: 'sandbox-stopped',
      podSandboxId: sandbox.status.id,
      containerId: '',
      podUid: sandbox.config.metadata.uid,
    });
  }

  private publish(type: cri.ContainerEvent['type'], container: Container): void {
    const { id, podSandboxId, pid, exitCode, state } = container.status;
    this.stream.publish({
      type,
      podSandboxId,
      containerId: id,
      podUid: this.podUidOf(container),
      ...(state === 'running' ? { pid } : {}),
      ...(type === 'stopped' ? { exitCode } : {}),
    });
    if (type !== 'deleted') this.onServingChange?.(this.podUidOf(container));
  }

  private podUidOf({ status }: Container): string {
    return this.sandboxes.get(status.podSandboxId)?.config.metadata.uid ?? '';
  }

  private inSandbox(podSandboxId: string): Container[] {
    return [...this.containers.values()].filter((container) => container.status.podSandboxId === podSandboxId);
  }

  private container(containerId: string): Container {
    const container = this.containers.get(containerId);
    if (!container)
      throw new RuntimeError('NotFound', `an error occurred when try to find container "${containerId}": not found`);
    return container;
  }

  private running(containerId: string): Container {
    const container = this.container(containerId);
    if (container.status.state !== 'running')
      throw new RuntimeError('FailedPrecondition', `container not running (${containerId})`);
    return container;
  }
}
