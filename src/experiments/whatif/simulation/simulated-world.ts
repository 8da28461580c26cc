// A World's cluster and its stored state. It has no kube-proxies: an experiment computes what they would choose.

import type { Env, Running } from '../../../base/env/env.ts';
import type { Simulation } from '../../../base/env/simulated/simulation.ts';
import type { CycleRecord } from '../../../base/env/trace-payloads/scheduling.ts';
import { type AssembledCluster, assembleCluster } from '../../../cluster/assembly/assemble.ts';
import { allNodes, type ClusterConfig, type ProcessRole } from '../../../cluster/config/config.ts';
import type { ClusterPlan } from '../../../cluster/config/plan.ts';
import { MemoryStore } from '../../../cluster/in-process/memory-store.ts';
import { Mirror } from '../../../cluster/in-process/mirror.ts';
import { type SimulatedHost, simulatedHost } from '../../../cluster/in-process/simulated-host.ts';
import { hollowCapacity } from '../../../cluster/processes/hollow-capacity.ts';
import type { StartProcess } from '../../../cluster/processes/process.ts';
import type { KubernetesObject, Resource } from '../../../kubernetes/client/index.ts';
import type { SelectNode } from '../../../kubernetes/scheduler/scheduling/algorithm.ts';
import { createHollowNode, type HollowNode } from '../../../nodes/hollow/index.ts';
import type { RuntimeSnapshot } from '../../../nodes/hollow/runtime.ts';
import { apiServer, controllerManager, failedCyclesTrace, runKubelet, scheduler } from './components.ts';
import { type Cycle, CycleDetector } from './cycles.ts';
import { WorldNetwork } from './network.ts';
import { RefusalLog, type RefusedRequest } from './refusals.ts';
import type { World, WorldChange } from './world.ts';
import { type Overrun, WriteBudget } from './write-budget.ts';

interface StoredObject {
  key: string;
  value: string;
  /** `value`, parsed once for all the worlds that start from it. */
  object: KubernetesObject;
}

export const isApiObject = ({ key }: { key: string }): boolean => key.startsWith('/registry/');

/** All the state that outlives a World's processes. */
export interface Snapshot {
  now: number;
  contents: readonly StoredObject[];
  /** By node name. */
  runtimes: ReadonlyMap<string, RuntimeSnapshot>;
  cycles: readonly Cycle[];
  overrun: Overrun | undefined;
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
  readonly faults: World['faults'];
  readonly processes: World['processes'];
  readonly cycles: CycleDetector;
  /** For a scheduler that starts later. Experiments leave it unset, as a replay's scheduler has none. */
  selectNode: SelectNode | undefined;
  readonly #cluster: AssembledCluster<StartProcess, SimulatedHost>;
  readonly #store = new MemoryStore();
  readonly #mirror = new Mirror();
  readonly #network: WorldNetwork;
  readonly #budget: WriteBudget;
  readonly #stopped = new AbortController();
  readonly #runtimes = new Map<string, HollowNode['runtime']>();
  /** Each is used once, because a node that is started again has lost its containers. */
  readonly #unrestored: Map<string, RuntimeSnapshot>;
  readonly #servingPods = new Set<string>();
  readonly #failedCycles = new Map<string, CycleRecord>();
  readonly #refusals = new RefusalLog();
  readonly #listeners = new Set<(change: WorldChange) => void>();

