// The preview's HTTP client: routes URLs into the cluster, stores cookies and follows redirects.
//
// Invariant: a page's links, redirects and fetches reach only pods, never the internet or the API server, where they
// would have admin rights. The API is readable only at a URL the user typed, while `kubectl proxy` runs.

import { messageOf } from '../../base/lib/errors.ts';
import { openChannelSession } from '../../cluster/channel-session.ts';
import { pageMistakeAdvice, pageMistakeReasons } from '../../explain/evidence/preview-causes.ts';
import { unwrap, viaKubectlProxy, visitorHeader, wrap } from '../../kubernetes/api/endpoints/visitor.ts';
import { hollowNotice } from '../../kubernetes/api/helpers/emulated-node.ts';
import {
  type BufferedRequest,
  type Connect,
  connectSecurely,
  connectTo,
  sendOver,
} from '../../shell/commands/curl/connection.ts';
import { Cookies } from '../../shell/commands/curl/cookies.ts';
import { nodesOf } from '../../shell/commands/curl/node-network.ts';
import { whyNotListening } from '../../shell/commands/curl/not-listening.ts';
import { multipart, redirectOf, sendRequest } from '../../shell/commands/curl/request.ts';
import { addProxyCredentials, type Route, type RoutingContext } from '../../shell/commands/curl/route.ts';
import { routeTo } from '../../shell/commands/curl/routing.ts';
import { pageMistakesOf } from '../../shell/commands/why/page-mistakes.ts';
import { mistakeIn } from './page-mistakes.ts';
import type { Site } from './sites.ts';
import type { Connection } from './websocket.ts';

export interface Page {
  url: URL;
  /** Reports a request that works only in the preview. */
  warn(text: string): void;
}

export interface PageRequest {
  url: URL;
  /** Left out: a GET. */
  posted?: URLSearchParams | FormData | undefined;
  /** The user typed this URL. */
  isTyped?: boolean;
  /** The page that makes the request, unless this is a navigation. */
  page?: Page | undefined;
  /** A script's request, used instead of `posted`. */
  request?:
    | { method: string; headers: [string, string][]; body: Uint8Array<ArrayBuffer>; signal: AbortSignal }
    | undefined;
}

/** The preview does not open this URL, whatever runs in the cluster, so trying again is useless. */
export class UnsupportedUrlError extends Error {}

const maxRedirects = 20;
/** Bad Gateway, Service Unavailable and Gateway Timeout. */
const gatewayErrors = [502, 503, 504];
const siteKinds: Record<string, string> = { pods: 'Pod', services: 'Service', ingresses: 'Ingress' };
const podOrServiceProxyPath = /^\/api\/v1\/namespaces\/[\w-]+\/(pods|services)\/[\w.:-]+\/proxy(\/|$)/;

export class Browser {
  readonly #cookies = new Cookies();
  readonly #io: () => RoutingContext;

  constructor(io: () => RoutingContext) {
    this.#io = io;
  }

  /** Returns the final response and URL after redirects. Rejects with a user-facing message. */
  async open(
    { url, posted, request, page, isTyped = false }: PageRequest,
    site: Site,
  ): Promise<{ response: Response; url: URL }> {
    for (let redirects = 0; redirects <= maxRedirects; redirects++) {
      const response = await this.#request({ url, posted, request, page, isTyped: isTyped && redirects === 0 }, site);
      const to = redirectOf(response, url);
      if (!to) return { response, url };
      await response.body?.cancel();
      url = new URL(to);
      const preservesMethod = response.status >= 307;
      if (preservesMethod) continue;
      posted = undefined;
      if (request?.method === 'POST' || response.status === 303)
        request &&= { ...request, method: 'GET', body: new Uint8Array() };
    }
    throw new UnsupportedUrlError(`Too many redirects: ${url.host} redirected more than ${maxRedirects} times.`);
  }

