// Opens channel streams (src/base/lib/http/channel-stream.ts) on behalf of a WebSocket or SPDY client.
//
// Invariants: a disconnect aborts the client's requests; input is discarded once a stream has ended, so that it cannot
// stall the connection.

import { STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Clock } from '../../../base/env/clock.ts';
import type { Handler } from '../../../base/env/network.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { channelStreamType, decodeFrames, type Frame, FrameQueue } from '../../../base/lib/http/channel-stream.ts';
import { encodeHead } from '../../../base/lib/http/head.ts';
import { HttpHeaders } from '../../../base/lib/http/message.ts';

/** A connection whose client requested an upgrade. */
export interface Upgrade {
  /** The request's path and query. */
  target: string;
  /** The request's headers, including the client's identity. */
  headers: Headers;
  socket: Duplex;
  /** Bytes received after the request. */
  head: Buffer;
  handler: Handler;
  clock: Clock;
}

const streamSubresource = /\/(?<kind>exec|attach|portforward)(?:\?|$)/;

/** The kind of stream requested, or undefined if the request cannot be upgraded. */
export function streamKind(target: string): 'exec' | 'attach' | 'portforward' | undefined {
  return streamSubresource.exec(target)?.groups?.['kind'] as ReturnType<typeof streamKind>;
}

export interface ClusterStream {
  frames: AsyncGenerator<Frame>;
  input: FrameQueue;
}

function requestFor({ headers, handler }: Upgrade, target: string, init: RequestInit): Promise<Response> {
  const passed = new Headers(headers);
  for (const name of [...passed.keys()])
    if (name === 'upgrade' || name === 'content-length' || name.startsWith('sec-websocket-')) passed.delete(name);
  passed.set('content-type', channelStreamType);
  passed.set('accept', channelStreamType);
  const request = new Request(new URL(target, 'http://kube-apiserver:6443'), {
    method: 'POST',
    headers: passed,
    duplex: 'half',
    ...init,
  } as RequestInit);
  return handler(request).catch(() => new Response('the API server is not responding', { status: 502 }));
}

/** Opens a stream to `target`, or returns the error response. */
export async function openClusterStream(
  upgrade: Upgrade,
  target: string,
  signal: AbortSignal,
): Promise<ClusterStream | Response> {
  const input = new FrameQueue();
  const response = await requestFor(upgrade, target, { body: input.readable, signal });
  if (response.status >= 300 || !response.body) return response;
  onAbort(signal, () => input.close());
  return { frames: decodeFrames(response.body, signal), input };
}

/** Authorizes a port-forward. Returns the error response, or undefined if it is allowed. */
export async function authorizePortForward(upgrade: Upgrade): Promise<Response | undefined> {
  const response = await requestFor(upgrade, pathOf(upgrade.target), {});
  return response.status >= 300 ? response : undefined;
}

export const pathOf = (target: string): string => target.split('?', 1)[0] as string;

/** Rejects an upgrade with an HTTP response and closes the connection. */
export async function refuse(socket: Duplex, response: Response): Promise<void> {
  const body = Buffer.from(await response.arrayBuffer());
  const { status, headers } = response;
  const head = encodeHead(
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'Refused'}`,
    new HttpHeaders(headers),
    body.length,
    'close',
  );
  socket.end(Buffer.concat([head, body]), () => socket.destroy());
}

/** A Status of kind Failure as a response. */
export const failure = (code: number, reason: string, message: string): Response =>
  Response.json(
    { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, code },
    { status: code },
  );

/**
 * Encodes a Status for the error stream: as JSON from protocol version 4, and before that as text for failures only.
 * Upstream: v4WriteStatusFunc, v1WriteStatusFunc.
 */
export function errorPayload(protocol: string, status: Uint8Array): Uint8Array {
  if (/^v[45]\./.test(protocol)) return status;
  const { status: outcome, message = '' } = JSON.parse(new TextDecoder().decode(status)) as {
    status?: string;
    message?: string;
  };
  return new TextEncoder().encode(outcome === 'Failure' ? message : '');
}