  /** Starts nothing: call `start`. */
  constructor({ config, controllers, seed, seedsTopics, snapshot }: WorldOptions) {
    this.cycles = new CycleDetector({ known: snapshot?.cycles, onInterrupted: (slot) => this.#network.release(slot) });
    this.#network = new WorldNetwork(this.cycles);
    this.#budget = new WriteBudget(snapshot?.overrun);
    const connected =
      (start: StartProcess): StartProcess =>
      (env, ...rest) =>
        start({ ...env, network: this.#network.connect(env) }, ...rest);
    const trace = failedCyclesTrace(this.#failedCycles);
    this.#cluster = assembleCluster({
      config,
      host: simulatedHost({ seed, network: 'calls', tracing: false }),
      store: this.#store,
      components: {
        'kube-apiserver': apiServer((by, attributes) => this.#refusals.add(by, attributes)),
        'kube-controller-manager': connected(controllerManager(controllers)),
        'kube-scheduler': connected((env, ...rest) => scheduler(this.selectNode)({ ...env, trace }, ...rest)),
      },
      nodes: connected((env, plan, _, host) => this.#launchNode(env, plan, host?.killed)),
      state: { time: snapshot?.now, entries: snapshot?.contents },
      seed: seedsTopics ? seed : undefined,
    });
    this.simulation = this.#cluster.host.simulation;
    this.fetch = this.#cluster.fetch;
    this.faults = this.#cluster.faults;
    this.processes = this.#cluster.processes;
    this.#unrestored = new Map(snapshot?.runtimes);
    this.#mirror.onChange((change) => {
      const { object, gone } = change;
      const kind = object.kind ?? '';
      this.#budget.observe(change);
      this.cycles.observe(kind, object, gone);
      this.#notify({ type: 'object', kind, object, deleted: gone });
    });
    for (const { key, object } of snapshot?.contents.filter(isApiObject) ?? []) this.#mirror.add(key, object);
    this.#store.feed(this.#mirror, this.#stopped.signal);
  }

  get overrun(): Overrun | undefined {
    return this.#budget.overrun;
  }

  /** Starts the processes of these roles, one role after the other. */
  start(...roles: ProcessRole[]): Promise<void> {
    return this.simulation.finish(this.#cluster.launch(...roles));
  }

  all<T extends KubernetesObject>(resource: Resource<T>): readonly T[] {
    return this.#mirror.all(resource);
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

  refusals(): RefusedRequest[] {
    return this.#refusals.all();
  }

  snapshot(): Snapshot {
    return {
      now: this.simulation.now(),
      contents: this.#store.entries().map(({ key, value }) => ({ key, value, object: JSON.parse(value) })),
      runtimes: new Map([...this.#runtimes].map(([name, runtime]) => [name, runtime.snapshot()])),
      cycles: this.cycles.running(),
      overrun: this.overrun,
    };
  }

  async stop(): Promise<void> {
    this.#listeners.clear();
    this.#stopped.abort();
    await this.#cluster.stop();
  }

  #notify(change: WorldChange): void {
    for (const listener of this.#listeners) listener(change);
  }

  #setServing(podUid: string, isServing: boolean): void {
    if (isServing) this.#servingPods.add(podUid);
    else this.#servingPods.delete(podUid);
    this.#notify({ type: 'serving', podUid });
  }

  #powerOff(node: string): void {
    const runtime = this.#runtimes.get(node)!;
    this.#runtimes.delete(node);
    runtime.onServingChange = undefined;
    for (const podUid of runtime.servingPods()) this.#setServing(podUid, false);
  }

  #launchNode(env: Env, plan: ClusterPlan, killed: AbortSignal | undefined): Promise<Running> {
    const node = allNodes(plan.config).find(({ name }) => name === env.name)!;
    const machine = createHollowNode(env, { capacity: hollowCapacity(node) });
    const { runtime } = machine;
    runtime.onServingChange = (podUid) => this.#setServing(podUid, runtime.isServing(podUid));
    this.#runtimes.set(node.name, runtime);

    const snapshot = this.#unrestored.get(node.name);
    this.#unrestored.delete(node.name);
    if (snapshot) runtime.restore(snapshot);
    for (const podUid of runtime.servingPods()) this.#setServing(podUid, true);
    killed?.addEventListener('abort', () => this.#powerOff(node.name));
    return runKubelet(env, plan, node, machine);
  }
}
