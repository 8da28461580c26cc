// Reports the load of each Revision to the autoscaler: its first request at once, so that a cold start does not wait,
// and then every second until it is idle. Upstream: pkg/activator/handler/concurrency_reporter.go.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import type { Stat } from '../queue/protocol.ts';
import { RequestStats } from '../queue/request-stats.ts';

const reportIntervalMs = 1000;

interface ReporterOptions {
  /** Paces the reports. */
  clusterClock: Clock;
  /** Times the requests. */
  trafficClock: Clock;
  signal: AbortSignal;
  /** Must not reject. A lost report is not repeated, because the next one replaces it. */
  send(revision: string, stat: Stat): Promise<void>;
}

/** Returns a function to call when a request for a Revision starts. Call its result when the request ends. */
export function concurrencyReporter({ clusterClock, trafficClock, signal, send }: ReporterOptions) {
  const active = new Map<string, RequestStats>();

  async function reportUntilIdle(revision: string, stats: RequestStats): Promise<void> {
    let stat = { concurrency: 1, rps: 1 };
    while (stat.concurrency > 0) {
      await Promise.all([send(revision, stat), sleep(clusterClock, reportIntervalMs)]);
      if (signal.aborted) return;
      stat = stats.report();
    }
    active.delete(revision);
    await send(revision, stat);
  }

  return (revision: string): (() => void) => {
    let stats = active.get(revision);
    if (!stats) {
      stats = new RequestStats(trafficClock);
      active.set(revision, stats);
      void reportUntilIdle(revision, stats);
    }
    return stats.begin();
  };
}
