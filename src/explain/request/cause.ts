// Finds the cause of a failed request in the layer where it failed.

import type { Ingress, Pod } from '../../api/generated/types.ts';
import { attempt } from '../../lib/errors.ts';
import { shellQuote } from '../../lib/shell-quote.ts';
import { argsOf, type ClusterReader, keyOf } from '../cluster-reader.ts';
import { dialFault, dialLoss } from '../diagnose/network/dial.ts';
import { lostQueries, resolverFault, unknownHost } from '../diagnose/network/dns.ts';
import { periodBefore } from '../diagnose/pods/slowness.ts';
import { clientDelay } from '../diagnose/pods/timeouts.ts';
import type { ProxiedRequest } from '../evidence/proxied-request.ts';
import { attributed, code, type Finding, type ObjectKey, sentence, withoutAttribution } from '../explanation.ts';
import type { Hop } from '../packet-path/model.ts';
import {
  backendOf,
  type Context,
  connectionFault,
  diagnosisOf,
  fromFinding,
  interruption,
  podsBehind,
} from './backend.ts';
import { explainDenial, parseDenial } from './forbidden.ts';
import { type Cause, type Exchange, periodOf } from './model.ts';
import { isolated, noListener, unresolved } from './outside.ts';
import { tlsCause } from './tls.ts';

const plainHttpRejection = /HTTP request (?:was sent )?to (?:an )?HTTPS/;
/** A command that only gathers information, and fixes nothing. */
const readOnlyCommand = /^(?:kubectl (?:get|describe|logs)|why) /;
/** Two sentences that share this many characters at the start state the same cause. */
const comparedLength = 40;

async function statusCause(context: Context, status: number, body = ''): Promise<Cause> {
  const { reader, exchange, proxied } = context;
  const apiMessage = attempt(() => String(JSON.parse(body).message));
  const denial = parseDenial(apiMessage ?? '');
  if (denial) {
    const { steps: _, ...cause } = await explainDenial(reader, denial);
    return cause;
  }
  if (status === 400 && proxied.length === 0 && plainHttpRejection.test(body)) {
    const url = Object.assign(new URL(exchange.url), { protocol: 'https:', port: exchange.target.port }).href;
    const fix = { text: 'Use https.', command: commandFor(context, url) };
    return { sentence: `Port ${exchange.target.port} expects TLS, and the request was plain HTTP.`, fix };
  }

  const backend = await backendOf(context);
  const rejecting = proxied.findLast(({ failedBy }) => failedBy === 'proxy');
  if (status >= 500 || rejecting) {
    const fault = await connectionFault(context);
    if (fault) return fault;
  }
  if (rejecting) {
    const { pod, namespace, container } = rejecting.proxy;
    return {
      sentence: `The ${rejecting.role} responded with ${rejecting.status} itself, and no check knows why.`,
      fix: { text: 'Read its log.', command: `kubectl logs ${pod} -n ${namespace} -c ${container} --tail=20` },
    };
  }
  return serverStatusCause(context, status, backend);
}

/** Explains an error status that the server itself sent. */
async function serverStatusCause(context: Context, status: number, backend: ObjectKey | undefined): Promise<Cause> {
  const { reader, exchange, proxied } = context;
  const pods = await podsBehind(reader, backend);
  const upstream = proxied.at(-1)?.upstream?.split(':')[0];
  let server = pods.find(({ metadata, status }) => status?.podIP === upstream || metadata.name === exchange.peer?.name);
  if (pods.length === 1) server = pods[0];

  const path = code(new URL(exchange.url).pathname);
  const meanings: Record<number, string> = {
    401: ': it requires credentials, or rejected those that were sent',
    403: `: it denies access to ${path}`,
    404: `: it does not serve ${path}`,
  };
  const meaning = meanings[status] ?? '';
  const responder = server ? `The server in the pod ${server.metadata.name}` : 'The server';

  let logs: string | undefined;
  if (server) logs = argsOf(server);
  else if (backend?.kind === 'Service') logs = `service/${backend.name} -n ${backend.namespace}`;
  return {
    sentence: `The connection works. ${responder} responded with ${status}${meaning}.`,
    fix: logs
      ? { text: "Check the request against the server's log.", command: `kubectl logs ${logs} --tail=20` }
      : { text: 'Check the path and the headers.' },
    ...(server && { about: keyOf(server) }),
  };
}

