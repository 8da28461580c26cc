// Runs a World's processes. They are the real components, without what cannot change an outcome: Raft, leader election,
// kube-proxy and the trace.

import { startApiServer } from '../../apiserver/index.ts';
import type { KubernetesObject, Resource } from '../../client/index.ts';
import { allNodes, type ClusterConfig, type ProcessRole, processes } from '../../cluster/config/config.ts';
import { advertiseAddress } from '../../cluster/config/pki.ts';
import { apiServerUrl, type ClusterPlan, makeCredentials, processSeed, tokenOf } from '../../cluster/config/plan.ts';
import { requestsTo } from '../../cluster/requests.ts';
import { startControllerManager } from '../../controllers/index.ts';
import { createHollowNode, type HollowNode } from '../../cri/hollow/index.ts';
import type { RuntimeSnapshot } from '../../cri/hollow/runtime.ts';
import type { Env, Running } from '../../env/env.ts';
import { withSeed } from '../../env/seeded-topics.ts';
import { Simulation } from '../../env/simulated/simulation.ts';
import { silentTrace, type Trace } from '../../env/trace.ts';
import type { CycleRecord } from '../../env/trace-payloads/scheduling.ts';
import { startKubelet } from '../../kubelet/index.ts';
import { defaultConfiguration } from '../../scheduler/config/configuration.ts';
import { startScheduler } from '../../scheduler/index.ts';
import { Store, type StoredObject } from './store.ts';
import type { World, WorldChange } from './world.ts';

/** All the state that outlives a World's processes. */
export interface Snapshot {
  now: number;
  contents: readonly StoredObject[];
  /** By node name. */
  runtimes: ReadonlyMap<string, RuntimeSnapshot>;
}

export interface WorldOptions {
  config: ClusterConfig;
  controllers: string[];
  seed: number;
  /** Whether generated names and the scheduler's tie-breaks are those of a sandbox with this seed, as in a replay. */
  seedsTopics?: boolean;
  /** Default: a new cluster. */
  snapshot?: Snapshot;
}

/** With a constant latency, messages that are sent together arrive in one step of the simulation. */
const latencyMs = 1;

