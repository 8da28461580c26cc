// The simulated host: any number of processes in one thread, on virtual time, with seeded randomness and a network and
// disks that fail on command. The same seed and the same calls give the same run, event by event; a failing run is
// replayed from its seed.
//
// Timers and deliveries share one heap. The loop runs the earliest events, drains the resulting microtasks (one turn of
// the real event loop), and repeats. No component waits for real time or real I/O, so nothing else can happen in
// between.
//
// Virtual time never stops, so the network and disks work during a pause. Cluster time and the clocks of processes do.
//
// `fastForward` and `runUntilIdle` skip the stretches in which only heartbeats are due. Heartbeats and their watchdogs
// run on a time that stands still during a skip, so none of them finds that another is late. They run for a while before
// a skip, to notice what the last work did, and after it, to renew what the next work may read.

import { type DateStep, type TimeSync, withStep } from '../../lib/async/date-steps.ts';
import type { Cancel, Clock, HeartbeatClock } from '../clock.ts';
import { cryptoIdle, cryptoSettled, orderCrypto } from '../crypto.ts';
import type { Disk } from '../disk.ts';
import type { Env } from '../env.ts';
import { withDiskFullFault } from '../full-disk.ts';
import { noticeMs } from '../heartbeat.ts';
import { nextMacrotask } from '../macrotask.ts';
import type { ProcessFaults } from '../process-faults.ts';
import { ProcessTrace, type StampedRecord } from '../process-trace.ts';
import { type Random, seededRandom } from '../random.ts';
import { TimerHeap, type TimerKind } from '../timer-heap.ts';
import { createMemoryBlocks } from './memory-blocks.ts';
import { nestedWork } from './nested.ts';
import { type BaseClock, SimulatedClock } from './simulated-clock.ts';
import { SimulatedNetwork } from './simulated-network.ts';

export interface SimulationOptions {
  seed?: number;
  /** Cluster time at the beginning, ms since the epoch. */
  start?: number;
  /** One-way network delay in ms. */
  latency?: { min: number; max: number };
  /** Probabilities in [0, 1) for each channel message. */
  faults?: { loss?: number; duplicate?: number; reorder?: number };
  /** Creates or reopens a process's disk, which survives kills. */
  disk?: (process: string, simulation: Simulation) => Disk;
  /** Receives every trace record as it is made. */
  onTrace?: (record: StampedRecord) => void;
  /** A component waits at a held gate. */
  onArrived?: (process: string, localId: number, record: StampedRecord) => void;
}

interface Process {
  name: string;
  env: Env;
  trace: ProcessTrace;
  alive: boolean;
  time: SimulatedClock;
  heartbeatTime: SimulatedClock;
  /** The skipped ms in which its clock stood still. It would have missed their heartbeats anyway, and so is late. */
  missedMs: number;
  /** Cancels the timer for the moment at which its clock, having been set back, runs again. */
  cancelWait?: Cancel | undefined;
  faults: ProcessFaults;
}

const noDisk = (): never => {
  throw new Error('this simulation was given no disks (SimulationOptions.disk)');
};

export interface IdleOptions {
  /** Work that is due more than this many ms from now is not waited for. Default: all work is. */
  horizon?: number | undefined;
  /** The most virtual time to run, in ms. */
  limit: number;
  /** Ends the run early. It is checked after every event. */
  until?: (() => boolean) | undefined;
  /** True if nothing outside the cluster reads or writes meanwhile. Idle stretches are then skipped whole. */
  isIsolated?: boolean | undefined;
}

/** The end of an idle stretch is not skipped. Every Lease is renewed in this time, and so has not expired by its date. */
const catchUpMs = 11_000;
/** A shorter timer that a heartbeat causes, such as the delivery of its request, belongs to that heartbeat. */
const maxHeartbeatStepMs = 1000;
/** Clocks are sums of fractions. */
const roundingMs = 0.01;

export class VirtualTimeoutError extends Error {}

