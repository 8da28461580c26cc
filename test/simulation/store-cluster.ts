// Simulates complete members (disk, identity, peers, services, HTTP) with HTTP clients, which the much faster
// store-world.ts omits. Members are killed, partitioned, paused, skewed and wiped while clients write, read, watch and
// compact. With `changesMembers`, an operator adds, promotes and removes members instead of disks being wiped.

import { pick, randomInt, shuffled } from '../../src/base/env/random.ts';
import { createMemoryDisks } from '../../src/base/env/simulated/memory-disk.ts';
import { Simulation } from '../../src/base/env/simulated/simulation.ts';
import type { Member } from '../../src/kubernetes/etcd/api/types.ts';
import { createEtcdClient } from '../../src/kubernetes/etcd/client/index.ts';
import { type EtcdClient, EtcdError } from '../../src/kubernetes/etcd/client/types.ts';
import { type RunningEtcdMember, startEtcdMember } from '../../src/kubernetes/etcd/index.ts';
import { Invariants } from './store-invariants.ts';
import { isLinearizable, type Operation, type RegisterInput, registerModel } from './store-linearizability.ts';
import { operate } from './store-operator.ts';

const founders = ['etcd-1', 'etcd-2', 'etcd-3'];
const configOf = (name = '') => ({ name, client: `${name}:2379` });
const keys = ['a', 'b', 'c'];
type History = Operation<RegisterInput, string>[];

interface Report {
  operations: number;
  acknowledged: number;
  /** Acknowledged membership changes. */
  changes: number;
}

/** Runs one seed with faults. Rejects with the seed and what happened in the message. */
export async function runCluster(seed: number, changesMembers = false): Promise<Report> {
  const run = new ClusterRun(seed, changesMembers);
  try {
    return await run.all(changesMembers ? 20_000 : 8000);
  } catch (error) {
    throw new Error(`seed ${seed}: ${error instanceof Error ? error.message : error}\n${run.log.join('\n')}`);
  }
}

class ClusterRun {
  readonly log: string[] = [];
  private readonly seed: number;
  private readonly simulation: Simulation;
  private readonly disks;
  private readonly running = new Map<string, RunningEtcdMember>();
  private readonly histories = new Map<string, History>(keys.map((key) => [key, []]));
  /** Acknowledged puts by revision. */
  private readonly acknowledged = new Map<number, string>();
  private readonly begun: number;
  private faults = true;
  private readonly changesMembers: boolean;
  /** As in static pods, members get --initial-cluster and their operator empties their disks. */
  private readonly hasFlags: boolean;
  private readonly names: string[];
  private readonly invariants = new Invariants();
  /** The membership at the highest index that any member has applied. */
  private latest = { applied: -1, members: [] as Member[] };
  /** The member ID on each process's disk. */
  private readonly ids = new Map<string, string>();
  private readonly emptied = new Set<string>();

  constructor(seed: number, changesMembers: boolean) {
    this.seed = seed;
    this.changesMembers = changesMembers;
    this.hasFlags = changesMembers && seed % 4 < 2;
    this.names = this.hasFlags ? [...founders, 'etcd-4', 'etcd-5'] : founders;
    const loss = [0, 0.02, 0.1][seed % 3] as number;
    this.simulation = new Simulation({
      seed,
      faults: { loss, duplicate: loss, reorder: loss },
      disk: (name) => this.disks.open(name),
    });
    const { random } = this.simulation;
    const delay = (done: () => void) => void this.simulation.after(1 + randomInt(random, 6), done);
    this.disks = createMemoryDisks({ delay, random });
    this.begun = this.simulation.now();
  }

  private note(text: string): void {
    this.log.push(`${((this.simulation.now() - this.begun) / 1000).toFixed(2)} ${text}`);
  }

  private get random() {
    return this.simulation.random;
  }

