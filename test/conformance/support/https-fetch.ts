// Fetch over real HTTPS with keep-alive, to a loopback server with its own CA.

import { Agent, request } from 'node:https';
import { Readable } from 'node:stream';

export type Send = (path: string, init?: RequestInit) => Promise<Response>;

/** Sends text bodies to 127.0.0.1:`port`. `ca` is called for each new connection. */
export function httpsFetch(port: number, ca: () => string | Buffer): Send {
  const agent = new Agent({ keepAlive: true });
  return (path, { method = 'GET', headers = {}, body, signal } = {}) =>
    new Promise((resolve, reject) => {
      const text = typeof body === 'string' ? body : undefined;
      const length = text === undefined ? {} : { 'content-length': String(Buffer.byteLength(text)) };
      const sent = { ...Object.fromEntries(new Headers(headers)), ...length };
      const options = {
        host: '127.0.0.1',
        port,
        path,
        method,
        agent,
        ca: ca(),
        headers: sent,
        ...(signal && { signal }),
      };
      const out = request(options, (response) => {
        const { statusCode: status = 0, headers: received } = response;
        const heads = new Headers(
          Object.entries(received).map(([name, value]) => [name, String(value)] as [string, string]),
        );
        const bodiless = status === 204 || status === 304;
        if (bodiless) response.resume();
        resolve(
          new Response(bodiless ? null : (Readable.toWeb(response) as ReadableStream), { status, headers: heads }),
        );
      });
      out.on('error', reject);
      out.end(text);
    });
}
