// The containers of `docker run` and of build steps. They use the node's runtime code with separate state, as Docker
// uses its own containerd namespace, so the kubelet neither sees nor collects them.

import { sleep } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import { randomHex } from '../../base/env/random.ts';
import { since } from '../../base/lib/async/date-steps.ts';
import { Serial } from '../../base/lib/async/serial.ts';
import { streamOf } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Process } from '../../kubernetes/cri/runtime.ts';
import type { TemporaryMount } from '../image-builder/host.ts';
import type { ImageSource } from '../image-store/bundled-registry.ts';
import { packEntries } from '../image-store/file-tree.ts';
import type { ImageStore } from '../image-store/image-store.ts';
import type { OciImage } from '../image-store/oci-image.ts';
import { type Agent, inBackground } from '../machine/agent.ts';
import type { Container } from '../v86/containers/container.ts';
import { asProcess } from '../v86/containers/process.ts';
import { signalNumber } from '../v86/containers/signal-handlers.ts';
import type { V86Runtime } from '../v86/runtime.ts';
import { type ContainerOptions, type ContainerRecord, isActive, usesVolume } from './api.ts';
import {
  chooseName,
  containerConfig,
  effectiveConfig,
  parseSignal,
  sandboxConfig,
  sigkill,
  validateContainer,
} from './container-config.ts';
import type { EgressMonitor } from './egress.ts';
import { monitorHealth } from './health.ts';
import { type ContainerEvidence, liveEvidence } from './inspection.ts';
import { checkLinks, resolveLinks } from './links.ts';
import { ContainerMounts, type MountNode } from './mounts.ts';
import type { DockerdNetworks } from './network.ts';
import { assignPorts, publishPorts } from './ports.ts';
import { RemovedContainers } from './removed.ts';
import { cpuWeightSteps } from './resources.ts';

export interface DockerdContainer {
  record: ContainerRecord;
  runtime: Container;
  storage: ContainerMounts;
  /** Resolves when it has exited without a restart to follow, and its ports are closed. */
  exited?: Promise<void>;
  /** Resolves when the pending restart has happened or was cancelled. */
  resumed?: Promise<unknown>;
  /** Suspends the restart policy until the next start. */
  halt?: AbortController;
  cleanUp(): Promise<void>;
}

interface ContainerNode extends MountNode {
  env: Env;
  store: ImageStore;
  source: ImageSource;
  runtime: V86Runtime;
  networks: DockerdNetworks;
}

const maxContainers = 100;
const idHexDigits = 64;
const noGracePeriod = 0;
/** Docker's restart delay doubles, and starts over after a run that lasted `resetAfter`. In ms. */
const backoff = { first: 100, max: 60_000, resetAfter: 10_000 };

/** `inspect` prints a name as "/web", and Docker accepts that form too. */
const withoutLeadingSlash = (name: string) => name.replace(/^\/(?=.)/, '');

export class DockerdContainers {
  readonly agent: Agent;
  readonly egress: EgressMonitor;
  private readonly node: ContainerNode;
  private readonly all = new Set<DockerdContainer>();
  /** Orders the changes to containers and networks. */
  readonly changes = new Serial();
  readonly removed = new RemovedContainers(this.changes);
  /** The layers of the last removed container stay unpacked, because the next one usually needs them. */
  private releaseIdleLayers: (() => Promise<void>) | undefined;

  constructor(node: ContainerNode) {
    this.node = node;
    this.agent = node.agent;
    this.egress = node.networks.egress;
  }

  /** Newest first, without the containers of build steps. */
  list(): DockerdContainer[] {
    return [...this.all].filter(({ record }) => record.imageId).reverse();
  }

  records(): ContainerRecord[] {
    return this.list().map(({ record }) => record);
  }

  find(reference: string): DockerdContainer {
    const byId = this.list().filter(({ record }) => reference && record.status.id.startsWith(reference));
    const named = this.list().find(({ record }) => record.name === withoutLeadingSlash(reference));
    if (!named && byId.length > 1) throw new Error(`multiple IDs found with provided prefix: ${reference}`);
    const found = named ?? byId[0];
    if (!found) throw new Error(`No such container: ${reference}`);
    return found;
  }

  findRunning(reference: string): Container {
    const { runtime, record } = this.find(reference);
    if (record.restarting) {
      throw new Error(`Container ${runtime.status.id} is restarting, wait until the container is running`);
    }
    if (runtime.status.state !== 'running') throw new Error(`container ${runtime.status.id} is not running`);
    return runtime;
  }

  evidenceOf(id: string): ContainerEvidence {
    return this.removed.evidenceOf(id) ?? liveEvidence(this.node, this.find(id).runtime);
  }