  private async start(name: string): Promise<void> {
    const initialCluster =
      founders.includes(name) && !this.emptied.has(name)
        ? { members: founders.map(configOf), state: 'new' as const }
        : { members: this.latest.members.map((each) => configOf(each.name)), state: 'existing' as const };
    const member = await startEtcdMember(this.simulation.env(name), {
      name,
      members: this.names.map(configOf),
      ...(this.hasFlags && { initialCluster }),
      snapshotBytes: 20_000,
      compressesDisk: this.seed % 4 < 2,
      readMode: this.seed % 2 === 0 ? 'safe' : 'lease',
      heartbeatTicks: this.seed % 3 === 0 ? 1 : 3,
      // The largest injected clock skew.
      maxClockRatio: 4,
    });
    this.running.set(name, member);
    this.invariants.forget(member.inspect(0).id);
    void member.failed.then((error) => {
      this.note(`${name} exits: ${error}`);
      this.simulation.kill(name);
    });
  }

  private ensureRunning({ name = '', ID }: Member): void {
    if (this.hasFlags && (this.ids.get(name) ?? ID) !== ID) {
      this.simulation.kill(name);
      this.disks.wipe(name);
      this.ids.delete(name);
      this.emptied.add(name);
    }
    if (!this.simulation.isAlive(name)) void this.start(name);
  }

  /** Runs until `condition` holds, and checks Raft's invariants after every event. */
  private runUntil(condition: () => boolean, limit: number): Promise<boolean> {
    return this.simulation.runUntil(() => {
      for (const [name, { server }] of this.running) {
        const { replica, identity } = server;
        if (identity && this.simulation.isAlive(name)) this.ids.set(name, identity.id);
        if (!replica || !this.simulation.isAlive(name)) continue;
        this.invariants.check(replica.raft);
        // Compact the log early, so that new members need a snapshot.
        const { log } = replica.raft;
        if (this.seed % 5 < 2 && replica.applied > log.offset + 60) log.compact(replica.applied - 20);
        if (replica.applied > this.latest.applied)
          this.latest = { applied: replica.applied, members: server.backend.members() };
      }
      return condition();
    }, limit);
  }

  private client(name: string): EtcdClient {
    const { network, clock, random } = this.simulation.env(name);
    const fetch = (input: string, init?: RequestInit) => network.fetch(input, init);
    return createEtcdClient({ endpoints: this.names.map((member) => `http://${member}:2379`), fetch, clock, random });
  }

  async all(duration: number): Promise<Report> {
    const { simulation, names } = this;
    await simulation.finish(Promise.all(founders.map((name) => this.start(name))));
    const end = simulation.now() + duration;
    const clients = Array.from({ length: 3 }, (_, i) => this.work(this.client(`client-${i}`), i, end));
    const stop = new AbortController();
    const watching = this.watch(this.client('watcher'), stop.signal);
    this.sabotage(end);
    const operated = {
      simulation,
      names,
      members: () => this.latest.members,
      ensureRunning: (member: Member) => this.ensureRunning(member),
      note: (text: string) => this.note(text),
    };
    const changes = this.changesMembers ? operate(operated, end) : () => 0;
    await this.runUntil(() => false, duration);
    this.faults = false;
    simulation.network.faults = {};
    for (const a of names) for (const b of names) if (a < b) simulation.network.heal(a, b);
    for (const name of names) {
      if (!simulation.isAlive(name)) void this.start(name);
      this.running.get(name)?.faults.resume();
      this.running.get(name)?.faults.clockRate(1);
    }
    let working = clients.length;
    for (const client of clients) client.finally(() => working--).catch(() => {});
    // Until the last membership change has been applied or has timed out.
    await this.runUntil(() => working === 0 && !(this.changesMembers && simulation.now() < end + 10_000), 120_000);
    await simulation.finish(Promise.all(clients));
    await this.converge();
    const reader = this.client('reader');
    for (const key of keys) await simulation.finish(this.act(reader, key, { type: 'get' }));
    const last = await simulation.finish(reader.put('z', 'end'));
    const seen = await this.until(watching, stop, last.revision);
    this.verify(seen, last.revision);
    const all = [...this.histories.values()].flat();
    return {
      operations: all.length,
      acknowledged: all.filter((op) => op.output !== undefined).length,
      changes: changes(),
    };
  }