async function lookupCause({ reader, exchange }: Context, caller: Pod): Promise<Cause> {
  const { target, failure } = exchange;
  const isLost = failure?.unanswered || /timed out/.test(failure?.message ?? '');
  const found = isLost
    ? ((await resolverFault(reader, caller)) ?? (await lostQueries(reader, caller)))
    : await unknownHost(reader, caller, target.address);
  return (
    fromFinding(found) ?? {
      inconclusive: true,
      sentence: 'The DNS query got no response in time, and the checks could not tell why.',
      fix: {
        text: 'Repeat the request. If it fails again, check cluster DNS.',
        command: 'why service/kube-dns -n kube-system',
      },
    }
  );
}

/** The observed drop is the cause. Checks only add why it happens. */
async function dropCause({ reader, exchange }: Context, caller: Pod, drop: Hop): Promise<Cause> {
  const observed = drop.description;
  const node = drop.objects?.find(({ kind }) => kind === 'Node')?.name;
  if (node) {
    return {
      sentence: observed,
      fix: { text: 'Check the node.', command: `why node/${node}` },
      about: { kind: 'Node', name: node },
    };
  }
  const found =
    drop.phase === 'dns'
      ? await lostQueries(reader, caller)
      : ((await dialLoss(reader, caller, exchange.target)) ?? (await dialFault(reader, caller, exchange.target)));
  if (found) return { sentence: `${observed} ${found.text}`, fix: found.fix };
  return {
    sentence: observed,
    fix: { text: 'Check the nodes and the network between them.', command: 'kubectl get nodes -o wide' },
  };
}

/** A proxy's own cause. If it lacked a usable backend, the diagnosis of the Service or the route says why. */
async function recordedCause(reader: ClusterReader, request: ProxiedRequest, { text, fix }: Finding): Promise<Cause> {
  const { status, failedBy, service, route, about = route } = request;
  const own = {
    sentence: route && text.startsWith('It ') ? attributed(route, text) : text,
    fix,
    ...(about && { about }),
  };
  if (failedBy === 'application') return { ...own, sentence: `The application responded with ${status}. ${text}` };

  const hasRemedy = fix.command && !readOnlyCommand.test(fix.command);
  if (request.interrupted || status < 500 || hasRemedy) return own;

  const suspectRoute = status === 500 ? route : undefined;
  const deeper = await diagnosisOf(reader, service ?? suspectRoute);
  if (!deeper) return own;
  const opening = withoutAttribution(deeper.sentence).slice(0, comparedLength);
  if (text.includes(opening)) return own;
  return { ...own, ...deeper, sentence: `${text} ${deeper.sentence}` };
}

/** The `why` command that repeats a request. */
function commandFor({ exchange, caller }: Context, url: string): string {
  const { hostname, host } = new URL(exchange.url);
  const { authority, target } = exchange;
  const words = ['why', shellQuote(url)];
  if (authority !== host) words.push('-H', shellQuote(`Host: ${authority}`));
  if (target.address !== hostname) words.push('--resolve', shellQuote(`${hostname}:${target.port}:${target.address}`));
  if (caller) words.push('--from', argsOf(caller));
  return words.join(' ');
}

/** Amends the cause for a request whose -H was meant to set the Host header. */
export function withMisplacedHost(context: Context, cause: Cause): Cause {
  const { exchange } = context;
  const { misplacedHost: authority, response, failure, peer, url } = exchange;
  // The terminal chooses localhost's listener by the Host header.
  const isUnrouted = failure?.layer === 'connect' && !context.caller && !peer;
  if (!authority || !(response || isUnrouted)) return cause;
  return {
    ...cause,
    sentence: `-H takes \`NAME: VALUE\`, but was given an address, so the Host header was ${code(exchange.authority)} and not ${code(authority)}. ${cause.sentence}`,
    fix: { text: 'Name the header.', command: commandFor({ ...context, exchange: { ...exchange, authority } }, url) },
  };
}

