// Pairs the record of a client's proxy with those of the proxies that received its request.

import {
  endsOf,
  hasFailed,
  isTcp,
  type MeshRecord,
  sideOf,
  usesMtls,
  withoutPort,
} from '../../../../addons/istio/api/records.ts';
import { type GraphNode, type NodeResolver, nodeLabel, requestLabel, resultLabel } from './labels.ts';

export interface Call {
  /** The client's record if there is one, otherwise the server's. */
  record: MeshRecord;
  source: GraphNode;
  destination: GraphNode;
  /** Undefined if the proxy made no connection. */
  mtls?: boolean;
}

/** How far the clocks of two nodes may differ. */
const clockToleranceMs = 20;
const maxConnectDelayMs = 2000;
const statusOrClass = /^[1-5](xx|\d\d)$/;

export const podOf = ({ reporter }: MeshRecord): string => `${reporter.namespace}/${reporter.pod}`;

const startsDuring = ({ startTime }: MeshRecord, start: number, duration: number): boolean =>
  startTime >= start - clockToleranceMs && startTime <= start + duration + clockToleranceMs;

/** A TCP connection carries no ID, so its two ends are paired only if address and time leave one candidate. */
function connectionAtServer(client: MeshRecord, records: readonly MeshRecord[]): MeshRecord[] {
  const attempt = client.attempts.at(-1);
  if (!attempt || attempt.status) return [];
  const ip = withoutPort(client.direction === 'gateway' ? client.downstream.local : client.downstream.remote);
  const duration = client.open ? maxConnectDelayMs : Math.min(client.duration - attempt.offset, maxConnectDelayMs);
  const candidates = records.filter(
    (each) =>
      each.direction === 'inbound' &&
      isTcp(each) &&
      each.downstream.local === `${attempt.endpoint.ip}:${attempt.endpoint.port}` &&
      withoutPort(each.downstream.remote) === ip &&
      startsDuring(each, client.startTime + attempt.offset, duration),
  );
  return candidates.length === 1 ? candidates : [];
}

/** There are several after retries or with a mirror. */
export function serverRecords(client: MeshRecord, records: readonly MeshRecord[]): MeshRecord[] {
  if (client.direction === 'inbound') return [];
  const servers = records.filter(({ caller }) => caller?.recordId === client.id);
  return servers.length > 0 ? servers.sort((a, b) => a.startTime - b.startTime) : connectionAtServer(client, records);
}

export const wasSentTo = (client: MeshRecord, server: MeshRecord): boolean =>
  client.attempts.some(
    ({ endpoint }) => endpoint.pod === podOf(server) || endpoint.ip === withoutPort(server.downstream.local),
  );

/** Newest first. A mirrored copy, a request to a gateway and each end of a TCP connection are calls of their own. */
export function listCalls(records: readonly MeshRecord[], resolve: NodeResolver): Call[] {
  const byId = new Map(records.map((record) => [record.id, record]));
  const calls: Call[] = [];
  for (const record of records) {
    const client = byId.get(record.caller?.recordId ?? '');
    const side = sideOf(record);
    if (side === 'server' && client && wasSentTo(client, record)) continue;
    const { source, destination } = endsOf(record);
    calls.push({
      record,
      source: resolve(source, record.startTime),
      destination: resolve(destination, record.startTime),
      mtls: side === 'server' || record.attempts.length > 0 ? usesMtls(record, side) : undefined,
    });
  }
  return calls.sort((a, b) => b.record.startTime - a.record.startTime);
}

/** Every word of the query must match. "error" matches failures, "5xx" a class of statuses, and "503" one status. */
export function matchesQuery(
  query: string,
  record: MeshRecord,
  nodes: readonly Pick<GraphNode, 'name' | 'version'>[] = [],
): boolean {
  const words = query.toLowerCase().match(/\S+/g);
  if (!words) return true;
  const text = [requestLabel(record), resultLabel(record), podOf(record), ...nodes.map(nodeLabel)]
    .join(' ')
    .toLowerCase();
  return words.every((word) => {
    if (word === 'error' || word === 'errors') return hasFailed(record);
    if (statusOrClass.test(word)) return String(record.status).startsWith(word.replace('xx', ''));
    return text.includes(word) || word === record.requestId.toLowerCase() || word === record.span?.traceId;
  });
}
