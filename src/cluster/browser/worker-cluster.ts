// A cluster in the page, with one Web Worker per process. A node's worker runs its kubelet and kube-proxy and owns its
// machine, so killing it takes down the whole node.

import * as Comlink from 'comlink';
import { sleep } from '../../env/clock.ts';
import { dilatedClock } from '../../env/dilation/clock.ts';
import type { CpuSample } from '../../env/dilation/cpu-sample.ts';
import { Governor } from '../../env/dilation/governor.ts';
import type { Json } from '../../env/env.ts';
import { reloadAdvice } from '../../env/load-module.ts';
import type { ProcessFaults } from '../../env/process-faults.ts';
import { randomHex } from '../../env/random.ts';
import { systemRandom } from '../../env/system-random.ts';
import type { WorkerInit } from '../../env/worker/control.ts';
import { damagedPrefix, deleteIndexedDbDisks } from '../../env/worker/indexeddb-disk.ts';
import { Switchboard } from '../../env/worker/switchboard.ts';
import type { RaftRequest, RaftStatus } from '../../etcd/server/raft-debugger.ts';
import { messageOf } from '../../lib/errors.ts';
import { fileServer, fileServerHost } from '../../machine/file-server/address.ts';
import type { Underlay } from '../../network/underlay.ts';
import { canServe } from '../availability.ts';
import { BaseCluster } from '../base-cluster.ts';
import type { Cluster, EtcdRecovery } from '../cluster.ts';
import { AdjustableClock } from '../cluster-clock.ts';
import { type ClusterConfig, type NodeConfig, type WorkerNode, workerNodes } from '../config/config.ts';
import type { ClusterPki } from '../config/pki.ts';
import { adminUser, apiServerUrl, type ClusterPlan, makeCredentials, processSeed, tokenOf } from '../config/plan.ts';
import type { DockerFaults, Progress } from '../processes/process.ts';
import { type Requests, requestsTo } from '../requests.ts';
import { diskOf, volumesOf } from '../storage/names.ts';
import { WorkerPrograms } from '../user-code/user-programs.ts';
import { sitePrefix } from './site.ts';
import { spawn, spawnEmulator, spawnEtcdProxy, spawnFileServer } from './spawn-worker.ts';
import type { WorkerClusterOptions } from './worker-cluster-options.ts';
import type { WorkerProcess } from './worker-process.ts';

interface Instance {
  worker: Worker;
  remote: Comlink.Remote<WorkerProcess>;
  /** Read from `remote` once, because each property access creates a proxy that Comlink keeps track of. */
  inspect: WorkerProcess['inspect'];
  debugRaft: WorkerProcess['debugRaft'];
  /** The thread of a node's emulator. */
  emulator?: Worker;
  /** Resolves once the worker has been asked to start. */
  launched?: Promise<unknown>;
}

const apiServerHost = new URL(apiServerUrl).host;
/** The longest that nodes wait with `controlPlaneFirst`, in dilated ms. */
const maxNodeDelay = 3000;
const gracefulStopTimeoutMs = 2000;
/** In dilated ms. Limits how long a stalled engine keeps a killed node from starting. */
const powerOffTimeoutMs = 30_000;

/** Starts every process of a cluster at once; they find each other. */
export function startWorkerCluster(config: ClusterConfig, options: WorkerClusterOptions = {}): WorkerCluster {
  return new WorkerCluster(config, options);
}

