// Derives CPU usage rates from the runtime's cumulative counters. Upstream: cAdvisor's usageNanoCores.
// Invariants: a rate spans at least two seconds, to smooth out spikes; a container with one sample has no rate.

import type { Clock } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { NodeOs } from '../../cri/node-os.ts';
import type { ContainerRuntime, ContainerStats } from '../../cri/runtime.ts';

const shortestSpanMs = 2000;
/** The key for the whole machine's samples, stored alongside container IDs. */
const machine = 'machine';

interface Sample {
  at: number;
  cpuUsageNanos: number;
}

interface Rate {
  /** Billionths of a core. Undefined until there are two samples. */
  cpuNanoCores?: number;
}

export type ContainerUsage = ContainerStats & Rate;

export class UsageMeter {
  /** The latest usage of the whole machine, including non-container processes. Undefined if unavailable. */
  machine: (Pick<ContainerStats, 'cpuUsageNanos' | 'memoryWorkingSetBytes'> & Rate) | undefined;
  readonly #runtime: ContainerRuntime;
  readonly #os: Pick<NodeOs, 'usage'>;
  readonly #clock: Clock;
  /** The two most recent baseline samples, by container ID. */
  readonly #samples = new Map<string, Sample[]>();

  /** @param clock the machine's clock, against which CPU time is measured */
  constructor(runtime: ContainerRuntime, os: Pick<NodeOs, 'usage'>, clock: Clock) {
    this.#runtime = runtime;
    this.#os = os;
    this.#clock = clock;
  }

  /** Samples the runtime and the machine. Samples are shared, so any caller refreshes the rates for all. */
  async read(): Promise<ContainerUsage[]> {
    const [stats, machineUsage] = await Promise.all([this.#runtime.stats(), this.#os.usage?.()]);
    const at = monotonic(this.#clock);
    const existing = new Set([machine, ...stats.map(({ containerId }) => containerId)]);
    for (const id of this.#samples.keys()) if (!existing.has(id)) this.#samples.delete(id);
    this.machine = machineUsage && { ...machineUsage, ...this.#rate(machine, machineUsage.cpuUsageNanos, at) };
    return stats.map((stat) => ({ ...stat, ...this.#rate(stat.containerId, stat.cpuUsageNanos, at) }));
  }

  /** Records a CPU time sample and returns the rate. */
  #rate(id: string, cpuUsageNanos: number, at: number): Rate {
    const samples = this.#samples.get(id) ?? [];
    const base = samples.findLast((sample) => at - sample.at >= shortestSpanMs);
    const last = samples.at(-1);
    if (!last || at - last.at >= shortestSpanMs) {
      this.#samples.set(id, [...samples.slice(-1), { at, cpuUsageNanos }]);
    }
    if (!base) return {};
    const nanosPerMs = (cpuUsageNanos - base.cpuUsageNanos) / (at - base.at);
    return { cpuNanoCores: Math.max(0, Math.round(nanosPerMs * 1000)) };
  }
}
