// Times one probe of one container in container time, which leaves out what emulation costs. See docs/learning/time.md.
// Invariant: after `emulationAllowanceMs` of computing without a success, container time is the node's time.

import { sleep } from '../../base/env/clock.ts';
import { emulationAllowanceMs } from '../api/emulation.ts';
import type { ContainerClock, ContainerTimes } from './container-clock.ts';

/** Most probes finish sooner, and so never read the container's clock. This time is charged in full. */
const firstCheckMs = 250;
/** Limits how often the clock of a computing container is read. */
const busyCheckMs = 500;
/** A remainder that is not worth waiting for. */
const toleranceMs = 20;
/** The share of a delay after which a failure counts. It spares a repeat when the container has barely computed. */
const delayTolerance = 0.9;
/** A container that idles more than this between failures is not starting, whatever an exec probe computes in it. */
const maxIdleShare = 0.4;

export class ProbeClock {
  readonly #clock: ContainerClock;
  readonly #onExceeded: () => void;
  /** The next failure counts `delay` ms after this reading. Undefined after a success, when it counts at once. */
  #due: (Pick<ContainerTimes, 'now' | 'emulation'> & { delay: number }) | undefined;
  /** The container's `computing` at the first reading since the last success. */
  #computingBefore: number | undefined;
  #isExceeded = false;
  /** Whether the last probe timed out while the container was computing. */
  #wasAbandoned = false;
  #endAwaiting: (() => void) | undefined;

  /** `onExceeded` is called when the allowance runs out. */
  constructor(clock: ContainerClock, initialDelayMs: number, onExceeded: () => void) {
    this.#clock = clock;
    this.#onExceeded = onExceeded;
    this.#due = { now: clock.startedAt, emulation: 0, delay: initialDelayMs };
  }

  /** Runs `probe` with a signal that aborts after `timeoutMs` of container time. */
  async withTimeout<T>(timeoutMs: number, probe: (deadline: AbortSignal) => Promise<T>): Promise<T> {
    if (this.#wasAbandoned) await this.#untilIdle();
    const deadline = new AbortController();
    const finished = new AbortController();
    const expire = () => {
      if (!finished.signal.aborted) deadline.abort();
    };
    this.#sleep(timeoutMs, finished.signal).then(expire, expire);
    try {
      return await probe(deadline.signal);
    } finally {
      finished.abort();
    }
  }

  async #sleep(milliseconds: number, signal: AbortSignal): Promise<void> {
    await sleep(this.#clock.node, firstCheckMs, signal);
    let last = await this.#read();
    const began = last.now;
    let remaining = milliseconds - firstCheckMs;
    let excused = 0;
    while (remaining > toleranceMs) {
      await sleep(this.#clock.node, Math.max(remaining, Math.min(excused, busyCheckMs)), signal);
      const times = await this.#read();
      const elapsed = times.now - last.now;
      excused = this.#excused(times.emulation - last.emulation + times.nodeEmulation - last.nodeEmulation, elapsed);
      remaining -= elapsed - excused;
      last = times;
    }
    this.#wasAbandoned = !signal.aborted && milliseconds < (last.now - began) * maxIdleShare;
  }

  /**
   * Waits while the container is still working on a probe that timed out. On real hardware it would finish long before
   * the next probe, so requests would not pile up.
   */
  async #untilIdle(): Promise<void> {
    let last = await this.#read();
    while (this.#wasAbandoned) {
      await sleep(this.#clock.node, busyCheckMs);
      const times = await this.#read();
      const elapsed = times.now - last.now;
      this.#wasAbandoned &&=
        elapsed - this.#excused(times.emulation - last.emulation, elapsed) < elapsed * maxIdleShare;
      last = times;
    }
  }

  /**
   * Call after a failure. Resolves with 0 if it counts, and otherwise with the ms of container time by which it came
   * too early. `hasSucceeded`: whether the probe ever has.
   */
  async earlyBy(periodMs: number, hasSucceeded: boolean): Promise<number> {
    const times = await this.#read();
    if (this.#due) {
      const { now, emulation, delay } = this.#due;
      const elapsed = times.now - now;
      const passed = elapsed - this.#excused(times.emulation - emulation, elapsed);
      this.#setAwaiting(!hasSucceeded && passed < elapsed * maxIdleShare);
      if (passed < delay * delayTolerance) return delay - passed;
    }
    this.#due = { now: times.now, emulation: times.emulation, delay: periodMs };
    return 0;
  }

  /** Call after a success, and when the probe ends. */
  reset(): void {
    this.#due = undefined;
    this.#computingBefore = undefined;
    this.#isExceeded = false;
    this.#wasAbandoned = false;
    this.#setAwaiting(false);
  }

  #setAwaiting(isAwaiting: boolean): void {
    if (isAwaiting) this.#endAwaiting ??= this.#clock.awaitStart();
    else {
      this.#endAwaiting?.();
      this.#endAwaiting = undefined;
    }
  }

  /** The part of `elapsed` that is due to emulation and does not count as container time. */
  #excused(emulation: number, elapsed: number): number {
    return this.#isExceeded ? 0 : Math.min(Math.max(0, emulation), elapsed);
  }

  async #read(): Promise<ContainerTimes> {
    const times = await this.#clock.read();
    this.#computingBefore ??= times.computing;
    if (!this.#isExceeded && times.computing - this.#computingBefore >= emulationAllowanceMs) {
      this.#isExceeded = true;
      this.#onExceeded();
    }
    return times;
  }
}