export class WorkerCluster extends BaseCluster<Instance> implements Cluster {
  readonly clock: AdjustableClock;
  readonly fetch: Cluster['fetch'];
  readonly fetchEtcd: Requests['fetchEtcd'];
  readonly fetchNode: Requests['fetchNode'];
  readonly nodeShell: Cluster['nodeShell'];
  readonly programs: WorkerPrograms;
  storage: Cluster['storage'];
  bridge: Cluster['bridge'];
  nodePool: Cluster['nodePool'];
  dockerLink: Cluster['dockerLink'];
  /** Called with each request that may change something. */
  onWrite: () => void = () => {};
  /** Called with each write that bypasses the API server, as from etcdctl. */
  onEtcdWrite: () => void = () => {};
  protected readonly outside = { name: 'page', clock: dilatedClock };
  readonly #governor: Governor;
  readonly #switchboard: Switchboard;
  readonly #volumes: string;
  readonly #seed: number | undefined;
  readonly #electionId: WorkerClusterOptions['electionId'];
  readonly #localServer: WorkerClusterOptions['localServer'];
  readonly #egress: WorkerClusterOptions['egress'];
  readonly #pki: Promise<ClusterPki | undefined>;
  /** Resolves when nodes may start. */
  readonly #nodesTurn: Promise<void>;
  readonly #started = new Set<string>();
  #fileServer: Worker | undefined;

