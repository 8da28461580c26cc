// A sliding window with one value per second. Upstream: pkg/autoscaler/aggregation.

/** In an exponential average, the weight that remains for a value that is one window old. */
const weightAfterWindow = 0.0001;
const maxDecayPerSecond = 0.8;

export class TimeWindow {
  #buckets: { second: number; value: number }[] = [];

  /** Sets the value of the current second, and drops values older than `windowMs`. */
  record(now: number, value: number, windowMs: number): void {
    const second = Math.floor(now / 1000);
    if (this.#buckets.at(-1)?.second === second) this.#buckets.pop();
    this.#buckets = this.#recent(now, windowMs);
    this.#buckets.push({ second, value });
  }

  /** Seconds without a value do not count as zero. Undefined if there is no value at all. */
  average(now: number, windowMs: number, exponential = false): number | undefined {
    const decay = exponential ? Math.min(maxDecayPerSecond, weightAfterWindow ** (1000 / windowMs)) : 1;
    let sum = 0;
    let weights = 0;
    for (const { value } of this.#recent(now, windowMs)) {
      sum = sum * decay + value;
      weights = weights * decay + 1;
    }
    // Rounding keeps floating-point noise from adding a pod.
    return weights > 0 ? Math.round((sum / weights) * 1e6) / 1e6 : undefined;
  }

  max(): number {
    return this.#buckets.reduce((max, { value }) => Math.max(max, value), 0);
  }

  /** The time of the latest value above `threshold`, or 0. */
  lastAbove(threshold: number): number {
    return (this.#buckets.findLast(({ value }) => value > threshold)?.second ?? 0) * 1000;
  }

  #recent(now: number, windowMs: number) {
    return this.#buckets.filter(({ second }) => second * 1000 > now - windowMs);
  }
}
