// An emulated computer's clock: the host's, without the spells in which the computer stood still.
//
// v86 keeps `now` in its class for good, so this knows nothing of the emulator: a computer that was switched off would keep its gigabyte of memory.

export interface GuestClock {
  now: () => number;
  run(): void;
  stop(): void;
}

/** Of each computer's clock the host's behind it. */
const hosts = new WeakMap<() => number, () => number>();

/** `microtick`: v86's clock as it finds it, which may be that of an earlier computer. */
export function startGuestClock(microtick: () => number): GuestClock {
  const hostTime = hosts.get(microtick) ?? microtick;
  let stoodStill = 0;
  let stoppedAt: number | undefined;
  const now = () => (stoppedAt ?? hostTime()) - stoodStill;
  hosts.set(now, hostTime);
  return {
    now,
    run() {
      if (stoppedAt === undefined) return;
      stoodStill += hostTime() - stoppedAt;
      stoppedAt = undefined;
    },
    stop() {
      stoppedAt ??= hostTime();
    },
  };
}