export async function causeOf(context: Context): Promise<Cause> {
  const { reader, exchange, proxied, caller, home } = context;
  const { failure, response, peer, external } = exchange;
  if (external) {
    const outcome = sentence(failure?.message || `status ${response?.status}`);
    return { sentence: `The server is outside the cluster, so only the outcome is known: ${outcome}` };
  }
  if (failure?.reason === 'container-not-listening') return { sentence: failure.advice ?? failure.message };
  if (caller && exchange.drop) return dropCause(context, caller, exchange.drop);
  if (failure?.layer === 'dns') {
    if (caller) return lookupCause(context, caller);
    return (await diagnosisOf(reader, peer)) ?? unresolved(reader, exchange, home);
  }

  // An outer proxy only passes on the failure of an inner one.
  const recorded = proxied.findLast(({ cause }) => cause);
  if (recorded?.cause) return recordedCause(reader, recorded, recorded.cause);
  if (!failure?.unanswered) {
    const interrupted = await interruption(context);
    if (interrupted) return interrupted;
  }
  if (response) return statusCause(context, response.status, response.body);
  return noResponseCause(context);
}

function checkBackend(backend: ObjectKey | undefined): Cause['fix'] {
  if (!backend) return undefined;
  return {
    text: `Check the ${backend.kind}.`,
    command: `why ${backend.kind.toLowerCase()}/${backend.name} -n ${backend.namespace}`,
  };
}

/** For a request that got no response, and for which no proxy recorded a cause. */
async function noResponseCause(context: Context): Promise<Cause> {
  const { reader, exchange, caller, home } = context;
  const { failure, peer, steps } = exchange;
  const { message = '', advice: detail = '' } = failure ?? {};
  const fault = await connectionFault(context);
  const isSilent = failure?.unanswered || /timed out/i.test(message);
  const wasClosedByFault = fault && /reset|closed|EOF/i.test(message);
  if (failure?.layer === 'tls' && !isSilent && !wasClosedByFault) {
    const again = (url: string, changes?: Partial<Exchange>) =>
      commandFor({ ...context, exchange: { ...exchange, ...changes } }, url);
    return tlsCause(exchange, message, await reader.list<Ingress>('Ingress'), again);
  }
  if (fault) return fault;
  if (failure?.reason === 'no-local-endpoint') {
    return { sentence: detail, fix: { text: 'Connect to one of those nodes, or set externalTrafficPolicy: Cluster.' } };
  }
  if (!caller && !peer && failure?.layer === 'connect') return noListener(reader, exchange, home);

  const backend = await backendOf(context);
  if (isSilent && caller) {
    const loss = fromFinding(await dialLoss(reader, caller, exchange.target));
    if (loss) return loss;
  }

  const fix = checkBackend(backend);
  const failedStep = steps.findLast(({ failed }) => failed)?.text;
  if (failedStep && (isSilent || failure?.layer === 'connect')) return { sentence: failedStep, ...(fix && { fix }) };
  if (isSilent) return timeoutCause(context, backend);
  return {
    sentence:
      failure?.layer === 'connect'
        ? 'No response arrived, and no check found the reason.'
        : 'The server sent no valid HTTP response. Likely cause: the port serves TLS or another protocol.',
    ...(fix && { fix }),
  };
}

async function timeoutCause({ reader, exchange, caller }: Context, backend: ObjectKey | undefined): Promise<Cause> {
  const pods = await podsBehind(reader, backend);
  const blocked = caller ? undefined : await isolated(reader, pods);
  if (blocked) return blocked;

  const { message = '', layer } = exchange.failure ?? {};
  const { from, to } = periodOf(exchange);
  // A command in a pod starts some time before its request.
  const period = caller && !exchange.requestId ? periodBefore(to, message) : { from, to };
  // clientDelay recognizes this error as a sign that the server got the request.
  const error = layer === 'response' ? 'read timeout' : '';
  const delay = await clientDelay(reader, pods, /* client */ undefined, period, error);
  const advice = delay?.fix ?? checkBackend(backend);
  return {
    inconclusive: !delay || delay.transient || exchange.requestId?.startsWith('why-'),
    sentence: delay
      ? `The client's timeout expired before a response arrived. ${delay.text}`
      : 'No response arrived in time, and the checks could not tell whether one would have. They found no fault.',
    ...(advice && { fix: advice }),
  };
}
