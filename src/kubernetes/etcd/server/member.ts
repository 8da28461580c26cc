// A member's lifecycle: loading its disk, joining the cluster, driving the replica, compacting the log and stopping.
// The services use it through member-backend.ts.
//
// Invariants: nothing is served before the disk is loaded. A member with a damaged disk neither votes nor modifies the
// disk until a quorum has replaced its ID.

import type { Cancel } from '../../../base/env/clock.ts';
import { CorruptLogError, FullDiskError, LostDiskError } from '../../../base/env/disk.ts';
import type { Env } from '../../../base/env/env.ts';
import { waitingForSpace } from '../../../base/env/full-disk.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { randomHex } from '../../../base/env/random.ts';
import type { RaftState } from '../../../base/env/trace-payloads/payloads.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Member } from '../api/types.ts';
import { diskProblemOf, etcdError, NotMemberError } from '../errors.ts';
import { WatchHub } from '../mvcc/watch-hub.ts';
import { allMembers, confOf } from '../raft/quorum.ts';
import { Raft } from '../raft/raft.ts';
import { finishJoining } from './announce.ts';
import { checkRegularly } from './corruption.ts';
import { type Damage, describeDamage } from './damage.ts';
import { describeCluster } from './hello-reply.ts';
import { type HelloReply, hasStarted, type Identity } from './identity.ts';
import { membershipOf } from './inspect.ts';
import { type DiskState, findIdentity } from './joining.ts';
import { handleCall } from './leader-calls.ts';
import { LeaseKeeper } from './lease-keeper.ts';
import { compactLog } from './log-compaction.ts';
import { MemberBackend } from './member-backend.ts';
import type { EtcdMemberConfig } from './member-config.ts';
import { Peers } from './peers.ts';
import type { ReadOnlyMode } from './read-only.ts';
import { Replica } from './replica.ts';
import { loadSnapshot, takeSnapshot } from './snapshot.ts';
import { State } from './state.ts';
import { type Loaded, Storage } from './storage.ts';
import { Ticker } from './ticker.ts';

const electionTicks = 10;
/** Ticks between checks for expired leases. */
const leaseTicks = 5;
/** Maximum early campaigns after startup. */
const maxEarlyTries = 8;
/** How many recent versions stay unfolded, and how many are folded per batch. */
const folding = { newest: 1000, most: 200 };
const defaultTickMs = 100;
const defaultMaxClockRatio = 1.5;
const defaultSnapshotBytes = 16 << 20;
/** With `compressesDisk`. In this time, an idle cluster writes about 90 kB of log. */
const snapshotIntervalMs = 60_000;
/** As in etcd, a request times out after this long plus two election timeouts. */
const baseRequestTimeoutMs = 5000;
/** The delays of early campaigns, in ticks: `min` plus a random part of `jitter`. */
const firstCampaignDelay = { min: 0.2, jitter: 2 };
const nextCampaignDelay = { min: 2, jitter: 3 };

export class EtcdMember {
  readonly clock: Env['clock'];
  readonly random: Env['random'];
  readonly state = new State();
  readonly hub = new WatchHub(this.state.store);
  readonly streams = new Set<{ noLeader(): void }>();
  readonly peers: Peers;
  readonly env: Env;
  readonly config: EtcdMemberConfig;
  readonly timeout: number;
  /** ms. */
  readonly tick: number;
  readonly backend: MemberBackend;
  identity: Identity | undefined;
  replica: Replica | undefined;
  /** Resolves when the replica is running. */
  readonly up: Promise<Replica>;

  /** Resolves with the fatal error if the member fails. */
  readonly failed: Promise<unknown>;

  /** Names this member and its disk while a write waits for space. */
  diskProblem: string | undefined;
  /** Loaded when this member or a peer first has a full disk. */
  readOnlyMode: ReadOnlyMode | undefined;

  private readonly halting = new AbortController();
  private readonly storage: Storage;
  private readonly incarnation: string;
  private readonly leases: LeaseKeeper;
  private readonly replies = new Map<string, HelloReply>();
  private resolveUp!: (replica: Replica) => void;
  private resolveFailed!: (error: unknown) => void;
  ticker: Ticker | undefined;
  private cancels: Cancel[] = [];
  private stopped = false;
  /** Why it has no identity, once the disk has been read. */
  private diskState: DiskState | undefined;
  /** When each member's last Raft message arrived. */
  private readonly heardAt = new Map<string, number>();
  private isLeaving = false;
  private damage: Damage | undefined;
  /** The role, term and leader that were last traced. */
  private tracedRole = '';
  /** The JSON of what was last passed to `onMembership`. */
  private reported = '';
  /** The local clock: its reading at cluster time `since`, and its rate. */
  private localClock = { reading: 0, since: 0, rate: 1 };
  private lostLeaderTicks = 0;
  /** The local time of the start, or of the last snapshot since then. */
  private snapshotAt = 0;
  /** After a snapshot that did not fit, the next one waits until then. */
  private snapshotRetryAt = 0;

