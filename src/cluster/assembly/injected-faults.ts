// The faults that are injected into a cluster: keeps them, records them in the trace, and has the host apply them.

import { expectWork, recoveryMs } from '../../base/env/heartbeat.ts';
import type { ProcessIntent } from '../../base/env/intent.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { type ProcessFaults, readProcessFaults } from '../../base/env/process-faults.ts';
import { deepEqual } from '../../base/lib/deep-equal.ts';
import type { Conductor } from '../../base/trace/conductor.ts';
import { fileServer } from '../../nodes/machine/file-server/address.ts';
import { type RouterFaults, readRouterFaults } from '../../nodes/network/underlay.ts';
import type { Faults, ProcessStatus } from '../cluster.ts';
import { allNodes, nodeOfProcess, nodesInRack, processesOn } from '../config/config.ts';
import { underlayOf } from '../config/underlay.ts';
import { isCutOff } from '../cuts.ts';
import { faultTargets } from '../fault-targets.ts';
import { Partitions } from '../partitions.ts';
import type { DockerFaults } from '../processes/process.ts';
import type { Host } from './host.ts';
import type { ProcessTable } from './process-table.ts';
import type { RequestRules } from './request-rules.ts';

type RecordIntents = (component: string, ...intents: ProcessIntent[]) => void;

export class InjectedFaults<Program> {
  /** What `Cluster.faults` offers. */
  readonly api: Required<Faults> & { router: RouterFaults };
  readonly #table: ProcessTable<Program>;
  readonly #host: Host<Program>;
  readonly #conductor: Conductor;
  readonly #record: RecordIntents;
  readonly #partitions: Partitions;
  readonly #processFaults = new Map<string, ProcessFaults>();
  readonly #changedAt: Record<string, number> = {};
  #requestRules: RequestRules | undefined;

