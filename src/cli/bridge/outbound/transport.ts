// Sends one GET over a new connection: directly to the first address that accepts it, or through a proxy's CONNECT
// tunnel.
//
// Invariants: the URL's host name is never resolved here; TLS certificates are verified against it; the proxy's
// credentials go only to the proxy.

import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { connect, isIP, isIPv6, type Socket } from 'node:net';
import querystring from 'node:querystring';
import { connect as connectTls } from 'node:tls';
import { type Clock, sleep } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { responseOf } from './node-response.ts';
import { hostnameOf, portOf } from './proxy.ts';

export interface Destination {
  /** IP addresses in order of preference. With a proxy, it may be a name for the proxy to resolve. */
  hosts: string[];
  proxy?: { url: URL; addresses: string[] };
}

export type Connect = (url: URL, destination: Destination, headers: Headers, signal: AbortSignal) => Promise<Response>;

/** Opens a TCP connection, which `signal` destroys. */
export type Dial = (address: string, port: number, signal: AbortSignal) => Promise<Socket>;

export const dialTcp: Dial = async (host, port, signal) => {
  const socket = connect({ host, port, signal }).on('error', () => {});
  await once(socket, 'connect');
  return socket;
};

/** ms before the next address is tried as well (RFC 8305). */
const attemptDelay = 250;

const hostPort = (host: string, port: number) => (isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`);

/** `ca` replaces the trusted root certificates. */
export function createTransport(clock: Clock, dial: Dial = dialTcp, ca?: string): Connect {
  /** Happy Eyeballs. Node's own abandons an attempt when it starts the next, which fails on slow networks. */
  async function dialAny(open: Dial, hosts: string[], port: number, signal: AbortSignal): Promise<Socket> {
    const controllers: AbortController[] = [];
    const attempts: Promise<{ socket: Socket; controller: AbortController }>[] = [];
    const abortExcept = (winner?: AbortController) => {
      for (const each of controllers) if (each !== winner) each.abort();
    };
    signal.addEventListener('abort', () => abortExcept(), { once: true });
    for (const host of alternateFamilies(hosts)) {
      signal.throwIfAborted();
      const controller = new AbortController();
      controllers.push(controller);
      attempts.push(open(host, port, controller.signal).then((socket) => ({ socket, controller })));
      const connectionOrDelay = Promise.race([Promise.any(attempts), sleep(clock, attemptDelay)]);
      const connection = await connectionOrDelay.catch(() => undefined);
      if (connection) break;
    }
    const { socket, controller } = await Promise.any(attempts).catch(({ errors }: AggregateError) => {
      throw new Error([...new Set(errors.map(messageOf))].join('; '));
    });
    abortExcept(controller);
    return socket;
  }

  /** A connection to the URL's port, with TLS for https. */
  async function connectTo(url: URL, open: Dial, hosts: string[], signal: AbortSignal): Promise<Socket> {
    const socket = await dialAny(open, hosts, portOf(url), signal);
    if (url.protocol !== 'https:') return socket;
    const host = hostnameOf(url);
    const secure = connectTls({ socket, host, ca, servername: isIP(host) ? undefined : host }).on('error', () => {});
    await once(secure, 'secureConnect', { signal }).catch((error: NodeJS.ErrnoException) => {
      socket.destroy();
      const isUnknownCa = /SELF_SIGNED|ISSUER_CERT|LEAF_SIGNATURE/.test(error.code ?? '');
      if (!isUnknownCa) throw error;
      throw new Error(`${error.message}: to trust a private CA, set NODE_EXTRA_CA_CERTS to its certificate file`);
    });
    return secure;
  }

  const tunnel =
    ({ url, addresses }: NonNullable<Destination['proxy']>): Dial =>
    async (host, port, signal) => {
      const path = hostPort(host, port);
      const login = Buffer.from(querystring.unescape(`${url.username}:${url.password}`)).toString('base64');
      const headers = { host: path, ...(url.username && { 'proxy-authorization': `Basic ${login}` }) };
      try {
        const socket = await connectTo(url, dial, addresses, signal);
        const outgoing = request({ method: 'CONNECT', path, headers, createConnection: () => socket }).end();
        const [{ statusCode, statusMessage }] = (await once(outgoing, 'connect')) as [IncomingMessage];
        if (statusCode === 200) return socket;
        socket.destroy();
        throw new Error(`CONNECT ${path}: ${statusCode} ${statusMessage}`);
      } catch (error) {
        throw new Error(`proxyconnect ${url.host}: ${messageOf(error)}`);
      }
    };

  return async (url, { hosts, proxy }, given, signal) => {
    const socket = await connectTo(url, proxy ? tunnel(proxy) : dial, hosts, signal);
    const headers = { ...Object.fromEntries(given), host: url.host };
    return new Promise((resolve, reject) => {
      // For https, the socket is already a TLS socket, so the request itself is always plain HTTP.
      const options = { protocol: 'http:', headers, signal, createConnection: () => socket };
      request(url, options, (message) => resolve(responseOf(message)))
        .on('error', reject)
        .end();
    });
  };
}

/** Interleaves IPv4 and IPv6, so that a family without connectivity costs one delay. */
function alternateFamilies(hosts: string[]): string[] {
  const preferred = hosts.filter((host) => isIP(host) === isIP(hosts[0] ?? ''));
  const others = hosts.filter((host) => !preferred.includes(host));
  const alternating: string[] = [];
  for (let i = 0; i < hosts.length; i++) {
    for (const host of [preferred[i], others[i]]) {
      if (host !== undefined) alternating.push(host);
    }
  }
  return alternating;
}
