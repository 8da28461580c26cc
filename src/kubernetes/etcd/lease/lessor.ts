// Tracks leases, their attached keys and, on the leader, their expiry. Upstream: etcd's lessor.
//
// Invariants: leases and attached keys are replicated, and change only through applied commands. Expiry times are local
// to the leader; a new leader restarts them from the checkpointed TTL, so no lease expires early.

export interface Lease {
  readonly id: string;
  /** Granted time to live, seconds. */
  readonly ttl: number;
  /** Checkpointed remaining TTL in seconds, or 0 for none. */
  remainingTtl: number;
  readonly keys: Set<string>;
  /** Expiry time on the leader's clock; Infinity on other members. */
  expiry: number;
}

/** In seconds. */
export const maxLeaseTtl = 9_000_000_000;

export class Lessor {
  private readonly leases = new Map<string, Lease>();
  private primary = false;

  get isPrimary(): boolean {
    return this.primary;
  }

  get size(): number {
    return this.leases.size;
  }

  get(id: string): Lease | undefined {
    return this.leases.get(id);
  }

  list(): Lease[] {
    return [...this.leases.values()];
  }

  grant(id: string, ttl: number, now: number): Lease {
    const lease: Lease = { id, ttl, remainingTtl: 0, keys: new Set(), expiry: Infinity };
    if (this.primary) lease.expiry = now + ttl * 1000;
    this.leases.set(id, lease);
    return lease;
  }

  /** The caller must delete the attached keys. */
  remove(id: string): void {
    this.leases.delete(id);
  }

  attach(id: string, key: string): void {
    this.leases.get(id)?.keys.add(key);
  }

  detach(id: string, key: string): void {
    if (id !== '0') this.leases.get(id)?.keys.delete(key);
  }

  /** Records the remaining TTL for the next leader (0: the full TTL). The current expiry time is unaffected. */
  checkpoint(id: string, remainingTtl: number): void {
    const lease = this.leases.get(id);
    if (lease) lease.remainingTtl = remainingTtl;
  }

  /** Leader only. Returns the TTL, or undefined if the lease is unknown or expired. */
  renew(id: string, now: number): number | undefined {
    const lease = this.leases.get(id);
    if (!lease || lease.expiry <= now) return undefined;
    lease.expiry = now + lease.ttl * 1000;
    return lease.ttl;
  }

  /** On becoming leader: restarts each lease with its remaining TTL, plus `extend` ms to cover the election. */
  promote(now: number, extend: number): void {
    this.primary = true;
    for (const lease of this.leases.values()) {
      const seconds = lease.remainingTtl > 0 ? lease.remainingTtl : lease.ttl;
      lease.expiry = now + seconds * 1000 + extend;
    }
  }

  demote(): void {
    this.primary = false;
    for (const lease of this.leases.values()) lease.expiry = Infinity;
  }

  /** Leader only. Returns up to `limit` expired leases. */
  expired(now: number, limit: number): Lease[] {
    const out: Lease[] = [];
    if (!this.primary) return out;
    for (const lease of this.leases.values()) {
      if (lease.expiry > now) continue;
      out.push(lease);
      if (out.length >= limit) break;
    }
    return out;
  }

  /** The remaining TTL in whole seconds, as LeaseTimeToLive reports it. */
  remaining(lease: Lease, now: number): number {
    return lease.expiry === Infinity ? lease.ttl : Math.max(0, Math.floor((lease.expiry - now) / 1000));
  }

  clear(): void {
    this.leases.clear();
  }

  /** Restores a lease from a snapshot. The caller reattaches its keys. */
  restore(id: string, ttl: number, remainingTtl: number): void {
    this.leases.set(id, { id, ttl, remainingTtl, keys: new Set(), expiry: Infinity });
  }
}
