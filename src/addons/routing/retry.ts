// Sends a request to a cluster, with per-try timeouts and retries. Failures become the responses that Envoy gives.

import { type Cancel, type Clock, sleep } from '../../base/env/clock.ts';
import type { Random } from '../../base/env/random.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { discard, isStream } from '../../base/lib/http/body.ts';
import { ConnectError, ProtocolError, ResetError } from '../../base/lib/http/client.ts';
import type { HttpRequest, HttpResponse } from '../../base/lib/http/message.ts';
import type { Exchange } from './exchange.ts';
import { LocalReply, resetReply } from './local-reply.ts';
import type { RetryPolicy } from './model.ts';
import type { Attempt } from './request-record.ts';
import { tlsModeOf, type Upstream, type UpstreamConnection } from './upstream.ts';

export const loopDetected = 508;
const maxRetries = 100;
const defaultBackoffMs = 25;
const maxBackoffFactor = 10;

type Outcome = HttpResponse | LocalReply;
type UpstreamRequest = HttpRequest & { hashKey?: string };

function isRetriable({ on }: RetryPolicy, outcome: Outcome): boolean {
  // Without a response, every named condition applies, except that connect-failure needs a failed connection.
  if (outcome instanceof LocalReply)
    return on.some((condition) =>
      condition === 'connect-failure' ? outcome.flag === 'UF' : typeof condition === 'string',
    );
  const { status } = outcome;
  // Retrying at every hop of a loop would multiply the requests.
  if (status === loopDetected) return false;
  return (
    on.includes(status) ||
    (on.includes('5xx') && status >= 500) ||
    (on.includes('gateway-error') && status >= 502 && status <= 504)
  );
}

/** Undefined if the endpoint is not at fault. */
function failureReply(error: unknown, retried: boolean): LocalReply | undefined {
  if (error instanceof ConnectError)
    return resetReply(error.timedOut ? 'connection timeout' : 'remote connection failure', 'UF', retried);
  if (error instanceof ResetError) return resetReply('connection termination', 'UC', retried);
  if (error instanceof ProtocolError) return resetReply('protocol error', 'UPE', retried);
  return error instanceof LocalReply && error.flag === 'UT' ? error : undefined;
}

/** Returns the failures that a retry could fix, and throws the others. */
async function sendOnce(
  clock: Clock,
  exchange: Exchange,
  upstream: Upstream,
  request: UpstreamRequest,
): Promise<Outcome> {
  const { record, route } = exchange;
  const { attempts, decisions, direction } = record;
  const tried = route?.retry?.reusePreviousHosts ? [] : attempts.map((attempt) => attempt.endpoint);
  const { destination } = exchange.request.info;
  const endpoint = upstream.pick({ destination, tried, hashKey: request.hashKey }, decisions);
  if (!endpoint) throw new LocalReply(503, 'no healthy upstream', 'no_healthy_upstream', 'UH');
  const attempt: Attempt = {
    endpoint,
    offset: exchange.elapsed,
    duration: 0,
    tls: tlsModeOf(upstream.config, endpoint),
  };
  attempts.push(attempt);
  const retried = attempts.length > 1;
  if (direction && direction !== 'inbound') request.headers.set('x-envoy-attempt-count', String(attempts.length));
  record.transportFailure = undefined;

  const aborted = new AbortController();
  exchange.onEnd(onAbort(exchange.signal, () => aborted.abort(exchange.signal.reason)));
  const expire = () => {
    upstream.counters.add('upstream_rq_per_try_timeout');
    aborted.abort(new LocalReply(504, 'upstream request timeout', 'upstream_per_try_timeout', 'UT'));
  };
  const cancelTimeout = route?.perTryTimeout ? clock.after(route.perTryTimeout, expire) : undefined;
  const onConnection = ({ peerIdentity }: UpstreamConnection) => {
    attempt.peerIdentity = peerIdentity;
  };
  try {
    const response = await upstream.send(endpoint, { ...request, signal: aborted.signal, onConnection }, decisions);
    attempt.status = response.status;
    upstream.outliers.report(endpoint, response, decisions);
    return response;
  } catch (error) {
    attempt.error = error instanceof LocalReply ? error.details : messageOf(error);
    if (error instanceof ConnectError) record.transportFailure = error.message;
    const reply = failureReply(error, retried);
    if (reply) upstream.outliers.report(endpoint, { status: reply.status, local: true }, decisions);
    exchange.signal.throwIfAborted();
    if (!reply) throw error;
    return reply;
  } finally {
    cancelTimeout?.();
    attempt.duration = exchange.elapsed - attempt.offset;
  }
}

/** Takes one of the cluster's retries, or records the limit that prevents it. */
function admitRetry({ record }: Exchange, { breaker, counters }: Upstream, policy: RetryPolicy): Cancel | undefined {
  if (record.attempts.length > Math.min(policy.retries, maxRetries)) {
    counters.add('upstream_rq_retry_limit_exceeded');
    record.flags.push('URX');
    return undefined;
  }
  if (breaker.overflows('retries', record.decisions)) {
    record.flags.push('UO');
    return undefined;
  }
  if (record.attempts.length === 1) {
    const allowed = policy.retries === 1 ? '1 retry' : `${policy.retries} retries`;
    const message = `The retry policy allows ${allowed} on ${policy.on.join(', ')}.`;
    record.decisions.push({ type: 'retry', source: record.route, message });
  }
  counters.add('upstream_rq_retry');
  return breaker.take('retries');
}

export async function sendWithRetries(
  { clock, random }: { clock: Clock; random: Random },
  exchange: Exchange,
  upstream: Upstream,
  request: UpstreamRequest,
): Promise<HttpResponse> {
  const policy = exchange.route?.retry;
  let outcome = await sendOnce(clock, exchange, upstream, request);
  for (let retry = 1; policy?.retries && isRetriable(policy, outcome); retry++) {
    const repeatable = !isStream(request.body) || !request.body.locked;
    const release = repeatable && admitRetry(exchange, upstream, policy);
    if (!release) break;
    if (!(outcome instanceof LocalReply)) discard(outcome);
    try {
      const ceiling = (policy.backoff ?? defaultBackoffMs) * Math.min(2 ** retry - 1, maxBackoffFactor);
      await sleep(clock, Math.floor(random.next() * ceiling), exchange.signal);
      outcome = await sendOnce(clock, exchange, upstream, request);
    } finally {
      release();
    }
    if (!isRetriable(policy, outcome)) upstream.counters.add('upstream_rq_retry_success');
  }
  if (outcome instanceof LocalReply) throw outcome;
  return outcome;
}
