// Controls cluster time. One setting is broadcast to all processes, which compute their time from it and from
// dilated time.
//
// Invariants: cluster time never goes back, even across a reload (`remember` stores the offset); no timer fires while
// the cluster is paused or hidden; the date steps over the time that the computer withheld, never over a deliberate
// pause or a slow rate, and never beyond the real date.

import { type Cancel, type Clock, every } from '../base/env/clock.ts';
import { dilatedClock } from '../base/env/dilation/clock.ts';
import { type ClockSetting, ScaledClock, wallNow } from '../base/env/scaled-clock.ts';
import { type DateStep, monotonic, type TimeSync, withStep } from '../base/lib/async/date-steps.ts';
import type { ClusterClock } from './cluster.ts';

/** The highest fast-forward rate. On an idle machine, Lease renewals and node heartbeats keep up with it. */
const fastestForward = 40;
/** The rate at which a fast-forward starts if it is paced by round trips. */
const initialForwardRate = fastestForward / 4;
/** The most by which one round trip can multiply the rate. */
const maxRateGrowth = 1.5;
/** Cluster ms allowed for a round trip to etcd: well below the 10 s in which a leader must renew its Lease. */
const roundTripBudget = 1000;
/** Cluster ms between two round trips. */
const paceInterval = 2000;
/** Dilated ms between two comparisons with the real date. */
const syncInterval = 1000;
/** The smallest date step, in ms. */
const minStep = 500;
/** Losing more ms than this in one interval means that the computer slept: no slowdown withholds so much. */
const minSleep = 15_000;

export function checkRate(rate: number): void {
  if (!(rate > 0 && Number.isFinite(rate))) throw new RangeError(`clock rate must be a positive number, got ${rate}`);
}

export interface AdjustableClockOptions {
  /** How far cluster time is ahead of real time at the start, ms. */
  offset?: number;
  /** Called with the offset whenever it may have changed. */
  remember?: (offset: number) => void;
  /** Sends a request that reaches etcd. Its latency limits the speed of a fast-forward. */
  roundTrip?: () => Promise<unknown>;
  /** Broadcasts a setting to every process. */
  broadcast: (setting: ClockSetting) => void;
}

export class AdjustableClock implements ClusterClock {
  readonly #options: AdjustableClockOptions;
  readonly #clock: ScaledClock;
  readonly #subscribers = new Set<() => void>();
  readonly #stopSyncing: Cancel;
  #setting: ClockSetting;
  #steps: readonly DateStep[] = [];
  /** The ms that a sleep, a hidden tab or a busy computer has withheld, and that the date has yet to step over. */
  #withheld = 0;
  #wasSuspended = false;
  #counted = { wall: wallNow(), dilated: dilatedClock.now() };
  #rate = 1;
  #paused = false;
  #hidden = false;
  #slowdown = 1;
  #slowedAt: number | undefined;
  #forwardRate = fastestForward;
  #fastForward: { target: number; done: () => void } | undefined;

  constructor(options: AdjustableClockOptions) {
    this.#options = options;
    this.#setting = { cluster: wallNow() + (options.offset ?? 0), real: dilatedClock.now(), rate: 1 };
    this.#clock = new ScaledClock(this.#setting, undefined, dilatedClock);
    this.#stopSyncing = every(dilatedClock, syncInterval, () => this.#syncDate());
  }

  /** The initial setting for a new process. */
  get setting(): ClockSetting {
    return this.#setting;
  }

  /** The same clock with timers, for the page's own part in the cluster. */
  get clock(): Clock {
    return this.#clock;
  }

  now(): number {
    return this.#clock.now();
  }

  get timeSync(): TimeSync {
    return this.#clock.timeSync;
  }

  get rate(): number {
    return this.#fastForward ? this.#forwardRate : this.#rate;
  }

  get paused(): boolean {
    return this.#paused || this.#hidden;
  }

