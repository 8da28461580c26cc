// Rate-limits a function: it runs immediately when idle, and otherwise after a minimum interval. Upstream:
// pkg/util/async BoundedFrequencyRunner.
// Invariants: runs never overlap; a request during a run causes another run; a failed run is retried after `retryMs`.

import type { Cancel, Clock } from '../../base/env/clock.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';

export interface RunnerOptions {
  clock: Clock;
  minIntervalMs: number;
  retryMs: number;
  run(): Promise<void>;
}

export class BoundedFrequencyRunner {
  private readonly options: RunnerOptions;
  private lastRun = Number.NEGATIVE_INFINITY;
  private cancelTimer: Cancel | undefined;
  private running = false;
  private requested = false;
  private stopped = false;

  constructor(options: RunnerOptions) {
    this.options = options;
  }

  /** Requests a run. */
  request(): void {
    this.requested = true;
    if (!this.running && !this.cancelTimer) this.schedule(0);
  }

  stop(): void {
    this.stopped = true;
    this.cancelTimer?.();
    this.cancelTimer = undefined;
  }

  private schedule(wait: number): void {
    if (this.stopped) return;
    const { clock, minIntervalMs } = this.options;
    const due = Math.max(wait, this.lastRun + minIntervalMs - monotonic(clock), 0);
    this.cancelTimer = clock.after(due, () => {
      this.cancelTimer = undefined;
      void this.runNow();
    });
  }

  private async runNow(): Promise<void> {
    this.requested = false;
    this.running = true;
    this.lastRun = monotonic(this.options.clock);
    let wait = 0;
    try {
      await this.options.run();
    } catch {
      this.requested = true;
      wait = this.options.retryMs;
    }
    this.running = false;
    if (this.requested) this.schedule(wait);
  }
}
