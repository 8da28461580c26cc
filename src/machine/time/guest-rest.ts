// How long a guest that has nothing to do may be left alone.
//
// v86 looks at a halted processor after 100 ms at the latest, and at rest those looks are half of what a machine costs. Its devices say 100 when they have nothing sooner;
// the local APIC, by which Linux times all it does, says the truth. Input wakes the processor by itself.

/** Ms that a device of v86 says when it waits for nothing. */
const nothingSooner = 100;
/** Ms by which an alarm of the real-time clock, which says 100 until it is near, is late at most. */
const longestRest = 1000;

/** Ms until the next turn. `asked`: by v86; `untilTimer`: ms until the local APIC's timer fires. */
export function restOf(asked: number, untilTimer: () => number): number {
  return asked === nothingSooner ? Math.min(untilTimer(), longestRest) : asked;
}
