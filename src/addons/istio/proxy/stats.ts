// A proxy's statistics, under Envoy's names.

import { formatFamily, formatLabels } from '../../../base/lib/exposition.ts';
import type { Resource } from '../../routing/circuit-breaker.ts';
import type { RequestRecord } from '../../routing/request-record.ts';
import type { Upstream } from '../../routing/upstream.ts';
import type { ProxyRuntime } from './runtime.ts';

type Stats = Record<string, number>;

/** These are listed even while they are 0. */
const clusterCounters = [
  ...['connect_fail', 'none_healthy', 'overflow', 'total'].map((name) => `upstream_cx_${name}`),
  ...['failure_eject', 'overflow', 'total'].map((name) => `upstream_rq_pending_${name}`),
  ...['limit_exceeded', 'overflow', 'success'].map((name) => `upstream_rq_retry_${name}`),
  ...['completed', 'per_try_timeout', 'retry', 'timeout', 'total'].map((name) => `upstream_rq_${name}`),
];
const openGauges: [Resource, string][] = [
  ['cx', 'cx_open'],
  ['pending', 'rq_pending_open'],
  ['rq', 'rq_open'],
  ['retries', 'rq_retry_open'],
];

export function countResponse({ counters }: Upstream, { status, details }: RequestRecord): void {
  if (status === 0) return;
  const statusClass = `${Math.floor(status / 100)}xx`;
  for (const name of ['completed', status, statusClass]) counters.add(`upstream_rq_${name}`);
  if (details === 'response_timeout') counters.add('upstream_rq_timeout');
}

function clusterStats({ config, counters, breaker, outliers }: Upstream): Stats {
  const stats: Stats = {
    ...Object.fromEntries(clusterCounters.map((name) => [name, 0])),
    ...(config.outlierDetection && {
      'outlier_detection.ejections_active': outliers.ejected,
      'outlier_detection.ejections_enforced_total': 0,
    }),
    ...Object.fromEntries(counters),
    membership_healthy: config.endpoints.length - outliers.ejected,
    membership_total: config.endpoints.length,
    upstream_cx_active: breaker.used.cx,
    upstream_rq_active: breaker.used.rq - breaker.used.pending,
    upstream_rq_pending_active: breaker.used.pending,
  };
  for (const [resource, gauge] of openGauges) {
    const remaining = Math.max(breaker.limit(resource) - breaker.used[resource], 0);
    stats[`circuit_breakers.default.remaining_${resource}`] = remaining;
    stats[`circuit_breakers.default.${gauge}`] = remaining === 0 ? 1 : 0;
    // Istio routes nothing at high priority.
    stats[`circuit_breakers.high.${gauge}`] = 0;
  }
  return stats;
}

const serverStats = ({ counters, engine, state }: ProxyRuntime): Stats => ({
  ...Object.fromEntries(counters),
  'cluster_manager.active_clusters': engine.upstreams.size,
  'server.live': state === 'LIVE' ? 1 : 0,
});

/** Clusters that have had no traffic and have no limits are left out. */
const reportedClusters = ({ engine }: ProxyRuntime) =>
  [...engine.upstreams].filter(
    ([, { counters, config }]) => counters.size > 0 || config.pool || config.outlierDetection,
  );

export function listStats(proxy: ProxyRuntime): { name: string; value: number }[] {
  const list = (prefix: string, stats: Stats) =>
    Object.entries(stats).map(([name, value]) => ({ name: prefix + name, value }));
  // Istio ends a cluster's name with a semicolon, because the name contains dots.
  const clusters = reportedClusters(proxy).flatMap(([name, upstream]) =>
    list(`cluster.${name};.`, clusterStats(upstream)),
  );
  return [...clusters, ...list('', serverStats(proxy))].sort((a, b) => (a.name < b.name ? -1 : 1));
}

export function prometheusStats(proxy: ProxyRuntime): string {
  const lines = (prefix: string, labels: string, stats: Stats) =>
    Object.entries(stats).map(([name, value]) =>
      formatFamily({ name: `${prefix}_${name.replace(/\W/g, '_')}` }, [[labels, value]]),
    );
  const clusters = reportedClusters(proxy).flatMap(([name, upstream]) =>
    lines('envoy_cluster', formatLabels({ cluster_name: name }), clusterStats(upstream)),
  );
  return [...clusters, ...lines('envoy', '', serverStats(proxy))].sort().join('') + proxy.telemetry.metrics();
}
