// Hosts each process in a Web Worker of its own. A node's worker runs its kubelet and kube-proxy and owns its machine,
// so killing it takes down the whole node.

import * as Comlink from 'comlink';
import { sleep } from '../../base/env/clock.ts';
import { dilatedClock } from '../../base/env/dilation/clock.ts';
import type { CpuSample } from '../../base/env/dilation/cpu-sample.ts';
import { Governor } from '../../base/env/dilation/governor.ts';
import { reloadAdvice } from '../../base/env/load-module.ts';
import type { ProcessFaults } from '../../base/env/process-faults.ts';
import { realClock } from '../../base/env/scaled-clock.ts';
import { systemRandom } from '../../base/env/system-random.ts';
import type { WorkerInit } from '../../base/env/worker/control.ts';
import { Switchboard } from '../../base/env/worker/switchboard.ts';
import type { Conductor } from '../../base/trace/conductor.ts';
import { fileServer, fileServerHost } from '../../nodes/machine/file-server/address.ts';
import type { Host, HostContext, HostedProcess, ProcessSpec } from '../assembly/host.ts';
import { AdjustableClock } from '../cluster-clock.ts';
import { type ProcessRole, workerNodes } from '../config/config.ts';
import { apiServerUrl, type ClusterPlan } from '../config/plan.ts';
import { diskOf, volumesOf } from '../storage/names.ts';
import { type SpawnWorker, spawnEmulator, spawnFileServer } from './spawn-worker.ts';
import type { WorkerClusterOptions } from './worker-cluster-options.ts';
import type { WorkerProcess } from './worker-process.ts';

interface Threads {
  remote: Comlink.Remote<WorkerProcess>;
  pendingWork(): Promise<number[]>;
  /** The thread of a node's emulator. */
  emulator?: Worker;
  isFrozen?: boolean | undefined;
}

type DatabaseUser = Pick<WorkerProcess, 'disconnectDatabases'>;
type FileServer = DatabaseUser & { start(init: WorkerInit, plan: ClusterPlan, control: MessagePort): Promise<unknown> };

const apiServerHost = new URL(apiServerUrl).host;
/** The longest that nodes wait with `controlPlaneFirst`, in dilated ms. */
const maxNodeDelay = 3000;
/** In dilated ms. Limits how long a stalled engine keeps a killed node from starting. */
const powerOffTimeoutMs = 30_000;
/** In real ms. Limits how long a busy worker delays its termination. */
const disconnectTimeoutMs = 2000;

export class WorkerHost implements Host<SpawnWorker> {
  readonly clock: AdjustableClock;
  /** A fast-forward does not affect them. */
  readonly timers = dilatedClock;
  readonly random = systemRandom;
  readonly outside: Host<SpawnWorker>['outside'];
  /** The name prefix of the volumes' databases. */
  readonly volumes: string;
  readonly #sandbox: string;
  readonly #options: WorkerClusterOptions;
  readonly #conductor: Conductor;
  readonly #governor: Governor;
  readonly #switchboard: Switchboard;
  readonly #alive = new Map<string, Threads>();
  /** By process: resolves when its last killed worker has been terminated. */
  readonly #terminated = new Map<string, Promise<void>>();
  /** The `#disconnect` calls in progress, with the function that ends each early. */
  readonly #disconnecting = new Map<Promise<void>, () => void>();
  #isClosed = false;
  /** Resolves when nodes may start. */
  readonly #nodesTurn: Promise<void>;
  #releaseNodes = () => {};
  #fileServer: { worker: Worker; remote: FileServer } | undefined;

