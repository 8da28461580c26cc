// Slows a key whose reconciles never stop writing, as when a pod is evicted as soon as it is replaced. Upstream limits
// each controller's client to 20 requests a second (--kube-api-qps), which also slows ordinary bursts and other keys.
//
// Each key has a token bucket, whose burst grows with the objects that it is about. A workload's is restored whenever
// its spec changes, and has a rate of its own, because each pod causes a dozen writes by other components.

import type { Clock } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { ObjectMeta } from '../../api/generated/types.ts';

const limits = {
  workload: { burst: 120, perSecond: 10 },
  other: { burst: 200, perSecond: 5 },
};
/** Over twice what a pod costs in a rolling update that replaces one at a time. */
const burstPerObject = 20;
/** Bounds how long a correction of the spec can wait. */
const maxDelayMs = 15_000;
const minBucketsToSweep = 1024;

interface Bucket {
  /** The tokens that were missing at the time `at`. */
  spent: number;
  at: number;
  burst: number;
  /** The UID and generation of the workload. */
  spec: string | undefined;
  tokensPerMs: number;
}

export interface Workload {
  metadata: ObjectMeta;
  pods: number;
}

export class WriteLimiter {
  readonly #clock: Clock;
  readonly #workloadRate: number;
  readonly #buckets = new Map<string, Bucket>();
  #sweepAtSize = minBucketsToSweep;

  constructor(clock: Clock, workloadWritesPerSecond = limits.workload.perSecond) {
    this.#clock = clock;
    this.#workloadRate = workloadWritesPerSecond;
  }

  /** The ms until the key may be reconciled again. */
  delay(key: string): number {
    const bucket = this.#buckets.get(key);
    return bucket ? Math.max(0, Math.floor((this.#spentNow(bucket) - bucket.burst) / bucket.tokensPerMs)) : 0;
  }

  /** Charges the writes of one reconcile, which examined `objects` or named its workload. */
  charge(key: string, writes: number, workload: Workload | undefined, objects = 0): void {
    if (writes === 0) return;
    const known = this.#buckets.get(key);
    const spec = workload ? `${workload.metadata.uid} ${workload.metadata.generation}` : known?.spec;
    const old = spec === known?.spec ? known : undefined;
    const limit = spec ? { ...limits.workload, perSecond: this.#workloadRate } : limits.other;
    const tokensPerMs = limit.perSecond / 1000;
    const burst = Math.max(old?.burst ?? 0, limit.burst + burstPerObject * (workload?.pods ?? objects));
    const spent = Math.min((old ? this.#spentNow(old) : 0) + writes, burst + maxDelayMs * tokensPerMs);
    this.#buckets.set(key, { spent, at: monotonic(this.#clock), burst, spec, tokensPerMs });
    if (this.#buckets.size >= this.#sweepAtSize) this.#sweep();
  }

  #spentNow({ spent, at, tokensPerMs }: Bucket): number {
    return Math.max(0, spent - (monotonic(this.#clock) - at) * tokensPerMs);
  }

  /** Forgets the buckets that are full again. */
  #sweep(): void {
    for (const [key, bucket] of this.#buckets) if (this.#spentNow(bucket) === 0) this.#buckets.delete(key);
    this.#sweepAtSize = Math.max(minBucketsToSweep, 2 * this.#buckets.size);
  }
}