  /** Waits until exactly the members run, with the same data and configuration. */
  private async converge(): Promise<void> {
    const alive = () => this.names.filter((name) => this.simulation.isAlive(name));
    const views = () => alive().flatMap((name) => this.running.get(name)?.inspect(1) ?? []);
    const isSettled = () => {
      const all = views();
      const expected = this.changesMembers ? this.latest.members.map(({ name }) => name).sort() : founders;
      return (
        all.filter(({ role }) => role === 'leader').length === 1 &&
        `${alive()}` === `${expected}` &&
        all.every(
          ({ voters, learners, applied }) =>
            `${[...voters, ...(this.changesMembers ? learners : [])].sort()}` === `${expected}` &&
            applied === all[0]?.applied,
        )
      );
    };
    if (!(await this.runUntil(isSettled, 60_000)))
      throw new Error(`no calm after healing: ${JSON.stringify(views().map(({ log: _, ...view }) => view))}`);
    const leader = views().find(({ role }) => role === 'leader')?.name as string;
    const corrupt = await this.simulation.finish((this.running.get(leader) as RunningEtcdMember).checkCorruption());
    if (corrupt.length > 0) throw new Error(`${corrupt} hold another state`);
  }

  private async work(client: EtcdClient, who: number, end: number): Promise<void> {
    const { simulation, random } = this;
    for (let i = 0; simulation.now() < end; i++) {
      const key = pick(random, keys);
      const value = `${who}.${i}`;
      const kind = random.next();
      if (kind < 0.4) await this.act(client, key, { type: 'put', value });
      else if (kind < 0.5) await this.act(client, key, { type: 'delete' });
      else if (kind < 0.95) await this.act(client, key, { type: 'get' });
      else {
        const { revision } = await client.range({ key: 'z' }).catch(() => ({ revision: 0 }));
        if (revision > 8) await client.compact(revision - randomInt(random, 8)).catch(() => {});
      }
      await new Promise<void>((resolve) => void simulation.after(randomInt(random, 120), resolve));
    }
  }

  private async act(client: EtcdClient, key: string, input: RegisterInput): Promise<void> {
    const op: History[number] = { call: this.simulation.now(), end: Infinity, input, output: undefined };
    this.histories.get(key)?.push(op);
    try {
      let output = 'ok';
      if (input.type === 'get') output = (await client.range({ key })).kvs[0]?.value ?? '';
      else if (input.type === 'delete') output = (await client.delete(key)).deleted > 0 ? 'yes' : 'no';
      else if (input.type === 'put')
        this.acknowledged.set((await client.put(key, input.value)).revision, `${key} ${input.value}`);
      op.output = output;
      op.end = this.simulation.now();
    } catch (error) {
      // The outcome is unknown.
      if (!(error instanceof EtcdError || error instanceof TypeError)) throw error;
    }
  }

  private readonly seen = new Map<number, string>();
  private readonly gaps: [number, number][] = [];
  private watchedTo = 1;

