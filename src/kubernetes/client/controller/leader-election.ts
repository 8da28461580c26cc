// Elects one of several replicas as the leader, using a Lease. Upstream: client-go tools/leaderelection with a
// LeaseLock.
//
// Invariants: a candidate takes over only after observing the Lease unchanged for a whole lease duration on its own
// clock, so clock skew does not matter. The renew deadline is shorter, so a leader that cannot renew steps down first.
// All writes are compare-and-swap.

import { type Clock, sleep, timeoutSignal } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import type { ElectionIntent } from '../../../base/env/intent.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Lease, LeaseSpec } from '../../api/generated/types.ts';
import { formatMicroTime } from '../../api/time.ts';
import type { EventRecorder } from '../record/event-recorder.ts';
import { leases, withKind } from '../resources.ts';
import { jittered } from '../rest/backoff.ts';
import { isNotFound } from '../rest/errors.ts';
import type { RestClient } from '../rest/rest-client.ts';

export interface LeaderElectionOptions {
  env: Env;
  client: RestClient;
  /** The Lease: "kube-system" / "kube-scheduler". */
  namespace: string;
  name: string;
  /** The candidate's identity, unique to each start of a process. */
  identity: string;
  /** Upstream's defaults: 15 s, 10 s, 2 s. */
  leaseDurationMs?: number;
  renewDeadlineMs?: number;
  retryPeriodMs?: number;
  /** Runs while leading; the signal aborts when leadership is lost. The election resumes after it returns. */
  onStartedLeading: (signal: AbortSignal) => Promise<void>;
  /** Called whenever a new holder is observed, including this candidate. */
  onNewLeader?: (identity: string) => void;
  /** Writes upstream's LeaderElection Events about the Lease. */
  recorder?: EventRecorder;
}

// The jitter factor of the retry period.
const jitterFactor = 1.2;

/**
 * Acquires, leads and campaigns again until the signal aborts, then releases the Lease if it holds it. A standby tries
 * to acquire the Lease as soon as it expires.
 */
export async function runLeaderElection(options: LeaderElectionOptions, signal: AbortSignal): Promise<void> {
  const elector = new LeaderElector(options);
  while (!signal.aborted) {
    if (!(await elector.acquire(signal))) return;
    const term = new AbortController();
    const work = options.onStartedLeading(term.signal);
    await elector.renew(signal);
    term.abort(new Error('leader election lost'));
    await work;
    await elector.release();
  }
}

class LeaderElector {
  readonly #options: LeaderElectionOptions &
    Required<Pick<LeaderElectionOptions, 'leaseDurationMs' | 'renewDeadlineMs' | 'retryPeriodMs'>>;
  /** The Lease's durations are measured on it. */
  readonly #heartbeats: Clock;
  #observed: Lease | undefined;
  #observedAt = 0;
  #reported = '';

  constructor(options: LeaderElectionOptions) {
    this.#options = { leaseDurationMs: 15_000, renewDeadlineMs: 10_000, retryPeriodMs: 2_000, ...options };
    this.#heartbeats = heartbeatClock(options.env.clock);
  }

  /** Whether this candidate held the Lease when it was last observed. */
  isLeader(): boolean {
    return this.#observed?.spec.holderIdentity === this.#options.identity;
  }

