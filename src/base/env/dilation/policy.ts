// Decides how much to slow down time, from the CPU shares that busy threads report.

import type { CpuSample } from './cpu-sample.ts';

/** Time is slowed until a busy thread gets this share of a CPU per dilated second. */
const targetShare = 0.5;
/** Smaller factors are noise, and the ordinary timeouts absorb them. */
const minSlowdown = 1.25;
const maxSlowdown = 10;
const windowMs = 4000;
const minSamples = 4;
/** The factor by which a slowdown may shrink in a second, so that it outlasts the gaps between bursts of work. */
const recoveryPerSecond = 1.5;

export class SlowdownPolicy {
  readonly #cores: number;
  #samples: (CpuSample & { at: number; emulator: string | undefined })[] = [];
  #latest = { slowdown: 1, at: 0 };

  constructor(cores: number) {
    this.#cores = cores;
  }

  /** `emulator`: the node's name, if the sample is from its emulator. `at` is in real ms. */
  add(at: number, sample: CpuSample, emulator?: string): void {
    this.#samples.push({ ...sample, at, emulator });
  }

  /** The factor for the time from `now` on, in steps of 0.1. */
  slowdownAt(now: number): number {
    this.#samples = this.#samples.filter(({ at }) => at > now - windowMs);
    const elapsedSeconds = (now - this.#latest.at) / 1000;
    const recovering = this.#latest.slowdown / recoveryPerSecond ** elapsedSeconds;
    const wanted = Math.min(maxSlowdown, Math.max(this.#needed(), recovering));
    this.#latest = { slowdown: wanted < minSlowdown ? 1 : wanted, at: now };
    return Math.round(this.#latest.slowdown * 10) / 10;
  }

  #needed(): number {
    const samples = this.#samples;
    if (samples.length < minSamples) return 1;
    const total = (key: keyof CpuSample) => samples.reduce((sum, sample) => sum + sample[key], 0);
    const share = total('running') / (total('running') + total('preempted'));
    // Emulators that compete only with each other are no reason to slow down: their pods may compute forever.
    const emulators = new Set(samples.flatMap(({ emulator }) => emulator ?? [])).size;
    const attainableShare = emulators === 0 ? 1 : Math.min(1, this.#cores / emulators);
    return (targetShare * attainableShare) / share;
  }
}