  /** Watches all keys until aborted, resuming after disconnections and relisting after compaction. */
  private async watch(client: EtcdClient, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        for await (const { events } of client.watch(
          { key: 'a', rangeEnd: '~', startRevision: this.watchedTo + 1 },
          signal,
        ))
          for (const { kv, type } of events) {
            if (kv.modRevision <= this.watchedTo)
              throw new RangeError(`watch saw ${kv.modRevision} after ${this.watchedTo}`);
            this.watchedTo = kv.modRevision;
            this.seen.set(kv.modRevision, `${kv.key} ${type === 'delete' ? '' : kv.value}`);
          }
      } catch (error) {
        if (error instanceof RangeError) throw error;
        if (error instanceof EtcdError && error.compactRevision > 0) {
          const list = await client.range({ key: 'a', rangeEnd: '~' }).catch(() => undefined);
          if (list && list.revision > this.watchedTo) {
            this.gaps.push([this.watchedTo, list.revision]);
            this.watchedTo = list.revision;
          }
        }
      }
      await new Promise<void>((resolve) => void this.simulation.after(50, resolve));
    }
  }

  private async until(watching: Promise<void>, stop: AbortController, revision: number): Promise<Map<number, string>> {
    let broken: unknown;
    watching.catch((error: unknown) => {
      broken = error;
    });
    const caughtUp = await this.simulation.runUntil(() => this.watchedTo >= revision || broken !== undefined, 30_000);
    stop.abort();
    if (broken) throw broken;
    if (!caughtUp) throw new Error(`the watch is at ${this.watchedTo}, the store at ${revision}`);
    return this.seen;
  }

  private verify(seen: Map<number, string>, last: number): void {
    const hidden = (revision: number) => this.gaps.some(([after, upTo]) => revision > after && revision <= upTo);
    for (const [revision, written] of this.acknowledged)
      if (!hidden(revision) && seen.get(revision) !== written)
        throw new Error(`revision ${revision}: ${written} was acknowledged, the watch saw ${seen.get(revision)}`);
    for (let revision = 2; revision <= last; revision++)
      if (!hidden(revision) && !seen.has(revision)) throw new Error(`the watch did not see revision ${revision}`);
    for (const [key, history] of this.histories)
      if (!isLinearizable(history, registerModel))
        throw new Error(`the history of ${key} is not linearizable:\n${JSON.stringify(history)}`);
  }

  private sabotage(end: number): void {
    const { simulation, random } = this;
    const step = async (): Promise<void> => {
      if (!this.faults || simulation.now() >= end) return;
      simulation.after(300 + randomInt(random, 1500), () => void step());
      const name = pick(random, this.names);
      const kind = random.next();
      if (kind < 0.35) this.kill(name);
      else if (kind < 0.55) this.cut();
      else if (kind < 0.65) {
        this.note(`pause ${name}`);
        this.running.get(name)?.faults.pause();
        simulation.after(randomInt(random, 3000), () => this.running.get(name)?.faults.resume());
      } else if (kind < 0.8) this.running.get(name)?.faults.clockRate(pick(random, [0.5, 0.8, 1, 1.5, 2]));
      else if (this.changesMembers) this.partition();
      else this.wipe(name);
    };
    simulation.after(500, () => void step());
  }

  private kill(name: string): void {
    const { simulation } = this;
    if (!simulation.isAlive(name)) return;
    this.note(`kill ${name}`);
    simulation.kill(name);
    simulation.after(randomInt(this.random, 2500), () => {
      if (!simulation.isAlive(name)) void this.start(name);
    });
  }

  private cut(): void {
    const [a, b] = shuffled(this.random, this.names) as [string, string];
    this.note(`cut ${a} ${b}`);
    this.simulation.network.cut(a, b);
    this.simulation.after(randomInt(this.random, 3000), () => this.simulation.network.heal(a, b));
  }

  private partition(): void {
    const { network } = this.simulation;
    const rest = shuffled(this.random, this.names);
    const side = rest.splice(0, 1 + randomInt(this.random, 2));
    const links = side.flatMap((a) => rest.map((b) => [a, b] as const));
    this.note(`cut ${side} from ${rest}`);
    for (const link of links) network.cut(...link);
    this.simulation.after(randomInt(this.random, 5000), () => links.map((link) => network.heal(...link)));
  }

  /** Wipes a disk, provided that the other two members are healthy. */
  private wipe(name: string): void {
    const { names } = this;
    const views = names
      .filter((other) => this.simulation.isAlive(other))
      .map((other) => this.running.get(other)?.inspect());
    const whole = views.every(
      (view) => view && view.voters.length === 3 && names.every((other) => view.voters.includes(other)),
    );
    if (views.length < 3 || !whole) return;
    this.note(`${name} loses its disk`);
    this.simulation.kill(name);
    this.disks.wipe(name);
    void this.start(name);
  }
}
