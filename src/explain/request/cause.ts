// Finds the cause of a failed request in the layer where it failed.

import type { Pod, Service } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import type { Cause } from '../causes/cause.ts';
import { causeIn, withFindings } from '../causes/ranking.ts';
import { find } from '../cluster-reader.ts';
import { dialFault, dialLoss } from '../diagnose/network/dial.ts';
import { unknownHost } from '../diagnose/network/dns.ts';
import { checkPort } from '../diagnose/network/listeners.ts';
import { lostQueries, resolverFault } from '../diagnose/network/resolver.ts';
import { periodBefore } from '../diagnose/pods/slowness.ts';
import { clientDelay } from '../diagnose/pods/timeouts.ts';
import { code, joinSentences, type ObjectKey, sentence } from '../explanation.ts';
import { field, locatedAt, record } from '../observation.ts';
import type { Hop } from '../packet-path/model.ts';
import { causesOf } from '../rules/rule.ts';
import { backendOf, type Context, commandFor, connectionFault, interruption, podsBehind } from './backend.ts';
import { type Analysis, explainedBy, periodOf } from './model.ts';
import { diagnosisOf } from './named-objects.ts';
import { outcomeRecord } from './outcome.ts';
import { isolated, noListener, unresolved } from './outside.ts';
import { requestCauses } from './request-causes.ts';
import { plainHttpCause, recordedCause, statusCause } from './status.ts';

async function lookupCause({ reader, exchange }: Context, caller: Pod): Promise<Analysis> {
  const { target, failure } = exchange;
  const isLost = failure?.unanswered || /timed out/.test(failure?.message ?? '');
  const found = isLost
    ? ((await resolverFault(reader, caller)) ?? (await lostQueries(reader, caller)))
    : await unknownHost(reader, caller, target.address);
  if (found?.basis === 'observed') return explainedBy(found);
  if (!isLost) return withFindings<Analysis>({ sentence: `The name ${code(target.address)} did not resolve.` }, found);
  const unanswered: Analysis = {
    inconclusive: true,
    sentence: 'The DNS query got no response in time, and the checks could not tell why.',
  };
  return withFindings(unanswered, found);
}

/** The observed drop is the cause. Checks only add why it happens. */
async function dropCause({ reader, exchange }: Context, caller: Pod, drop: Hop): Promise<Analysis> {
  const { description } = drop;
  const traced = record(undefined, `Packet trace: ${description}`);
  const object = drop.objects?.find(({ kind }) => kind === 'Node');
  const dropped = requestCauses.tracedPacketDropped({ object, evidence: [traced] });
  if (object) return { sentence: description, findings: [dropped], about: object };
  const found =
    drop.phase === 'dns'
      ? await lostQueries(reader, caller)
      : ((await dialLoss(reader, caller, exchange.target)) ?? (await dialFault(reader, caller, exchange.target)));
  if (found?.basis === 'observed') return { sentence: description, findings: [found], observations: [traced] };
  return withFindings<Analysis>({ sentence: description }, dropped, found);
}

/** Amends the cause for a request whose -H was meant to set the Host header. */
export function withMisplacedHost(context: Context, cause: Analysis): Analysis {
  const { exchange } = context;
  const { misplacedHost: authority, response, failure, peer, url } = exchange;
  // The terminal chooses localhost's listener by the Host header.
  const isUnrouted = failure?.layer === 'connect' && !context.caller && !peer;
  if (!authority || !(response || isUnrouted)) return cause;
  const misplaced = requestCauses.hostHeaderMisplaced({
    sent: exchange.authority,
    meant: authority,
    retry: commandFor({ ...context, exchange: { ...exchange, authority } }, url),
    evidence: [record(undefined, `The request had the header Host: ${exchange.authority}`)],
  });
  return { ...cause, findings: [misplaced, ...(cause.findings ?? [])], fix: undefined };
}

export async function causeOf(context: Context): Promise<Analysis> {
  const { reader, exchange, proxied, caller, home } = context;
  const { failure, response, peer, external } = exchange;
  if (external) {
    const outcome = sentence(failure?.message || `status ${response?.status}`);
    return { sentence: `The server is outside the cluster, so only the outcome is known: ${outcome}` };
  }
  if (caller && exchange.drop) return dropCause(context, caller, exchange.drop);
  if (failure?.layer === 'dns') {
    if (caller) return lookupCause(context, caller);
    return (await diagnosisOf(reader, peer)) ?? unresolved(reader, exchange, home);
  }

  // An outer proxy only passes on the failure of an inner one.
  const recorded = proxied.findLast(({ cause }) => cause);
  const plainHttp = plainHttpCause(context);
  if (plainHttp && recorded?.cause?.basis !== 'observed') return plainHttp;
  if (recorded?.cause) return recordedCause(reader, recorded, recorded.cause);
  if (!failure?.unanswered) {
    const interrupted = await interruption(context);
    if (interrupted) return interrupted;
  }
  if (response) return statusCause(context, response.status, response.body);
  return noResponseCause(context);
}

