// What a member does while its own disk or a peer's is full. The write that failed waits for space (env/full-disk.ts),
// so Raft's state stays valid and no restart is needed. Upstream's etcd exits instead.
//
// - If a quorum has space, a full member hands over its leadership and sends its clients to the others.
// - Otherwise the cluster is read-only. An election needs a write, so reads do not depend on a leader (quorum-read.ts).
//
// Invariants: reads stay linearizable. A refused write has no effect; one that was already in the log may still commit.

import type { Json } from '../../../base/env/env.ts';
import type { EtcdError } from '../client/types.ts';
import { diskError, grpc } from '../errors.ts';
import { allMembers, isQuorum } from '../raft/quorum.ts';
import type { Message } from '../raft/types.ts';
import type { EtcdMember } from './member.ts';
import { catchUp, type LogQuery, type LogStatus, logStatus } from './quorum-read.ts';
import type { Replica } from './replica.ts';

const callTimeoutMs = 1000;

interface DiskStatus {
  id: string;
  /** Names the member and its disk, if that is full. */
  problem: string | null;
}

export class ReadOnlyMode {
  /** Set while this member may lack acknowledged writes, and so serves neither reads nor watches. */
  private isBehind = false;
  private readonly member: EtcdMember;
  private readonly replica: Replica;
  /** The problems of the peers that last reported a full disk, by ID. */
  private readonly fullPeers = new Map<string, string>();
  private isPolling = false;
  private ticks = 0;

  constructor(member: EtcdMember, replica: Replica) {
    this.member = member;
    this.replica = replica;
  }

  /** Whether any disk is known to be full. */
  get isActive(): boolean {
    return this.member.diskProblem !== undefined || this.fullPeers.size > 0;
  }

  /** Whether too few members have space to commit a write or to elect a leader. */
  get isReadOnly(): boolean {
    return this.isActive && !isQuorum(this.replica.raft.conf, (id) => !this.problemOf(id));
  }

  /** Call when this member's disk fills up or has space again. */
  diskChanged(): void {
    this.replica.raft.isDiskFull = this.member.diskProblem !== undefined;
    this.update();
    void this.poll();
  }

  tick(): void {
    if (!this.isActive) return;
    if (++this.ticks % this.replica.raft.config.electionTicks === 0) void this.poll();
    this.update();
  }

  /** Serves a peer's poll. */
  handleCall(json: Json): Json {
    const { id, problem, ...query } = json as unknown as DiskStatus & LogQuery;
    this.notePeer({ id, problem });
    this.update();
    return { ...this.ownStatus(), ...logStatus(this.replica, query) };
  }

  /**
   * Whether to drop a Raft message. A full member can acknowledge nothing, so it takes no entries. Once it is behind,
   * it also stops responding to heartbeats, or the leader would keep sending it entries and snapshots.
   */
  drops({ type, index = 0, logTerm = 0, entries = [], commit = 0 }: Message): boolean {
    if (type === 'prop') return this.isReadOnly;
    if (!this.member.diskProblem) return false;
    if (type === 'snap') this.isBehind = true;
    if (type === 'app') {
      const { log } = this.replica.raft;
      const shared = [{ index, term: logTerm }, ...entries].findLast((each) => log.matches(each.index, each.term));
      log.commitTo(Math.min(commit, shared?.index ?? 0));
      this.replica.drain();
      this.isBehind ||= commit > log.committed;
    }
    return this.isBehind || type === 'app' || type === 'preVote';
  }

  /** Serves the waiting reads, unless a leader will. */
  serveReads(): void {
    if (!this.isBehind && !this.lacksLeader) return;
    const reads = this.replica.takeAllReads();
    if (reads.length === 0) return;
    const confirming = this.isBehind ? Promise.resolve(false) : this.confirmCurrent();
    void confirming.then((isCurrent) => {
      const error = isCurrent ? undefined : this.error(grpc.aborted);
      for (const read of reads) read.done(error);
    });
  }