  constructor(sandbox: string, options: WorkerClusterOptions, { trace, conductor, roundTrip }: HostContext) {
    this.#sandbox = sandbox;
    this.#options = options;
    this.#conductor = conductor;
    this.volumes = options.volumes ?? volumesOf(sandbox);
    this.#switchboard = new Switchboard({
      trace: (records) => trace.append(records),
      arrived: (process, id, record) => conductor.arrived(process, id, record),
      cpu: (sample) => this.#governor.report(sample),
    });
    this.outside = { name: 'page', fetch: (input, init) => this.#switchboard.network.fetch(input, init) };
    this.clock = new AdjustableClock({
      broadcast: (setting) => this.#switchboard.setClock(setting),
      roundTrip,
      ...(options.clockOffset === undefined ? {} : { offset: options.clockOffset }),
      ...(options.rememberClockOffset ? { remember: options.rememberClockOffset } : {}),
    });
    this.clock.subscribe(() => {
      for (const threads of this.#alive.values()) this.#pause(threads);
    });
    this.#governor = new Governor({
      broadcast: (tick) => {
        this.#switchboard.tick(tick);
        for (const { emulator } of this.#alive.values()) emulator?.postMessage(tick);
      },
      onSlowdown: (slowdown) => this.clock.noteSlowdown(slowdown),
    });
    // After the governor has started dilated time.
    this.#switchboard.expect(apiServerHost);
    this.#nodesTurn = new Promise((resolve) => {
      this.#releaseNodes = resolve;
    });
    if (options.controlPlaneFirst) dilatedClock.after(maxNodeDelay, this.#releaseNodes);
    else this.#releaseNodes();
  }

  /** Until this is called, clients and (with `controlPlaneFirst`) nodes wait for an API server's first start. */
  stopWaitingForApiServer(): void {
    this.#switchboard.stopExpecting(apiServerHost);
    this.#releaseNodes();
  }

  async pendingWork(): Promise<number[]> {
    return (await Promise.all([...this.#alive.values()].map(({ pendingWork }) => pendingWork()))).flat();
  }

  spawn({ name, role, program, faults, isRestart, seed, fail }: ProcessSpec<SpawnWorker>): HostedProcess {
    const worker = program(name);
    const remote = Comlink.wrap<WorkerProcess>(worker);
    // Read once, because each property access creates a proxy that Comlink keeps track of.
    const { inspect, debugRaft, pendingWork } = remote;
    const threads: Threads = { remote, pendingWork, isFrozen: faults.frozen };
    this.#alive.set(name, threads);
    worker.onerror = ({ message }) =>
      fail(message?.replace(/^(Uncaught )?Error: /, '') || `The worker could not be loaded. ${reloadAdvice}`);
    const control = this.attach(name);
    const workerInit = {
      ...this.workerInit(name),
      processFaults: faults,
      ...(seed !== undefined && { seed }),
      // etcd's election timeouts depend on real disk and network latency, so its clock is never sped up.
      ...(role === 'etcd' && { maxRate: 1 }),
    };
    const electionId = this.#options.electionId?.(name, isRestart);
    const { egress } = this.#options;
    /** Resolves once the worker has been asked to start. */
    let launched: Promise<unknown> | undefined;
    const predecessorEnded = this.#terminated.get(name);
    let poweringOff: Promise<void> | undefined;
    const powerOff = async () => {
      await launched;
      await Promise.race([remote.powerOff(), sleep(dilatedClock, powerOffTimeoutMs)]);
    };
    return {
      start: async (plan, progress, { supervisor, log }) => {
        const requestStart = () => ({
          started: remote.start(
            workerInit,
            { ...plan, ...(electionId !== undefined && { electionId }), ...this.#localServerOf(name, role, plan) },
            Comlink.transfer(control, [control]),
            Comlink.proxy(progress),
            Comlink.proxy(async () => this.#openEmulator(name, threads, fail)),
            supervisor && Comlink.proxy(supervisor),
            log && Comlink.proxy(log),
            role === 'node' && egress ? Comlink.proxy(egress) : undefined,
          ),
        });
        const requested = Promise.all([predecessorEnded, role === 'node' && this.#nodesTurn]).then(requestStart);
        launched = requested;
        const [result] = await Promise.all([requested.then(({ started }) => started), this.#switchboard.started(name)]);
        if (this.clock.paused) this.#pause(threads);
        return result;
      },
      inspect,
      debugRaft,
      setUnderlay: (underlay) => void remote.setUnderlay(underlay),
      setDockerFaults: (dockerFaults) => void remote.setDockerFaults(dockerFaults),
      setRequestRules: (rules, claim) => remote.setRequestRules(rules, Comlink.proxy(claim)),
      powerOff() {
        poweringOff = powerOff();
        return poweringOff;
      },
      stop: () => remote.stop(),
      kill: () => {
        const terminate = async () => {
          // The worker has the connection over which a Docker node is powered off. It leaves the network at once.
          await poweringOff?.catch(() => {});
          // If the whole cluster is halted, `close` has been called by now.
          if (launched) await this.#disconnect(remote);
          worker.terminate();
          await predecessorEnded;
        };
        this.#terminated.set(name, terminate());
        threads.emulator?.terminate();
        this.#alive.delete(name);
        this.detach(name);
      },
    };
  }

  setCut(a: string, b: string, cut: boolean): void {
    this.#switchboard.setCut(a, b, cut);
    // An injected fault may prevent the first start without showing in any status.
    if (cut) this.#switchboard.stopExpecting(apiServerHost);
  }

  setFaults(name: string, faults: ProcessFaults): void {
    this.#switchboard.setTrouble(name, faults);
    if (Object.keys(faults).length > 0) this.#switchboard.stopExpecting(apiServerHost);
    const threads = this.#alive.get(name);
    if (!threads || threads.isFrozen === faults.frozen) return;
    threads.isFrozen = faults.frozen;
    this.#pause(threads);
  }

  /** Call this before `close` or a navigation, if there is time to wait. */
  async disconnectDatabases(): Promise<void> {
    const users = [...this.#alive.values(), this.#fileServer];
    for (const user of users) if (user) void this.#disconnect(user.remote);
    // Also those of workers that have just been killed.
    await Promise.all(this.#disconnecting.keys());
  }

  close(): void {
    this.#isClosed = true;
    for (const stopWaiting of this.#disconnecting.values()) stopWaiting();
    this.#fileServer?.worker.terminate();
    this.clock.close();
    this.#governor.close();
  }

  /** Starts the file server when a node first connects to it, and again after a failure. */
  offerFileServer(plan: ClusterPlan): void {
    this.#switchboard.startOnDemand(fileServerHost, () => {
      const worker = spawnFileServer();
      const remote = Comlink.wrap<FileServer>(worker);
      this.#fileServer = { worker, remote };
      const fail = () => {
        if (this.#fileServer?.worker !== worker) return;
        this.#fileServer = undefined;
        worker.terminate();
        this.#switchboard.detach(fileServer);
        this.#switchboard.stopExpecting(fileServerHost);
        this.offerFileServer(plan);
      };
      worker.onerror = fail;
      const control = this.#switchboard.attach(fileServer);
      // Fast-forwarding must not expire the leases of nodes, whose programs run in real time.
      const workerInit = { ...this.workerInit(fileServer), maxRate: 1 };
      remote.start(workerInit, plan, Comlink.transfer(control, [control])).catch(fail);
    });
  }

  /** Attaches a worker to the network and to the conductor, and returns its control port. */
  attach(name: string): MessagePort {
    const control = this.#switchboard.attach(name);
    this.#conductor.attach(name, {
      hold: (gates) => this.#switchboard.hold(name, gates),
      release: (id) => this.#switchboard.release(name, id),
    });
    return control;
  }

  detach(name: string): void {
    this.#switchboard.detach(name);
    this.#conductor.detach(name);
  }

  workerInit(name: string): WorkerInit {
    return {
      name,
      clock: this.clock.setting,
      tick: this.#governor.tick,
      disk: diskOf(this.#sandbox, name),
      blocks: this.volumes,
      cuts: this.#switchboard.cutsOf(name),
    };
  }

  /** Does nothing after `close`, which leaves no time for the transaction that the worker would begin. */
  async #disconnect(remote: DatabaseUser): Promise<void> {
    if (this.#isClosed) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#disconnecting.set(promise, resolve);
    realClock.after(disconnectTimeoutMs, resolve);
    void remote.disconnectDatabases().then(resolve);
    await promise;
    this.#disconnecting.delete(promise);
  }

  /** Only Docker nodes and the proxies of an external etcd get the connection. */
  #localServerOf(name: string, role: ProcessRole, { config }: ClusterPlan): Pick<ClusterPlan, 'localServer'> {
    const isDockerHost = workerNodes(config).some((node) => node.name === name && node.runtime === 'docker');
    const localServer = isDockerHost || (role === 'etcd' && config.etcd) ? this.#options.localServer?.() : undefined;
    return localServer ? { localServer } : {};
  }

  #openEmulator(name: string, threads: Threads, fail: (message: string) => void): MessagePort {
    const { port1, port2 } = new MessageChannel();
    if (this.#alive.get(name) === threads) {
      const emulator = spawnEmulator();
      threads.emulator = emulator;
      emulator.onerror = ({ message }) => fail(message || `The emulator could not be loaded. ${reloadAdvice}`);
      emulator.onmessage = ({ data }: MessageEvent<CpuSample>) => this.#governor.report(data, name);
      emulator.postMessage(this.#governor.tick);
      emulator.postMessage(port1, [port1]);
    }
    return Comlink.transfer(port2, [port2]);
  }

  /** An emulated machine has its own clock, which must be paused separately. */
  #pause({ remote, isFrozen }: Threads): void {
    void remote.setPaused(this.clock.paused || isFrozen === true);
  }
}
