// Istio's standard metrics, in the Prometheus text format.

import { formatFamily, formatLabels, Histogram } from '../../../base/lib/exposition.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { endsOf, isTcp, type MeshRecord, sideOf, type TrafficEnd } from '../api/records.ts';

/** The limit for each metric. Further label sets share one series, so that sums stay correct. */
const maxSeries = 200;
const maxLabelValueLength = 253;
const overflowLabels = formatLabels({ overflow: 'true' });

/** Envoy's default buckets. */
const bounds = [0.5, 1, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 1e4, 3e4, 6e4, 3e5, 6e5, 18e5, 36e5];

function workloadLabels(prefix: string, end: TrafficEnd, principal: string | undefined) {
  const workload = end.type === 'workload' ? end : undefined;
  return {
    [`${prefix}_workload`]: workload?.name,
    [`${prefix}_canonical_service`]: workload?.app,
    [`${prefix}_canonical_revision`]: workload?.version ?? 'latest',
    [`${prefix}_workload_namespace`]: workload?.namespace,
    [`${prefix}_principal`]: principal,
    [`${prefix}_app`]: workload?.app,
    [`${prefix}_version`]: workload?.version,
    [`${prefix}_cluster`]: workload && 'Kubernetes',
  };
}

function labelsOf(record: MeshRecord, principal: string): string {
  const { source, destination } = endsOf(record);
  const inbound = sideOf(record) === 'server';
  const peer = inbound ? record.downstream.peerIdentity : record.attempts.at(-1)?.peerIdentity;
  // The proxy's own principal is reported only if the peer has one too, which means mutual TLS.
  const own = peer && principal;
  const inboundSecurity = peer ? 'mutual_tls' : 'none';
  const labels = {
    reporter: inbound ? 'destination' : 'source',
    ...workloadLabels('source', source, inbound ? peer : own),
    ...workloadLabels('destination', destination, inbound ? own : peer),
    // A gateway does not fall back to the Host header, which anyone can choose.
    destination_service: record.service?.host ?? (record.direction === 'gateway' ? '' : record.authority),
    destination_service_name: record.service?.name ?? (record.cluster?.includes('|') ? '' : record.cluster),
    destination_service_namespace: record.service?.namespace,
    request_protocol: isTcp(record) ? 'tcp' : 'http',
    ...(!isTcp(record) && { response_code: String(record.status) }),
    response_flags: record.flags.join(',') || '-',
    connection_security_policy: inbound ? inboundSecurity : 'unknown',
  };
  const bounded = Object.entries(labels).map(([name, value]) => [
    name,
    (value || 'unknown').slice(0, maxLabelValueLength),
  ]);
  return formatLabels(Object.fromEntries(bounded));
}

const seriesKey = (family: Map<string, unknown>, labels: string) =>
  family.has(labels) || family.size < maxSeries ? labels : overflowLabels;

export class StandardMetrics {
  readonly #counters = new Map<string, Map<string, number>>();
  readonly #histograms = new Map<string, Map<string, Histogram>>();

  #add(name: string, labels: string, value: number): void {
    const family = getOrInsert(this.#counters, name, () => new Map<string, number>());
    const key = seriesKey(family, labels);
    family.set(key, (family.get(key) ?? 0) + value);
  }

  #observe(name: string, labels: string, value: number): void {
    const family = getOrInsert(this.#histograms, name, () => new Map<string, Histogram>());
    getOrInsert(family, seriesKey(family, labels), () => new Histogram(bounds)).observe(value);
  }

  /** `previous` is the state in which an open TCP connection was last counted. */
  count(record: MeshRecord, principal: string, previous?: MeshRecord): void {
    const labels = labelsOf(record, principal);
    if (isTcp(record)) {
      if (!previous) this.#add('istio_tcp_connections_opened_total', labels, 1);
      if (!record.open) this.#add('istio_tcp_connections_closed_total', labels, 1);
      this.#add('istio_tcp_sent_bytes_total', labels, record.bytesSent - (previous?.bytesSent ?? 0));
      this.#add('istio_tcp_received_bytes_total', labels, record.bytesReceived - (previous?.bytesReceived ?? 0));
      return;
    }
    this.#add('istio_requests_total', labels, 1);
    this.#observe('istio_request_duration_milliseconds', labels, record.duration);
    this.#observe('istio_request_bytes', labels, record.bytesReceived);
    this.#observe('istio_response_bytes', labels, record.bytesSent);
  }

  format(): string {
    return [
      ...[...this.#counters].map(([name, family]) => formatFamily({ name, type: 'counter' }, family)),
      ...[...this.#histograms].map(([name, family]) => formatFamily({ name, type: 'histogram' }, family)),
    ].join('');
  }
}
