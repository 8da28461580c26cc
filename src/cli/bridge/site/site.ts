// The local server: the built site's static files and the dynamic routes.
//
// Invariants: it accepts only this machine's host names (hosts.ts) and serves no file outside the site's directory;
// files may change while it runs. With a certificate, other machines are redirected to HTTPS.

import { createServer, type IncomingMessage, type RequestListener } from 'node:http';
import { type AddressInfo, isIPv6, type Server, type Socket } from 'node:net';
import { hostname } from 'node:os';
import type { Duplex } from 'node:stream';
import { toNodeHandler } from 'srvx/node';
import { staticMiddleware } from 'srvx/static';
import { messageOf } from '../../../base/lib/errors.ts';
import type { KeyPairPem } from '../../../kubernetes/controllers/certificates/authority.ts';
import { createHttpsServer } from '../gateway/https-server.ts';
import type { OutboundRouteOptions } from '../outbound/route.ts';
import { isAllowedHost, isCrossSite, isLoopback, isThisMachine } from './hosts.ts';
import { serveHttpOrHttps } from './http-or-https.ts';
import { type Overlay, overlayResponse } from './overlay.ts';
import { routes as defaultRoutes, type Route } from './routes.ts';

export interface SiteOptions {
  /** The built site. */
  directory: string;
  overlay?: Overlay | undefined;
  /** The address or name to listen at. Default: loopback. */
  host?: string;
  /** For browsers on other machines. */
  certificate?: KeyPairPem | undefined;
  /** 0: any free one. */
  port: number;
  /** How many subsequent ports to try if it is in use. Default: none. */
  others?: number;
  /** Which outbound requests are allowed. */
  outside?: OutboundRouteOptions;
  /** Default: those of routes.ts. */
  routes?: readonly Route[];
  /** Handles WebSocket upgrades, only from its own pages on this machine. */
  upgrade?: (message: IncomingMessage, socket: Duplex, head: Buffer) => void;
}

export interface Site {
  /** For a browser on this machine. */
  url: string;
  port: number;
  close(): Promise<void>;
}

/** Built assets have a content hash in their names. */
const immutableAsset = /^\/assets\/.+-[\w-]{8}\.\w+$/;
const manualPage = /^\/docs\/(?<route>[\w-]+(?:\/[\w-]+)?)\/?$/;

const plainTextResponse = (status: number, text: string): Response =>
  new Response(`${text}\n`, { status, headers: { 'content-type': 'text/plain; charset=utf-8' } });

/**
 * Serves the page; resolves once it listens. Rejects, with the system's error, if the port is in use or the host is not
 * this machine.
 */
export async function openSite({
  directory,
  overlay,
  host = '127.0.0.1',
  certificate,
  port,
  others = 0,
  outside,
  routes = defaultRoutes(outside),
  upgrade,
}: SiteOptions): Promise<Site> {
  const files = staticMiddleware({ dir: directory });
  const handler = toNodeHandler(async (request) => {
    try {
      if (!isCrossSite(request.headers)) {
        for (const route of routes) {
          const response = await route(request);
          if (response) return response;
        }
      }
      return await fileFor(request);
    } catch (error) {
      return plainTextResponse(500, messageOf(error));
    }
  });
  async function fileFor(request: Parameters<typeof files>[0]): Promise<Response> {
    const { pathname } = new URL(request.url);
    // The manual's relative URLs need the slash, and its pages are hash routes.
    const location = pathname.replace(/^\/docs$/, '/docs/').replace(manualPage, '/docs/#/$<route>');
    if (location !== pathname) return new Response(null, { status: 307, headers: { location } });
    const noFile = () =>
      request.method === 'GET' || request.method === 'HEAD'
        ? plainTextResponse(404, 'not found')
        : plainTextResponse(405, 'only GET and HEAD are allowed');
    const fromOverlay = overlay && (await overlayResponse(overlay, request));
    const response = fromOverlay ?? (await files(request, noFile));
    const cached = response.ok && immutableAsset.test(pathname);
    response.headers.set('cache-control', cached ? 'max-age=31536000, immutable' : 'no-cache');
    response.headers.set('x-content-type-options', 'nosniff');
    if (response.ok && pathname.endsWith('.ttf')) response.headers.set('content-type', 'font/ttf');
    return response;
  }
  const names = [host, hostname(), `${hostname()}.local`];
  const serveIfAllowed: RequestListener = (message, out) => {
    if (isAllowedHost(message.headers.host, names)) handler(message, out);
    else out.writeHead(403, { 'content-type': 'text/plain' }).end('this host name is not allowed\n');
  };
  const toHttps: RequestListener = (message, out) => {
    const { host: hostHeader } = message.headers;
    if (isLoopback(hostHeader) || !isAllowedHost(hostHeader, names)) serveIfAllowed(message, out);
    else out.writeHead(307, { location: `https://${hostHeader}${message.url}` }).end();
  };
  const http = createServer(certificate ? toHttps : serveIfAllowed);
  const https =
    certificate && createHttpsServer({ cert: certificate.certificate, key: certificate.key }, serveIfAllowed);
  for (const each of [http, https]) {
    if (!each) continue;
    // Watches can last indefinitely.
    each.requestTimeout = 0;
    each.on('upgrade', (message, socket, head) => {
      // Node attaches no error listener to this socket, and an unhandled error would end the process.
      socket.on('error', () => socket.destroy());
      const { host: hostHeader, origin = '' } = message.headers;
      const isSameOrigin = URL.canParse(origin) && new URL(origin).host === hostHeader;
      if (upgrade && isSameOrigin && isAllowedHost(hostHeader, names) && isThisMachine(message.socket.remoteAddress))
        upgrade(message, socket, head);
      else socket.end('HTTP/1.1 403 Forbidden\r\nConnection: close\r\n\r\n');
    });
  }
  const server: Server = https ? serveHttpOrHttps(http, https) : http;
  const connections = new Set<Socket>();
  server.on('connection', (socket) => {
    connections.add(socket);
    socket.once('close', () => connections.delete(socket));
  });
  await listen(server, host, port, others);
  const boundPort = (server.address() as AddressInfo).port;
  const everywhere = host === '0.0.0.0' || host === '::';
  return {
    url: urlOf(everywhere ? 'localhost' : host, boundPort, certificate !== undefined && !everywhere),
    port: boundPort,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        for (const socket of connections) socket.destroy();
      }),
  };
}

/** The page's URL for a host name or IP address. */
export const urlOf = (host: string, port: number, secure: boolean): string =>
  `${secure ? 'https' : 'http'}://${isIPv6(host) ? `[${host}]` : host}:${port}/`;

async function listen(server: Server, host: string, port: number, others: number): Promise<void> {
  const error = await new Promise<NodeJS.ErrnoException | undefined>((resolve) => {
    server.once('error', resolve);
    server.listen(port, host, () => {
      server.off('error', resolve);
      resolve(undefined);
    });
  });
  if (error?.code === 'EADDRINUSE' && others > 0) await listen(server, host, port + 1, others - 1);
  else if (error) throw error;
}
