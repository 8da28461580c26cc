// The one way to put a cluster together. The page, `drydock serve`, the library, figures, lesson checks, `whatif`,
// assignments and tests differ only in the parts that they pass.

import { expectWork, noticeMs, recoveryMs } from '../../base/env/heartbeat.ts';
import type { ProcessIntent } from '../../base/env/intent.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { randomHex } from '../../base/env/random.ts';
import { Conductor } from '../../base/trace/conductor.ts';
import { TraceLog } from '../../base/trace/log.ts';
import type { RaftRequest } from '../../kubernetes/etcd/server/raft-debugger.ts';
import type { Cluster } from '../cluster.ts';
import {
  type ClusterConfig,
  type Component,
  type NodeConfig,
  nodeOfProcess,
  type ProcessRole,
  workerNodes,
} from '../config/config.ts';
import type { ClusterPki } from '../config/pki.ts';
import { type ClusterPlan, makeCredentials } from '../config/plan.ts';
import type { ConnectEtcd } from '../processes/process.ts';
import { type Requests, requestsTo } from '../requests.ts';
import type { Host, OpenHost } from './host.ts';
import { InjectedFaults } from './injected-faults.ts';
import { ProcessTable } from './process-table.ts';

export interface Assembly<Program, H extends Host<Program> = Host<Program>> {
  /** Names the nodes, and counts the replicas of each component. */
  config: ClusterConfig;
  host: OpenHost<H>;
  store: Store<Program>;
  /** A component that is left out does not run. */
  components: Partial<Record<Exclude<Component, 'etcd'>, Program>>;
  /** What each node runs. */
  nodes?: Program;
  /** Default: whatever is on the host's disks. */
  state?: StartingState | undefined;
  /** With the same seed, every host generates the same names and breaks the scheduler's ties alike. */
  seed?: number | undefined;
  pki?: Promise<ClusterPki> | undefined;
  /** Further input of every process. */
  plan?: Partial<Omit<ClusterPlan, 'config'>>;
}

/** etcd. */
export interface Store<Program> {
  /** Without it, the store is not a process of the cluster, and has no faults. */
  member?: Program | undefined;
  /** For a store in the API server's thread. Called once, before any process starts. */
  open?(cluster: StoreContext): ConnectEtcd;
}

export interface StoreContext extends Pick<Cluster, 'faults' | 'trace' | 'processes'> {
  host: Pick<Host<unknown>, 'timers' | 'random'>;
  entries: StartingState['entries'];
}

export interface StartingState {
  /** In ms since the epoch. Only a simulation can start at another time than the present. */
  time?: number | undefined;
  /** The contents of a store that has no disks. */
  entries?: readonly { key: string; value: string }[] | undefined;
}

export interface AssembledCluster<Program, H extends Host<Program> = Host<Program>> extends Cluster {
  fetchEtcd: Requests['fetchEtcd'];
  fetchNode: Requests['fetchNode'];
  readonly host: H;
  readonly conductor: Conductor;
  readonly clock: H['clock'];
  readonly faults: InjectedFaults<Program>['api'];
  readonly plan: ClusterPlan;
  readonly table: ProcessTable<Program>;
  debugRaft: NonNullable<Cluster['debugRaft']>;
  /** Starts all processes at once, and waits for none. They find each other. */
  boot(): void;
  /** Starts the processes of these roles, one role after the other. Rejects if one fails to start. */
  launch(...roles: ProcessRole[]): Promise<void>;
  /** Starts a further worker node. */
  addNode(node: NodeConfig): void;
  /** Removes the last node, but not its Node object. */
  removeNode(): void;
  /** Stops the processes one by one in reverse order, so that leaders release their Leases. Needs real time. */
  shutDown(): Promise<void>;
  /** Ends everything at once, as a power cut would. */
  halt(): void;
}

/** The others learn of these only from missed heartbeats. */
const silencingFaults: ProcessIntent['type'][] = [
  'killed',
  'failed',
  'cut',
  'frozen',
  'diskFull',
  'latency',
  'loss',
  'requestFault',
];

