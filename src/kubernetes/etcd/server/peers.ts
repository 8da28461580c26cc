// The peer transport: Raft messages, RPCs and discovery on one channel, with fault injection and tracing.
//
// Invariant: messages to a peer stay in order, even if gated or slow to build. Only the Raft view can reorder them.

import type { Clock } from '../../../base/env/clock.ts';
import type { Json } from '../../../base/env/env.ts';
import type { Channel } from '../../../base/env/network.ts';
import type { Random } from '../../../base/env/random.ts';
import type { Trace } from '../../../base/env/trace.ts';
import type { RaftMessageSummary } from '../../../base/env/trace-payloads/payloads.ts';
import { EtcdError } from '../client/types.ts';
import { etcdError, grpc } from '../errors.ts';
import type { Raft } from '../raft/raft.ts';
import type { Message } from '../raft/types.ts';
import { packEntries, unpackEntries } from '../wal/records.ts';
import type { HelloReply } from './identity.ts';
import type { StateSnapshot } from './snapshot.ts';

export interface MemberConfig {
  /** Process name: also its host on the network. */
  name: string;
  /** "etcd-1:2380"; shown in the member list. */
  peer?: string;
  /** "etcd-1:2379" */
  client: string;
  /** Other names and IP addresses by which a peer URL may refer to it. */
  hosts?: string[];
}

/** A fault on outgoing messages to one peer. */
export interface LinkFault {
  /** Loss probability in [0, 1]; 1 cuts the link. */
  drop?: number;
  /** Added latency in ms. */
  delay?: number;
}

type Wire =
  | { k: 'raft'; m: Message; packed?: string; cluster: string }
  | { k: 'ping'; id: string; cluster: string; commit: number; term: number }
  | { k: 'removed'; id: string; cluster: string }
  | { k: 'hello'; incarnation: string | undefined }
  | { k: 'hello reply'; reply: HelloReply }
  | { k: 'call'; id: number; method: string; args: Json }
  | { k: 'answer'; id: number; result?: Json; error?: { code: number; message: string } };

export interface PeersHost {
  nameOf(id: string): string | undefined;
  clusterId(): string;
  receive(message: Message): void;
  /** A peer knows that the entry of this index and term is committed. */
  committed(index: number, term: number): void;
  isRemoved(id: string): boolean;
  /** A peer reports that this ID was removed. */
  removed(id: string): void;
  hello(from: string, incarnation: string | undefined): HelloReply | undefined;
  helloReply(reply: HelloReply): void;
  call(method: string, args: Json): Promise<Json>;
}

/** Beyond this, the oldest held message is lost, as in a full network buffer. */
const maxHeld = 256;

const confirmsRead = ({ type, context }: Message) => type !== 'vote' && context !== undefined;

function fateUnder(fault: LinkFault | undefined): 'dropped' | 'delayed' | 'sent' {
  if (fault?.drop === 1) return 'dropped';
  return fault?.delay ? 'delayed' : 'sent';
}

export class Peers {
  /** Faults by peer name. */
  readonly faults = new Map<string, LinkFault>();
  /** While paused nothing goes out and nothing comes in. */
  paused = false;
  /** Outgoing Raft messages that wait for `release`, oldest first. Undefined unless messages are being held. */
  held: { id: number; to: string; message: Message; wire: Wire }[] | undefined;
  /** The number of Raft messages received. */
  received = 0;
  private holdsReads = false;
  private nextHeld = 1;
  private readonly channel: Channel;
  private readonly env: { clock: Clock; random: Random; trace: Trace; name: string };
  private readonly host: PeersHost;
  /** By peer: the last message that is still gated or being built. Later ones wait for it. */
  private readonly tails = new Map<string, Promise<void>>();
  /** Sender names by Raft ID. A new member has no other way to address peers that joined after bootstrap. */
  private readonly namesById = new Map<string, string>();
  private readonly calls = new Map<number, (response: Extract<Wire, { k: 'answer' }>) => void>();
  private nextCall = 1;

