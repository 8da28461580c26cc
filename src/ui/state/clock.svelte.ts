// The cluster's clock as the page shows it. Ticker decides when it is read.

import type { Instant } from '../../base/lib/async/date-steps.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Connection } from './connection.svelte.ts';
import { later } from './page-time.ts';

/** How long a slowdown, or its end, must last to be shown, in ms. */
const slowdownDelay = 3000;

export class ClusterClock {
  /** Cluster milliseconds since the epoch, in whole seconds. */
  timeNow = $state(0);
  steps = $state.raw<Instant['steps']>();
  rate = $state(1);
  forwarding = $state(false);
  /** The cluster's clock is paused. */
  stopped = $state(false);
  /** How far cluster time lags wall-clock time, in ms. */
  behind = $state(0);
  /** The factor by which a busy computer slows time down. Ignores brief changes from and to 1. */
  slowdown = $state(1);
  readonly #connection: Connection;
  #cancelChange: (() => void) | undefined;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  get time(): number {
    return this.#connection.past?.time ?? this.timeNow;
  }

  get instant(): Instant {
    return { date: this.timeNow, steps: this.steps };
  }

  async fastForward(milliseconds: number): Promise<void> {
    const cluster = this.#connection.cluster;
    if (!cluster || this.forwarding) return;
    this.forwarding = true;
    try {
      await cluster.clock.fastForward(milliseconds);
    } finally {
      this.forwarding = false;
    }
  }

  read({ clock }: Cluster): void {
    this.rate = clock.rate;
    this.stopped = clock.paused;
    this.behind = Math.floor(clock.behind / 1000) * 1000;
    this.steps = clock.timeSync?.steps;
    this.timeNow = Math.floor(clock.now() / 1000) * 1000;
    const showSlowdown = () => {
      this.#cancelChange?.();
      this.#cancelChange = undefined;
      this.slowdown = clock.slowdown;
    };
    const isSlowed = clock.slowdown > 1;
    const isShownAsSlowed = this.slowdown > 1;
    if (isSlowed === isShownAsSlowed) showSlowdown();
    else this.#cancelChange ??= later(slowdownDelay, showSlowdown);
  }
}