  constructor(env: Env, config: EtcdMemberConfig) {
    this.env = env;
    this.config = config;
    this.clock = env.clock;
    this.random = env.random;
    this.tick = config.tick ?? defaultTickMs;
    this.timeout = baseRequestTimeoutMs + 2 * electionTicks * this.tick;
    this.incarnation = randomHex(env.random, 12);
    this.backend = new MemberBackend(this);
    const { disk } = env;
    const waitingDisk = waitingForSpace(disk, env.clock, this.halting.signal, (error) => this.diskChanged(error));
    this.storage = new Storage(waitingDisk, config.compressesDisk, disk);
    this.leases = new LeaseKeeper(this);
    this.failed = new Promise((resolve) => {
      this.resolveFailed = resolve;
    });
    this.up = new Promise((resolve) => {
      this.resolveUp = resolve;
    });
    this.peers = new Peers(env.network.channel('raft'), env, {
      nameOf: (id) => this.state.attributes.get(id)?.name,
      clusterId: () => this.identity?.clusterId ?? '',
      receive: (message) => {
        // It may be meant for an earlier or later member at this address.
        if (message.to !== this.identity?.id) return;
        this.heardAt.set(message.from, this.now());
        this.ticker?.catchUp();
        if (!this.readOnlyMode?.drops(message)) this.replica?.receive(message);
      },
      committed: (index, term) => {
        if (this.replica?.raft.log.matches(index, term)) this.replica.raft.log.commitTo(index);
      },
      isRemoved: (id) => this.isRemoved(id),
      removed: (id) => {
        if (id === this.identity?.id) this.leave();
      },
      hello: (from, incarnation) => this.hello(from, incarnation),
      helloReply: (reply) => void this.replies.set(reply.name, reply),
      call: (method, args) => handleCall(this, method, args),
    });
  }

  /** Loads the disk and starts Raft. An empty or damaged member continues discovery in the background. */
  async start(): Promise<void> {
    let loaded: Loaded | undefined;
    let disk: DiskState = 'empty';
    try {
      this.identity = await this.storage.readIdentity(this.config.name);
      loaded = await this.storage.load(this.identity);
      if (this.storage.tornTail) this.config.onTornTail?.(this.storage.tornTail);
      if (this.identity && this.config.forceNewCluster) await this.storage.forceNewCluster(this.identity.id, loaded);
      // A sandbox file restores only the removal mark of a former member. Clear it when the member is added again.
      if (!this.identity && this.config.initialCluster?.state === 'existing') await this.storage.markRemoved(false);
      if (await this.storage.isRemoved()) disk = 'removed';
      else if (this.identity) return this.run(loaded);
    } catch (error) {
      if (!(error instanceof CorruptLogError)) throw error;
      disk = 'damaged';
      this.report({ state: 'waiting', problem: error.message });
    }
    if (disk === 'removed' && this.config.initialCluster) return this.fail(new NotMemberError());
    this.identity = undefined;
    this.diskState = disk;
    const finding = this.bootstrapOrJoin(disk, loaded);
    // A single member has no peers to wait for.
    if (disk === 'empty' && this.config.members.length === 1) await finding;
    else finding.catch((error: unknown) => this.fail(error));
  }

  private hello(from: string, incarnation: string | undefined): HelloReply | undefined {
    const name = this.config.name;
    if (this.identity) return describeCluster(this, this.identity, from);
    if (!this.diskState) return undefined;
    const { state = 'new', members } = this.config.initialCluster ?? {};
    // A hello also counts as a reply, so that both peers record each other as empty.
    const isInitialMember = members?.some((each) => each.name === from) ?? true;
    if (isInitialMember)
      this.replies.set(from, incarnation ? { name: from, incarnation } : { name: from, damaged: true });
    return this.diskState === 'empty' && state === 'new'
      ? { name, incarnation: this.incarnation }
      : { name, damaged: true };
  }

