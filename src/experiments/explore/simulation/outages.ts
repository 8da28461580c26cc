// The faults that last for a while. Each ends when the cluster has come to rest during it.

interface Outage {
  /** The number of the user's change after which it ends. */
  lastChange: number;
  end(): void;
}

export class Outages {
  readonly #active: Outage[] = [];

  get isActive(): boolean {
    return this.#active.length > 0;
  }

  add(lastChange: number, end: () => void): void {
    this.#active.push({ lastChange, end });
  }

  /** An outage that holds something up until it ends. */
  hold(lastChange: number): Promise<void> {
    return new Promise((end) => this.add(lastChange, end));
  }

  isDue(change: number): boolean {
    return this.#active.some(({ lastChange }) => lastChange <= change);
  }

  /** Ends the oldest that is due after this change. */
  endNext(change: number): void {
    const index = this.#active.findIndex(({ lastChange }) => lastChange <= change);
    this.#active.splice(index, 1)[0]!.end();
  }
}
