// The steps of a request that ingress controllers, gateways and sidecars recorded.

import { splitKind } from '../../base/lib/qualified-kind.ts';
import { addonDiagnoses, addonDisplayNames } from '../addons/registry.ts';
import type { ClusterReader } from '../cluster-reader.ts';
import { clientClosedRequest, type ProxiedRequest } from '../evidence/proxied-request.ts';
import { formatList } from '../explanation.ts';
import { type Exchange, type Step, skewMs } from './model.ts';

const lookBackWithIdMs = 60_000;
const lookBackWithoutIdMs = 10 * skewMs;
/** The order of proxies that recorded the same time. */
const roles: ProxiedRequest['role'][] = ['client sidecar', 'ingress controller', 'gateway', 'server sidecar'];

/** Matches a request that `why` did not send, and whose ID is therefore unknown. */
function resembles(record: ProxiedRequest, { time, duration = 0, method, url, response }: Exchange): boolean {
  if (record.method !== method || record.path.split('?')[0] !== new URL(url).pathname) return false;
  if (record.time > time + duration + skewMs || record.requestId.startsWith('why-')) return false;
  if (response) return record.status === response.status;
  const wasUnanswered = record.status === 0 || record.status === clientClosedRequest;
  return wasUnanswered && record.time >= time - skewMs;
}

/** The proxies' records of a request, in the order in which it passed them. */
export async function proxiedRequests(reader: ClusterReader, exchange: Exchange): Promise<ProxiedRequest[]> {
  const { requestId, time, external } = exchange;
  if (external || exchange.failure?.layer === 'dns') return [];

  const filter = requestId ? { since: time - lookBackWithIdMs, requestId } : { since: time - lookBackWithoutIdMs };
  const addons = await addonDiagnoses(reader);
  const all = (await Promise.all(addons.map((addon) => addon.requests?.(reader, filter) ?? []))).flat();

  const found = all.findLast((each) => resembles(each, exchange));
  const isSameRequest = (each: ProxiedRequest) =>
    each === found || (each.requestId && each.requestId === found?.requestId);
  const own = requestId ? all : all.filter(isSameRequest);
  return own.sort((a, b) => a.time - b.time || roles.indexOf(a.role) - roles.indexOf(b.role));
}

function describeMatch(route: NonNullable<ProxiedRequest['route']>): string {
  const kind = addonDisplayNames.get(route.kind) ?? splitKind(route.kind).kind;
  const field = route.fieldPath ? ` (${route.fieldPath})` : '';
  return `matches ${kind} ${route.name}${field}`;
}

function describeForwarding({ service, upstream }: ProxiedRequest): string | undefined {
  if (service && upstream) return `forwards to the Service ${service.name} at ${upstream}`;
  if (service) return `routes to the Service ${service.name}`;
  return upstream ? `forwards to ${upstream}` : undefined;
}

function describeOwnResult({ status, flags }: ProxiedRequest): string {
  const flagNote = flags.length > 0 ? ` (flag ${flags.join(', ')})` : '';
  if (status === clientClosedRequest) return `sees the client disconnect${flagNote}`;
  return status ? `responds with ${status} itself${flagNote}` : `closes the connection${flagNote}`;
}

export function proxyStep(request: ProxiedRequest): Step {
  const { proxy, role, route, upstream, failedBy, host, path } = request;
  const forwarding = describeForwarding(request);
  const actions: string[] = [];
  if (route) actions.push(describeMatch(route));
  else if (!forwarding) actions.push(`receives ${host}${path}`);
  if (forwarding) actions.push(forwarding);
  if (failedBy === 'proxy' || !upstream) actions.push(describeOwnResult(request));

  const name = role.endsWith('sidecar') ? `The ${role} of ${proxy.pod}` : `The ${role} ${proxy.pod}`;
  return {
    layer: 'proxy',
    text: `${name} ${formatList(actions)}.`,
    failed: failedBy === 'proxy',
  };
}
