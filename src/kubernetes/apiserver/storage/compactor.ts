// Periodic etcd compaction (apiserver/pkg/storage/etcd3/compact.go).
//
// Each interval compacts up to the revision of the previous one, so a revision stays readable for at least an interval.
// Only one API server compacts per interval: they compare-and-swap a key whose version acts as a logical clock.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import type { EtcdClient } from '../../etcd/client/types.ts';

// Outside /registry/, so it produces no watch events.
const key = 'compact_rev_key';

/** Compacts every `interval` milliseconds until stopped. Failures are tried again at the next interval. */
export function startCompactor(etcd: EtcdClient, clock: Clock, interval: number): { stop(): void } {
  const stopped = new AbortController();
  void run(etcd, clock, interval, stopped.signal);
  return { stop: () => stopped.abort() };
}

async function run(etcd: EtcdClient, clock: Clock, interval: number, signal: AbortSignal): Promise<void> {
  let version = 0;
  let revision = 0;
  for (;;) {
    await sleep(heartbeatClock(clock), interval, signal).catch(() => {});
    if (signal.aborted) return;
    const next = await compactOnce(etcd, version, revision).catch(() => undefined);
    if (next) ({ version, revision } = next);
  }
}

/**
 * Compacts to `revision` if the key's version is still `version`, meaning that no other server has compacted since.
 * Returns the key's version and etcd's current revision, for the next call.
 */
async function compactOnce(
  etcd: EtcdClient,
  version: number,
  revision: number,
): Promise<{ version: number; revision: number }> {
  const response = await etcd.txn({
    compare: [{ target: 'version', key, result: 'equal', value: version }],
    success: [{ type: 'put', key, value: String(revision) }],
    failure: [{ type: 'range', key }],
  });
  // Another server won this interval. Adopt its version in order to compete in the next one.
  if (!response.succeeded) return { version: response.responses[0]?.kvs[0]?.version ?? 0, revision: response.revision };
  if (revision > 0) await etcd.compact(revision).catch(() => {}); // it may be compacted already
  return { version: version + 1, revision: response.revision };
}
