// How long an idle guest can sleep. v86 polls a halted CPU at least every 100 ms, which is half the cost of an idle
// machine. Its devices report 100 when nothing is due sooner, but the local APIC, which drives all Linux timers,
// reports the real deadline. Input wakes the CPU regardless.

/** The delay in ms that an idle v86 device reports. */
const idlePollMs = 100;
/**
 * Bounds the lateness, in ms, of an RTC alarm, which also reports 100 until it is nearly due, and of any timer when
 * a slowdown ends.
 */
const maxDelayMs = 1000;

/**
 * The real ms until the next slice, given v86's `requested` delay, the ms until the local APIC timer fires, and the
 * rate of the guest's clock.
 */
export function idleDelay(requested: number, untilTimer: () => number, rate = 1): number {
  return Math.min((requested === idlePollMs ? untilTimer() : requested) / rate, maxDelayMs);
}
