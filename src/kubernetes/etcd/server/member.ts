// A member's lifecycle: it connects the replica to its disk, its peers and its timers, and stops them together. The
// services use it through member-backend.ts.

import type { Cancel } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { waitingForSpace } from '../../../base/env/full-disk.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { randomHex } from '../../../base/env/random.ts';
import type { RaftState } from '../../../base/env/trace-payloads/payloads.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Member } from '../api/types.ts';
import { diskProblemOf, etcdError, NotMemberError } from '../errors.ts';
import { WatchHub } from '../mvcc/watch-hub.ts';
import { allMembers, confOf } from '../raft/quorum.ts';
import { Raft } from '../raft/raft.ts';
import { finishJoining } from './announce.ts';
import { Bootstrap } from './bootstrap.ts';
import { checkRegularly } from './corruption.ts';
import { campaignEarly } from './early-campaign.ts';
import { describeCluster } from './hello-reply.ts';
import { hasStarted, type Identity } from './identity.ts';
import { membershipOf } from './inspect.ts';
import { handleCall } from './leader-calls.ts';
import { LeaseKeeper } from './lease-keeper.ts';
import { LocalClock } from './local-clock.ts';
import { compactLog } from './log-compaction.ts';
import { MemberBackend } from './member-backend.ts';
import type { EtcdMemberConfig } from './member-config.ts';
import { Peers } from './peers.ts';
import { Persister } from './persister.ts';
import type { ReadOnlyMode } from './read-only.ts';
import { Replica } from './replica.ts';
import { loadSnapshot, takeSnapshot } from './snapshot.ts';
import { State } from './state.ts';
import { type Loaded, Storage } from './storage.ts';
import { Ticker } from './ticker.ts';