  /** Bootstraps or joins a cluster. */
  private async bootstrapOrJoin(disk: DiskState, found: Loaded | undefined): Promise<void> {
    const problem = this.damage?.problem ?? 'its data is missing';
    const identity = await findIdentity(this, this.incarnation, this.replies, {
      disk,
      noQuorum: () => this.report({ state: 'no quorum', problem }),
    });
    if (!identity || this.stopped) return;
    // a quorum has committed the replacement, so the cluster holds every acknowledged write without this disk
    const movedTo = disk === 'damaged' ? await this.storage.setAside() : undefined;
    if (disk === 'removed') await this.storage.wipe();
    const loaded = disk === 'empty' && found ? found : await this.storage.load();
    this.identity = identity;
    await this.storage.writeIdentity(identity);
    if (this.damage) this.report({ state: 'rejoined', problem, ...(movedTo && { movedTo }) });
    this.run(loaded);
  }

  private report(damage: Damage): void {
    if (damage.state === this.damage?.state) return;
    this.damage = damage;
    this.env.trace.record({ gate: 'raft', intents: [{ type: 'reportDamage', message: describeDamage(damage) }] });
    this.config.onDamage?.(damage);
  }

  private diskChanged(error: Error | undefined): void {
    this.diskProblem = error && diskProblemOf(this.config.name, error);
    this.config.onDiskFull?.(error?.message);
    // If the module cannot be loaded, requests time out until there is space.
    this.loadReadOnlyMode().then(
      (mode) => mode.diskChanged(),
      () => {},
    );
  }

  async loadReadOnlyMode(): Promise<ReadOnlyMode> {
    const replica = await this.up;
    const { ReadOnlyMode } = await loadModule(() => import('./read-only.ts'));
    this.readOnlyMode ??= new ReadOnlyMode(this, replica);
    return this.readOnlyMode;
  }

  private run({ hardState, log, snapshot }: Loaded): void {
    if (this.stopped || !this.identity) return;
    const { identity, env } = this;
    for (const { id, name, peerURLs, clientURLs } of identity.initial)
      this.state.attributes.set(id, { name, peerURLs, clientURLs });
    if (snapshot) loadSnapshot(this.state, snapshot.head, snapshot.chunks);
    const raft: Raft = new Raft({
      id: identity.id,
      log,
      hardState,
      conf: snapshot?.conf ?? confOf(identity.initial.map(({ id }) => id)),
      random: () => env.random.next(),
      electionTicks,
      heartbeatTicks: this.config.heartbeatTicks ?? 1,
      readMode: this.config.readMode ?? 'safe',
      lease: ((electionTicks - 1) * this.tick) / (this.config.maxClockRatio ?? defaultMaxClockRatio),
      snapshot: () => ({ ...this.appliedPoint(), data: takeSnapshot(this.state) }),
    });
    const replica: Replica = new Replica(
      raft,
      this.state,
      this.hub,
      {
        now: () => this.now(),
        send: (message) => this.peers.send(message),
        save: (unsaved, done) => {
          this.storage
            .save(unsaved)
            .catch((error: unknown) => {
              if (!(error instanceof LostDiskError)) throw error;
              return this.rewriteStorage(error);
            })
            .then(
              () => {
                if (!this.stopped) done();
              },
              (error: unknown) => this.fail(error),
            );
        },
        soon: (work) => queueMicrotask(work),
        confChanging: (change) => this.state.reconfigure(change),
        changed: () => this.changed(),
      },
      { tag: randomHex(env.random, 6), timeout: this.timeout },
    );
    this.replica = replica;
    this.snapshotAt = this.now();
    this.ticker = this.startTicker(replica);
    // The first slot is reserved for the timer of `campaignEarly`.
    this.cancels = [() => {}];
    const { corruptCheckInterval = 0 } = this.config;
    if (corruptCheckInterval > 0) this.cancels.push(checkRegularly(this, corruptCheckInterval));
    if (identity.initial.length === 1) raft.campaign();
    replica.drain();
    // Start the timer only after log replay, which outlasts the jitter and would make all members campaign at once.
    if (identity.initial.length > 1 || raft.role === 'follower') this.campaignEarly(replica);
    if (!identity.initial.some(({ id }) => id === identity.id)) void finishJoining(this, raft, identity);
    this.resolveUp(replica);
  }

