// Finds the cause of a request that got an error status, from a proxy or from the server.

import { attempt } from '../../base/lib/errors.ts';
import type { Cause } from '../causes/cause.ts';
import { type ClusterReader, keyOf } from '../cluster-reader.ts';
import { explainDenial, parseDenial } from '../diagnose/denial.ts';
import type { ProxiedRequest } from '../evidence/proxied-request.ts';
import { code } from '../explanation.ts';
import { type Context, commandFor, connectionFault, serversOf } from './backend.ts';
import type { Analysis } from './model.ts';
import { explainedBy } from './model.ts';
import { continuedBy, diagnosisOf } from './named-objects.ts';
import { outcomeRecord } from './outcome.ts';
import { requestCauses } from './request-causes.ts';

const plainHttpRejection = /HTTP request (?:was sent )?to (?:an )?HTTPS/;

/** The symptom of an error status that the server itself sent. */
async function serverStatus(context: Context, status: number): Promise<Analysis> {
  const servers = await serversOf(context);
  const server = servers.length === 1 ? servers[0] : undefined;
  const responder = server ? `The server in the pod ${server.metadata.name}` : 'The server';
  const path = code(new URL(context.exchange.url).pathname);
  return { sentence: `${responder} responded to ${path} with ${status}.`, ...(server && { about: keyOf(server) }) };
}

/** For a server that responded that it expects TLS. */
export function plainHttpCause(context: Context): Analysis | undefined {
  const { exchange, proxied } = context;
  const { url, target, response } = exchange;
  if (response?.status !== 400 || !plainHttpRejection.test(response.body ?? '')) return undefined;
  const evidence = [outcomeRecord(exchange)];
  const { upstream, role, cause } = proxied.findLast((each) => each.upstream) ?? {};
  // The response proves what the proxy's record only suggests.
  const because = cause && { ...cause, basis: 'observed' as const };
  if (upstream && role) return explainedBy(requestCauses.upstreamGotPlainHttp({ upstream, role, because, evidence }));
  const { port } = target;
  const retry = commandFor(context, Object.assign(new URL(url), { protocol: 'https:', port }).href);
  return explainedBy(requestCauses.clientSentPlainHttp({ port, retry, evidence }));
}

export async function statusCause(context: Context, status: number, body = ''): Promise<Analysis> {
  const { reader, proxied } = context;
  const apiMessage = attempt(() => String(JSON.parse(body).message));
  const denial = parseDenial(apiMessage ?? '');
  if (denial) {
    const { steps: _, ...cause } = await explainDenial(reader, denial);
    return cause;
  }

  const rejecting = proxied.findLast(({ failedBy }) => failedBy === 'proxy');
  // A proxy that keeps no records may have sent a gateway error.
  const mayBeFromProxy = rejecting || (status > 500 && proxied.length === 0);
  const fault = mayBeFromProxy ? await connectionFault(context) : undefined;
  if (fault) return fault;
  if (rejecting) return { sentence: `The ${rejecting.role} responded with ${rejecting.status} itself.` };
  return serverStatus(context, status);
}

/** A proxy's own cause. If it lacked a usable backend, the diagnosis of the Service or the route says why. */
export async function recordedCause(
  reader: ClusterReader,
  request: ProxiedRequest,
  recorded: Cause,
): Promise<Analysis> {
  const { status, failedBy, service, route, about = route } = request;
  const own = explainedBy(recorded, about);
  if (failedBy === 'application') return { ...own, sentence: `The application responded with ${status}.` };
  if (recorded.basis === 'inferred') {
    own.sentence = status ? `The ${request.role} recorded the status ${status}.` : 'No response arrived.';
  }

  if (request.interrupted || status < 500 || recorded.edit) return own;
  const deeper = await diagnosisOf(reader, service ?? (status === 500 ? route : undefined));
  return deeper ? continuedBy(recorded, deeper) : own;
}
