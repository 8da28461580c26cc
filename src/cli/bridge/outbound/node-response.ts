// Converts a Node HTTP response to a Fetch Response.

import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';

const statusesWithoutBody = [204, 205, 304];

export function responseOf(message: IncomingMessage): Response {
  const headers = new Headers();
  for (const [name, value] of Object.entries(message.headers))
    if (value !== undefined) headers.set(name, Array.isArray(value) ? value.join(', ') : value);
  const received = message.statusCode ?? 502;
  const status = received >= 200 && received <= 599 ? received : 502;
  // Keeps only printable ASCII, because Response rejects some other characters.
  const statusText = (message.statusMessage ?? '').replace(/[^ -~]/g, '');
  const empty = statusesWithoutBody.includes(status);
  if (empty) message.resume(); // releases the connection
  return new Response(empty ? null : (Readable.toWeb(message) as ReadableStream), { status, statusText, headers });
}
