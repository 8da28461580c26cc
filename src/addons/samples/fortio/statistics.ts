// The counters and the latency histogram of fortio's report, in constant memory.

export const significant = (value: number, digits = 6): number => Number(value.toPrecision(digits));

export class Counter {
  count = 0;
  protected min = 0;
  protected max = 0;
  #sum = 0;
  #squares = 0;

  add(value: number): void {
    this.min = this.count === 0 ? value : Math.min(this.min, value);
    this.count++;
    this.max = Math.max(this.max, value);
    this.#sum += value;
    this.#squares += value ** 2;
  }

  get mean(): number {
    return this.#sum / (this.count || 1);
  }

  summary(): string {
    const meanSquare = this.#squares / (this.count || 1);
    const variance = Math.max(0, meanSquare - this.mean ** 2);
    const deviation = Math.sqrt(variance);
    const [mean, min, max, sum] = [this.mean, this.min, this.max, this.#sum].map((value) => significant(value, 8));
    return `count ${this.count} avg ${mean} +/- ${significant(deviation, 4)} min ${min} max ${max} sum ${sum}`;
  }
}

/** Upper bounds in seconds: nine per decade, from 1 ms. */
const bounds = [1, 10, 100, 1000, 10_000]
  .flatMap((decade) => Array.from({ length: 9 }, (_, step) => ((step + 1) * decade) / 1000))
  .concat(Number.POSITIVE_INFINITY);

export class Histogram extends Counter {
  readonly #counts = bounds.map(() => 0);

  override add(seconds: number): void {
    super.add(seconds);
    const bucket = bounds.findIndex((bound) => seconds <= bound);
    this.#counts[bucket]!++;
  }

  /** Percentiles are interpolated within their bucket. */
  lines(percentiles: number[]): string[] {
    const rows = ['# range, mid point, percentile, count'];
    const targets: string[] = [];
    let below = 0;
    for (const [index, count] of this.#counts.entries()) {
      if (count === 0) continue;
      const from = significant(Math.max(this.min, bounds[index - 1] ?? 0));
      const to = significant(Math.min(this.max, bounds[index]!));
      const cumulative = ((100 * (below + count)) / this.count).toFixed(2);
      const operator = below === 0 ? '>=' : '>';
      const midpoint = significant((from + to) / 2);
      rows.push(`${operator} ${from} <= ${to} , ${midpoint} , ${cumulative}, ${count}`);
      for (const percentile of percentiles) {
        const rank = (percentile * this.count) / 100;
        const share = (rank - below) / count;
        const value = from + share * (to - from);
        if (share > 0 && share <= 1) targets.push(`# target ${percentile}% ${significant(value)}`);
      }
      below += count;
    }
    return [...rows, ...targets];
  }
}
