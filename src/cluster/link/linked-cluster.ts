// A cluster that runs in another tab or process. It keeps a copy of what `Cluster` returns at once, and sends the rest
// over a link (see protocol.ts).

import type { Json } from '../../base/env/env.ts';
import { internStrings } from '../../base/env/worker/trace-batches.ts';
import { Conductor, type ConductorControls } from '../../base/trace/conductor.ts';
import { TraceLog } from '../../base/trace/log.ts';
import type {
  BridgeClient,
  Cluster,
  Faults,
  ProcessStatus,
  RaftRequest,
  RaftStatus,
  UserProgram,
  UserPrograms,
} from '../cluster.ts';
import type { ClusterConfig } from '../config/config.ts';
import { nodeShellOver } from '../requests.ts';
import { ClusterConnection, type ConnectionOptions } from './cluster-connection.ts';
import { LinkedClock } from './linked-clock.ts';
import { LinkedConductor } from './linked-conductor.ts';
import { linkedFaults } from './linked-faults.ts';
import { type ClusterUpdate, paths, readOnlyMessage } from './protocol.ts';

export interface LinkedClusterOptions extends ConnectionOptions {
  /** Stands in until the cluster has sent its own. The name stays, because it names this viewer's sandbox. */
  config: ClusterConfig;
  /** Called when `isAttached`, `visitors` or `config` may have changed. */
  onChange?(): void;
}

export class LinkedCluster implements Cluster {
  config: ClusterConfig;
  /** Whether it is connected, and has the cluster's state and earlier trace events. */
  isAttached = false;
  visitors: readonly BridgeClient[] = [];
  readonly readOnly: boolean;
  readonly trace = new TraceLog();
  readonly conductor: ConductorControls;
  readonly clock: LinkedClock;
  readonly faults: Faults;
  readonly programs?: UserPrograms;
  readonly fetchEtcd?: NonNullable<Cluster['fetchEtcd']>;
  readonly fetchNode?: NonNullable<Cluster['fetchNode']>;
  readonly pendingWork?: NonNullable<Cluster['pendingWork']>;
  readonly sync?: NonNullable<Cluster['sync']>;
  readonly nodeShell: Cluster['nodeShell'] = () => Promise.reject(new Error(readOnlyMessage));
  readonly #connection: ClusterConnection;
  readonly #conductor: LinkedConductor;
  readonly #onChange: () => void;
  readonly #onProcesses = new Set<(processes: readonly ProcessStatus[]) => void>();
  readonly #onPrograms = new Set<() => void>();
  /** Resolves the pending calls of `sync`, by ID. */
  readonly #syncs = new Map<number, () => void>();
  #lastSyncId = 0;
  #processes: readonly ProcessStatus[] = [];
  #programs: readonly UserProgram[] = [];

  constructor(options: LinkedClusterOptions) {
    const connection = new ClusterConnection(options);
    this.#connection = connection;
    this.#conductor = new LinkedConductor(connection);
    this.#onChange = options.onChange ?? (() => {});
    this.config = options.config;
    this.readOnly = options.readOnly;
    this.clock = new LinkedClock(connection, options.real);
    this.faults = linkedFaults(this, connection);
    // A read-only viewer sees no gates, and its breakpoints have no effect.
    this.conductor = this.readOnly ? new Conductor() : this.#conductor;
    if (!this.readOnly) {
      const sendOn = (route: string) => (to: string, path: string, init?: RequestInit) =>
        connection.fetch(`${route}?${new URLSearchParams({ to, path })}`, init);
      this.fetchEtcd = sendOn(paths.etcd);
      this.fetchNode = sendOn(paths.node);
      this.nodeShell = nodeShellOver(this.fetchNode);
      this.pendingWork = () => connection.call('pendingWork');
      this.sync = () =>
        new Promise((resolve) => {
          connection.send('sync', ++this.#lastSyncId);
          this.#syncs.set(this.#lastSyncId, resolve);
        });
      this.programs = {
        all: () => this.#programs,
        subscribe: (callback) => {
          this.#onPrograms.add(callback);
          return () => this.#onPrograms.delete(callback);
        },
        run: (name, source) => connection.send('runProgram', name, source),
        stop: (name) => connection.send('stopProgram', name),
        fetch: (url, init) => sendOn(paths.program)('', url, init),
      };
    }
    void connection.keepOpen({
      connected: () => this.#conductor.connected(),
      update: (update) => this.#update(update),
      disconnected: () => this.#disconnected(),
    });
  }

  fetch(path: string, init?: RequestInit): Promise<Response> {
    return this.#connection.fetch(path, init);
  }

  processes(): readonly ProcessStatus[] {
    return this.#processes;
  }

  onProcesses(callback: (processes: readonly ProcessStatus[]) => void): () => void {
    this.#onProcesses.add(callback);
    callback(this.#processes);
    return () => this.#onProcesses.delete(callback);
  }

  inspect(process: string): Promise<Json | undefined> {
    return this.#connection.call('inspect', process);
  }

  debugRaft(member: string, request: RaftRequest): Promise<RaftStatus | undefined> {
    return this.#connection.call('debugRaft', member, request);
  }

  /** Leaves the cluster, which keeps running. */
  async stop(): Promise<void> {
    this.#connection.close();
  }

  destroy(): Promise<void> {
    return Promise.reject(
      new Error(this.readOnly ? readOnlyMessage : 'to delete this cluster, run drydock down --volumes'),
    );
  }

  /** The faults may have ended with the cluster's process, and cannot be cleared from here. */
  #disconnected(): void {
    this.isAttached = false;
    this.visitors = [];
    if (!this.readOnly) Object.assign(this.faults, { cuts: [], router: {}, requests: [], troubles: new Map() });
    for (const subscriber of this.#onProcesses) subscriber(this.#processes);
    this.#conductor.disconnected();
    this.#resolveSyncs(this.#lastSyncId);
    this.#onChange();
  }

  #resolveSyncs(lastId: number): void {
    for (const [id, resolve] of this.#syncs) {
      if (id > lastId) return;
      this.#syncs.delete(id);
      resolve();
    }
  }

  /** Subscribers to processes and events read the other parts, so those are set first. */
  #update(update: ClusterUpdate): void {
    const { config, faults, processes, programs, visitors, conductor, events } = update;
    if (config) this.config = { ...config, name: this.config.name };
    if (faults) Object.assign(this.faults, faults, { troubles: new Map(faults.troubles) });
    this.visitors = visitors ?? this.visitors;
    this.#processes = processes ?? this.#processes;
    this.#programs = programs ?? this.#programs;
    this.#resolveSyncs(update.syncId ?? 0);
    for (const notice of update.notices) void this.#conductor.receive(notice);
    this.clock.update(update.now, update.clock);
    internStrings(events);
    this.trace.append(events);
    if (processes) for (const subscriber of this.#onProcesses) subscriber(processes);
    if (programs) for (const subscriber of this.#onPrograms) subscriber();
    if (conductor) this.#conductor.update(conductor);
    const hasCaughtUp = !this.isAttached && !update.hasBacklog;
    this.isAttached ||= hasCaughtUp;
    if (hasCaughtUp || config || visitors) this.#onChange();
  }
}