  create(image: OciImage & { id?: string }, options: ContainerOptions, mounts: TemporaryMount[] = []) {
    return this.changes.run(async (): Promise<DockerdContainer> => {
      const { env, agent, store, source, runtime, networks } = this.node;
      if (this.all.size >= maxContainers) throw new Error(`a node may have ${maxContainers} containers: remove some`);
      const others = this.records();
      const name = chooseName(options.name, others, env);
      const config = effectiveConfig(image.document.config ?? {}, options);
      // As in BuildKit, a build step sees only the directories that earlier steps created.
      if (!image.id) delete config.Volumes;
      validateContainer(image, config, options);

      const endpoints = networks.endpoints(options.networks?.length ? options.networks : [{ name: 'bridge' }]);
      const hostNetwork = Object.hasOwn(endpoints, 'host');
      const [firstNetwork = ''] = Object.keys(endpoints);
      const { bridgeLinks, variables } = resolveLinks(name, firstNetwork, options, (reference) => {
        const target = this.find(reference);
        return { record: target.record, ip: target.runtime.podSandbox.status.ip };
      });
      if (hostNetwork) options.ports = [];
      else assignPorts(options, config, others);

      // The ID of the container, and the UID of its sandbox.
      const uid = randomHex(env.random, idHexDigits);
      const directory = `/run/docker/${uid}`;
      const storage = new ContainerMounts(this.node, options.mounts, directory);
      const release = await store.lease(`sha256:${uid}`, image.layers, { ...image.document, config }, source);
      let sandbox = '';
      const cleanUp = async () => {
        await runtime.removePodSandbox(sandbox);
        await storage.remove();
        await agent.batch(['remove', directory]);
        await this.releaseIdleLayers?.();
        this.releaseIdleLayers = release;
      };
      try {
        const container = containerConfig(`sha256:${uid}`, options, config, variables);
        // A build step fails as a whole.
        container.singleProcessOomKill = Boolean(image.id);
        for (const [index, { entries, target, readonly }] of mounts.entries()) {
          await agent.untar(`${directory}/${index}`, streamOf(await packEntries(entries)));
          container.mounts.push({ containerPath: target, hostPath: `${directory}/${index}/source`, readonly });
        }
        sandbox = await runtime.runPodSandbox(sandboxConfig(name, uid, options, hostNetwork));
        container.mounts.push(...(await storage.create()));

        const created = runtime.containers.find(await runtime.createContainer(sandbox, container, uid));
        const { status, podSandbox, user } = created;
        if (options.cpuShares) await agent.batch(cpuWeightSteps(podSandbox.config.cgroupParent, options.cpuShares));
        const record = {
          name,
          hostname: podSandbox.hostname,
          imageId: image.id ?? '',
          options,
          config,
          status,
          ip: podSandbox.status.ip,
          networks: endpoints,
          bridgeLinks,
          user,
          restartCount: 0,
          restarting: false,
        };
        const result = { record, runtime: created, storage, cleanUp };
        this.all.add(result);
        networks.add(record, podSandbox);
        return result;
      } catch (error) {
        await cleanUp();
        await this.removeAnonymousVolumes(options);
        throw error;
      }
    });
  }

  /** Starts a new or stopped container, which keeps its files and log. */
  start(container: DockerdContainer, attach: true): Promise<Process>;
  start(container: DockerdContainer): Promise<unknown>;
  start(container: DockerdContainer, attach = false): Promise<Process | undefined> {
    const { record } = container;
    const { options } = record;
    const open = () => (attach ? this.attach(container.runtime, options.stdin ?? false) : undefined);

    return this.changes.run(async () => {
      if (record.restarting && attach) throw new Error('You cannot attach to a restarting container');
      if (isActive(record)) return open();
      const running = new AbortController();
      const finish = async () => {
        running.abort();
        await container.storage.endRun();
        if (options.autoRemove) await this.remove(container).catch(() => {}); // the machine stopped
      };
      Object.assign(record, { startError: undefined, previousExit: undefined, wasStopped: false });
      try {
        checkLinks(record, this.records());
        await this.node.networks.attach(record);
        this.egress.watch(record);
        await publishPorts(this.node, record, running.signal);
        await container.storage.beginRun(container.runtime);
        record.restartCount = 0;
        container.halt = new AbortController();
        // Only the client that starts a container can end its input.
        container.runtime.config.stdinOnce = attach && !options.tty;
        // Without launch keys, crun starts the container. The attach request directly follows the start request, and
        // takes effect while crun is still setting up.
        if (attach) container.runtime.launch = [];
        const process = await this.launch(container, open);
        container.exited = this.supervise(container, container.halt.signal).then(finish);
        return process;
      } catch (error) {
        if (record.status.reason !== 'StartError') record.startError = messageOf(error);
        void finish();
        throw error;
      }
    });
  }

  attach({ status }: Container, stdin: boolean): Process {
    return asProcess(this.agent.open(['attach', 'id', status.id, 'stdin', stdin ? '1' : '0'], inBackground));
  }