  private startTicker(replica: Replica): Ticker {
    let ticks = 0;
    const tick = () => {
      if (++ticks % leaseTicks === 0) this.leases.tick();
      if (this.peers.paused) return;
      replica.tick();
      this.readOnlyMode?.tick();
      this.watchLeader();
      // A member that does not campaign sends no message to which a peer could respond that it was removed.
      const { promotable, sinceLeader } = replica.raft;
      if (!promotable && sinceLeader % (electionTicks / 2) === 0)
        for (const { name } of this.config.members) if (name !== this.config.name) this.peers.ping(name, replica.raft);
    };
    return new Ticker(
      {
        now: () => this.now(),
        after: (milliseconds, callback) => {
          // Ticks also lead to elections and to the expiry of leases.
          const isSteady = replica.raft.leader !== '' && this.state.lessor.size === 0;
          const clock = isSteady ? heartbeatClock(this.clock) : this.clock;
          return clock.after(milliseconds / this.localClock.rate, callback);
        },
        slack: () => replica.raft.slack,
        tick,
      },
      this.tick,
    );
  }

  /**
   * Campaigns early, so that members that start together need not wait for an election timeout. PreVote makes this
   * harmless if there is a leader. A member that sees another candidate's new term skips an attempt.
   */
  private campaignEarly({ raft }: Replica): void {
    const delayMs = ({ min, jitter }: { min: number; jitter: number }) =>
      (min + jitter * this.random.next()) * this.tick;
    let tries = 0;
    let { term } = raft;
    const campaign = () => {
      if (this.stopped || raft.leader !== '' || raft.role === 'leader' || tries++ === maxEarlyTries) return;
      this.cancels[0] = this.clock.after(delayMs(nextCampaignDelay), campaign);
      const isNewTerm = raft.term !== term && raft.vote !== raft.id;
      term = raft.term;
      if (isNewTerm || this.peers.paused || raft.role === 'candidate') return;
      raft.campaign();
      this.replica?.drain();
    };
    this.cancels[0] = this.clock.after(delayMs(firstCampaignDelay), campaign);
  }

  /** The index, term and configuration of the applied state. */
  private appliedPoint() {
    const { raft, applied } = this.replica as Replica;
    return { index: applied, term: raft.log.termAt(applied) ?? 0, conf: raft.conf };
  }

  /** Rewrites a deleted disk from memory. No state was lost, so the member keeps its ID. */
  private async rewriteStorage({ message }: LostDiskError): Promise<void> {
    const { raft } = this.replica as Replica;
    this.env.trace.record({ gate: 'raft', intents: [{ type: 'rewriteDisk', message }] });
    const { index, term, conf } = this.appliedPoint();
    const { head, chunks } = takeSnapshot(this.state);
    const snapshot = index === 0 ? undefined : { index, term, conf, data: { head, chunks: [...chunks()] } };
    const entries = raft.log.entries.filter((entry) => entry.index > index);
    await this.storage.rewriteStorage(this.identity as Identity, {
      hardState: raft.hardState,
      entries,
      snapshot,
      saved: false,
      afterSave: [],
    });
  }

  private isRemoved(id: string): boolean {
    const conf = this.replica?.raft.conf;
    return !!conf && !!this.state.attributes.get(id)?.removed && !allMembers(conf).includes(id);
  }

  /** Whether a process was a member, and is none now. */
  wasRemoved(name: string): boolean {
    const own = [...this.state.attributes.values()].filter((each) => each.name === name);
    return own.length > 0 && own.every(({ removed }) => removed);
  }

  /** Whether a member has started, and was heard from within the longest election timeout. */
  isConnected({ ID = '', ...member }: Member): boolean {
    const silence = this.now() - (this.heardAt.get(ID) ?? -Infinity);
    return ID === this.identity?.id || (hasStarted(member) && silence < 2 * electionTicks * this.tick);
  }

  /** Exits once a peer has applied its removal, and so no longer needs its vote. Responses get a second to go out. */
  private leave(): void {
    if (this.isLeaving) return;
    this.isLeaving = true;
    this.storage.markRemoved().catch(() => {}); // otherwise the peers tell it again
    this.cancels.push(this.clock.after(electionTicks * this.tick, () => this.fail(new NotMemberError())));
  }

