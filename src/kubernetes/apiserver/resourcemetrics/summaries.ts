// Fetches kubelet stats summaries on demand, to avoid polling thousands of nodes when nothing reads metrics.
//
// Invariants: each kubelet is queried at most once every five seconds, and omitted after a ten-second timeout.

import { timeoutSignal } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';

const freshMs = 5000;
const timeoutMs = 10_000;

export interface Measured {
  cpu: { time: string; usageNanoCores?: number };
  memory: { workingSetBytes: number };
}

/** The parts of the kubelet's /stats/summary that are read here. */
export interface Summary {
  node: Measured;
  pods: { podRef: { uid: string }; containers: (Measured & { name: string })[] }[];
}

export class KubeletSummaries {
  readonly #env: Env;
  readonly #byNode = new Map<string, Promise<Summary | undefined>>();

  constructor(env: Env) {
    this.#env = env;
  }

  of(node: string): Promise<Summary | undefined> {
    let summary = this.#byNode.get(node);
    if (!summary) {
      summary = this.#fetchSummary(node);
      this.#byNode.set(node, summary);
      heartbeatClock(this.#env.clock).after(freshMs, () => this.#byNode.delete(node));
    }
    return summary;
  }

  async #fetchSummary(node: string): Promise<Summary | undefined> {
    const { signal, cancel } = timeoutSignal(this.#env.clock, timeoutMs);
    try {
      const response = await this.#env.network.fetch(`http://${node}:10250/stats/summary`, { signal });
      return response.ok ? ((await response.json()) as Summary) : undefined;
    } catch {
      return undefined;
    } finally {
      cancel();
    }
  }
}
