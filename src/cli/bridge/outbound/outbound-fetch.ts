// Fetches images and manifests from the internet on behalf of the page.
//
// Invariants: only http and https are allowed. For each request and redirect, all addresses of the host must be public
// (addresses.ts) unless the user allowed it, and the connection uses a checked address. Time and size are limited.
// Credentials are not forwarded to other hosts. An HTTP proxy is given the name instead of a checked address only for
// https, where the server's certificate must match that name.

import { lookup as systemLookup } from 'node:dns/promises';
import { isIP, isIPv6 } from 'node:net';
import { sleep } from '../../../base/env/clock.ts';
import { realClock } from '../../../base/env/scaled-clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { newResponse } from '../../../base/lib/http/new-response.ts';
import { isPublicAddress } from './addresses.ts';
import { discoveryName, type Nat64Prefix, prefixesIn } from './nat64.ts';
import { hostnameOf, proxyFor } from './proxy.ts';
import { type Connect, createTransport, type Destination } from './transport.ts';

export interface OutboundOptions {
  /** Hosts ("localhost:5000", "registry.lan") that are allowed even if they are not public. */
  allow?: readonly string[];
  /** Allow no other hosts. */
  offline?: boolean;
  /** Why a URL must not be requested, if so. `first` is the URL before any redirects. */
  refusal?: (url: URL, first: URL) => string | undefined;
  /** What the user can do about a host that is not public. Default: pass --allow. */
  advice?: (url: URL) => string;
  /** Idle timeout in ms. Default: 30,000. */
  timeout?: number;
  /** Where HTTPS_PROXY, HTTP_PROXY and NO_PROXY are read. Default: no proxy. */
  env?: NodeJS.ProcessEnv;
  lookup?: (name: string) => Promise<string[]>;
  connect?: Connect;
}

/** A request that got no response (`failed`), was not allowed (`refused`), or was blocked by --offline (`offline`). */
export class OutboundError extends Error {
  readonly how: 'failed' | 'refused' | 'offline';
  constructor(message: string, how: 'failed' | 'refused' | 'offline' = 'failed') {
    super(message);
    this.name = 'OutsideError';
    this.how = how;
  }
}

export type OutboundFetch = (
  url: string,
  headers: Headers,
  maxBytes: number,
  signal?: AbortSignal,
) => Promise<Response>;

const redirects = new Set([301, 302, 303, 307, 308]);
const maxRedirects = 5;
/** ms to wait for a name that the proxy can resolve instead. */
const proxiedLookupTimeout = 2000;
/** ms for which NAT64 prefixes are cached: a laptop changes networks. */
const nat64Lifetime = 10_000;
/** A single label, or a name under a domain that is used on private networks. */
const localName = /^[^.]*\.?$|\.(?:localhost|localdomain|local|internal|intranet|lan|home|corp|arpa)\.?$/;

const resolveName = async (name: string) => (await systemLookup(name, { all: true })).map(({ address }) => address);

