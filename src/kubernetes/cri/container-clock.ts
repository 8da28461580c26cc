// Not part of CRI: what an emulating runtime knows about the time that emulation costs a container.
// See docs/learning/time.md.

import type { Clock } from '../../base/env/clock.ts';

/** Cumulative ms since the container started, except for `now`. */
export interface ContainerTimes {
  /** The node's clock. */
  now: number;
  /** The time that the container would not have spent on real hardware. */
  emulation: number;
  /** The emulation time of the node's own processes, which carry probes. Only differences are meaningful. */
  nodeEmulation: number;
  /** The time that counts towards `emulationAllowanceMs`. */
  computing: number;
}

export interface ContainerClock {
  /** The node's clock, with timers that cost the node nothing. */
  readonly node: Clock;
  /** On the node's clock. */
  readonly startedAt: number;
  read(): Promise<ContainerTimes>;
  /** Declares that a probe has yet to succeed while the container computes, until the returned function is called. */
  awaitStart(): () => void;
}
