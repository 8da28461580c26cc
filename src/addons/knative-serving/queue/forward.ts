// The lifetime of a proxied request: a Revision's timeouts, error responses and cleanup.
// Upstream: pkg/http/handler/timeout.go.

import type { Clock } from '../../../base/env/clock.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { onResponseEnd } from '../../../base/lib/http/body.ts';
import { HttpError, type HttpResponse, textResponse } from '../../../base/lib/http/message.ts';
import type { RevisionSpec } from '../api/types.ts';

const defaultTimeoutSeconds = 300;

interface ForwardOptions {
  clock: Clock;
  /** Aborts when the client disconnects. */
  signal: AbortSignal;
  timeouts: Pick<RevisionSpec, 'timeoutSeconds' | 'responseStartTimeoutSeconds' | 'idleTimeoutSeconds'>;
  /** The body of a 504. */
  timeoutMessage: string;
}

export interface Exchange {
  signal: AbortSignal;
  abort(error: HttpError): void;
  /** Runs `cleanup` when the response has ended or the request has failed. */
  defer(cleanup: () => void): void;
}

/** Runs `send` under the timeouts. Once the response has started, only the idle timeout applies. */
export async function forward(
  options: ForwardOptions,
  send: (exchange: Exchange) => Promise<HttpResponse>,
): Promise<HttpResponse> {
  const { clock, signal, timeoutMessage } = options;
  const { timeoutSeconds, responseStartTimeoutSeconds, idleTimeoutSeconds } = options.timeouts;
  const controller = new AbortController();
  const abort = (reason: unknown) => controller.abort(reason);
  const startTimer = (seconds: number) => clock.after(seconds * 1000, () => abort(new HttpError(504, timeoutMessage)));
  let cancelTimer = startTimer(
    Math.min(
      timeoutSeconds || defaultTimeoutSeconds,
      responseStartTimeoutSeconds || Infinity,
      idleTimeoutSeconds || Infinity,
    ),
  );
  const cleanups = [() => cancelTimer(), onAbort(signal, () => abort(signal.reason))];
  const finish = () => {
    for (const cleanup of cleanups) cleanup();
  };
  try {
    const response = await send({ signal: controller.signal, abort, defer: (cleanup) => cleanups.push(cleanup) });
    const restartIdleTimer = () => {
      cancelTimer();
      if (idleTimeoutSeconds && !response.tunnel) cancelTimer = startTimer(idleTimeoutSeconds);
    };
    restartIdleTimer();
    return onResponseEnd(response, finish, restartIdleTimer);
  } catch (error) {
    finish();
    const status = error instanceof HttpError && error.status >= 500 ? error.status : 502;
    return textResponse(status, messageOf(error) + (status === 504 ? '' : '\n'));
  }
}
