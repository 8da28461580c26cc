// Runs asynchronous tasks one at a time.
// Invariants: tasks start in submission order and never synchronously; a failure affects only its caller; results are
// not retained.

const nothing = () => {};

export class Serial {
  #ended: Promise<void> = Promise.resolve();

  /** Runs `work` after all earlier tasks have settled. */
  run<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#ended.then(work);
    this.#ended = result.then(nothing, nothing);
    return result;
  }

  /** Resolves when all tasks submitted so far have settled. */
  ended(): Promise<void> {
    return this.#ended;
  }
}
