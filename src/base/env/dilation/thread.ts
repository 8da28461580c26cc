// A worker's part in time dilation: it follows the governor's ticks, and reports its share of a CPU while it is busy.
// An idle thread measures nothing.

import { realNow } from '../scaled-clock.ts';
import { dilatedClock, type Tick } from './clock.ts';
import { type CpuSample, createCpuSampler } from './cpu-sample.ts';

/** Sampling this rarely costs a busy thread less than 2% of its time. */
const busyMsPerSample = 300;
/** A tick that arrives this late has waited for the thread's other work, or for a CPU. */
const lateTickMs = 50;
/** Smaller differences in drift are rounding errors. */
const driftToleranceMs = 50;

const measure = createCpuSampler(() => performance.now());
let report: ((sample: CpuSample) => void) | undefined;
let busyMs = 0;

/** Returns the handler for ticks. It must get the first one before anything in this thread reads dilated time. */
export function followTicks(onSample: (sample: CpuSample) => void): (tick: Tick) => void {
  report = onSample;
  // Ticks that queued up during the thread's start or during a sample are expected to be late, so they are ignored.
  let listeningSince = realNow();
  return ({ drift, ...setting }) => {
    // Converts the tick's times from the sender's monotonic clock to that of this thread.
    const difference = realNow() - Date.now() - drift;
    const shift = Math.abs(difference) > driftToleranceMs ? difference : 0;
    const real = setting.real + shift;
    dilatedClock.set({ ...setting, real, ...(setting.until && { until: setting.until + shift }) });
    if (real < listeningSince || realNow() - real < lateTickMs) return;
    // A late tick shows that the thread is busy, so take a sample now.
    noteBusy(busyMsPerSample);
    listeningSince = realNow();
  };
}

/** Counts real ms that this thread has spent on work. */
export function noteBusy(milliseconds: number): void {
  busyMs += milliseconds;
  if (busyMs < busyMsPerSample || !report) return;
  busyMs = 0;
  const sample = measure();
  if (sample) report(sample);
}