  get behind(): number {
    return Math.max(0, wallNow() - this.#clock.now());
  }

  get slowdown(): number {
    return this.#slowdown;
  }

  get slowedAt(): number | undefined {
    return this.#slowdown > 1 ? this.now() : this.#slowedAt;
  }

  /** Records a change in the speed of dilated time, or that it has stood still. */
  noteSlowdown(slowdown: number): void {
    this.#slowdown = slowdown;
    this.#syncDate();
    this.#slowedAt = this.now();
    this.#notify();
  }

  setRate(rate: number): void {
    checkRate(rate);
    this.#rate = rate;
    this.#apply();
  }

  setPaused(paused: boolean): void {
    this.#countWithheld();
    this.#paused = paused;
    this.#apply();
  }

  /** A hidden tab pauses the clock, because throttled timers would let Leases expire. */
  setHidden(hidden: boolean): void {
    this.#countWithheld();
    this.#hidden = hidden;
    this.#apply();
    this.#syncDate();
  }

  #countWithheld(): void {
    const last = this.#counted;
    const now = { wall: wallNow(), dilated: dilatedClock.now() };
    this.#counted = now;
    if (this.#paused) return;
    const runningTime = this.#hidden ? 0 : now.dilated - last.dilated;
    const withheld = now.wall - last.wall - runningTime;
    this.#withheld += withheld;
    this.#wasSuspended ||= this.#hidden || withheld > minSleep;
  }

  #syncDate(): void {
    this.#countWithheld();
    // A fast-forward makes up for withheld time too.
    if (this.paused || this.#fastForward) return;
    // A busy spell gets one step, at its end. Steps throughout would thin out anything sampled by date, such as metrics.
    if (this.#slowdown > 1 && !this.#wasSuspended) return;
    this.#wasSuspended = false;
    this.#withheld = Math.min(this.#withheld, this.behind);
    if (this.#withheld < minStep) return;
    const from = Math.floor(this.now());
    this.#steps = withStep(this.#steps, { from, to: from + Math.floor(this.#withheld) });
    this.#withheld = 0;
    this.#apply();
  }

  fastForward(milliseconds: number): Promise<void> {
    const target = this.#clock.now() + milliseconds;
    this.#fastForward?.done();
    // A timer would not fire during a pause.
    if (milliseconds <= 0) return Promise.resolve();
    return new Promise((resolve) => {
      const cancel = this.#clock.after(milliseconds, () => finish());
      const finish = () => {
        cancel();
        if (this.#fastForward?.target === target) this.#fastForward = undefined;
        this.#apply();
        resolve();
      };
      this.#fastForward = { target, done: finish };
      this.#forwardRate = this.#options.roundTrip ? initialForwardRate : fastestForward;
      this.#apply();
      void this.#pace(target);
    });
  }

  /**
   * Slows a fast-forward to the control plane's speed, so that load does not cause lost Leases or missed heartbeats.
   */
  async #pace(target: number): Promise<void> {
    const { roundTrip } = this.#options;
    if (!roundTrip) return;
    while (this.#fastForward?.target === target) {
      const began = dilatedClock.now();
      // An overdue response slows the clock before it arrives.
      let cancel: Cancel = () => {};
      const watch = () => {
        cancel = this.#clock.after(roundTripBudget * 2, () => {
          this.#setForwardRate(this.#forwardRate / 2);
          watch();
        });
      };
      watch();
      await roundTrip().catch(() => {}); // only its duration matters
      cancel();
      const wanted = roundTripBudget / Math.max(1, dilatedClock.now() - began);
      this.#setForwardRate(Math.min(wanted, this.#forwardRate * maxRateGrowth));
      await new Promise<void>((resolve) => this.#clock.after(paceInterval, resolve));
    }
  }

  #setForwardRate(rate: number): void {
    this.#forwardRate = Math.min(fastestForward, Math.max(1, rate));
    if (this.#fastForward) this.#apply();
  }

  subscribe(callback: () => void): () => void {
    this.#subscribers.add(callback);
    return () => this.#subscribers.delete(callback);
  }

  #apply(): void {
    const rate = this.paused ? 0 : this.rate;
    this.#setting = { cluster: monotonic(this.#clock), real: dilatedClock.now(), rate, steps: this.#steps };
    this.#clock.set(this.#setting);
    this.#options.broadcast(this.#setting);
    this.#options.remember?.(this.now() - wallNow());
    this.#notify();
  }

  #notify(): void {
    for (const subscriber of this.#subscribers) subscriber();
  }

  /** Also resolves a pending fast-forward. */
  close(): void {
    this.#stopSyncing();
    this.#fastForward?.done();
    this.#clock.close();
  }
}