  private problemOf(id: string): string | undefined {
    return id === this.replica.raft.id ? this.member.diskProblem : this.fullPeers.get(id);
  }

  /** Whether ReadIndex would get no response, and this member cannot help to elect a leader that gives one. */
  private get lacksLeader(): boolean {
    if (!this.member.diskProblem && !this.isReadOnly) return false;
    const { role, leader, sinceLeader, config, log, term } = this.replica.raft;
    const hasLeader = role === 'leader' || (leader !== '' && sinceLeader < config.electionTicks);
    return !hasLeader || log.termAt(log.committed) !== term;
  }

  private error(code: number, more = ''): EtcdError {
    const problem = this.member.diskProblem ?? this.fullPeers.values().next().value ?? 'a disk was full';
    return diskError(problem + more, code);
  }

  /** Makes the replica's requests and role follow what is known of the disks. */
  private update(): void {
    const { replica, member, isReadOnly } = this;
    if (!member.diskProblem && !isReadOnly) {
      this.isBehind = false;
      replica.refusal = undefined;
      return;
    }
    // Clients retry an aborted request on another member.
    replica.refuseWrites(this.error(isReadOnly ? grpc.resourceExhausted : grpc.aborted));
    if (isReadOnly || this.isBehind)
      replica.abandonWrites(this.error(grpc.unavailable, '; the request may still take effect when there is space'));
    if (this.isBehind) for (const stream of [...member.streams]) stream.noLeader();
    if (!isReadOnly) this.handOverLeadership();
    this.serveReads();
  }

  /** Waits until the others have committed the whole log, which shows that they can hold an election. */
  private handOverLeadership(): void {
    const { raft } = this.replica;
    const { committed, lastIndex } = raft.log;
    if (raft.role !== 'leader' || raft.transferee !== '' || committed < lastIndex) return;
    const successor = raft.conf.voters.find((id) => !this.problemOf(id) && raft.progress.get(id)?.match === lastIndex);
    if (!successor) return;
    raft.transferLeadership(successor);
    this.replica.drain();
  }

  private async poll(): Promise<void> {
    if (this.isPolling) return;
    this.isPolling = true;
    if (this.lacksLeader) this.isBehind = !(await this.confirmCurrent());
    else {
      // A member that is not full takes entries, so the leader brings it up to date.
      if (!this.member.diskProblem) this.isBehind = false;
      await this.askMembers({});
    }
    this.isPolling = false;
    if (!this.member.halted) this.update();
  }

  private confirmCurrent(): Promise<boolean> {
    return catchUp(this.replica, (query) => this.askMembers(query));
  }

  /** Exchanges statuses with all peers. Resolves with those that responded, and this member's own, by ID. */
  private async askMembers(query: LogQuery): Promise<Map<string, LogStatus>> {
    const { raft } = this.replica;
    const statuses = new Map<string, LogStatus>();
    const peers = allMembers(raft.conf).filter((id) => id !== raft.id);
    const ask = async (id: string) => {
      const name = this.member.state.attributes.get(id)?.name ?? '';
      const call = this.member.peers.call(name, 'diskStatus', { ...this.ownStatus(), ...query }, callTimeoutMs);
      const status = (await call.catch(() => undefined)) as (DiskStatus & LogStatus) | undefined;
      const isThatMember = status?.id === id;
      this.notePeer(isThatMember ? status : { id, problem: null });
      if (isThatMember) statuses.set(id, status);
    };
    await Promise.all(peers.map(ask));
    for (const id of this.fullPeers.keys()) if (!peers.includes(id)) this.fullPeers.delete(id);
    return statuses.set(raft.id, logStatus(this.replica, query));
  }

  private ownStatus() {
    return { id: this.replica.raft.id, problem: this.member.diskProblem ?? null };
  }

  private notePeer({ id, problem }: DiskStatus): void {
    if (problem) this.fullPeers.set(id, problem);
    else this.fullPeers.delete(id);
  }
}
