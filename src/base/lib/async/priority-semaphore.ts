// Limits concurrent engine calls. An engine that starts one container in a third of a second starts none within a
// minute when it receives a hundred requests at once.
// Invariant: work on existing pods ("high" priority) runs before new pods ("low").

export class PrioritySemaphore {
  private free: number;
  private readonly high: (() => void)[] = [];
  private readonly low: (() => void)[] = [];

  constructor(count: number) {
    this.free = count;
  }

  /** Runs `work` once a permit is free. Nested calls can deadlock. */
  async run<T>(priority: 'high' | 'low', work: () => Promise<T>): Promise<T> {
    if (this.free > 0) this.free--;
    else await new Promise<void>((resolve) => this[priority].push(resolve));
    try {
      return await work();
    } finally {
      const next = this.high.shift() ?? this.low.shift();
      if (next) next();
      else this.free++;
    }
  }
}