  constructor(channel: Channel, env: { clock: Clock; random: Random; trace: Trace; name: string }, host: PeersHost) {
    this.channel = channel;
    this.env = env;
    this.host = host;
    channel.onmessage = (from, message) => this.take(from, message as Wire);
  }

  close(): void {
    this.channel.close();
  }

  /** Sends a Raft message, after packing its entries or reading its snapshot's chunks. */
  send(m: Message): void {
    const to = this.host.nameOf(m.to) ?? this.namesById.get(m.to);
    if (to === undefined) {
      (m.snapshot?.data as StateSnapshot | undefined)?.release();
      return;
    }
    const { entries, ...rest } = m;
    const wire: Wire = { k: 'raft', m: rest, cluster: this.host.clusterId() };
    if (entries) wire.packed = packEntries(entries);
    const held = this.env.trace.wants('raft send') ? this.gate(to, m) : undefined;
    const waiting = this.tails.get(to);
    if (!held && !waiting && !m.snapshot) {
      this.postOrHold(to, m, wire);
      return;
    }
    const tail = (async () => {
      await waiting;
      await held;
      if (m.snapshot && !(await readPieces(wire as Extract<Wire, { k: 'raft' }>, this.env.clock))) return;
      this.postOrHold(to, m, wire);
    })().finally(() => {
      if (this.tails.get(to) === tail) this.tails.delete(to);
    });
    this.tails.set(to, tail);
  }

  /** Starts holding outgoing Raft messages, or stops and sends those that are held. */
  hold(hold: boolean, reads: boolean): void {
    this.holdsReads = reads;
    const held = this.held ?? [];
    this.held = hold ? held : undefined;
    if (!hold) for (const { to, wire } of held) this.post(to, wire);
  }

  /** Sends or drops one held message. */
  release(id: number, send: boolean): void {
    const found = this.held?.find((each) => each.id === id);
    this.held = this.held?.filter((each) => each !== found);
    if (found && send) this.post(found.to, found.wire);
  }

  private postOrHold(to: string, message: Message, wire: Wire): void {
    if (!this.held || (confirmsRead(message) && !this.holdsReads)) this.post(to, wire);
    else {
      this.held.push({ id: this.nextHeld++, to, message, wire });
      if (this.held.length > maxHeld) this.held.shift();
    }
  }

  private gate(to: string, m: Message): Promise<void> | undefined {
    const fault = this.faults.get(to);
    return this.env.trace.gate({
      gate: 'raft send',
      intents: [{ type: 'sendRaftMessage', messageType: m.type, to }],
      detail: {
        ...summary(m),
        from: this.env.name,
        to,
        fate: fateUnder(fault),
      },
    });
  }

  /** A damaged member sends no incarnation: it must not be counted as empty. */
  sendHello(to: string, incarnation: string | undefined): void {
    this.post(to, { k: 'hello', incarnation });
  }

  /**
   * Asks whether this member was removed. It passes on the commit index, because the peer may have no other way to
   * learn that the removal of its leader is committed.
   */
  ping(to: string, { id, log }: Raft): void {
    const commit = log.committed;
    const term = log.termAt(commit) ?? 0;
    this.post(to, { k: 'ping', id, cluster: this.host.clusterId(), commit, term });
  }

  /** Sends an RPC to a peer. Rejects with the peer's error, or timeout. */
  call(to: string, method: string, args: Json, timeout: number): Promise<Json> {
    const id = this.nextCall++;
    return new Promise((resolve, reject) => {
      const cancel = this.env.clock.after(timeout, () => {
        this.calls.delete(id);
        reject(etcdError('timeout'));
      });
      this.calls.set(id, ({ result, error }) => {
        cancel();
        this.calls.delete(id);
        if (error) reject(new EtcdError(error.code, error.message));
        else resolve(result ?? null);
      });
      this.post(to, { k: 'call', id, method, args });
    });
  }

