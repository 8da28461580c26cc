// What diagnoses read from a proxy's records. A failure is marked as outdated when the configuration that produced it
// changes, so that it is not reported against the corrected objects.

import { type HttpRequest, type HttpResponse, jsonResponse, queryOf } from '../../base/lib/http/message.ts';
import { getOrInsert } from '../../base/lib/maps.ts';
import { adminJson } from './admin-json.ts';
import type { UpstreamCluster, VirtualHost } from './model.ts';
import type { RequestRecord } from './request-record.ts';
import { selectByDomain } from './route-table.ts';

const maxRecent = 250;

/** The admin port's /requests. With `?recent`, the response is small enough to be read for each diagnosis. */
export const requestsResponse = (request: HttpRequest, records: readonly RequestRecord[]): HttpResponse =>
  queryOf(request).has('recent') ? jsonResponse(200, records.slice(-maxRecent)) : adminJson(records);

/** The configuration of a gateway or a sidecar. */
interface Config {
  listeners: { address?: string; port?: number }[];
  routes?: { virtualHosts: VirtualHost[] }[];
  clusters: UpstreamCluster[];
  security?: unknown;
}

/** Leaves out other hosts, ports and endpoints, which change whenever any pod starts. */
function relevantPart({ listeners, routes = [], clusters, security }: Config, record: RequestRecord): string {
  const [ip, portText] = record.downstream.local.split(':');
  const port = Number(portText);
  const host = record.authority.replace(/:\d+$/, '').toLowerCase();
  const { endpoint } = record.attempts.at(-1) ?? {};
  const cluster = clusters.find(({ name }) => name === record.cluster);
  const selectedHosts = routes.map(({ virtualHosts }) => JSON.stringify(selectByDomain(virtualHosts, host)));
  const endpoints = cluster?.endpoints.filter((each) => !endpoint || each.ip === endpoint.ip);
  const parts = {
    listeners: listeners.filter((each) => (each.port ?? port) === port && (each.address ?? ip) === ip),
    selectedHosts: [...new Set(selectedHosts)],
    cluster: { ...cluster, endpoints },
    security: record.direction === 'outbound' ? undefined : security,
  };
  return JSON.stringify(parts, (key, value) => (key === 'virtualHosts' ? selectByDomain(value, host) : value));
}

export function markOutdated(records: readonly RequestRecord[], before: Config | undefined, after: Config): void {
  if (!before) return;
  const changed = new Map<string, boolean>();
  for (const record of records) {
    const { status, flags, decisions, outdated, downstream, authority, cluster, attempts } = record;
    const succeeded = status < 300 && flags.length === 0 && !decisions.some(({ rejected }) => rejected);
    if (outdated || succeeded) continue;
    const key = [downstream.local, authority, cluster, attempts.at(-1)?.endpoint.ip].join(' ');
    const hasChanged = getOrInsert(changed, key, () => relevantPart(before, record) !== relevantPart(after, record));
    if (hasChanged) record.outdated = true;
  }
}
