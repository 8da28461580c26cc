// Bounds the memory of variables, arguments, functions, aliases and traps across a terminal's running shells.
// Values are immutable and shared with subshells, so a shell is charged only for those that it sets.

import { FatalError } from '../command.ts';

const maxBytes = 128 * 2 ** 20;
export const entryBytes = 32;

/** An estimate, at one byte per character. */
export function sizeOf(value: unknown): number {
  if (value instanceof Map) return sizeOf([...value.keys()]) + sizeOf([...value.values()]);
  if (!Array.isArray(value)) return entryBytes + String(value).length;
  return Object.values<string>(value).reduce((sum, { length }) => sum + entryBytes + length, 0);
}

/** One shell's memory. */
export class Account {
  readonly #charges = new Map<string, number>();
  readonly #running: Set<Account>;
  #bytes = 0;

  constructor(running: Set<Account>) {
    this.#running = running;
  }

  /** Replaces the charge for `key`. Beyond the limit, it throws and changes nothing. */
  charge(key: string, bytes: number): void {
    const growth = bytes - (this.#charges.get(key) ?? 0);
    if (growth > 0) {
      let total = this.#bytes + growth;
      for (const other of this.#running) if (other !== this) total += other.#bytes;
      if (total > maxBytes)
        throw new FatalError(
          `variables and functions exceed the limit of ${maxBytes / 2 ** 20} MiB; unset some, or open a new terminal`,
        );
    }
    this.#bytes += growth;
    if (bytes > 0) this.#charges.set(key, bytes);
    else this.#charges.delete(key);
  }

  /** Keeps charging for a value while another takes its key. The result drops the new charge and restores the old. */
  suspend(key: string): () => void {
    const bytes = this.#charges.get(key);
    this.#charges.delete(key);
    return () => {
      this.charge(key, 0);
      if (bytes) this.#charges.set(key, bytes);
    };
  }

  /** Counts this account against the other shells' limit during `work`. */
  whileRunning<T>(work: () => Promise<T>): Promise<T> {
    this.#running.add(this);
    return work().finally(() => this.#running.delete(this));
  }
}

/** A map whose entries are charged to an account. */
export class MeteredMap<T> extends Map<string, T> {
  readonly #account: Account;
  readonly #kind: string;
  readonly #sizeOf: (value: T) => number;

  constructor(account: Account, kind: string, size: (value: T) => number = sizeOf) {
    super();
    this.#account = account;
    this.#kind = kind;
    this.#sizeOf = size;
  }

  /** Adds entries that the parent shell is charged for. */
  inherit(entries: Iterable<[string, T]>): void {
    for (const [name, value] of entries) super.set(name, value);
  }

  /** Returns a function that restores the entry as it is now, and cannot fail. */
  save(name: string): () => void {
    const existed = this.has(name);
    const value = this.get(name);
    const resume = this.#account.suspend(`${this.#kind} ${name}`);
    return () => {
      resume();
      if (existed) super.set(name, value as T);
      else super.delete(name);
    };
  }

  override set(name: string, value: T): this {
    this.#account.charge(`${this.#kind} ${name}`, 2 * sizeOf(name) + this.#sizeOf(value));
    return super.set(name, value);
  }

  override delete(name: string): boolean {
    this.#account.charge(`${this.#kind} ${name}`, 0);
    return super.delete(name);
  }

  override clear(): void {
    for (const name of this.keys()) this.delete(name);
  }
}
