// A guest's clock: host time minus the time spent paused.
// v86 retains `now` in a static field, so it must not reference the emulator, or a stopped machine would leak its
// gigabyte of memory.

export interface GuestClock {
  now: () => number;
  run(): void;
  stop(): void;
}

/** Maps each guest clock to its host clock. */
const hosts = new WeakMap<() => number, () => number>();

/** `microtick`: v86's current clock, which may be an earlier emulator's guest clock. */
export function startGuestClock(microtick: () => number): GuestClock {
  const hostTime = hosts.get(microtick) ?? microtick;
  let pausedMs = 0;
  let stoppedAt: number | undefined;
  const now = () => (stoppedAt ?? hostTime()) - pausedMs;
  hosts.set(now, hostTime);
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
