// Serves a connection by forwarding its requests to a `fetch` function.

import type { Clock } from '../async/clock.ts';
import { collect, concat, toBytes } from '../encoding/bytes.ts';
import type { Duplex } from '../socket.ts';
import { forEachChunk, isStream } from './body.ts';
import { ResponseLostError } from './fetch-errors.ts';
import { isTransportField } from './head.ts';
import { HttpHeaders, type HttpResponse, textResponse } from './message.ts';
import { HttpServer, type ServerRequest } from './server.ts';

/** `target` is the path and query. */
export type FetchTarget = (target: string, init: RequestInit) => Promise<Response>;

/** Above the limits of the API server and etcd, which reject a truncated body with their own errors. */
const maxBodyBytes = 4 * 2 ** 20;

async function readTruncated({ body = '' }: ServerRequest) {
  if (!isStream(body)) return concat([toBytes(body)]);
  const chunks: Uint8Array[] = [];
  let size = 0;
  await forEachChunk(body, (chunk) => {
    size += chunk.length;
    if (size <= maxBodyBytes) chunks.push(chunk);
  });
  return concat(chunks);
}

async function forward(request: ServerRequest, fetch: FetchTarget): Promise<HttpResponse> {
  const { method, target, signal } = request;
  // Methods are case-sensitive, but `fetch` would turn "delete" into DELETE.
  if (/[a-z]/.test(method)) return textResponse(400, '400 Bad Request');
  const headers = new Headers([...request.headers].filter(([name]) => !isTransportField(name)) as [string, string][]);
  const sent = await readTruncated(request);
  try {
    const response = await fetch(target, { method, headers, signal, ...(sent.length > 0 && { body: sent }) });
    const stream = response.body ?? undefined;
    // The declared length may be that of a body that has since been rewritten.
    const body = stream && method !== 'HEAD' && response.headers.has('content-length') ? await collect(stream) : stream;
    return { status: response.status, headers: new HttpHeaders(response.headers), body };
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof ResponseLostError) throw error;
    return textResponse(502, '502 Bad Gateway');
  }
}

/** Resolves when the connection has ended. Never rejects. */
export const serveFetch = (clock: Clock, duplex: Duplex, fetch: FetchTarget): Promise<void> =>
  new HttpServer(clock, (request) => forward(request, fetch)).serve(duplex);
