// Drives the Raft view: samples the members, runs the user's actions one at a time, and offers held messages to the
// conductor as pending steps.
//
// Invariant: members hold their messages only while a session is open and the cluster is paused.

import { messageOf } from '../../../base/lib/errors.ts';
import type { Cluster, RaftRequest } from '../../../cluster/cluster.ts';
import type { FaultControls } from '../../state/faults.svelte.ts';
import { pause, repeat } from '../../state/page-time.ts';
import { demoKey, describeChanges, describeDelivery } from './describe.ts';
import { type Frame, type Message, memberOf, obstacle } from './frame.ts';
import { RaftHistory } from './history.ts';
import { Sampler } from './sampler.ts';

const sampleIntervalMs = 500;
const captionLifetimeMs = 10_000;
/** How long an action waits for its effects. Fewer tries if an injected fault may have lost the message. */
const settling = { intervalMs: 10, tries: 500, faultyTries: 20 };
/** Clients that keep sending requests would otherwise keep *Deliver all* running. */
const maxDeliveries = 200;
/** The name under which held messages wait at the conductor. */
const gateKeeper = 'raft';

const histories = new WeakMap<Cluster, RaftHistory>();

export class RaftSession {
  frame = $state.raw<Frame>({ time: 0, members: [], messages: [], caption: '' });
  /** The number of actions that have not finished. */
  pending = $state(0);
  /** Off by default, because the inspector, rewinding and lesson checks all read from etcd. */
  holdReads = $state(false);
  readonly history: RaftHistory;
  readonly sampler: Sampler;
  readonly #cluster: Cluster;
  readonly #faults: FaultControls;
  #queue = Promise.resolve();
  #refreshQueued = false;
  #closed = false;
  /** The serial of the last message offered to the conductor. */
  #offered = 0;
  #captionTime = 0;

  constructor(cluster: Cluster, faults: FaultControls) {
    this.#cluster = cluster;
    this.#faults = faults;
    this.history = histories.get(cluster) ?? new RaftHistory();
    histories.set(cluster, this.history);
    this.sampler = new Sampler(
      cluster,
      (a, b) => faults.isCut(a, b),
      // A closed session's late requests must not override its successor's.
      () => (this.#closed ? {} : { hold: this.#holds, holdReads: this.holdReads }),
    );
  }

  get #holds(): boolean {
    return !this.#closed && !this.#cluster.readOnly && this.#cluster.conductor.state.paused;
  }