const electionTicks = 10;
/** Ticks between checks for expired leases. */
const leaseTicks = 5;
/** How many recent versions stay unfolded, and how many are folded per batch. */
const folding = { newest: 1000, most: 200 };
const defaultTickMs = 100;
const defaultMaxClockRatio = 1.5;
/** As in etcd, a request times out after this long plus two election timeouts. */
const baseRequestTimeoutMs = 5000;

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
  /** The length of a tick, in ms. */
  readonly tick: number;
  readonly backend: MemberBackend;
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
  private readonly bootstrap: Bootstrap;
  private readonly localClock: LocalClock;
  private readonly leases: LeaseKeeper;
  private resolveUp!: (replica: Replica) => void;
  private resolveFailed!: (error: unknown) => void;
  ticker: Ticker | undefined;
  private readonly cancels: Cancel[] = [];
  private stopped = false;
  /** When each member's last Raft message arrived. */
  private readonly heardAt = new Map<string, number>();
  private isLeaving = false;
  /** The role, term and leader that were last traced. */
  private tracedRole = '';
  /** The JSON of what was last passed to `onMembership`. */
  private reported = '';
  private lostLeaderTicks = 0;

  constructor(env: Env, config: EtcdMemberConfig) {
    this.env = env;
    this.config = config;
    this.clock = env.clock;
    this.random = env.random;
    this.tick = config.tick ?? defaultTickMs;
    this.timeout = baseRequestTimeoutMs + 2 * electionTicks * this.tick;
    this.localClock = new LocalClock(env.clock);
    const incarnation = randomHex(env.random, 12);
    this.backend = new MemberBackend(this);
    const { disk } = env;
    const waitingDisk = waitingForSpace(disk, env.clock, this.halting.signal, (error) => this.diskChanged(error));
    this.storage = new Storage(waitingDisk, config.compressesDisk, disk);
    this.bootstrap = new Bootstrap({
      member: this,
      incarnation,
      storage: this.storage,
      trace: env.trace,
      run: (loaded) => this.run(loaded),
      fail: (error) => this.fail(error),
    });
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
      hello: (from, theirIncarnation) =>
        this.identity ? describeCluster(this, this.identity, from) : this.bootstrap.hello(from, theirIncarnation),
      helloReply: (reply) => this.bootstrap.helloReply(reply),
      call: (method, args) => handleCall(this, method, args),
    });
  }

  /** Loads the disk and starts Raft. An empty or damaged member continues discovery in the background. */
  start(): Promise<void> {
    return this.bootstrap.start();
  }

  get identity(): Identity | undefined {
    return this.bootstrap.identity;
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
      snapshot: () => ({ ...replica.appliedPoint, data: takeSnapshot(this.state) }),
    });
    const replica: Replica = new Replica(
      raft,
      this.state,
      this.hub,
      {
        now: () => this.now(),
        send: (message) => this.peers.send(message),
        save: (unsaved, done) => {
          persister.save(unsaved).then(
            () => {
              if (!this.stopped) done();
            },
            (error: unknown) => this.fail(error),
          );
        },
        soon: (work) => queueMicrotask(work),
        confChanging: (change) => this.state.reconfigure(change),
        changed: () => this.changed(replica, persister),
      },
      { tag: randomHex(env.random, 6), timeout: this.timeout },
    );
    this.replica = replica;
    const persister: Persister = new Persister({
      identity,
      replica,
      storage: this.storage,
      config: this.config,
      trace: env.trace,
      now: () => this.now(),
      fail: (error) => this.fail(error),
    });
    this.ticker = this.startTicker(replica);
    const { corruptCheckInterval = 0 } = this.config;
    if (corruptCheckInterval > 0) this.cancels.push(checkRegularly(this, corruptCheckInterval));
    if (identity.initial.length === 1) raft.campaign();
    replica.drain();
    // Start the timer only after log replay, which outlasts the jitter and would make all members campaign at once.
    if (identity.initial.length > 1 || raft.role === 'follower') this.cancels.push(campaignEarly(this, replica));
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

  private isRemoved(id: string): boolean {
    const conf = this.replica?.raft.conf;
    return !!conf && !!this.state.attributes.get(id)?.removed && !allMembers(conf).includes(id);
  }

  /** Whether every member that ran under this name has been removed. */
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

  /** Runs after each applied batch, and when the role, term or leader changes. */
  private changed(replica: Replica, persister: Persister): void {
    const { raft } = replica;
    this.leases.roleChanged(raft.role === 'leader', electionTicks * this.tick);
    const { trace } = this.env;
    const role = `${raft.role} ${raft.term} ${raft.leader}`;
    if (role !== this.tracedRole || trace.wants('raft')) {
      trace.record({
        gate: 'raft',
        ...(role === this.tracedRole ? {} : { intents: [{ type: 'changeRole', role: raft.role, term: raft.term }] }),
        detail: this.raftState(raft),
      });
      this.tracedRole = role;
    }
    const membership = membershipOf(this);
    const isLeader = raft.role === 'leader';
    const reported = JSON.stringify([membership, isLeader]);
    if (reported !== this.reported) this.config.onMembership?.(membership, { index: replica.applied, isLeader });
    this.reported = reported;
    compactLog(raft);
    persister.snapshotIfDue();
    if (this.config.foldsHistory) this.state.store.fold(folding.newest, folding.most);
  }

  private raftState(raft: Raft): RaftState {
    const leader = this.state.attributes.get(raft.leader)?.name ?? '';
    return { role: raft.role, term: raft.term, leader, commit: raft.log.committed, applied: raft.log.applied };
  }

  /** Closes watches after three election timeouts without a leader, so that clients fail over. */
  private watchLeader(): void {
    const lacksLeader = this.replica?.raft.leader === '' && !this.readOnlyMode?.isReadOnly;
    this.lostLeaderTicks = lacksLeader ? this.lostLeaderTicks + 1 : 0;
    if (this.lostLeaderTicks === 3 * electionTicks) for (const stream of [...this.streams]) stream.noLeader();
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

  /** The time by this member's own clock, in ms. */
  now(): number {
    return this.localClock.now();
  }

  /** How fast this member's clock runs compared with the cluster's. */
  setClockRate(rate: number): void {
    this.localClock.setRate(rate);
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