/** Starts nothing: call `boot` or `launch`. */
export function assembleCluster<Program, H extends Host<Program>>(
  assembly: Assembly<Program, H>,
): AssembledCluster<Program, H> {
  const { config, store, components, nodes, state, seed, pki } = assembly;
  const trace = new TraceLog();
  const conductor = new Conductor();
  const host = assembly.host({
    trace,
    conductor,
    roundTrip: async () => (await cluster.fetch('/api/v1/namespaces/kube-system')).text(),
    startTime: state?.time,
  });
  const credentials = assembly.plan?.credentials ?? makeCredentials(config, host.random);
  const plan: ClusterPlan = { ...assembly.plan, config, credentials };

  function record(component: string, ...intents: ProcessIntent[]): void {
    if (intents.some(({ type }) => silencingFaults.includes(type))) expectWork(host.timers, noticeMs);
    if (intents.some(({ type }) => type === 'reconnected' || type === 'healed')) expectWork(host.timers, recoveryMs);
    const traceId = randomHex(host.random, 32);
    const span = { traceId, spanId: traceId.slice(16) };
    const causes = [{ reason: 'sandbox' }];
    trace.append([{ gate: 'process', component, time: host.clock.now(), ...span, intents, causes }]);
  }

  const table: ProcessTable<Program> = new ProcessTable({
    plan,
    host,
    trace,
    programs: { ...components, etcd: store.member, node: nodes },
    pki,
    seed,
    connectEtcd: store.open && ((...args) => connectEtcd!(...args)),
    faultsOf: (name) => faults.troubles.get(name) ?? {},
    prepare: (status) => injected.prepare(status),
    onStatus: (status) => injected.follow(status),
    record,
  });
  const { processes, onProcesses } = table;
  const injected = new InjectedFaults(table, host, conductor, record);
  const faults = injected.api;
  const connectEtcd = store.open?.({ faults, trace, processes, host, entries: state?.entries });
  conductor.onPause = (paused) => {
    host.clock.setPaused(paused);
    injected.publishDockerFaults();
  };

  const lastNode = () => workerNodes(plan.config).at(-1)!.name;

  function halt(): void {
    table.close();
    host.close();
  }

  async function stop(): Promise<void> {
    // Not awaited: a graceful stop sends requests to servers that are stopping too.
    for (const { name } of processes()) {
      const stopping = table.run(name)?.stop();
      stopping?.catch(() => {});
      table.kill(name);
    }
    halt();
  }

  async function restoreControlPlane(): Promise<void> {
    const module = await loadModule(() => import('../static-control-plane/restore.ts'));
    await module.restoreControlPlane(cluster, host.timers);
  }

  const cluster: AssembledCluster<Program, H> = {
    ...requestsTo((input, init) => host.outside.fetch(input, init), plan),
    ...(config.kubeadm && { restoreControlPlane }),
    get config() {
      return plan.config;
    },
    host,
    clock: host.clock,
    plan,
    table,
    trace,
    conductor,
    faults,
    processes,
    onProcesses,
    inspect: async (name) => (table.status(name)?.state === 'running' ? table.run(name)?.inspect() : undefined),
    pendingWork: () => host.pendingWork(),
    debugRaft: async (member: string, request: RaftRequest) => table.run(member)?.debugRaft(request),
    boot() {
      for (const { name } of processes()) if (!nodeOfProcess(config, name)) void table.start(name);
    },
    async launch(...roles) {
      for (const role of roles) {
        const ofRole = processes().filter((process) => process.role === role);
        await Promise.all(ofRole.map(({ name }) => table.start(name)));
      }
    },
    addNode(node) {
      plan.config = { ...plan.config, nodes: [...plan.config.nodes, node] };
      const name = lastNode();
      table.add(name, 'node');
      injected.join(name);
      void table.start(name);
    },
    removeNode() {
      const name = lastNode();
      faults.kill(name);
      injected.forget(name);
      const lastWorker = plan.config.nodes.findLastIndex(({ role }) => role === 'worker');
      plan.config = { ...plan.config, nodes: plan.config.nodes.toSpliced(lastWorker, 1) };
      table.remove(name);
    },
    async shutDown() {
      conductor.stopAt(undefined);
      conductor.resume();
      for (const name of [...faults.troubles.keys()]) faults.setTrouble(name, {});
      // Two Docker nodes can be linked again only while both run.
      for (const { a, b } of [...faults.cuts]) faults.heal(a, b);
      for (const { name, role } of processes().toReversed()) {
        // An etcd leader would wait to hand over to members that are stopping too.
        if (role !== 'etcd') await table.run(name)?.stop();
        table.kill(name);
      }
      await table.poweredOff();
      halt();
    },
    halt,
    stop,
    destroy: stop,
  };
  return cluster;
}
