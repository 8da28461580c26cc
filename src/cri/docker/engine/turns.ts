// Few at a time: an engine that starts one container in a third of a second starts none in a minute when it is asked for a hundred at once.
//
// Invariant: what belongs to a pod that was begun comes before new pods.

export class Turns {
  private free: number;
  private readonly begun: (() => void)[] = [];
  private readonly fresh: (() => void)[] = [];

  constructor(count: number) {
    this.free = count;
  }

  /** Runs `work` when it is its turn. It must not wait for another turn within its own. */
  async take<T>(what: 'begun' | 'fresh', work: () => Promise<T>): Promise<T> {
    if (this.free > 0) this.free--;
    else await new Promise<void>((resolve) => this[what].push(resolve));
    try {
      return await work();
    } finally {
      const next = this.begun.shift() ?? this.fresh.shift();
      if (next) next();
      else this.free++;
    }
  }
}
