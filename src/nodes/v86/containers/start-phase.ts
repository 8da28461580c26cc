// Decides from a container's resource usage whether it is still starting.
//
// A program that loads its code keeps touching new memory, whereas one that has started sleeps, or computes in the
// memory that it has. Only the first is exempt from its CPU limit, so a CPU-bound pod is throttled from the beginning.

import { emulationAllowanceMs } from '../../../kubernetes/api/emulation.ts';

/** Cumulative since the container started. Times are in ms. */
export interface Usage {
  now: number;
  /** Running, or waiting for the CPU or a disk. */
  busy: number;
  /** CPU time, scaled to that of a 386 program. */
  cpu: number;
  /** Like `cpu`, with the time that it was throttled. */
  computing: number;
  memoryBytes: number;
}

/**
 * `undecided`: the container may yet turn out to be starting. `resting`: it is not starting, but can start again while
 * a probe awaits it. `exhausted`: it has used up the emulation allowance.
 */
export type Phase = 'undecided' | 'starting' | 'resting' | 'exhausted';

const minGrowthBytes = 2 ** 20;
/** The share of an interval below which the container counts as idle. */
export const minBusyShare = 0.25;
/** A start ends after this much idle time, or this much CPU time without growth. */
const settleMs = 3000;
/** A start that needs less CPU time is not worth reporting. */
const slowStartCpuMs = 3000;
/** Replicas that share a CPU get that much only after short deadlines have passed, so waiting counts too. */
const slowStartBusyMs = 6000;
/** A loop can grow too, for example by writing a file. */
const maxLoadingMs = 3 * emulationAllowanceMs;

export class StartPhase {
  phase: Phase = 'undecided';
  /** Once the current start has taken long enough to be reported: when it began. */
  slowSince: number | undefined;
  /** The computing time until its memory last grew during a start. It does not count towards the allowance. */
  loadingMs = 0;
  /** The last usage before the current start. */
  #before: Usage;
  #last: Usage;
  #peakBytes: number | undefined;
  #cpuAtGrowth = 0;
  #busyAt: number;

  constructor(startedAt: number) {
    this.#last = { now: startedAt, busy: 0, cpu: 0, computing: 0, memoryBytes: 0 };
    this.#before = this.#last;
    this.#busyAt = startedAt;
  }

  /** `isAwaited`: a probe that has never succeeded has failed while the container computed. */
  observe(usage: Usage, isAwaited: boolean): void {
    const isBusy = usage.busy - this.#last.busy >= minBusyShare * (usage.now - this.#last.now);
    if (this.phase === 'resting') this.#before = this.#last;
    this.#last = usage;
    if (isBusy) this.#busyAt = usage.now;
    this.#peakBytes ??= usage.memoryBytes;
    const hasGrown = usage.memoryBytes >= this.#peakBytes + minGrowthBytes;
    if (hasGrown) {
      this.#peakBytes = usage.memoryBytes;
      this.#cpuAtGrowth = usage.cpu;
      if (isAwaited || this.phase !== 'resting') this.loadingMs = Math.min(usage.computing, maxLoadingMs);
    }

    const isStillLoading = hasGrown && this.phase !== 'resting';
    const hasIdled = usage.now - this.#busyAt >= settleMs;
    const hasStoppedGrowing = !isAwaited && usage.cpu - this.#cpuAtGrowth >= settleMs;
    if (usage.computing - this.loadingMs >= emulationAllowanceMs) this.#end('exhausted');
    else if (isBusy && (isAwaited || isStillLoading)) {
      this.phase = 'starting';
      const { cpu, busy, now } = this.#before;
      if (usage.cpu - cpu >= slowStartCpuMs || usage.busy - busy >= slowStartBusyMs) this.slowSince = now;
    } else if (hasIdled || hasStoppedGrowing) this.#end('resting');
  }

  /** Starts a new interval, when a probe begins to await a container that has not been observed for a while. */
  resume(usage: Usage): void {
    if (this.phase === 'resting') this.#last = usage;
  }

  /** The probes no longer await it. */
  finish(): void {
    if (this.phase !== 'exhausted') this.#end('resting');
  }

  #end(phase: Phase): void {
    this.phase = phase;
    this.slowSince = undefined;
  }
}
