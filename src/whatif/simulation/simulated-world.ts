// A World's processes and its stored state. It has no kube-proxies: an experiment computes what they would choose.

import type { Pod } from '../../api/generated/types.ts';
import type { KubernetesObject, Resource } from '../../client/index.ts';
import { allNodes, type ClusterConfig, type ProcessRole, processes } from '../../cluster/config/config.ts';
import { type ClusterPlan, makeCredentials, processSeed } from '../../cluster/config/plan.ts';
import { hollowCapacity } from '../../cluster/processes/hollow-capacity.ts';
import { requestsTo } from '../../cluster/requests.ts';
import { createHollowNode, type HollowNode } from '../../cri/hollow/index.ts';
import type { RuntimeSnapshot } from '../../cri/hollow/runtime.ts';
import type { Env, Running } from '../../env/env.ts';
import { nullDisk } from '../../env/null-disk.ts';
import { withSeed } from '../../env/seeded-topics.ts';
import { Simulation } from '../../env/simulated/simulation.ts';
import { silentTrace } from '../../env/trace.ts';
import type { CycleRecord } from '../../env/trace-payloads/scheduling.ts';
import type { SelectNode } from '../../scheduler/scheduling/algorithm.ts';
import { failedCyclesTrace, runApiServer, runControllerManager, runKubelet, runScheduler } from './components.ts';
import { WorldNetwork } from './network.ts';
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

export class SimulatedWorld implements World {
  readonly simulation: Simulation;
  readonly fetch: World['fetch'];
  readonly faults = { kill: (name: string) => this.#kill(name), start: (name: string) => void this.#start(name) };
  /** For a scheduler that starts later. Experiments leave it unset, as a replay's scheduler has none. */
  selectNode: SelectNode | undefined;
  readonly #options: WorldOptions;
  readonly #plan: ClusterPlan;
  readonly #processes: { name: string; role: ProcessRole }[];
  readonly #store: Store;
  readonly #network = new WorldNetwork();
  readonly #running = new Map<string, Promise<Running | undefined>>();
  readonly #runtimes = new Map<string, HollowNode['runtime']>();
  /** Each is used once, because a node that is started again has lost its containers. */
  readonly #unrestored: Map<string, RuntimeSnapshot>;
  readonly #servingPods = new Set<string>();
  readonly #failedCycles = new Map<string, CycleRecord>();
  readonly #listeners = new Set<(change: WorldChange) => void>();

  /** Starts nothing: call `start`. */
  constructor(options: WorldOptions) {
    const { config, seed, snapshot } = options;
    this.#options = options;
    this.simulation = new Simulation({ seed, start: snapshot?.now, disk: nullDisk });
    this.#plan = { config, credentials: makeCredentials(config, this.simulation.random) };
    this.#processes = processes(config);
    this.#unrestored = new Map(snapshot?.runtimes);
    const outside = this.simulation.env('outside');
    this.fetch = requestsTo(this.#network.connect(outside).fetch, this.#plan).fetch;
    this.#store = new Store(outside, snapshot?.contents ?? []);
    this.#store.mirror.onChange(({ object, gone }) => {
      if (object.kind === 'Pod') this.#network.observe(object as Pod);
      this.#notify({ type: 'object', kind: object.kind ?? '', object, deleted: gone });
    });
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
    return this.#servingPods.has(podUid);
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

  async stop(): Promise<void> {
    this.#listeners.clear();
    this.#store.stop();
    for (const name of [...this.#running.keys()]) this.#kill(name);
  }

  #notify(change: WorldChange): void {
    for (const listener of this.#listeners) listener(change);
  }

  #setServing(podUid: string, isServing: boolean): void {
    if (isServing) this.#servingPods.add(podUid);
    else this.#servingPods.delete(podUid);
    this.#notify({ type: 'serving', podUid });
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
    this.#network.disconnect(name);
    // It can do no more without its clock and network. But Node.js retains an abort signal that has listeners until it
    // aborts, and with it the whole World.
    running.then((process) => process?.stop()).catch(() => {});
    if (role === 'etcd') this.#store.isRunning = false;
    if (role === 'node') this.#powerOff(name);
  }

  #powerOff(node: string): void {
    const runtime = this.#runtimes.get(node)!;
    this.#runtimes.delete(node);
    runtime.onServingChange = undefined;
    for (const podUid of runtime.servingPods()) this.#setServing(podUid, false);
  }

  #start(name: string): Promise<Running | undefined> {
    const running = this.#running.get(name) ?? this.#launch(name, this.#roleOf(name));
    this.#running.set(name, running);
    return running;
  }

  async #launch(name: string, role: ProcessRole): Promise<Running | undefined> {
    const env = this.#envOf(name, role);
    switch (role) {
      case 'etcd':
        this.#store.isRunning = true;
        return undefined;
      case 'kube-apiserver':
        return runApiServer(env, this.#plan, this.#store.connect(env));
      case 'kube-controller-manager':
        return runControllerManager(env, this.#plan, this.#options.controllers);
      case 'kube-scheduler':
        return runScheduler(env, this.#plan, this.selectNode);
      case 'node':
        return this.#launchNode(env);
    }
  }

  #envOf(name: string, role: ProcessRole): Env {
    const { seed, seedsTopics } = this.#options;
    const base = this.simulation.env(name);
    return {
      ...base,
      trace: role === 'kube-scheduler' ? failedCyclesTrace(this.#failedCycles) : silentTrace(),
      random: seedsTopics ? withSeed(base.random, processSeed(seed, name, role)) : base.random,
      network: this.#network.connect(base),
    };
  }

  #launchNode(env: Env): Promise<Running> {
    const node = allNodes(this.#plan.config).find(({ name }) => name === env.name)!;
    const machine = createHollowNode(env, { capacity: hollowCapacity(node) });
    const { runtime } = machine;
    runtime.onServingChange = (podUid) => this.#setServing(podUid, runtime.isServing(podUid));
    this.#runtimes.set(node.name, runtime);

    const snapshot = this.#unrestored.get(node.name);
    this.#unrestored.delete(node.name);
    if (snapshot) runtime.restore(snapshot);
    for (const podUid of runtime.servingPods()) this.#setServing(podUid, true);
    return runKubelet(env, this.#plan, node, machine);
  }
}