  constructor(table: ProcessTable<Program>, host: Host<Program>, conductor: Conductor, record: RecordIntents) {
    this.#table = table;
    this.#host = host;
    this.#conductor = conductor;
    this.#record = record;
    this.#partitions = new Partitions(
      [...table.processes().map(({ name }) => name), fileServer],
      (a, b, cut) => host.setCut(a, b, cut),
      (nodeOrRack) => {
        const withStaticPods = (node: string) => [node, ...processesOn(table.config, node)];
        const rackMembers = nodesInRack(table.config, nodeOrRack).flatMap(withStaticPods);
        return [...processesOn(table.config, nodeOrRack), ...rackMembers];
      },
    );
    const known = faultTargets(table);
    const requests = () => this.#requestRules?.all ?? [];
    this.api = {
      kill: (name) => this.#kill(known.processOrRack(name)),
      start: (name) => {
        known.processOrRack(name);
        expectWork(host.timers, recoveryMs);
        for (const node of nodesInRack(table.config, name)) void table.start(node);
        // Only its kubelet can start a static pod's process.
        void table.start(nodeOfProcess(table.config, name)?.name ?? name);
      },
      cut: (a, b) => this.#setCut(known.linkEnd(a), known.linkEnd(b), true),
      heal: (a, b) => this.#setCut(known.linkEnd(a), known.linkEnd(b), false),
      cuts: this.#partitions.cuts,
      setTrouble: (name, faults) => this.#setFaults(known.process(name), readProcessFaults(faults)),
      troubles: this.#processFaults,
      setRequests: async (user, rules) => {
        const module = await loadModule(() => import('./request-rules.ts'));
        this.#requestRules ??= new module.RequestRules(table, record);
        this.#stamp(`${user} requests`);
        await this.#requestRules.set(user, rules);
      },
      get requests() {
        return requests();
      },
      changedAt: this.#changedAt,
      setRouter: (faults) => this.#setRouter(faults),
      router: {},
    };
  }

  #stamp(...keys: string[]): void {
    for (const key of keys) this.#changedAt[key] = this.#host.clock.now();
  }

  /** Applies the existing cuts to a new process. */
  join(name: string): void {
    this.#partitions.join(name);
  }

  /** Drops the faults of a process that is removed. */
  forget(name: string): void {
    this.#host.setFaults(name, {});
    this.#processFaults.delete(name);
    for (const { a, b } of [...this.#partitions.cuts]) if (a === name || b === name) this.#partitions.set(a, b, false);
  }

  /** Gives an API server the rules for requests before it starts. Undefined if there is nothing to wait for. */
  prepare({ name, role }: ProcessStatus): Promise<void> | undefined {
    return role === 'kube-apiserver' ? this.#requestRules?.sendTo(name) : undefined;
  }

  /** Call with each new status of a process. */
  follow({ name, role, state, runtime }: ProcessStatus): void {
    const hasEnded = state === 'killed' || state === 'failed';
    // A first start follows no fault. An etcd member also reports while it runs.
    const isRestart = role === 'node' && `${name} state` in this.#changedAt;
    if (hasEnded || isRestart) this.#stamp(`${name} state`);
    if (state !== 'starting' && state !== 'running') {
      // A restart clears a freeze and clock skew. Network and disk faults outlive the process.
      const { delay, loss, diskFull } = this.#processFaults.get(name) ?? {};
      this.#storeFaults(name, { ...(delay && { delay }), ...(loss && { loss }), ...(diskFull && { diskFull }) });
    }
    if (runtime === 'docker') this.publishDockerFaults([name]);
    if (role === 'node') this.#publishUnderlay();
  }

  publishDockerFaults(names = this.#dockerNodes()): void {
    for (const name of names) this.#table.run(name)?.setDockerFaults(this.#dockerFaultsOf(name));
  }

  #kill(name: string): void {
    for (const node of nodesInRack(this.#table.config, name)) this.#kill(node);
    if (this.#dockerNodes().includes(name)) this.#table.powerOff(name);
    this.#table.kill(name);
  }

  #dockerNodes(): string[] {
    return allNodes(this.#table.config).flatMap(({ name, runtime }) => (runtime === 'docker' ? [name] : []));
  }

  /** A hidden tab stops the clock too, but its user may be working with the pods, so only a pause freezes them. */
  #dockerFaultsOf(node: string): DockerFaults {
    const { frozen = false, delay, loss } = this.#processFaults.get(node) ?? {};
    const isCut = this.#partitions.cuts.some(({ a, b }) => a === node || b === node || (a === '*' && b === '*'));
    return {
      frozen: frozen || this.#conductor.state.paused,
      impaired: frozen || isCut || Boolean(delay || loss),
      cutFromApiServer: this.#partitions.isolates(node, this.#apiServers()),
    };
  }

  #apiServers(): string[] {
    return this.#table.processes().flatMap(({ name, role }) => (role === 'kube-apiserver' ? [name] : []));
  }

  /** As a load balancer would, keeps clients away from an API server that is frozen or cut off. */
  #balance(): void {
    if (!this.#table.config.kubeadm) return;
    const servers = this.#apiServers();
    const frozen = servers.filter((name) => this.#processFaults.get(name)?.frozen);
    this.#partitions.withdraw(frozen.length < servers.length ? frozen : []);
    const isolated = servers.filter((name) => this.#partitions.isolates(name, servers));
    // Uses the first list that leaves at least one server.
    const avoided = [isolated, frozen].find(({ length }) => length < servers.length) ?? [];
    for (const name of servers) this.#host.setCut(this.#host.outside.name, name, avoided.includes(name));
  }

  #setCut(a: string, b: string, cut: boolean): void {
    const hasChanged = this.#partitions.set(a, b, cut);
    if (!hasChanged) return;
    if (cut) this.#stamp(`${a} cut ${b}`);
    else this.#stamp(`${a} healed`, `${b} healed`);
    this.#publishUnderlay();
    this.publishDockerFaults();
    this.#balance();
    this.#record(a, { type: cut ? 'cut' : 'reconnected', peer: b });
  }

  #setRouter(given: RouterFaults): void {
    const faults = readRouterFaults(given);
    if (deepEqual(this.api.router, faults)) return;
    if (!this.#table.config.racks) throw new Error('this cluster has no racks, and so no router');
    for (const field of changedFields(this.api.router, faults)) this.#stamp(`router ${field}`);
    this.api.router = faults;
    this.#publishUnderlay();
    this.#record('router', Object.keys(faults).length > 0 ? { type: 'routerFaults', ...faults } : { type: 'healed' });
  }

  /** Each Linux node routes what it sends, so each needs the router's current state. */
  #publishUnderlay(): void {
    const table = this.#table;
    if (!table.config.racks) return;
    const nodes = table.processes().filter(({ runtime }) => runtime === 'linux');
    if (nodes.length === 0) return;
    const { racks, hosts } = underlayOf(table.config);
    const underlay = {
      racks: racks.map((rack) => ({ ...rack, cutOff: isCutOff(this.#partitions.cuts, rack.name) })),
      hosts: hosts.filter(({ name }) => ['starting', 'running'].includes(table.status(name)?.state ?? '')),
      faults: this.api.router,
    };
    for (const { name } of nodes) table.run(name)?.setUnderlay(underlay);
  }

  #setFaults(name: string, faults: ProcessFaults): void {
    const previous = this.#processFaults.get(name) ?? {};
    for (const field of changedFields(previous, faults)) this.#stamp(`${name} ${field}`);
    if (previous.frozen && !faults.frozen) this.#stamp(`${name} healed`);
    this.#storeFaults(name, faults);
    this.#host.setFaults(name, faults);
    this.publishDockerFaults();
    const intents = intentsFor(faults);
    if (!deepEqual(intents, intentsFor(previous))) this.#record(name, ...intents);
    for (const hosted of processesOn(this.#table.config, name)) this.#setFaults(hosted, faults);
  }

  #storeFaults(name: string, faults: ProcessFaults): void {
    if (Object.keys(faults).length > 0) this.#processFaults.set(name, faults);
    else this.#processFaults.delete(name);
    this.#balance();
  }
}

const changedFields = <T extends object>(before: T, after: T) =>
  Object.keys(after).filter((field) => !deepEqual(before[field as keyof T], after[field as keyof T]));

function intentsFor(faults: ProcessFaults): ProcessIntent[] {
  const intents: ProcessIntent[] = [];
  if (faults.frozen) intents.push({ type: 'frozen' });
  if (faults.delay) intents.push({ type: 'latency', ms: faults.delay });
  if (faults.loss) intents.push({ type: 'loss', percent: Math.round(faults.loss * 100) });
  if (faults.skew) intents.push({ type: 'skew', seconds: faults.skew / 1000 });
  if (faults.diskFull) intents.push({ type: 'diskFull' });
  return intents.length > 0 ? intents : [{ type: 'healed' }];
}
