// The service graph: traffic between workloads, summed from the proxies' counts.
// Both proxies of a call count it. An edge uses the client's counts, or the server's if there are none, as for a client
// without a sidecar or a mirrored request.

import { bucketDuration, type TrafficBucket, type TrafficSeries } from '../../../../addons/istio/api/records.ts';
import { formatShare, type GraphNode, type NodeResolver } from './labels.ts';

/** An edge stays for this long after its last request, so that the layout does not change with every lull. */
const idleRetentionMs = 600_000;

export interface GraphEdge {
  id: string;
  source: GraphNode;
  destination: GraphNode;
  protocol: TrafficSeries['protocol'];
  count: number;
  /** Per second. */
  rate: number;
  errors: number;
  mtls: number;
  p50?: number;
  p95?: number;
  /** Its share of the source's calls to a Service, if they have several destinations. */
  share?: number;
}

const sum = (buckets: readonly TrafficBucket[], field: 'count' | 'errors' | 'mtls') =>
  buckets.reduce((total, bucket) => total + bucket[field], 0);

const bucketsOf = (series: readonly Pick<TrafficSeries, 'buckets'>[]) => series.flatMap(({ buckets }) => buckets);

function quantile(buckets: readonly TrafficBucket[], fraction: number): number | undefined {
  const counts = buckets.flatMap(({ durations }) => Object.entries(durations));
  let remaining = fraction * sum(buckets, 'count');
  for (const [duration, count] of counts.sort(([a], [b]) => Number(a) - Number(b))) {
    remaining -= count;
    if (remaining <= 0) return Number(duration);
  }
  return undefined;
}

/** The edges for the `range` milliseconds before `end`, in a stable order. */
export function serviceGraph(
  traffic: readonly TrafficSeries[],
  resolve: NodeResolver,
  end: number,
  range: number,
): GraphEdge[] {
  const start = Math.ceil((end - range) / bucketDuration) * bucketDuration;
  const series = traffic.flatMap((each) => {
    const last = each.buckets.findLast(({ time }) => time <= end);
    if (!last || last.time < end - idleRetentionMs) return [];
    return {
      ...each,
      source: resolve(each.source, last.time + bucketDuration),
      destination: resolve(each.destination, last.time + bucketDuration),
      buckets: each.buckets.filter(({ time }) => time >= start && time <= end),
    };
  });

  const byService = Map.groupBy(series, ({ source, service, protocol }) => `${source.id} ${service} ${protocol}`);
  const byEdge = Map.groupBy(
    series,
    ({ source, destination, protocol }) => `${source.id} ${destination.id} ${protocol}`,
  );
  const edges = [...byEdge].map(([id, members]): GraphEdge => {
    const { source, destination, protocol } = members[0]!;
    const clients = members.filter(({ side, buckets }) => side === 'client' && buckets.length > 0);
    const atServer = bucketsOf(members.filter(({ side }) => side === 'server'));
    const buckets = clients.length > 0 ? bucketsOf(clients) : atServer;
    const count = sum(buckets, 'count');
    // To its client, a denied TCP connection looks like one that was closed normally.
    const deniedAtServer = protocol === 'tcp' ? sum(atServer, 'errors') : 0;
    const errors = Math.min(count, Math.max(sum(buckets, 'errors'), deniedAtServer));

    const service = clients[0]?.service;
    const hasOneService = service && clients.every((each) => each.service === service);
    const siblings = hasOneService ? byService.get(`${source.id} ${service} ${protocol}`) : undefined;
    const total = sum(bucketsOf(siblings ?? []), 'count');
    return {
      id,
      source,
      destination,
      protocol,
      count,
      rate: (count * 1000) / (end - start),
      errors,
      mtls: sum(buckets, 'mtls'),
      p50: quantile(buckets, 0.5),
      p95: quantile(buckets, 0.95),
      share: total > count ? count / total : undefined,
    };
  });
  return edges.sort((a, b) => a.id.localeCompare(b.id));
}

export function rateLabel({ rate, protocol }: GraphEdge): string {
  const digits = rate < 0.1 ? 1 : 2;
  const unit = protocol === 'tcp' ? 'conn/s' : 'rps';
  return `${Number(rate.toPrecision(digits))} ${unit}`;
}

export function securityLabel({ count, mtls, destination }: GraphEdge): string {
  if (count === 0 || (mtls === 0 && destination.kind === 'service')) return '';
  if (mtls === 0) return 'no mTLS';
  return mtls === count ? 'mTLS' : `${formatShare(mtls / count)} mTLS`;
}