export class Simulation {
  readonly seed: number;
  readonly random: Random;
  readonly network: SimulatedNetwork;
  readonly timeSync = this.#timeSyncWhile(() => true);
  /** Virtual time without date steps. */
  readonly #base: BaseClock = { now: () => this.#now, after: (ms, callback, kind) => this.#add(ms, callback, kind) };
  /** For heartbeats outside any process. Their time is virtual time without date steps and skips. */
  readonly heartbeats: HeartbeatClock = {
    now: () => this.#now - this.#idleSkipped,
    after: (ms, callback) => this.#events.add(this.#now + Math.max(0, ms), callback, 'heartbeat'),
    onSkip: (callback) => this.#onSkip(callback),
    afterInBackground: (ms, callback) => this.#add(ms, callback, 'background'),
  };
  readonly #clusterTime = new SimulatedClock(this.#base);
  readonly #clusterHeartbeatTime = new SimulatedClock(this.heartbeats);
  /** Cluster time: virtual time without the pauses. */
  readonly clock = this.#clockOf(this.#clusterTime, this.#clusterHeartbeatTime, () => true);
  readonly #options: SimulationOptions;
  readonly #events = new TimerHeap();
  readonly #processes = new Map<string, Process>();
  readonly #blocks = createMemoryBlocks();
  readonly #stepListeners = new Set<() => void>();
  readonly #skipListeners = new Set<() => void>();
  readonly #isNested = nestedWork() !== undefined;
  /** Virtual time excluding clock steps. */
  #now: number;
  #steps: readonly DateStep[] = [];
  #skipped = 0;
  #idleSkipped = 0;
  #paused = false;
  /** Whether only heartbeats caused what is running now. */
  #isInHeartbeat = false;
  #lastWorkAt = Number.NEGATIVE_INFINITY;

  constructor(options: SimulationOptions = {}) {
    orderCrypto();
    this.#options = options;
    this.seed = options.seed ?? 1;
    this.random = seededRandom(this.seed);
    this.#now = options.start ?? Date.UTC(2026, 0, 1);
    this.network = new SimulatedNetwork(
      this.#base,
      this.random,
      options.latency ?? { min: 0.2, max: 2 },
      options.faults ?? {},
    );
  }

  /** Virtual time, ms since the epoch. */
  now(): number {
    return this.#now + this.#skipped;
  }

  /** Steps the date forward without any time elapsing, as after the computer has slept. */
  stepDate(milliseconds: number): void {
    const from = this.clock.now();
    this.#steps = withStep(this.#steps, { from, to: from + milliseconds });
    this.#skipped += milliseconds;
    for (const listener of this.#stepListeners) listener();
  }

  #clockOf(time: SimulatedClock, heartbeatTime: SimulatedClock, isAlive: () => boolean): Clock {
    return {
      now: () => time.now() + this.#skipped,
      timeSync: this.#timeSyncWhile(isAlive),
      after: (ms, callback) => time.after(ms, callback),
      heartbeats: {
        now: () => heartbeatTime.now(),
        after: (ms, callback) => heartbeatTime.after(ms, callback),
        onSkip: (callback) => this.#onSkip(() => isAlive() && callback()),
        afterInBackground: (ms, callback) => time.after(ms, callback, 'background'),
      },
    };
  }

