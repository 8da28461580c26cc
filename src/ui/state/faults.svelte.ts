// Injects and clears faults: kills, partitions, freezes, latency, packet loss, clock skew and full disks.
//
// All state is read from the cluster, so it also reflects faults changed by lessons or scripts.

import type { ProcessFaults } from '../../base/env/process-faults.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Cut } from '../../cluster/cluster.ts';
import { nodesInRack } from '../../cluster/config/config.ts';
import { awayIn } from '../../cluster/cuts.ts';
import type { RouterFaults } from '../../nodes/network/underlay.ts';
import type { Connection } from './connection.svelte.ts';

export class FaultControls {
  troubles = $state.raw<ReadonlyMap<string, ProcessFaults>>(new Map());
  cuts = $state.raw<readonly Cut[]>([]);
  router = $state.raw<RouterFaults>({});
  /** Processes that are partitioned from most others, and racks that are cut off. */
  away = $state.raw<ReadonlySet<string>>(new Set());
  /** The last restore of a kubeadm-style control plane, until it is dismissed. */
  restore = $state.raw<{ state: 'running' | 'done' | 'failed'; error?: string } | undefined>();
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** `away` at the displayed time. */
  get cutOff(): ReadonlySet<string> {
    return this.#connection.past?.cutOff ?? this.away;
  }

  /** Whether a fault is injected. A stopped static pod is not one. */
  get isActive(): boolean {
    const connection = this.#connection;
    const others = this.cuts.length + this.troubles.size + Object.keys(this.router).length;
    const isKilled = connection.processesNow.some(({ name, state }) => state === 'killed' && !connection.nodeOf(name));
    return isKilled || others > 0 || Boolean(connection.cluster?.faults.requests?.length);
  }

  /** The rack of a node, or of the node that runs a static pod. */
  rackOf(process: string): string | undefined {
    const config = this.#connection.cluster?.config;
    if (!config?.racks) return undefined;
    const node = this.#connection.nodeOf(process) ?? process;
    return node && config.racks.find(({ name }) => nodesInRack(config, name).includes(node))?.name;
  }

  /** Refreshes the active faults from the cluster. */
  read(): void {
    const { cluster } = this.#connection;
    this.troubles = new Map(cluster?.faults.troubles);
    this.cuts = [...(cluster?.faults.cuts ?? [])];
    this.router = cluster?.faults.router ?? {};
    this.away = cluster ? awayIn(cluster) : new Set();
  }

  /** Whether the cluster's host can do more than kill and cut. */
  get supportsProcessFaults(): boolean {
    return this.#connection.cluster?.faults.troubles !== undefined;
  }

  /** Merges a change into the faults of a process. */
  update(name: string, change: ProcessFaults): void {
    const faults = Object.entries({ ...this.troubles.get(name), ...change }).filter(([, value]) => value);
    this.#connection.cluster?.faults.setTrouble(name, Object.fromEntries(faults));
    this.read();
  }

  /** Merges a change into the faults of the router. */
  updateRouter(change: RouterFaults): void {
    this.#connection.cluster?.faults.setRouter({ ...this.router, ...change });
    this.read();
  }

  fixRouter(field: keyof RouterFaults): void {
    this.updateRouter({ [field]: undefined });
  }

  async restoreControlPlane(): Promise<void> {
    if (this.restore?.state === 'running') return;
    this.restore = { state: 'running' };
    try {
      await this.#connection.cluster?.restoreControlPlane?.();
      this.restore = { state: 'done' };
    } catch (error) {
      this.restore = { state: 'failed', error: messageOf(error) };
    }
  }

  restart(name: string): void {
    this.#connection.cluster?.faults.kill(name);
    this.#connection.cluster?.faults.start(name);
    this.read();
  }

  cut(a: string, b: string): void {
    this.#connection.cluster?.faults.cut(a, b);
    this.read();
  }

  heal(cuts: readonly Cut[]): void {
    for (const { a, b } of [...cuts]) this.#connection.cluster?.faults.heal(a, b);
    this.read();
  }

  /** Restores every link of a process or rack, or else the uplink of the process's rack. */
  reconnect(name: string): void {
    const cutsOf = (end: string | undefined) => this.cuts.filter(({ a, b }) => a === end || b === end);
    const own = cutsOf(name);
    this.heal(own.length > 0 ? own : cutsOf(this.rackOf(name)));
  }

  /** Cuts a process off from all others, or connects it again. */
  setCut(process: string, cut: boolean): void {
    if (cut) this.cut(process, '*');
    else this.reconnect(process);
  }

  /** Cuts or restores the link between two processes. */
  setWire(a: string, b: string, cut: boolean): void {
    const ends = [a, b, '*', ...this.#racksBetween(a, b)];
    if (cut) this.cut(a, b);
    else this.heal(this.cuts.filter((each) => ends.includes(each.a) && ends.includes(each.b)));
  }

  /** The racks whose uplinks carry the traffic between two processes. */
  #racksBetween(a: string, b: string): string[] {
    const rackA = this.rackOf(a);
    const rackB = this.rackOf(b);
    if (rackA === rackB) return [];
    return [rackA, rackB].filter((rack) => rack !== undefined);
  }

  isCut(a: string, b: string): boolean {
    if (this.cuts.length === 0) return false;
    if (this.#racksBetween(a, b).some((rack) => this.away.has(rack))) return true;
    const covers = (end: string, name: string) => end === name || end === '*';
    return this.cuts.some((cut) => (covers(cut.a, a) && covers(cut.b, b)) || (covers(cut.a, b) && covers(cut.b, a)));
  }
}