  constructor(config: ClusterConfig, options: WorkerClusterOptions) {
    super({
      config,
      credentials: makeCredentials(config, systemRandom),
      frontKey: randomHex(systemRandom, 32),
      ...(options.assets ? { assets: options.assets } : {}),
      isolated: options.isolated,
      sitePrefix,
    });
    this.#volumes = options.volumes ?? volumesOf(config.name);
    this.#seed = options.seed;
    this.#electionId = options.electionId;
    this.#localServer = options.localServer;
    this.#egress = options.egress;
    this.#pki = options.pki ?? Promise.resolve(undefined);
    this.#switchboard = new Switchboard({
      trace: (records) => this.trace.append(records),
      arrived: (process, id, record) => this.conductor.arrived(process, id, record),
      cpu: (sample) => this.#governor.report(sample),
    });
    const { fetch, fetchEtcd, fetchNode, nodeShell } = requestsTo(
      (input, init) => this.#switchboard.network.fetch(input, init),
      this.plan,
    );
    this.fetch = (path, init) => {
      const isRead = ['GET', 'HEAD'].includes(init?.method ?? 'GET');
      const isDryRun = /[?&]dryRun=All/.test(path);
      if (!isRead && !isDryRun) this.onWrite();
      return fetch(path, init);
    };
    this.fetchEtcd = (member, path, init) => {
      if (/^\/v3\/kv\/(put|deleterange|txn)/.test(path)) this.onEtcdWrite();
      return fetchEtcd(member, path, init);
    };
    this.fetchNode = fetchNode;
    this.nodeShell = nodeShell;
    this.clock = new AdjustableClock({
      broadcast: (setting) => this.#switchboard.setClock(setting),
      roundTrip: async () => (await this.fetch('/api/v1/namespaces/kube-system')).text(),
      ...(options.clockOffset === undefined ? {} : { offset: options.clockOffset }),
      ...(options.rememberClockOffset ? { remember: options.rememberClockOffset } : {}),
    });
    this.clock.subscribe(() => {
      for (const name of this.entries.keys()) this.#pause(name);
    });
    this.#governor = new Governor({
      broadcast: (tick) => {
        this.#switchboard.tick(tick);
        for (const { instance } of this.entries.values()) instance?.emulator?.postMessage(tick);
      },
      onSlowdown: (slowdown) => this.clock.noteSlowdown(slowdown),
    });
    this.programs = new WorkerPrograms({
      clock: dilatedClock,
      attach: (name) => ({ control: this.#attach(name), workerInit: this.#workerInit(name) }),
      detach: (name) => this.#detach(name),
      fetch: (url, init) => this.ask(url, init),
      server: apiServerUrl,
      token: tokenOf(this.plan, adminUser),
    });
    // After the governor has started dilated time.
    this.#switchboard.expect(apiServerHost);
    this.#offerFileServer();
    let releaseNodes = () => {};
    this.#nodesTurn = new Promise((resolve) => {
      releaseNodes = resolve;
    });
    if (options.controlPlaneFirst) dilatedClock.after(maxNodeDelay, releaseNodes);
    else releaseNodes();
    this.boot();
    // Clients wait for an API server's first start only while it can succeed.
    this.onProcesses((all) => {
      const isStarting = all.some(({ role, state }) => role === 'kube-apiserver' && state === 'starting');
      if (isStarting && canServe(this)) return;
      this.#switchboard.stopExpecting(apiServerHost);
      releaseNodes();
    });
  }

  get frontKey(): string | undefined {
    return this.plan.frontKey;
  }

  /** Adds a worker node to the running cluster. */
  addNode(node: NodeConfig): void {
    this.plan.config = { ...this.config, nodes: [...this.config.nodes, node] };
    const { name } = workerNodes(this.config).at(-1) as WorkerNode;
    this.entries.set(name, { status: { name, role: 'node', state: 'killed' } });
    this.partitions.join(name);
    this.start(name);
  }

  /** Removes the last node, but not its Node object. */
  removeNode(): void {
    const { name } = workerNodes(this.config).at(-1) as WorkerNode;
    this.faults.kill(name);
    this.entries.delete(name);
    this.processFaults.delete(name);
    this.#switchboard.setTrouble(name, {});
    for (const { a, b } of [...this.partitions.cuts]) if (a === name || b === name) this.partitions.set(a, b, false);
    const { nodes } = this.config;
    const lastWorker = nodes.findLastIndex(({ role }) => role === 'worker');
    this.plan.config = { ...this.config, nodes: nodes.toSpliced(lastWorker, 1) };
    this.notify();
  }

  async debugRaft(member: string, request: RaftRequest): Promise<RaftStatus | undefined> {
    return this.entries.get(member)?.instance?.debugRaft(request);
  }

  async inspect(process: string): Promise<Json | undefined> {
    const entry = this.entries.get(process);
    if (entry?.status.state !== 'running') return undefined;
    return entry.instance?.inspect();
  }

  /** Restarts a failed process. Its status stays 'failed' until it reports progress. */
  retry(name: string): void {
    const quietly = true;
    if (this.entries.get(name)?.status.state === 'failed') this.start(name, quietly);
  }

  /** Restarts as Linux nodes those that started hollow because the image was missing. */
  adoptAssets(assets: string): void {
    this.plan.assets = assets;
    for (const { status } of this.entries.values()) {
      // Controller managers restart too, because they install the add-ons that need Linux nodes, such as DNS.
      const installsAddons =
        !this.config.kubeadm && status.role === 'kube-controller-manager' && status.state !== 'killed';
      const isHollow = status.role === 'node' && (status.runtime === 'hollow' || status.state === 'starting');
      if (!installsAddons && !isHollow) continue;
      this.endProcess(status.name);
      // The new process replaces its predecessor and keeps the Lease.
      this.#started.delete(status.name);
      this.powerOn(status.name);
    }
  }

  async planRecovery(): Promise<EtcdRecovery> {
    const { planPageRecovery } = await import('../storage/etcd/recover-etcd.ts');
    return planPageRecovery(this, (name) => this.#workerInit(name).disk);
  }

  /** A request to any process on the cluster's network. */
  ask(url: string, init?: RequestInit): Promise<Response> {
    return this.#switchboard.network.fetch(url, init);
  }

  async stop(): Promise<void> {
    // Graceful shutdown waits for responses on the cluster's clock.
    this.clock.setPaused(false);
    this.clock.setHidden(false);
    const stops = [...this.entries.values()].map(async ({ instance, status }) => {
      if (status.state === 'running') await instance?.remote.stop().catch(() => {}); // halted below anyway
    });
    const timeout = new Promise<void>((resolve) => this.clock.clock.after(gracefulStopTimeoutMs, resolve));
    await Promise.race([Promise.all(stops), timeout]);
    this.halt();
  }

  /** Ends everything at once, as closing the page does. */
  halt(): void {
    this.programs.close();
    this.#fileServer?.terminate();
    for (const name of this.entries.keys()) this.endProcess(name);
    this.clock.close();
    this.#governor.close();
  }

  async destroy(): Promise<void> {
    await this.stop();
    const all = diskOf(this.config.name);
    // Other volumes belong to a set-aside sandbox that awaits migration.
    await deleteIndexedDbDisks(all, [`${all}disks`]);
    await deleteIndexedDbDisks(this.#volumes);
    await deleteIndexedDbDisks(damagedPrefix + all);
  }

  protected start(name: string, quietly = false): void {
    const entry = this.entries.get(name);
    if (!entry || (entry.instance && entry.status.state !== 'failed')) return;
    if (!quietly) this.update(entry, { state: 'starting' });
    if (entry.instance) return;
    const { role } = entry.status;
    const worker = (role === 'etcd' && this.config.etcd ? spawnEtcdProxy : spawn[role])(name);
    const remote = Comlink.wrap<WorkerProcess>(worker);
    const instance: Instance = { worker, remote, inspect: remote.inspect, debugRaft: remote.debugRaft };
    entry.instance = instance;
    const fail = (message: string) => {
      if (entry.instance !== instance) return;
      this.end(entry, 'failed', message);
    };
    worker.onerror = ({ message }) =>
      fail(message?.replace(/^(Uncaught )?Error: /, '') || `The worker could not be loaded. ${reloadAdvice}`);
    const control = this.#attach(name);
    const workerInit = {
      ...this.#workerInit(name),
      processFaults: this.processFaults.get(name) ?? {},
      // Only a process's first start is seeded, because a restart would repeat generated names.
      ...(this.#seed !== undefined && !this.#started.has(name) && { seed: processSeed(this.#seed, name, role) }),
      // etcd's election timeouts depend on real disk and network latency, so its clock is never sped up.
      ...(entry.status.role === 'etcd' ? { maxRate: 1 } : {}),
    };
    const progress = Comlink.proxy<Progress>((message, damage, report) => {
      if (report) return entry.instance === instance && this.noteMember(entry, report);
      const state = entry.status.state === 'failed' ? 'starting' : entry.status.state;
      // The external etcd's proxy keeps reporting its status.
      if (entry.instance === instance && (state === 'starting' || (state === 'running' && role === 'etcd')))
        this.update(entry, { state, ...(message ? { message } : {}), ...(damage && { damage }) });
    });
    const openEmulator = Comlink.proxy(async () => {
      const { port1, port2 } = new MessageChannel();
      if (entry.instance === instance) {
        instance.emulator = spawnEmulator();
        instance.emulator.onerror = (event) =>
          fail(event.message || `The emulator could not be loaded. ${reloadAdvice}`);
        instance.emulator.onmessage = ({ data }: MessageEvent<CpuSample>) => this.#governor.report(data, name);
        instance.emulator.postMessage(this.#governor.tick);
        instance.emulator.postMessage(port1, [port1]);
      }
      return Comlink.transfer(port2, [port2]);
    });
    const electionId = this.#electionId?.(name, this.#started.has(name));
    this.#started.add(name);
    const { launch } = entry;
    const log = launch && Comlink.proxy(this.log.bind(this, name));
    const predecessor = this.poweringOff.get(name);
    const requestStart = async () => {
      if (role === 'node') await Promise.all([this.#nodesTurn, predecessor]);
      const supervisor = await this.supervisorFor(entry);
      const pki = entry.status.role === 'etcd' ? undefined : await this.#pki;
      const isDockerHost = workerNodes(this.config).some((node) => node.name === name && node.runtime === 'docker');
      const localServer = isDockerHost || (role === 'etcd' && this.config.etcd) ? this.#localServer?.() : undefined;
      const plan = {
        ...this.plan,
        launch,
        ...(electionId === undefined ? {} : { electionId }),
        ...(pki ? { pki } : {}),
        ...(localServer ? { localServer } : {}),
      };
      const started = remote.start(
        workerInit,
        plan,
        Comlink.transfer(control, [control]),
        progress,
        openEmulator,
        supervisor && Comlink.proxy(supervisor),
        log,
        role === 'node' && this.#egress ? Comlink.proxy(this.#egress) : undefined,
      );
      return { started };
    };
    const launched = requestStart();
    instance.launched = launched;
    Promise.all([launched.then(({ started }) => started), this.#switchboard.started(name)]).then(
      ([{ runtime }]) => {
        if (entry.instance !== instance) return;
        this.markRunning(entry, runtime);
        if (this.clock.paused) void remote.setPaused(true);
      },
      (error: unknown) => fail(messageOf(error)),
    );
  }

  /** Starts the file server when a node first connects to it, and again after a failure. */
  #offerFileServer(): void {
    this.#switchboard.startOnDemand(fileServerHost, () => {
      const worker = spawnFileServer();
      this.#fileServer = worker;
      const fail = () => {
        if (this.#fileServer !== worker) return;
        this.#fileServer = undefined;
        worker.terminate();
        this.#switchboard.detach(fileServer);
        this.#switchboard.stopExpecting(fileServerHost);
        this.#offerFileServer();
      };
      worker.onerror = fail;
      const control = this.#switchboard.attach(fileServer);
      // Fast-forwarding must not expire the leases of nodes, whose programs run in real time.
      const workerInit = { ...this.#workerInit(fileServer), maxRate: 1 };
      Comlink.wrap<{ start(init: WorkerInit, plan: ClusterPlan, control: MessagePort): void }>(worker)
        .start(workerInit, this.plan, Comlink.transfer(control, [control]))
        .catch(fail);
    });
  }

  /** Attaches a process to the network and to the conductor, and returns its control port. */
  #attach(name: string): MessagePort {
    const control = this.#switchboard.attach(name);
    this.conductor.attach(name, {
      hold: (gates) => this.#switchboard.hold(name, gates),
      release: (id) => this.#switchboard.release(name, id),
    });
    return control;
  }

  #detach(name: string): void {
    this.#switchboard.detach(name);
    this.conductor.detach(name);
  }

  #workerInit(name: string): WorkerInit {
    return {
      name,
      clock: this.clock.setting,
      tick: this.#governor.tick,
      disk: diskOf(this.config.name, name),
      blocks: this.#volumes,
      cuts: this.#switchboard.cutsOf(name),
    };
  }

  protected drain({ remote }: Instance): Promise<void> {
    return remote.stop();
  }

  protected async powerOff({ remote, launched }: Instance): Promise<void> {
    await launched;
    await Promise.race([remote.powerOff(), sleep(dilatedClock, powerOffTimeoutMs)]);
  }

  protected terminate(name: string, { worker, emulator }: Instance): void {
    // The worker has the connection over which a Docker node is powered off. It leaves the network at once.
    const poweringOff = this.poweringOff.get(name);
    if (poweringOff) void poweringOff.then(() => worker.terminate());
    else worker.terminate();
    emulator?.terminate();
    this.#switchboard.detach(name);
  }

  protected applyCut(a: string, b: string, cut: boolean): void {
    this.#switchboard.setCut(a, b, cut);
    // An injected fault may prevent the first start without showing in any status.
    if (cut) this.#switchboard.stopExpecting(apiServerHost);
  }

  protected applyFaults(name: string, faults: ProcessFaults, previous: ProcessFaults): void {
    this.#switchboard.setTrouble(name, faults);
    if (Object.keys(faults).length > 0) this.#switchboard.stopExpecting(apiServerHost);
    if (previous.frozen !== faults.frozen) this.#pause(name);
  }

  protected applyUnderlay({ remote }: Instance, underlay: Underlay): void {
    void remote.setUnderlay(underlay);
  }

  protected applyDockerFaults({ remote }: Instance, faults: DockerFaults): void {
    void remote.setDockerFaults(faults);
  }

  /** An emulated machine has its own clock, which must be paused separately. */
  #pause(name: string): void {
    const paused = this.clock.paused || this.processFaults.get(name)?.frozen === true;
    void this.entries.get(name)?.instance?.remote.setPaused(paused);
  }
}
