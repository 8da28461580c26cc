// Recent requests and traffic counts, as a proxy serves them at /records on its admin port. Istio has no such endpoint.

import { chunksOf } from '../../../base/lib/async/chunks.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { getControllerOf } from '../../../kubernetes/client/controller/owner-references.ts';
import type { RequestRecord } from '../../routing/request-record.ts';
import { type ApiFetch, type PodName, proxyAdmin } from './admin.ts';
import { istioLabels } from './names.ts';

/** A CronJob appends the scheduled time, in minutes, to the names of its Jobs. */
const cronJobSuffix = /-\d{8,10}$/;
const maxHostnameLength = 253;

/** `app` and `version` are Istio's canonical service and revision. */
export interface PeerWorkload {
  namespace: string;
  name: string;
  app: string;
  version: string;
}

export function peerWorkloadOf({ metadata }: Pod): PeerWorkload {
  const { namespace = '', labels = {} } = metadata;
  const owner = getControllerOf(metadata);
  let name = owner?.name ?? metadata.name;
  if (owner?.kind === 'ReplicaSet') name = name.replace(`-${labels['pod-template-hash']}`, '');
  else if (owner?.kind === 'Job') name = name.replace(cronJobSuffix, '');
  return {
    namespace,
    name,
    app: labels[istioLabels.canonicalName] ?? labels['app.kubernetes.io/name'] ?? labels['app'] ?? name,
    version:
      labels[istioLabels.canonicalRevision] ?? labels['app.kubernetes.io/version'] ?? labels['version'] ?? 'latest',
  };
}

export interface Peer extends PeerWorkload {
  pod: string;
}

export interface SpanContext {
  traceId: string;
  /** Absent if the request arrived without trace headers. */
  parentId?: string;
  sampled: boolean;
}

export interface MeshRecord extends RequestRecord {
  /** Also the span's ID. */
  id: string;
  /** The pod whose proxy made the record. */
  reporter: Peer;
  /** What the client's proxy sent about itself and its own record. Unverified, unlike `downstream.peerIdentity`. */
  caller?: Peer & { recordId: string };
  span?: SpanContext;
  /** A TCP connection that has not ended. */
  open?: boolean;
}

export type TrafficEnd =
  | ({ type: 'workload' } & PeerWorkload)
  /** A destination for which no pod was selected. */
  | { type: 'service'; namespace: string; name: string }
  /** A destination that is not in the service registry. */
  | { type: 'host'; name: string }
  /** A client that sent no metadata. */
  | { type: 'address'; ip: string };

/** In milliseconds. */
export const bucketDuration = 2000;
export const maxBuckets = 151;

/** Counts HTTP requests when they end, and TCP connections when they open. */
export interface TrafficBucket {
  /** Its start, on the cluster's clock. */
  time: number;
  count: number;
  errors: number;
  mtls: number;
  /** Counts by duration, rounded to two significant digits. */
  durations: Record<number, number>;
}

export interface TrafficSeries {
  id: string;
  side: 'client' | 'server';
  protocol: 'http' | 'tcp';
  source: TrafficEnd;
  destination: TrafficEnd;
  /** The host name of the Service that the client called. */
  service?: string;
  /** Oldest first. */
  buckets: TrafficBucket[];
}

/** Records and buckets replace earlier ones with the same ID or time. */
export interface ProxyReport {
  records: MeshRecord[];
  traffic: TrafficSeries[];
}

export const isTcp = ({ protocol }: RequestRecord): boolean => protocol === 'TCP';

export const hasFailed = (record: RequestRecord): boolean =>
  isTcp(record)
    ? record.flags.length > 0 || record.decisions.some(({ rejected }) => rejected)
    : record.status === 0 || record.status >= 400;

export const usesMtls = (record: RequestRecord, side: TrafficSeries['side']): boolean =>
  side === 'server' ? Boolean(record.downstream.peerIdentity) : record.attempts.at(-1)?.tls === 'ISTIO_MUTUAL';

export const sideOf = ({ direction }: RequestRecord): TrafficSeries['side'] =>
  direction === 'inbound' ? 'server' : 'client';

export const withoutPort = (address: string): string => address.replace(/:\d+$/, '');

const workloadEnd = ({ namespace, name, app, version }: PeerWorkload): TrafficEnd => ({
  type: 'workload',
  namespace,
  name,
  app,
  version,
});

function upstreamOf({ attempts, service, authority, downstream }: MeshRecord): TrafficEnd {
  const { workload, pod = '' } = attempts.at(-1)?.endpoint ?? {};
  if (workload) {
    const { name, app = name, version = 'latest' } = workload;
    return workloadEnd({ namespace: pod.split('/')[0]!, name, app, version });
  }
  if (service) return { type: 'service', namespace: service.namespace, name: service.name };
  const host = withoutPort(authority || downstream.serverName || downstream.local);
  return { type: 'host', name: host.slice(0, maxHostnameLength) };
}

/** A gateway's record has both sides: it is the server of one connection and the client of the next. */
export function endsOf(record: MeshRecord, side = sideOf(record)): Pick<TrafficSeries, 'source' | 'destination'> {
  const { reporter, caller, downstream } = record;
  if (side === 'client') return { source: workloadEnd(reporter), destination: upstreamOf(record) };
  return {
    source: caller ? workloadEnd(caller) : { type: 'address', ip: withoutPort(downstream.remote) },
    destination: workloadEnd(reporter),
  };
}

async function request(fetch: ApiFetch, pod: PodName, path: string, signal?: AbortSignal): Promise<Response> {
  const response = await proxyAdmin(fetch, pod, path, { signal });
  if (!response.ok)
    throw new Error(`the proxy of ${pod.name} responded with ${response.status}: ${await response.text()}`);
  return response;
}

export const readRecords = async (fetch: ApiFetch, pod: PodName): Promise<ProxyReport> =>
  (await request(fetch, pod, '/records')).json();

const maxReportLength = 16 * 2 ** 20;

/** Yields everything that the proxy has, and then its changes, at most once a second. */
export async function* watchRecords(fetch: ApiFetch, pod: PodName, signal: AbortSignal): AsyncGenerator<ProxyReport> {
  const { body } = await request(fetch, pod, '/records?watch', signal);
  const decoder = new TextDecoder();
  let pending = '';
  for await (const chunk of chunksOf(body!)) {
    const lines = decoder.decode(chunk, { stream: true }).split('\n');
    lines[0] = pending + lines[0];
    pending = lines.pop()!;
    if (pending.length > maxReportLength) throw new Error(`the report of ${pod.name} is too large`);
    for (const line of lines) yield JSON.parse(line);
  }
}