  /** Opens a raw connection and returns the request headers to use. Rejects with a user-facing message. */
  async connect(
    url: URL,
    site: Site,
    page?: Page,
  ): Promise<{ connection: Connection; headers: Record<string, string> }> {
    const io = this.#io();
    const target = await targetOf(url, site, io, page);
    if ('connect' in target) {
      const abort = new AbortController();
      const { readable, writable } = await target.connect(abort.signal);
      return {
        connection: { stdin: writable, stdout: readable, close: () => abort.abort() },
        headers: this.#headers(url),
      };
    }
    const connection = await openChannelSession(target.fetch, target.path).catch((error) => {
      throw new Error(messageIn(messageOf(error)));
    });
    return { connection, headers: this.#headers(url) };
  }

  /** Call it when another page of the site is shown, whose scripts may have been corrected. */
  forgetMistakes(site: Site): void {
    pageMistakesOf(this.#io().cluster).delete(site.key);
  }

  /** document.cookie of a page. */
  scriptCookies(url: URL): string {
    return this.#cookies.forScripts(url);
  }

  setScriptCookie(text: string, url: URL): void {
    this.#cookies.setByScript(text, url);
  }

  #headers(url: URL): Record<string, string> {
    const cookie = this.#cookies.for(url);
    return {
      'user-agent': 'Mozilla/5.0 (Drydock preview)',
      ...(cookie && { cookie }),
      ...(url.username && { authorization: `Basic ${btoa(unescape(`${url.username}:${url.password}`))}` }),
    };
  }

  async #request({ url, posted, request, page, isTyped }: PageRequest, site: Site): Promise<Response> {
    const io = this.#io();
    const mayReadApi = isTyped && !posted && !request;
    const target = await targetOf(url, site, io, page, mayReadApi);
    const headers = new Headers(request ? request.headers : { accept: 'text/html,*/*;q=0.8' });
    for (const [name, value] of Object.entries(this.#headers(url))) headers.set(name, value);
    const sent =
      posted instanceof FormData
        ? await multipart(posted)
        : posted && { type: 'application/x-www-form-urlencoded', body: `${posted}` };
    if (sent) headers.set('content-type', sent.type);
    const init: BufferedRequest = {
      headers,
      ...(sent && { method: 'POST', body: sent.body }),
      ...(request && {
        method: request.method,
        signal: request.signal,
        ...(request.body.length > 0 && { body: request.body }),
      }),
    };
    const response =
      'connect' in target
        ? await sendOver(await target.connect(request?.signal), url, init)
        : await sendRequest(target.fetch, target.path, url, init);
    this.#cookies.keep(response, url);
    return response;
  }
}

/** The preview has no trust store, so it accepts any certificate. */
const secured =
  (connect: Connect, url: URL, io: RoutingContext): Connect =>
  async (signal) =>
    connectSecurely(io.fetch, await connect(signal), {
      now: 0,
      verify: 'none',
      serverName: url.hostname,
      signal,
    }).catch((error) => {
      throw new Error(`Cannot open a TLS connection to ${url.host}: ${messageOf(error)}`);
    });

/** JSON as the API server prints it for browsers; any other text as it is. */
export function indented(text: string): string {
  try {
    return JSON.stringify(JSON.parse(text), null, 2);
  } catch {
    return text;
  }
}

/** The message of a Status of the API server; any other text as it is. */
export function messageIn(text: string): string {
  try {
    const parsed = JSON.parse(text) as { kind?: string; message?: string };
    return parsed.kind === 'Status' && parsed.message ? parsed.message : text;
  } catch {
    return text;
  }
}

/** Whether a response comes from a proxy that did not reach the site: the API server, an Ingress or a Gateway. */
export function isUnanswered({ ok, status }: Response, text: string, site: Site): boolean {
  if (ok || text.includes(hollowNotice)) return false;
  if (site.target.kind === 'api') return status >= 500;
  const isApiStatus = messageIn(text) !== text;
  return isApiStatus || gatewayErrors.includes(status);
}

async function targetOf(
  url: URL,
  site: Site,
  io: RoutingContext,
  page: Page | undefined,
  mayReadApi = false,
): Promise<{ path: string; fetch: RoutingContext['fetch'] } | { connect: Connect }> {
  const isRoutable = url.hostname !== 'localhost' && nodesOf(io).some(({ kind }) => kind !== 'hollow');
  if (site.proxy && url.origin === site.origin && !isRoutable)
    return { path: site.proxy + url.pathname + url.search, fetch: io.fetch };
  const route: Route = /^https?:$/.test(url.protocol) ? await routeTo(url, url.host, io) : { outside: true };
  // The preview itself opens a Service at its ClusterIP, and relative URLs inherit that.
  const mistake = url.hostname !== page?.url.hostname && mistakeIn(route, url);
  if (mistake && page) {
    const kind = siteKinds[site.target.kind];
    if (kind && page.url.origin === site.origin)
      pageMistakesOf(io.cluster).set(site.key, { ...mistake, site: { ...site.target, kind }, time: io.clock.now() });
    const text = `The page requested ${mistake.url}. ${pageMistakeReasons[mistake.host]} ${pageMistakeAdvice}`;
    if ('problem' in route) throw new Error(text);
    page.warn(text);
  }
  const exited = route.unusedPort && !mistake ? await whyNotListening(route, io) : undefined;
  if (exited) throw new Error(exited);
  if ('problem' in route) {
    if (!mistake) throw new Error(route.problem.text);
    throw new UnsupportedUrlError(
      `${route.problem.message}\n${pageMistakeReasons[mistake.host]} Choose a Service from the list above.`,
    );
  }
  if ('outside' in route)
    throw new UnsupportedUrlError(`${url.href} is outside the cluster. The preview shows only what pods serve.`);
  if ('connect' in route) {
    const fallback = route.container
      ? 'Try again.'
      : 'Check that the Service has ready endpoints, and that they listen on its target port.';
    const connect: Connect = (signal) =>
      (route.connectPlain ?? route.connect)(signal).catch(async () => {
        throw new Error(`Cannot connect to ${route.name}. ${(await whyNotListening(route, io, signal)) ?? fallback}`);
      });
    return { connect: url.protocol === 'https:' && !route.connectPlain ? secured(connect, url, io) : connect };
  }
  if (route.path === route.tlsPath)
    return { connect: secured((signal) => connectTo(io.fetch, route.path, signal), url, io) };
  if (!route.direct) return { path: route.path, fetch: io.fetch };
  if (!route.proxied)
    throw new UnsupportedUrlError(
      `${url.host} is the API server. Run kubectl proxy and open its port here, or use the terminal.`,
    );
  const fetch: RoutingContext['fetch'] = (path, init) => {
    const headers = new Headers(init?.headers);
    addProxyCredentials(headers, route.proxied);
    headers.set(visitorHeader, wrap([...unwrap(headers), viaKubectlProxy]));
    return io.fetch(path, { ...init, headers });
  };
  if (mayReadApi || podOrServiceProxyPath.test(url.pathname)) return { path: route.path, fetch };
  throw new UnsupportedUrlError(
    `${url.pathname} is a Kubernetes API path. The preview opens it only if you enter it above.`,
  );
}