  private post(to: string, wire: Wire): void {
    if (this.paused) return;
    const fault = this.faults.get(to);
    if (fault?.drop && this.env.random.next() < fault.drop) {
      this.note(to, wire, 'dropped');
      return;
    }
    if (fault?.delay) {
      this.env.clock.after(fault.delay, () => this.channel.send(to, wire));
      return;
    }
    this.channel.send(to, wire);
  }

  private note(peer: string, wire: Wire, fate: 'dropped' | 'delivered'): void {
    if (wire.k !== 'raft' || !this.env.trace.wants('raft send')) return;
    const direction = fate === 'delivered' ? { from: peer, to: this.env.name } : { from: this.env.name, to: peer };
    this.env.trace.record({
      gate: 'raft send',
      intents: [{ type: 'raftMessageFate', messageType: wire.m.type, fate }],
      detail: { ...summary(wire.m), ...direction, fate },
    });
  }

  private refuses(peer: string, id: string): boolean {
    const isRemoved = this.host.isRemoved(id);
    if (isRemoved) this.post(peer, { k: 'removed', id, cluster: this.host.clusterId() });
    return isRemoved;
  }

  private take(from: string, wire: Wire): void {
    if (this.paused || ('cluster' in wire && wire.cluster !== this.host.clusterId())) return;
    switch (wire.k) {
      case 'ping':
        if (!this.refuses(from, wire.id)) this.host.committed(wire.commit, wire.term);
        return;
      case 'removed':
        this.host.removed(wire.id);
        return;
      case 'raft':
        if (this.refuses(from, wire.m.from)) return;
        this.received++;
        this.note(from, wire, 'delivered');
        // In transferLeader, `from` is the transferee rather than the sender.
        if (wire.m.type !== 'transferLeader') this.namesById.set(wire.m.from, from);
        this.host.receive(wire.packed === undefined ? wire.m : { ...wire.m, entries: unpackEntries(wire.packed) });
        return;
      case 'hello': {
        const reply = this.host.hello(from, wire.incarnation);
        if (reply) this.post(from, { k: 'hello reply', reply });
        return;
      }
      case 'hello reply':
        this.host.helloReply(wire.reply);
        return;
      case 'call':
        this.host.call(wire.method, wire.args).then(
          (result) => this.post(from, { k: 'answer', id: wire.id, result }),
          (error: unknown) => {
            const { code, message } =
              error instanceof EtcdError ? error : { code: grpc.unknown, message: String(error) };
            this.post(from, { k: 'answer', id: wire.id, error: { code, message } });
          },
        );
        return;
      case 'answer':
        this.calls.get(wire.id)?.(wire);
    }
  }
}

/** Reads a snapshot's chunks, yielding to the event loop. Returns false if the state was replaced meanwhile. */
async function readPieces(wire: Extract<Wire, { k: 'raft' }>, clock: Clock): Promise<boolean> {
  const { snapshot } = wire.m;
  if (!snapshot) return true;
  const state = snapshot.data as StateSnapshot;
  const chunks: string[] = [];
  try {
    for (const chunk of state.chunks()) {
      chunks.push(chunk);
      await new Promise<void>((resolve) => clock.after(0, resolve));
    }
  } catch {
    return false;
  }
  wire.m = { ...wire.m, snapshot: { ...snapshot, data: { head: state.head, chunks } } };
  return true;
}

/** Summarizes a message for the UI. */
function summary(m: Message): RaftMessageSummary {
  const out: RaftMessageSummary = { type: m.type, term: m.term };
  if (m.index !== undefined) out.index = m.index;
  if (m.logTerm !== undefined) out.logTerm = m.logTerm;
  if (m.commit !== undefined) out.commit = m.commit;
  if (m.entries) out.entries = m.entries.map(({ term, index }) => ({ term, index }));
  if (m.reject) out.reject = true;
  if (m.snapshot) out.snapshot = m.snapshot.index;
  return out;
}