  /** Returns the function that closes the session. */
  open(): () => void {
    const { conductor, clock } = this.#cluster;
    conductor.attach(gateKeeper, { hold() {}, release: (serial) => this.#holds && this.deliver(serial) });
    const disposers = [
      repeat(sampleIntervalMs, () => {
        if (!document.hidden) this.refresh();
      }),
      clock.subscribe(() => this.refresh()),
      this.#cluster.onProcesses(() => this.refresh()),
    ];
    return () => {
      this.#closed = true;
      for (const dispose of disposers) dispose();
      // A member that has stopped holds no messages.
      for (const name of this.sampler.names) this.sampler.request(name, { hold: false }).catch(() => {});
      conductor.detach(gateKeeper);
    };
  }

  refresh(): void {
    if (this.#refreshQueued) return;
    this.#refreshQueued = true;
    void this.#enqueue(async () => {
      this.#refreshQueued = false;
      const frame = await this.sampler.sample(this.frame);
      const isStep = frame.time === this.frame.time && this.#cluster.clock.paused;
      // The caption of a step is outdated as soon as the cluster runs.
      const previousCaption = isStep || frame.time - this.#captionTime < captionLifetimeMs ? frame.caption : '';
      await this.#show(frame, describeChanges(this.frame, frame, isStep) || previousCaption);
    });
  }

  /** Delivers the given message or the oldest. If there is none, advances all timers until the first one fires. */
  step(serial?: number): void {
    this.#act(async () => {
      const message = this.#message(serial) ?? this.frame.messages[0];
      if (message) return this.#deliver(message);
      const running = this.frame.members.filter(({ state }) => state === 'running');
      const [first] = running.flatMap(({ timer }) => timer ?? []).sort((a, b) => a.next - b.next);
      if (!first) return;
      await Promise.all(running.map(({ name }) => this.#send(name, { type: 'tick', ticks: first.next })));
      await this.#settle(() => `The Raft timers advanced by ${first.next * first.tickMs} ms.`);
    });
  }

  deliver(serial: number): void {
    this.#act(async () => {
      const message = this.#message(serial);
      if (message) await this.#deliver(message);
    });
  }

  /** Delivers messages, and those that they cause, until none is in flight. */
  deliverAll(): void {
    this.#act(async () => {
      const before = this.frame;
      for (let i = 0; i < maxDeliveries && this.#holds && this.frame.messages[0]; i++)
        await this.#deliver(this.frame.messages[0]);
      const { frame } = this;
      await this.#show(
        frame,
        describeChanges(before, frame, false) || describeChanges(before, frame, true) || frame.caption,
      );
    });
  }

  drop(serial: number): void {
    this.#act(async () => {
      const message = this.#message(serial);
      if (!message) return;
      await this.#send(message.from, { type: 'drop', id: message.id });
      await this.#settle(() => `The message from ${message.from} to ${message.to} was dropped.`);
    });
  }

  timeOut(name: string): void {
    this.#act(async () => {
      const leads = memberOf(this.frame, name).role === 'leader';
      // By the time this member times out, the other followers of a lost leader would have missed its heartbeats too.
      for (const { name: to, leader: from, state } of leads ? [] : this.frame.members) {
        const lostLeader = obstacle(this.frame, { from, to }) || memberOf(this.frame, from).role !== 'leader';
        if (state === 'running' && from && lostLeader) await this.#send(to, { type: 'expire leader' });
      }
      await this.#send(name, { type: 'timeout' });
      await this.#settle(() =>
        leads ? `${name} remains leader: a quorum has responded since its last check.` : `${name} timed out.`,
      );
    });
  }

  write(name: string): void {
    this.#act(async () => {
      const value = String(++this.history.writes);
      await this.#send(name, { type: 'put', key: demoKey, value });
      await this.#settle((frame) => {
        const { leader } = memberOf(frame, name);
        const write = `the write ${demoKey}=${value}`;
        return leader ? `${name} forwards ${write} to ${leader}.` : `${name} knows no leader, so ${write} waits.`;
      });
    });
  }

  isolate(name: string, isolated: boolean): void {
    this.#act(async () => {
      if (isolated) this.#faults.cut(name, '*');
      else this.#faults.reconnect(name);
      await this.#settle(() => `${name} is ${isolated ? 'isolated' : 'reconnected'}. No member is notified of that.`);
    });
  }

  #message(serial: number | undefined): Message | undefined {
    return this.frame.messages.find((message) => message.serial === serial);
  }

  #send(member: string, action: RaftRequest['action']): Promise<unknown> {
    return this.sampler.request(member, { action });
  }

  async #deliver(message: Message): Promise<void> {
    const before = this.frame;
    await this.#send(message.from, { type: 'deliver', id: message.id });
    await this.#settle((frame) => describeDelivery(before, frame, message), message);
  }

  /** Waits until `sent` has arrived and all disks are idle. `fallback` is the caption if no state changed. */
  async #settle(fallback: (frame: Frame) => string, sent?: Message): Promise<void> {
    const before = this.frame;
    const isBusy = (frame: Frame) =>
      frame.members.some(({ saving }) => saving) ||
      (sent && !obstacle(frame, sent) && memberOf(frame, sent.to).received === memberOf(before, sent.to).received);
    const isFaulty = sent && [sent.from, sent.to].some((name) => this.#faults.troubles.has(name));
    let frame = await this.sampler.sample(before);
    const maxTries = isFaulty ? settling.faultyTries : settling.tries;
    for (let tries = 0; tries < maxTries && this.#holds && isBusy(frame); tries++) {
      await pause(settling.intervalMs);
      frame = await this.sampler.sample(frame);
    }
    await this.#show(frame, describeChanges(before, frame, true) || fallback(frame));
  }

  /** Pauses first: in real time, an isolated leader steps down within two seconds. */
  #act(action: () => Promise<void>): void {
    this.#cluster.conductor.pause();
    this.pending++;
    void this.#enqueue(action).then(() => this.pending--);
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#queue = this.#queue
      .then(() => (this.#closed ? undefined : work()))
      .catch((error: unknown) => {
        this.frame = { ...this.frame, caption: `The request to etcd failed: ${messageOf(error)}` };
      });
    return this.#queue;
  }

  async #show(sampled: Frame, caption: string): Promise<void> {
    const frame = { ...sampled, caption };
    const hasSummaries = await this.sampler.summarize(frame, this.history);
    if (this.#closed) return;
    const changed = frame.time !== this.frame.time || JSON.stringify(frame) !== JSON.stringify(this.frame);
    if (caption !== this.frame.caption) this.#captionTime = this.#holds ? 0 : frame.time;
    if (changed) this.history.record(frame);
    if (changed || hasSummaries) this.frame = frame;
    if (this.#holds) this.#offer(frame);
  }

  #offer({ messages, time }: Frame): void {
    const { conductor } = this.#cluster;
    conductor.withdraw(gateKeeper, (serial) => !this.#message(serial));
    for (const { serial, type, from, to, term, reject = false } of messages) {
      if (serial <= this.#offered) continue;
      this.#offered = serial;
      const span = String(serial);
      conductor.arrived(gateKeeper, serial, {
        gate: 'raft send',
        component: from,
        time,
        traceId: span.padStart(32, '0'),
        spanId: span.padStart(16, '0'),
        intents: [{ type: 'sendRaftMessage', messageType: type, to }],
        detail: { type, from, to, term, reject, fate: 'sent' },
      });
    }
  }
}
