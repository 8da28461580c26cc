// Runs a simulation in step with real time, and decides when a command has come to rest.
//
// Silence is measured in idle time, which nearly stops while the command or this process computes or waits for a core.
// A busy machine therefore makes a run longer, but does not end it early.

import { performance } from 'node:perf_hooks';
import { realClock, realNow } from '../../../base/env/scaled-clock.ts';
import type { Pace } from '../../../experiments/explore/simulation/pace.ts';
import type { SubjectHost } from '../../../experiments/explore/simulation/subject.ts';
import type { Timing } from './timing.ts';

/** The command's processes. */
export interface Paced {
  isBusy(): boolean;
  /** The silence after which nothing more is expected of them. 0 if nothing is expected now. */
  expectedMs(): number;
  /** Called for each change of the cluster, and when a wait begins. */
  changed(): void;
  /** `hasSettled` is false during a fault. It may throw. */
  rested(hasSettled: boolean): void;
}

const pollMs = 20;
/** The rate of idle time while either is busy. It is not 0, because a program may spin for ever. */
const busyRate = 0.05;
/** Longer than a restart, and than any step of the simulated nodes. */
const minHorizonMs = 2500;

/** How long this thread has waited for events. */
const loopIdleMs = () => performance.eventLoopUtilization().idle;

export class RealPace implements Pace {
  readonly #host: SubjectHost;
  readonly #timing: Timing;
  readonly #paced: Paced;
  readonly #stopped: AbortSignal;
  /** Idle ms since the run started. */
  #idle = 0;
  #polledAt = realNow();
  #loopIdle = loopIdleMs();
  #activeAt = 0;
  /** Idle ms of activity in this wait. A long silence counts only as a pause. */
  #activeMs = 0;
  /** The longest silence since the last change, apart from those with a known cause. */
  #longestSilence = 0;
  /** The cluster time of the last timer that was pending when it became silent. */
  #timersEnd: number | undefined;
  /** Cached until the next change. */
  #isUnfinished: boolean | undefined;
  #wake = () => {};

  constructor(host: SubjectHost, timing: Timing, paced: Paced, stopped: AbortSignal) {
    this.#host = host;
    this.#timing = timing;
    this.#paced = paced;
    this.#stopped = stopped;
    host.world.on('all', ({ replica, object }) => {
      const isWork = replica !== undefined && object.kind !== 'Lease';
      if (host.isReference && isWork) timing.learnPause(this.#longestSilence);
    });
  }

  async finish<T>(work: Promise<T>): Promise<T> {
    let isDone = false;
    const onDone = () => {
      isDone = true;
    };
    work.then(onDone, onDone);
    while (!isDone) await this.#step(() => isDone);
    return work;
  }

  settle(until: () => boolean): Promise<boolean> {
    return this.#rest(until, true);
  }

  async endure(until: () => boolean): Promise<void> {
    await this.#rest(until, false);
  }

  /** Minutes for each run would be too slow, so an outage lasts only until the command is at rest. */
  async stall(): Promise<void> {}

  changed(): void {
    this.#isUnfinished = undefined;
    this.#longestSilence = 0;
    this.#paced.changed();
    this.active();
  }

  /** Ends the silence. */
  active(): void {
    this.#activeMs += Math.min(this.#idle - this.#activeAt, this.#timing.quietMs);
    this.#activeAt = this.#idle;
    this.#timersEnd = undefined;
  }

  /** A request has arrived. */
  wake(): void {
    this.#wake();
  }

  async #rest(until: () => boolean, mustSettle: boolean): Promise<boolean> {
    const timing = this.#timing;
    this.changed();
    this.#activeMs = 0;
    while (!until()) {
      if (this.#activeMs > (mustSettle ? timing.settleMs : timing.backoffMs)) return false;
      await this.#step(until);
      if (until()) break;
      const silence = this.#idle - this.#activeAt;
      const expectedMs = this.#paced.expectedMs();
      if (silence < expectedMs) continue;
      if (expectedMs === 0) this.#longestSilence = Math.max(this.#longestSilence, silence);
      if (silence < timing.usualMs(this.#host.isReference) || !this.#haveTimersFired()) continue;
      if (mustSettle && this.#mayBeLate(silence)) continue;
      this.#paced.rested(mustSettle);
      break;
    }
    return true;
  }

  /** A late but correct state is no failure. */
  #mayBeLate(silence: number): boolean {
    this.#isUnfinished ??= this.#host.isUnfinished();
    return this.#isUnfinished && silence < this.#timing.backoffMs;
  }

  /** Those of the nodes and the built-in controllers. Timers that these start without any change are not waited for. */
  #haveTimersFired(): boolean {
    const { simulation } = this.#host.world;
    const horizonMs = Math.max(minHorizonMs, this.#timing.backoffMs);
    this.#timersEnd ??= simulation.now() + Math.max(0, ...simulation.pendingWork().filter((ms) => ms <= horizonMs));
    return simulation.now() >= this.#timersEnd;
  }

  /** Waits a little, and lets the simulation catch up. */
  async #step(until: () => boolean): Promise<void> {
    const { simulation } = this.#host.world;
    await new Promise<void>((resolve) => {
      const cancel = realClock.after(simulation.isDueWithin(pollMs) ? 1 : pollMs, resolve);
      this.#wake = () => {
        cancel();
        resolve();
      };
    });
    this.#stopped.throwIfAborted();
    const now = realNow();
    await simulation.runUntil(until, Math.max(0, now - simulation.now()));
    if (now < this.#polledAt + pollMs) return;
    // While this process computes, or is late, the command may be waiting for it.
    const loopIdle = loopIdleMs();
    const waited = this.#paced.isBusy() ? 0 : Math.min(loopIdle - this.#loopIdle, 2 * pollMs);
    this.#idle += Math.max(waited, busyRate * pollMs);
    this.#polledAt = now;
    this.#loopIdle = loopIdle;
  }
}
