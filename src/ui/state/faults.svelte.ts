// Injects and clears faults: kills, partitions, freezes, latency, packet loss, clock skew and full disks.
//
// All state is read from the cluster, so it also reflects faults changed by lessons or scripts.

import type { Cut } from '../../cluster/cluster.ts';
import { nodesInRack, processesOn } from '../../cluster/config/config.ts';
import { isCutOff } from '../../cluster/cuts.ts';
import type { ProcessFaults } from '../../env/process-faults.ts';
import type { FaultKind, FaultyProcess } from '../../explain/diagnose/fault-impact.ts';
import { messageOf } from '../../lib/errors.ts';
import type { RouterFaults } from '../../network/underlay.ts';
import type { Connection } from './connection.svelte.ts';

export class FaultControls {
  troubles = $state.raw<ReadonlyMap<string, ProcessFaults>>(new Map());
  cuts = $state.raw<readonly Cut[]>([]);
  router = $state.raw<RouterFaults>({});
  /** Processes that are partitioned from most others, and racks that are cut off. */
  away = $state.raw<ReadonlySet<string>>(new Set());
  faulty = $state.raw<readonly FaultyProcess[]>([]);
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

  /** How many faults other than kills are active. */
  get networkAndProcessFaults(): number {
    return this.cuts.length + this.troubles.size + Object.keys(this.router).length;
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
    const { cluster, processesNow } = this.#connection;
    this.troubles = new Map(cluster?.faults.troubles);
    this.cuts = [...(cluster?.faults.cuts ?? [])];
    this.router = cluster?.faults.router ?? {};
    const names = processesNow.map(({ name }) => name);
    const away = new Set(cutOff(names, this.cuts));
    for (const { name: rack } of cluster?.config.racks ?? []) {
      if (!cluster || !isCutOff(this.cuts, rack)) continue;
      away.add(rack);
      for (const node of nodesInRack(cluster.config, rack)) away.add(node);
    }
    // A node's static pods are cut off with it, but that is one fault.
    const withStaticPods = (name: string) => (cluster ? [name, ...processesOn(cluster.config, name)] : [name]);
    this.away = new Set([...away].flatMap(withStaticPods));

    const now = cluster?.clock.now() ?? 0;
    const faulty: FaultyProcess[] = [];
    for (const process of processesNow) {
      const how = faultKindOf(process.state, away.has(process.name), this.troubles.get(process.name));
      if (!how) continue;
      // ControlPlaneBanner reports stopped static pods, and a node's fault covers the processes on it.
      const node = this.#connection.nodeOf(process.name);
      if (node && (how === 'off' || this.troubles.has(node))) continue;
      const known = this.faulty.find((each) => each.name === process.name && each.how === how);
      faulty.push(known ?? { name: process.name, role: process.role, state: process.state, how, since: now });
    }
    this.faulty = faulty;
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

  /** Clears a fault. */
  fix({ name, how }: FaultyProcess): void {
    if (how === 'off') this.#connection.cluster?.faults.start(name);
    else if (how === 'cut') this.reconnect(name);
    else if (how === 'frozen') this.update(name, { frozen: false });
    else if (how === 'slow') this.update(name, { delay: 0 });
    else if (how === 'lossy') this.update(name, { loss: 0 });
    else if (how === 'full') this.update(name, { diskFull: false });
    // Clocks are monotonic, so only a restart clears skew.
    else this.restart(name);
    this.read();
  }
}

function faultKindOf(state: string, away: boolean, faults: ProcessFaults | undefined): FaultKind | undefined {
  if (faults?.diskFull) return 'full';
  // ClusterBanners reports failures that were not injected.
  if (state === 'failed') return undefined;
  if (state === 'killed') return 'off';
  if (faults?.frozen) return 'frozen';
  if (away) return 'cut';
  if (faults?.delay) return 'slow';
  if (faults?.loss) return 'lossy';
  return faults?.skew ? 'skewed' : undefined;
}

function connectedComponents(names: readonly string[], reaches: (a: string, b: string) => boolean): string[][] {
  const components: string[][] = [];
  const unvisited = new Set(names);
  for (const first of unvisited) {
    unvisited.delete(first);
    // The component is also the queue of a breadth-first search.
    const component = [first];
    for (const member of component) {
      for (const other of unvisited) {
        if (!reaches(member, other)) continue;
        unvisited.delete(other);
        component.push(other);
      }
    }
    components.push(component);
  }
  return components;
}

/**
 * The processes outside the largest connected component, or cut from most of it. No process relays traffic, so one
 * neighbour that reaches both sides does not end a partition.
 */
export function cutOff(names: readonly string[], cuts: readonly Cut[]): ReadonlySet<string> {
  if (cuts.length === 0) return new Set();
  const disconnected = new Set<string>();
  const cutLinks = new Set<string>();
  for (const { a, b } of cuts) {
    if (a === '*') disconnected.add(b);
    else if (b === '*') disconnected.add(a);
    else cutLinks.add(`${a} ${b}`).add(`${b} ${a}`);
  }
  const reaches = (a: string, b: string) => !disconnected.has(a) && !disconnected.has(b) && !cutLinks.has(`${a} ${b}`);

  const groups = connectedComponents(names, reaches);
  const largest = groups.reduce((best, group) => (group.length > best.length ? group : best), []);
  const isIsolated = (name: string) =>
    largest.filter((other) => other !== name && !reaches(name, other)).length > (largest.length - 1) / 2;
  return new Set(names.filter((name) => !largest.includes(name) || isIsolated(name)));
}