  /** Retries until the Lease is acquired (true) or the signal aborts (false). */
  async acquire(signal: AbortSignal): Promise<boolean> {
    const { env, retryPeriodMs } = this.#options;
    while (!signal.aborted) {
      const startedAt = monotonic(this.#heartbeats);
      if (await this.#attempt(signal)) {
        this.#record('startLeading', 'the lease was free, had run out or was still its own');
        return true;
      }
      const retryMs = jittered(env.random, retryPeriodMs, jitterFactor);
      const untilExpiryMs = this.#heldFor();
      const waitMs = untilExpiryMs > 0 ? Math.min(retryMs, Math.ceil(untilExpiryMs)) : retryMs;
      const isHolderRenewing = untilExpiryMs > 0 && this.#observedAt >= startedAt;
      await sleep(isHolderRenewing ? this.#heartbeats : env.clock, waitMs, signal).catch(() => {});
    }
    return false;
  }

  /** The ms until another holder's Lease expires, as last observed. */
  #heldFor(): number {
    const { identity, leaseDurationMs } = this.#options;
    const { holderIdentity, leaseDurationSeconds } = this.#observed?.spec ?? {};
    if (!holderIdentity || holderIdentity === identity) return 0;
    const durationSeconds = leaseDurationSeconds ?? leaseDurationMs / 1000;
    return this.#observedAt + durationSeconds * 1000 - monotonic(this.#heartbeats);
  }

  /** Renews until the renew deadline passes, another holder is observed or the signal aborts. */
  async renew(signal: AbortSignal): Promise<void> {
    const { env, retryPeriodMs, renewDeadlineMs } = this.#options;
    let renewedAt = monotonic(this.#heartbeats);
    let renewed = true;
    while (!signal.aborted) {
      await sleep(renewed ? this.#heartbeats : env.clock, retryPeriodMs, signal).catch(() => {});
      if (signal.aborted) return;
      const left = renewedAt + renewDeadlineMs - monotonic(this.#heartbeats);
      if (left <= 0) break;
      const startedAt = monotonic(this.#heartbeats);
      const deadline = timeoutSignal(env.clock, left, signal);
      renewed = await this.#attempt(deadline.signal);
      deadline.cancel();
      if (renewed) renewedAt = startedAt;
      else if (!this.isLeader()) break;
    }
    if (!signal.aborted) this.#record('stopLeading', 'the lease could not be renewed in time');
  }

  /** Releases the Lease if it is still held, so that a successor need not wait for expiry. Failure is harmless. */
  async release(): Promise<void> {
    const { env, client } = this.#options;
    const lease = this.#observed;
    if (!lease || !this.isLeader()) return;
    const now = formatMicroTime(env.clock.now());
    const spec: LeaseSpec = {
      leaseTransitions: lease.spec.leaseTransitions,
      leaseDurationSeconds: 1,
      acquireTime: now,
      renewTime: now,
      holderIdentity: '',
    };
    const timeout = timeoutSignal(env.clock, this.#options.renewDeadlineMs);
    try {
      this.#observe(await client.update(leases, { ...lease, spec }, { signal: timeout.signal }));
      this.#record('stopLeading', 'released the lease');
    } catch {
      this.#observed = undefined;
    } finally {
      timeout.cancel();
    }
  }

  /** One attempt to acquire or renew. Any error gives false, and the caller retries. */
  async #attempt(signal: AbortSignal): Promise<boolean> {
    const { env } = this.#options;
    const timeout = timeoutSignal(env.clock, this.#options.renewDeadlineMs, signal);
    try {
      return await this.#tryAcquireOrRenew(timeout.signal);
    } catch {
      return false;
    } finally {
      timeout.cancel();
    }
  }

  async #tryAcquireOrRenew(signal: AbortSignal): Promise<boolean> {
    const { env, client, namespace, name, identity, leaseDurationMs } = this.#options;
    const nowText = () => formatMicroTime(env.clock.now());
    const spec: LeaseSpec = {
      holderIdentity: identity,
      leaseDurationSeconds: leaseDurationMs / 1000,
      acquireTime: nowText(),
      renewTime: nowText(),
      leaseTransitions: 0,
    };
    // Fast path: the leader updates its last written version, and reads the Lease only if that is stale.
    if (this.#observed && this.isLeader()) {
      const { acquireTime, leaseTransitions } = this.#observed.spec;
      const renewal = { ...this.#observed, spec: { ...spec, acquireTime, leaseTransitions } };
      try {
        this.#observe(await client.update(leases, renewal, { signal }));
        return true;
      } catch (error) {
        if (signal.aborted) throw error;
      }
    }
    let lease: Lease;
    try {
      lease = await client.get(leases, { namespace, name }, { signal });
    } catch (error) {
      if (!isNotFound(error)) throw error;
      this.#observe(await client.create(leases, { metadata: { namespace, name }, spec }, { signal }));
      return true;
    }
    if (this.#observed?.metadata.resourceVersion !== lease.metadata.resourceVersion) this.#observe(lease);
    if (this.#heldFor() > 0) return false;
    const transitions = lease.spec.leaseTransitions ?? 0;
    const ours = lease.spec.holderIdentity === identity;
    const taken = {
      ...lease,
      spec: {
        ...lease.spec,
        ...spec,
        acquireTime: ours ? lease.spec.acquireTime : spec.acquireTime,
        leaseTransitions: ours ? transitions : transitions + 1,
      },
    };
    this.#observe(await client.update(leases, taken, { signal }));
    return true;
  }

  #observe(lease: Lease): void {
    const { onNewLeader } = this.#options;
    this.#observed = lease;
    this.#observedAt = monotonic(this.#heartbeats);
    const holder = lease.spec.holderIdentity ?? '';
    if (holder === this.#reported) return;
    this.#reported = holder;
    if (holder !== '') onNewLeader?.(holder);
  }

  #record(type: ElectionIntent['type'], why: string): void {
    const { env, namespace, name, identity, recorder } = this.#options;
    const lease = this.#observed;
    const message = `${identity} ${type === 'startLeading' ? 'became leader' : 'stopped leading'}`;
    if (lease) recorder?.event(withKind(leases, lease), 'Normal', 'LeaderElection', message);
    env.trace.record({
      gate: 'leader',
      subject: {
        apiVersion: 'coordination.k8s.io/v1',
        kind: 'Lease',
        namespace,
        name,
        resourceVersion: lease?.metadata.resourceVersion,
      },
      causes: [{ reason: why }],
      saw: { transitions: lease?.spec.leaseTransitions ?? 0 },
      intents: [{ type, identity }],
    });
  }
}
