// Proxies the page's requests from a WebSocket to the v3 JSON gateway of external etcd servers.
//
// Invariants: only servers on the command line or on loopback are reachable, and only with the calls that an API server
// makes; the client certificate is presented only to the former.

import { readFileSync } from 'node:fs';
import type { WebSocket } from 'ws';
import type { Clock } from '../../../base/env/clock.ts';
import { withErrorContext } from '../../../base/lib/errors.ts';
import { HttpServerLink, textResponse } from '../../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../../base/lib/http/socket-link.ts';
import { statusMessage } from '../../../kubernetes/api/status.ts';
import type { ClusterAccess } from '../remote-cluster/kubeconfig.ts';
import { type ClusterRequests, openRequests } from '../remote-cluster/requests.ts';

export interface EtcdServersOptions {
  /** URLs from the command line. */
  servers: readonly string[];
  /** TLS settings for those servers, in PEM. */
  trust?: ClusterAccess['trust'];
  certificate?: ClusterAccess['certificate'];
}

const allowedPaths = /^\/(version|health|v3\/(kv|lease)\/\w+|v3\/watch|v3\/maintenance\/status)$/;
const minVersion = { major: 3, minor: 4 };
const serverVersion = /"etcdserver":\s*"(?<full>(?<major>\d+)\.(?<minor>\d+)[^"]*)"/;

const loopbackHost = /^(localhost|127(\.\d+){3}|\[::1\])$/;
const isLoopback = ({ protocol, hostname }: URL) => /^https?:$/.test(protocol) && loopbackHost.test(hostname);

/** Parses the flags, which match kube-apiserver's. Errors name the flag. */
export function etcdServers(flags: {
  'etcd-servers'?: string | undefined;
  'etcd-cafile'?: string | undefined;
  'etcd-certfile'?: string | undefined;
  'etcd-keyfile'?: string | undefined;
}): EtcdServersOptions {
  const pem = (name: 'etcd-cafile' | 'etcd-certfile' | 'etcd-keyfile') => {
    const file = flags[name];
    if (file === undefined) return undefined;
    return withErrorContext(`--${name}`, () => readFileSync(file, 'utf8'));
  };
  const servers = (flags['etcd-servers'] ?? '').split(',').filter(Boolean);
  for (const server of servers)
    if (!URL.canParse(server) || !/^https?:$/.test(new URL(server).protocol))
      throw new Error(`--etcd-servers must be URLs like http://127.0.0.1:2379, not ${JSON.stringify(server)}`);
  const ca = pem('etcd-cafile');
  const cert = pem('etcd-certfile');
  const key = pem('etcd-keyfile');
  if (Boolean(cert) !== Boolean(key)) throw new Error('--etcd-certfile and --etcd-keyfile must be specified together');
  return {
    servers: servers.map((server) => new URL(server).origin),
    ...(ca && { trust: { ca } }),
    ...(cert && key && { certificate: { cert, key } }),
  };
}

/** Serves one process of the page until it disconnects. */
export function serveEtcds(
  webSocket: WebSocket,
  { servers, trust = {}, certificate = {} }: EtcdServersOptions,
  clock: Clock,
): void {
  const known = new Map<string, ClusterRequests>();
  /** Origins that passed the version check. */
  const verified = new Set<string>();

  const requestsTo = (server: URL): ClusterRequests => {
    const { origin } = server;
    let requests = known.get(origin);
    if (!requests) {
      const own = servers.includes(origin) ? { trust, certificate } : { trust: {}, certificate: {} };
      const anonymous = { context: '', cluster: 'etcd', user: '', credentials: () => ({}), impersonation: [] };
      requests = openRequests({ ...anonymous, ...own, server: new URL(origin) }, clock);
      known.set(origin, requests);
    }
    return requests;
  };

  /** Returns an error response unless the server is a supported etcd. */
  const checkVersion = async (
    origin: string,
    { handle }: ClusterRequests,
    signal: AbortSignal,
  ): Promise<Response | undefined> => {
    if (verified.has(origin)) return undefined;
    const response = await handle(new Request(`${origin}/version`, { signal }));
    const text = await response.text();
    if (response.status === 503) return textResponse(503, statusMessage(text));
    const version = serverVersion.exec(text)?.groups;
    if (!response.ok || !version) return textResponse(421, `${origin} is not an etcd server`);
    const major = Number(version['major']);
    const minor = Number(version['minor']);
    if (major < minVersion.major || (major === minVersion.major && minor < minVersion.minor)) {
      const needed = `${minVersion.major}.${minVersion.minor}`;
      return textResponse(421, `${origin} is etcd ${version['full']}: ${needed} or newer is needed`);
    }
    verified.add(origin);
    return undefined;
  };

  new HttpServerLink(new SocketLink(webSocket as unknown as Socket), async (request) => {
    const url = new URL(request.url);
    const { origin, pathname } = url;
    if (!servers.includes(origin) && !isLoopback(url))
      return textResponse(
        403,
        `the local server is not allowed to connect to ${origin}: start it with --etcd-servers=${origin}`,
      );
    if (!allowedPaths.test(pathname)) return textResponse(403, `the local server does not forward ${pathname}`);
    const requests = requestsTo(url);
    const refusal = await checkVersion(origin, requests, request.signal);
    if (refusal) return refusal;
    const response = await requests.handle(request);
    if (response.status !== 503) return response;
    verified.delete(origin);
    return textResponse(503, statusMessage(await response.text()));
  });
  webSocket.on('close', () => {
    for (const requests of known.values()) requests.close();
  });
}