  #onSkip(listener: () => void): Cancel {
    this.#skipListeners.add(listener);
    return () => this.#skipListeners.delete(listener);
  }

  #timeSyncWhile(isAlive: () => boolean): TimeSync {
    const steps = () => this.#steps;
    return {
      get steps() {
        return steps();
      },
      onStep: (callback) => {
        const listener = () => isAlive() && callback();
        this.#stepListeners.add(listener);
        return () => this.#stepListeners.delete(listener);
      },
      realDate: () => this.now(),
    };
  }

  /** Schedules something outside any process: a fault, a check. */
  after(milliseconds: number, callback: () => void): Cancel {
    return this.#add(milliseconds, callback);
  }

  #add(milliseconds: number, callback: () => void, kind?: TimerKind): Cancel {
    const due = this.#now + Math.max(0, milliseconds);
    if (this.#isInHeartbeat && milliseconds < maxHeartbeatStepMs) return this.#events.add(due, callback, kind);
    const work = () => {
      this.#isInHeartbeat = false;
      this.#lastWorkAt = this.#now;
      callback();
    };
    return this.#events.add(due, work, kind);
  }

  /** Brings up a process: a new incarnation if that name ran before (kill it first). */
  env(name: string): Env {
    if (this.#processes.get(name)?.alive) throw new Error(`${name} is running; kill it first`);
    const time = new SimulatedClock(this.#base);
    const heartbeatTime = new SimulatedClock(this.heartbeats);
    const process = { name, alive: true, time, heartbeatTime, missedMs: 0, faults: {} } as Process;
    this.#setClock(process);
    const clock = this.#clockOf(time, heartbeatTime, () => process.alive);
    // Each process has its own source, so that an extra draw in one does not affect the others.
    const random = seededRandom(Math.floor(this.random.next() * 2 ** 32));
    process.trace = new ProcessTrace(name, clock, random, {
      append: (record) => {
        if (process.alive) this.#options.onTrace?.(record);
      },
      arrived: (localId, record) => {
        if (process.alive && this.#options.onArrived) this.#options.onArrived(name, localId, record);
        else process.trace.release(localId);
      },
    });
    const simulation = this;
    const disk = this.#options.disk;
    process.env = {
      name,
      clock,
      random,
      network: this.network.up(name),
      get disk() {
        return disk ? withDiskFullFault(disk(name, simulation), () => process.faults.diskFull === true) : noDisk();
      },
      blocks: this.#blocks,
      trace: process.trace,
    };
    this.#processes.set(name, process);
    return process.env;
  }

  /** Kills a process, dropping its pending timers, deliveries and responses. Its disk is preserved. */
  kill(name: string): void {
    const process = this.#processes.get(name);
    if (!process?.alive) return;
    process.alive = false;
    process.time.stop();
    process.heartbeatTime.stop();
    process.cancelWait?.();
    this.network.down(name);
  }

  isAlive(name: string): boolean {
    return this.#processes.get(name)?.alive ?? false;
  }

  /** Replaces the faults of a running process. Its clock can be set behind only before it is first read. */
  setFaults(name: string, faults: ProcessFaults): void {
    const process = this.#processes.get(name);
    if (!process?.alive) return;
    process.faults = faults;
    this.#setClock(process);
    this.network.setFaults(name, faults);
  }

  get paused(): boolean {
    return this.#paused;
  }

  /** Stops or restarts cluster time and the clocks of all processes. */
  setPaused(paused: boolean): void {
    this.#paused = paused;
    const offset = this.#clusterTime.now() - this.#now;
    for (const time of [this.#clusterTime, this.#clusterHeartbeatTime]) {
      if (paused) time.stop();
      else time.run(offset);
    }
    for (const process of this.#processes.values()) if (process.alive) this.#setClock(process);
  }

  #setClock(process: Process): void {
    const { time, heartbeatTime, missedMs } = process;
    const { frozen, skew = 0 } = process.faults;
    const clusterTime = this.#clusterTime.now();
    if (frozen) {
      time.stop();
      heartbeatTime.stop();
    } else if (this.#paused) {
      time.stop(clusterTime + skew);
      heartbeatTime.stop(clusterTime + skew - this.#idleSkipped + missedMs);
    } else {
      time.run(clusterTime - this.#now + skew);
      heartbeatTime.run(clusterTime - this.#now + skew + missedMs);
    }
    process.cancelWait?.();
    // The end of the wait is work, since the process's heartbeats resume then.
    process.cancelWait = time.waitMs > roundingMs ? this.after(time.waitMs, () => this.#setClock(process)) : undefined;
  }

  /** The gates of a process, for a conductor. */
  gates(name: string): ProcessTrace | undefined {
    return this.#processes.get(name)?.trace;
  }

  /** Runs `milliseconds` of virtual time. */
  async run(milliseconds: number): Promise<void> {
    const end = this.#now + milliseconds;
    await this.#settle();
    while ((this.#events.nextDue ?? Number.POSITIVE_INFINITY) <= end) await this.#advance();
    this.#now = end;
  }

  /** Runs until `condition`, checked after every event, holds. False if `limit` ms of virtual time pass first. */
  async runUntil(condition: () => boolean, limit: number): Promise<boolean> {
    const end = this.#now + limit;
    await this.#settle();
    while (!condition()) {
      const due = this.#events.nextDue;
      if (due === undefined || due > end) {
        this.#now = end;
        return condition();
      }
      await this.#advance();
    }
    return true;
  }

  /** Like `run`, but skips the stretches in which only heartbeats are due. */
  async fastForward(milliseconds: number): Promise<void> {
    const end = this.#now + milliseconds;
    await this.#settle();
    await this.#runSkipping(() => false, end);
  }

  /**
   * Runs until no timer but heartbeats, and no delivery, is due within the horizon. It skips as `fastForward` does, and
   * takes no virtual time if the simulation is idle already. False if the limit passes or `until` holds first.
   */
  async runUntilIdle(options: IdleOptions): Promise<boolean> {
    const { horizon = Number.POSITIVE_INFINITY, limit, until, isIsolated } = options;
    const end = this.#now + limit;
    const isIdle = () => {
      const due = this.#events.nextDueOf('work');
      return due === undefined || due > this.#now + horizon;
    };
    await this.#settle();
    await this.#runSkipping(() => isIdle() || until?.() === true, end, isIsolated);
    return isIdle();
  }

  /** The ms until each delivery, and each timer that is work. */
  pendingWork(): number[] {
    return this.#events.workDue().map((due) => due - this.#now);
  }

  async #runSkipping(isDone: () => boolean, end: number, isIsolated = false): Promise<void> {
    const before = isIsolated ? 0 : noticeMs;
    const after = isIsolated ? 0 : catchUpMs;
    // Like any work, the caller may have done something that only a heartbeat notices, such as ceasing to renew a Lease.
    this.#lastWorkAt = this.#now;
    while (!isDone()) {
      const next = Math.min(this.#events.nextDueOf('work') ?? end, this.#events.nextDueOf('background') ?? end, end);
      const idleMs = next - this.#now;
      // A paused cluster has no heartbeats to skip.
      const maySkip = !this.#paused && this.#now >= this.#lastWorkAt + before;
      if (maySkip && idleMs >= catchUpMs + 1) this.#skip(Math.floor(idleMs - after));
      const due = this.#events.nextDue;
      if (due === undefined || due > end) {
        this.#now = end;
        return;
      }
      await this.#advance();
    }
  }

  #skip(milliseconds: number): void {
    this.#now += milliseconds;
    this.#idleSkipped += milliseconds;
    this.#events.postponeHeartbeats(milliseconds);
    for (const process of this.#processes.values()) {
      if (!process.alive || !(process.faults.frozen || process.cancelWait)) continue;
      process.missedMs += milliseconds;
      this.#setClock(process);
    }
    // A listener subscribes again.
    for (const listener of [...this.#skipListeners]) listener();
  }

  /** Whether any timer or delivery is. */
  isDueWithin(milliseconds: number): boolean {
    return (this.#events.nextDue ?? Number.POSITIVE_INFINITY) <= this.#now + milliseconds;
  }

  /** Runs until a promise settles; rejects if it does not within `limit` ms of virtual time. */
  async finish<T>(promise: Promise<T>, limit = 600_000): Promise<T> {
    let settled = false;
    const mark = () => {
      settled = true;
    };
    promise.then(mark, mark);
    if (!(await this.runUntil(() => settled, limit))) {
      throw new VirtualTimeoutError(`not finished after ${limit} ms of virtual time (seed ${this.seed})`);
    }
    return promise;
  }

  async #advance(): Promise<void> {
    this.#now = Math.max(this.#now, this.#events.nextDue as number);
    this.#isInHeartbeat = true;
    for (let event = this.#events.take(this.#now); event; event = this.#events.take(this.#now)) event();
    await this.#settle();
    this.#isInHeartbeat = false;
  }

  /** Drains microtasks, and waits for pending Web Crypto calls, imports and nested simulations. */
  async #settle(): Promise<void> {
    await nextMacrotask();
    for (let work = this.#realWork(); work; work = this.#realWork()) await work.then(nextMacrotask);
  }

  #realWork(): Promise<unknown> | undefined {
    if (!cryptoIdle()) return cryptoSettled();
    return this.#isNested ? undefined : nestedWork();
  }
}