/** Makes a function that GETs a URL and follows redirects. It rejects with an OutboundError. */
export function createOutboundFetch({
  allow = [],
  offline = false,
  refusal,
  advice = ({ host }) => `start Drydock with --allow=${host} to allow it`,
  timeout = 30_000,
  lookup = resolveName,
  env = {},
  connect = createTransport(realClock),
}: OutboundOptions = {}): OutboundFetch {
  const allowed = new Set(allow.map((host) => host.toLowerCase()));
  const isAllowed = (url: URL) => allowed.has(url.host) || allowed.has(url.hostname);

  let nat64: { prefixes: Promise<Nat64Prefix[]>; expires: number } | undefined;

  function nat64Prefixes(): Promise<Nat64Prefix[]> {
    if (!nat64 || nat64.expires < realClock.now())
      nat64 = { prefixes: lookup(discoveryName).then(prefixesIn, () => []), expires: realClock.now() + nat64Lifetime };
    return nat64.prefixes;
  }

  async function resolve(url: URL): Promise<string[]> {
    const name = hostnameOf(url);
    try {
      const addresses = isIP(name) ? [name] : await lookup(name);
      if (addresses.length === 0) throw new Error('no such host');
      return addresses;
    } catch (error) {
      throw new OutboundError(`lookup ${name}: ${messageOf(error)}`);
    }
  }

  async function proxyOf(target: URL): Promise<Destination['proxy']> {
    try {
      const url = proxyFor(target, env);
      return url && { url, addresses: await resolve(url) };
    } catch (error) {
      throw new OutboundError(`proxyconnect: ${messageOf(error)}`);
    }
  }

  async function destinationOf(url: URL): Promise<Destination> {
    if (url.protocol !== 'https:' && url.protocol !== 'http:')
      throw new OutboundError(`${url.protocol} is not supported: use http or https`, 'refused');
    if (offline && !isAllowed(url))
      throw new OutboundError(`${url.host} is blocked: this server is offline`, 'offline');
    const name = hostnameOf(url);
    const proxy = await proxyOf(url);
    if (isAllowed(url)) return { hosts: proxy ? [name] : await resolve(url), proxy };
    // The proxy gets the name if that is safe: proxies filter by name, and on some networks only they can resolve it.
    const passesName = proxy && url.protocol === 'https:' && !url.port && !localName.test(name);
    const addresses = passesName
      ? await Promise.race([resolve(url).catch(() => []), sleep(realClock, proxiedLookupTimeout).then(() => [])])
      : await resolve(url);
    const prefixes = addresses.some(isIPv6) ? await nat64Prefixes() : [];
    if (!addresses.every((address) => isPublicAddress(address, prefixes)))
      throw new OutboundError(`${url.host} is not a public address: ${advice(url)}`, 'refused');
    return { hosts: passesName ? [name] : addresses, proxy };
  }

  return async (text, given, maxBytes, signal) => {
    if (!URL.canParse(text)) throw new OutboundError(`${text}: not a URL`, 'refused');
    let url = new URL(text);
    const headers = new Headers(given);
    for (let hops = 0; hops <= maxRedirects; hops++) {
      const reason = refusal?.(url, new URL(text));
      if (reason) throw new OutboundError(reason, 'refused');
      const destination = await destinationOf(url);
      const limit = new AbortController();
      let cancel = realClock.after(timeout, () => limit.abort());
      const resetTimeout = () => {
        cancel();
        cancel = realClock.after(timeout, () => limit.abort());
      };
      const stop = signal ? AbortSignal.any([signal, limit.signal]) : limit.signal;
      let response: Response;
      try {
        response = await connect(url, destination, headers, stop);
      } catch (error) {
        cancel();
        const via = destination.proxy ? ` through the proxy ${destination.proxy.url.host}` : '';
        throw new OutboundError(
          limit.signal.aborted ? `${url.host}: no response in ${timeout / 1000} s${via}` : messageOf(error),
        );
      }
      const location = response.headers.get('location');
      if (!redirects.has(response.status) || location === null) {
        return limited(response, maxBytes, resetTimeout, () => cancel());
      }
      cancel();
      await response.body?.cancel();
      const next = URL.canParse(location, url.href) ? new URL(location, url.href) : undefined;
      if (!next) throw new OutboundError(`${url.host} redirects to ${location}, which is not a valid URL`);
      if (next.origin !== url.origin) headers.delete('authorization');
      url = next;
    }
    throw new OutboundError(`${url.host}: more than ${maxRedirects} redirects`);
  };
}

/** Wraps a response so that its body fails beyond `maxBytes`. */
function limited(response: Response, maxBytes: number, onData: () => void, onEnd: () => void): Response {
  const tooLarge = () => new OutboundError(`the response exceeds the limit of ${maxBytes} bytes`, 'refused');
  if (Number(response.headers.get('content-length') ?? 0) > maxBytes) {
    onEnd();
    void response.body?.cancel();
    throw tooLarge();
  }
  let sum = 0;
  const count = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, controller) {
      sum += chunk.length;
      onData();
      if (sum > maxBytes) controller.error(tooLarge());
      else controller.enqueue(chunk);
    },
    flush: onEnd,
  });
  const { status, statusText, headers } = response;
  if (!response.body) onEnd();
  return newResponse(response.body?.pipeThrough(count) ?? null, { status, statusText, headers });
}
