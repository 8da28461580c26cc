// The container lifecycle on a v86 node. Containers are started by the agent or by crun and stopped with signals.
// A container's agent stream lasts as long as its process: STARTED reports the start and the result reports the exit,
// so nothing polls.

import type { Env } from '../../../base/env/env.ts';
import { randomHex } from '../../../base/env/random.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { EventStream } from '../../../kubernetes/cri/event-stream.ts';
import { type ContainerConfig, type LinuxContainerResources, RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { ImageStore } from '../../image-store/image-store.ts';
import { imageUser } from '../../image-store/image-user.ts';
import { type Agent, exitCodeOf } from '../../machine/agent.ts';
import type { AgentStream } from '../../machine/agent-stream.ts';
import { setGuestDate } from '../../machine/time/guest-date.ts';
import { makeBundle, removeBundle } from './bundle.ts';
import { type Container, idHexDigits, linkToLog, logsOf } from './container.ts';
import { Amd64Emulation } from './emulation.ts';
import { mountImages, unmountImages } from './image-mounts.ts';
import { cgroupFiles, launchKeys } from './launch.ts';
import type { PackageAccess } from './package-access.ts';
import type { PodSandboxRecord } from './pod-sandboxes.ts';
import { seccompOf } from './seccomp.ts';
import { signalNumber, waitForSignalHandler } from './signal-handlers.ts';
import { containerSpec, userOf } from './spec.ts';

const SIGKILL = 9;
const killedExitCode = 128 + SIGKILL;
const startErrorExitCode = 128;
const noGracePeriod = 0;
const leadingTimestamp = /^\d{4}-\d\d-\d\dT\S+ /;
const leadingTag = /^\[\S+\]\s*/;

interface Exit {
  exitCode: number;
  signal?: number;
  outOfMemory?: boolean;
}

export class Containers {
  private readonly env: Env;
  private readonly agent: Agent;
  private readonly images: ImageStore;
  private readonly events: EventStream;
  private readonly agentSeccomp: boolean;
  private readonly emulation: Amd64Emulation;
  private readonly packages: PackageAccess | undefined;
  private readonly all = new Map<string, Container>();

  constructor(
    env: Env,
    agent: Agent,
    images: ImageStore,
    events: EventStream,
    agentSeccomp: boolean,
    packages?: PackageAccess,
  ) {
    this.env = env;
    this.agent = agent;
    this.images = images;
    this.events = events;
    this.agentSeccomp = agentSeccomp;
    this.packages = packages;
    this.emulation = new Amd64Emulation(agent, images);
  }

  list(): Container[] {
    return [...this.all.values()];
  }

  of(podSandbox: PodSandboxRecord): Container[] {
    return this.list().filter((container) => container.podSandbox === podSandbox);
  }

  get(id: string): Container | undefined {
    return this.all.get(id);
  }

  find(id: string): Container {
    const container = this.all.get(id);
    if (!container)
      throw new RuntimeError('NotFound', `an error occurred when try to find container "${id}": not found`);
    return container;
  }

  findRunning(id: string): Container & { stream: AgentStream } {
    const container = this.find(id);
    if (container.status.state !== 'running' || !container.stream)
      throw new RuntimeError(
        'FailedPrecondition',
        `container is in CONTAINER_${container.status.state.toUpperCase()} state`,
      );
    return container as Container & { stream: AgentStream };
  }

  /** The process whose namespace a debugging container joins. */
  private pidOfTarget({ processesOf }: ContainerConfig): number | undefined {
    return typeof processesOf === 'object' ? this.findRunning(processesOf.containerId).status.pid : undefined;
  }

  private checkNameIsFree(podSandbox: PodSandboxRecord, { name, attempt }: ContainerConfig['metadata']): void {
    const holder = this.of(podSandbox).find(
      ({ config }) => config.metadata.name === name && config.metadata.attempt === attempt,
    );
    if (!holder) return;
    const pod = podSandbox.config.metadata;
    const fullName = `${name}_${pod.name}_${pod.namespace}_${pod.uid}_${attempt}`;
    throw new RuntimeError(
      'AlreadyExists',
      `failed to reserve container name "${fullName}": name is reserved for "${holder.status.id}"`,
    );
  }

  async create(podSandbox: PodSandboxRecord, config: ContainerConfig, wantedId?: string): Promise<string> {
    if (podSandbox.status.state !== 'ready')
      throw new RuntimeError('FailedPrecondition', `sandbox container "${podSandbox.status.id}" is not running`);
    this.checkNameIsFree(podSandbox, config.metadata);

    const image = await this.images.get(config.image);
    if (!image)
      throw new RuntimeError(
        'NotFound',
        `failed to resolve image "${config.image}": image "${config.image}": not found`,
      );
    const isAmd64 = await this.emulation.prepareImage(image);
    const { runAsUser } = config.securityContext;
    const imageWithUser =
      runAsUser === undefined ? image : { ...image, config: { ...image.config, User: String(runAsUser) } };
    const user = userOf(config, await imageUser(this.agent, imageWithUser));

    const id = wantedId ?? randomHex(this.env.random, idHexDigits);
    const bundle = `/run/containers/${id}`;
    const cgroup = `${podSandbox.config.cgroupParent}/${id}`;
    const logs = `${logsOf(podSandbox)}/${config.metadata.name}`;
    const seccomp = await seccompOf(this.agent, config);
    const pausePid = this.pidOfTarget(config) ?? podSandbox.pausePid;
    const container: Container = {
      status: {
        id,
        podSandboxId: podSandbox.status.id,
        metadata: config.metadata,
        state: 'created',
        createdAt: this.env.clock.now(),
        startedAt: 0,
        finishedAt: 0,
        exitCode: 0,
        reason: '',
        message: '',
        image: config.image,
        imageRef: this.images.referenceOf(image, config.image),
        labels: config.labels,
        annotations: config.annotations,
        pid: 0,
      },
      config,
      podSandbox,
      image,
      user,
      bundle,
      cgroup,
      log: `${logs}/${config.metadata.attempt}.log`,
      launch: [],
      killed: false,
    };
    this.all.set(id, container); // reserves the name
    try {
      const { mounts, references } = await mountImages(this.agent, this.images, bundle, config.mounts);
      if (references.length > 0) container.status.mountedImageRefs = references;
      const packageMounts = await this.packages?.mountsFor(image.config, mounts);
      if (packageMounts) mounts.push(...packageMounts);
      const spec = containerSpec({
        config: { ...config, mounts },
        image: image.config,
        user,
        hostname: podSandbox.hostname,
        cgroup,
        podSandbox: podSandbox.directory,
        hostNetwork: podSandbox.config.hostNetwork,
        hostIpc: podSandbox.config.hostIpc ?? false,
        seccomp,
        pausePid,
      });
      container.launch = seccomp && !this.agentSeccomp ? [] : launchKeys(spec);
      const logSteps = [
        ['mkdir', logs, '755'],
        ['file', container.log, '640', ''],
        ['symlink', container.log, linkToLog(container)],
      ];
      await this.agent.batch([...makeBundle(bundle, image, spec), ...logSteps.flat()]);
      if (isAmd64 || (await this.emulation.prepareCommand(container))) container.status.emulated = true;
    } catch (error) {
      this.all.delete(id);
      await this.agent.batch([...unmountImages(bundle, config.mounts), ...removeBundle(bundle, id)]).catch(() => {});
      if (error instanceof RuntimeError) throw error;
      throw new RuntimeError('Internal', `failed to create containerd container: ${messageOf(error)}`);
    }
    return id;
  }

  async start(id: string): Promise<void> {
    const container = this.find(id);
    const { status, config } = container;
    if (status.state !== 'created')
      throw new RuntimeError(
        'FailedPrecondition',
        `container is already in CONTAINER_${status.state.toUpperCase()} state`,
      );
    const items = ['container', 'id', id, 'bundle', container.bundle, 'log', container.log, 'cgroup', container.cgroup];
    if (config.tty) items.push('tty', '1');
    if (config.stdin) items.push('stdin', '1');
    if (config.stdinOnce) items.push('once', '1');
    // Log timestamps come from the guest's clock, so sync it with the cluster's, which may have been fast-forwarded.
    setGuestDate(this.agent, this.env.clock);
    const stream = this.agent.open([...items, ...container.launch.splice(0)], 'started');
    try {
      const started = await stream.started;
      status.pid = Number(started.get('pid') ?? 0);
    } catch (error) {
      status.state = 'exited';
      status.startedAt = this.env.clock.now();
      status.finishedAt = status.startedAt;
      status.exitCode = startErrorExitCode;
      status.reason = 'StartError';
      status.message = `failed to create containerd task: failed to create shim task: OCI runtime create failed: ${crunMessage(messageOf(error))}: unknown`;
      throw new RuntimeError('Internal', status.message);
    }
    status.state = 'running';
    status.startedAt = this.env.clock.now();
    container.stream = stream;
    this.events.publish({
      type: 'started',
      podSandboxId: status.podSandboxId,
      containerId: id,
      podUid: container.podSandbox.config.metadata.uid,
      pid: status.pid,
    });
    container.ended = stream.result.then(
      (end) =>
        container.programExitCode !== undefined
          ? this.exited(container, { exitCode: container.programExitCode })
          : this.exited(container, {
              exitCode: exitCodeOf(end),
              signal: Number(end.get('signal') ?? 0),
              outOfMemory: end.get('oom') === '1',
            }),
      () => this.exited(container, { exitCode: killedExitCode, signal: SIGKILL }),
    );
  }

  private exited(container: Container, { exitCode, signal = 0, outOfMemory = false }: Exit): void {
    const { status } = container;
    status.state = 'exited';
    status.finishedAt = Math.max(this.env.clock.now(), status.startedAt);
    status.exitCode = exitCode;
    if (signal > 0) status.signal = signal;
    const endedByOomKill = exitCode === killedExitCode && !container.killed;
    // As in Docker, the kill of any one process counts, even if the container outlived it.
    if (outOfMemory && (endedByOomKill || container.config.singleProcessOomKill)) status.reason = 'OOMKilled';
    else status.reason = exitCode === 0 ? 'Completed' : 'Error';
    status.pid = 0;
    delete container.stream;
    this.events.publish({
      type: 'stopped',
      podSandboxId: status.podSandboxId,
      containerId: status.id,
      podUid: container.podSandbox.config.metadata.uid,
      exitCode,
    });
  }

  async stop(container: Container, timeoutSeconds: number): Promise<void> {
    if (container.status.state === 'created') {
      container.status.state = 'exited';
      container.status.finishedAt = this.env.clock.now();
      container.status.exitCode = killedExitCode;
      container.status.reason = 'Error';
    }
    const { stream, ended } = container;
    if (!stream || !ended) return;
    if (timeoutSeconds > 0) {
      const { clock } = this.env;
      const signal = signalNumber(container.config.stopSignal ?? container.image.config.StopSignal);
      const end = monotonic(clock) + timeoutSeconds * 1000;
      if (container.terminate) container.terminate();
      else {
        const halfGracePeriodMs = (timeoutSeconds * 1000) / 2;
        // An init waits in sigtimedwait(2), during which /proc shows neither a handler nor a blocked signal.
        if (!container.config.init)
          await waitForSignalHandler({ agent: this.agent, clock }, container.status, signal, halfGracePeriodMs);
        container.stream?.control('signal', 'number', String(signal));
      }
      let cancel = () => {};
      const timedOut = new Promise<void>((resolve) => {
        cancel = clock.after(Math.max(0, end - monotonic(clock)), resolve);
      });
      await Promise.race([ended, timedOut]);
      cancel();
    }
    if (container.stream) {
      container.killed = true;
      stream.control('kill');
    }
    await ended;
  }

  async remove(container: Container): Promise<void> {
    await this.stop(container, noGracePeriod);
    const { status, bundle, cgroup, log } = container;
    if (!this.all.delete(status.id)) return;
    await this.agent.batch([
      ...unmountImages(bundle, container.config.mounts),
      ...removeBundle(bundle, status.id),
      ...['remove', log, 'remove', `${log}.1`, 'remove', linkToLog(container)],
    ]);
    await this.agent.batch(['rmdir', `/sys/fs/cgroup${cgroup}`]).catch(() => {}); // it may never have started
    this.events.publish({
      type: 'deleted',
      podSandboxId: status.podSandboxId,
      containerId: status.id,
      podUid: container.podSandbox.config.metadata.uid,
    });
  }

  async update(container: Container, resources: LinuxContainerResources): Promise<void> {
    const base = `/sys/fs/cgroup${container.cgroup}`;
    const steps = cgroupFiles(resources).flatMap(([name, value]) => ['file', `${base}/${name}`, '644', value]);
    container.config.resources = { ...container.config.resources, ...resources };
    if (container.stream) await this.agent.batch(steps);
  }
}

/** crun's error message without its timestamp. */
function crunMessage(text: string): string {
  const last = text.split('\n').filter(Boolean).at(-1) ?? text;
  const message = last.replace(leadingTimestamp, '').replace(leadingTag, '');
  return `crun create failed: ${message}`;
}
