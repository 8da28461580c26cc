// Sends a request to a cluster, with per-try timeouts and retries. Failures become the responses that Envoy gives.

import { type Clock, sleep } from '../../env/clock.ts';
import type { Random } from '../../env/random.ts';
import { onAbort } from '../../lib/async/on-abort.ts';
import { messageOf } from '../../lib/errors.ts';
import { discard, isStream } from '../http/body.ts';
import { ConnectError, ProtocolError, ResetError } from '../http/client.ts';
import type { HttpRequest, HttpResponse } from '../http/message.ts';
import { type Exchange, LocalReply } from './exchange.ts';
import type { RetryPolicy } from './model.ts';
import type { Attempt, ResponseFlag } from './request-record.ts';
import type { Upstream } from './upstream.ts';

export const loopDetected = 508;
const maxRetries = 100;

type Outcome = HttpResponse | LocalReply;

export function resetReply(reason: string, flag: ResponseFlag, retried = false): LocalReply {
  const prefix = `upstream connect error or disconnect/reset before headers. ${retried ? 'retried and the latest ' : ''}`;
  const details = `upstream_reset_before_response_started{${reason.replaceAll(' ', '_')}}`;
  return new LocalReply(flag === 'UPE' ? 502 : 503, `${prefix}reset reason: ${reason}`, details, flag);
}

function isRetriable({ on }: RetryPolicy, outcome: Outcome): boolean {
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

/** Returns the failures that a retry could fix, and throws the others. */
async function sendOnce(clock: Clock, exchange: Exchange, upstream: Upstream, request: HttpRequest): Promise<Outcome> {
  const { attempts } = exchange.record;
  const endpoint = upstream.pick(attempts.map((attempt) => attempt.endpoint));
  if (!endpoint) throw new LocalReply(503, 'no healthy upstream', 'no_healthy_upstream', 'UH');
  const attempt: Attempt = { endpoint, offset: exchange.elapsed, duration: 0 };
  const retried = attempts.push(attempt) > 1;

  const aborted = new AbortController();
  exchange.onEnd(onAbort(exchange.signal, () => aborted.abort(exchange.signal.reason)));
  const expire = () => aborted.abort(new LocalReply(504, 'upstream request timeout', 'upstream_per_try_timeout', 'UT'));
  const timeout = exchange.route?.perTryTimeout;
  const cancelTimeout = timeout ? clock.after(timeout, expire) : undefined;
  try {
    const response = await upstream.send(endpoint, { ...request, signal: aborted.signal });
    attempt.status = response.status;
    return response;
  } catch (error) {
    attempt.error = error instanceof LocalReply ? error.details : messageOf(error);
    exchange.signal.throwIfAborted();
    if (error instanceof LocalReply) return error;
    if (error instanceof ConnectError)
      return resetReply(error.timedOut ? 'connection timeout' : 'remote connection failure', 'UF', retried);
    if (error instanceof ResetError) return resetReply('connection termination', 'UC', retried);
    if (error instanceof ProtocolError) return resetReply('protocol error', 'UPE', retried);
    throw error;
  } finally {
    cancelTimeout?.();
    attempt.duration = exchange.elapsed - attempt.offset;
  }
}

export async function sendWithRetries(
  { clock, random }: { clock: Clock; random: Random },
  exchange: Exchange,
  upstream: Upstream,
  request: HttpRequest,
): Promise<HttpResponse> {
  const policy = exchange.route?.retry;
  for (let attempt = 1; ; attempt++) {
    const outcome = await sendOnce(clock, exchange, upstream, request);
    const repeatable = !isStream(request.body) || !request.body.locked;
    if (policy?.retries && repeatable && isRetriable(policy, outcome)) {
      if (attempt <= Math.min(policy.retries, maxRetries)) {
        if (!(outcome instanceof LocalReply)) discard(outcome);
        const ceiling = (policy.backoff ?? 25) * Math.min(2 ** attempt - 1, 10);
        await sleep(clock, Math.floor(random.next() * ceiling), exchange.signal);
        continue;
      }
      exchange.record.flags.push('URX');
    }
    if (outcome instanceof LocalReply) throw outcome;
    return outcome;
  }
}