  /** Starts the process and its health check. `open` is called directly after the start request. */
  private async launch({ record, runtime: container }: DockerdContainer, open?: () => Process | undefined) {
    const { runtime, env } = this.node;
    const { status } = record;
    await this.agent.batch(['remove', `/run/crun/${status.id}`]);
    // A new cgroup does not count the CPU time and the OOM kills of the last run.
    if (status.startedAt) await this.agent.batch(['rmdir', `/sys/fs/cgroup${container.cgroup}`]).catch(() => {});
    Object.assign(status, { state: 'created', exitCode: 0, reason: '', message: '' });
    container.killed = false;
    const starting = runtime.startContainer(status.id);
    const process = open?.();
    await starting;

    const { clock, ended } = container;
    const running = new AbortController();
    void ended?.then(() => {
      running.abort();
      if (record.health) record.health.status = 'unhealthy';
    });
    const exec = runtime.execSync.bind(runtime, status.id);
    if (clock) monitorHealth(record, { date: env.clock, clock, exec }, running.signal).catch(() => {}); // it exited
    return process;
  }

  /** Applies the restart policy. Resolves at the exit that no restart follows. */
  private async supervise(container: DockerdContainer, halted: AbortSignal): Promise<void> {
    const { record } = container;
    const { clock } = this.node.env;
    const { policy = 'no', maxRetries } = record.options.restart ?? {};
    const resume = async (delay: number) => {
      await sleep(clock, delay, halted);
      await this.changes.run(async () => {
        halted.throwIfAborted();
        record.previousExit = { ...record.status };
        await this.launch(container);
      });
      return true;
    };

    let delay: number | undefined;
    while (true) {
      await container.runtime.ended;
      const { exitCode, startedAt } = record.status;
      record.wasStopped = halted.aborted;
      const mayRetry = exitCode !== 0 && record.restartCount < (maxRetries || Infinity);
      if (halted.aborted || policy === 'no' || (policy === 'on-failure' && !mayRetry)) return;

      if (delay === undefined || since(clock, startedAt) >= backoff.resetAfter) delay = backoff.first;
      else delay = Math.min(delay * 2, backoff.max);
      record.restarting = true;
      record.restartCount++;
      container.resumed = resume(delay).catch(() => false); // stopped, or it cannot start
      const hasResumed = await container.resumed;
      record.restarting = false;
      if (!hasResumed) return;
    }
  }

  async stop(container: DockerdContainer, seconds: number): Promise<void> {
    const { record } = container;
    container.halt?.abort();
    await container.resumed;
    if (record.status.state === 'running') await this.node.runtime.stopContainer(record.status.id, seconds);
    await container.exited;
  }

  async kill(reference: string, signal: string): Promise<void> {
    const number = parseSignal(signal);
    const container = this.find(reference);
    if (container.record.restarting) return this.stop(container, noGracePeriod);
    const { stream } = this.findRunning(reference);
    const stopSignal = signalNumber(container.record.config.StopSignal);
    if (number === sigkill || number === stopSignal) container.halt?.abort();
    stream?.control('signal', 'number', String(number));
    if (number === sigkill) await container.exited;
  }

  rename(reference: string, wanted: string): Promise<void> {
    return this.changes.run(async () => {
      const { record } = this.find(reference);
      const name = withoutLeadingSlash(wanted);
      if (name === record.name) throw new Error('Renaming a container with the same name as its current name');
      try {
        record.name = chooseName(name, this.records(), this.node.env);
      } catch (error) {
        throw new Error(`Error when allocating new name: ${messageOf(error)}`);
      }
      for (const link of this.records().flatMap(({ bridgeLinks }) => bridgeLinks)) {
        if (link.id === record.status.id) link.name = name;
      }
    });
  }

  remove(container: DockerdContainer, anonymousVolumes = false): Promise<void> {
    const wasListed = this.all.delete(container);
    container.halt?.abort();
    const evidence = liveEvidence(this.node, container.runtime);
    if (wasListed) this.removed.add(container.record, evidence, this.node.env.clock);
    return this.changes.run(async () => {
      if (!wasListed) return;
      await this.node.networks.delete(container.record);
      await container.cleanUp();
      const { options } = container.record;
      if (anonymousVolumes || options.autoRemove) await this.removeAnonymousVolumes(options);
    });
  }

  /** Call within `changes`. */
  async removeVolume(name: string): Promise<void> {
    const users = this.list()
      .filter(({ record }) => usesVolume(record, name))
      .map(({ record }) => record.status.id);
    if (users.length > 0) throw new Error(`remove ${name}: volume is in use - [${users.join(', ')}]`);
    await this.node.volumes.remove(name);
  }

  private async removeAnonymousVolumes({ mounts = [] }: ContainerOptions): Promise<void> {
    for (const { anonymous, source = '' } of mounts) {
      if (anonymous) await this.removeVolume(source).catch(() => {}); // another container uses it
    }
  }
}
