// Measures this thread's share of a CPU. Browsers have no API for that, so it reads the clock in a loop: a gap between
// two readings is time in which the operating system ran something else.

/** In real ms. */
export interface CpuSample {
  running: number;
  preempted: number;
}

const sampleMs = 5;
/** Enough clock steps for one of them to be free of preemption. */
const minSteps = 4;
/** A coarser clock, as with Firefox's resistFingerprinting, hides the gaps. */
const maxResolutionMs = 2;
/** A gap counts as preemption if it exceeds two clock steps by more than this. */
const preemptionMarginMs = 1;

/** Returns a function that blocks for a few ms of CPU time. Its result is undefined if `now` is too coarse. */
export function createCpuSampler(now: () => number): () => CpuSample | undefined {
  let resolution: number | undefined;
  const isTooCoarse = () => resolution !== undefined && resolution > maxResolutionMs;
  return () => {
    if (isTooCoarse()) return undefined;
    const sample = { running: 0, preempted: 0 };
    let last = now();
    let steps = 0;
    while (steps < minSteps || sample.running < sampleMs) {
      const step = now() - last;
      if (step <= 0) continue;
      last += step;
      steps++;
      resolution = Math.min(resolution ?? step, step);
      const longestRunningStep = preemptionMarginMs + 2 * resolution;
      if (step > longestRunningStep) sample.preempted += step;
      else sample.running += step;
    }
    return isTooCoarse() ? undefined : sample;
  };
}
