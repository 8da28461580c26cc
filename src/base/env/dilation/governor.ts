// The page's part in time dilation: it sets the speed of dilated time for all threads.
//
// It broadcasts a tick every second: a message with the dilated time, its speed and an expiry time.
//
// Invariant: no thread's time runs past the expiry of its latest tick, so all clocks stop together when the page does
// not run, as while the computer sleeps.

import { realNow } from '../scaled-clock.ts';
import { dilatedClock, type Tick } from './clock.ts';
import type { CpuSample } from './cpu-sample.ts';
import { SlowdownPolicy } from './policy.ts';

const tickIntervalMs = 1000;
const tickLifetimeMs = 2000;

/**
 * How far this thread's monotonic clock, `realNow()`, is ahead of the system date. Threads share only the date, so the
 * receiver of a tick uses this offset to convert the tick's times to its own monotonic clock.
 */
const driftFromDate = (monotonicNow: number): number => monotonicNow - Date.now();

export interface GovernorEvents {
  broadcast(tick: Tick): void;
  /** Called when the slowdown factor changes, and after a tick has expired. */
  onSlowdown(slowdown: number): void;
}

export class Governor {
  readonly #events: GovernorEvents;
  readonly #policy = new SlowdownPolicy(navigator.hardwareConcurrency || 2);
  readonly #closed = new AbortController();
  #slowdown = 1;
  #tick: Tick;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(events: GovernorEvents) {
    this.#events = events;
    this.#tick = this.#startNextTick();
    document.addEventListener('visibilitychange', () => this.#broadcastNextTick(), { signal: this.#closed.signal });
  }

  /** The current tick, for a new thread. */
  get tick(): Tick {
    return { ...this.#tick, drift: driftFromDate(realNow()) };
  }

  /** Records a CPU sample. `emulator` is the node's name, if the sample is from its emulator. */
  report(sample: CpuSample, emulator?: string): void {
    if (!this.#isActive()) return;
    this.#policy.add(realNow(), sample, emulator);
    if (this.#slowdown === 1 && this.#policy.slowdownAt(realNow()) > 1) this.#broadcastNextTick();
  }

  /** Returns the page to real speed. */
  close(): void {
    this.#closed.abort();
    this.#startNextTick();
  }

  /** A hidden tab's timers are throttled, so it could not send the next tick before the last one expires. */
  #isActive(): boolean {
    return !document.hidden && !this.#closed.signal.aborted;
  }

  #broadcastNextTick(): void {
    const before = this.#slowdown;
    const { hasExpired } = dilatedClock;
    this.#tick = this.#startNextTick();
    this.#events.broadcast(this.#tick);
    if (hasExpired || this.#slowdown !== before) this.#events.onSlowdown(this.#slowdown);
  }

  /** Creates a tick, applies it to the page's own clock, and schedules the next one. */
  #startNextTick(): Tick {
    clearTimeout(this.#timer);
    const isActive = this.#isActive();
    const monotonicNow = realNow();
    this.#slowdown = isActive ? this.#policy.slowdownAt(monotonicNow) : 1;
    const tick: Tick = {
      cluster: dilatedClock.now(),
      real: monotonicNow,
      rate: 1 / this.#slowdown,
      drift: driftFromDate(monotonicNow),
    };
    if (isActive) tick.until = monotonicNow + tickLifetimeMs;
    dilatedClock.set(tick);
    if (isActive) this.#timer = setTimeout(() => this.#broadcastNextTick(), tickIntervalMs);
    return tick;
  }
}