export class SimulatedWorld implements World {
  readonly simulation: Simulation;
  readonly fetch: World['fetch'];
  readonly faults = { kill: (name: string) => this.#kill(name), start: (name: string) => void this.#start(name) };
  readonly #options: WorldOptions;
  readonly #plan: ClusterPlan;
  readonly #processes: { name: string; role: ProcessRole }[];
  readonly #store: Store;
  readonly #running = new Map<string, Promise<Running | undefined>>();
  readonly #runtimes = new Map<string, HollowNode['runtime']>();
  /** A node that is started again has lost its containers. */
  readonly #unrestored: Map<string, RuntimeSnapshot>;
  readonly #failedCycles = new Map<string, CycleRecord>();
  readonly #listeners = new Set<(change: WorldChange) => void>();

  /** Starts nothing: call `start`. */
  constructor(options: WorldOptions) {
    const { config, seed, snapshot } = options;
    this.#options = options;
    this.simulation = new Simulation({ seed, start: snapshot?.now, latency: { min: latencyMs, max: latencyMs } });
    this.#plan = { config, credentials: makeCredentials(config, this.simulation.random) };
    this.#processes = processes(config);
    this.#unrestored = new Map(snapshot?.runtimes);
    const outside = this.simulation.env('outside');
    this.fetch = requestsTo(outside.network.fetch, this.#plan).fetch;
    this.#store = new Store(outside, snapshot?.contents ?? []);
    this.#store.mirror.onChange(({ object, gone }) =>
      this.#notify({ type: 'object', kind: object.kind ?? '', object, deleted: gone }),
    );
  }

  /** Starts the processes of these roles, one role after the other. */
  async start(...roles: ProcessRole[]): Promise<void> {
    for (const role of roles) {
      const names = this.#processes.filter((each) => each.role === role).map(({ name }) => name);
      await this.simulation.finish(Promise.all(names.map((name) => this.#start(name))));
    }
  }

  processes(): readonly { name: string; role: string }[] {
    return this.#processes;
  }

  all<T extends KubernetesObject>(resource: Resource<T>): readonly T[] {
    return this.#store.mirror.all(resource);
  }

  isServing(podUid: string): boolean {
    for (const runtime of this.#runtimes.values()) if (runtime.isServing(podUid)) return true;
    return false;
  }

  onChange(listener: (change: WorldChange) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  failedScheduling(podUid: string): CycleRecord | undefined {
    return this.#failedCycles.get(podUid);
  }

  snapshot(): Snapshot {
    return {
      now: this.simulation.now(),
      contents: this.#store.contents(),
      runtimes: new Map([...this.#runtimes].map(([name, runtime]) => [name, runtime.snapshot()])),
    };
  }

  /** Only the simulation refers to the processes, so it is enough to run it no further. */
  async stop(): Promise<void> {
    this.#listeners.clear();
  }

  #notify(change: WorldChange): void {
    for (const listener of this.#listeners) listener(change);
  }

  #roleOf(name: string): ProcessRole {
    const role = this.#processes.find((each) => each.name === name)?.role;
    if (!role) throw new Error(`${name} is not a process of this cluster`);
    return role;
  }

  #kill(name: string): void {
    const role = this.#roleOf(name);
    const running = this.#running.get(name);
    if (!running) return;
    this.#running.delete(name);
    this.simulation.kill(name);
    if (role === 'etcd') this.#store.isRunning = false;
    // Its connection to etcd is not on the network, and would stay open.
    if (role === 'kube-apiserver') void running.then((server) => server?.stop());
    const lostPods = this.#runtimes.get(name)?.servingPods() ?? [];
    this.#runtimes.delete(name);
    for (const podUid of lostPods) this.#notify({ type: 'serving', podUid });
  }

  #start(name: string): Promise<Running | undefined> {
    const running = this.#running.get(name) ?? this.#launch(name, this.#roleOf(name));
    this.#running.set(name, running);
    return running;
  }

  async #launch(name: string, role: ProcessRole): Promise<Running | undefined> {
    const trace = role === 'kube-scheduler' ? this.#schedulerTrace() : silentTrace();
    const base = this.simulation.env(name);
    const { seed, seedsTopics } = this.#options;
    const random = seedsTopics ? withSeed(base.random, processSeed(seed, name, role)) : base.random;
    const env: Env = Object.create(base, { trace: { value: trace }, random: { value: random } });
    const { podSubnet, serviceSubnet } = this.#plan.config.networking;
    const component = () => ({
      server: apiServerUrl,
      token: tokenOf(this.#plan, `system:${role}`),
      leaderElect: false,
    });
    switch (role) {
      case 'etcd':
        this.#store.isRunning = true;
        return undefined;
      case 'kube-apiserver':
        return startApiServer(env, {
          host: `${name}:6443`,
          etcd: this.#store.connect(env),
          tokens: this.#plan.credentials,
          serviceCidr: serviceSubnet,
          advertiseAddress: advertiseAddress.address,
          advertisePort: advertiseAddress.port,
        });
      case 'kube-controller-manager':
        return startControllerManager(env, {
          ...component(),
          controllers: this.#options.controllers,
          clusterCidr: podSubnet,
        });
      case 'kube-scheduler':
        return startScheduler(env, { ...component(), configuration: defaultConfiguration });
      case 'node':
        return this.#launchNode(env);
    }
  }

  #launchNode(env: Env): Promise<Running> {
    const { config } = this.#plan;
    const node = allNodes(config).find(({ name }) => name === env.name)!;
    const { pods, ...capacity } = node.capacity ?? { pods: undefined };
    const { runtime, os } = createHollowNode(env, { capacity });
    const snapshot = this.#unrestored.get(node.name);
    this.#unrestored.delete(node.name);
    if (snapshot) runtime.restore(snapshot);
    runtime.onServingChange = (podUid) => this.#notify({ type: 'serving', podUid });
    this.#runtimes.set(node.name, runtime);
    return startKubelet(env, {
      server: apiServerUrl,
      token: tokenOf(this.#plan, `system:node:${node.name}`),
      nodeName: node.name,
      nodeIp: node.ip,
      nodeLabels: node.labels ?? {},
      clusterCidr: config.networking.podSubnet,
      maxPods: pods,
      runtime,
      os,
    });
  }

  /** Records only the last scheduling cycle of each pod that fitted on no node. */
  #schedulerTrace(): Trace {
    return {
      ...silentTrace(),
      wants: (gate) => gate === 'schedule',
      gate: (record) => {
        if (record.gate !== 'schedule' || !record.detail) return undefined;
        const uid = record.subject?.uid ?? '';
        if (record.detail.chosen === undefined) this.#failedCycles.set(uid, record.detail);
        else this.#failedCycles.delete(uid);
        return undefined;
      },
    };
  }
}
