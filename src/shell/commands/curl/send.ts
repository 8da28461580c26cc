// Sends one of curl's requests: builds its URL, headers and body, finds its route and uses that route's transport.

import { loadModule } from '../../../base/env/load-module.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { visitorHeader } from '../../../kubernetes/api/endpoints/visitor.ts';
import type { CommandContext, ShellIo } from '../../command.ts';
import { encodeValue, wellFormed } from '../../interpreter/raw-bytes.ts';
import { type BufferedRequest, sendOver } from './connection.ts';
import { CurlError, connectFailure, resolveFailure, responseFailure } from './errors.ts';
import { addCertificateProof, sendHttps } from './https.ts';
import type { Request } from './options.ts';
import { overridden, portOf } from './overrides.ts';
import { multipart, sendRequest } from './request.ts';
import { addProxyCredentials, type Route } from './route.ts';
import { routeTo } from './routing.ts';

export const malformedUrlExitCode = 3;
const maxRecordedBodyBytes = 1024;

/** One request, as far as it got. */
export interface Attempt {
  request: Request;
  time: number;
  route?: Route;
  response?: { status: number; location?: string | undefined; body?: string };
  error?: unknown;
}

export function urlOf({ url }: Request): URL {
  const text = /^[a-z]+:\/\//i.test(url) ? url : `http://${url}`;
  if (!URL.canParse(text)) {
    throw new CurlError(malformedUrlExitCode, 'URL rejected: Malformed input to a URL function');
  }
  return new URL(text);
}

export const startOfBody = (chunk: Uint8Array | undefined): string =>
  new TextDecoder().decode(chunk?.subarray(0, maxRecordedBodyBytes));

export function methodOf({ method, head, form, data, get }: Request): string {
  if (method !== undefined) return method;
  if (head) return 'HEAD';
  const hasBody = form || (data.length > 0 && !get);
  return hasBody ? 'POST' : 'GET';
}

/** A key that is equal for repetitions of a request. */
export function identify(request: Request): string {
  const normalizedUrl = request.url.replace(/^http:\/\/|\/$/g, '');
  return JSON.stringify([methodOf(request), normalizedUrl, request.headers.get('host')]);
}

/** Restores the bytes of a file that is not UTF-8. */
const bytesOf = (data: string) => (wellFormed(data) === data ? data : encodeValue(data).slice());

function addDefaultHeaders(headers: Headers, hasBody: boolean): void {
  if (hasBody && !headers.has('content-type')) headers.set('content-type', 'application/x-www-form-urlencoded');
  if (!headers.has('accept')) headers.set('accept', '*/*');
  // Servers format their responses for a terminal when the client is curl.
  if (!headers.has('user-agent')) headers.set('user-agent', 'curl/8.14.1');
}

/** Routes and sends a request. Rejects with a CurlError, unless the server is outside the cluster. */
export async function send(
  request: Request,
  run: CommandContext,
  signal: AbortSignal,
  onRoute: (route: Route) => void,
): Promise<{ response: Response; url: URL }> {
  const url = urlOf(request);
  const host = request.headers.get('host') ?? url.host;
  const form = request.form && (await multipart(request.form));
  if (form) request.headers.set('content-type', form.type);
  const postsData = request.data.length > 0 && !request.get;
  const body = form?.body ?? (postsData ? bytesOf(request.data.join('&')) : undefined);
  if (request.get && request.data.length > 0) {
    url.search += (url.search ? '&' : '?') + request.data.join('&');
    request.data = [];
  }
  const method = methodOf(request);
  addDefaultHeaders(request.headers, body !== undefined);

  const nodeRouting = run.io.node ? await loadModule(() => import('./node-routing.ts')) : undefined;
  const overriddenUrl = overridden(overridden(url, request.connectTo), request.resolve);
  const io: ShellIo = { ...run.io, fetch: (path, init) => run.io.fetch(path, { signal, ...init }) };
  const target = nodeRouting ? await abortable(nodeRouting.resolveOnNode(overriddenUrl, io), signal) : overriddenUrl;
  const findRoute = async () => (await nodeRouting?.routeFromNode(target, io, signal)) ?? routeTo(target, host, io);
  const route: Route = await abortable(findRoute(), signal);
  onRoute(route);
  if ('problem' in route) {
    if (route.isUnmatched) {
      return { response: new Response('404 Not Found\n', { status: 404, statusText: 'Not Found' }), url };
    }
    throw route.problem;
  }

  const headers = new Headers(request.headers);
  // Cookies are scoped to the Host header.
  const cookieUrl = new URL(url);
  cookieUrl.host = host;
  const cookies = [request.cookies?.for(cookieUrl), headers.get('cookie')].filter(Boolean);
  if (cookies.length > 0) headers.set('cookie', cookies.join('; '));
  const init: BufferedRequest = { method, headers, signal };
  if (body !== undefined) init.body = body;

  if ('connect' in route) {
    if (route.direct) await addCertificateProof(headers, url, request, run);
    const fail = (error: unknown) => Promise.reject(responseFailure(error, route.name));
    const response = await (url.protocol === 'https:'
      ? sendHttps(route, url, init, request, run)
      : sendOver(await route.connect(signal), url, init).catch(fail));
    request.cookies?.keep(response, cookieUrl);
    return { response, url };
  }

  if ('outside' in route) {
    if (target.host !== url.host) {
      throw connectFailure(
        `${target.hostname} port ${portOf(target)}`,
        '--resolve, --connect-to and /etc/hosts work only with addresses in the cluster.',
      );
    }
    if (!run.io.web) throw resolveFailure(url.hostname);
    return { response: await run.io.web(url.href, init), url };
  }

  if (route.direct) await addCertificateProof(headers, url, request, run);
  // Without credentials the request is anonymous: curl does not get the admin token.
  if (route.direct && !headers.has('authorization') && !route.proxied) headers.set('authorization', 'None');
  addProxyCredentials(headers, route.proxied);
  const { tlsPath } = route;
  let response: Response;
  if (route.direct) response = await run.io.fetch(route.path, init);
  else if (tlsPath) response = await sendHttps({ ...route, tlsPath }, url, init, request, run);
  else response = await sendRequest(run.io.fetch, route.path, url, init);
  request.cookies?.keep(response, cookieUrl);

  const isFromServer = route.direct || response.headers.has(visitorHeader);
  if (!isFromServer && response.status >= 500 && response.headers.get('content-type')?.includes('json')) {
    const status = (await response
      .clone()
      .json()
      .catch(() => ({}))) as { kind?: string; message?: string };
    if (status.kind === 'Status') throw responseFailure(status.message, route.name);
  }
  return { response, url };
}
