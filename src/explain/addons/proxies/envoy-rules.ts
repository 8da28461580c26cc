// Explains a failed request by the proxy's own decisions, its response flags and its details.

import type { RequestRecord, ResponseFlag, RouteSource } from '../../../addons/routing/request-record.ts';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import type { Cause, Location } from '../../causes/cause.ts';
import { type ClusterReader, find } from '../../cluster-reader.ts';
import type { ObjectKey } from '../../explanation.ts';
import { applicationCause, backendCause, clientLeft, endpointFailed, redirectLoop } from './backend.ts';
import { proxyCauses as causes, type EndpointFailure, localReplies } from './proxy-causes.ts';
import { pathOf, type Recorded, withoutPort } from './recorded.ts';

export interface Failure {
  reader: ClusterReader;
  request: Recorded;
  record: RequestRecord;
  /** The record of the destination's sidecar. */
  server?: RequestRecord;
}

export const sourceKey = (source: RouteSource): ObjectKey => ({
  kind: qualifiedKind(source),
  namespace: source.namespace,
  name: source.name,
});

export const locationOf = (source: RouteSource | undefined): Location =>
  source ? { object: sourceKey(source), field: source.fieldPath } : {};

const certificateAlert = /alert (?:unknown ca|bad certificate|certificate (?:unknown|expired))/i;
/** A client that rejects the certificate may just hang up. Under TLS 1.3, its alert may fail to decrypt. */
const clientHangUp = /MAC failed|unexpected eof|reset by peer/i;

export const wasAborted = ({ direction, terminationDetails, decisions }: RequestRecord): boolean =>
  direction !== 'inbound' &&
  terminationDetails === 'tls_handshake_failed' &&
  decisions.some(({ rejected, message }) => rejected && (certificateAlert.test(message) || clientHangUp.test(message)));

const maxQuotedDecisions = 3;

function rejection(record: RequestRecord): Cause | undefined {
  const { decisions } = record;
  const index = decisions.findIndex(({ rejected }) => rejected);
  const decision = decisions[index];
  if (!decision) return undefined;
  const { type: check, source, message } = decision;
  if (wasAborted(record)) {
    const basis = certificateAlert.test(message) ? 'observed' : 'inferred';
    return causes.proxyHandshakeAborted({ ...locationOf(source), basis });
  }
  const reasons = decisions.slice(index, index + maxQuotedDecisions).filter(({ type }) => type === check);
  return causes.proxyRejected({
    ...locationOf(source),
    check,
    instance: message,
    messages: reasons.map((each) => each.message),
  });
}

/** The listener has no route at all for the request's host. */
export const hasUnknownHost = ({ flags, unmatched }: RequestRecord): boolean =>
  flags.includes('NR') && (!unmatched || unmatched.otherHosts !== undefined);

function noRoute(record: RequestRecord): Cause {
  const { unmatched, authority } = record;
  const path = pathOf(record);
  const { routes = [], otherHosts: hosts = [] } = unmatched ?? {};
  if (hosts[0] || !routes[0])
    return causes.proxyUnknownHost({ host: withoutPort(authority), hosts, instance: authority });
  const matches = routes.map(({ match = {} }) => match);
  return causes.proxyNoRuleMatches({ ...locationOf(routes[0].source), path, matches, instance: path });
}

/** The literal start of each path that a rule's JSON matches on. */
const matchedPaths = /(?<="(?:value|prefix|exact|regex)":")\/[\w/-]+/g;

/** The request's leading path segments, if the rule that matched names them. */
async function matchedPrefix(reader: ClusterReader, { route, path }: Recorded): Promise<string | undefined> {
  if (!route) return undefined;
  let rule: unknown = await find(reader, route);
  const fields = route.fieldPath?.match(/\w+/g) ?? [];
  for (const field of fields) rule = Object(rule)[field];
  const values = JSON.stringify(rule ?? {}).match(matchedPaths);
  return values?.find((each) => path.startsWith(each));
}

/** An HTTP status code. */
const headersTooLarge = 431;

async function flagCause(flag: ResponseFlag, { reader, request, record }: Failure): Promise<Cause | undefined> {
  const { route, cluster = '', transportFailure, decisions, details, duration } = record;
  const ofDestinationRule = (wanted: string) =>
    decisions.find(({ type, source }) => type === wanted && source?.kind === 'DestinationRule');
  const tls = ofDestinationRule('tls');
  const atEndpoint = (stage: EndpointFailure['stage'], error?: string) =>
    endpointFailed(reader, request, { ...locationOf(tls?.source), stage, error, tlsDecision: tls?.message });
  // In the mesh, a cluster's name is "direction|port|subset|host".
  const subset = cluster.split('|')[2];

  const inBackend = ['UH', 'UF', 'UC', 'DC'].includes(flag) && (await backendCause(reader, request));
  if (inBackend) return inBackend;
  switch (flag) {
    case 'NR':
      return noRoute(record);
    case 'NC':
      return causes.proxyUnknownDestination({ ...locationOf(route), cluster });
    case 'UH':
      return causes.proxyHasNoEndpoint({
        ...locationOf(subset ? ofDestinationRule('destination')?.source : route),
        subset,
      });
    case 'UF':
      return atEndpoint('connect', transportFailure);
    case 'UC':
    case 'UPE':
      return atEndpoint('response');
    case 'UT':
    case 'SI':
      return causes.proxyTimedOut({ ...locationOf(route), details, duration });
    case 'DPE':
      return record.status === headersTooLarge ? undefined : causes.proxyExpectsHttp({});
    case 'DC':
      return clientLeft(record);
    default:
      return undefined;
  }
}

export async function generalCause(failure: Failure): Promise<Cause | undefined> {
  const { reader, request, record, server } = failure;
  if (request.loops) return redirectLoop(request);
  const rejected = rejection(record) ?? (server && rejection(server));
  if (rejected) return rejected;

  // A client's sidecar only sees the effect of a failure at the server's.
  for (const each of server ? [server, record] : [record]) {
    for (const flag of each.flags) {
      const cause = await flagCause(flag, { ...failure, record: each });
      if (cause) return cause;
    }
    if (each.details in localReplies)
      return causes.proxyLocalReply({ ...locationOf(each.route), details: each.details });
  }

  return request.failedBy === 'application'
    ? applicationCause(request, await matchedPrefix(reader, request))
    : undefined;
}