  private changed(): void {
    const replica = this.replica;
    if (!replica) return;
    const { raft } = replica;
    this.leases.roleChanged(raft.role === 'leader', electionTicks * this.tick);
    const { trace } = this.env;
    const role = `${raft.role} ${raft.term} ${raft.leader}`;
    if (role !== this.tracedRole || trace.wants('raft')) {
      trace.record({
        gate: 'raft',
        ...(role === this.tracedRole ? {} : { intents: [{ type: 'changeRole', role: raft.role, term: raft.term }] }),
        detail: this.brief(raft),
      });
      this.tracedRole = role;
    }
    const membership = membershipOf(this);
    const isLeader = raft.role === 'leader';
    const reported = JSON.stringify([membership, isLeader]);
    if (reported !== this.reported) this.config.onMembership?.(membership, { index: replica.applied, isLeader });
    this.reported = reported;
    this.compact(raft);
    if (this.config.foldsHistory) this.state.store.fold(folding.newest, folding.most);
  }

  private brief(raft: Raft): RaftState {
    const leader = this.state.attributes.get(raft.leader)?.name ?? '';
    return { role: raft.role, term: raft.term, leader, commit: raft.log.committed, applied: raft.log.applied };
  }

  /** Closes watches after three election timeouts without a leader, so that clients fail over. */
  private watchLeader(): void {
    const lacksLeader = this.replica?.raft.leader === '' && !this.readOnlyMode?.isReadOnly;
    this.lostLeaderTicks = lacksLeader ? this.lostLeaderTicks + 1 : 0;
    if (this.lostLeaderTicks === 3 * electionTicks) for (const stream of [...this.streams]) stream.noLeader();
  }

  /** Compacts the in-memory log, and takes a snapshot when the WAL is large or old enough. */
  private compact(raft: Raft): void {
    const { log } = raft;
    compactLog(raft);
    const { storage } = this;
    const { store } = this.state;
    const isOld = this.config.compressesDisk && this.now() - this.snapshotAt >= snapshotIntervalMs;
    // The WAL is empty while a lost disk is being rewritten.
    const limit = isOld ? 1 : Math.max(this.config.snapshotBytes ?? defaultSnapshotBytes, store.sizeInUse / 4);
    if (storage.bytesSinceSnapshot < limit || storage.busy || this.now() < this.snapshotRetryAt) return;
    // A leader's snapshot is pending: its configuration is installed, but its state is not.
    if (log.termAt(this.appliedPoint().index) === undefined) return;
    this.snapshotAt = this.now();
    const snapshot = takeSnapshot(this.state);
    storage
      .saveOwnSnapshot(this.appliedPoint(), snapshot, store.sizeInUse)
      .then((oldest) => store.forgetBuried(oldest))
      .catch((error: unknown) => {
        if (error instanceof FullDiskError) this.snapshotRetryAt = this.now() + snapshotIntervalMs;
        // The next WAL write handles a deleted disk.
        else if (!(error instanceof LostDiskError)) this.fail(error);
      })
      .finally(() => snapshot.release());
  }

  private fail(error: unknown): void {
    if (this.stopped) return;
    // A member that cannot persist its state must stop responding.
    this.env.trace.record({ gate: 'raft', intents: [{ type: 'stopMember', message: messageOf(error) }] });
    this.halt();
    this.resolveFailed(error);
  }

  /** Stops immediately, without transferring leadership. */
  halt(): void {
    this.stopped = true;
    this.halting.abort(etcdError('stopped'));
    this.ticker?.stop();
    for (const cancel of this.cancels) cancel();
    this.replica?.stop();
    for (const stream of [...this.streams]) stream.noLeader();
    this.peers.close();
    this.storage.close();
  }

  get halted(): boolean {
    return this.stopped;
  }

  /** Leader only. Returns the TTL in seconds, or 0 if the lease does not exist. */
  renewLease(id: string): Promise<number> {
    return new Promise((resolve, reject) => {
      this.leases.renew(id, (result) => (typeof result === 'number' ? resolve(result) : reject(result)));
    });
  }

  /** The time of heartbeats, by this member's clock. */
  now(): number {
    const { reading, since, rate } = this.localClock;
    return reading + (monotonic(heartbeatClock(this.clock)) - since) * rate;
  }

  /** How fast this member's clock runs compared with the cluster's. */
  setClockRate(rate: number): void {
    this.localClock = { reading: this.now(), since: monotonic(heartbeatClock(this.clock)), rate };
  }

  /** The replica, as soon as there is one; rejects with timeout. */
  async running(): Promise<Replica> {
    if (this.stopped) throw etcdError('stopped');
    if (this.replica) return this.replica;
    return new Promise((resolve, reject) => {
      const cancel = this.clock.after(this.timeout, () => reject(etcdError('timeout')));
      void this.up.then((replica) => {
        cancel();
        resolve(replica);
      });
    });
  }
}
