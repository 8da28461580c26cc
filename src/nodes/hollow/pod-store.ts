// The hollow runtime's records of sandboxes and containers. Each change of state happens here, with its CRI event.
// Invariants: a stopped sandbox has no IP; a container's state only moves forward, from created to running to exited.

import type { Env } from '../../base/env/env.ts';
import { randomHex } from '../../base/env/random.ts';
import { webhookAnnotation } from '../../kubernetes/api/helpers/simulated-timing.ts';
import { EventStream } from '../../kubernetes/cri/event-stream.ts';
import type * as cri from '../../kubernetes/cri/runtime.ts';
import { RuntimeError } from '../../kubernetes/cri/runtime.ts';
import { AddressPool } from './addresses.ts';
import { type Container, killedExitCode, newContainer, SIGKILL } from './container.ts';
import type { Sandbox, Sandboxes } from './hosting.ts';
import { areAllServing } from './timing.ts';

const idHexDigits = 64;

export class PodStore implements Sandboxes {
  readonly sandboxes = new Map<string, Sandbox>();
  readonly containers = new Map<string, Container>();
  readonly events = new EventStream();
  podCidr = '';
  private readonly env: Env;
  private readonly onServingChange: (podUid: string) => void;
  private pool: AddressPool | undefined;
  private nextPid = 1000;

  constructor(env: Env, onServingChange: (podUid: string) => void) {
    this.env = env;
    this.onServingChange = onServingChange;
  }

  /** Sets the pod CIDR. Existing sandboxes keep their IPs. */
  usePodCidr(cidr: string): void {
    if (cidr === this.podCidr) return;
    this.pool = new AddressPool(cidr);
    this.podCidr = cidr;
  }

  addSandbox(config: cri.PodSandboxConfig): string {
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

  restoreSandbox({ config, status }: Sandbox): void {
    this.sandboxes.set(status.id, { config, status: { ...status } });
    if (status.ip) this.pool?.reserve(status.ip);
  }

  /** Releases its IP. The caller has ended its containers. */
  stopSandbox(sandbox: Sandbox): void {
    if (sandbox.status.state === 'notready') return;
    sandbox.status.state = 'notready';
    if (sandbox.status.ip) this.pool?.release(sandbox.status.ip);
    sandbox.status.ip = '';
    this.events.publish({
      type: 'sandbox-stopped',
      podSandboxId: sandbox.status.id,
      containerId: '',
      podUid: sandbox.config.metadata.uid,
    });
  }

  removeSandbox(podSandboxId: string): void {
    this.sandboxes.delete(podSandboxId);
  }

  /** Throws AlreadyExists if the sandbox has a container of this name and attempt. */
  addContainer(podSandboxId: string, config: cri.ContainerConfig, image: cri.Image): Container {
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
    const container = newContainer(config, status);
    this.containers.set(id, container);
    return container;
  }

  restoreContainer(container: Container): void {
    this.containers.set(container.status.id, container);
    this.nextPid = Math.max(this.nextPid, container.status.pid + 1);
  }

  markRunning(container: Container): void {
    const { status } = container;
    status.state = 'running';
    status.startedAt = this.env.clock.now();
    status.pid = this.nextPid++;
    this.publish('started', container);
  }

  kill(container: Container): void {
    this.end(container, killedExitCode, SIGKILL);
  }

  end(container: Container, exitCode: number, signal?: number): void {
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

  removeContainer(container: Container): void {
    if (container.status.state === 'running') this.kill(container);
    container.log.close(this.env.clock.now());
    this.containers.delete(container.status.id);
    this.publish('deleted', container);
  }

  private publish(type: cri.ContainerEvent['type'], container: Container): void {
    const { id, podSandboxId, pid, exitCode, state } = container.status;
    this.events.publish({
      type,
      podSandboxId,
      containerId: id,
      podUid: this.podUidOf(container),
      ...(state === 'running' ? { pid } : {}),
      ...(type === 'stopped' ? { exitCode } : {}),
    });
    if (type !== 'deleted') this.onServingChange(this.podUidOf(container));
  }

  /** Throws NotFound. */
  sandbox(podSandboxId: string): Sandbox {
    const sandbox = this.sandboxes.get(podSandboxId);
    if (!sandbox) throw new RuntimeError('NotFound', `failed to find sandbox id "${podSandboxId}": not found`);
    return sandbox;
  }

  sandboxOf({ status }: Container): Sandbox | undefined {
    return this.sandboxes.get(status.podSandboxId);
  }

  readySandboxes(): Sandbox[] {
    return [...this.sandboxes.values()].filter(({ status }) => status.state === 'ready');
  }

  podUidOf(container: Container): string {
    return this.sandboxOf(container)?.config.metadata.uid ?? '';
  }

  inSandbox(podSandboxId: string): Container[] {
    return [...this.containers.values()].filter((container) => container.status.podSandboxId === podSandboxId);
  }

  /** Throws NotFound. */
  container(containerId: string): Container {
    const container = this.containers.get(containerId);
    if (!container)
      throw new RuntimeError('NotFound', `an error occurred when try to find container "${containerId}": not found`);
    return container;
  }

  /** Throws NotFound or FailedPrecondition. */
  running(containerId: string): Container {
    const container = this.container(containerId);
    if (container.status.state !== 'running')
      throw new RuntimeError('FailedPrecondition', `container not running (${containerId})`);
    return container;
  }

  /** Whether all of its containers serve requests. */
  serves({ status }: Sandbox): boolean {
    return areAllServing(this.inSandbox(status.id));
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
    return servers.length === 0 ? undefined : servers.some((sandbox) => this.serves(sandbox));
  }
}
