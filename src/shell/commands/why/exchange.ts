// What the terminal's and a pod's clients share: the record of a request, curl's errors, and following redirects.

import type { Clock } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import {
  type Exchange,
  type Failure,
  loopStart,
  maxRedirects,
  redirectTarget,
} from '../../../explain/request/model.ts';
import { CurlError } from '../curl/errors.ts';
import type { Request } from '../curl/options.ts';
import { overridden, portOf } from '../curl/overrides.ts';
import type { Route } from '../curl/route.ts';
import { methodOf, urlOf } from '../curl/send.ts';

/** `route` is set for a request from the terminal. */
export type RoutedExchange = Exchange & { route?: Route | undefined };

export const timeoutSeconds = 10;
export const pausedNote = 'The cluster is paused, so no request was sent.';

const curlExitCode = { couldNotResolve: 6, couldNotConnect: 7, timedOut: 28 };
/** A failed handshake, and problems with the client's certificate, the server's certificate and the CA file. */
const tlsExitCodes = [35, 58, 60, 77];
const curlErrorLine = /^\((?<code>\d+)\) (?<message>.*)/s;
const connectMessage = /^(?:Failed to connect|Connection timed out)/;

let requestCount = 0;

export const targetOf = (request: Request): URL =>
  overridden(overridden(urlOf(request), request.connectTo), request.resolve);

/** `-H http://HOST` and `-H HOST:PORT` are valid headers, with the names `http` and HOST. */
function misplacedHostIn(headers: Headers): string | undefined {
  if (headers.has('host')) return undefined;
  for (const [name, value] of headers) {
    if (/^https?$/.test(name) && value.startsWith('//')) return value.split('/')[2];
    if (name.includes('.') && /^\d+$/.test(value)) return `${name}:${value}`;
  }
  return undefined;
}

/** A request of which nothing is known yet. */
export function exchangeOf(request: Request, time: number): Exchange {
  const url = urlOf(request);
  const target = targetOf(request);
  const requestId = request.headers.get('x-request-id');
  const misplacedHost = misplacedHostIn(request.headers);
  const text = `The command line maps ${url.hostname} to ${target.hostname}, so it is not looked up.`;
  return {
    method: methodOf(request),
    url: url.href,
    authority: request.headers.get('host') ?? url.host,
    target: { address: target.hostname, port: Number(portOf(target)) },
    time,
    ...(requestId && { requestId }),
    ...(misplacedHost && { misplacedHost }),
    steps: target.hostname === url.hostname ? [] : [{ layer: 'dns', text }],
    notes: [],
  };
}

/** Reads the error of a real curl in a pod: "(7) Failed to connect". */
export function parseCurlError(text: string): Error {
  const { code, message = text } = curlErrorLine.exec(text)?.groups ?? {};
  return code ? new CurlError(Number(code), message) : new Error(message);
}

/** A timeout has one code at every stage, which only curl's message names. */
function layerOf({ code, message }: CurlError): Failure['layer'] {
  if (code === curlExitCode.couldNotResolve || message.startsWith('Resolving')) return 'dns';
  if (code === curlExitCode.couldNotConnect || connectMessage.test(message)) return 'connect';
  return tlsExitCodes.includes(code) ? 'tls' : 'response';
}

export const timeoutError = () => new CurlError(curlExitCode.timedOut, `No response within ${timeoutSeconds} s`);

export function failureOf(error: unknown): Failure {
  if (!(error instanceof CurlError)) return { layer: 'response', message: messageOf(error).split('\n')[0]! };
  const unanswered = error.code === curlExitCode.timedOut;
  const { reason } = error.details;
  return { layer: layerOf(error), message: error.message, unanswered, ...(reason && { reason }) };
}

/** As in curl, credentials and the Host header do not follow a redirect to another host. */
export async function followRedirects(
  first: Request,
  clock: Clock,
  send: (request: Request) => Promise<RoutedExchange>,
): Promise<RoutedExchange[]> {
  const exchanges: RoutedExchange[] = [];
  const headers = new Headers(first.headers);
  let { url } = first;
  while (true) {
    const own = new Headers(headers);
    if (!own.has('x-request-id')) {
      own.set('x-request-id', `why-${clock.now()}-${requestCount}`);
      requestCount++;
    }
    const exchange = await send({ ...first, url, headers: own });
    exchanges.push({ ...exchange, duration: clock.now() - exchange.time });

    const to = redirectTarget(exchange);
    if (!to || !/^https?:/.test(to)) return exchanges;
    if (loopStart(exchanges) >= 0 || exchanges.length > maxRedirects) return exchanges;
    if (new URL(to).host !== new URL(exchange.url).host) {
      for (const name of ['authorization', 'cookie', 'host']) headers.delete(name);
    }
    url = to;
  }
}
