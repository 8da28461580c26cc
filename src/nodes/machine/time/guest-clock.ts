// A guest's clock: dilated time minus the time spent paused.
// v86 retains `now` in a static field, so it must not reference the emulator, or a stopped machine would leak its
// gigabyte of memory.

import { dilatedClock } from '../../../base/env/dilation/clock.ts';

export interface GuestClock {
  now: () => number;
  run(): void;
  stop(): void;
}

/**
 * How far each reading advances the clock while dilated time stands still. A busy guest's slice ends only after a
 * millisecond of guest time, and the thread can receive the next tick only between slices.
 */
const creepMs = 0.02;

/**
 * The offset from v86's clock to dilated time. The emulators on a thread share it, because the devices of all of them
 * read the clock of the emulator that was created last.
 */
let origin: number | undefined;

/** `microtick` is v86's own clock. The guest's clock starts from its reading. */
export function startGuestClock(microtick: () => number): GuestClock {
  origin ??= dilatedClock.now() - microtick();
  const start = origin;
  let last = 0;
  let creep = 0;
  const hostTime = () => {
    const time = dilatedClock.now();
    if (time === last && dilatedClock.hasExpired) creep += creepMs;
    last = time;
    return time - start + creep;
  };
  let pausedMs = 0;
  let stoppedAt: number | undefined;
  const now = () => (stoppedAt ?? hostTime()) - pausedMs;
  return {
    now,
    run() {
      if (stoppedAt === undefined) return;
      pausedMs += hostTime() - stoppedAt;
      stoppedAt = undefined;
    },
    stop() {
      stoppedAt ??= hostTime();
    },
  };
}