/** For a request that got no response, and for which no proxy recorded a cause. */
async function noResponseCause(context: Context): Promise<Analysis> {
  const { reader, exchange } = context;
  const { failure } = exchange;
  const { message = '' } = failure ?? {};
  const fault = await connectionFault(context);
  const isSilent = Boolean(failure?.unanswered) || /timed out/i.test(message);
  const wasClosedByFault = fault && /reset|closed|EOF/i.test(message);
  if (failure?.layer === 'tls' && !isSilent && !wasClosedByFault) {
    const findings = await causesOf(reader, 'failedHandshake', context);
    return { sentence: findings.length > 0 ? '' : 'The handshake failed.', findings };
  }
  if (fault && (fault.sentence || causeIn(fault))) return fault;
  return withFindings(await lostRequestCause(context, isSilent), ...(fault?.findings ?? []));
}

/** For a request that got no response, although the objects on its path show no fault. */
async function lostRequestCause(context: Context, isSilent: boolean): Promise<Analysis> {
  const { reader, exchange, caller, home } = context;
  const { failure, peer, steps } = exchange;
  if (failure?.reason === 'no-local-endpoint') {
    const evidence = peer ? field(peer, 'spec.externalTrafficPolicy', 'Local') : outcomeRecord(exchange);
    return explainedBy(requestCauses.dialledNodeWithoutEndpoint({ evidence: [evidence] }));
  }
  if (!caller && !peer && failure?.layer === 'connect') return noListener(reader, exchange, home);

  const loss = isSilent && caller ? await dialLoss(reader, caller, exchange.target) : undefined;
  if (loss) return { sentence: loss.basis === 'observed' ? '' : 'No response arrived in time.', findings: [loss] };

  const failedStep = steps.findLast(({ failed }) => failed);
  if (failedStep && (isSilent || failure?.layer === 'connect')) {
    const { layer, text } = failedStep;
    // The other steps only say where the connection ended.
    if (layer !== 'policy') return { sentence: text };
    const evidence = [record(undefined, `Packet trace: ${text}`)];
    return { sentence: text, findings: [requestCauses.tracedPacketDenied({ evidence })] };
  }
  if (isSilent) return timeoutCause(context, await backendOf(context));
  if (failure?.layer === 'connect') {
    return withFindings<Analysis>({ sentence: 'The connection was not accepted.' }, await uncheckedPort(context));
  }
  return { sentence: 'The server sent no valid HTTP response.' };
}

/** For a Service whose pods' sockets cannot be listed. */
async function uncheckedPort(context: Context): Promise<Cause | undefined> {
  const { reader, exchange } = context;
  const backend = await backendOf(context);
  const service = backend?.kind === 'Service' ? await find<Service>(reader, backend) : undefined;
  const dialled = exchange.peer?.port ?? exchange.target.port;
  const used = service?.spec.ports?.find(({ port, nodePort }) => [port, nodePort].includes(dialled));
  const port = used?.targetPort;
  const pod = (await podsBehind(reader, backend)).find(isReady);
  if (!service || !used || typeof port !== 'number' || !pod) return undefined;
  if ((await checkPort(reader, pod, port)).state !== 'unknown') return undefined;
  const location = locatedAt(field(service, `spec.ports[${used.name ?? 0}].targetPort`, port));
  return requestCauses.targetPortMayBeClosed({ ...location, port, basis: 'inferred' });
}

async function timeoutCause({ reader, exchange, caller }: Context, backend: ObjectKey | undefined): Promise<Analysis> {
  const pods = await podsBehind(reader, backend);
  const blocked = caller ? undefined : await isolated(reader, pods);
  const { message = '', layer } = exchange.failure ?? {};
  const { from, to } = periodOf(exchange);
  // A command in a pod starts some time before its request.
  const period = caller && !exchange.requestId ? periodBefore(to, message) : { from, to };
  // clientDelay recognizes this error as a sign that the server got the request.
  const error = layer === 'response' && !blocked ? 'read timeout' : '';
  const delay = await clientDelay(reader, pods, /* client */ undefined, period, error);
  if (blocked) return withFindings(blocked, delay);

  const symptom = "The client's timeout expired before a response arrived.";
  const doubt = delay ? undefined : 'The checks found no fault, and could not tell whether one would have arrived.';
  const inconclusive = !delay || delay.transient || exchange.requestId?.startsWith('why-');
  return withFindings<Analysis>({ sentence: joinSentences(symptom, doubt), inconclusive }, delay);
}
